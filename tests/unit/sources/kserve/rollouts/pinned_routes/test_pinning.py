"""The Route that the controller writes beside KServe, in each state of a rollout."""

from datetime import timedelta

import pytest

from ingressctl.api.formats.timestamps import format_timestamp
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.pins import rollout_pins, route_pins
from ingressctl.api.kserve.pins.rollout_pins import STABLE_FIELD
from ingressctl.api.kserve.rollouts import Observed, Pin
from ingressctl.api.records import replace
from ingressctl.sources.kserve.rollouts.pinned_routes import pinning, revisions
from tests.unit.sources.kserve.inferenceservice.builders import NOW
from tests.unit.sources.kserve.rollouts.knative_objects import (
    API,
    CRASHED,
    KNATIVE_SERVICE,
    READY,
    REJECTED,
    ROUTE,
    UNSCHEDULABLE,
    Service,
)

ALONE, STANDBY, HALVES = {"v1": 100}, {"v1": 100, "v2": 0}, {"v1": 50, "v2": 50}


@pytest.fixture
def service():
    """A service whose canary `v2` serves half of the traffic."""
    service = Service(predictor="v1")
    service.commit(predictor="v2")
    assert service.settle() == STANDBY
    service.store(held=False, weight=50, started="v2")
    assert service.settle() == HALVES
    assert (service.state.wait, service.state.share) == (None, 50)
    return service


@pytest.mark.parametrize(
    ("started", "ready", "pod", "min_scale", "reason"),
    [
        ("v2", "True", CRASHED, "1", "Crashed"),
        ("v2", "True", CRASHED, "0", "Crashed"),
        ("v2", "False", READY, "1", "Unavailable"),
        ("v2", "True", None, "1", "Unavailable"),
        ("v2", "True", UNSCHEDULABLE, "0", "Unavailable"),
        ("v2", "True", None, "0", None),
        ("v2", "True", {}, "0", None),
        ("", "True", None, "0", "Idle"),
        ("other", "True", None, "0", "Idle"),
        ("", "Unknown", {}, "1", "Starting"),
        ("", "False", UNSCHEDULABLE, "1", "Capacity"),
    ],
)
def test_a_canary_has_its_share_only_while_it_can_serve(
    service, started, ready, pod, min_scale, reason
):
    service.store(started=started)
    service.set_health("v2", ready, pod, min_scale)
    assert service.reconcile() == service.reconcile() == (ALONE if reason else HALVES)
    assert (service.reason, service.state.share) == (reason, 50)
    assert service.state.may_start == (reason is None)
    assert service.settle() == (STANDBY if reason else HALVES)


@pytest.mark.parametrize(("seconds", "shares"), [(1, ALONE), (34, ALONE), (36, HALVES)])
def test_a_restarted_pod_is_trusted_once_its_probe_could_have_failed(service, seconds, shares):
    running = {"startedAt": format_timestamp(NOW - timedelta(seconds=seconds))}
    server = {"ready": True, "restartCount": 1, "state": {"running": running}}
    service.set_health("v2", "True", {**READY, "containerStatuses": [server]})
    assert service.reconcile() == shares


def test_room_in_the_quota_causes_a_write_that_wakes_kserve(service):
    for used in "21":
        before, status = service.obj["status"], {"hard": {"pods": "2"}, "used": {"pods": used}}
        service.put("v1", "ResourceQuota", "gpus", status=status)
        service.reconcile()
        assert service.obj["status"] != before


@pytest.mark.parametrize("route", ["True", "Unknown", "False"])
def test_a_rollback_waits_for_nothing(service, route):
    service.objects[ROUTE]["status"]["conditions"] = [{"type": "Ready", "status": route}]
    service.store(**REJECTED)
    assert service.reconcile() == ALONE
    assert (service.state.share, service.state.is_share_final) == (50, route == "True")
    assert (service.settle(), service.state.share) == (ALONE, 0)


