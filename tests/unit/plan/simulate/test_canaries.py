"""The traffic split while Standard-mode canaries are added, fail and are removed."""

from datetime import timedelta

import pytest

from ingressctl.api.refs import Raw, ref_of
from ingressctl.core import control_annotations
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.describe import inspector
from ingressctl.reconcile import registry
from ingressctl.reconcile.diff import external_weights
from ingressctl.reconcile.writes.planner import ApplyContext
from tests.unit.plan.simulate.rollouts import (
    FIXED,
    IRIS,
    ROLLING,
    STABLE,
    V2,
    V3,
    Cluster,
    predictor,
    unavailable_status,
)
from tests.unit.sources.kserve.inferenceservice import builders

TRANSFORMER, CUSTOM = "iris-transformer", {"containers": [{"name": "x", "image": "x"}]}
EVERY_PROVIDER = pytest.mark.parametrize("provider", ["gateway_api", "istio", "envoy"])


@EVERY_PROVIDER
@pytest.mark.parametrize("kind", ["Service", "Deployment"])
def test_a_canary_whose_name_is_taken_leaves_the_stable_routed(provider: str, kind: str) -> None:
    cluster = Cluster(provider)
    foreign = builders.owned(kind, V2, metadata={"name": V2, "namespace": "team-a", "uid": "other"})
    cluster.objects[ref_of(foreign)] = foreign
    assert cluster.apply(v2=30) == {STABLE: 100}
    assert "IC3001" in {finding.code for finding in cluster.plan.findings}
    assert [ref.kind for ref in cluster.objects if ref.name == V2] == [kind]
    del cluster.objects[ref_of(foreign)]
    assert cluster.run() == {STABLE: 70, V2: 30}


