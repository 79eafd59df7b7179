"""Decide which of a revision's pods an activator may use, and which it must probe first."""

from collections.abc import Collection
from enum import Enum, auto
from typing import NamedTuple

from ingressctl.extensions.serving.activator.state import Position, RevisionState

_QUEUE_PROXY_SLOTS = 11
"""The requests that a queue-proxy accepts, running or queued, per unit of containerConcurrency."""


class ProbeOutcome(Enum):
    """The result of probing a queue-proxy."""

    HEALTHY = auto()
    UNHEALTHY = auto()
    UNREACHABLE = auto()
    """No response, 502 or 503. A service mesh that blocks pod addresses looks the same."""


class Assignment(NamedTuple):
    """The addresses that an activator uses, and its concurrency limit for each. 0 is no limit."""

    endpoints: tuple[str, ...]
    limit: int


def assign_pods(pods: Collection[str], concurrency: int, position: Position) -> Assignment:
    """Return this activator's share of the pods. Activators agree on it without communicating.

    Each pod belongs to one activator. With fewer pods than activators, pods are shared so that no
    activator's requests starve, and the queue-proxy holds the excess without overflowing.
    """
    ordered, number, total = tuple(sorted(pods)), position.number, position.total
    if not concurrency or not ordered:
        return Assignment(ordered, concurrency)
    size = len(ordered) // total
    if size:
        leftover = ordered[size * total :][number : number + 1]
        return Assignment(ordered[size * number : size * (number + 1)] + leftover, concurrency)
    index = number % len(ordered)
    sharers = len(range(index, total, len(ordered)))
    limit = min(concurrency, max(1, _QUEUE_PROXY_SLOTS * concurrency // sharers))
    return Assignment((ordered[index],), limit)


def assign_service(address: str, pods: int, concurrency: int, position: Position) -> Assignment:
    """Return this activator's share of the capacity behind a cluster IP."""
    limit = max(1, concurrency * pods // position.total) if concurrency else 0
    return Assignment((address,) if pods else (), limit)


class Backends:
    """Tracks the health of one revision's pods from EndpointSlices and probes.

    A pod that passes the activator's probe is used before Kubernetes reports it as Ready. If a
    service mesh blocks pod addresses, the private Service's cluster IP is used instead.
    """

    def __init__(self, state: RevisionState) -> None:
        self.state = state
        self._outcomes: dict[str, ProbeOutcome] = {}
        self._failed: set[str] = set()
        self._has_reached_pod = False

    def update(self, state: RevisionState) -> None:
        """Use a new state. A pod that is no longer Ready must pass a probe again."""
        before, self.state = self.state.pods, state
        kept = state.pods.ready | (state.pods.not_ready - before.ready)
        if state.pods.ready and state.mesh.allows_service:
            kept |= {state.service.address}
        # A failure while a pod was starting must not be mistaken for a mesh.
        kept -= {pod for pod in state.pods.ready - before.ready if not self._has_passed(pod)}
        self._outcomes = {key: value for key, value in self._outcomes.items() if key in kept}
        self._failed &= kept

    def record_probe(self, address: str, outcome: ProbeOutcome) -> None:
        """Record the result of probing one of `list_probe_targets`."""
        self._outcomes[address] = outcome
        if outcome is ProbeOutcome.HEALTHY:
            self._failed.discard(address)
            self._has_reached_pod |= address != self.state.service.address

    def record_connect_failure(self, address: str) -> None:
        """Stop using an address until it passes a probe."""
        self._outcomes.pop(address, None)
        self._failed.add(address)

    def list_probe_targets(self) -> set[str]:
        """Return the addresses that a successful probe would make usable."""
        if self._is_using_service():
            return set()
        targets = self._list_candidates() - self._list_healthy_pods()
        if self._may_use_service():
            targets.add(self.state.service.address)
        return targets

    def assign(self) -> Assignment:
        """Return the addresses that this activator sends requests to."""
        state, concurrency = self.state, self.state.spec.container_concurrency
        if self._is_using_service():
            pods = len(state.pods.ready)
            return assign_service(state.service.address, pods, concurrency, state.position)
        return assign_pods(self._list_healthy_pods(), concurrency, state.position)

    def _list_candidates(self) -> set[str]:
        pods, mesh = self.state.pods, self.state.mesh
        if mesh.mode == "enabled" and mesh.allows_service:
            return set()
        return set(pods.ready if self.state.spec.needs_kubelet else pods.ready | pods.not_ready)

    def _list_healthy_pods(self) -> set[str]:
        """Return the pods that may receive requests.

        Ready pods need a probe only in mode auto, where it reveals a mesh.
        """
        trusted = set() if self.state.mesh.mode == "auto" else self.state.pods.ready - self._failed
        return {pod for pod in self._list_candidates() if pod in trusted or self._has_passed(pod)}

    def _may_use_service(self) -> bool:
        state = self.state
        if not state.mesh.allows_service:
            return False
        outcomes = {self._outcomes.get(pod) for pod in self._list_candidates()}
        is_blocked = outcomes == {ProbeOutcome.UNREACHABLE} and not self._has_reached_pod
        is_needed = is_blocked or state.mesh.mode == "enabled"
        return is_needed and bool(state.pods.ready and state.service.address)

    def _is_using_service(self) -> bool:
        return self._has_passed(self.state.service.address)

    def _has_passed(self, address: str) -> bool:
        return self._outcomes.get(address) is ProbeOutcome.HEALTHY
