"""Find the hosts that a reconcile takes from a gateway.

DNS sends a client to one gateway, so the client loses a host there even if another gains it.
"""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.refs import Kind, Raw, Ref, kind_of, owner_of, ref_of
from ingressctl.core import naming
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.kinds import HTTP_ROUTE, INGRESS, INGRESS_CLASS, ISTIO_GATEWAY, VIRTUAL_SERVICE
from ingressctl.core.model import Route
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions, route_record, stored_routes
from ingressctl.providers.gateway_api.emit import format_parent_name
from ingressctl.providers.ingress import read as ingresses
from ingressctl.reconcile.diff import sync_and_prune
from ingressctl.reconcile.guard.replay import Replay
from ingressctl.reconcile.pipeline import ReconcileResult

_BUILT_IN = (stored_routes.XDS, "")


class Address(NamedTuple):
    """A host at a gateway. Istio and Gateway API may each have a Gateway of the same name."""

    route_kind: Kind
    gateway: str
    host: str
    is_public: bool


def find_lost_hosts(
    obj: Raw, old: ReconcileResult, new: ReconcileResult, reader: Reader
) -> set[str]:
    """Return the public hosts that `new` takes from a gateway at which `old` keeps them."""
    if is_paused(obj):
        return set()
    hosts = {address.host for address in find_lost(old, new, reader) if address.is_public}
    if _uses_built_in_gateway(old) and not _uses_built_in_gateway(new):
        hosts |= _list_public(route_record.read(obj) or ()) & _list_public(old.output.routes)
    return hosts


def find_lost(old: ReconcileResult, new: ReconcileResult, reader: Reader) -> set[Address]:
    """Return the served addresses that `new` removes and `old` keeps.

    `old` is the same reconcile under the accepted settings. What both remove is the user's edit.
    """
    return _find_removed(new, reader) - _find_removed(old, reader)


def list_desired(step: ReconcileResult, reader: Reader) -> set[Address]:
    """Return the addresses of the route objects that a reconcile wants."""
    desired = (*step.output.objects, *(item.body for item in step.outcome.shared.objects))
    routes = (obj for obj in desired if sync_and_prune.is_routing(obj, step.served.kinds))
    return {address for route in routes for address in _iter_addresses(route, reader)}


def list_served_hosts(obj: Raw, reader: Reader) -> set[str]:
    """Return the hosts that an object's stored routes may serve, at any gateway."""
    stored = stored_routes.list_objects(owner_of(obj), reader)
    hosts = {address.host for route in stored for address in _iter_served(route, reader)}
    return hosts | {host.name for route in route_record.read(obj) or () for host in route.hosts()}


def predict_lost_hosts(obj: Raw, before: Replay, after: Replay, reader: Reader) -> set[str]:
    """Return the hosts that an unready object's kept routes will take from a gateway later."""
    old, new = (_list_configured(obj, view, reader) for view in (before, after))
    if not new:  # the settings are invalid, so the routes stay even after a recovery
        return set()
    hosts = {
        address.host
        for route in stored_routes.list_objects(owner_of(obj), reader)
        for address in _iter_served(route, reader)
        if address.is_public and (address.route_kind, address.gateway) in old - new
    }
    return hosts | _list_public(route_record.read(obj) or ()) if _BUILT_IN in old - new else hosts


def _list_configured(obj: Raw, view: Replay, reader: Reader) -> set[tuple[Kind, str]]:
    found: set[tuple[Kind, str]] = set()
    for name, gateway in view.list_gateways(obj, reader.providers):
        if provider := reader.providers.get(name):
            resolved = gateway or ingresses.resolve_class({}, reader)
            found.add((provider.kinds[0], resolved) if provider.kinds else _BUILT_IN)
    return found


def _find_removed(step: ReconcileResult, reader: Reader) -> set[Address]:
    """Return the addresses that a reconcile stops serving.

    The shared objects count too, because one of them is the route of the model host.
    """
    refs = (
        ref
        for changes in (step.changes, step.shared)
        for ref in (*map(ref_of, changes.changed), *changes.deleted)
    )
    before = {
        address
        for stored in filter(None, map(reader.get, refs))
        if sync_and_prune.is_routing(stored, step.served.kinds)
        for address in _iter_served(stored, reader)
    }
    return before - list_desired(step, reader)


def _iter_served(stored: Raw, reader: Reader) -> Iterator[Address]:
    """Yield the addresses that clients may use, and that the controller may change."""
    found = () if is_paused(stored) else _iter_addresses(stored, reader)
    return (address for address in found if _may_be_served(stored, address.gateway, reader))


def _iter_addresses(route: Raw, reader: Reader) -> Iterator[Address]:
    route_format, kind = get_format(route, reader.providers), kind_of(route)
    domain = reader.settings.cluster_domain
    hosts = route_format.search_hosts(route)
    public = naming.select_public(hosts, domain) if route_format.is_exposed(route, domain) else ()
    for host in hosts:
        gateways = route_format.list_gateways(route, host) or {
            ingresses.resolve_class(route, reader)
        }
        yield from (Address(kind, gateway, host, host in public) for gateway in gateways - {"mesh"})


def _may_be_served(route: Raw, gateway: str, reader: Reader) -> bool:
    """Return whether a stored route may be served at a gateway.

    A gateway that does not exist has no clients, so the correction of a typo is not held.
    """
    ref = ref_of(route)
    if ref.group_kind == HTTP_ROUTE:
        return any(
            conditions.get_status(entry, "Accepted") == "True"
            for entry in list_items(route.get("status"), "parents")
            if format_parent_name(get_mapping(entry, "parentRef"), ref.namespace) == gateway
        )
    kind = {INGRESS: INGRESS_CLASS, VIRTUAL_SERVICE: ISTIO_GATEWAY}.get(ref.group_kind)
    if kind is None or not gateway:
        return True
    namespace, _, name = gateway.rpartition("/")
    # The controller may not be allowed to list gateways, so only a peer proves an absence.
    return reader.exists(Ref(*kind, namespace, name)) or not reader.has_any(kind, namespace)


def _uses_built_in_gateway(step: ReconcileResult) -> bool:
    provider = step.providers.get(step.outcome.provider)
    return provider is not None and not provider.kinds


def _list_public(routes: Iterable[Route]) -> set[str]:
    return {host.name for route in routes for host in route.hosts() if host.reach == "public"}
