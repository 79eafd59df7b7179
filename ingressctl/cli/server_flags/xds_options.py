"""The ``run`` flags for the envoy provider, and the xDS server that they configure."""

import ipaddress
import re
from dataclasses import dataclass, field
from itertools import combinations
from typing import TYPE_CHECKING, Annotated, Any, ClassVar

import typer

from ingressctl.api import dns
from ingressctl.api.records import replace
from ingressctl.cli import options
from ingressctl.cli.exit_status import CommandError
from ingressctl.core.settings import Settings
from ingressctl.providers.envoy.knative import config as kourier_config
from ingressctl.providers.envoy.options import DEFAULTS, Authorization, GatewayOptions
from ingressctl.proxy import system_roots

if TYPE_CHECKING:
    from ingressctl.cluster.controller.manager_config import ManagerConfig, RouteServer

XDS_PORT, GATEWAY_PORT = 18000, 8080
PROVIDER = "envoy"
MIN_TIMEOUT_SECONDS, MAX_TIMEOUT_SECONDS = 0.001, 604_800
_SETTINGS = Settings()
_HEADER_NAME = re.compile(r"[a-z0-9_-]+")
_REQUIRED_HEADERS = ("host", "content-length", "transfer-encoding", "authorization", "x-api-key")


def _validate_timeout(seconds: float) -> float:
    """Accept 0 or a timeout in the supported range.

    Envoy truncates timeouts to milliseconds, so a smaller one would be silently disabled.
    """
    if seconds != 0 and not MIN_TIMEOUT_SECONDS <= seconds <= MAX_TIMEOUT_SECONDS:
        raise typer.BadParameter(
            f"use {MIN_TIMEOUT_SECONDS} to {MAX_TIMEOUT_SECONDS} seconds, or 0 for no timeout"
        )
    return seconds


def _timeout_option(flag: str, text: str) -> Any:
    return typer.Option(flag, metavar="SECONDS", callback=_validate_timeout, help=text)


