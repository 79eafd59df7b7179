"""Keep a revision's throttler supplied with the pods that pass their probes."""

import asyncio
import time
from collections.abc import Awaitable, Callable, Sequence

from ingressctl.dataplane.activator.throttler import Throttler
from ingressctl.extensions.serving.activator.backends import Backends, ProbeOutcome
from ingressctl.extensions.serving.activator.state import RevisionState
from ingressctl.extensions.serving.activator.warm_load import WarmLoad

Probe = Callable[[str, RevisionState], Awaitable[ProbeOutcome]]

_MIN_INTERVAL_SECONDS = 0.02
_MAX_INTERVAL_SECONDS = 0.05
"""A periodic readiness probe runs only when asked. The queue-proxy repeats others at this rate."""

_INTERVAL_GROWTH = 1.01


class RevisionPods:
    """Probes each address on its own, and only while the revision has requests."""

    def __init__(
        self,
        state: RevisionState,
        throttler: Throttler,
        probe: Probe,
        on_change: Callable[[], None],
    ) -> None:
        self.throttler = throttler
        self.fallbacks = 0
        """The open warm requests that Envoy has passed to the activator."""
        self.cold_since: float | None = None
        """When the first of the held requests arrived, if the revision had no pod then."""
        self._warm_load: WarmLoad | None = None
        self._on_change = throttler.on_wait = on_change
        self._backends = Backends(state)
        self._probe = probe
        self._targets: set[str] = set()
        self._tasks: dict[str, asyncio.Task[None]] = {}
        self._refresh()

    @property
    def state(self) -> RevisionState:
        """The latest state."""
        return self._backends.state

    @property
    def running(self) -> int:
        """The number of requests at a pod. Warm ones are those of the last sample."""
        warm = sum(self._warm_load.active.values()) if self._warm_load else 0
        return self.throttler.running + max(0, warm - self.fallbacks)

    def record_arrival(self, now: float) -> None:
        """Note whether a request begins a start from zero."""
        if not self.throttler.waiting:
            has_pods = self.state.pods.ready or self.throttler.endpoints
            self.cold_since = None if has_pods else now

    def set_warm_load(self, load: WarmLoad | None) -> None:
        """Record a sample. Warm requests keep the probes running, as others do."""
        self._warm_load = load
        if load:
            self.start_probing()

    def update(self, state: RevisionState) -> None:
        """Use a new state. A pod whose readiness changed is probed again at once."""
        for address in state.pods.ready ^ self.state.pods.ready:
            self._stop_probing(address)
        self._backends.update(state)
        self._refresh()

    def report_connect_failure(self, address: str) -> None:
        """Stop using an address until it passes a probe."""
        self._backends.record_connect_failure(address)
        self._refresh()

    def start_probing(self) -> None:
        """Probe the addresses that are not usable yet. Call this for each new request."""
        for address in self._targets:
            if address not in self._tasks:
                self._tasks[address] = asyncio.create_task(self._keep_probing(address))

    def close(self, cause: str) -> None:
        """Stop probing and reject the held requests."""
        self.update(RevisionState(self.state.spec))
        self.throttler.reject_waiting(cause)

    def _refresh(self) -> None:
        endpoints, limit = self._backends.assign()
        if endpoints and not self.throttler.endpoints and self._is_in_mesh(endpoints):
            # Each connection costs the sidecar a TLS handshake. While it works through thousands,
            # the gateways' connections to this pod time out, whichever revision they are for.
            self.throttler.start_ramp()
        self.throttler.configure(endpoints, limit)
        self._targets = self._backends.list_probe_targets()
        for address in self._tasks.keys() - self._targets:
            self._stop_probing(address)
        if self._has_requests():
            self.start_probing()
        self._on_change()

    def _is_in_mesh(self, endpoints: Sequence[str]) -> bool:
        """Return whether the revision's pods are in a mesh.

        Without passthrough, the evidence is that only the revision's Service can be reached.
        """
        return self.state.mesh.is_passthrough or self.state.service.address in endpoints

    def _has_requests(self) -> bool:
        return bool(self.throttler.waiting or self.throttler.running or self._warm_load)

    def _stop_probing(self, address: str) -> None:
        if task := self._tasks.pop(address, None):
            task.cancel()

    async def _keep_probing(self, address: str) -> None:
        """Probe until `_refresh` cancels the task or the revision is idle."""
        interval, previous = _MIN_INTERVAL_SECONDS, None
        while previous is None or self._has_requests():
            started = time.monotonic()
            outcome = await self._probe(address, self.state)
            if outcome is not previous:
                self._backends.record_probe(address, previous := outcome)
                self._refresh()
            await asyncio.sleep(started + interval - time.monotonic())
            interval = min(interval * _INTERVAL_GROWTH, _MAX_INTERVAL_SECONDS)
        del self._tasks[address]
