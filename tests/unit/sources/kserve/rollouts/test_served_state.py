"""What commands read from Knative's objects while the stored progress is out of date."""

import pytest

from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.pins.rollout_pins import STABLE_FIELD
from ingressctl.api.kserve.rollouts import Observed
from ingressctl.api.records import replace
from ingressctl.sources.kserve.rollouts import served_state
from ingressctl.sources.kserve.rollouts.knative import revision_traffic
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.rollouts.knative_objects import (
    API,
    CRASHED,
    READY,
    ROUTE,
    Service,
)
from tests.unit.sources.kserve.rollouts.managed_objects import ManagedService
from tests.unit.sources.kserve.rollouts.standard_objects import SERVING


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
    return served_state.update(service.obj, service.progress, service.build_reader())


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


@pytest.mark.parametrize(
    "change",
    [
        pytest.param(lambda service: service.patch(metadata={"uid": None}), id="a manifest"),
        pytest.param(
            lambda service: service.patch(status={"deploymentMode": "Standard"}), id="Standard mode"
        ),
        pytest.param(lambda service: service.store(shortcut="Accepted"), id="accepted"),
        pytest.param(lambda service: service.commit(predictor="v3"), id="a later revision"),
        pytest.param(lambda service: service.store(kserve=None), id="no stable revision"),
        pytest.param(lambda service: service.put(API, *ROUTE, status=None), id="no traffic"),
    ],
)
def test_the_stored_share_stands_if_knative_shows_no_better_one(service, change):
    service.store(weight=20)
    change(service)
    assert read_progress(service) == service.progress


def test_an_unread_stable_revision_is_not_reported_as_down(service):
    del service.objects["Revision", "v1"]
    assert not read_progress(service).is_stable_down


@pytest.mark.parametrize(
    ("edit", "message", "wait"),
    [
        ("", "pausing", ""),
        ("", "waiting for KServe to write", "KServe"),
        ("", "waiting for Knative to route", "Knative"),
        ("", "waiting for pods", "Starting"),
        ("1", "waiting for pods", ""),
    ],
)
def test_only_a_wait_of_0_8_0_is_read_from_its_message(service, edit, message, wait):
    service.store(message=message, kserve=replace(service.progress.kserve, edit=edit))
    assert read_progress(service).wait == wait


@pytest.mark.parametrize(
    ("desired", "served", "has_all"), [(0, 0, True), (10, 0, False), (0, 10, False)]
)
def test_a_revision_has_all_traffic_unless_another_has_or_gets_some(
    service, desired, served, has_all
):
    spec, status = (
        {"traffic": revision_traffic.split("v1", "v2", share, ())} for share in (desired, served)
    )
    service.put(API, *ROUTE, spec=spec, status=status)
    assert (
        served_state.has_all_traffic(service.obj, "predictor", "v1", service.build_reader())
        == has_all
    )


SEEN = Observed(edit="1", revision="v2")


@pytest.mark.parametrize(
    ("changes", "follows_latest", "shares"),
    [
        ({}, False, {"ready": 10, "v1": 90}),
        ({}, True, {}),
        ({"canary": "transformer"}, False, {}),
        ({"kserve": SEEN, "served": 5}, True, {"v2": 5, "v1": 95}),
        ({"kserve": replace(SEEN, edit="")}, True, {}),
        ({"kserve": replace(SEEN, revision="")}, True, {}),
        ({"kserve": SEEN, "phase": "Succeeded", "weight": 100}, False, {"v2": 100}),
    ],
)
def test_traffic_by_name_is_summarized_as_kserve_would_write_it(changes, follows_latest, shares):
    predictor = {
        STABLE_FIELD: "v1",
        "latestReadyRevision": "ready",
        "traffic": [{"latestRevision": follows_latest}, {}],
    }
    progress = replace(SERVING, **{"canary": "predictor", **changes})
    status = rollouts.with_progress({"components": {"predictor": predictor}}, progress)
    targets = served_state.summarize_traffic({"status": status})
    assert {item["revisionName"]: item["percent"] for item in targets} == shares
    assert all(item.get("latestRevision") or item["tag"] == "prev" for item in targets)


@pytest.mark.parametrize(("weight", "served"), [(0, 50), (50, None)])
def test_the_share_of_a_revision_that_ingressctl_writes(weight, served):
    service = ManagedService("Knative", predictor="v1")
    service.commit(predictor="v2")
    service.store(weight=weight)
    assert read_progress(service).served == served


def test_a_malformed_service_has_no_traffic(service):
    obj, reader = builders.service({"predictor": 1}), service.build_reader()
    assert served_state.read_service(obj, "predictor", reader) == {}
    assert served_state.summarize_traffic(obj) == []
    assert not served_state.has_all_traffic(obj, "predictor", "v1", reader)
