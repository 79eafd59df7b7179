"""A rollout under load while istiod takes five seconds for every push to its Envoy."""

from collections.abc import Callable

import pytest

from e2e import gateway_config
from e2e.bed import bed as beds
from e2e.bed.bed import Bed
from e2e.load import runs, traffic_paths
from e2e.load.loop import BackgroundLoop
from e2e.load.runs import RolloutRunner, RolloutTiming
from e2e.pods.runtime import PodRuntime

DELAY = 5
PUSHES = {"PILOT_DEBOUNCE_AFTER": f"{DELAY}s", "PILOT_DEBOUNCE_MAX": f"{DELAY}s"}
PACE = RolloutTiming(settle=2.0 * DELAY, drain=3.0 * DELAY)
"""A change that comes while a push is under way waits for the one after it."""


@pytest.fixture(scope="module")
def bed(make_bed: Callable[..., Bed]) -> Bed:
    bed = make_bed(
        (beds.GATEWAY,), envoy=gateway_config.build_settings(), istiod_environment=PUSHES
    )
    runs.prepare(bed)
    return bed


@pytest.mark.soak
def test_rollout_with_a_slow_gateway_drops_no_requests(bed: Bed, pods: PodRuntime) -> None:
    """Envoy lags behind the route objects, so its old backends must not be deleted yet."""
    with BackgroundLoop() as loop:
        report = RolloutRunner(
            bed, loop, traffic_paths.create_istio_path(bed, "gateway_api"), PACE
        ).run()
    assert report.failures == []
    assert report.cut == []
    assert report.sent == report.answered > 0
