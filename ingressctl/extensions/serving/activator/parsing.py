"""Extract what the activator needs from Revisions, Services, endpoints and config-network."""

from collections.abc import Iterable

from ingressctl.api.formats.network import urls
from ingressctl.api.knative import network_config
from ingressctl.api.refs import Raw, ref_of
from ingressctl.extensions.autoscaling.spec import DEFAULT_TIMEOUT_SECONDS
from ingressctl.extensions.serving.activator.state import (
    MeshConfig,
    Pods,
    Position,
    PrivateService,
    RevisionSpec,
    Timeouts,
)

_SERVING_PORT_NAMES = ("http", "http2")
_EARLY_TIMEOUTS = ("responseStartTimeoutSeconds", "idleTimeoutSeconds")
_QUEUE_PROXY_GRACE_SECONDS = 1


def parse_revision(revision: Raw) -> RevisionSpec:
    """Return the settings of a Revision.

    The activator enforces the shortest timeout until the response starts. From then on the
    queue-proxy enforces them, so that a response ends in the same way without the activator.
    """
    spec = revision.get("spec") or {}
    containers = spec.get("containers") or ()
    total = spec.get("timeoutSeconds") or DEFAULT_TIMEOUT_SECONDS
    limits = (spec.get(key) or total for key in _EARLY_TIMEOUTS)
    return RevisionSpec(
        Timeouts(min(total, *limits), total + _QUEUE_PROXY_GRACE_SECONDS),
        container_concurrency=spec.get("containerConcurrency") or 0,
        is_h2c=any(
            port.get("name") == "h2c"
            for container in containers
            for port in container.get("ports") or ()
        ),
        needs_kubelet=any(
            container.get("startupProbe") or (container.get("readinessProbe") or {}).get("exec")
            for container in containers
        ),
    )


def parse_endpoint_slice(endpoint_slice: Raw) -> Pods:
    """Return the pods in an EndpointSlice of a revision's private Service."""
    port = _find_serving_port(endpoint_slice.get("ports") or ())
    ready: set[str] = set()
    not_ready: set[str] = set()
    for endpoint in endpoint_slice.get("endpoints") or ():
        conditions = endpoint.get("conditions") or {}
        if port and endpoint.get("addresses") and not conditions.get("terminating"):
            group = not_ready if conditions.get("ready") is False else ready
            group.add(urls.join_host_port(endpoint["addresses"][0], port))
    return Pods(frozenset(ready), frozenset(not_ready))


def merge_pods(parts: Iterable[Pods]) -> Pods:
    """Combine a Service's slices. While an endpoint moves, it can be in two of them."""
    ready: frozenset[str] = frozenset()
    not_ready: frozenset[str] = frozenset()
    for part in parts:
        ready, not_ready = ready | part.ready, not_ready | part.not_ready
    return Pods(ready, not_ready - ready)


def parse_private_service(service: Raw) -> PrivateService:
    """Return the host and, unless the Service is headless, its cluster IP and port."""
    ref, spec = ref_of(service), service.get("spec") or {}
    ip, port = spec.get("clusterIP"), _find_serving_port(spec.get("ports") or ())
    address = urls.join_host_port(ip, port) if ip and ip != "None" and port else ""
    return PrivateService(f"{ref.name}.{ref.namespace}", address)


def find_position(endpoints: Raw, own_ip: str) -> Position | None:
    """Return this activator's place in a revision's public Endpoints, if it is listed."""
    subsets = endpoints.get("subsets") or ()
    ips = sorted(
        {address.get("ip", "") for subset in subsets for address in subset.get("addresses") or ()}
    )
    return Position(ips.index(own_ip), len(ips)) if own_ip in ips else None


def parse_mesh_config(config_map: Raw) -> MeshConfig:
    """Return the mesh settings of config-network. An invalid value means the default."""
    config = network_config.parse_network(network_config.to_pairs(config_map.get("data")))
    return MeshConfig(config.mesh_mode, config.pod_addressability)


def _find_serving_port(ports: Iterable[Raw]) -> int:
    return next(
        (port.get("port", 0) for port in ports if port.get("name") in _SERVING_PORT_NAMES), 0
    )
