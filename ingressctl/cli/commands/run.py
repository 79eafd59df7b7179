"""``ingressctl run``: run the controller against a cluster."""

import asyncio
import gc
import os
import sys
from collections.abc import Coroutine
from typing import TYPE_CHECKING, Any

from ingressctl.api import dns
from ingressctl.api.records import replace
from ingressctl.cli import diagnostics, label_selector, options
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import cluster_domain, cluster_reader, flag_settings
from ingressctl.cli.server_flags import (
    controller_selection,
    ingress_classes,
    serving_options,
    webhook_options,
    xds_options,
)
from ingressctl.cli.server_flags.controller_selection import DEFAULT_PROVIDERS as DEFAULT_PROVIDERS  # noqa: PLC0414 - re-export
from ingressctl.cli.server_flags.run_options import ProcessFlags as ProcessFlags  # noqa: PLC0414 - re-export
from ingressctl.cli.server_flags.run_options import ScopeFlags as ScopeFlags  # noqa: PLC0414 - re-export

if TYPE_CHECKING:
    from ingressctl.cluster.controller.manager_config import ManagerConfig, RouteServer
    from ingressctl.cluster.rollouts.prometheus import Credentials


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
    serving: serving_options.ServingFlags = serving_options.ServingFlags(),  # noqa: B008 - frozen
) -> None:
    """Run the controller against a cluster.

    Watches InferenceServices, InferenceGraphs and their dependencies, and writes their routes
    with server-side apply. Objects with another owner are never modified. Only the elected leader
    writes. On SIGTERM, running reconciles finish and the Lease is released.

    Examples:
      ingressctl run --beside kserve
      ingressctl run --beside kserve --write rollouts --webhook-port 9443
      ingressctl run --write routes,workloads --provider gateway_api
      ingressctl run --knative-serving --knative-ingress-class kourier
      ingressctl run --dry-run --dev --namespace team-a
    """
    with diagnostics.handle_errors(output_flags):
        plan = _build_config(reconcile_flags, provider_flags, scope, process, serving)
        plan = replace(
            plan, webhook=webhook_options.build_options(webhooks, dry_run=process.dry_run)
        )
        _check_rollouts(plan)
        plan = xds_options.apply_flags(plan, proxies)
        _run(plan, reach, process, xds_options.build_server(plan, proxies))


def _build_config(
    reconcile_flags: options.ReconcileFlags,
    provider_flags: options.ProviderFlags,
    scope: ScopeFlags,
    process: ProcessFlags,
    serving: serving_options.ServingFlags,
) -> ManagerConfig:
    """Build the controller's configuration from the flags."""
    from ingressctl.cluster.cache.informers import InformerTiming
    from ingressctl.cluster.controller.guard.mass_change_guard import GuardOptions
    from ingressctl.cluster.controller.manager_config import ManagerConfig
    from ingressctl.cluster.controller.reconcile_loop import ControllerOptions

    settings, installed = flag_settings.resolve_settings(reconcile_flags, provider_flags)
    if not reconcile_flags.cluster_domain:
        settings = replace(settings, cluster_domain=cluster_domain.detect_in_pod())
    classes = ingress_classes.resolve(
        scope.knative_ingress_class, installed, settings, knative=scope.knative
    )
    selector = label_selector.parse(scope.selector)
    settings = replace(settings, ingress_classes=frozenset(classes), selector=selector)
    settings = replace(settings, has_llm_services=scope.llm_services)
    settings = replace(settings, lacks_prometheus=not process.prometheus_url)
    gateways = (
        xds_options.parse_service("--rollout-gateway", text) for text in process.rollout_gateway
    )
    settings = replace(settings, rollout_gateways=tuple(gateways))
    settings = serving_options.apply_flags(settings, serving, knative=scope.knative)
    providers = controller_selection.select_providers(
        installed, scope.providers, settings.provider, classes.values()
    )
    if settings.has_only_rollouts:
        providers = controller_selection.select_alias_providers(providers, scope.providers)
    return ManagerConfig(
        settings=settings,
        providers=providers,
        sources=controller_selection.select_sources(
            scope.controllers, settings, knative=scope.knative
        ),
        options=ControllerOptions(
            settle=process.settle_seconds,
            restore_quiet=process.restore_quiet_seconds,
            workers=process.workers,
            dry_run=process.dry_run,
            probes=_parse_probes(process.probe_gateway),
            prometheus_url=_check_prometheus_url(process.prometheus_url),
            prometheus_credentials=_check_prometheus_credentials(process),
            mesh_proxy_port=process.mesh_proxy_port,
            allowed_registries=serving_options.parse_registries(serving),
            self_signed_secret=_check_secret_name(process.self_signed_secret),
            guard=GuardOptions(
                enabled=process.mass_change_guard,
                percent=process.mass_change_percent,
                minimum=process.mass_change_min_services,
            ),
        ),
        namespaces=tuple(dict.fromkeys(scope.namespace)),
        knative=scope.knative,
        knative_config_maps=tuple(filter(None, scope.knative_config_maps.split(","))),
        cluster_scoped=scope.cluster_scoped,
        elect=process.leader_elect and not process.dev,
        lease_namespace=process.lease_namespace or os.environ.get("POD_NAMESPACE", ""),
        identity=os.environ.get("POD_NAME", ""),
        health_port=0 if process.dev else process.health_port,
        metrics_port=0 if process.dev else process.metrics_port,
        resync=process.resync_seconds,
        timing=InformerTiming(idle_timeout=process.watch_silence_seconds),
    )


def _check_rollouts(config: ManagerConfig) -> None:
    if not config.settings.controller.drives_revisions:
        return
    if not config.knative:
        raise CommandError.of("--write rollouts conflicts with --no-knative", "remove one of them")
    if config.webhook is None and not config.options.dry_run:
        raise CommandError.of(
            "--write rollouts needs the webhooks, which hold back new revisions",
            "add --webhook-port 9443",
        )


def _check_secret_name(text: str) -> str:
    namespace, _, name = text.partition("/")
    if text and (dns.label_fault(namespace) or dns.subdomain_fault(name)):
        raise CommandError.of(f"invalid --self-signed-secret value {text!r}", "use NAMESPACE/NAME")
    return text


def _check_prometheus_url(url: str) -> str:
    from ingressctl.cluster.rollouts import prometheus

    if url:
        try:
            prometheus.parse_url(url)
        except prometheus.PrometheusError as error:
            raise CommandError.of("invalid --prometheus-url", str(error)) from None
    return url


def _check_prometheus_credentials(process: ProcessFlags) -> Credentials:
    from ingressctl.cluster.rollouts import prometheus

    credentials = prometheus.Credentials(process.prometheus_token_file, process.prometheus_ca_file)
    if credentials.token_file and "@" in process.prometheus_url.partition("//")[2].split("/")[0]:
        raise CommandError.of(
            "--prometheus-token-file conflicts with the user in --prometheus-url", "remove one"
        )
    try:
        credentials.load()
    except prometheus.PrometheusError as error:
        raise CommandError.of(
            str(error), "correct --prometheus-token-file or --prometheus-ca-file"
        ) from None
    return credentials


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
