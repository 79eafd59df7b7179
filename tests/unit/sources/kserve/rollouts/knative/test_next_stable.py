"""What becomes of the urgent fix `v2` if another commit arrives while it loads."""

import pytest

from ingressctl.api.kserve.pins.rollout_pins import STABLE_FIELD
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import replace
from ingressctl.sources.kserve.rollouts.knative import next_stable, revision_traffic
from tests.unit.sources.kserve.rollouts.knative_objects import (
    API,
    CRASHED,
    KNATIVE_SERVICE,
    READY,
    REJECTED,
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


@pytest.mark.parametrize(
    ("changes", "mode", "is_live", "revision", "recorded"),
    [
        ({}, "Knative", True, "v2", "v2"),
        ({"shortcut": ""}, "Knative", True, "v2", ""),
        ({"phase": "Succeeded"}, "Knative", True, "v2", ""),
        ({}, "Standard", True, "v2", ""),
        ({}, "Knative", False, "v2", ""),
        ({}, "Knative", True, "unresolved", ""),
    ],
)
def test_a_controller_records_the_resolved_revision_of_a_fix(
    service, changes, mode, is_live, revision, recorded
):
    service.put(API, "Revision", "unresolved")
    scope = replace(service.build_scope(), mode=mode)
    scope.reader.snapshot.is_live = is_live
    state = replace(
        service.state,
        names={"canary": revision},
        progress=replace(service.progress, next_stable="", **changes),
    )
    assert next_stable.record(scope, state).progress.next_stable == recorded


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({}, ("v2", 0, True)),
        (REJECTED, ("v2", 0, False)),
        ({"shortcut": "Accepted"}, ("", 50, False)),
        ({"shortcut": "Accepted", "next_stable": "v3"}, ("v3", 50, False)),
        ({"phase": "Succeeded", "shortcut": "Accepted", "next_stable": "v2"}, ("", 50, False)),
        ({"canary": "transformer"}, ("", 50, False)),
    ],
)
def test_only_an_unaccepted_model_of_the_same_component_gives_way(service, changes, expected):
    later = replace(Progress("predictor", "Progressing", 1, 2, 50), **changes)
    progress = next_stable.inherit(service.build_scope(), later, service.progress)
    assert (progress.next_stable, progress.weight, progress.held) == expected
    assert bool(next_stable.find_wait(progress)) == progress.held


@pytest.mark.parametrize(
    ("share", "stable", "is_held"), [(100, "v2", False), (50, "v2", True), (100, "v1", True)]
)
def test_the_fix_must_be_both_stable_and_routed(service, share, stable, is_held):
    service.put(
        API, *KNATIVE_SERVICE, status={"traffic": revision_traffic.split("v1", "v2", share, ())}
    )
    service.patch(status={"components": {"predictor": {STABLE_FIELD: stable}}})
    later = Progress("predictor", "Progressing", 1, 2, 50)
    assert next_stable.inherit(service.build_scope(), later, service.progress).held == is_held
