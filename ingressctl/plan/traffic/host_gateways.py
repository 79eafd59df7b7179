"""Select the gateways at which the traffic report compares a host.

A wildcard, such as that of a route without a hostname, matches the hosts of unrelated services,
whose clients never connect to its gateway. Its changes are reported once, under the wildcard.
"""

from collections.abc import Iterator
from functools import partial
from typing import NamedTuple

from ingressctl.api.refs import Ref
from ingressctl.core.model import Service, Target
from ingressctl.core.table import VirtualHost
from ingressctl.plan.traffic.routing_state import RoutingState


class _Wildcard(NamedTuple):
    """A virtual host that matches a host at a gateway that does not name it."""

    state: RoutingState
    virtual_host: VirtualHost
    gateway: str


class HostGateways:
    """Finds the gateways that serve a host in either of two states."""

    def __init__(self, before: RoutingState, after: RoutingState) -> None:
        self._states = before, after
        self._unrelated: dict[str, frozenset[str]] = {}
        self._parties: dict[int, frozenset[Ref | Target]] = {}

    def group(
        self, state: RoutingState, host: str, is_public: bool
    ) -> dict[str, list[VirtualHost]]:
        """Return the virtual hosts that match a host, by public or by private gateway.

        For a cluster-local host, a gateway that has both roles is in both groups.
        """
        if host not in self._unrelated:
            self._unrelated[host] = self._find_unrelated(host)
        found: dict[str, list[VirtualHost]] = {}
        for item in state.find_virtual_hosts(host):
            gateways = state.list_gateways(item, is_public=is_public)
            if not is_public:
                gateways += filter(
                    partial(state.topology.exposes_local_host, host=host), item.entries
                )
            for gateway in gateways:
                if gateway not in self._unrelated[host]:
                    found.setdefault(gateway, []).append(item)
        return found

    def _find_unrelated(self, host: str) -> frozenset[str]:
        """Return the gateways that match the host only with wildcards for other services."""
        # Collect the gateways that name the host, and whom they serve it for.
        own: set[str] = set()
        named = [(state, item) for state in self._states for item in state.hosts.get(host, ())]
        for _, virtual_host in named:
            own.update(virtual_host.entries or ("",))
        wildcards = [
            _Wildcard(state, virtual_host, gateway)
            for state in self._states
            for virtual_host in state.find_virtual_hosts(host)
            for gateway in virtual_host.entries or ("",)
            if gateway not in own
        ]
        if not named or not wildcards:
            return frozenset()
        parties = {party for state, item in named for party in self._get_parties(state, item)}
        # Another gateway is unrelated unless one of its wildcards is related.
        related = {item.gateway for item in wildcards if self._is_related(item, host, parties)}
        return frozenset(item.gateway for item in wildcards) - related

    def _is_related(self, wildcard: _Wildcard, host: str, parties: set[Ref | Target]) -> bool:
        """Return whether the host's clients may use a wildcard, or it leads to the same parties."""
        state, virtual_host = wildcard.state, wildcard.virtual_host
        if state.topology.is_addressed(wildcard.gateway, host):
            return True
        if not parties.isdisjoint(self._get_parties(state, virtual_host)):
            return True
        return any(state.list_next_hosts(rule, host) for rule in virtual_host.rules)

    def _get_parties(self, state: RoutingState, item: VirtualHost) -> frozenset[Ref | Target]:
        if id(item) not in self._parties:  # the states keep their virtual hosts alive
            self._parties[id(item)] = frozenset(_iter_parties(state, item))
        return self._parties[id(item)]


def _iter_parties(state: RoutingState, item: VirtualHost) -> Iterator[Ref | Target]:
    """Yield the owners of a virtual host's routes and Services, and its external backends.

    A rule that forwards to another gateway, as at the model host, does not serve its host there.
    """
    for rule in item.rules:
        if not rule.splits or state.list_next_hosts(rule, item.hosts[0]):
            continue
        yield state.find_owner(rule.source)
        for target in (split.target for split in rule.splits):
            yield state.find_owner(target.ref) if isinstance(target, Service) else target
