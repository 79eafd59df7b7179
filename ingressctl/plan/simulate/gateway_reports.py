"""Mark the status of a stored route as outdated if a change may alter the gateway's verdict."""

from collections.abc import Set

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.kinds import GRPC_ROUTE, HTTP_ROUTE
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.providers.gateway_api import backends, emit, rejections, route_conditions

_ATTACHMENT_KINDS = frozenset(
    {"Gateway", "GatewayClass", "ListenerSet", "Namespace", "ReferenceGrant", "XListenerSet"}
)


def expire(simulation: Simulation, edited: Set[Ref], base: Reader) -> Simulation:
    """Return the simulation without the stored verdicts that the `edited` inputs put in doubt."""
    after, expired = simulation.snapshot, []
    may_attach = any(ref.kind in _ATTACHMENT_KINDS for ref in edited)
    for stored in (*base.list(HTTP_ROUTE), *base.list(GRPC_ROUTE)) if edited else ():
        route = after.get(ref_of(stored))
        if not (route and stored.get("status")):
            continue
        is_edited = route.get("spec") != stored.get("spec")
        if route_conditions.list_failures(route):
            is_doubtful = is_edited or may_attach or _has_new_backend(route, base.snapshot, after)
        else:  # it stays accepted unless the edit adds what its gateway is known to reject
            is_doubtful = is_edited and _is_refused(route, base) and not _is_refused(stored, base)
        if is_doubtful:
            expired.append(_count_generation(route))
    return replace(simulation, snapshot=after.overlay(expired)) if expired else simulation


def _has_new_backend(route: Raw, before: Snapshot, after: Snapshot) -> bool:
    refs = (
        backends.to_ref(backend, ref_of(route))
        for rule in list_items(route.get("spec"), "rules")
        for backend in list_items(rule, "backendRefs")
    )
    return any(before.get(ref) != after.get(ref) for ref in refs)


def _is_refused(route: Raw, reader: Reader) -> bool:
    unreported, namespace = {**route, "status": {}}, ref_of(route).namespace
    return any(
        rejections.find_reason(unreported, item, emit.format_parent_name(item, namespace), reader)
        for item in list_items(route.get("spec"), "parentRefs")
    )


def _count_generation(route: Raw) -> Raw:
    """Return the route one generation ahead of all its conditions."""
    generation = route["metadata"].get("generation") or 1
    parents = []
    for entry in list_items(route.get("status"), "parents"):
        conditions = list_items(entry, "conditions")
        observed = [{**item, "observedGeneration": generation} for item in conditions]
        parents.append({**entry, "conditions": observed})
    metadata = {**route["metadata"], "generation": generation + 1}
    return {**route, "metadata": metadata, "status": {"parents": parents}}