@pytest.mark.parametrize("kind", ["Service", "Deployment"])
def test_a_canary_that_is_being_deleted_gets_nothing(kind: str) -> None:
    cluster = Cluster()
    assert cluster.apply(v2=30) == {STABLE: 70, V2: 30}
    cluster.get(kind, V2)["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:00Z"
    assert cluster.run() == {STABLE: 100}


def promoting(provider: str = "gateway_api") -> Cluster:
    """v2 is being promoted to the predictor, and v3 stays a canary."""
    cluster = Cluster(provider)
    cluster.apply(v2=50, v3=20)
    cluster.held[STABLE] = ROLLING
    assert cluster.apply(predictor("v2"), v3=20) == {STABLE: 30, V2: 50, V3: 20}
    return cluster


@EVERY_PROVIDER
def test_a_promotion_waits_for_the_rollout(provider: str) -> None:
    cluster = promoting(provider)
    cluster.now += timedelta(hours=1)
    assert cluster.run()[V2] == 50
    assert cluster.hold(STABLE, {}) == {STABLE: 80, V3: 20}
    assert not cluster.get("Deployment", V2)
    assert [status["name"] for status in cluster.objects[IRIS]["status"]["canaryStatuses"]] == [
        "v3"
    ]


def test_a_deleted_route_comes_back_during_a_rollout() -> None:
    cluster = promoting()
    del cluster.objects[ref_of(cluster.route())]
    assert cluster.run() == {STABLE: 30, V2: 50, V3: 20}


@pytest.mark.parametrize("dead", [V2, V3])
def test_a_canary_that_dies_during_a_rollout_loses_its_weight(dead: str) -> None:
    assert promoting().hold(dead, unavailable_status(0)).keys() == {STABLE, V2, V3} - {dead}


def test_leaving_canary_gets_the_unassigned_share() -> None:
    assert promoting().apply(predictor("v2"), v3=70) == {V2: 30, V3: 70}


def test_a_failed_pass_does_not_forget_a_leaving_canary() -> None:
    cluster = promoting()
    refused = {"rollingUpdate": {"maxSurge": "many"}}
    cluster.apply(predictor("v2", deploymentStrategy=refused), v3=20)
    assert "IC3001" in {finding.code for finding in cluster.plan.findings}
    assert cluster.apply(predictor("v2"), v3=20)[V2] == 50


@pytest.mark.parametrize(("name", "new", "old"), [(None, STABLE, V2), ("v2", V2, STABLE)])
def test_draining_predictor_never_regains_traffic(name: str | None, new: str, old: str) -> None:
    cluster = Cluster("envoy")
    cluster.apply(v2=50)
    cluster.bearings = ApplyContext(draining=frozenset({("team-a", old)}))
    assert cluster.apply(predictor("v2", name=name)) == {new: 100}
    cluster.held[new] = ROLLING
    assert cluster.apply(predictor("v3", name=name)) == {new: 100}
    assert cluster.get("Deployment", old)


def test_an_abort_ends_although_the_canary_has_the_last_gpu() -> None:
    cluster, stable = Cluster(notes=FIXED), predictor("v1", minReplicas=4)
    cluster.apply(stable, v2=25)
    cluster.held[STABLE] = {"availableReplicas": 3}
    assert cluster.apply(stable) == {STABLE: 100}
    assert not cluster.get("Deployment", V2)


@EVERY_PROVIDER
@pytest.mark.parametrize("notes", [FIXED, {}], ids=["fixed", "hpa"])
def test_a_promotion_by_name_waits_for_all_pods(provider: str, notes: Raw) -> None:
    cluster = Cluster(provider, notes)
    cluster.apply(predictor("v1", minReplicas=10), v2=10)
    cluster.held[V2] = {"availableReplicas": 1}
    assert cluster.apply(predictor("v2", minReplicas=10, name="v2")) == {STABLE: 90, V2: 10}
    assert cluster.hold(V2, unavailable_status(5)) == {STABLE: 90, V2: 10}
    assert cluster.hold(V2, {"availableReplicas": 10}) == {V2: 100}
    assert not cluster.get("Deployment", STABLE)
    assert "canaryStatuses" not in cluster.objects[IRIS]["status"]


@EVERY_PROVIDER
def test_weights_move_while_the_stable_is_not_ready(provider: str) -> None:
    cluster = Cluster(provider)
    cluster.apply(v2=10)
    cluster.hold(STABLE, unavailable_status(0))
    assert cluster.apply(v2=100) == {V2: 100}
    assert cluster.hold(V2, unavailable_status(0)) == {STABLE: 100}


def test_kserve_leaves_weights_alone_while_the_stable_is_not_ready() -> None:
    cluster = Cluster(compat="kserve")
    cluster.apply(v2=10)
    cluster.hold(STABLE, unavailable_status(0))
    assert cluster.apply(v2=100) == {STABLE: 90, V2: 10}


def test_no_route_leads_to_a_predictor_that_has_never_been_ready() -> None:
    cluster = Cluster()
    cluster.held = {STABLE: unavailable_status(0), V3: unavailable_status(0)}
    assert cluster.apply(v2=10) == {}
    cluster.hold(STABLE, {})
    assert cluster.apply(predictor("v3", name="v3"), v2=20) == {STABLE: 80, V2: 20}
    assert cluster.hold(V3, {}) == {V3: 80, V2: 20}


def test_a_removed_canary_does_not_wait_for_the_stable_to_scale_up() -> None:
    cluster, stable = Cluster(notes=FIXED), predictor("v1", minReplicas=10)
    cluster.apply(stable, v2=90)
    cluster.held[STABLE] = unavailable_status(1)
    assert cluster.apply(stable) == {STABLE: 100}


def test_promotion_waits_for_the_stable_to_scale_up_however_long_that_takes() -> None:
    cluster, stable = Cluster(notes=FIXED), predictor("v1", minReplicas=10)
    cluster.apply(stable, v2=90)
    cluster.held[STABLE] = unavailable_status(1)
    assert cluster.apply(predictor("v2", minReplicas=10)) == {STABLE: 10, V2: 90}
    assert cluster.plan.requeue_after
    cluster.now += timedelta(minutes=30)
    assert cluster.run() == {STABLE: 10, V2: 90}
    del cluster.held[STABLE]
    assert cluster.run() == {STABLE: 100}
    assert not cluster.get("Deployment", V2)


@pytest.mark.parametrize(("compat", "left"), [("better", 10), ("kserve", 1)])
def test_only_kserves_stable_shrinks_for_a_canary(compat: str, left: int) -> None:
    cluster = Cluster(notes=FIXED, compat=compat)
    cluster.held[V2] = unavailable_status(3)
    cluster.apply(predictor("v1", minReplicas=10), v2=90)
    assert cluster.get("Deployment", STABLE)["spec"]["replicas"] == left


@pytest.mark.parametrize(
    ("notes", "kind", "field"),
    [(FIXED, "Deployment", "replicas"), ({}, "HorizontalPodAutoscaler", "minReplicas")],
)
def test_the_stable_shrinks_when_gateways_follow(notes: Raw, kind: str, field: str) -> None:
    cluster, stable = Cluster(notes=notes), predictor("v1", minReplicas=10)
    cluster.apply(stable, v2=10)
    cluster.held[V2], cluster.refused = {"availableReplicas": 9}, {"HTTPRoute"}
    assert cluster.apply(predictor("v1", minReplicas=1), v2=90) == {STABLE: 90, V2: 10}
    cluster.refused, cluster.bearings = set(), ApplyContext(unacknowledged=frozenset({IRIS}))
    assert cluster.run() == {STABLE: 10, V2: 90}
    assert cluster.get(kind, STABLE)["spec"][field] == 10
    assert cluster.plan.requeue_after
    cluster.bearings = ApplyContext()
    cluster.run()
    assert cluster.get(kind, STABLE)["spec"][field] == 1


def steered(provider: str = "gateway_api") -> Cluster:
    cluster = Cluster(provider, {control_annotations.WEIGHTS: "external"})
    cluster.apply(v2=40, v3=40)
    steer(cluster, 70, 20, 10)
    return cluster


def steer(cluster: Cluster, *weights: int) -> None:
    for backend, weight in zip(cluster.backends(), weights, strict=True):
        backend["weight"] = weight


@pytest.mark.parametrize("provider", ["gateway_api", "istio"])
def test_steered_weights_outlast_failures_and_new_rules(provider: str) -> None:
    cluster = steered(provider)
    assert cluster.hold(V2, unavailable_status(0)) == {STABLE: 90, V3: 10}
    assert cluster.hold(V3, unavailable_status(0)) == {STABLE: 100}
    cluster.objects[IRIS]["spec"]["explainer"] = {"containers": [{"name": "x", "image": "x"}]}
    assert cluster.hold(V2, {}) == {STABLE: 80, V2: 20}
    assert "iris-explainer" in str(cluster.route())
    assert cluster.hold(V3, {}) == {STABLE: 70, V2: 20, V3: 10}
    assert external_weights.SAVED_WEIGHTS_ANNOTATION not in str(cluster.route())


def test_a_canary_that_comes_back_does_not_undo_later_steering() -> None:
    cluster = steered()
    cluster.hold(V2, unavailable_status(0))
    steer(cluster, 50, 50)
    assert cluster.hold(V2, {}) == {STABLE: 50, V3: 50}


def test_invalid_saved_weights_annotation_is_ignored() -> None:
    cluster = steered()
    cluster.route()["metadata"]["annotations"] = {external_weights.SAVED_WEIGHTS_ANNOTATION: "[1"}
    assert cluster.run() == {STABLE: 70, V2: 20, V3: 10}


@pytest.mark.parametrize(
    "junk", ["x", [None], {"a": 1}, [{"name": 3}], [{"name": "a", "trafficPercent": "x"}]], ids=str
)
def test_malformed_canary_statuses_are_rebuilt(junk: object) -> None:
    cluster = Cluster()
    cluster.apply()
    cluster.objects[IRIS]["status"]["canaryStatuses"] = junk
    assert cluster.apply(predictor("v9")) == {STABLE: 100}
    assert "canaryStatuses" not in cluster.objects[IRIS]["status"]


@pytest.mark.parametrize("provider", ["gateway_api", "istio"])
def test_a_leaving_canary_keeps_no_more_than_its_route_gave_it(provider: str) -> None:
    cluster = Cluster(provider)
    cluster.apply(v2=10)
    cluster.refused = {"HTTPRoute", "VirtualService"}
    cluster.apply(v2=90)
    cluster.refused, cluster.held[STABLE] = set(), ROLLING
    assert cluster.apply(predictor("v2")) == {STABLE: 90, V2: 10}


@pytest.mark.parametrize(("canaries", "pods"), [({}, 0), ({"v2": 10}, 1)])
def test_a_transformer_always_calls_a_predictor_that_can_take_it(canaries: Raw, pods: int) -> None:
    cluster = Cluster(notes=FIXED)
    cluster.others = {"transformer": CUSTOM}
    cluster.apply(predictor("v1", minReplicas=10), **canaries)
    cluster.held[V2] = unavailable_status(pods)
    cluster.apply(predictor("v2", name="v2", minReplicas=10))
    assert f"{STABLE}.team-a" in str(cluster.get("Deployment", TRANSFORMER))
    cluster.held[TRANSFORMER] = ROLLING
    cluster.hold(V2, {})
    assert f"{V2}.team-a" in str(cluster.get("Deployment", TRANSFORMER))
    assert cluster.get("Service", STABLE)
    cluster.hold(TRANSFORMER, {})
    assert not cluster.get("Service", STABLE)


def test_a_former_predictor_gets_nothing_back_when_the_new_one_fails() -> None:
    cluster = Cluster("envoy")
    cluster.apply(v2=50, v3=10)
    cluster.bearings = ApplyContext(draining=frozenset({("team-a", STABLE)}))
    cluster.apply(predictor("v2", name="v2"), v3=10)
    assert cluster.hold(V2, unavailable_status(5)) == {V2: 90, V3: 10}


def test_a_promotion_by_name_ends_although_the_former_has_the_last_gpu() -> None:
    cluster = Cluster(notes=FIXED)
    cluster.apply(predictor("v1", minReplicas=10), v2=90)
    cluster.held[V2] = {"availableReplicas": 9}
    assert cluster.apply(predictor("v2", name="v2", minReplicas=10)) == {STABLE: 10, V2: 90}
    cluster.now += timedelta(minutes=5)
    assert cluster.run() == {V2: 100}


@pytest.mark.parametrize("notes", [{}, {"serving.kserve.io/stop": "true"}], ids=["zero", "stopped"])
def test_predictor_scaled_to_zero_is_not_waited_for(notes: Raw) -> None:
    cluster = Cluster(notes={"serving.kserve.io/autoscalerClass": "external"})
    cluster.apply(v2=100)
    cluster.get("Deployment", STABLE)["spec"]["replicas"] = 1 if notes else 0
    cluster.apply(predictor("v1", annotations=notes))
    assert not cluster.get("Deployment", V2)


def test_promotion_times_out_if_the_predictor_update_is_rejected() -> None:
    cluster = Cluster()
    cluster.apply(v2=50)
    cluster.refused = {"Deployment"}
    assert cluster.apply(predictor("v2")) == {STABLE: 50, V2: 50}
    cluster.now += timedelta(minutes=5)
    assert cluster.run() == {STABLE: 100}


def test_steered_weights_outlast_a_rename() -> None:
    shares = steered().apply(predictor("v1", name="b"), v2=40, v3=40)
    assert shares == {"iris-b-predictor": 70, V2: 20, V3: 10}


@pytest.mark.parametrize("why", ["paused", "unready", "faulty"])
def test_the_stable_does_not_shrink_while_its_route_stands_still(why: str) -> None:
    cluster, stable = Cluster(notes=FIXED), predictor("v1", minReplicas=10)
    cluster.apply(stable, v2=10)
    if why == "paused":
        cluster.route()["metadata"]["annotations"] = {"ingressctl.dev/paused": "true"}
    else:
        strategy = {"rollingUpdate": {"maxSurge": "many" if why == "faulty" else 1}}
        cluster.others = {"explainer": {**CUSTOM, "deploymentStrategy": strategy}}
        cluster.held["iris-explainer"] = unavailable_status(0)
    assert cluster.apply(predictor("v1", minReplicas=1), v2=90) == {STABLE: 90, V2: 10}
    assert cluster.get("Deployment", STABLE)["spec"]["replicas"] == 10


def test_a_stable_whose_weight_is_steered_keeps_its_size() -> None:
    cluster = Cluster(notes={**FIXED, control_annotations.WEIGHTS: "external"})
    cluster.apply(predictor("v1", minReplicas=10), v2=90)
    assert cluster.get("Deployment", STABLE)["spec"]["replicas"] == 10


def test_a_new_image_does_not_wait_with_the_shrinking() -> None:
    cluster = Cluster("envoy", FIXED)
    cluster.apply(predictor("v1", minReplicas=10), v2=10)
    cluster.bearings = ApplyContext(unacknowledged=frozenset({IRIS}))
    cluster.apply(predictor("hotfix", minReplicas=8), v2=10)
    spec = cluster.get("Deployment", STABLE)["spec"]
    assert (spec["replicas"], spec["template"]["spec"]["containers"][0]["image"]) == (10, "hotfix")


def test_a_service_that_is_left_alone_keeps_its_leaving_canary_over_a_restart() -> None:
    cluster = promoting("envoy")
    notes = {"serving.kserve.io/disable-auto-update": "true"}
    cluster.objects[IRIS]["metadata"]["annotations"], cluster.carried = notes, ()
    assert cluster.run() == {STABLE: 30, V2: 50, V3: 20}


def test_describe_shows_the_share_of_a_leaving_canary() -> None:
    cluster = promoting()
    world = Snapshot.of(cluster.objects.values())
    description = inspector.describe(
        cluster.objects[IRIS],
        world,
        cluster.settings,
        now=cluster.now,
        providers=registry.load_providers(),
    )
    shares = [(item.role, item.desired, item.served) for item in description.splits[0].shares]
    assert shares == [("stable", 80, 30), ("canary", 20, 20), ("leaving", 0, 50)]
