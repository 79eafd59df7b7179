"""Remove hosts of deleted ``additionalIngressDomains`` from routes that are otherwise kept.

Routes are not rendered again while their owner is unready or invalid, because the new backends may
not exist. The stored objects are edited instead, so that only the hosts change.
"""

from collections.abc import Iterable

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.drift import managed_fields
from ingressctl.core.model import Host
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.snapshot import Reader
from ingressctl.reconcile.served.state import Served


def restrict(served: Served, reader: Reader) -> Served:
    """Add the edits and deletions that take removed domains out of the retained routes."""
    find_current_hosts = served.source and served.source.hosts.find_current
    if not (find_current_hosts and _is_applicable(served, reader)):
        return served
    kept = [route for route in served.list_retained_objects(reader) if not is_paused(route)]
    if not (kept or served.retained):
        return served
    prefix, current = find_current_hosts(served.obj, reader)
    if not prefix:
        return served
    current |= served.outcome.keep.hosts

    def is_current(host: Host) -> bool:
        return host.origin != "additional" or host.name in current

    edited, emptied = _edit_routes(kept, prefix, current, reader)
    served = served.map_retained(lambda route: route.filter_hosts(is_current)).exclude(emptied)
    return replace(served, edited={**served.edited, **edited})


def _is_applicable(served: Served, reader: Reader) -> bool:
    keep = served.outcome.keep
    switches = (Switch.EXACT_ROUTE_UPDATES, Switch.PRUNE_STALE_ROUTES)
    if not keep.retains_any or keep.remove_public or not all(map(reader.is_enabled, switches)):
        return False
    opted_out_of_updates = is_paused(served.obj) or (keep.frozen and not served.outcome.errors)
    return bool(served.obj.get("status")) and not opted_out_of_updates


def _edit_routes(
    routes: Iterable[Raw], prefix: str, current: frozenset[str], reader: Reader
) -> tuple[dict[Ref, Raw], list[Ref]]:
    """Return the routes that lose some of their hosts, and those that lose all of them."""
    served = [(route, _find_hosts(route, prefix, reader)) for route in routes]
    staying = current | _find_primary_host([names for _, names in served], current)
    edited: dict[Ref, Raw] = {}
    emptied: list[Ref] = []
    for route, names in served:
        if removed := set(names) - staying:
            if remaining := [name for name in names if name in staying]:
                route_format = get_format(route, reader.providers)
                spec = route_format.remove_hosts(route["spec"], removed, remaining[0])
                edited[ref_of(route)] = build_apply_body(route, spec)
            else:
                emptied.append(ref_of(route))
    return edited, emptied


def _find_hosts(route: Raw, prefix: str, reader: Reader) -> list[str]:
    """Return the route's public hosts that start with `prefix`, in order."""
    names = get_format(route, reader.providers).search_hosts(route)
    public = naming.select_public(names, reader.settings.cluster_domain)
    return [name for name in dict.fromkeys(names) if name in public and name.startswith(prefix)]


def _find_primary_host(served: list[list[str]], current: frozenset[str]) -> set[str]:
    """Return the primary host, which stays after a domain change until another replaces it.

    It comes first in a route with several hosts. With one route per host, the first one is assumed
    to be primary only if no current host is served.
    """
    leading_hosts = {names[0] for names in served if len(names) > 1}
    if leading_hosts:
        return leading_hosts
    all_hosts = [name for names in served for name in names]
    if current.intersection(all_hosts):
        return set()
    return set(all_hosts[:1])


def build_apply_body(route: Raw, spec: Raw) -> Raw:
    """Return a stored route with a new spec. An apply deletes the owned metadata that it omits."""
    stored = route["metadata"]
    metadata = {key: stored.get(key) for key in ("name", "namespace", "ownerReferences")}
    for field in managed_fields.MERGED:
        owned = managed_fields.get_owned_keys(route, field)
        if values := {key: text for key, text in (stored.get(field) or {}).items() if key in owned}:
            metadata[field] = values
    kind = {key: route[key] for key in ("apiVersion", "kind")}
    return {**kind, "metadata": metadata, "spec": spec}
