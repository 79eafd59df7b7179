"""Probe gateway pods with Knative's protocol, in the background.

Each owner has one task, which repeats the requests that have not passed and requeues the owner when
there is something new to report.
"""

import asyncio
import time
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from weakref import WeakValueDictionary

from ingressctl.api.refs import Raw, Ref, ref_of, uid_of
from ingressctl.cluster.background_task import PerOwnerTask
from ingressctl.cluster.controller.probes import probe_client
from ingressctl.core.results.probes import ProbeRequest, ProbeResult, ProbeResults
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes.write_plan import WritePlan

MIN_INTERVAL, MAX_INTERVAL = 0.02, 5.0
INTERVAL_SHARE = 0.25
"""The pause between attempts, as a share of the time spent waiting so far."""

MAX_SLOW_RETRIES_PER_SECOND = 50
"""With so many owners waiting that they would exceed this rate, `MAX_INTERVAL` is stretched."""

MAX_RETRIES_PER_SECOND = 200
"""Bounds the retries after a burst of changes, which would otherwise starve the xDS server that
has to deliver those changes."""

QUIET_SECONDS = 2.0
"""Failures are normal while a change propagates, and are reported at most this often."""

MAX_REQUESTS_PER_POD = 16
"""The limit is per pod, so that one that does not answer cannot delay the others."""


@dataclass(slots=True)
class _Probing:
    """The requests of one owner, with the results that its reconciler can see."""

    uid: str
    results: dict[ProbeRequest, ProbeResult | None]
    reported_at: float
    task: asyncio.Task[None] | None = None
    wake: asyncio.Event = field(default_factory=asyncio.Event)

    def list_pending(self) -> list[ProbeRequest]:
        return [
            request for request, result in self.results.items() if not (result and result.passed)
        ]


class PodProber(PerOwnerTask[_Probing]):
    """Sends the probes that reconcilers ask for and keeps their results."""

    def __init__(self, requeue: Callable[[Ref], None]) -> None:
        super().__init__()
        self._requeue = requeue
        self._slots: WeakValueDictionary[str, asyncio.Semaphore] = WeakValueDictionary()

    def get_results(self, owner: Raw) -> ProbeResults:
        """Return an owner's results. Those of a deleted owner with the same name do not count."""
        probing = self._owners.get(ref_of(owner))
        return probing.results if probing and probing.uid == uid_of(owner) else {}

    def watch(self, owner: Raw, requests: Iterable[ProbeRequest]) -> None:
        """Probe until all `requests` have passed, keeping the results that still apply."""
        ref, known = ref_of(owner), self.get_results(owner)
        results = {request: known.get(request) for request in requests}
        if results and results.keys() == known.keys():
            self._owners[ref].wake.set()  # whatever caused the reconcile may have fixed the route
            return
        self.forget(ref)
        if results:
            probing = self._owners[ref] = _Probing(uid_of(owner), results, time.monotonic())
            probing.task = asyncio.create_task(self._probe_until_passed(ref, probing))

    def after_write(
        self, obj: Raw, result: ReconcileResult, plan: WritePlan, *, is_active: bool
    ) -> None:
        """Send the probes that the reconcile asks for."""
        self.watch(obj, result.outcome.probes if is_active else ())

    async def _probe_until_passed(self, ref: Ref, probing: _Probing) -> None:
        started, min_interval = time.monotonic(), MIN_INTERVAL
        while pending := probing.list_pending():
            interval = max(min_interval, (time.monotonic() - started) * INTERVAL_SHARE)
            limit = max(MAX_INTERVAL, len(self._owners) / MAX_SLOW_RETRIES_PER_SECOND)
            if await _sleep_until_set(probing.wake, min(interval, limit)):
                started = time.monotonic()
            answers = await asyncio.gather(*map(self._send, pending))
            if _record(probing, dict(zip(pending, answers, strict=True))):
                self._requeue(ref)
            min_interval = max(MIN_INTERVAL, len(self._owners) / MAX_RETRIES_PER_SECOND)

    async def _send(self, request: ProbeRequest) -> ProbeResult:
        slots = self._slots.setdefault(request.address, asyncio.Semaphore(MAX_REQUESTS_PER_POD))
        async with slots:
            return await probe_client.send(request)


def _record(probing: _Probing, answers: dict[ProbeRequest, ProbeResult]) -> bool:
    """Store the answers, and return whether a key has passed or a new failure is due."""
    probing.results.update(
        (request, answer) for request, answer in answers.items() if answer.passed
    )
    failures = {request: answer for request, answer in answers.items() if not answer.passed}
    is_new = any(probing.results[request] != failure for request, failure in failures.items())
    if is_new and time.monotonic() - probing.reported_at >= QUIET_SECONDS:
        probing.results.update(failures)
        probing.reported_at = time.monotonic()
        return True
    return {request.key for request in answers} != {request.key for request in failures}


async def _sleep_until_set(event: asyncio.Event, seconds: float) -> bool:
    """Sleep, and return whether the event ended the sleep early. The event is cleared."""
    try:
        async with asyncio.timeout(seconds):
            await event.wait()
    except TimeoutError:
        return False
    event.clear()
    return True
