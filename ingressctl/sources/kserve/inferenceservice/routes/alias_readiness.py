"""Build the probe of a service's alias, and judge whether its callers are answered."""

from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.core import naming
from ingressctl.core.calls import callers
from ingressctl.core.kinds import SERVICE
from ingressctl.core.model import Route
from ingressctl.core.provider import Readiness
from ingressctl.core.results.alias_probes import AliasProbe
from ingressctl.core.status import conditions
from ingressctl.sources.kserve.common import configuration
from ingressctl.sources.kserve.inferenceservice import readiness, service_ports
from ingressctl.sources.kserve.inferenceservice.alias import (
    alias_policies,
    in_cluster,
    stored_alias,
)
from ingressctl.sources.kserve.inferenceservice.alias.in_cluster import InClusterRouting
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext

_FAILING, _PENDING = "AliasFailing", "AliasPending"
_GRPC_METHOD = "/inference.GRPCInferenceService/ServerLive"


def build_probe(split: InClusterRouting, context: RoutingContext) -> AliasProbe | None:
    """Return the request that tests the alias, once it has a route and a backend that is ready."""
    service, reader, draft = context.service, context.reader, context.draft
    if not (split.candidate and draft.alias_wait.is_probe_due) or alias_policies.is_protected(
        service
    ):
        return None
    ready = {item["name"] for item in draft.fields.get("canaryStatuses") or () if item.get("ready")}
    names = [service.canary_name(item) for item in service.canaries if item.predictor.name in ready]
    predictor = context.get_backend_name("predictor")
    if draft.former or readiness.is_ready("predictor", draft.conditions):
        names.insert(0, predictor)
    elif names:  # the route may lead to it, and its outage is no failure of the gateway
        names.append(predictor)
    else:
        return None
    ports = service_ports.get_ports(service.namespace, names[0], reader)
    is_grpc = bool(ports.grpc and not ports.rest)
    return AliasProbe(
        gateway=split.candidate.host,
        host=in_cluster.list_alias_hosts(service, reader)[0].name,
        path=_GRPC_METHOD if is_grpc else f"/v1/models/{service.name}",
        backends=tuple(_format_address(name, context) for name in names),
        is_grpc=is_grpc,
    )


def judge(route: Route, split: InClusterRouting, context: RoutingContext) -> Readiness:
    """Return whether the callers of the alias are answered, if it has any."""
    service, reader, wait = context.service, context.reader, context.draft.alias_wait
    alias, gateway = stored_alias.get_ref(service), split.alias_gateway
    is_missing = reader.snapshot.is_live and not in_cluster.has_alias(service, reader)
    if is_missing and in_cluster.is_named(service, reader):
        return Readiness(None, _PENDING, f"a caller names {alias}, which does not exist yet")
    if split.obstacle:
        problem = _check_fallback(split, context)
        message = f"{problem}: {split.obstacle.reason}; {split.obstacle.remedy}"
        return Readiness.unready(_FAILING, message) if problem else Readiness.accepted()
    is_announced = in_cluster.is_named(service, reader) or in_cluster.is_requested(service)
    is_called = is_announced or not (wait.holds_callers or split.is_declined)
    if gateway is None or wait.holds_target or not is_called:
        return Readiness.accepted()
    verdict = reader.providers[gateway.provider].readiness(route, reads=reader)
    if not verdict.ready:
        text = f"the cluster-local gateway has not accepted route {alias.name}: {verdict.message}"
        return replace(verdict, message=text, requeue_after=verdict.requeue_after or 1.0)
    if not split.is_confirmed:
        return Readiness(None, _PENDING, f"no request to {alias} has been answered yet")
    return verdict


def _check_fallback(split: InClusterRouting, context: RoutingContext) -> str:
    """Return which callers fail although the alias leads to the predictor, or ""."""
    service, reader = context.service, context.reader
    alias = stored_alias.get_ref(service)
    calls = list(callers.list_callers(service, alias.name, reader))
    at_port_80 = [call for call in calls if call.port in (0, service_ports.COMMON_PORT)]
    if at_port_80 and configuration.is_headless(reader):
        return f"{alias} leads to a headless Service, whose pods do not listen on port 80"
    ports = service_ports.get_ports(
        service.namespace, context.get_backend_name("predictor"), reader
    )
    uses_grpc = "grpc" in in_cluster.read_transformer_flag(service, "predictor_protocol")
    is_transformer = any(
        call.ref == service.ref and call.kind == "transformer" for call in at_port_80
    )
    if uses_grpc and is_transformer and ports.grpc not in (0, service_ports.COMMON_PORT):
        return f"{alias} leads to the predictor, so the transformer must use port {ports.grpc}"
    has_failed = split.probe_result is not None and split.routed_gateway is not None
    was_failing = conditions.get_reason(service.status, "IngressReady") == _FAILING
    has_callers = (
        in_cluster.has_moved(service, reader)
        or in_cluster.is_requested(service)
        or any(call.ref != service.ref for call in calls)
    )
    was_called = was_failing or (has_callers and stored_alias.read_gateway_host(service, reader))
    if has_failed and was_called and context.draft.alias_wait.keeps_former_route:
        return f"callers of {alias} fail until DNS leads them to the predictor"
    return ""


def _format_address(name: str, context: RoutingContext) -> str:
    """Return the host and port at which a direct call reaches a Service's pods."""
    namespace, reader = context.service.namespace, context.reader
    stored = reader.get(Ref(*SERVICE, namespace, name)) or {}
    port = service_ports.find_headless_port(stored) or service_ports.detect(stored).first
    return f"{naming.internal_host(name, namespace, reader.settings.cluster_domain)}:{port}"
