"""Decide which revisions Envoy serves by itself."""

import ipaddress
import re
import time
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import lru_cache, partial

from ingressctl.dataplane.activator.in_cluster.envoy_admin import EnvoyAdmin
from ingressctl.dataplane.activator.in_cluster.revision_pods import RevisionPods
from ingressctl.dataplane.activator.in_cluster.revision_table import RevisionTable
from ingressctl.dataplane.activator.in_cluster.warm.slot_loan import SlotLoan
from ingressctl.dataplane.activator.in_cluster.warm.xds_server import XdsServer
from ingressctl.extensions.serving.activator import affinity, header_protocol, warm_route
from ingressctl.extensions.serving.activator.header_protocol import Headers
from ingressctl.extensions.serving.activator.state import RevisionKey, RevisionSpec
from ingressctl.extensions.serving.activator.warm_load import WarmLoad
from ingressctl.extensions.serving.activator.warm_route import WarmOptions, WarmRoute
from ingressctl.providers.envoy.activation import warm_resources

IDLE_SECONDS = 60
"""A route is removed after this long without load. By default, pods stay for longer."""

_MAX_HOSTS = 32
_HOST = re.compile(r"[a-z0-9_.:\[\]-]{1,260}")


@dataclass(slots=True)
class _Candidate:
    """A revision that had requests recently. Only one with a concurrency limit uses its `loan`."""

    pods: RevisionPods
    loan: SlotLoan
    last_used: float = 0
    hosts: dict[str, RevisionKey | None] = field(default_factory=dict)
    """Each Host that was accepted, with the revision that it would name if that existed."""

    has_affinity: bool = False
    route: WarmRoute | None = None


class WarmRoutes:
    """Adds a route in the period after a revision's first request, which keeps that request fast.

    Both paths can serve any request, and each counts its own. Under a concurrency limit, each also
    has its own slots.
    """

    def __init__(
        self, table: RevisionTable, xds: XdsServer, admin: EnvoyAdmin, options: WarmOptions
    ) -> None:
        self._source, self._budget = table.source, table.budget
        self._xds, self._admin, self._options = xds, admin, options
        self._candidates: dict[RevisionKey, _Candidate] = {}
        xds.publish(None, warm_resources.build_default_resources())

    def record_request(self, key: RevisionKey, pods: RevisionPods, headers: Headers) -> None:
        """Record an accepted request's revision and host as a candidate for a warm route."""
        if not warm_route.can_be_warm(headers):
            return
        host = headers.get(header_protocol.HOST, "").lower()
        if not (header_protocol.read_revision_headers(headers) and _HOST.fullmatch(host)):
            return
        candidate = self._candidates.get(key)
        if candidate is None:
            loan = SlotLoan(pods.throttler, partial(self._count_open, key, pods.state.spec))
            candidate = self._candidates[key] = _Candidate(pods, loan)
        candidate.last_used = time.monotonic()
        candidate.has_affinity |= bool(headers.get(affinity.HEADER))
        if host not in candidate.hosts:
            candidate.hosts[host] = header_protocol.read_revision_host(headers)
            if len(candidate.hosts) > _MAX_HOSTS:
                del candidate.hosts[next(iter(candidate.hosts))]

    def record_load(self, key: RevisionKey) -> None:
        """Mark a revision as in use, so that its warm route is kept."""
        if candidate := self._candidates.get(key):
            candidate.last_used = time.monotonic()

    def handle_change(self, key: RevisionKey) -> None:
        """Update or remove a revision's route at once, if it has one."""
        if key in self._candidates and self._candidates[key].route:
            self._update(key)

    def update_all(self, loads: Mapping[RevisionKey, WarmLoad]) -> None:
        """Add, update and remove routes. Call this once per period, with its warm load."""
        oldest = time.monotonic() - IDLE_SECONDS
        for key, candidate in list(self._candidates.items()):
            if key not in loads or loads[key].results:  # a warm request may have ended
                candidate.loan.recount()
            if candidate.last_used >= oldest:
                self._update(key, may_lend=True)
            elif candidate.loan.endpoints:
                candidate.loan.recall()
                self._update(key)
            else:
                self.remove(key)

    def remove(self, key: RevisionKey) -> None:
        """Forget a revision."""
        if candidate := self._candidates.pop(key, None):
            candidate.loan.close()
            self._publish(key, candidate, None)

    def stop(self) -> None:
        """Stop the recalls that are in progress."""
        for candidate in self._candidates.values():
            candidate.loan.close()

    def _update(self, key: RevisionKey, *, may_lend: bool = False) -> None:
        candidate = self._candidates[key]
        route = self._build_route(key, candidate)
        if candidate.pods.state.spec.container_concurrency:
            if not (route and candidate.loan.is_valid and self._can_keep_limit(route)):
                candidate.loan.recall()
            elif may_lend:
                candidate.loan.extend()
            route = _restrict_to_loan(route or candidate.route, candidate.loan)
        self._publish(key, candidate, route)

    def _can_keep_limit(self, route: WarmRoute) -> bool:
        """Return whether Envoy alone can keep each pod of a route within its concurrency limit.

        It can only if it always picks the least busy pod.
        """
        is_least_busy = self._options.prefers_least_busy or len(route.endpoints) == 1
        return is_least_busy and not route.has_affinity

    async def _count_open(self, key: RevisionKey, spec: RevisionSpec) -> Mapping[str, int] | None:
        if not self._xds.is_removed(warm_resources.identify_scope(key)):
            return None
        return await self._admin.count_open_requests(warm_resources.name_cluster(key, spec))

    def _publish(self, key: RevisionKey, candidate: _Candidate, route: WarmRoute | None) -> None:
        if route == candidate.route:
            return
        self._budget.replace_route(candidate.route, route)
        candidate.route = route
        self._xds.publish(
            key, warm_resources.build_resources(route, self._options) if route else {}
        )

    def _build_route(self, key: RevisionKey, candidate: _Candidate) -> WarmRoute | None:
        state, endpoints = candidate.pods.state, candidate.pods.throttler.endpoints
        hosts = tuple(
            host
            for host, named in candidate.hosts.items()
            if named in (None, key) or not self._source.get(named)
        )
        is_possible = hosts and endpoints and all(map(_is_socket_address, endpoints))
        fits = candidate.route or self._budget.has_room_for_route(state.spec)
        if not (is_possible and fits and self._budget.has_room(key)):
            return None
        passthrough_host = state.service.host if state.mesh.is_passthrough else ""
        return WarmRoute(
            key, state.spec, endpoints, hosts, candidate.has_affinity, passthrough_host
        )


def _restrict_to_loan(route: WarmRoute | None, loan: SlotLoan) -> WarmRoute | None:
    if route is None or not loan.endpoints:
        return None
    return route._replace(endpoints=loan.endpoints, slots=loan.slots)


@lru_cache(maxsize=16_384)
def _is_socket_address(endpoint: str) -> bool:
    """Return whether an endpoint is an IP address with a valid port.

    An EndpointSlice may hold a host name, for which Envoy would reject a whole update.
    """
    ip, _, port = endpoint.rpartition(":")
    try:
        ipaddress.ip_address(ip.strip("[]"))
        return 0 < int(port) < 1 << 16
    except ValueError:
        return False
