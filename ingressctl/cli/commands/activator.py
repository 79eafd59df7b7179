"""``ingressctl activator``: hold requests for Knative revisions that lack capacity."""

import asyncio
import gc
import json
import signal
import socket
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from ingressctl.api.switches import Switch
from ingressctl.cli import options
from ingressctl.cli.exit_status import CommandError
from ingressctl.extensions.serving.activator import sidecar, stats_stream

if TYPE_CHECKING:
    from ingressctl.cluster.activator.revision_cache import RevisionCache
    from ingressctl.cluster.client.connection import KubeOptions
    from ingressctl.dataplane.activator.in_cluster.service import ServiceSettings


def _port(flag: str, purpose: str) -> Any:
    return options.port_option(flag, f"Port for {purpose}; 0 disables it.")


@dataclass(frozen=True, slots=True)
class EnvoyFlags:
    """Flags for the Envoy that runs beside the activator."""

    run_dir: Annotated[
        str,
        typer.Option("--run-dir", metavar="DIR", help="Directory that is shared with Envoy."),
    ] = "/run/activator"
    write_envoy_config: Annotated[
        bool,
        typer.Option("--write-envoy-config", help="Write envoy.json to --run-dir and exit."),
    ] = False
    max_heap_mib: Annotated[
        int,
        typer.Option(
            "--max-heap-mib",
            metavar="MIB",
            min=0,
            help="With --write-envoy-config: the heap size at which Envoy refuses new requests; "
            "0 is no limit.",
        ),
    ] = 0


@dataclass(frozen=True, slots=True)
class WatchFlags:
    """Flags that select the objects to watch."""

    namespace: options.WatchedNamespaces = field(default_factory=list)
    knative_namespace: Annotated[
        str,
        typer.Option(
            "--knative-namespace", metavar="NAMESPACE", help="Namespace of config-network."
        ),
    ] = "knative-serving"
    pod_ip: Annotated[
        str,
        typer.Option(
            "--pod-ip",
            metavar="IP",
            help="This pod's IP, which determines its share of each revision's pods. Without it, "
            "the activator uses all pods.",
        ),
    ] = ""


@dataclass(frozen=True, slots=True)
class ServerFlags:
    """Flags for the activator's limits, ports and logging."""

    max_requests: Annotated[
        int,
        typer.Option(
            "--max-requests",
            metavar="N",
            min=1,
            help="Maximum held and running requests per revision; the rest get 503.",
        ),
    ] = 10_000
    request_memory_mib: Annotated[
        int,
        typer.Option(
            "--request-memory-mib",
            metavar="MIB",
            min=0,
            help="Envoy's memory for requests. A revision may use half of what the others leave, "
            "and further requests get 503. 0 is no limit.",
        ),
    ] = 640
    drain_seconds: Annotated[
        float,
        options.seconds_option(
            "--drain-seconds",
            "After SIGTERM, exit once no request has arrived for this long and all are done.",
        ),
    ] = 15.0
    health_port: Annotated[int, _port("--health-port", "/healthz and /wait-for-drain")] = 8081
    metrics_port: Annotated[int, _port("--metrics-port", "/metrics")] = 9090
    stats_port: Annotated[int, _port("--stats-port", "the autoscaler")] = stats_stream.PORT
    compat: Annotated[str, options.compat_option("activator-least-busy")] = "better"
    log_format: options.LogFormat = "json"
    log_level: options.LogLevel = "info"


@options.command
def command(
    *,
    envoy: EnvoyFlags,
    watch: WatchFlags,
    server: ServerFlags,
    connection_flags: options.ConnectionFlags,
    output_flags: options.OutputFlags,
) -> None:
    """Hold requests for Knative revisions that lack capacity.

    Runs in a pod beside an Envoy, which receives the requests on ports 8012 and 8013 and asks the
    activator when and where to forward each. The Helm chart deploys both. On SIGTERM, the activator
    keeps serving until requests stop arriving. A second SIGTERM stops it immediately.

    Examples:
      ingressctl activator --run-dir /run/activator --write-envoy-config
      ingressctl activator --run-dir /run/activator --pod-ip 10.0.0.7
    """
    directory = Path(envoy.run_dir).absolute()
    try:
        if not directory.is_dir():
            raise CommandError.of(f"--run-dir: {directory} is not a directory", "create it first")
        if envoy.write_envoy_config:
            _write_envoy_config(directory, envoy.max_heap_mib)
        else:
            _run(_build_settings(directory, server), watch, server, connection_flags)
    except CommandError:
        from ingressctl.cli import diagnostics  # it would add 12 MB to every activator

        with diagnostics.handle_errors(output_flags):
            raise


