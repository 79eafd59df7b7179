"""A rollout plan holds through a series of commits."""

import json
import re

import pytest

from ingressctl.api.kserve import model_records, rollouts
from tests import tiers
from tests.simulator import installations, model_series
from tests.simulator.cluster import Cluster
from tests.simulator.comparisons import WRONG
from tests.simulator.kserve.cluster import KServeCluster
from tests.simulator.model_series import BYPASS, Team, start
from tests.simulator.pods import NEVER

MODES = ("Standard", "Knative")
TRANSFORMER = {"containers": [{"name": "kserve-container", "image": "prepare"}]}


@pytest.mark.parametrize("mode", tiers.sample(MODES))
@pytest.mark.parametrize("seed", tiers.sample(range(8)))
def test_a_series_serves_only_accepted_models(mode, seed):
    model_series.run(mode, seed)


@pytest.mark.soak
@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("seed", range(8, 200))
def test_many_series_serve_only_accepted_models(mode, seed):
    model_series.run(mode, seed)


@pytest.mark.parametrize(
    ("mode", "steps"),
    tiers.sample(
        [
            ("Knative", "ship_different stop_and_resume restore revert break_runtime"),
            ("Knative", "ship_wrong fix_urgently ship_wrong revert"),
            ("Standard", "remove_attempt forget_promotion ship_wrong revert_promotion"),
            ("Standard", "ship_good ship_wrong fix_urgently restore revert"),
        ],
        2,
    ),
)
def test_a_known_series(mode, steps):
    with start(mode) as team:
        for step in steps.split():
            getattr(team, step)()


@pytest.mark.slow
@pytest.mark.parametrize("mode", MODES)
def test_a_revert_does_not_wait_for_a_rollout_in_progress(mode):
    with start(mode) as team:
        team.ship_different()
        team.start_good()
        team.revert()


@pytest.mark.parametrize("step", tiers.sample([Team.overtake_fix, Team.overtake_revert], 2))
@pytest.mark.parametrize("mode", tiers.sample(MODES[::-1]))
def test_an_accepted_model_serves_although_the_next_commit_overtakes_it(mode, step):
    with start(mode) as team:
        team.ship_different()
        team.plan["readyTimeout"] = "1m" if mode == "Knative" else "5m"
        step(team)


def test_a_fix_that_never_starts_does_not_block_the_next_model():
    with start("Knative") as team:
        team.predictor, team.plan["skip"] = "fix", "INC-1"
        team.cluster.pods.start_seconds["fix"] = NEVER
        team.commit()
        team.predictor, team.allowed = "v2", {"v1", "v2"}
        team.commit()
        assert team.progress.message.startswith("waiting for revision ")
        team.cluster.run(600)
        team.run_until(lambda: team.reached == {"v2"}, "the next model is blocked")


def mount(folder):
    return {"volumeMounts": [{"name": "models", "mountPath": "/models", "subPath": folder}]}


@pytest.mark.parametrize(
    "edit", tiers.sample([mount("v2"), {**mount("v1"), "workingDir": "/v2"}, mount("")], 2)
)
def test_any_field_can_make_a_new_model(edit):
    with start("Knative") as team:
        team.fields["volumes"] = [{"name": "models", "configMap": {"name": "models"}}]
        for fields in (mount("v1"), edit):
            team.container = fields
            team.cluster.compared.clear()
            team.commit()
            team.run_until(lambda: team.progress.is_complete, "the rollout does not end")
            assert team.cluster.compared


def test_a_promotion_without_a_plan_keeps_traffic_from_the_retired_model():
    with start("Standard") as team:
        team.ship_good()
        team.plan, team.percent = {}, 100
        team.commit()
        team.predictor, team.canary, team.percent = "v2", "v3", 10
        team.allowed.add("v3")
        team.commit()
        team.cluster.settle()
        assert team.reached == {"v2", "v3"}


@pytest.mark.parametrize("mode", tiers.sample(MODES))
def test_a_rejected_model_stays_rejected_until_it_is_accepted(mode):
    with start(mode) as team:
        team.ship_wrong()
        manifest = team.predictor, team.canary
        team.revert()
        team.predictor, team.canary = manifest
        team.commit()
        assert team.progress.message.startswith("this model was rolled back before: comparison")

        team.predictor, team.canary, team.plan["skip"] = team.models[-1], "", "INC-1"
        team.allowed.add(team.predictor)
        assert BYPASS in team.commit()
        team.run_until(lambda: team.reached == {team.predictor}, "skip has no effect")
        assert BYPASS not in team.commit()


