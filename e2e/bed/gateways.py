"""Run Envoy as an Istio gateway that istiod configures like istio-proxy.

istiod builds a proxy's listeners from the Pod that it claims to be. So this module creates a Ready
Pod with the proxy's name and address, a Node, and a Service whose targetPorts are Envoy's ports.
Nothing runs in that Pod; Envoy is an ordinary process.
"""

import json
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from e2e.bed import http_checks, istiod
from e2e.bed.kubectl import Kubectl
from e2e.bed.prerequisites import UnavailableError
from e2e.bed.processes import Process
from ingressctl.proxy.local import envoy

NAME, NODE, SERVICE = "gw-0", "gateway", "gw"
LABELS = {"istio": "ingressgateway"}
PLAIN, LOCAL, SECURE = 80, 8081, 443
"""Gateway listener ports: public HTTP, Knative's local gateway, and TLS."""

_HTTP_OPTIONS = "envoy.extensions.upstreams.http.v3.HttpProtocolOptions"


@dataclass(frozen=True, slots=True)
class Settings:
    """Options for running Envoy. By default it runs next to the tests, on free ports.

    Fields:
        prefix: Command prefix, such as ``ip netns exec NAME``.
        name: The Pod's name.
        pod: The Pod IP. istiod creates no listeners if it is a loopback address.
        reached: The address at which tests connect to Envoy.
        ports: Envoy's actual port for each Gateway listener port.
        xds: The address on which istiod listens.
        namespace: The proxy's namespace. Gateway API Gateways must be in it; Istio Gateways
            can be anywhere.
    """

    prefix: tuple[str, ...] = ()
    name: str = NAME
    pod: str = "10.244.0.10"
    reached: str = "127.0.0.1"
    ports: Mapping[int, int] | None = None
    xds: str = "127.0.0.1"
    namespace: str = istiod.NAMESPACE

    @property
    def hostname(self) -> str:
        """The value for a Gateway API Gateway's `addresses` that selects this Envoy."""
        return f"{SERVICE}.{self.namespace}.svc.cluster.local"


DEFAULT_SETTINGS = Settings()


@dataclass(frozen=True, slots=True)
class Gateway:
    """A running gateway. `ports` maps Gateway listener ports to Envoy's actual ports."""

    process: Process
    reached: str
    ports: Mapping[int, int]
    socket: Path

    @property
    def address(self) -> str:
        """The HOST:PORT for plain HTTP, which is open once a Gateway has a listener there."""
        return f"{self.reached}:{self.ports[PLAIN]}"

    def admin(self, path: str) -> str:
        """Return the body of an Envoy admin endpoint, such as /config_dump or /stats."""
        return http_checks.get_from_socket(self.socket, path)[1]


def start(
    folder: Path,
    *,
    kubectl: Kubectl,
    xds: tuple[str, int],
    ports: Mapping[int, int],
    log: Path,
    settings: Settings,
) -> Gateway:
    """Create the Pod and Service, start Envoy and wait for it to connect to `xds`."""
    folder.mkdir()
    _register(kubectl, settings, ports)
    socket = folder / "admin.sock"
    config = folder / "bootstrap.json"
    config.write_text(json.dumps(build_bootstrap(socket, xds, settings), indent=1))
    process = Process(
        "gateway",
        (find_envoy(), "--config-path", config, "--disable-hot-restart", "--concurrency", "2"),
        log=log,
        prefix=settings.prefix,
    )
    process.start(build_readiness_check(socket))
    return Gateway(process, settings.reached, ports, socket)


def find_envoy() -> str:
    """Return the path of the Envoy binary. Raises UnavailableError."""
    try:
        return envoy.find_binary()
    except envoy.EnvoyError as error:
        raise UnavailableError(error.text, error.remedy) from None


def build_readiness_check(socket: Path) -> Callable[[], bool]:
    """Return a check that passes once Envoy has its first configuration from istiod."""
    return lambda: socket.exists() and http_checks.get_from_socket(socket, "/ready")[0] == 200


def _register(kubectl: Kubectl, settings: Settings, ports: Mapping[int, int]) -> None:
    text = yaml.safe_dump_all(_build_objects(settings, ports))
    kubectl("apply", "--server-side", "-f", "-", stdin=text)
    status = {
        "phase": "Running",
        "podIP": settings.pod,
        "podIPs": [{"ip": settings.pod}],
        "conditions": [{"type": kind, "status": "True"} for kind in ("Ready", "ContainersReady")],
    }
    patch = json.dumps({"status": status})
    args = ("patch", "pod", settings.name, "-n", settings.namespace, "--subresource=status")
    kubectl(*args, "--type=merge", "-p", patch)


def _build_objects(settings: Settings, ports: Mapping[int, int]) -> list[dict[str, Any]]:
    namespace = settings.namespace
    metadata = {"namespace": namespace}
    return [
        {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace}},
        {"apiVersion": "v1", "kind": "Node", "metadata": {"name": NODE}},
        {
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": {"name": settings.name, "labels": LABELS, **metadata},
            "spec": {"nodeName": NODE, "containers": [{"name": "envoy", "image": "envoy"}]},
        },
        {
            "apiVersion": "v1",
            "kind": "Service",
            "metadata": {"name": SERVICE, **metadata},
            "spec": {
                "selector": LABELS,
                "ports": [
                    {"name": f"http-{port}", "port": port, "targetPort": target}
                    for port, target in ports.items()
                ],
            },
        },
    ]


def build_bootstrap(socket: Path, xds: tuple[str, int], settings: Settings) -> dict[str, Any]:
    """Return a bootstrap configuration that fetches listeners and clusters from istiod."""
    source = {"resource_api_version": "V3", "ads": {}}
    ads = {
        "api_type": "GRPC",
        "transport_api_version": "V3",
        "set_node_on_first_message_only": True,
        "grpc_services": [{"envoy_grpc": {"cluster_name": "xds-grpc"}}],
    }
    return {
        "node": _build_node(settings),
        "admin": {"address": {"pipe": {"path": str(socket)}}},
        "dynamic_resources": {"ads_config": ads, "cds_config": source, "lds_config": source},
        "static_resources": {"clusters": [_build_xds_cluster(*xds)]},
    }


def _build_node(settings: Settings) -> dict[str, Any]:
    namespace = settings.namespace
    return {
        "id": f"router~{settings.pod}~{settings.name}.{namespace}~{namespace}.svc.cluster.local",
        "cluster": f"{SERVICE}.{namespace}",
        "metadata": {
            "NAME": settings.name,
            "NAMESPACE": namespace,
            "LABELS": LABELS,
            "ISTIO_VERSION": "1.32.0",
            "CLUSTER_ID": "Kubernetes",
            "INSTANCE_IPS": settings.pod,
        },
    }


def _build_xds_cluster(host: str, port: int) -> dict[str, Any]:
    address = {"socket_address": {"address": host, "port_value": port}}
    options = {
        "@type": f"type.googleapis.com/{_HTTP_OPTIONS}",
        "explicit_http_config": {"http2_protocol_options": {}},
    }
    return {
        "name": "xds-grpc",
        "type": "STATIC",
        "typed_extension_protocol_options": {_HTTP_OPTIONS: options},
        "load_assignment": {
            "cluster_name": "xds-grpc",
            "endpoints": [{"lb_endpoints": [{"endpoint": {"address": address}}]}],
        },
    }
