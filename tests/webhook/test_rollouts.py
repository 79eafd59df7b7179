"""The webhooks hold back the revisions that KServe creates for a service with a plan."""

import json

import pytest

from ingressctl.api.formats import selectors
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve import inferenceservices, rollout_holds, rollouts
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION
from ingressctl.api.kserve.pins import rollout_pins, route_pins
from ingressctl.api.kserve.rollouts import Observed, Pin
from ingressctl.api.records import replace
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.reconcile import pipeline
from ingressctl.reconcile.admission import decisions
from tests.apiserver import builders, replica
from tests.unit.plan.checks import objects
from tests.webhook.harness import running_webhooks
from tests.webhook.rollout_objects import (
    FIRST,
    SECOND,
    STAMP,
    build_manifest,
    build_stored,
    get_hold,
)

SETTINGS = Settings(write=frozenset({"rollouts"}), beside_kserve=True)
STOP = {"serving.kserve.io/stop": "true"}


def admit(obj, old, settings=SETTINGS):
    """Return the hold that would be stored, and the codes of all findings."""
    reader = Reader(Snapshot.of([builders.config()]), settings, providers={})
    stored, first = decisions.hold_revisions(obj, old, reader)
    again, second = decisions.hold_revisions(stored, old, reader)
    assert again == stored
    assert set(second.warnings) <= set(first.warnings)
    review = decisions.review_rollout(stored, old, reader)
    return get_hold(stored), {finding.code for finding in (*first.warnings, *review.errors)}


def build_pinned(phase):
    """Return the service that `build_stored` has in the form of 0.8.0."""
    obj = rollout_holds.with_hold(build_stored(phase), "predictor", None, "")
    pins = {"predictor": Pin(SECOND if phase == "Succeeded" else FIRST)}
    observed = Observed(revision=SECOND, edit=rollout_pins.identify_edit(obj), pins=pins)
    progress = replace(rollouts.read_progress(obj), kserve=observed)
    return {**obj, "status": rollouts.with_progress(obj["status"], progress)}


@pytest.mark.parametrize("old", [None, build_pinned("Progressing"), build_pinned("RolledBack")])
def test_the_manifest_is_stored_as_it_is(old):
    assert admit(build_manifest("v3"), old) == ((None, ""), set())


@pytest.mark.parametrize("plan", [{}, {"plan": ""}])
def test_a_new_model_waits_for_the_first_pin(plan):
    old = build_manifest(**plan)
    assert admit(build_manifest("v3"), old)[1] == set()  # nothing serves yet
    old["status"] = {"components": {"predictor": {"latestReadyRevision": FIRST}}}
    assert admit(build_manifest("v3"), old)[1] == {"IC7215"}
    assert admit(build_manifest(), old)[1] == set()


def test_a_skip_allows_a_stop():
    obj = build_manifest(plan="{steps: [{weight: 100}], skip: INC-1}", **STOP)
    assert admit(obj, build_pinned("RolledBack"))[1] == set()


def test_a_service_from_a_backup_draws_a_warning():
    assert admit(build_stored("RolledBack"), None) == ((0, STAMP), {"IC7210"})


def test_a_standard_mode_service_is_left_alone():
    obj = build_manifest(**{"serving.kserve.io/deploymentMode": "Standard"})
    assert admit(obj, None) == ((None, ""), set())


@pytest.mark.parametrize(
    "annotations",
    [{}, {"kubectl.kubernetes.io/last-applied-configuration": "{}"}],
    ids=["none", "not copied"],
)
def test_a_replacement_keeps_the_step(annotations):
    assert admit(build_manifest(**annotations), build_stored("Progressing")) == ((50, STAMP), set())


def test_the_stamp_goes_with_the_next_model():
    assert admit(build_manifest("v3"), build_stored("Progressing")) == ((0, ""), set())


@pytest.mark.parametrize("given", [0, 100])
def test_a_manual_percentage_draws_a_warning(given):
    old = build_pinned("Progressing")
    obj = rollout_holds.with_hold(old, "predictor", given, "")
    assert admit(obj, old) == ((given, ""), {"IC7216"})


