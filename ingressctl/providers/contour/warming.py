"""Update an HTTPProxy without creating or removing a cluster that has traffic.

Envoy has a cluster only while a route refers to it, and responds with 503 to a request whose route
has none. A change of backends therefore takes up to three writes, each of which waits until the one
before is loaded:

1. Preload: the routes and includes that need new clusters are added, inactive.
2. Switch: the new ones become active, and those that lead to other clusters inactive.
3. Release: the inactive ones are removed.

The current step is read from the stored HTTPProxy, so an update survives a restart.
"""

from collections.abc import Hashable, Iterable

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.refs import Raw
from ingressctl.core.routing import stages
from ingressctl.core.routing.stages import Stage, Step
from ingressctl.providers.contour import http_proxy

_FIELDS = ("routes", "includes")

Entry = tuple[str, Raw]
"""A route or an include, with the field that lists it."""


def is_inactive(item: Raw) -> bool:
    """Return whether a route or include only keeps its backends loaded."""
    headers = (get_mapping(condition, "header") for condition in list_items(item, "conditions"))
    return any(header.get("name") == stages.INACTIVE_HEADER for header in headers)


def stage(desired: Raw, stored: Raw, *, is_loaded: bool) -> Stage:
    """Return the next version of the HTTPProxy. `is_loaded` refers to the stored one."""
    if _get_attachment(desired) != _get_attachment(stored):
        return Stage(desired)
    old, new = _list_entries(stored), _list_entries(desired)
    active = [entry for entry in old if not is_inactive(entry[1])]
    inactive = [entry for entry in old if is_inactive(entry[1])]
    # Envoy is sure to have the clusters of the inactive entries only once it has loaded them.
    if _select_uncovered(new, old if is_loaded else active):
        preloaded = [*inactive, *_select_uncovered(new, old)]
        return Stage(_build(desired, active, preloaded), Step.PRELOAD)
    # Until then, it may also still send requests to the clusters of those entries.
    if draining := _select_uncovered(active if is_loaded else old, new):
        return Stage(_build(desired, new, draining), Step.SWITCH)
    return Stage(desired)


def _get_attachment(proxy: Raw) -> tuple[str, Raw]:
    """Return the class and virtual host. Old routes must not be served once these change."""
    return http_proxy.get_class(proxy), get_mapping(proxy.get("spec"), "virtualhost")


def _list_entries(proxy: Raw) -> list[Entry]:
    return [(field, item) for field in _FIELDS for item in list_items(proxy.get("spec"), field)]


def _select_uncovered(entries: Iterable[Entry], others: Iterable[Entry]) -> list[Entry]:
    """Return enough of the entries to load each cluster that the others do not."""
    covered = set[Hashable]().union(*map(_list_clusters, others))
    selected = []
    for entry in entries:
        if clusters := _list_clusters(entry) - covered:
            covered |= clusters
            selected.append(entry)
    return selected


def _list_clusters(entry: Entry) -> set[Hashable]:
    """Return the identities of the Envoy clusters that a route or an include needs.

    A rewritten Host is a cluster's server name, and so a part of its identity.
    """
    field, item = entry
    if field == "includes":
        return {f"{item.get('namespace')}/{item.get('name')}"}
    host = dict(http_proxy.read_headers(item)).get("Host")
    return {
        (str(service.get("name")), str(service.get("port")), str(service.get("protocol")), host)
        for service in list_items(item, "services")
    }


def _build(desired: Raw, serving: list[Entry], loaded: list[Entry]) -> Raw:
    """Return the HTTPProxy with the `serving` entries active and the `loaded` ones inactive.

    Contour keeps only one of several routes with the same conditions, so each gets a number.
    """
    entries = list(serving)
    for number, (field, item) in enumerate(loaded):
        header = {"name": stages.INACTIVE_HEADER, "regex": f"{stages.NO_VALUE}{number}"}
        entries.append((field, {**item, "conditions": [{"header": header}]}))
    spec = {key: value for key, value in desired["spec"].items() if key not in _FIELDS}
    for field, item in entries:
        spec.setdefault(field, []).append(item)
    return {**desired, "spec": spec}