def test_a_model_that_bypassed_the_plan_is_still_compared_as_a_canary():
    with start("Standard") as team:
        team.predictor = wrong = f"v2{WRONG}"
        team.cluster.pods.start_seconds[wrong] = 60
        assert BYPASS in team.commit()
        team.ship_wrong()
        assert team.canary == wrong


def test_a_first_model_that_never_started_can_be_corrected():
    with Cluster(installations.ISTIO) as cluster:
        cluster.pods.start_seconds["v1"] = NEVER
        team = Team(cluster, "Standard")
        team.predictor, team.allowed = "v2", {"v2"}
        assert BYPASS not in team.commit()
        cluster.settle()
        assert BYPASS not in team.commit()


def test_a_runtime_edit_in_standard_mode_voids_the_verdict_and_moves_no_traffic():
    with start("Standard") as team:
        team.ship_good()
        team.allowed.add("v2-new")
        team.edit_runtime("-new")
        team.cluster.settle()
        assert (team.progress.shortcut, team.progress.comparison) == ("Unchecked", None)
        assert BYPASS in team.commit()


def test_a_rollout_waits_until_the_transformer_can_reach_the_canary():
    with start("Standard") as team:
        team.cluster.on_change = lambda: None
        team.spec["transformer"], team.canary = TRANSFORMER, "v2"
        team.plan["readyTimeout"] = "1m"
        team.annotations["ingressctl.dev/split-in-cluster"] = "false"
        assert "IC7213" in team.commit()
        team.cluster.run(300)
        assert (team.progress.phase, team.progress.weight) == ("Progressing", 0)
        del team.annotations["ingressctl.dev/split-in-cluster"]
        assert "IC7213" not in team.commit()
        team.run_until(lambda: team.progress.is_complete, "the rollout does not resume")


def downgrade_status(team):
    """Leave only what 0.6.0 stored, and restart the controller."""
    team.cluster.crash()
    status = team.stored["status"]
    progress = json.loads(status["annotations"][rollouts.PROGRESS_ANNOTATION])
    del progress["model"]
    progress.pop("attempt", None)
    annotations = {rollouts.PROGRESS_ANNOTATION: json.dumps(progress)}
    team.cluster.api.set_status(team.stored, {**status, "annotations": annotations}, "ingressctl")
    team.cluster.run(1)
    team.cluster.start()
    team.cluster.settle()


@pytest.mark.parametrize("mode", tiers.sample(MODES[::-1]))
@pytest.mark.parametrize("step", tiers.sample([Team.ship_different, Team.ship_wrong]))
def test_an_upgrade_restarts_no_rollout_and_allows_a_revert(mode, step):
    with start(mode) as team:
        team.plan["attempt"] = 2
        step(team)
        before = team.progress
        downgrade_status(team)
        assert team.progress == before
        team.revert()


def drop_suffixes(team):
    """Leave only what 0.7.0 stored, and restart the controller."""
    team.cluster.crash()
    status = team.stored["status"]
    annotations = dict(status["annotations"])
    for key in rollouts.STATE_ANNOTATIONS:
        annotations[key] = re.sub(r'("[0-9a-f]{16})\.[0-9a-f]{16}', r"\1", annotations[key])
    team.cluster.api.set_status(team.stored, {**status, "annotations": annotations}, "ingressctl")
    team.cluster.start()
    team.cluster.run(2)


@pytest.mark.parametrize("mode", tiers.sample(MODES[::-1]))
def test_an_upgrade_from_0_7_keeps_the_rollout_and_every_verdict(mode):
    with start(mode) as team:
        record = json.loads(team.stored["status"]["annotations"][rollouts.MODELS_ANNOTATION])
        assert record["accepted"][0].startswith("81d9c3b3c789abd1.")  # as 0.7.0 computes it
        team.ship_different()
        team.ship_wrong()
        rejected = team.predictor, team.canary
        team.start_good()
        before = team.progress
        drop_suffixes(team)
        assert (team.progress.model, team.progress.weight) == (before.model, before.weight)
        assert team.progress.comparison == before.comparison
        team.predictor, team.canary = rejected
        team.commit()
        assert team.progress.message.startswith("this model was rolled back before")
        team.revert()
        team.revert()
        assert team.serving == "v1"


@pytest.mark.slow
def test_the_record_is_kept_beside_kserve():
    with KServeCluster("istio") as cluster:
        team = Team(cluster, "Standard")
        team.ship_wrong()
        team.ship_good()
        record = model_records.parse(team.stored["status"]["annotations"])
        assert (len(record.accepted), len(record.rejected)) == (2, 1)
