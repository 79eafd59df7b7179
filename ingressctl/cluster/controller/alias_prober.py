"""Test each alias with a real request, for as long as its reconciler asks for that.

The test continues after it has passed, because a policy or an outage can break the gateway later.
"""

import asyncio
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from http import HTTPStatus

from ingressctl.api.comparison.responses import Response
from ingressctl.api.refs import Raw, Ref, ref_of, uid_of
from ingressctl.cluster.background_task import PerOwnerTask
from ingressctl.cluster.controller import alias_client
from ingressctl.core.results.alias_probes import AliasProbe, AliasProbeResult
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes.write_plan import WritePlan

INTERVAL_SECONDS = 5.0
MAX_PROBES_PER_SECOND = 20
"""With so many aliases that they would exceed this rate, the interval is stretched."""
THRESHOLD = 5
"""A verdict counts after this many in a row, since a gateway may have several pods."""
SUCCESS_PAUSE_SECONDS, FAILURE_PAUSE_SECONDS = 0.1, 1.0

_PASSED = AliasProbeResult("Passed")
_UNAVAILABLE = (HTTPStatus.BAD_GATEWAY, HTTPStatus.SERVICE_UNAVAILABLE, HTTPStatus.GATEWAY_TIMEOUT)


@dataclass(slots=True)
class _Probing:
    """One owner's probe, and the result that its reconciler can see."""

    uid: str
    probe: AliasProbe
    task: asyncio.Task[None] | None = None
    result: AliasProbeResult | None = None


class AliasProber(PerOwnerTask[_Probing]):
    """Sends the probes of aliases, and requeues an owner when its verdict changes."""

    def __init__(self, requeue: Callable[[Ref], None]) -> None:
        super().__init__()
        self._requeue = requeue

    def get_result(self, owner: Raw, gateway: str) -> AliasProbeResult | None:
        """Return the owner's latest result at this gateway, or None if there is none yet."""
        probing = self._owners.get(ref_of(owner))
        is_current = probing and (probing.uid, probing.probe.gateway) == (uid_of(owner), gateway)
        return probing.result if probing and is_current else None

    def after_write(
        self, obj: Raw, result: ReconcileResult, plan: WritePlan, *, is_active: bool
    ) -> None:
        """Start, update or stop the owner's probe. A verdict outlasts a change of backends."""
        probe = result.outcome.alias_probe if is_active else None
        known = self._owners.get(result.ref)
        if probe and known and (known.uid, known.probe.gateway) == (uid_of(obj), probe.gateway):
            known.probe = probe
            return
        self.forget(result.ref)
        if probe:
            probing = self._owners[result.ref] = _Probing(uid_of(obj), probe)
            probing.task = asyncio.create_task(self._repeat(result.ref, probing))

    async def _repeat(self, ref: Ref, probing: _Probing) -> None:
        while True:
            if changed := await _find_change(probing):
                probing.result = changed
                self._requeue(ref)
            await asyncio.sleep(max(INTERVAL_SECONDS, len(self._owners) / MAX_PROBES_PER_SECOND))


async def _find_change(probing: _Probing) -> AliasProbeResult | None:
    """Return a new verdict if several probes in a row agree on it."""
    first = await _send(probing.probe)
    if first is None or (probing.result and probing.result.verdict == first.verdict):
        return None
    for _ in range(THRESHOLD - 1):
        await asyncio.sleep(SUCCESS_PAUSE_SECONDS if first == _PASSED else FAILURE_PAUSE_SECONDS)
        repeated = await _send(probing.probe)
        if repeated is None or repeated.verdict != first.verdict:
            return None
    return first


async def _send(probe: AliasProbe) -> AliasProbeResult | None:
    through_gateway, *direct = await alias_client.send(probe)
    return judge(probe, through_gateway, direct)


def judge(
    probe: AliasProbe, through_gateway: Response, direct: Sequence[Response]
) -> AliasProbeResult | None:
    """Compare the gateway's response with the backends'. Return None if one is down or busy."""
    refused = (0, HTTPStatus.FORBIDDEN, *_UNAVAILABLE)
    answers = [response for response in direct if response.status not in refused]
    if _summarize(through_gateway) in map(_summarize, answers):
        return _PASSED
    is_unanswered = through_gateway.status in _UNAVAILABLE or (
        through_gateway.is_timeout and answers
    )
    is_busy = HTTPStatus.TOO_MANY_REQUESTS in (item.status for item in (through_gateway, *direct))
    if is_busy or (is_unanswered and len(answers) < len(direct)):
        return None
    if not answers:
        text = f"the controller cannot test the alias with a call of {probe.backends[0]}"
        return AliasProbeResult("NotSent", f"{text} ({_describe(direct[0])})")
    is_denied = through_gateway.status == HTTPStatus.FORBIDDEN or through_gateway.is_timeout
    return AliasProbeResult(
        "Denied" if is_denied else "Failed",
        f"a request for {probe.path} gets {_describe(answers[0])} from the predictor, but "
        f"{_describe(through_gateway)} through the cluster-local gateway",
    )


def _summarize(response: Response) -> tuple[int, str, bool]:
    """Return a response's status and content type, and whether it has a body.

    A gateway leaves these unchanged, and they distinguish its own errors from a model's.
    """
    return response.status, response.headers.get("content-type", ""), bool(response.content)


def _describe(response: Response) -> str:
    return f"status {response.status}" if response.status else f"the error '{response.failure}'"
