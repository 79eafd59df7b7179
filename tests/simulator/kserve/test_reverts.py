"""Beside KServe, an abandoned Knative-mode canary gains no traffic, even without a plan."""

from collections import Counter

import pytest

from ingressctl.api.kserve.rollouts import read_progress
from tests.simulator.admitted_edits import build_model, build_service, start
from tests.simulator.kserve import rollouts
from tests.simulator.manifests import SERVICE, Desired
from tests.simulator.pods import NEVER

HOST = Desired("", "").format_host(SERVICE.name)


def build(version, percent=None):
    return build_service(build_model(version, canaryTrafficPercent=percent), mode="Knative")


def watch(cluster, seconds):
    """Return the percentage of each version, or of each error, for every half second."""
    samples = []
    for _ in range(2 * seconds):
        cluster.run(0.5)
        shares = Counter()
        for answer in cluster.network.send(HOST):
            shares[answer.text] += round(100 * answer.share)
        samples.append(+shares)
    return samples


@pytest.mark.parametrize("has_webhook", [True, False])
@pytest.mark.parametrize(
    ("percent", "edit", "result"),
    [
        (0, ("v1", None), {"v1": 100}),
        (30, ("v1", None), {"v1": 100}),
        (0, ("v3", None), {"v3": 100}),
        (10, ("v3", 60), {"v1": 40, "v3": 60}),
    ],
)
def test_a_new_model_with_a_higher_share_waits_for_its_revision(percent, edit, result, has_webhook):
    with start(build("v1"), build("bad", percent), is_beside=True) as team:
        team.cluster.kserve.has_webhook = has_webhook
        team.cluster.pods.start_seconds[edit[0]] = 30
        assert not team.review(build(*edit))
        team.cluster.apply(build(*edit))
        samples = watch(team.cluster, 60)

        assert (max(sample["bad"] for sample in samples) <= percent) == has_webhook
        assert set().union(*samples) <= {"v1", "bad", *result}
        assert samples[-1] == result
        status = team.stored["status"]["components"]["predictor"]
        assert status["latestRolledoutRevision"].endswith("1" if edit[1] else "3")


def test_the_stable_revision_serves_while_the_next_models_fail_to_start():
    with start(build("v1"), build("bad", 0), is_beside=True) as team:
        team.cluster.pods.start_seconds.update(v3=NEVER, v4=NEVER)
        for version in ("v3", "v4"):
            team.cluster.apply(build(version))
            assert all(sample == {"v1": 100} for sample in watch(team.cluster, 20))
        team.cluster.apply(build("v5"))
        assert watch(team.cluster, 30)[-1] == {"v5": 100}


def test_a_raise_and_a_promotion_are_not_held():
    with start(build("v1"), build("v2", 20), is_beside=True) as team:
        for percent in (60, None):
            team.cluster.apply(build("v2", percent))
            shares = [sample["v2"] for sample in watch(team.cluster, 15)]
            assert shares == sorted(shares)
            assert (min(shares) >= 20, shares[-1]) == (True, percent or 100)


def test_one_edit_may_revert_a_rejected_model_and_remove_its_plan():
    with rollouts.start() as team:
        team.ship_wrong()
        team.predictor, team.plan = "v1", {}
        team.cluster.pods.start_seconds["v1"] = 30
        team.commit()
        team.cluster.run(120)
        assert (team.reached, read_progress(team.stored)) == ({"v1"}, None)
