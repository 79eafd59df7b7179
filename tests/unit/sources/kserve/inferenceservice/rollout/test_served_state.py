"""What commands read from Knative's objects while the stored progress is out of date."""

import pytest

from ingressctl.api.kserve import rollouts
from ingressctl.sources.kserve.inferenceservice.rollout import served_state
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.inferenceservice.rollout.knative_objects import (
    CRASHED,
    READY,
    SETTINGS,
    Service,
)


@pytest.fixture
def service():
    """A service whose canary was aborted at 50%. The controller has not seen that yet."""
    service = Service(predictor="v1")
    service.commit(predictor="v2")
    service.settle()
    service.store(held=False, weight=50, started="v2")
    service.settle()
    service.store(phase="RolledBack", weight=0)
    return service


def read_progress(service):
    reader = builders.reads([builders.config("Knative"), *service.objects.values()], SETTINGS)
    return served_state.update(service.obj, rollouts.read_progress(service.obj), reader)


@pytest.mark.parametrize(
    ("is_routed", "stored_share", "ready", "expected"),
    [
        (False, None, "True", ("RollingBack", 50)),
        (True, 50, "Unknown", ("RollingBack", 50)),
        (True, 50, "True", ("RolledBack", 0)),
    ],
)
def test_a_rollback_ends_once_knative_serves_it(service, is_routed, stored_share, ready, expected):
    if is_routed:
        service.settle()
    service.store(served=stored_share)
    status = service.objects["Route", "iris-predictor"]["status"]
    status["conditions"] = [{"type": "Ready", "status": ready}]
    service.objects["Service", "iris-predictor"]["status"]["traffic"] = status["traffic"]
    progress = read_progress(service)
    assert (progress.stage, progress.share) == expected


@pytest.mark.parametrize(("pod", "is_down"), [(READY, False), (CRASHED, True)])
def test_the_stable_models_pods_override_its_stored_health(service, pod, is_down):
    service.store(is_stable_down=not is_down)
    service.set_health("v1", "True", pod)
    assert read_progress(service).is_stable_down == is_down
