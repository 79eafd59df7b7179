"""The webhooks hold back the revisions that KServe creates for a service with a plan."""

import pytest

from ingressctl.api.formats import selectors
from ingressctl.api.kserve import inferenceservices, rollout_holds
from ingressctl.api.records import replace
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.reconcile import pipeline
from ingressctl.reconcile.admission import decisions
from tests.apiserver import builders, replica
from tests.webhook.harness import running_webhooks
from tests.webhook.rollout_objects import STAMP, build_manifest, build_stored, get_hold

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


def test_a_new_service_starts_at_zero():
    assert admit(build_manifest(), None) == ((0, "created"), set())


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


@pytest.mark.parametrize("obj", [build_manifest("v3"), build_manifest(note="copied to the pods")])
def test_an_edit_of_the_pods_ends_the_step(obj):
    (percent, stamp), found = admit(obj, build_stored("Progressing"))
    assert (percent, found) == (0, set())
    assert stamp not in ("", STAMP)


def test_defaults_that_kserve_adds_after_the_first_call_keep_the_step():
    old, reader = (
        build_stored("Progressing"),
        Reader(Snapshot.of([builders.config()]), SETTINGS, providers={}),
    )
    bare = build_manifest()
    container = bare["spec"]["predictor"]["containers"][0]
    old["spec"]["predictor"]["containers"][0]["resources"] = {"limits": {"cpu": "1"}}
    first, _ = decisions.hold_revisions(bare, old, reader)
    assert get_hold(first)[0] == 0
    container["resources"] = {"limits": {"cpu": "1"}}
    assert admit(first, old) == ((50, STAMP), set())


@pytest.mark.parametrize("given", [0, 100])
def test_a_manual_percentage_is_undone_with_a_warning(given):
    old = build_stored("Progressing")
    obj = rollout_holds.with_hold(old, "predictor", given, STAMP)
    assert admit(obj, old) == ((50, STAMP), {"IC7216"})


@pytest.mark.parametrize("phase", ["Progressing", "RolledBack"])
@pytest.mark.parametrize(
    "obj",
    [build_manifest(plan=""), build_manifest("v1", plan=""), build_manifest(**STOP)],
    ids=["removal", "removal with a revert", "stop"],
)
def test_an_unaccepted_model_cannot_escape(obj, phase):
    assert admit(obj, build_stored(phase))[1] == {"IC7215"}


def test_an_accepted_model_is_released_with_its_plan():
    old = build_stored("Succeeded")
    assert admit(build_manifest(plan=""), old) == ((None, ""), set())
    assert admit(build_manifest("v3", plan=""), old)[1] == {"IC7215"}


def test_progress_that_predates_the_last_edit_releases_nothing():
    old = rollout_holds.with_hold(build_stored("Succeeded"), "predictor", 0, "later")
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

        metadata = {"name": "ingressctl", "namespace": "kserve"}
        controller = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata}
        response = await webhooks.review("/validate-rollouts", controller, controller)
        assert response["allowed"]
        assert "1 InferenceService(s) keep every new model at 0%" in response["warnings"][0]
