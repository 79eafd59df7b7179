"""What becomes of the urgent fix `v2` if another commit arrives while it loads."""

import pytest

from tests.unit.sources.kserve.inferenceservice.rollout.knative_objects import (
    CRASHED,
    READY,
    Service,
)


@pytest.fixture
def service():
    service = Service(predictor="v1")
    service.commit("skip: INC-1", predictor="v2")
    service.set_health("v2", "Unknown", {})
    service.settle()
    return service


@pytest.mark.parametrize(
    ("ready", "pod", "shares", "reason"),
    [
        ("Unknown", {}, {"v1": 100, "v2": 0, "v3": 0}, "Stable"),
        ("False", CRASHED, {"v1": 100, "v3": 0}, None),
        ("True", READY, {"v2": 100, "v3": 0}, None),
    ],
)
def test_the_next_model_waits_until_the_fix_serves_or_fails(service, ready, pod, shares, reason):
    service.commit(predictor="v3")
    service.settle()
    service.set_health("v2", ready, pod)
    service.settle()
    # Knative copies the Route's traffic to the status of its Service.
    traffic = service.objects["Route", "iris-predictor"]["status"]["traffic"]
    service.objects["Service", "iris-predictor"]["status"]["traffic"] = traffic
    assert service.settle() == shares
    assert (service.state.wait and service.state.wait.reason) == reason


def test_the_next_model_does_not_wait_for_a_deleted_fix(service):
    service.commit(predictor="v3")
    del service.objects["Revision", "v2"]
    assert (service.settle(), service.state.wait) == ({"v1": 100, "v3": 0}, None)
