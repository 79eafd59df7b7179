"""The prober slows down its retries when many KIngresses are waiting."""

import asyncio

import pytest

from ingressctl.cluster.controller.probes import pod_prober, probe_client
from ingressctl.core.results.probes import ProbeRequest, ProbeResult

pytestmark = pytest.mark.virtual_clock


async def test_a_burst_is_probed_at_once_and_retried_slowly(monkeypatch):
    owners, pauses, retried = 1000, [], asyncio.Event()

    async def record_pause(_wake, seconds):
        pauses.append(seconds)
        if len(pauses) == 2 * owners:
            retried.set()
        await (asyncio.sleep(0) if len(pauses) <= owners else asyncio.Future())
        return False

    async def answer_404(_request):
        return ProbeResult(False, "answered 404")

    monkeypatch.setattr(pod_prober, "_sleep_until_set", record_pause)
    monkeypatch.setattr(probe_client, "send", answer_404)
    prober = pod_prober.PodProber(lambda _ref: None)
    request = ProbeRequest("", "hash", "pod", "127.0.0.1", 80, "a.example.com", "/", "http")
    for number in range(owners):
        prober.watch({"metadata": {"name": f"model-{number}"}}, [request])
    await asyncio.wait_for(retried.wait(), 60)
    await prober.stop()
    assert min(pauses[:owners]) < min(pauses[owners:])
    assert min(pauses[owners:]) >= owners / pod_prober.MAX_RETRIES_PER_SECOND
