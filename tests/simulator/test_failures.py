"""A plan is never worse than no plan when pods fail, and its status stays true."""

from types import SimpleNamespace

import pytest

from ingressctl.api.kserve.inferenceservices import TAG_ANNOTATION
from ingressctl.api.kserve.rollout_waits import STABLE_DOWN
from ingressctl.cluster.images.resolver import DigestResolver
from ingressctl.core.results.digests import DigestResult
from tests import tiers
from tests.simulator import failures
from tests.simulator.comparisons import WRONG
from tests.simulator.failures import CASES, KNATIVE_SETUPS, SETUPS, History, pause_at
from tests.simulator.installations import build_knative_config
from tests.simulator.invariants import ViolationError
from tests.simulator.manifests import KSERVE_LABEL
from tests.simulator.pods import NEVER

in_each_setup = pytest.mark.parametrize("setup", tiers.sample(SETUPS[::-1]))
in_knative_mode = pytest.mark.parametrize("setup", tiers.sample(KNATIVE_SETUPS))


@pytest.mark.parametrize("setup", tiers.sample(SETUPS, 2))
@pytest.mark.parametrize("seed", tiers.sample([9, 0, 18, 27, 36, 45, 54, 63]))
def test_a_history_with_failures(setup, seed):
    """These seeds have each state and each failure."""
    History(setup, seed).run()


@pytest.mark.soak
@pytest.mark.parametrize("setup", SETUPS)
@pytest.mark.parametrize("seed", range(2 * len(CASES)))
def test_every_failure_in_every_state(setup, seed, request):
    if (setup, seed) in {("alone-Standard", 120), ("beside-Standard", 127)}:
        reason = "an accepted model crashes in both runs, but the samples hit only the plan's gaps"
        request.applymarker(pytest.mark.xfail(reason=reason, raises=ViolationError, strict=True))
    History(setup, seed).run()


@pytest.mark.parametrize("setup", tiers.sample(SETUPS, 3))
@pytest.mark.parametrize("weight", tiers.sample([100, 50]))
def test_a_model_that_crashes_under_traffic_gets_none_again(team, weight):
    pause_at(team, weight)
    team.cluster.pods.crash("v2")
    team.cluster.run(5)
    team.allowed = {"v1"}
    team.cluster.run(300)
    assert (team.progress.stage, team.shares) == ("RolledBack", {"v1": 100})
    assert (team.progress.message, team.progress.failures) == ("the canary crashed", 0)


@pytest.mark.parametrize("setup", tiers.sample(SETUPS))
@pytest.mark.parametrize("weight", tiers.sample([100, 50]))
def test_a_plan_can_allow_some_crashes(team, weight):
    pause_at(team, weight, failureLimit=3)
    for count in (1, 2, 3):
        team.run_until(lambda: team.shares["v2"] == weight, "the share does not return")
        team.cluster.pods.crash("v2")
        team.cluster.run(5)
        assert (team.shares, team.progress.crashes) == ({"v1": 100}, count)
    team.cluster.run(120)
    assert (team.progress.stage, team.reached) == ("RolledBack", {"v1"})
    assert team.progress.message == "the canary crashed 3 times"


@pytest.mark.parametrize("setup", tiers.sample(KNATIVE_SETUPS[::-1]))
def test_a_model_that_is_replaced_during_its_last_step_does_not_become_stable(team):
    plan = team.plan
    pause_at(team, 100)
    team.plan = plan
    team.ship_wrong()
    assert team.shares == {"v1": 100}


@pytest.mark.slow
@in_knative_mode
def test_a_model_that_is_replaced_just_after_its_last_step_is_stable(team):
    def stop_at_success(*_):
        if team.progress.is_complete:
            team.cluster.loop.call_soon(team.cluster.crash)

    team.plan["steps"] = [{"weight": 100, "pause": "20s"}]
    team.start_good()
    team.cluster.api.watchers.append(stop_at_success)
    team.reach("Succeeded")
    team.cluster.api.watchers.remove(stop_at_success)
    team.allowed = {"v2"}
    team.propose(WRONG)
    team.cluster.start()
    team.reach("RolledBack")
    assert team.shares == {"v2": 100}


@in_each_setup
def test_a_stable_model_that_dies_during_a_pause_is_reported(team):
    pause_at(team, 50)
    team.cluster.pods.break_version("v1")
    team.cluster.run(20)
    assert team.progress.summary.count(STABLE_DOWN) == 1


@in_each_setup
def test_an_eviction_rejects_no_model(team):
    pause_at(team, 50, readyTimeout="30s")
    team.cluster.pods.start_seconds["v2"] = 60
    team.cluster.pods.evict("v2")
    team.cluster.run(20)
    assert (team.shares, team.progress.wait) == ({"v1": 100}, "Unavailable")
    team.expect_shares({"v1": 50, "v2": 50})
    assert (team.progress.phase, team.progress.crashes) == ("Progressing", 0)