@pytest.mark.parametrize(("observed", "is_final"), [(1, False), (2, True)])
def test_a_share_is_not_final_until_knative_has_seen_the_route(service, observed, is_final):
    service.put(API, *ROUTE, meta={"generation": 2}, status={"observedGeneration": observed})
    service.reconcile()
    assert service.state.is_share_final == is_final


@pytest.mark.parametrize("is_written", [False, True])
@pytest.mark.parametrize("plan", ["", "skip: INC-1"])
def test_the_revision_of_an_earlier_edit_is_not_the_canary(service, is_written, plan):
    service.edit(plan, predictor="v3")
    if is_written:
        service.write_template("predictor", "v3")
    assert (service.settle(), service.reason) == (ALONE, "Knative" if is_written else "KServe")
    service.commit(predictor="v3")
    assert service.settle() == ({"v3": 100} if plan else {"v1": 100, "v3": 0})


def test_a_skip_accepts_no_later_model(service):
    service.edit("skip: INC-1", predictor="v3")
    service.reconcile()
    service.commit(predictor="v4")
    service.reconcile()
    assert [event.reason for event in service.outcome.events] == ["RolloutSkipUnused"]
    assert service.settle() == {"v1": 100, "v4": 0}


def test_a_late_write_of_an_earlier_edit_is_not_the_current_one(service):
    service.commit(predictor="v3")
    service.edit("skip: INC-1", predictor="v4")
    assert (service.settle(), service.reason) == (ALONE, "KServe")


def test_a_full_quota_is_named(service):
    service.put(
        "v1", "ResourceQuota", "gpus", status={"hard": {"pods": "2"}, "used": {"pods": "2"}}
    )
    service.edit(predictor="v3")
    assert (service.settle(), service.reason) == (ALONE, "Draining")
    service.set_health("v2", "True", None)
    service.reconcile()
    assert "ResourceQuota gpus (pods: 2 of 2); raise" in service.state.wait.subject


def test_a_wait_for_the_pods_of_an_earlier_canary_does_not_time_out(service):
    service.commit(predictor="v3")
    service.set_health("v3", "False", UNSCHEDULABLE)
    service.settle()
    assert (service.reason, service.state.wait.times_out) == ("Draining", False)


def test_tags_keep_a_rejected_revision_until_the_spec_changes(service):
    def get_tags():
        service.settle()
        targets = route_pins.list_targets(service.objects[ROUTE])
        return {item["tag"]: item["revisionName"] for item in targets if "tag" in item}

    assert get_tags() == {}
    service.put(API, *KNATIVE_SERVICE, spec={"traffic": [{"percent": 100, "tag": "latest"}]})
    service.store(**REJECTED)
    assert get_tags() == {"prev": "v1", "latest": "v2"}
    service.edit(predictor="v1")
    assert get_tags() == {"prev": "v1", "latest": "v1"}


@pytest.mark.parametrize(
    ("changes", "shares", "reason"),
    [
        ({}, HALVES, "Stable"),
        ({"step": 2, "weight": 100}, {"v2": 100}, None),
        ({"shortcut": "Accepted", "next_stable": "v2"}, {"v2": 100}, None),
    ],
)
def test_a_dead_stable_revision_blocks_only_a_split(service, changes, shares, reason):
    service.set_health("v1", "False", CRASHED)
    service.store(**changes)
    assert (service.settle(), service.reason) == (shares, reason)


def test_an_accepted_model_is_promoted_only_once_it_can_serve(service):
    service.edit("skip: INC-1")
    service.set_health("v2", "True", CRASHED)
    assert service.settle() == STANDBY
    service.set_health("v2", "True", READY)
    assert service.settle() == {"v2": 100}
    assert route_pins.get_stable(service.objects[KNATIVE_SERVICE]) == "v2"


def test_gates_without_prometheus_give_no_share(service):
    service.settings = replace(service.settings, lacks_prometheus=True)
    service.edit("gates: [{name: errors, query: up, max: 1}]")
    assert (service.settle(), service.reason) == (STANDBY, "Configuration")
    assert not service.state.may_start


