"""In a mesh, the requests that were held for a start from zero do not all connect at once."""

import asyncio

import pytest

from ingressctl.api.records import replace
from ingressctl.dataplane.activator.in_cluster.revision_pods import RevisionPods
from ingressctl.dataplane.activator.throttler import (
    MAX_REQUESTS,
    RAMP_START,
    RAMP_STEP,
    RAMP_STEP_SECONDS,
    Throttler,
)
from ingressctl.extensions.serving.activator import affinity
from ingressctl.extensions.serving.activator.backends import ProbeOutcome
from ingressctl.extensions.serving.activator.state import (
    MeshConfig,
    Pods,
    PrivateService,
    RevisionSpec,
    RevisionState,
    Timeouts,
)

pytestmark = pytest.mark.virtual_clock

STEPS = 20
HELD = RAMP_START + STEPS * RAMP_STEP
PASSTHROUGH = MeshConfig(is_passthrough=True)


async def pass_probe(address, state):
    return ProbeOutcome.HEALTHY


async def start_from_zero(mesh, *, concurrency=0, key=""):
    """Return the throttler and the held requests, half a step after two pods became ready."""
    spec = RevisionSpec(Timeouts(300), concurrency)
    state = RevisionState(spec, service=PrivateService("private", "10.96.0.9:80"), mesh=mesh)
    pods = RevisionPods(state, Throttler(MAX_REQUESTS), pass_probe, lambda: None)
    requests = [asyncio.create_task(pods.throttler.acquire(key)) for _ in range(HELD)]
    await asyncio.sleep(0)
    pods.update(replace(state, pods=Pods(frozenset({"10.0.0.1:8012", "10.0.0.2:8012"}))))
    await asyncio.sleep(RAMP_STEP_SECONDS / 2)
    return pods.throttler, requests


@pytest.mark.parametrize("key", ["", "session", f"{affinity.PINNED}session"])
@pytest.mark.parametrize("mesh", [PASSTHROUGH, MeshConfig("enabled")], ids=["pods", "service"])
async def test_slow_requests_are_released_in_steps_and_in_order(mesh, key):
    throttler, requests = await start_from_zero(mesh, key=key)
    for released in range(RAMP_START, HELD + 1, RAMP_STEP):
        assert [task.done() for task in requests] == [n < released for n in range(HELD)]
        assert not throttler.has_free_slot
        await asyncio.sleep(RAMP_STEP_SECONDS)
    assert all(throttler.try_acquire() for _ in range(HELD))


async def test_fast_requests_do_not_wait_for_the_steps():
    throttler, requests = await start_from_zero(PASSTHROUGH)
    for request in requests:
        assert throttler.running <= RAMP_START
        throttler.release(request.result())
        await asyncio.sleep(0)
    assert not throttler.waiting


async def test_the_container_concurrency_still_applies():
    throttler, _ = await start_from_zero(PASSTHROUGH, concurrency=RAMP_START - 10)
    assert throttler.running == RAMP_START
    await asyncio.sleep(STEPS * RAMP_STEP_SECONDS)
    assert throttler.running == 2 * (RAMP_START - 10)
    assert not throttler.is_at_ramp_limit


async def test_without_a_mesh_all_requests_are_released_at_once():
    throttler, _ = await start_from_zero(MeshConfig())
    assert throttler.running == HELD