@dataclass(frozen=True, slots=True)
class XdsFlags:
    """Addresses of the xDS server and of the Envoy proxies."""

    TITLE: ClassVar[str] = "Built-in gateway"

    xds_port: Annotated[
        int,
        options.port_option(
            "--xds-port", "Port of the xDS server for the envoy provider; 0 disables it."
        ),
    ] = XDS_PORT
    xds_replicas: Annotated[
        list[str],
        typer.Option(
            "--xds-replicas",
            metavar="HOST:PORT",
            help="DNS name of all controller replicas, used to collect xDS acknowledgements.",
        ),
    ] = field(default_factory=list)
    gateway_address: Annotated[
        str,
        typer.Option(
            "--gateway-address",
            metavar="ADDRESS",
            help="Listen address of the built-in gateway; use 0.0.0.0 on nodes without IPv6.",
        ),
    ] = "::"
    gateway_port: Annotated[
        int,
        options.port_option(
            "--gateway-port", "Port on which the built-in gateway serves public hosts.", minimum=1
        ),
    ] = GATEWAY_PORT
    gateway_internal_port: Annotated[
        int,
        options.port_option(
            "--gateway-internal-port",
            "Port on which the built-in gateway serves cluster-local hosts; keep it private. "
            "0 disables it.",
        ),
    ] = DEFAULTS.internal_port
    gateway_https_port: Annotated[
        int,
        options.port_option(
            "--gateway-https-port",
            "Port on which the built-in gateway serves HTTPS once it has a certificate. "
            "0 disables it.",
        ),
    ] = DEFAULTS.https_port
    gateway_internal_https_port: Annotated[
        int,
        options.port_option(
            "--gateway-internal-https-port",
            "Port on which the built-in gateway serves cluster-local hosts over HTTPS. "
            "0 disables it.",
        ),
    ] = DEFAULTS.internal_https_port
    gateway_tls_namespace: Annotated[
        list[str],
        typer.Option(
            "--gateway-tls-namespace",
            metavar="NAMESPACE",
            help="Watch the Secrets of this namespace for the gateway's certificates, API keys and "
            "JWT keys (repeatable). * means all.",
        ),
    ] = field(default_factory=list)
    gateway_secret_namespaces_from: Annotated[
        str,
        typer.Option(
            "--gateway-secret-namespaces-from",
            metavar="CONFIGMAP",
            help="ConfigMap in --config-namespace whose key `namespaces` lists more namespaces "
            "like --gateway-tls-namespace. Changes to it need no restart.",
        ),
    ] = ""
    gateway_service: Annotated[
        str,
        typer.Option(
            "--gateway-service",
            metavar="NAMESPACE/NAME",
            help="The built-in gateway's public Service, which KIngresses advertise and whose "
            "pods are probed.",
        ),
    ] = _SETTINGS.gateway_service
    gateway_internal_service: Annotated[
        str,
        typer.Option(
            "--gateway-internal-service",
            metavar="NAMESPACE/NAME",
            help="The same for cluster-local hosts.",
        ),
    ] = _SETTINGS.gateway_internal_service
    second_hop: Annotated[
        bool,
        typer.Option(
            "--second-hop",
            help="Let Istio, Gateway API and Contour forward services with authentication, limits "
            "or models to --gateway-service.",
        ),
    ] = False
    gateway_sidecar: Annotated[
        bool,
        typer.Option(
            "--gateway-sidecar",
            help="The built-in gateway has an Istio sidecar, so it addresses Services instead of "
            "their pods.",
        ),
    ] = False
    gateway_ignore_http_option: Annotated[
        bool,
        typer.Option(
            "--gateway-ignore-http-option",
            help="Do not redirect to HTTPS for KIngresses, because a proxy in front of the "
            "built-in gateway does.",
        ),
    ] = _SETTINGS.ignore_http_option
    gateway_buffer_mib: Annotated[
        int,
        typer.Option(
            "--gateway-buffer-mib",
            metavar="MIB",
            min=1,
            max=1024,
            help="Buffer per request. Larger bodies are streamed and may not be retryable.",
        ),
    ] = DEFAULTS.buffer_mib
    gateway_max_backend_uploads: Annotated[
        int,
        typer.Option(
            "--gateway-max-backend-uploads",
            metavar="N",
            min=0,
            max=1_000_000_000,
            help="Concurrent requests per backend whose body is over 16 KiB or of unknown size; "
            "the rest get 503. 0 is no limit.",
        ),
    ] = DEFAULTS.max_backend_uploads
    gateway_max_backend_requests: Annotated[
        int,
        typer.Option(
            "--gateway-max-backend-requests",
            metavar="N",
            min=0,
            max=1_000_000_000,
            help="The same for all other requests.",
        ),
    ] = DEFAULTS.max_backend_requests
    gateway_max_headers_kib: Annotated[
        int,
        typer.Option(
            "--gateway-max-headers-kib",
            metavar="KIB",
            min=1,
            max=8192,
            help="Maximum total size of a request's headers.",
        ),
    ] = DEFAULTS.max_headers_kib
    gateway_max_header_count: Annotated[
        int,
        typer.Option(
            "--gateway-max-header-count",
            metavar="N",
            min=1,
            max=100_000,
            help="Maximum number of request headers.",
        ),
    ] = DEFAULTS.max_header_count
    gateway_header_timeout_seconds: Annotated[
        float,
        _timeout_option(
            "--gateway-header-timeout-seconds",
            "Time a client has to send its request headers. 0 disables the timeout.",
        ),
    ] = DEFAULTS.header_timeout_seconds
    gateway_idle_timeout_seconds: Annotated[
        float,
        _timeout_option(
            "--gateway-idle-timeout-seconds",
            "Close client connections with no request for this long. 0 disables the timeout.",
        ),
    ] = DEFAULTS.idle_timeout_seconds
    gateway_stream_idle_timeout_seconds: Annotated[
        float,
        _timeout_option(
            "--gateway-stream-idle-timeout-seconds",
            "End requests that transfer no data for this long. 0 disables the timeout.",
        ),
    ] = DEFAULTS.stream_idle_timeout_seconds
    gateway_upstream_idle_timeout_seconds: Annotated[
        float,
        _timeout_option(
            "--gateway-upstream-idle-timeout-seconds",
            "Close idle HTTP/1.1 connections to model servers after this long. Keep it "
            "below their keep-alive timeout. 0 disables the timeout.",
        ),
    ] = DEFAULTS.upstream_idle_timeout_seconds
    gateway_trusted_hops: Annotated[
        int,
        typer.Option(
            "--gateway-trusted-hops",
            metavar="N",
            min=0,
            max=16,
            help="Number of proxies in front of the built-in gateway whose X-Forwarded-For and "
            "X-Forwarded-Proto headers are trusted.",
        ),
    ] = DEFAULTS.trusted_hops
    gateway_trusted_cidr: Annotated[
        list[str],
        typer.Option(
            "--gateway-trusted-cidr",
            metavar="CIDR",
            help="Trust forwarded headers only from this network (repeatable). Implies at "
            "least one trusted hop.",
        ),
    ] = field(default_factory=list)
    gateway_access_log: Annotated[
        bool,
        typer.Option(
            "--gateway-access-log",
            help="Make the built-in gateway log each request to stdout as JSON.",
        ),
    ] = DEFAULTS.access_log
    gateway_response_metrics: Annotated[
        bool,
        typer.Option(
            "--gateway-response-metrics",
            help="Make the built-in gateway count its responses by route and status code.",
        ),
    ] = DEFAULTS.response_metrics
    gateway_max_replicas: Annotated[
        int,
        typer.Option(
            "--gateway-max-replicas",
            metavar="N",
            min=0,
            help="The most pods that divide a shared rate limit. Their bootstrap must name a "
            "local cluster. With 0, each pod applies the whole limit.",
        ),
    ] = DEFAULTS.max_replicas
    gateway_authz_address: Annotated[
        str,
        typer.Option(
            "--gateway-authz-address",
            metavar="HOST:PORT",
            help="External authorization service that must approve each request to the public "
            "listeners.",
        ),
    ] = ""
    gateway_authz_http: Annotated[
        bool,
        typer.Option("--gateway-authz-http", help="Call that service over HTTP instead of gRPC."),
    ] = False
    gateway_authz_path_prefix: Annotated[
        str,
        typer.Option(
            "--gateway-authz-path-prefix",
            metavar="PATH",
            help="Put this in front of the path in calls over HTTP.",
        ),
    ] = ""
    gateway_authz_identity_header: Annotated[
        list[str],
        typer.Option(
            "--gateway-authz-identity-header",
            metavar="NAME",
            help="Request header that only that service may set (repeatable). Envoy removes it "
            "from each request that arrives.",
        ),
    ] = field(default_factory=list)
    gateway_authz_timeout_seconds: Annotated[
        float,
        typer.Option(
            "--gateway-authz-timeout-seconds",
            metavar="SECONDS",
            min=0.001,
            callback=_validate_timeout,
            help="Deny a request if that service has not responded after this long.",
        ),
    ] = 2


