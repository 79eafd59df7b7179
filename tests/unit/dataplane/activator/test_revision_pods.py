"""How soon the activator notices that a starting pod has become ready."""

import asyncio

import pytest

from ingressctl.dataplane.activator.in_cluster.revision_pods import RevisionPods
from ingressctl.dataplane.activator.throttler import MAX_REQUESTS, Throttler
from ingressctl.extensions.serving.activator.backends import ProbeOutcome
from ingressctl.extensions.serving.activator.state import (
    Pods,
    RevisionSpec,
    RevisionState,
    Timeouts,
)

pytestmark = pytest.mark.virtual_clock


@pytest.mark.parametrize("load_seconds", [0.5, 20, 20.025, 20.05, 20.075, 120])
async def test_a_held_request_leaves_within_50_ms_however_long_the_model_loads(load_seconds):
    now = asyncio.get_running_loop().time
    loaded = now() + load_seconds

    async def probe(address, state):
        return ProbeOutcome.HEALTHY if now() >= loaded else ProbeOutcome.UNREACHABLE

    state = RevisionState(RevisionSpec(Timeouts(300)), Pods(not_ready=frozenset({"10.0.0.1:8012"})))
    pods = RevisionPods(state, Throttler(MAX_REQUESTS), probe, lambda: None)
    pods.start_probing()
    assert await pods.throttler.acquire() == "10.0.0.1:8012"
    assert 0 <= now() - loaded <= 0.051