def _write_envoy_config(directory: Path, max_heap_mib: int) -> None:
    from ingressctl.providers.envoy.activation.activator_bootstrap import (
        BootstrapOptions,
        build_bootstrap,
    )

    address = "::" if socket.has_dualstack_ipv6() else "0.0.0.0"
    bootstrap = build_bootstrap(BootstrapOptions(directory, address, max_heap_mib=max_heap_mib))
    path = directory / sidecar.ENVOY_CONFIG
    try:
        path.write_text(json.dumps(bootstrap, indent=1))
    except OSError as error:
        raise CommandError.of(
            f"cannot write {path}: {error.strerror}", "choose another --run-dir"
        ) from None


def _build_settings(directory: Path, server: ServerFlags) -> ServiceSettings:
    from ingressctl.dataplane.activator.in_cluster.revision_table import QueueSettings
    from ingressctl.dataplane.activator.in_cluster.service import ServiceSettings

    is_least_busy = options.parse_compat(server.compat).is_enabled(Switch.ACTIVATOR_LEAST_BUSY)
    queue = QueueSettings(server.max_requests, is_least_busy, server.request_memory_mib)
    ports = (server.health_port, server.metrics_port, server.stats_port)
    return ServiceSettings(directory, queue, server.drain_seconds, *ports)


def _run(
    settings: ServiceSettings,
    watch: WatchFlags,
    server: ServerFlags,
    flags: options.ConnectionFlags,
) -> None:
    import uvloop

    from ingressctl.cluster.activator.revision_cache import RevisionCache
    from ingressctl.cluster.client.connection import ClusterAccessError, KubeOptions
    from ingressctl.cluster.telemetry import health, logs
    from ingressctl.dataplane.activator.in_cluster.service import SocketError

    logs.configure(server.log_format, server.log_level)
    cache = RevisionCache(watch.pod_ip, watch.knative_namespace, watch.namespace)
    kube_options = KubeOptions(
        flags.kubeconfig,
        flags.context,
        flags.cluster,
        flags.user,
        flags.as_user,
        (*flags.as_group,),
    )
    gc.freeze()  # imported modules live until exit
    gc.enable()
    try:
        uvloop.run(_serve(settings, cache, kube_options))
    except ClusterAccessError as error:
        raise CommandError.of(str(error), "pass --kubeconfig, or run in a pod") from None
    except health.ListenError as error:
        raise CommandError.of(str(error), "choose another port, or 0 to disable it") from None
    except SocketError as error:
        raise CommandError.of(str(error), "choose another --run-dir") from None


async def _serve(settings: ServiceSettings, cache: RevisionCache, kube: KubeOptions) -> None:
    """Serve until a signal arrives, then drain until done or a second signal arrives."""
    from ingressctl.cluster.client.rest import RestClient
    from ingressctl.cluster.telemetry import health
    from ingressctl.dataplane.activator.in_cluster.service import ActivatorService

    signals = asyncio.Semaphore(0)
    for number in (signal.SIGTERM, signal.SIGINT):
        asyncio.get_running_loop().add_signal_handler(number, signals.release)
    async with RestClient(kube) as client:
        service = ActivatorService(cache, settings)
        async with service.serve(health.listen), asyncio.TaskGroup() as tasks:
            watches = tasks.create_task(cache.run(client))
            await signals.acquire()
            drain = tasks.create_task(service.drain())
            drain.add_done_callback(lambda _: signals.release())
            await signals.acquire()
            drain.cancel()
            watches.cancel()
