"""Probe gateways to confirm that they serve an owner's routes before its first Ready.

Each owner has one task, which requeues it after several consecutive successful rounds. A gateway
that responds without the route keeps the owner waiting. If a gateway does not respond at all, the
settle time decides instead.
"""

import asyncio
from collections.abc import Callable
from dataclasses import dataclass

import aiohttp

from ingressctl.api.refs import Raw, Ref
from ingressctl.cluster.background_task import PerOwnerTask
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes import gateway_probes
from ingressctl.reconcile.writes.gateway_probes import GatewayProbe, ProbeResult
from ingressctl.reconcile.writes.write_plan import WritePlan

TIMEOUT_SECONDS = 2.0
SUCCESS_THRESHOLD = 3
"""Consecutive successes required.

Each uses a new connection, as a gateway may have several pods.
"""
INITIAL_INTERVAL, MAX_INTERVAL = 0.05, 2.0
UPSTREAM_HEADER = "x-envoy-upstream-service-time"
"""Envoy sets this header when the response came from a backend."""


@dataclass(slots=True)
class _ProbeState:
    """The probes of one waiting owner."""

    requests: tuple[GatewayProbe, ...]
    task: asyncio.Task[None] | None = None
    result: ProbeResult | None = None


class GatewayProber(PerOwnerTask[_ProbeState]):
    """Runs the probes of waiting owners and keeps their latest results."""

    def __init__(
        self,
        requeue: Callable[[Ref], None],
        list_probes: Callable[[ReconcileResult], tuple[GatewayProbe, ...]] | None = None,
    ) -> None:
        super().__init__()
        self._requeue, self._list_probes = requeue, list_probes

    def get_result(self, ref: Ref) -> ProbeResult | None:
        """Return the owner's latest probe result, or None if there is none yet."""
        state = self._owners.get(ref)
        return state.result if state else None

    def watch(self, ref: Ref, requests: tuple[GatewayProbe, ...], *, restart: bool) -> None:
        """Probe until all requests succeed. `restart` discards results for older routes."""
        previous = self._owners.get(ref)
        if previous is not None and previous.requests == requests and not restart:
            return
        self.forget(ref)
        if requests:
            state = self._owners[ref] = _ProbeState(requests)
            state.task = asyncio.create_task(self._probe_until_ready(ref, state))

    def after_write(
        self, obj: Raw, result: ReconcileResult, plan: WritePlan, *, is_active: bool
    ) -> None:
        """Probe only while the owner is waiting to become Ready for the first time."""
        if not (is_active and self._list_probes):
            return
        if plan.delays_ready:
            self.watch(result.ref, self._list_probes(result), restart=plan.writes_routes)
        else:
            self.forget(result.ref)

    async def _probe_until_ready(self, ref: Ref, state: _ProbeState) -> None:
        interval, rounds = INITIAL_INTERVAL, 0
        timeout = aiohttp.ClientTimeout(total=TIMEOUT_SECONDS)
        async with aiohttp.ClientSession(timeout=timeout) as session:
            while True:
                result = await _probe_all(session, state.requests)
                rounds = rounds + 1 if result.follows else 0
                if rounds == SUCCESS_THRESHOLD:
                    state.result = result
                    self._requeue(ref)
                    return
                if not rounds:
                    state.result = result
                await asyncio.sleep(interval)
                interval = min(MAX_INTERVAL, interval * 1.5)


async def _probe_all(
    session: aiohttp.ClientSession, requests: tuple[GatewayProbe, ...]
) -> ProbeResult:
    """Return the first failure, or the last result if every probe succeeds."""
    result = ProbeResult("", follows=True)
    for request in requests:
        result = await _send_probe(session, request)
        if not result.follows:
            break
    return result


async def _send_probe(session: aiohttp.ClientSession, request: GatewayProbe) -> ProbeResult:
    """Send `GET /` on a new connection, without following redirects."""
    headers = {"Host": request.host, "Connection": "close"}
    url = f"http://{request.address}/"
    try:
        async with session.get(url, headers=headers, allow_redirects=False) as response:
            by_model = UPSTREAM_HEADER in response.headers
            return gateway_probes.classify_response(request, response.status, by_model=by_model)
    except (aiohttp.ClientError, TimeoutError, OSError) as error:
        return gateway_probes.build_failure(request, str(error) or type(error).__name__)
