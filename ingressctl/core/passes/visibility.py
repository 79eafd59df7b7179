"""Ensure that a cluster-local host never binds to a public gateway.

Sources should never build such a route. This pass is a safeguard, because a mistake would expose a
private model.
"""

from collections.abc import Iterator

from ingressctl.api.records import replace
from ingressctl.core.model import HostGroup, Route
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes


def apply(
    routes: tuple[Route, ...], reads: Reader
) -> tuple[tuple[Route, ...], tuple[Finding, ...]]:
    """Restrict cluster-local hosts to local gateways and report each violation."""
    found = [
        Finding.of(codes.LOCAL_HOST_ON_PUBLIC_GATEWAY, route.owner.ref, hosts=", ".join(names))
        for route in routes
        for group in route.groups
        if (names := _list_exposed_hosts(group))
    ]
    if not found:
        return routes, ()
    kept = tuple(
        route.with_groups(
            tuple(part for group in route.groups for part in _split_by_visibility(group))
        )
        for route in routes
    )
    return kept, tuple(found)


def _list_exposed_hosts(group: HostGroup) -> list[str]:
    """Return the group's cluster-local hosts if it has a public gateway."""
    local = [host.name for host in group.hosts if host.reach == "local"]
    return local if local and group.has_public_entry else []


def _split_by_visibility(group: HostGroup) -> Iterator[HostGroup]:
    """Split a group that exposes local hosts into a local and a public group."""
    if not _list_exposed_hosts(group):
        yield group
        return
    local = tuple(host for host in group.hosts if host.reach == "local")
    public = tuple(host for host in group.hosts if host.reach == "public")
    inside = tuple(entry for entry in group.entries if entry.reach == "local")
    if local and inside:
        yield replace(group, hosts=local, entries=inside)
    if public:
        yield replace(group, hosts=public)