@pytest.mark.parametrize("build", [build_stored, build_pinned])
@pytest.mark.parametrize("phase", ["Progressing", "RolledBack"])
@pytest.mark.parametrize(
    "obj",
    [build_manifest(plan=""), build_manifest("v1", plan=""), build_manifest(**STOP)],
    ids=["removal", "removal with a revert", "stop"],
)
def test_an_unaccepted_model_cannot_escape(obj, phase, build):
    assert admit(obj, build(phase))[1] == {"IC7215"}


@pytest.mark.parametrize("build", [build_stored, build_pinned])
def test_an_accepted_model_is_released_with_its_plan(build):
    old = build("Succeeded")
    assert admit(build_manifest(plan=""), old) == ((None, ""), set())
    assert admit(build_manifest("v3", plan=""), old)[1] == {"IC7215"}


def test_progress_that_predates_the_last_edit_releases_nothing():
    old = build_pinned("Succeeded")
    old["metadata"]["generation"] = 9
    assert admit(build_manifest(plan=""), old)[1] == {"IC7215"}


def test_leaving_the_selector_counts_as_removing_the_plan():
    settings = replace(SETTINGS, selector=selectors.parse("!elsewhere"))
    obj = build_manifest()
    obj["metadata"]["labels"] = {"elsewhere": "true"}
    assert admit(obj, build_stored("RolledBack"), settings)[1] == {"IC7215"}
    assert admit(obj, build_stored("Succeeded"), settings) == ((None, ""), set())


def test_an_invalid_plan_is_refused():
    assert admit(build_manifest(plan="steps: 1"), build_stored("Succeeded"))[1] == {"IC1302"}


def test_disabled_updates_draw_a_warning():
    obj = build_manifest(**{"serving.kserve.io/disable-auto-update": "true"})
    assert admit(obj, None)[1] == {"IC7201"}


@pytest.mark.asyncio
async def test_the_server_answers_at_the_paths_of_the_chart(server, kubeconfig):
    kind = inferenceservices.KIND
    sources = {kind: pipeline.SOURCES[kind]}
    config = replica.build_config(settings=SETTINGS, sources=sources, knative=True)
    old = build_stored("RolledBack")
    server.put(old)
    async with running_webhooks(kubeconfig, replace(config, providers={})) as webhooks:
        stored = await webhooks.mutate(build_manifest(), old, "/mutate-rollouts")
        assert get_hold(stored) == (0, STAMP)
        response = await webhooks.review("/validate-rollouts", build_manifest(plan=""), old)
        assert "IC7215" in response["status"]["message"]

        typo = {"metadata": {"labels": {"networking.knative.dev/visiblity": "cluster-local"}}}
        for obj in (
            build_manifest(plan=""),
            objects.graph(annotations={MODE_ANNOTATION: "Knative"}),
        ):
            assert (await webhooks.review("/validate", obj))["allowed"]
            response = await webhooks.review("/validate", apply_merge_patch(obj, typo), obj)
            assert "IC1110" in response["status"]["message"]

        metadata = {"name": "m-predictor", "annotations": {route_pins.ANNOTATION: FIRST}}
        route = {"apiVersion": "serving.knative.dev/v1", "kind": "Route", "metadata": metadata}
        pinned = await webhooks.mutate(route, None, "/mutate-routes")
        assert pinned["spec"]["traffic"] == route_pins.build_targets(FIRST, 100)

        metadata = {"name": "ingressctl", "namespace": "kserve"}
        controller = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata}
        response = await webhooks.review("/validate-rollouts", controller, controller)
        assert response["allowed"]
        assert "1 InferenceService(s) keep every new model at 0%" in response["warnings"][0]


@pytest.mark.parametrize("is_listed", [False, True])
@pytest.mark.parametrize("old", [None, build_pinned("Succeeded")], ids=["create", "edit"])
def test_a_plan_that_kserve_copies_to_the_pods_draws_a_warning(old, is_listed):
    config = builders.config()
    listed = {"serviceAnnotationDisallowedList": [rollouts.PLAN_ANNOTATION] * is_listed}
    config["data"]["inferenceService"] = json.dumps(listed)
    reader = Reader(Snapshot.of([config]), SETTINGS, providers={})
    review = decisions.review_rollout(build_manifest(plan="steps: [{weight: 20}]"), old, reader)
    assert [finding.code for finding in review.warnings] == ([] if is_listed else ["IC7250"])
