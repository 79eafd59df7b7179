"""A deployer's sync lands, and so does anyone's return to a spec that has recently served."""

import pytest

from ingressctl.api.kserve.rollouts import read_progress
from ingressctl.core.source.canary_edits import CanaryError
from tests.simulator.admitted_edits import Team, build_canary, build_model, build_service, start
from tests.simulator.gitops.history import LOAD_SECONDS, Platform
from tests.simulator.harmful_edits import BAD, CHECKED, HARMS, SLOW, V1, V2
from tests.simulator.manifests import PREREQUISITES
from tests.simulator.returns import QUICK, abort, list_reached, promote_v2, serve

ESCAPES = [harm for harm, (_, old, _, _) in HARMS.items() if "rollout" in str(old["metadata"])]


@pytest.mark.parametrize("harm", HARMS)
def test_a_deployer_is_refused_only_if_a_model_would_escape_its_plan(harm):
    is_beside, old, new, code = HARMS[harm]
    with start(old, is_beside=is_beside) as team:
        decision = team.decide(new, is_deployer=True)
    assert bool(decision.errors) == (harm in ESCAPES)
    if not decision.errors:
        assert code in {risk.code for risk in decision.risks}
        assert {*decision.risks} <= {*decision.warnings}


@pytest.mark.parametrize("harm", HARMS)
def test_a_person_may_revert_a_forced_edit_that_has_served(harm):
    is_beside, old, new, _ = HARMS[harm]
    with start(old, is_beside=is_beside) as team:
        team.force(new)
        team.cluster.settle()
        assert not team.review(old)


def test_a_model_that_served_and_was_then_rejected_cannot_return():
    served = build_service(build_model(BAD))
    with start(build_service(V1), served, build_service(V1), build_service(V1, CHECKED)) as team:
        assert not team.review(served)
        team.deploy(build_service(V1, CHECKED, canary=build_canary(BAD, 0)))
        team.cluster.run(120)
        assert read_progress(team.stored).phase == "RolledBack"
        assert "IC7210" in team.review(served)


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_a_plan_that_came_later_does_not_hold_back_the_revert_of_a_model(mode):
    specs = [(V1, None), (V2, None), (V2, SLOW), (V1, SLOW)]
    with start(*(build_service(*spec, mode) for spec in specs)) as team:
        assert list_reached(team.cluster) == {"v1"}


@pytest.fixture
def pinned():
    with Platform(0, is_twin=False) as cluster:
        cluster.apply(*PREREQUISITES)
        yield Team(cluster)


def test_the_same_holds_for_a_pinned_route(pinned):
    for spec in ((V1, None), (V2, None), (V2, SLOW), (V1, SLOW)):
        pinned.deploy(build_service(*spec, "Knative"))
    assert list_reached(pinned.cluster) == {"v1"}


def test_a_new_plan_checks_a_model_that_was_reverted_before(pinned):
    for spec in ((V1, None), (V2, None), (V1, None), (V1, SLOW), (V2, SLOW)):
        pinned.deploy(build_service(*spec, "Knative"))
    assert list_reached(pinned.cluster) == {"v1", "v2"}


def assert_returns_at_once(team):
    promote_v2(team)
    team.cluster.apply(build_service(V1, QUICK, "Knative"))
    serve(team.cluster, 10)
    for _ in range(2 * LOAD_SECONDS):
        assert list_reached(team.cluster) == {"v1"}
        serve(team.cluster, 1)
    assert read_progress(team.stored).stage == "Succeeded"


def test_a_revert_returns_to_the_pods_that_still_run_beside_kserve(pinned):
    assert_returns_at_once(pinned)


def test_a_revert_returns_to_the_pods_that_still_run():
    with start() as team:
        assert_returns_at_once(team)


def test_an_abort_undoes_a_promotion_for_good(pinned):
    promote_v2(pinned)
    abort(pinned)
    for seconds in (10, 300):
        serve(pinned.cluster, seconds)
        assert list_reached(pinned.cluster) == {"v1"}
    assert read_progress(pinned.stored).stage == "RolledBack"


@pytest.mark.parametrize("is_known", [False, True], ids=["new", "rejected before"])
def test_a_rollback_of_the_next_model_undoes_no_promotion(pinned, is_known):
    def reject_v3():
        pinned.cluster.apply(build_service(build_model("v3"), SLOW, "Knative"))
        serve(pinned.cluster, 10)
        if read_progress(pinned.stored).phase != "RolledBack":
            abort(pinned)

    if is_known:
        pinned.deploy(build_service(V1, QUICK, "Knative"))
        reject_v3()
    promote_v2(pinned)
    reject_v3()
    for seconds in (10, 300):
        serve(pinned.cluster, seconds)
        assert list_reached(pinned.cluster) == {"v2"}
    assert read_progress(pinned.stored).stage == "RolledBack"


@pytest.mark.parametrize("is_reverted", [False, True])
def test_an_abort_returns_neither_to_stopped_pods_nor_to_a_reverted_model(pinned, is_reverted):
    promote_v2(pinned)
    if is_reverted:
        pinned.cluster.apply(build_service(V1, QUICK, "Knative"))
    serve(pinned.cluster, LOAD_SECONDS + 15 if is_reverted else 200)
    with pytest.raises(CanaryError, match="no rollout to abort"):
        abort(pinned)
