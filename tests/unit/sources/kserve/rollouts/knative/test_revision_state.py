"""What a Revision and its pods show about whether it can serve."""

from datetime import timedelta

import pytest

from ingressctl.api.formats.timestamps import format_timestamp
from ingressctl.api.knative import keys
from ingressctl.api.records import replace
from ingressctl.sources.kserve.rollouts import scopes
from ingressctl.sources.kserve.rollouts.knative import revision_state
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.rollouts.knative_objects import (
    API,
    CRASHED,
    DELETED,
    READY,
    UNSCHEDULABLE,
    Service,
)
from tests.unit.sources.kserve.rollouts.standard_objects import build_state


def build_restarted(seconds_ago):
    running = {"startedAt": format_timestamp(builders.NOW - timedelta(seconds=seconds_ago))}
    server = {"ready": True, "restartCount": 1, "state": {"running": running}}
    return {**READY, "containerStatuses": [server]}


@pytest.mark.parametrize(
    ("other_pod", "probe", "is_available"),
    [
        pytest.param(READY, {}, True, id="never restarted"),
        pytest.param({}, {}, False, id="not ready"),
        (build_restarted(34), {}, False),
        (build_restarted(35), {}, True),
        (build_restarted(12), {"periodSeconds": 2, "failureThreshold": 4}, False),
        (build_restarted(13), {"periodSeconds": 2, "failureThreshold": 4}, True),
    ],
)
def test_one_trusted_pod_is_enough_while_another_has_just_restarted(other_pod, probe, is_available):
    service = Service(predictor="v1")
    service.set_health("v1", "True", build_restarted(1))
    service.put("v1", "Pod", "other", meta={"labels": {keys.REVISION: "v1"}}, status=other_pod)
    service.put(API, "Revision", "v1", spec={"containers": [{"readinessProbe": probe}]})
    reader = builders.reads([builders.config("Knative"), *service.objects.values()])
    scope = replace(scopes.build(service.obj, reader), now=builders.NOW)
    assert revision_state.read(scope, "v1").is_available == is_available


@pytest.mark.parametrize(
    ("ready", "pod", "is_down"),
    [
        ("False", READY, False),
        ("False", None, True),
        ("True", CRASHED, True),
        ("True", None, False),
        ("Unknown", {}, False),
    ],
)
def test_a_revision_is_down_if_a_failure_has_left_no_ready_pod(ready, pod, is_down):
    service = Service(predictor="v1")
    service.set_health("v1", ready, pod)
    assert revision_state.read(service.build_scope(), "v1").is_down == is_down


def test_a_terminating_revision_counts_as_missing():
    service = Service(predictor="v1")
    service.put(API, "Revision", "v1", meta=DELETED)
    revision = revision_state.read(service.build_scope(), "v1")
    assert (revision.model, revision.is_down) == ("", True)


def test_a_restarted_pod_is_read_again_when_its_slowest_probe_could_have_failed():
    service = Service(predictor="v1")
    service.set_health("v1", "True", build_restarted(10))
    service.put(
        API, "Revision", "v1", spec={"containers": [{}, {"readinessProbe": {"periodSeconds": 1}}]}
    )
    scope = replace(service.build_scope(), now=builders.NOW)
    assert (revision_state.read(scope, "v1").is_available, scope.reader.delays) == (False, [25])
    assert revision_state.read(service.build_scope(), "v1").is_available  # a command has no clock


def test_the_wait_names_the_restart_of_a_pod_that_looks_ready():
    service = Service(predictor="v1")
    service.commit(predictor="v2")
    service.reconcile()
    service.set_health("v2", "True", build_restarted(10))
    scope = replace(service.build_scope(), now=builders.NOW)
    stable, canary = (revision_state.read(scope, name) for name in ("v1", "v2"))
    wait = revision_state.add_health(scope, service.state, stable, canary).wait
    assert wait.subject == "the restarted pods of revision v2 to stay ready"


@pytest.mark.parametrize(
    ("condition", "pod", "started", "reason", "text"),
    [
        ({"reason": "FailedCreate", "message": "no quota"}, None, "", "Capacity", "no quota"),
        ({"reason": "FailedCreate", "message": "no quota"}, None, "v2", "Unavailable", "no quota"),
        ({"reason": "Unschedulable"}, None, "", "Capacity", "no pod was created"),
        ({"reason": "Unschedulable"}, UNSCHEDULABLE, "", "Capacity", "no GPU"),
        ({"reason": "ContainerMissing"}, READY, "", "Starting", "to become ready"),
    ],
)
def test_the_wait_names_a_lack_of_room(condition, pod, started, reason, text):
    service = Service(predictor="v1")
    service.commit(predictor="v2")
    service.reconcile()
    service.store(started=started)
    service.set_health("v2", "False", pod)
    status = {
        "conditions": [{"type": "Ready", "status": "False", **condition}],
        "containerStatuses": None,
    }
    service.put(API, "Revision", "v2", status=status)
    service.reconcile()
    assert (service.reason, text in service.state.wait.subject) == (reason, True)


@pytest.mark.parametrize(
    ("pod", "retired"),
    [({}, "v1"), ({"meta": DELETED}, "v1"), ({"status": {"phase": "Failed"}}, "")],
)
def test_a_pod_takes_up_room_until_it_has_ended(pod, retired):
    service = Service(predictor="v1")
    service.put("v1", "Pod", "v1", **pod)
    assert revision_state.find_retired(service.build_scope(), "iris-predictor", "v2") == retired


def test_an_accepted_model_may_serve_from_zero():
    service = Service(predictor="v1")
    service.commit("skip: INC-1", predictor="v2")
    service.set_health("v2", "True", None, min_scale="0")
    assert service.settle() == {"v2": 100}


@pytest.mark.parametrize(("name", "is_down"), [("deleted", True), ("", False)])
def test_only_a_known_stable_revision_can_be_down(name, is_down):
    scope = Service(predictor="v2").build_scope()
    stable, canary = revision_state.read(scope, name), revision_state.read(scope, "v2")
    assert (
        revision_state.add_health(scope, build_state(scope, ""), stable, canary).is_stable_down
        == is_down
    )
