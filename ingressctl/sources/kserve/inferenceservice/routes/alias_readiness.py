"""Build the probe of a service's alias, and judge whether its callers are answered."""

from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.core import naming
from ingressctl.core.calls import callers
from ingressctl.core.kinds import SERVICE
from ingressctl.core.model import Route
from ingressctl.core.provider import Readiness
from ingressctl.core.results.alias_probes import AliasProbe
from ingressctl.sources.kserve.inferenceservice import readiness, service_ports
from ingressctl.sources.kserve.inferenceservice.alias import (
    alias_moves,
    alias_policies,
    in_cluster,
    stored_alias,
)
from ingressctl.sources.kserve.inferenceservice.alias.in_cluster import InClusterRouting
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext

_FAILING, _PENDING = "AliasFailing", "AliasPending"
_GRPC_METHOD = "/inference.GRPCInferenceService/ServerLive"


def build_probe(
    split: InClusterRouting, version: str, context: RoutingContext
) -> AliasProbe | None:
    """Return the alias's probe. An untested one also calls the version that has the traffic."""
    service, reader, draft = context.service, context.reader, context.draft
    is_due = draft.alias_wait.is_probe_due and not alias_policies.is_protected(service)
    if not (split.candidate and is_due):
        return None
    probe = AliasProbe(split.candidate.host, in_cluster.list_alias_hosts(service, reader)[0].name)
    if split.is_tested:
        return probe
    is_predictor = version == service.object_name("predictor")
    if is_predictor and not readiness.is_ready("predictor", draft.conditions):
        return None
    stored = reader.get(Ref(*SERVICE, service.namespace, version)) or {}
    ports = service_ports.detect(stored)
    host = naming.internal_host(version, service.namespace, reader.settings.cluster_domain)
    is_grpc = bool(ports.grpc and not ports.rest)
    return replace(
        probe,
        path=_GRPC_METHOD if is_grpc else f"/v1/models/{service.name}",
        backends=(f"{host}:{service_ports.find_headless_port(stored) or ports.first}",),
        is_grpc=is_grpc,
        is_restricted=alias_policies.is_restricted(service, reader),
    )


def judge(route: Route, split: InClusterRouting, context: RoutingContext) -> Readiness:
    """Return whether the callers of the alias are answered, if it has any."""
    service, reader, wait = context.service, context.reader, context.draft.alias_wait
    alias, gateway = stored_alias.get_ref(service), split.alias_gateway
    if not stored_alias.find(service, reader) and in_cluster.is_named(service, reader):
        return Readiness(None, _PENDING, f"a caller names {alias}, which does not exist yet")
    if split.obstacle:
        problem = _check_fallback(split, context)
        message = f"{problem}: {split.obstacle.reason}; {split.obstacle.remedy}"
        return Readiness.unready(_FAILING, message) if problem else Readiness.accepted()
    is_sent = not (wait.holds_callers or split.is_declined)
    is_called = is_sent or in_cluster.is_announced(service, reader)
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
    """Return which callers fail although the alias falls back, or ""."""
    service, reader = context.service, context.reader
    alias = stored_alias.get_ref(service)
    calls = callers.list_callers(service, alias.name, reader)
    backend = context.get_backend_name("predictor")
    port = service_ports.get_ports(service.namespace, backend, reader).grpc
    uses_grpc = "grpc" in in_cluster.read_transformer_flag(service, "predictor_protocol")
    own = (call for call in calls if call.ref == service.ref and call.kind == "transformer")
    if uses_grpc and port and any((call.port or service_ports.COMMON_PORT) != port for call in own):
        return f"{alias} leads to the predictor, so the transformer must use port {port}"
    is_rejecting = split.probe_result and split.obstacle and split.obstacle.fails_calls
    is_called = split.is_tested or any(alias_moves.iter_callers(service, reader))
    if is_rejecting and is_called and context.draft.alias_wait.keeps_former_route:
        return f"callers of {alias} fail on the connections that they still have to the gateway"
    return ""
