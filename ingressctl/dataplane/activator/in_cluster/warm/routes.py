"""Decide which revisions Envoy serves by itself."""

from __future__ import annotations

import ipaddress
import re
import time
from dataclasses import dataclass, field
from functools import lru_cache

from ingressctl.dataplane.activator.in_cluster.memory_budget import MemoryBudget
from ingressctl.dataplane.activator.in_cluster.revision_pods import RevisionPods
from ingressctl.dataplane.activator.in_cluster.warm.xds_server import XdsServer
from ingressctl.extensions.serving.activator import affinity, header_protocol
from ingressctl.extensions.serving.activator.header_protocol import Headers
from ingressctl.extensions.serving.activator.state import RevisionKey, RevisionSource
from ingressctl.extensions.serving.activator.warm_route import WarmOptions, WarmRoute
from ingressctl.providers.envoy.activation import warm_resources

IDLE_SECONDS = 60
"""A route is removed after this long without load. By default, pods stay for longer."""

_MAX_HOSTS = 32
_HOST = re.compile(r"[a-z0-9_.:\[\]-]{1,260}")


@dataclass(slots=True)
class _Candidate:
    """A revision without a concurrency limit that had requests recently."""

    pods: RevisionPods
    last_used: float = 0
    hosts: dict[str, RevisionKey | None] = field(default_factory=dict)
    """Each Host that was accepted, with the revision that it would name if that existed."""

    has_affinity: bool = False
    route: WarmRoute | None = None


class WarmRoutes:
    """Adds a route in the period after a revision's first request, which keeps that request fast.

    Both paths can serve any request, and each counts its own, so a switch needs no handover.
    """

    def __init__(
        self, source: RevisionSource, xds: XdsServer, budget: MemoryBudget, options: WarmOptions
    ) -> None:
        self._source, self._xds, self._budget, self._options = source, xds, budget, options
        self._candidates: dict[RevisionKey, _Candidate] = {}
        xds.publish(None, warm_resources.build_default_resources())

    def record_request(self, key: RevisionKey, pods: RevisionPods, headers: Headers) -> None:
        """Learn from a request that the activator accepted."""
        if pods.state.spec.container_concurrency:
            return
        host = headers.get(header_protocol.HOST, "").lower()
        if not (header_protocol.read_revision_headers(headers) and _HOST.fullmatch(host)):
            return
        candidate = self._candidates.get(key)
        if candidate is None:
            candidate = self._candidates[key] = _Candidate(pods)
        candidate.last_used = time.monotonic()
        candidate.has_affinity |= bool(headers.get(affinity.HEADER))
        if host not in candidate.hosts:
            candidate.hosts[host] = header_protocol.read_revision_host(headers)
            if len(candidate.hosts) > _MAX_HOSTS:
                del candidate.hosts[next(iter(candidate.hosts))]

    def record_load(self, key: RevisionKey) -> None:
        """Keep the route of a revision that has warm requests."""
        if candidate := self._candidates.get(key):
            candidate.last_used = time.monotonic()

    def handle_change(self, key: RevisionKey) -> None:
        """Update or remove a revision's route at once, if it has one."""
        if key in self._candidates and self._candidates[key].route:
            self._update(key)

    def update_all(self) -> None:
        """Add, update and remove routes. Call this once per period."""
        oldest = time.monotonic() - IDLE_SECONDS
        for key, candidate in list(self._candidates.items()):
            if candidate.last_used < oldest:
                self.remove(key)
            else:
                self._update(key)

    def remove(self, key: RevisionKey) -> None:
        """Forget a revision."""
        if candidate := self._candidates.pop(key, None):
            self._publish(key, candidate, None)

    def _update(self, key: RevisionKey) -> None:
        candidate = self._candidates[key]
        self._publish(key, candidate, self._build_route(key, candidate))

    def _publish(self, key: RevisionKey, candidate: _Candidate, route: WarmRoute | None) -> None:
        if route == candidate.route or not (candidate.route or self._budget.reserve_route()):
            return
        if route is None:
            self._budget.release_route()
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
        if not is_possible or state.spec.container_concurrency or not self._budget.has_room(key):
            return None
        passthrough_host = state.service.host if state.mesh.is_passthrough else ""
        return WarmRoute(
            key, state.spec, endpoints, hosts, candidate.has_affinity, passthrough_host
        )


@lru_cache(maxsize=16_384)
def _is_socket_address(endpoint: str) -> bool:
    """An EndpointSlice may hold a host name, for which Envoy would reject a whole update."""
    ip, _, port = endpoint.rpartition(":")
    try:
        ipaddress.ip_address(ip.strip("[]"))
        return 0 < int(port) < 1 << 16
    except ValueError:
        return False