def test_another_digest_is_another_model():
    service = Service(predictor="v1")
    for name in ("v1", "moved"):
        status = {**READY, "actualReplicas": 1, "containerStatuses": [{"imageDigest": f"m@{name}"}]}
        service.put(
            API, "Revision", name, spec=service.objects["Revision", "v1"]["spec"], status=status
        )
    service.put(API, *KNATIVE_SERVICE, status={"latestCreatedRevisionName": "moved"})
    assert service.settle() == {"v1": 100, "moved": 0}


@pytest.mark.parametrize(("has_started", "phase"), [(True, "RolledBack"), (False, "Progressing")])
def test_an_edit_retries_only_a_model_that_never_started(service, has_started, phase):
    service.store(**REJECTED, unstarted_spec="" if has_started else service.state.spec_hash)
    assert service.settle() == ALONE
    service.obj["spec"]["predictor"]["nodeSelector"] = {"pool": "large"}
    service.settle()
    assert service.state.progress.phase == phase


def test_a_transformer_is_released_together_with_its_model():
    service = Service(predictor="v1", transformer="t1")
    service.commit(predictor="v2", transformer="t2")
    assert service.settle() == STANDBY | {"t1": 100, "t2": 0}
    service.store(**REJECTED)
    assert service.settle() == {"v1": 100, "t1": 100}
    service.edit("skip: INC-1")
    service.set_health("t2", "Unknown", {})
    assert (service.settle(), service.reason) == (STANDBY | {"t1": 100, "t2": 0}, "Component")
    service.set_health("t2", "True", READY)
    assert service.reconcile() == {"v2": 100, "t2": 100}
    service.commit(transformer="t3")
    assert service.settle() == {"v2": 100, "t3": 100}


def test_a_rollback_does_not_hold_a_transformer_revision_with_the_same_model():
    service = Service(predictor="v1", transformer="t1")
    service.commit(predictor="v2")
    service.settle()
    service.store(**REJECTED)
    spec = service.objects["Revision", "t1"]["spec"]
    service.put(API, "Revision", "scaled", spec=spec, status={**READY, "actualReplicas": 1})
    service.put(API, "Service", "iris-transformer", status={"latestCreatedRevisionName": "scaled"})
    assert (service.settle(), service.state.progress.phase) == (
        ALONE | {"scaled": 100},
        "RolledBack",
    )


@pytest.mark.parametrize(("followers", "stable"), [({}, "v2"), ({"transformer": "t2"}, "v1")])
def test_an_overtaken_fix_serves_first_unless_it_needs_its_transformer(followers, stable):
    service = Service(predictor="v1", transformer="t1")
    service.commit("skip: INC-1", predictor="v2", **followers)
    service.set_health("v2", "Unknown", {})
    service.settle()
    service.commit(predictor="v3")
    service.settle()
    service.set_health("v2", "True", READY)
    assert {name for name, share in service.settle().items() if share} == {stable, "t1"}


def test_a_restore_without_the_status_and_the_pin_keeps_the_rejection(service):
    service.store(**REJECTED)
    service.settle()
    del service.obj["status"], service.objects[ROUTE]
    service.put(API, *ROUTE, spec={"traffic": [{"percent": 100}]})
    assert (service.reconcile(), service.state.progress.phase) == (ALONE, "RolledBack")


