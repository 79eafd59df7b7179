"""Find the stored objects through which anonymous requests reach a private or protected owner.

No gateway that is configured with route objects enforces a policy. Unless they forward to the
second hop, these objects are therefore updated or deleted before anything else, and neither a pause
nor the mass-change guard holds them.
"""

from __future__ import annotations

from collections.abc import Iterable

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.extensions import get_format
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.second_hop import envoy_hop
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import cluster_local
from ingressctl.reconcile.served.state import Served

_ANY_HOST = frozenset({"*"})


def find_exposing(served: Served, desired: Iterable[Raw], reader: Reader) -> frozenset[Ref]:
    """Return the route objects and Knative Services that are more open than desired."""
    if not (served.loses_public_routes or served.is_restricted):
        return frozenset()
    is_public = not (served.loses_public_routes or served.is_withdrawn)
    hop = envoy_hop.load(reader) if is_public else None
    allowed = {ref_of(obj): _list_open_hosts(obj, hop, reader) for obj in desired}
    routes = (
        ref_of(obj)
        for obj in served.list_objects(reader)
        if not _list_open_hosts(obj, hop, reader) <= allowed.get(ref_of(obj), frozenset())
    )
    services = (
        child.ref
        for child in served.outcome.children
        if child.ref.group_kind == KNATIVE_SERVICE
        and cluster_local.has_knative_local_label(child.body)
        and not cluster_local.has_knative_local_label(reader.get(child.ref) or child.body)
    )
    return frozenset((*routes, *services))


def _list_open_hosts(obj: Raw, hop: envoy_hop.EnvoyHop | None, reader: Reader) -> frozenset[str]:
    route_format, domain = get_format(obj, reader.providers), reader.settings.cluster_domain
    if not route_format.is_exposed(obj, domain):
        return frozenset()
    if hop and route_format.forwards_only_to(obj, hop.public):
        return frozenset()
    return frozenset(route_format.list_public_hosts(obj, domain)) or _ANY_HOST