def get_startup_errors(server: RouteServer | None) -> tuple[type[Exception], ...]:
    """Return the exception types that starting the xDS server can raise."""
    if server is None:
        return ()
    from ingressctl.proxy.xds.server import XdsListenError

    return (XdsListenError,)


def apply_flags(plan: ManagerConfig, flags: XdsFlags) -> ManagerConfig:
    """Add the gateway's Services and Secrets to the configuration. Raises CommandError."""
    for namespace in flags.gateway_tls_namespace:
        if namespace != "*" and dns.label_fault(namespace):
            raise CommandError.of(
                f"invalid --gateway-tls-namespace value {namespace!r}", "use a namespace name"
            )
    settings = replace(
        plan.settings,
        gateway_service=parse_service("--gateway-service", flags.gateway_service),
        gateway_internal_service=parse_service(
            "--gateway-internal-service", flags.gateway_internal_service
        ),
        ignore_http_option=flags.gateway_ignore_http_option,
        has_second_hop=flags.second_hop,
        has_gateway_sidecar=flags.gateway_sidecar,
    )
    if flags.second_hop and PROVIDER not in plan.providers:
        raise CommandError.of("--second-hop needs the provider envoy", "add it to --providers")
    if settings.has_llm_services and PROVIDER not in plan.providers:
        raise CommandError.of("--llm-services needs the provider envoy", "add it to --providers")
    if PROVIDER not in plan.providers:
        return replace(plan, settings=settings, secret_namespaces=())
    namespaces = tuple(flags.gateway_tls_namespace)
    return replace(
        plan,
        settings=settings,
        secret_namespaces=("",) if "*" in namespaces else namespaces,
        secret_namespaces_config_map=flags.gateway_secret_namespaces_from,
    )


def build_server(plan: ManagerConfig, flags: XdsFlags) -> RouteServer | None:
    """Build the xDS server, or return None if it is not needed. Raises CommandError."""
    is_enabled = PROVIDER in plan.providers and "routes" in plan.settings.write
    if not (is_enabled and flags.xds_port) or plan.options.dry_run:
        return None
    if not dns.is_address(flags.gateway_address):
        raise CommandError.of(
            f"invalid --gateway-address value {flags.gateway_address!r}",
            "use an IP address such as :: or 0.0.0.0",
        )
    replicas = tuple(_parse_address(text) for text in flags.xds_replicas)
    from ingressctl.proxy.xds.fleet import EnvoyFleet, FleetOptions

    listening = FleetOptions(
        xds=f"[::]:{flags.xds_port}",
        gateway_port=flags.gateway_port,
        gateway_address=flags.gateway_address,
        settle=plan.options.settle,
        peer_delay=plan.options.settle if plan.elect else 0.0,
        replicas=replicas if plan.elect else (),
        options=build_options(flags),
        settings=plan.settings,
    )
    return EnvoyFleet(listening)


