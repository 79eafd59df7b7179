"""``ingressctl run``: run the controller against a cluster."""

from __future__ import annotations

import asyncio
import gc
import os
import sys
from collections.abc import Coroutine, Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Annotated, Any

import typer

from ingressctl.cli import (
    diagnostics,
    ingress_classes,
    label_selector,
    options,
    suggestions,
    webhook_options,
    xds_options,
)
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import cluster_reader, command_context
from ingressctl.core.ports import Provider
from ingressctl.core.settings import Settings
from ingressctl.core.source.interface import Reconcile
from ingressctl.core.world import Kind
from ingressctl.plan import rbac
from ingressctl.plan.simulate import engine
from ingressctl.sources import registry as source_registry

if TYPE_CHECKING:
    from ingressctl.cluster.controller.manager_config import ManagerConfig, RouteServer


@dataclass(frozen=True, slots=True)
class ScopeFlags:
    """Flags that select the objects that the controller watches."""

    controllers: Annotated[
        str,
        typer.Option(
            "--controllers",
            metavar="KIND,-KIND",
            help="Kinds to reconcile; prefix a kind with - to exclude it [default: all].",
        ),
    ] = ""
    namespace: Annotated[
        list[str],
        typer.Option(
            "-n", "--namespace", metavar="NAMESPACE", help="Watch only this namespace (repeatable)."
        ),
    ] = field(default_factory=list)
    selector: label_selector.SelectorFlag = ""
    providers: Annotated[
        str,
        typer.Option(
            "--providers",
            metavar="NAME,...",
            help="Providers whose objects are watched; --provider selects the one that writes "
            "[default: istio, ingress and gateway_api, plus the value of --provider].",
        ),
    ] = ""
    knative: Annotated[
        bool,
        typer.Option("--knative/--no-knative", help="Watch Knative objects."),
    ] = True
    knative_ingress_class: ingress_classes.IngressClassFlag = field(default_factory=list)
    cluster_scoped: Annotated[
        bool,
        typer.Option(
            "--cluster-scoped/--no-cluster-scoped",
            help="Read cluster-scoped kinds even when --namespace is set.",
        ),
    ] = True


@dataclass(frozen=True, slots=True)
class ProcessFlags:
    """Flags for leader election, timing, ports and logging."""

    dry_run: Annotated[
        bool, typer.Option("--dry-run", help="Log the writes without performing them.")
    ] = False
    dev: Annotated[
        bool,
        typer.Option(
            "--dev",
            help="Development mode: text debug logs; no leader election, health or metrics port.",
        ),
    ] = False
    leader_elect: Annotated[
        bool,
        typer.Option(
            "--leader-elect/--no-leader-elect", help="Elect one replica to perform writes."
        ),
    ] = True
    lease_namespace: Annotated[
        str,
        typer.Option(
            "--lease-namespace",
            metavar="NAMESPACE",
            help="Namespace of the leader Lease [default: the pod's own namespace].",
        ),
    ] = ""
    settle_seconds: Annotated[
        float,
        typer.Option(
            "--settle-seconds",
            metavar="SECONDS",
            min=0.0,
            help="Seconds to wait for a route change to reach the gateway before reporting Ready "
            "or deleting old backends.",
        ),
    ] = 5.0
    probe_gateway: Annotated[
        list[str],
        typer.Option(
            "--probe-gateway",
            metavar="NAMESPACE/NAME[=HOST:PORT]",
            help="Probe this gateway and report a new route Ready once it serves the host "
            "(repeatable) [default address: from the Gateway's status].",
        ),
    ] = field(default_factory=list)
    mass_change_guard: Annotated[
        bool,
        typer.Option(
            "--mass-change-guard/--no-mass-change-guard",
            help="Require approval before a configuration change, flag change or upgrade removes "
            "served hosts from many services.",
        ),
    ] = True
    mass_change_percent: Annotated[
        int,
        typer.Option(
            "--mass-change-percent",
            metavar="PERCENT",
            min=0,
            max=100,
            help="Hold a change that removes hosts from more than this share of services.",
        ),
    ] = 20
    mass_change_min_services: Annotated[
        int,
        typer.Option(
            "--mass-change-min-services",
            metavar="N",
            min=1,
            help="Never hold a change that removes hosts from fewer services than this.",
        ),
    ] = 5
    resync_seconds: Annotated[
        float,
        typer.Option(
            "--resync-seconds",
            metavar="SECONDS",
            min=0.0,
            help="Seconds between full resyncs; 0 disables them. SIGHUP triggers one.",
        ),
    ] = 36000.0
    workers: Annotated[
        int,
        typer.Option("--workers", metavar="N", min=1, max=1024, help="Concurrent reconciles."),
    ] = 32
    health_port: Annotated[
        int,
        typer.Option(
            "--health-port",
            metavar="PORT",
            min=0,
            max=65535,
            help="Port for /healthz and /readyz; 0 disables it.",
        ),
    ] = 8081
    metrics_port: Annotated[
        int,
        typer.Option(
            "--metrics-port",
            metavar="PORT",
            min=0,
            max=65535,
            help="Port for /metrics; 0 disables it.",
        ),
    ] = 9090
    watch_silence_seconds: Annotated[
        float,
        typer.Option(
            "--watch-silence-seconds",
            metavar="SECONDS",
            min=1.0,
            help="Restart a watch that receives no data for this many seconds.",
        ),
    ] = 90.0
    log_format: options.LogFormat = "json"
    log_level: options.LogLevel = "info"
    prometheus_url: Annotated[
        str,
        typer.Option(
            "--prometheus-url",
            metavar="URL",
            help="Prometheus server that evaluates the gates of progressive rollouts.",
        ),
    ] = ""


