"""The ``run`` flags for the controller's scope and process."""

from dataclasses import dataclass, field
from typing import Annotated, ClassVar

import typer

from ingressctl.cli import label_selector, options
from ingressctl.cli.server_flags import ingress_classes


@dataclass(frozen=True, slots=True)
class ScopeFlags:
    """Flags that select the objects that the controller watches."""

    TITLE: ClassVar[str] = "Watched objects"

    controllers: Annotated[
        str,
        typer.Option(
            "--controllers",
            metavar="KIND,-KIND",
            help="Kinds to reconcile; prefix a kind with - to exclude it [default: all].",
        ),
    ] = ""
    namespace: options.WatchedNamespaces = field(default_factory=list)
    selector: label_selector.SelectorFlag = ""
    providers: Annotated[
        str,
        typer.Option(
            "--providers",
            metavar="NAME,...",
            help="Providers whose objects are watched; --provider selects the one that writes "
            "[default: istio, ingress and gateway_api, plus the value of --provider; "
            "with --write rollouts, none].",
        ),
    ] = ""
    knative: Annotated[
        bool,
        typer.Option("--knative/--no-knative", help="Watch Knative objects."),
    ] = True
    knative_config_maps: Annotated[
        str,
        typer.Option(
            "--knative-config-maps",
            metavar="NAME,...",
            help="Watch only these of Knative's ConfigMaps, each by name [default: all].",
        ),
    ] = ""
    knative_ingress_class: ingress_classes.IngressClassFlag = field(default_factory=list)
    llm_services: Annotated[
        bool,
        typer.Option(
            "--llm-services",
            help="Watch LLMInferenceServices, and publish the annotated ones at the model host.",
        ),
    ] = False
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

    TITLE: ClassVar[str] = "Controller process"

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
        options.seconds_option(
            "--settle-seconds",
            "Seconds to wait for a route change to reach the gateway before reporting Ready "
            "or deleting old backends.",
        ),
    ] = 5.0
    restore_quiet_seconds: Annotated[
        float,
        options.seconds_option(
            "--restore-quiet-seconds",
            "Seconds without a newly restored object after which a restore from backup counts "
            "as finished and its objects are reconciled.",
        ),
    ] = 20.0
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
            "served hosts or paths.",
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
    ] = 0
    mass_change_min_services: Annotated[
        int,
        typer.Option(
            "--mass-change-min-services",
            metavar="N",
            min=1,
            help="Never hold a change that removes hosts from fewer services than this.",
        ),
    ] = 1
    resync_seconds: Annotated[
        float,
        options.seconds_option(
            "--resync-seconds",
            "Seconds between full resyncs; 0 disables them. SIGHUP triggers one.",
        ),
    ] = 36000.0
    workers: Annotated[
        int,
        typer.Option("--workers", metavar="N", min=1, max=1024, help="Concurrent reconciles."),
    ] = 32
    health_port: Annotated[
        int, options.port_option("--health-port", "Port for /healthz and /readyz; 0 disables it.")
    ] = 8081
    metrics_port: Annotated[
        int, options.port_option("--metrics-port", "Port for /metrics; 0 disables it.")
    ] = 9090
    watch_silence_seconds: Annotated[
        float,
        options.seconds_option(
            "--watch-silence-seconds",
            "Restart a watch that receives no data for this many seconds.",
            minimum=1.0,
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
    prometheus_token_file: Annotated[
        str,
        typer.Option(
            "--prometheus-token-file",
            metavar="FILE",
            help="File with a bearer token for Prometheus.",
        ),
    ] = field(default="", kw_only=True)
    prometheus_ca_file: Annotated[
        str,
        typer.Option(
            "--prometheus-ca-file",
            metavar="FILE",
            help="File with the CA certificates of Prometheus [default: the system's].",
        ),
    ] = field(default="", kw_only=True)
    rollout_gateway: Annotated[
        list[str],
        typer.Option(
            "--rollout-gateway",
            metavar="NAMESPACE/NAME",
            help="Service of an Istio or Kourier gateway whose pods the gates read without "
            "Prometheus (repeatable) [default: those that Knative and KServe are configured with].",
        ),
    ] = field(default_factory=list, kw_only=True)
    mesh_proxy_port: Annotated[
        int,
        options.port_option(
            "--mesh-proxy-port",
            "Local port of the sidecar's HTTP proxy, through which rollouts compare models; "
            "0 calls them directly.",
        ),
    ] = field(default=0, kw_only=True)
    self_signed_secret: Annotated[
        str,
        typer.Option(
            "--self-signed-secret",
            metavar="NAMESPACE/NAME",
            help="Keep a self-signed certificate for the configured domains in this TLS Secret.",
        ),
    ] = field(default="", kw_only=True)