def build_options(flags: XdsFlags) -> GatewayOptions:
    """Validate the listener and connection pool flags. Raises CommandError."""
    _validate_ports(flags)
    cidrs = tuple(map(_parse_cidr, flags.gateway_trusted_cidr))
    return GatewayOptions(
        internal_port=flags.gateway_internal_port,
        buffer_mib=flags.gateway_buffer_mib,
        max_backend_uploads=flags.gateway_max_backend_uploads,
        max_backend_requests=flags.gateway_max_backend_requests,
        max_headers_kib=flags.gateway_max_headers_kib,
        max_header_count=flags.gateway_max_header_count,
        header_timeout_seconds=flags.gateway_header_timeout_seconds,
        idle_timeout_seconds=flags.gateway_idle_timeout_seconds,
        stream_idle_timeout_seconds=flags.gateway_stream_idle_timeout_seconds,
        upstream_idle_timeout_seconds=flags.gateway_upstream_idle_timeout_seconds,
        access_log=flags.gateway_access_log,
        response_metrics=flags.gateway_response_metrics,
        max_replicas=flags.gateway_max_replicas,
        trusted_hops=flags.gateway_trusted_hops or (1 if cidrs else 0),
        trusted_cidrs=cidrs,
        https_port=flags.gateway_https_port,
        internal_https_port=flags.gateway_internal_https_port,
        authorization=_build_authorization(flags),
        load_key_server_roots=system_roots.load,
        has_sidecar=flags.gateway_sidecar,
    )


def _build_authorization(flags: XdsFlags) -> Authorization | None:
    if not flags.gateway_authz_address:
        return None
    prefix, name = flags.gateway_authz_path_prefix, "address"
    try:
        address = kourier_config.parse_address(flags.gateway_authz_address)
        name = "path-prefix"
        prefix = prefix and kourier_config.parse_path(prefix)
    except ValueError as error:
        raise CommandError.of(f"invalid --gateway-authz-{name}", f"it {error}") from None
    return Authorization(
        address,
        is_grpc=not flags.gateway_authz_http,
        timeout_milliseconds=round(flags.gateway_authz_timeout_seconds * 1000),
        max_body_bytes=0,  # waiting for the start of a body would stall bidirectional streams
        path_prefix=prefix,
        is_public_only=True,
        identity_headers=tuple(map(_parse_identity_header, flags.gateway_authz_identity_header)),
    )


def _parse_identity_header(text: str) -> str:
    name = text.lower()
    if not _HEADER_NAME.fullmatch(name) or name in _REQUIRED_HEADERS:
        raise CommandError.of(
            f"invalid --gateway-authz-identity-header value {text!r}",
            "use the name of a header that clients need not send, such as x-auth-request-user",
        )
    return name


def _validate_ports(flags: XdsFlags) -> None:
    ports = {
        "--gateway-port": flags.gateway_port,
        "--gateway-internal-port": flags.gateway_internal_port,
        "--gateway-https-port": flags.gateway_https_port,
        "--gateway-internal-https-port": flags.gateway_internal_https_port,
    }
    for first, second in combinations(ports, 2):
        if ports[first] and ports[first] == ports[second]:
            raise CommandError.of(
                f"{second} and {first} are both {ports[first]}", "use a separate port for each"
            )
    if flags.gateway_internal_https_port and not flags.gateway_internal_port:
        raise CommandError.of(
            "--gateway-internal-https-port requires --gateway-internal-port", "set both or neither"
        )


def parse_service(flag: str, text: str) -> str:
    """Validate the NAMESPACE/NAME of a Service. Raises CommandError."""
    namespace, _, name = text.partition("/")
    if dns.label_fault(namespace) or dns.label_fault(name):
        raise CommandError.of(f"invalid {flag} value {text!r}", "use NAMESPACE/NAME")
    return text


def _parse_cidr(text: str) -> str:
    try:
        return str(ipaddress.ip_network(text))
    except ValueError as error:
        raise CommandError.of(
            f"invalid --gateway-trusted-cidr: {error}", "use a network such as 10.0.0.0/8"
        ) from None


def _parse_address(text: str) -> tuple[str, int]:
    host, _, port = text.rpartition(":")
    if not (host and port.isdecimal() and 0 < int(port) < 65536):
        raise CommandError.of(f"invalid --xds-replicas value {text!r}", "use HOST:PORT")
    return host.strip("[]"), int(port)
