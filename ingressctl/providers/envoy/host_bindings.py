"""Group and order routes by listener and host.

Envoy has one route configuration per host, so rules from several owners must be merged. A host has
one owner unless it is shared for path-based routing. On a shared host, longer paths come first so
that one owner's prefix cannot shadow another's.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from ingressctl.core.kinds import KNATIVE_INGRESS
from ingressctl.core.model import GatewayRef, Host, HostGroup, Route
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.providers.envoy import names, pinning


class HostKey(NamedTuple):
    """A listener and a lower-case host."""

    listener: str
    host: str

    @property
    def wildcard(self) -> bool:
        """Whether the host belongs in the wildcard route configuration."""
        return "*" in self.host


class HostBinding(NamedTuple):
    """A route's rule group, bound to one host."""

    route: Route
    group: HostGroup
    host: Host

    @property
    def is_kingress(self) -> bool:
        """Whether the rules come from a KIngress, and so follow Knative's semantics."""
        return self.route.owner.ref.group_kind == KNATIVE_INGRESS


def group_by_host(routes: Iterable[Route]) -> dict[HostKey, list[HostBinding]]:
    """Return the bindings for each listener and host, in route order."""
    found: dict[HostKey, list[HostBinding]] = {}
    for route in routes:
        for host_key, binding in iter_bindings(route):
            found.setdefault(host_key, []).append(binding)
    return found


def iter_bindings(route: Route) -> Iterator[tuple[HostKey, HostBinding]]:
    """Yield a route's bindings with their keys."""
    for group in map(pinning.add_pinned_rules, route.groups):
        for host in group.hosts:
            for listener in _select_listeners(group.entries, host):
                yield (
                    HostKey(listener, host.name.lower().rstrip(".")),
                    HostBinding(route, group, host),
                )


def _select_listeners(entries: Iterable[GatewayRef], host: Host) -> tuple[str, ...]:
    """Select listeners. Cluster-local hosts and gateways never use the public one."""
    found = (
        names.LOCAL if host.reach == "local" or entry.reach == "local" else names.PUBLIC
        for entry in entries
    )
    return tuple(dict.fromkeys(found))


def admit_bindings(bindings: Iterable[HostBinding]) -> tuple[HostBinding, ...]:
    """Return the bindings that may use the host, in evaluation order."""
    candidates = sorted(bindings, key=_rank_by_age)
    if members := [binding for binding in candidates if binding.group.dispatch]:
        return tuple(members)  # the model host is reserved
    holder = candidates[0].route.owner.ref
    admitted = [
        binding
        for binding in candidates
        if binding.route.owner.ref == holder or binding.host.origin == "shared"
    ]
    if len({binding.route.owner.ref for binding in admitted}) == 1:
        return tuple(admitted)
    return tuple(sorted(admitted, key=lambda binding: -_measure_shortest_path(binding.group)))


def _rank_by_age(binding: HostBinding) -> tuple[bool, str, str, str]:
    """Return the sort key for owners: oldest first, then namespace and name."""
    owner = binding.route.owner
    return (not owner.created, owner.created, owner.ref.namespace, owner.ref.name)


def _measure_shortest_path(group: HostGroup) -> int:
    """Return the length of the group's shortest, and therefore broadest, path."""
    paths = (
        match.path.value if match.path else "" for rule in group.rules for match in rule.matches
    )
    return min((len(path) for path in paths), default=0)


def find_conflicts(bindings: Mapping[HostKey, Sequence[HostBinding]]) -> Iterator[Finding]:
    """Yield a finding for each owner that loses a host."""
    for host_key, candidates in bindings.items():
        if len({binding.route.owner.ref for binding in candidates}) < 2:
            continue
        admitted = admit_bindings(candidates)
        rejected = dict.fromkeys(
            binding.route.owner.ref for binding in candidates if binding not in admitted
        )
        for ref in rejected:
            holder = admitted[0].route.owner.ref
            yield Finding.of(
                codes.HOST_SERVED_FOR_ANOTHER_OWNER,
                ref,
                holder,
                host=host_key.host,
                holder=str(holder),
            )
