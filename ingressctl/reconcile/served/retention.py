"""Merge an owner's desired routes with the ones that it keeps.

Route objects are kept by not pruning them. xDS routes come from the owner's `route_record`, or else
from the running controller's memory. Without either, as after an upgrade from a release that wrote
no record, the source derives them from the status and the workloads.
"""

from datetime import datetime

from ingressctl.api.records import replace
from ingressctl.api.refs import Kind, Raw
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.interface import Source
from ingressctl.core.source.write_policy import Translator, WritePolicy
from ingressctl.core.status import route_record
from ingressctl.extensions.kingress import adapter_registry
from ingressctl.extensions.second_hop import envoy_hop, hop_routes, hop_usage
from ingressctl.reconcile import registry as provider_registry
from ingressctl.reconcile.served import former_hosts
from ingressctl.reconcile.served.state import Routes, Served
from ingressctl.sources import registry


def merge(
    obj: Raw, outcome: Outcome, reader: Reader, policy: WritePolicy, now: datetime | None = None
) -> Served:
    """Return everything that would be served for the owner if nothing restricted it."""
    if is_paused(obj):
        outcome = replace(outcome, keep=replace(outcome.keep, everything=True, frozen=True))
    source, keep = registry.find_source(obj), outcome.keep
    served = Served(obj, source, outcome, outcome.route_kinds, misplaced=keep.excluded)
    if policy.translator is Translator.SOURCE:
        served = replace(served, proxied=outcome.routes)
    else:
        served = _add_provider_routes(served, reader, now)
    if not (keep.retains_any and _has_xds_provider(policy, reader)):
        return served
    new, kept = keep.select(_read_served(obj, source, reader), served.proxied)
    return replace(served, proxied=(*new, *kept), retained=frozenset(route.ref for route in kept))


def _add_provider_routes(served: Served, reader: Reader, now: datetime | None) -> Served:
    """Add the providers' kinds, the former hosts, and the routes that Envoy gets."""
    name = served.outcome.provider
    kinds = served.kinds + _list_provider_kinds(served.obj, name, reader)
    served = _add_former_hosts(replace(served, kinds=kinds), reader, now)
    provider = reader.providers.get(name)
    if provider is not None and not provider.kinds:
        return replace(served, proxied=served.outcome.routes)
    return _add_hop_routes(served, reader, now)


def _list_provider_kinds(obj: Raw, primary: str, reader: Reader) -> tuple[Kind, ...]:
    """Return the route kinds of this pass. The primary one also has those of unused providers."""
    additional = registry.list_additional_providers(obj, reader)
    if not additional:
        return provider_registry.list_routing_kinds(reader.providers)
    if name := reader.additional_provider:
        return reader.providers[name].kinds if name in reader.providers else ()
    taken = {
        kind
        for name in additional
        if name in reader.providers
        for kind in reader.providers[name].kinds
    }
    if primary in reader.providers:
        taken.difference_update(reader.providers[primary].kinds)
    return tuple(
        kind for kind in provider_registry.list_routing_kinds(reader.providers) if kind not in taken
    )


def _add_former_hosts(served: Served, reader: Reader, now: datetime | None) -> Served:
    grace = former_hosts.compute_grace(served.obj, reader, now)
    if not grace:
        return served
    routes = former_hosts.add_recorded(served.obj, served.outcome.routes, reader)
    if routes == served.outcome.routes:
        return served
    reader.requeue_after(grace)
    return served.with_outcome(routes=routes)


def _add_hop_routes(served: Served, reader: Reader, now: datetime | None) -> Served:
    """Add the second hop's routes for an owner that uses it, or has only just stopped doing so."""
    obj, outcome = served.obj, served.outcome
    hop = envoy_hop.load(reader) if outcome.provider else None
    if hop is None:
        return served
    if hop_usage.select_declared(obj, outcome.provider, reader):
        served = replace(served, hop=hop)
    elif not (now and hop_usage.is_lingering(obj, hop, reader, now)):
        return served
    return replace(served, proxied=hop_routes.build_inner(outcome.routes, hop))


def should_record(served: Served, reader: Reader, policy: WritePolicy) -> bool:
    """Return whether this installation decides what proxies serve for the object.

    Another installation may manage the same object's workloads, or its ingress class.
    """
    is_primary = any(served.source is source for source in registry.PRIMARY)
    if not is_primary or policy.is_foreign or "routes" not in reader.settings.write:
        return False
    return bool(served.outcome.provider) or _has_xds_provider(policy, reader)


def _read_served(obj: Raw, source: Source | None, reader: Reader) -> Routes:
    """Return the owner's xDS routes. The record comes first, because the leader may be ahead."""
    recorded = route_record.read(obj)
    if recorded is not None:
        return recorded
    get_proxied = reader.snapshot.get_proxied
    return (get_proxied(obj) if get_proxied else ()) or _recover(obj, source, reader)


def _recover(obj: Raw, source: Source | None, reader: Reader) -> Routes:
    if source is None or source.hosts.recover_routes is None or not obj.get("status"):
        return ()
    try:
        return source.hosts.recover_routes(obj, reader)
    except Exception:  # this also runs after a reconcile crashed, which reports the cause
        return ()


def _has_xds_provider(policy: WritePolicy, reader: Reader) -> bool:
    names = (
        adapter_registry.list_enabled_adapters(reader)
        if policy.translator is Translator.SOURCE
        else reader.providers
    )
    return any(not reader.providers[name].kinds for name in names)