@options.command
def command(
    *,
    reconcile_flags: options.ReconcileFlags,
    provider_flags: options.ProviderFlags,
    reach: options.ConnectionFlags,
    scope: ScopeFlags,
    process: ProcessFlags,
    proxies: xds_options.XdsFlags,
    webhooks: webhook_options.WebhookFlags,
    output_flags: options.OutputFlags,
) -> None:
    """Run the controller against a cluster.

    Watches InferenceServices, InferenceGraphs and their dependencies, and writes their routes
    with server-side apply. Objects with another owner are never modified. Only the elected leader
    writes. On SIGTERM, running reconciles finish and the Lease is released.

    Examples:
      ingressctl run --beside kserve
      ingressctl run --write routes,workloads --provider gateway_api
      ingressctl run --dry-run --dev --namespace team-a
    """
    with diagnostics.handle_errors(output_flags):
        plan = _build_config(reconcile_flags, provider_flags, scope, process)
        plan = replace(
            plan, webhook=webhook_options.build_options(webhooks, dry_run=process.dry_run)
        )
        plan = xds_options.apply_flags(plan, proxies)
        _run(plan, reach, process, xds_options.build_server(plan, proxies))


def _build_config(
    reconcile_flags: options.ReconcileFlags,
    provider_flags: options.ProviderFlags,
    scope: ScopeFlags,
    process: ProcessFlags,
) -> ManagerConfig:
    """Build the controller's configuration from the flags."""
    from ingressctl.cluster.cache.informers import InformerTiming
    from ingressctl.cluster.controller.manager_config import ManagerConfig
    from ingressctl.cluster.controller.mass_change_guard import GuardOptions
    from ingressctl.cluster.controller.reconcile_loop import ControllerOptions

    settings, installed = command_context.resolve_settings(reconcile_flags, provider_flags)
    serving = ingress_classes.resolve(
        scope.knative_ingress_class, installed, settings, knative=scope.knative
    )
    settings = replace(settings, ingress_classes=frozenset(serving))
    providers = _select_providers(installed, scope.providers, settings.provider, serving.values())
    return ManagerConfig(
        settings=replace(settings, selector=label_selector.parse(scope.selector)),
        providers=providers,
        sources=_select_sources(
            scope.controllers, _list_available_sources(settings, knative=scope.knative)
        ),
        options=ControllerOptions(
            settle=process.settle_seconds,
            workers=process.workers,
            dry_run=process.dry_run,
            probes=_parse_probes(process.probe_gateway),
            prometheus_url=_check_prometheus_url(process.prometheus_url),
            guard=GuardOptions(
                enabled=process.mass_change_guard,
                percent=process.mass_change_percent,
                minimum=process.mass_change_min_services,
            ),
        ),
        namespaces=tuple(dict.fromkeys(scope.namespace)),
        knative=scope.knative,
        cluster_scoped=scope.cluster_scoped,
        elect=process.leader_elect and not process.dev,
        lease_namespace=process.lease_namespace or os.environ.get("POD_NAMESPACE", ""),
        identity=os.environ.get("POD_NAME", ""),
        health_port=0 if process.dev else process.health_port,
        metrics_port=0 if process.dev else process.metrics_port,
        resync=process.resync_seconds,
        timing=InformerTiming(idle_timeout=process.watch_silence_seconds),
    )


DEFAULT_PROVIDERS = ("istio", "ingress", "gateway_api")