@pytest.mark.slow
@in_knative_mode
def test_a_canary_that_scales_to_zero_keeps_its_share(team):
    team.fields["minReplicas"] = 0
    pause_at(team, 50)
    team.run_until(lambda: not team.cluster.pods.list_all("v2"), "it keeps its pod")
    team.cluster.settle()
    assert (team.shares["v2"], team.progress.wait, team.progress.failures) == (50, "", 0)


@in_knative_mode
def test_a_revision_without_an_initial_pod_is_woken_before_it_gets_a_share(team):
    config = {"allow-zero-initial-scale": "true", "initial-scale": "0"}
    team.cluster.apply(build_knative_config("config-autoscaler", config))
    team.cluster.run(1)
    team.plan, team.fields = {"steps": [{"weight": 100}]}, {"minReplicas": 0}
    team.propose(seconds=40)
    team.cluster.run(30)
    assert (team.shares, team.progress.wait) == ({"v1": 100}, "Idle")
    team.reach("Succeeded")
    assert team.shares == {"v2": 100}


@in_each_setup
def test_corrected_resources_retry_a_model_that_never_started(team):
    team.plan = {"steps": [{"weight": 100}], "readyTimeout": "1m"}
    team.propose(seconds=NEVER)
    team.reach("RolledBack")
    team.cluster.pods.start_seconds["v2"] = 6
    manifest = team.build()
    (parent,) = manifest["spec"].get("canary", [manifest["spec"]])
    parent["predictor"]["model"]["resources"] = {"limits": {"memory": "8Gi"}}
    team.cluster.apply(manifest)
    team.reach("Succeeded")
    assert team.shares == {"v2": 100}


@pytest.fixture
def registry(monkeypatch):
    """Resolves every tag to `image`."""
    registry = SimpleNamespace(image=f"server@sha256:{'0' * 64}")

    def resolve(resolver, owner, request):
        return DigestResult(dict.fromkeys(request.images, registry.image))

    monkeypatch.setattr(DigestResolver, "get_result", resolve)
    monkeypatch.setattr(DigestResolver, "watch", lambda *_: None)
    return registry


@pytest.mark.parametrize("setup", tiers.sample(KNATIVE_SETUPS[::-1]))
def test_a_moved_image_tag_is_another_model(registry, team):
    team.cluster.apply(build_knative_config("config-deployment", {"queue-sidecar-image": "queue"}))
    team.cluster.run(1)
    team.plan["steps"] = [{"weight": 100}]
    team.ship_good()
    registry.image = f"server@sha256:{'1' * 64}"
    team.cluster.pods.image_suffixes[registry.image] = WRONG
    team.models.append(f"v2{WRONG}")
    team.scale()
    team.commit()
    team.reach("RolledBack")
    assert team.shares == {"v2": 100}


@in_knative_mode
def test_a_skip_outlasts_a_harmless_edit(team):
    failures.stop_kserve(team)
    fix = team.skip_to(WRONG)
    team.scale()
    team.commit()
    failures.start_kserve(team)
    team.expect_shares({fix: 100})
    assert not team.cluster.compared


@in_knative_mode
@pytest.mark.parametrize("has_tags", tiers.sample(["true", "false"]))
@pytest.mark.parametrize("limit", tiers.sample(["quota", "nodes"]))
def test_room_for_two_models_is_enough(team, limit, has_tags):
    team.annotations[TAG_ANNOTATION] = has_tags
    team.plan["steps"] = [{"weight": 100}]
    team.cluster.pods.limit(**{limit: 2})
    team.ship_wrong()
    team.ship_good()
    team.revert()
    assert team.shares == {"v1": 100}


@in_knative_mode
def test_with_room_for_one_model_the_status_names_a_way_out(team):
    team.cluster.pods.limit(nodes=1)
    team.propose()
    team.cluster.run(60)
    assert (team.reached, team.progress.wait) == ({"v1"}, "Capacity")
    assert "set maxSurge: 0 in the plan" in team.progress.message
    team.plan["maxSurge"] = 0
    team.commit()
    team.reach("Succeeded")
    assert team.reached == {"v2"}


@pytest.mark.parametrize("setup", ["alone-Knative"])
def test_a_refusal_that_may_be_stale_is_no_reason_to_interrupt_the_service(team):
    team.cluster.pods.limit(quota=1)
    team.propose()
    team.cluster.run(60)
    assert "raise that ResourceQuota" in team.progress.message
    assert "delete Revision" not in team.progress.message


@pytest.mark.parametrize("setup", tiers.sample(SETUPS))
def test_a_canary_that_never_starts_keeps_no_host_public(team):
    team.propose(seconds=NEVER)
    team.cluster.settle()
    manifest = team.build()
    manifest["metadata"]["labels"] = {KSERVE_LABEL: "cluster-local"}
    team.cluster.apply(manifest)
    team.cluster.run(30)
    network = team.cluster.network
    for host in (team.host, *network.list_loaded_hosts()):
        assert {answer.status for answer in network.send_anonymous(host)} == {404}, host
