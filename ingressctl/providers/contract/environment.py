"""The objects that the routes of the cases refer to."""

from collections.abc import Iterable, Iterator

from ingressctl.api import service_hosts
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.model import RewriteHost, Route, Rule, Service
from ingressctl.core.route_format import parse_service
from ingressctl.providers.contract import cases

_GROUP = "gateway.networking.k8s.io"
_GRPC = {"name": "grpc", "port": 9000, "targetPort": 9000, "appProtocol": "kubernetes.io/h2c"}
_ANY_NAMESPACE = {"allowedRoutes": {"namespaces": {"from": "All"}}}
_LISTENERS = [
    {"name": "http", "port": 80, "protocol": "HTTP", **_ANY_NAMESPACE},
    {"name": "https", "port": 443, "protocol": "HTTPS", **_ANY_NAMESPACE},
]
_GRANT = {
    "from": [{"group": _GROUP, "kind": "HTTPRoute", "namespace": "models"}],
    "to": [{"group": "", "kind": "Service"}],
}


def _build(version: str, kind: str, namespace: str, name: str, spec: Raw) -> Raw:
    metadata = {"namespace": namespace, "name": name}
    return {"apiVersion": version, "kind": kind, "metadata": metadata, "spec": spec}


def _iter_backends(rule: Rule, namespace: str) -> Iterator[tuple[Ref, int]]:
    """Yield the backends, and the Service that Knative creates for a rewritten Host."""
    for split in (*rule.splits, *rule.mirrors):
        target = split.target
        ref = target.ref if isinstance(target, Service) else parse_service(target.host, namespace)
        yield ref, split.port
    if rewrite := rule.filter(RewriteHost):
        yield Service(namespace, service_hosts.get_name(rewrite.host)).ref, 80


def _build_ports(service: str, numbers: set[int]) -> list[Raw]:
    """Build a Service's ports.

    KServe names the HTTP port after its Service, so a canary's has another name.
    """
    first, *others = sorted(numbers - {_GRPC["port"]}) or [80]
    further = ({"name": f"http-{number}", "port": number} for number in others)
    return [{"name": service, "port": first, "targetPort": 8080}, _GRPC, *further]


def build_objects(routes: Iterable[Route]) -> Iterator[Raw]:
    """Yield the Services and Gateways of the routes, and the grants to use those Services."""
    ports: dict[Ref, set[int]] = {}
    gateways: set[str] = set()
    for route in routes:
        for group in route.groups:
            gateways.update(entry.name for entry in group.entries if entry.reach == "public")
            for rule in group.rules:
                for ref, port in _iter_backends(rule, route.ref.namespace):
                    ports.setdefault(ref, set()).add(port)
    for ref, numbers in ports.items():
        yield _build(
            "v1", "Service", ref.namespace, ref.name, {"ports": _build_ports(ref.name, numbers)}
        )
    for namespace in sorted({ref.namespace for ref in ports}):
        yield _build(f"{_GROUP}/v1beta1", "ReferenceGrant", namespace, "models", _GRANT)
    for namespace, _, name in (gateway.partition("/") for gateway in sorted(gateways)):
        yield _build(f"{_GROUP}/v1", "Gateway", namespace, name, {"listeners": _LISTENERS})


_ROUTES = (
    *cases.NEIGHBORS,
    *(route for case in cases.CASES if not case.field for route in case.routes),
)
OBJECTS = tuple(build_objects(_ROUTES))
