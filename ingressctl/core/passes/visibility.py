"""Private never becomes public: a cluster-local host never meets a public entry.

Sources build routes so; this pass takes a public entry out wherever one did not, and says
so, because a mistake here exposes somebody's model.
"""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.core.model import Group, Route
from ingressctl.core.outcome import Finding
from ingressctl.core.values import replace
from ingressctl.core.world import Reads


def apply(routes: tuple[Route, ...], reads: Reads) -> tuple[tuple[Route, ...], tuple[Finding, ...]]:
    """The routes with every cluster-local host at cluster-local entries alone."""
    found = [
        Finding.of("IC2301", route.owner.ref, hosts=", ".join(names))
        for route in routes
        for group in route.groups
        if (names := _exposed(group))
    ]
    if not found:
        return routes, ()
    kept = tuple(
        route.with_groups(tuple(part for group in route.groups for part in _parts(group)))
        for route in routes
    )
    return kept, tuple(found)


def _exposed(group: Group) -> list[str]:
    """The cluster-local hosts of a group that has a public entry."""
    local = [host.name for host in group.hosts if host.reach == "local"]
    return local if local and any(entry.reach == "public" for entry in group.entries) else []


def _parts(group: Group) -> Iterator[Group]:
    """The group, or its local and its public hosts apart, each at fitting entries."""
    if not _exposed(group):
        yield group
        return
    local = tuple(host for host in group.hosts if host.reach == "local")
    public = tuple(host for host in group.hosts if host.reach == "public")
    inside = tuple(entry for entry in group.entries if entry.reach == "local")
    if local and inside:
        yield replace(group, hosts=local, entries=inside)
    if public:
        yield replace(group, hosts=public)