def test_a_removed_plan_keeps_its_pin_until_the_model_is_replaced(service):
    def settle_without_plan():
        annotations = service.obj["metadata"]["annotations"]
        plan = annotations.pop(rollouts.PLAN_ANNOTATION)
        service.settle()
        service.obj["metadata"]["annotations"][rollouts.PLAN_ANNOTATION] = plan
        return [route_pins.get_stable(service.objects[key]) for key in (ROUTE, KNATIVE_SERVICE)]

    assert (settle_without_plan(), service.get_shares()) == (["v1", "v1"], ALONE)
    service.edit(predictor="v3")
    assert settle_without_plan() == ["v1", "v1"]
    service.commit(predictor="v3")
    service.obj["status"]["components"] = {"predictor": {rollout_pins.PREVIOUS_FIELD: "retired"}}
    assert settle_without_plan() == ["", ""]
    assert service.obj["status"] == {"components": {"predictor": {rollout_pins.STABLE_FIELD: "v1"}}}


@pytest.mark.parametrize(
    ("canary", "stable", "shares"),
    [("True", "True", {"v2": 100, "v1": 0}), ("False", "False", STANDBY)],
)
def test_a_step_of_100_keeps_the_stable_revision_for_a_rollback(service, canary, stable, shares):
    service.store(step=2, weight=100)
    service.set_health("v1", stable, READY)
    service.set_health("v2", canary, READY)
    assert service.settle() == shares


@pytest.mark.parametrize(
    ("changes", "stable", "kinds"),
    [({}, "v1", ["Service"]), ({}, "v2", ["Route"]), ({}, "", []), ({"routing": {}}, "v1", [])],
)
def test_a_pin_is_written_to_the_route_first_and_needs_a_revision(service, changes, stable, kinds):
    component = revisions.observe(service.build_scope(), "predictor", Pin(), NOW)
    traffic = pinning.Traffic(stable, route_pins.list_targets(component.routing))
    assert [
        patch.ref.kind for patch in pinning.pin(replace(component, **changes), traffic)
    ] == kinds


@pytest.mark.parametrize(
    ("is_pinned", "reported", "requested", "kinds"),
    [
        (True, "retired", "v1", ["InferenceService"]),
        (True, "v1", "retired", []),
        (True, "v1", "v1", ["Service"]),
        (False, "retired", "retired", ["Service"]),
    ],
)
def test_kserve_learns_the_stable_revision_before_a_pin_ends(
    service, is_pinned, reported, requested, kinds
):
    service.patch(status={"components": {"predictor": {STABLE_FIELD: reported}}})
    service.put(
        API,
        *KNATIVE_SERVICE,
        spec={"traffic": [{"latestRevision": True}, {"revisionName": requested}]},
    )
    if not is_pinned:
        del service.objects[ROUTE]
    assert [
        patch.ref.kind for patch in pinning.unpin(service.build_scope(), ["predictor", "explainer"])
    ] == kinds


@pytest.mark.parametrize(("stable", "count"), [("v1", 1), ("", 0)])
def test_the_hold_of_0_8_0_stays_until_the_route_is_pinned(service, stable, count):
    service.store(
        phase="Succeeded", kserve=Observed(has_hold=True, pins={"predictor": Pin(stable)})
    )
    service.report_pin()
    patches = pinning.remove_hold(service.obj, service.progress, service.objects[KNATIVE_SERVICE])
    assert len(list(patches)) == count


@pytest.mark.parametrize(
    "change",
    [
        {"status": {"traffic": [{"latestRevision": True, "percent": 0}]}},
        {"status": {"conditions": [{"type": "RoutesReady", "status": "Unknown"}]}},
        {"status": {"observedGeneration": 0}},
        {"spec": {"traffic": [{"revisionName": "v1", "percent": 100}]}},
    ],
)
@pytest.mark.parametrize(("weight", "count"), [(50, 0), (100, 1)])
def test_without_proof_of_the_webhook_only_an_accepted_model_loses_its_hold(
    service, change, weight, count
):
    observed = Observed(has_hold=True, pins={"predictor": Pin("v1")})
    service.store(phase="Succeeded", weight=weight, kserve=observed)
    service.report_pin()
    service.put(API, *KNATIVE_SERVICE, **change)
    patches = pinning.remove_hold(service.obj, service.progress, service.objects[KNATIVE_SERVICE])
    assert len(list(patches)) == count
