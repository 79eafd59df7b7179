"""How a rollout beside KServe explains an edit that gets no Revision."""

from datetime import timedelta

import pytest

from ingressctl.api.formats.timestamps import format_timestamp
from ingressctl.api.kserve.rollout_waits import Reason, Wait
from ingressctl.api.kserve.rollouts import Observed
from ingressctl.api.records import replace
from ingressctl.core.drift import managed_fields
from ingressctl.sources.kserve.inferenceservice.views import DISABLE_AUTO_UPDATE
from ingressctl.sources.kserve.rollouts.pinned_routes import halts
from tests.unit.sources.kserve.inferenceservice.builders import NOW
from tests.unit.sources.kserve.rollouts.knative_objects import READY, Service
from tests.unit.sources.kserve.rollouts.standard_objects import SERVING


@pytest.fixture
def service():
    """A service whose new model KServe has not applied."""
    service = Service(predictor="v1")
    service.edit(predictor="v2")
    service.settle()
    return service


def list_events(service, seconds):
    """Reconcile this long after the last write of the service."""
    time = format_timestamp(NOW - timedelta(seconds=seconds))
    entry = {"manager": "kubectl", "operation": "Update", "time": time}
    service.obj["metadata"]["managedFields"] = [entry]
    service.reconcile()
    return [event.reason for event in service.outcome.events]


@pytest.mark.parametrize(
    ("stored_wait", "seconds", "events"),
    [("KServe", 119, []), ("KServe", 120, ["RolloutHalted"]), ("Knative", 120, []), ("", 120, [])],
)
def test_a_rollout_halts_after_two_minutes_of_the_same_wait(service, stored_wait, seconds, events):
    service.store(wait=stored_wait)
    assert list_events(service, seconds) == events


def test_a_halt_outlasts_further_writes_until_the_revision_exists(service):
    service.store(wait="KServe")
    assert list_events(service, 120) == list_events(service, 0) == ["RolloutHalted"]
    assert "IC7218" in service.state.wait.subject
    service.commit(predictor="v2")
    assert list_events(service, 120) == []


@pytest.mark.parametrize(
    ("key", "used", "is_full"),
    [
        ("count/pods", "3", False),
        ("count/pods", "4", True),
        ("cpu", "3500m", False),
        ("requests.cpu", "3501m", True),
        ("limits.cpu", "2", False),
        ("limits.cpu", "3", True),
        ("requests.nvidia.com/gpu", "4", True),
        ("services", "5", False),
    ],
)
def test_a_quota_is_named_if_it_has_no_room_for_one_more_pod(service, key, used, is_full):
    pod = service.objects["Service", "iris-predictor"]["spec"]["template"]["spec"]
    resources = {"requests": {"cpu": "500m"}, "limits": {"cpu": "2", "nvidia.com/gpu": "1"}}
    pod["containers"][0]["resources"] = resources
    service.put("v1", "ResourceQuota", "team", status={"hard": {key: "4"}, "used": {key: used}})
    service.reconcile()
    assert ("ResourceQuota team" in service.state.wait.subject) == is_full


def test_a_wait_is_checked_again_two_minutes_after_the_last_write(service):
    service.store(wait="KServe")
    list_events(service, 20)
    scope = service.build_scope()
    assert halts.check(scope, service.state.wait, service.progress, NOW) is None
    assert scope.reader.delays == [100]


@pytest.mark.parametrize(
    ("reason", "disabled", "remedy"),
    [
        (Reason.KSERVE, "true", "remove the annotation"),
        (Reason.KSERVE, "false", "check that KServe's"),
        (Reason.KNATIVE, "true", "check that Knative's"),
        (Reason.STARTING, "true", None),
    ],
)
def test_only_a_wait_for_a_controller_halts(service, reason, disabled, remedy):
    service.annotate({DISABLE_AUTO_UPDATE: disabled})
    stored = replace(service.progress, wait=reason, kserve=Observed(is_halted=True))
    finding = halts.check(service.build_scope(), Wait(reason, "it"), stored, NOW)
    assert (finding and dict(finding.args)["remedy"][: len(remedy)]) == remedy


@pytest.mark.parametrize(("status", "is_blocked"), [({}, True), (READY, False)])
def test_a_full_quota_is_stored_only_while_the_service_is_not_ready(service, status, is_blocked):
    service.patch(status=status)
    service.put("v1", "ResourceQuota", "team", status={"hard": {"pods": "0"}})
    service.reconcile()
    assert service.progress.kserve.is_quota_full == is_blocked


def test_a_write_of_the_status_postpones_a_halt(service):
    service.store(wait="KServe")
    list_events(service, 119)
    entry = {
        "manager": managed_fields.get_manager_name("InferenceService"),
        "subresource": "status",
        "time": format_timestamp(NOW),
    }
    service.obj["metadata"]["managedFields"].append(entry)
    assert (
        halts.check(
            service.build_scope(), service.state.wait, service.progress, NOW + timedelta(seconds=60)
        )
        is None
    )


def test_the_errors_of_kserves_retries_do_not_postpone_a_halt(service):
    service.store(wait="KServe")
    list_events(service, 119)
    entry = {"manager": "manager", "subresource": "status", "time": format_timestamp(NOW)}
    service.obj["metadata"]["managedFields"].append(entry)
    later = NOW + timedelta(seconds=1)
    finding = halts.check(service.build_scope(), service.state.wait, service.progress, later)
    assert finding.code == "IC7218"


@pytest.mark.parametrize("stored", [None, replace(SERVING, wait="KServe")])
def test_a_rollout_cannot_halt_at_its_first_reconcile(service, stored):
    assert halts.check(service.build_scope(), service.state.wait, stored, NOW) is None
