"""The objects that the routes of the cases refer to."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.refs import Raw
from ingressctl.core.model import RewriteHost, Service
from ingressctl.providers.contract import cases

_GROUP = "gateway.networking.k8s.io"
_PORTS = [
    {"name": "http", "port": 80, "targetPort": 8080},
    {"name": "grpc", "port": 9000, "targetPort": 9000, "appProtocol": "kubernetes.io/h2c"},
]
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


def _iter_service_names() -> Iterator[str]:
    """Yield the backends, and the Service that Knative creates for each rewritten Host."""
    groups = (group for case in cases.CASES for route in case.routes for group in route.groups)
    for rule in (rule for group in groups for rule in group.rules):
        targets = (split.target for split in (*rule.splits, *rule.mirrors))
        yield from (target.name for target in targets if isinstance(target, Service))
        if rewrite := rule.filter(RewriteHost):
            yield rewrite.host.partition(".")[0]


_NAMES = sorted(set(_iter_service_names()))

OBJECTS = (
    *(_build("v1", "Service", "models", name, {"ports": _PORTS}) for name in _NAMES),
    _build("v1", "Service", "gateways", "local", {"ports": _PORTS}),
    _build(f"{_GROUP}/v1", "Gateway", "gateways", "public", {"listeners": _LISTENERS}),
    _build(f"{_GROUP}/v1beta1", "ReferenceGrant", "gateways", "models", _GRANT),
)
