"""Test each alias, for as long as its reconciler asks for that.

The gateway answers the probe itself, so a model's health cannot move the alias, and no gate or
autoscaler counts it. Only until an alias has passed once is a request sent on to the model.

After `THRESHOLD` failures in a row the alias falls back, and after as many successes it returns.
The annotation's value "gateway" overrides a 403 or a timeout, which may apply only to the
controller. If the controller cannot reach the gateway, or a model that is private or has a login, a
new alias falls back until the annotation is "true".
"""

import asyncio
from collections.abc import Callable
from dataclasses import dataclass
from http import HTTPStatus

from ingressctl.api import service_hosts
from ingressctl.api.comparison.responses import Response
from ingressctl.api.refs import Raw, Ref, is_alias, ref_of, uid_of
from ingressctl.cluster.background_task import PerOwnerTask
from ingressctl.cluster.controller.probes import alias_client
from ingressctl.core.model import REFUSAL_STATUS
from ingressctl.core.results import alias_probes
from ingressctl.core.results.alias_probes import PASSED, AliasProbe, AliasProbeResult, Verdict
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes.write_plan import WritePlan

INTERVAL_SECONDS = 5.0
MAX_PROBES_PER_SECOND = 20
"""With so many aliases that they would exceed this rate, the interval is stretched."""
THRESHOLD = 5
"""A verdict counts after this many in a row, since a gateway may have several pods."""
SUCCESS_PAUSE_SECONDS, FAILURE_PAUSE_SECONDS = 0.1, 1.0

_REFUSED = (0, HTTPStatus.FORBIDDEN)
_UNAVAILABLE = (HTTPStatus.BAD_GATEWAY, HTTPStatus.SERVICE_UNAVAILABLE, HTTPStatus.GATEWAY_TIMEOUT)


@dataclass(slots=True)
class _Probing:
    """One owner's probe, and the result that its reconciler can see."""

    uid: str
    probe: AliasProbe
    task: asyncio.Task[None] | None = None
    result: AliasProbeResult | None = None


class AliasProber(PerOwnerTask[_Probing], alias_probes.AliasProbeLog):
    """Sends the probes of aliases, and requeues an owner when its verdict changes."""

    def __init__(self, requeue: Callable[[Ref], None]) -> None:
        super().__init__()
        self._requeue = requeue

    def get_result(self, owner: Raw, gateway: str, stored: AliasProbeResult) -> AliasProbeResult:
        """Return the owner's latest result at this gateway. Only a test ends a stored failure."""
        probing = self._owners.get(ref_of(owner))
        is_current = probing and (probing.uid, probing.probe.gateway) == (uid_of(owner), gateway)
        if not (probing and is_current and probing.result):
            return stored
        is_silent = probing.result.verdict == "NotSent" and not probing.probe.backends
        return stored if is_silent and stored.verdict != "Pending" else probing.result

    def after_write(
        self, obj: Raw, result: ReconcileResult, plan: WritePlan, *, is_active: bool
    ) -> None:
        """Start, update or stop the owner's probe. It starts only once its route is written."""
        probe = result.outcome.alias_probe if is_active else None
        known = self._owners.get(result.ref)
        if probe and known and (known.uid, known.probe.gateway) == (uid_of(obj), probe.gateway):
            known.probe = probe
            return
        self.forget(result.ref)
        changed = (ref_of(item).name for item in result.changes.changed if not is_alias(item))
        if probe and service_hosts.get_name(probe.host) not in changed:
            probing = self._owners[result.ref] = _Probing(uid_of(obj), probe)
            probing.task = asyncio.create_task(self._repeat(result.ref, probing))

    async def _repeat(self, ref: Ref, probing: _Probing) -> None:
        while True:
            if changed := await _find_change(probing.probe, probing.result):
                probing.result = changed
                self._requeue(ref)
            await asyncio.sleep(max(INTERVAL_SECONDS, len(self._owners) / MAX_PROBES_PER_SECOND))


async def _find_change(probe: AliasProbe, last: AliasProbeResult | None) -> AliasProbeResult | None:
    """Return a new verdict if several probes in a row agree on it."""
    had_access = last is not None and last.verdict != "NotSent"
    first = await send(probe, had_access=had_access)
    if first is None or (last and last.verdict == first.verdict):
        return None
    if first == PASSED:  # one request to the model is enough
        probe = AliasProbe(probe.gateway, probe.host)
    for _ in range(THRESHOLD - 1):
        await asyncio.sleep(SUCCESS_PAUSE_SECONDS if first == PASSED else FAILURE_PAUSE_SECONDS)
        repeated = await send(probe, had_access=had_access)
        if repeated is None or repeated.verdict != first.verdict:
            return None
    return first


async def send(probe: AliasProbe, *, had_access: bool) -> AliasProbeResult | None:
    """Test the gateway, and then its way to a new alias's model. None means no evidence."""
    (own,) = await alias_client.send(AliasProbe(probe.gateway, probe.host))
    result = _judge_gateway(own, had_access=had_access)
    if not probe.backends or (result != PASSED and not probe.is_restricted):
        return result
    routed, direct = await alias_client.send(probe)
    is_kept_out = direct.status in _REFUSED and not direct.is_timeout
    if probe.is_restricted and is_kept_out and routed.status not in _UNAVAILABLE:
        return _describe("NotSent", direct, f"from {probe.backends[0]}")
    if result != PASSED or routed.status not in (*_REFUSED, *_UNAVAILABLE):
        return result
    if direct.status in (*_REFUSED, *_UNAVAILABLE):  # the model itself is down or busy
        return None
    return _describe("Denied" if routed.status in _REFUSED else "Failed", routed)


def _judge_gateway(response: Response, *, had_access: bool) -> AliasProbeResult | None:
    """Judge the gateway's own response. Silence from the start may be a policy for this pod."""
    status, location = response.status, response.headers.get("location", alias_probes.REDIRECT_HOST)
    if status in (HTTPStatus.FOUND, REFUSAL_STATUS) and alias_probes.REDIRECT_HOST in location:
        return PASSED
    # A proxy that has yet to load the probe's rule forwards the request.
    is_from_model = status == HTTPStatus.OK or (status == HTTPStatus.NOT_FOUND and response.content)
    if is_from_model or status == HTTPStatus.TOO_MANY_REQUESTS:
        return None
    if response.is_timeout or response.failure in alias_client.SILENCES:
        return _describe("Denied" if had_access else "NotSent", response)
    if status == HTTPStatus.FORBIDDEN:
        return _describe("Denied", response)
    return _describe("Failed" if status else "Unreachable", response)


def _describe(
    verdict: Verdict, response: Response, source: str = "through the cluster-local gateway"
) -> AliasProbeResult:
    got = f"status {response.status}" if response.status else f"the error '{response.failure}'"
    subject = "the controller cannot test the alias: it" if verdict == "NotSent" else "the probe"
    return AliasProbeResult(verdict, f"{subject} gets {got} {source}")
