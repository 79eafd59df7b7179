"""A rollout under 200 requests a second, while controllers are killed at their writes.

Each step must end with the same objects as without crashes, no request may fail, and no stream may
be cut. e2e/load/rollout.py defines the steps. With INGRESSCTL_EVERY_WRITE, a separate rollout runs
for a crash at each write, starting at INGRESSCTL_FIRST_WRITE.
"""

from collections.abc import Callable, Iterator

import pytest

from e2e import gateway_config
from e2e.bed import bed as beds
from e2e.bed.bed import Bed
from e2e.load import runs, traffic_paths
from e2e.load.assertions import EVERY_WRITE, assert_same, assert_unnoticed, run_single_crashes
from e2e.load.loop import BackgroundLoop
from e2e.load.rollout import RolloutReport
from e2e.load.runs import RolloutRunner, RolloutTiming
from e2e.pods.runtime import PodRuntime

STEP = 1 if EVERY_WRITE else 13
ORDERS = (True, False) if EVERY_WRITE else (True,)
"""Whether the first controller is killed before it receives the response to its write."""


@pytest.fixture(scope="module")
def loop() -> Iterator[BackgroundLoop]:
    with BackgroundLoop() as loop:
        yield loop


@pytest.fixture(scope="module")
def bed(make_bed: Callable[..., Bed]) -> Bed:
    bed = make_bed((beds.GATEWAY,), envoy=gateway_config.build_settings())
    runs.prepare(bed)
    return bed


@pytest.fixture(scope="module")
def gateway_api(bed: Bed, pods: PodRuntime, loop: BackgroundLoop) -> RolloutRunner:
    return RolloutRunner(
        bed, loop, traffic_paths.create_istio_path(bed, "gateway_api"), RolloutTiming()
    )


@pytest.fixture(scope="module")
def undisturbed(gateway_api: RolloutRunner) -> RolloutReport:
    return gateway_api.run()


def test_rollout_drops_no_requests(undisturbed: RolloutReport) -> None:
    assert_unnoticed(undisturbed)


def test_promotion_into_the_stable_predictor_drops_no_requests(
    gateway_api: RolloutRunner,
) -> None:
    """The predictor's pods are replaced first, so no request reaches the old model again."""
    assert_unnoticed(gateway_api.run(stable=""))


@pytest.mark.usefixtures("pods")
def test_rollout_over_virtual_services_drops_no_requests(bed: Bed, loop: BackgroundLoop) -> None:
    assert_unnoticed(
        RolloutRunner(
            bed, loop, traffic_paths.create_istio_path(bed, "istio"), RolloutTiming()
        ).run()
    )


@pytest.mark.parametrize("before", ORDERS)
def test_controller_crash_at_every_write_drops_no_requests(
    gateway_api: RolloutRunner, undisturbed: RolloutReport, *, before: bool
) -> None:
    """Each process survives one write, and is killed alternately before and after the response."""
    report = gateway_api.run(lambda _: True, before=before)
    assert_unnoticed(report)
    assert_same(report, undisturbed)
    assert report.kills >= len(undisturbed.writes) // 2


@pytest.mark.soak
def test_single_controller_crash_drops_no_requests(
    gateway_api: RolloutRunner, undisturbed: RolloutReport
) -> None:
    for report in run_single_crashes(gateway_api, STEP, both_orders=EVERY_WRITE):
        assert_unnoticed(report)
        assert_same(report, undisturbed)
