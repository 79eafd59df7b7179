"""Probe gateways to confirm that they serve an owner's routes before its first Ready.

Each owner has one task, which requeues it after several consecutive successful rounds. A gateway
that responds without the route keeps the owner waiting. If a gateway does not respond at all, the
settle time decides instead.
"""

from __future__ import annotations

import asyncio
import contextlib
from collections.abc import Callable
from dataclasses import dataclass

import aiohttp

from ingressctl.api.refs import Ref
from ingressctl.reconcile.writes import gateway_probes
from ingressctl.reconcile.writes.gateway_probes import GatewayProbe, ProbeResult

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


class GatewayProber:
    """Runs the probes of waiting owners and keeps their latest results."""

    def __init__(self, requeue: Callable[[Ref], None]) -> None:
        self._requeue = requeue
        self._states: dict[Ref, _ProbeState] = {}

    def get_result(self, ref: Ref) -> ProbeResult | None:
        """Return the owner's latest probe result, or None if there is none yet."""
        state = self._states.get(ref)
        return state.result if state else None

    def watch(self, ref: Ref, requests: tuple[GatewayProbe, ...], *, restart: bool) -> None:
        """Probe until all requests succeed. `restart` discards results for older routes."""
        previous = self._states.get(ref)
        if previous is not None and previous.requests == requests and not restart:
            return
        self.forget(ref)
        if requests:
            state = self._states[ref] = _ProbeState(requests)
            state.task = asyncio.create_task(self._probe_until_ready(ref, state))

    def forget(self, ref: Ref) -> None:
        """Stop probing for an owner."""
        state = self._states.pop(ref, None)
        if state is not None and state.task is not None:
            state.task.cancel()

    async def stop(self) -> None:
        """Cancel all probes."""
        tasks = [state.task for state in self._states.values() if state.task]
        for ref in list(self._states):
            self.forget(ref)
        for task in tasks:
            with contextlib.suppress(asyncio.CancelledError):
                await task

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
