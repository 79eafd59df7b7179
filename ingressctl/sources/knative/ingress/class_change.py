"""Remove the routes of a KIngress's previous class, but only once traffic has left them."""

from datetime import datetime

from ingressctl.api.formats.timestamps import parse_timestamp
from ingressctl.api.knative import ingresses
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, controller_ref, owner_of, ref_of
from ingressctl.core import waits
from ingressctl.core.kinds import HTTP_ROUTE, VIRTUAL_SERVICE
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.route_format import parse_service
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions, stored_routes
from ingressctl.extensions.kingress import adapter_registry


def retire_previous_routes(obj: Raw, outcome: Outcome, reader: Reader, now: datetime) -> Outcome:
    """Return an outcome that also prunes what the other enabled classes serve for the KIngress."""
    owner = owner_of(obj)
    others = [
        adapter
        for name, adapter in adapter_registry.list_enabled_adapters(reader).items()
        if name != outcome.provider
    ]
    if not others:
        return outcome
    kinds = sorted(
        {kind for other in others for kind in other.access.owned} - {*outcome.route_kinds}
    )
    outcome = replace(outcome, route_kinds=(*outcome.route_kinds, *kinds))
    if reader.assumes_ready(owner.ref):
        return outcome
    names = {ref.name for ref in map(ref_of, reader.owned(owner)) if ref.group_kind in kinds}
    remaining = _compute_grace(obj, outcome, now)
    if not remaining and not (names and _is_previous_gateway_used(obj, reader, now)):
        return outcome
    if reader.snapshot.is_live and any(not other.access.owned for other in others):
        names.add(owner.ref.name)  # no object shows whether proxies have a route of this name
    if not names:
        return outcome
    reader.requeue_after(remaining)
    return replace(outcome, keep=replace(outcome.keep, names=frozenset(names)))


def _is_previous_gateway_used(obj: Raw, reader: Reader, now: datetime) -> bool:
    """Return whether a service or graph may still forward this host to another local gateway.

    Its route follows within seconds, unless it is paused or its update fails.
    """
    ref = ref_of(obj)
    hosts = ingresses.list_local_gateway_hosts(obj)
    current = {parse_service(host, ref.namespace) for host in hosts}
    if not (current and reader.snapshot.is_live):
        return False
    enabled = {kind for provider in reader.providers.values() for kind in provider.kinds}
    for kind in sorted(enabled & {HTTP_ROUTE, VIRTUAL_SERVICE}):
        for route in reader.list(kind, ref.namespace):
            used = _list_gateways_used_for(ref.name, route, reader)
            if used - current or (used and waits.wait_for_gateways((route,), reader, now)):
                return True
    return False


def _list_gateways_used_for(name: str, route: Raw, reader: Reader) -> set[Ref]:
    owner = controller_ref(route)
    if owner is None or owner.group != inferenceservices.GROUP:
        return set()
    backends = stored_routes.iter_object_backends((route,), reader.providers)
    return {backend.service for backend in backends if backend.leads_to(name)}


def _compute_grace(obj: Raw, outcome: Outcome, now: datetime) -> float:
    """Return for how long the previous class must serve. The wait starts when the new is Ready."""
    stored = conditions.get_condition(obj.get("status") or {}, "Ready")
    if not stored.get("status") == conditions.get_status(outcome.status or {}, "Ready") == "True":
        return waits.DNS_SECONDS
    since = parse_timestamp(stored.get("lastTransitionTime"))
    return waits.compute_remaining(waits.DNS_SECONDS, since, now)
