"""Check for the Envoy Gateway setups in which routes are accepted but do not work as intended."""

from collections.abc import Iterator

from ingressctl.api.knative.ingresses import INGRESS_LABEL
from ingressctl.api.kserve import inferenceservices, route_labels
from ingressctl.api.refs import Raw, Ref, labels_of, ref_of
from ingressctl.core.controllers import remedies
from ingressctl.core.kinds import GATEWAY, KNATIVE_SERVICE
from ingressctl.core.model import Service
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import envoy_proxies, service_protocols
from ingressctl.core.source import route_tables
from ingressctl.core.source.checks import CheckContext, get_spec
from ingressctl.core.table import TableRule
from ingressctl.finding_codes import codes
from ingressctl.plan.routing import gateway_topology
from ingressctl.plan.routing.gateway_topology import GatewayTopology
from ingressctl.providers.gateway_api.envoy_gateway import behavior, policies

_KINGRESS_REMEDY = (
    "add `supported-features: [HTTPRouteRequestTimeout]` to both Gateways in config-gateway"
)
_H2C = ("kubernetes.io/h2c", "grpc")


def check(context: CheckContext) -> Iterator[Finding]:
    """Report default timeouts, and a local Gateway that is exposed or lacks HTTP/2."""
    reader = context.reader
    gateways = {
        entry: obj
        for ref, obj in context.list_objects(GATEWAY)
        if behavior.is_serving(entry := f"{ref.namespace}/{ref.name}", reader)
    }
    if not gateways or "gateway_api" not in reader.providers:
        return
    topology = gateway_topology.discover(reader)
    for entry in topology.private.intersection(gateways):
        yield from _check_local_gateway(gateways[entry], context)
    hosts = route_tables.load("gateway_api", context).hosts
    rules = [rule for host in hosts if host.entries[0] in gateways for rule in host.rules]
    for rule in rules:
        yield from _check_timeout(rule, context)
    yield from _check_grpc(rules, topology, context)


def _check_local_gateway(gateway: Raw, context: CheckContext) -> Iterator[Finding]:
    exposure = envoy_proxies.read_exposure(gateway, context.reader)
    if exposure is None or exposure.service_type == "ClusterIP":
        return
    cause, remedy = (
        ("its class has mergeGateways, so it shares", "give it a GatewayClass of its own")
        if exposure.is_merged
        else ("Envoy Gateway gives it", "give it an EnvoyProxy with envoyService.type ClusterIP")
    )
    yield Finding.of(
        codes.LOCAL_GATEWAY_EXPOSED,
        ref_of(gateway),
        cause=cause,
        type=exposure.service_type,
        remedy=remedy,
    )


def _suggest_timeout(context: CheckContext) -> str:
    return remedies.offer(
        context.settings.controller,
        remedies.NAME_IMPLEMENTATION.fill(name="envoy-gateway"),
        otherwise="set timeout.http.requestTimeout in a BackendTrafficPolicy for the Gateway",
    )


def _check_timeout(rule: TableRule, context: CheckContext) -> Iterator[Finding]:
    """Report a generated rule to which Envoy Gateway's default timeout applies.

    A route that the user wrote may well rely on the default.
    """
    if rule.timeout_origin != behavior.DEFAULT_TIMEOUT_ORIGIN or rule.status:
        return
    route, owner = context.snapshot.get(rule.source) or {}, context.get_owner(rule.source)
    is_knative = INGRESS_LABEL in labels_of(route)
    is_probe = any(match.match.headers for match in rule.matches) and is_knative
    if (is_knative or owner != rule.source) and not is_probe:
        yield Finding.of(
            codes.GATEWAY_DEFAULT_TIMEOUT,
            route_labels.find_owner(route) or owner,
            timeout=rule.timeout,
            remedy=_KINGRESS_REMEDY if is_knative else _suggest_timeout(context),
        )


def _check_grpc(
    rules: list[TableRule], topology: GatewayTopology, context: CheckContext
) -> Iterator[Finding]:
    """Report a gRPC service whose local gateway's Service does not declare HTTP/2.

    Envoy Gateway uses HTTP/2 only for a port that declares it, or if a policy says so.
    """
    if any(
        get_spec(policy).get("useClientProtocol")
        for policy in context.snapshot.list(policies.BACKEND_TRAFFIC)
    ):
        return
    serving_grpc = _list_grpc_services(context)
    for rule in rules:
        owner = context.get_owner(rule.source)
        for split in rule.splits if owner in serving_grpc else ():
            target = split.target
            if isinstance(target, Service) and topology.find_gateway(target):
                ref = target.ref
                ports = service_protocols.list_ports(context.snapshot.get(ref))
                if ports and not any(port.get("appProtocol") in _H2C for port in ports):
                    yield Finding.of(codes.LOCAL_GATEWAY_WITHOUT_HTTP2, owner, service=str(ref))


def _list_grpc_services(context: CheckContext) -> set[Ref]:
    """Return the InferenceServices with a Knative component that listens for HTTP/2."""
    return {
        owner
        for ref, obj in context.list_objects(KNATIVE_SERVICE)
        if (owner := context.get_owner(ref)).group_kind == inferenceservices.KIND
        for container in get_spec(get_spec(obj).get("template") or {}).get("containers") or ()
        if any(port.get("name") == "h2c" for port in container.get("ports") or ())
    }
