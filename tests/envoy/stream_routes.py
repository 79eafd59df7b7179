"""Routes to a streaming backend, directly and through the second hop."""

from ingressctl.core.model import External, RewriteHost, Route, WeightedBackend
from tests.envoy import route_builders

HOST = "m.ns.example.com"
INNER = "m-predictor.ns.svc.cluster.local"


def direct(port: int = 80) -> tuple[Route, ...]:
    rule = route_builders.rule("to-m", route_builders.split("m", port=port))
    return (route_builders.route("m", route_builders.group(HOST, rule)),)


def through_hop(port: int = 80) -> tuple[Route, ...]:
    """As in Knative mode: the public rule leads to the local gateway."""
    gateway = External(
        "knative-local-gateway.istio-system.svc.cluster.local", route_builders.LOCAL.name
    )
    first = route_builders.rule("hop", WeightedBackend(gateway, 80), filters=(RewriteHost(INNER),))
    second = route_builders.rule("to-m", route_builders.split("m", port=port))
    return (
        route_builders.route("m", route_builders.group(HOST, first)),
        route_builders.route(
            "inner", route_builders.group(INNER, second, entry=route_builders.LOCAL)
        ),
    )