def _select_providers(
    installed: Mapping[str, Provider], text: str, active: str, required: Iterable[str] = ()
) -> Mapping[str, Provider]:
    """Return the providers whose objects are watched."""
    names = [name.strip() for name in text.split(",") if name.strip()] or [*DEFAULT_PROVIDERS]
    for name in names:
        if name not in installed:
            raise CommandError.of(
                f"unknown provider {name!r}", suggestions.format_choices(name, installed)
            )
    if active and active not in names:
        if text:
            raise CommandError.of(
                f"--provider {active} is not among --providers {text}", "add it to --providers"
            )
        names.append(active)
    names += required
    for name in names:
        _check_watchable(installed[name])
    return {name: installed[name] for name in sorted(names)}


def _check_watchable(provider: Provider) -> None:
    try:
        rbac.build_provider_role(provider)
    except KeyError as missing:
        raise CommandError.of(
            f"provider {provider.name} writes {missing}, a kind that cannot be watched",
            "add the kind's version to provider.yaml, or use the provider with ingressctl render",
        ) from None


def _list_available_sources(settings: Settings, *, knative: bool) -> Mapping[Kind, Reconcile]:
    """Return all sources. Without KIngresses, the envoy provider also routes Knative Services."""
    sources = ingress_classes.drop_disabled(engine.SOURCES, settings)
    if knative and settings.provider == xds_options.PROVIDER and not settings.ingress_classes:
        return {**sources, **engine.SECOND_HOPS}
    return sources


def _select_sources(text: str, sources: Mapping[Kind, Reconcile]) -> Mapping[Kind, Reconcile]:
    """Return the sources that --controllers enables."""
    known = set(map(_get_controller_name, sources))
    names = [part.strip().lower() for part in text.split(",") if part.strip()]
    for name in names:
        if name.lstrip("-") not in known:
            raise CommandError.of(
                f"--controllers: there is no controller for {name.lstrip('-')!r}",
                f"choose from {', '.join(sorted(known))}",
            )
    enabled = {name for name in names if not name.startswith("-")} or set(known)
    enabled -= {name[1:] for name in names if name.startswith("-")}
    if not enabled:
        raise CommandError.of("--controllers disables every controller", "enable at least one kind")
    kinds = sorted(sources, key=_get_controller_name)
    return {kind: sources[kind] for kind in kinds if _get_controller_name(kind) in enabled}


def _get_controller_name(kind: Kind) -> str:
    """Return a kind's name for --controllers. The kinds of one feature share its name."""
    if feature := source_registry.OPTIONAL.get(kind):
        return feature.partition(":")[0]
    return f"knative{kind[1]}".lower() if kind in engine.SECOND_HOPS else kind[1].lower()


def _check_prometheus_url(url: str) -> str:
    from ingressctl.cluster.client import prometheus

    if url:
        try:
            prometheus.parse_url(url)
        except prometheus.PrometheusError as error:
            raise CommandError.of("invalid --prometheus-url", str(error)) from None
    return url


def _parse_probes(texts: list[str]) -> dict[str, str]:
    """Map each gateway to its probe address, or to "" to use its status."""
    found: dict[str, str] = {}
    for text in texts:
        gateway, equals, address = text.partition("=")
        namespace, _, name = gateway.partition("/")
        host, _, port = address.rpartition(":")
        if not (namespace and name) or (equals and not (host and port.isdecimal())):
            raise CommandError.of(
                f"invalid --probe-gateway value {text!r}",
                "use NAMESPACE/NAME, or NAMESPACE/NAME=HOST:PORT",
            )
        found[gateway] = address
    return found


def _run(
    plan: ManagerConfig,
    connection_flags: options.ConnectionFlags,
    process: ProcessFlags,
    xds_server: RouteServer | None,
) -> None:
    """Run the controller until a signal arrives."""
    from ingressctl.cluster.client import connection
    from ingressctl.cluster.controller import manager
    from ingressctl.cluster.telemetry import health, logs

    gc.freeze()  # imported modules live until exit
    gc.enable()  # a long-running process needs the collector
    output_format = "text" if process.dev else process.log_format
    logs.configure(output_format, "debug" if process.dev else process.log_level)
    listen_errors: tuple[type[Exception], ...] = (
        health.ListenError,
        *xds_options.get_startup_errors(xds_server),
    )
    try:
        _run_event_loop(
            manager.run(plan, cluster_reader.to_kubeconfig_selection(connection_flags), xds_server)
        )
    except connection.ClusterAccessError as error:
        raise CommandError.of(
            str(error),
            "pass --kubeconfig, or use ingressctl up to serve files without a cluster",
        ) from None
    except listen_errors as error:
        raise CommandError.of(str(error), "choose another port, or 0 to disable it") from None


def _run_event_loop(main: Coroutine[Any, Any, None]) -> None:
    """Run on uvloop where it is available, which uses about 10% less CPU."""
    if sys.platform == "win32":
        asyncio.run(main)
        return
    import uvloop

    uvloop.run(main)
