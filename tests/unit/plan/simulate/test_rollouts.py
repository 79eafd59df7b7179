"""How the reconciler applies a rollout plan and its stored progress."""

import pytest

from ingressctl.api import admission
from ingressctl.api.refs import Ref
from ingressctl.core import findings
from ingressctl.plan.simulate import engine
from tests.unit.plan.simulate.rollout_states import NEW_MODEL, PLAN, annotate, progress, store
from tests.unit.plan.simulate.simulation import NOW, Simulation, canaries, service


def edit_canary(cluster, **fields):
    (canary,) = canaries(0)
    cluster.patch({"spec": {"canary": [{**canary, "predictor": canary["predictor"] | fields}]}})


def start(provider="istio"):
    cluster = Simulation(service(canary=canaries(0)), provider)
    annotate(cluster, PLAN)
    return cluster


def read_routes(cluster):
    """Leave out the rule with which a plan keeps the alias's probes off its canary."""

    def omit_probe(spec):
        rules = [rule for rule in spec.get("http", ()) if "alias-probe" not in str(rule)]
        return {**spec, "http": rules}

    return {ref: omit_probe(spec) for ref, spec in cluster.specs.items()}, cluster.xds


@pytest.mark.parametrize("provider", ["istio", "gateway_api", "envoy"])
def test_step_renders_like_a_fixed_weight(provider):
    cluster = start(provider)
    store(cluster, step=2, weight=50)
    fixed = Simulation(service(canary=canaries(50)), provider)
    assert read_routes(cluster) == read_routes(fixed)
    annotate(cluster, "steps: [")
    cluster.restart()
    assert read_routes(cluster) == read_routes(fixed)
    annotate(cluster, None)
    assert cluster.status["canaryStatuses"][0]["trafficPercent"] == 0
    assert "annotations" not in cluster.status


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("", "not a mapping"),
        ("steps: [", "line 1: invalid YAML"),
        ("steps: &a [*a]", "invalid YAML"),
        ("steps: []", "one or more steps"),
        ("steps: [{weight: 101}]", "steps[0].weight"),
        ("steps: [{weight: 1.5}]", "whole number"),
        ("steps: [{weight: 50}, {weight: 10}]", "lower than the previous"),
        ("steps: [{weight: 1, pause: 5}]", "steps[0].pause"),
        ("steps: [{weight: 1, pause: 99999999999h}]", "one year"),
        (PLAN + PLAN, "duplicate key 'steps'"),
        (PLAN + "prometheus: http://example.com", "unknown field `prometheus`"),
        (PLAN + "interval: 1ms", "1s or more"),
        (PLAN + "maxSurge: -1", "a whole number such as 1"),
        (PLAN + "maxSurge: 1.5", "a whole number such as 1"),
        (PLAN + "maxSurge: [1]", "or 100% to keep the stable version"),
        (PLAN + "gates: [{name: a, query: up}]", "no threshold"),
        (PLAN + "gates: [{name: a, query: up, min: nan, max: 1}]", "between min and max"),
        (PLAN + "gates: [{name: a, query: '${name}', max: 1}]", "must be inside"),
        (PLAN + """gates: [{name: a, query: '"${x}"', max: 1}]""", "unknown placeholder"),
        (PLAN + "gates: [{max: 1}]", "either metric or query"),
        (PLAN + "gates: [{metric: latency, query: up, max: 1s}]", "either metric or query"),
        (PLAN + "gates: [{query: up, max: 1}]", "needs a name"),
        (PLAN + "gates: [{name: a, query: up, max: 1, window: 1m}]", "range in the query"),
        (PLAN + "gates: [{metric: errors, max: 1}]", "use error-rate or latency"),
        (PLAN + "gates: [{metric: [], max: 1}]", "use error-rate or latency"),
        (PLAN + "gates: [{metric: error-rate}]", "write 0.01 for 1%"),
        (PLAN + "gates: [{metric: error-rate, max: 5}]", "write 0.01 for 1%"),
        (PLAN + "gates: [{metric: error-rate, max: 0, min: 0}]", "set only max"),
        (PLAN + "gates: [{metric: error-rate, max: 0, percentile: 9}]", "only to the metric"),
        (PLAN + "gates: [{metric: latency}]", "positive duration"),
        (PLAN + "gates: [{metric: latency, max: 500}]", "such as 500ms"),
        (PLAN + "gates: [{metric: latency, max: {}}]", "such as 500ms"),
        (PLAN + "gates: [{metric: latency, max: 1s, percentile: 100}]", "such as 95"),
        (PLAN + "gates: [{metric: latency, max: 1s, window: 0s}]", "two scrape intervals"),
        (PLAN, "several canaries"),
        (PLAN + "canary: c7", "unknown canary 'c7' (use one of: c0, c1)"),
        (PLAN + "canary: c0", "use at most 80"),
    ],
)
def test_invalid_plan_changes_nothing(text, message):
    cluster = Simulation(service(canary=canaries(5, 20)))
    before = cluster.specs
    annotate(cluster, text)
    assert cluster.ready["reason"] == "InvalidSpec"
    assert message in cluster.ready["message"]
    assert cluster.specs == before


def test_external_weights_conflict_with_a_plan():
    cluster = start()
    annotate(cluster, "external", "ingressctl.dev/weights")
    assert "another controller" in cluster.ready["message"]


@pytest.mark.parametrize(
    "restart", [lambda c: edit_canary(c, **NEW_MODEL), lambda c: annotate(c, PLAN + "attempt: 2")]
)
def test_rollback_lasts_until_the_model_or_attempt_changes(restart):
    cluster, uris = start(), [{"uri": "gs://models/a"}]
    edit_canary(cluster, model=None, sklearn={}, storageUris=uris)
    store(cluster, phase="RolledBack", weight=0)
    edit_canary(cluster, model=None, sklearn={}, storageUris=uris, minReplicas=1)
    cluster.patch(admission.default(cluster.snapshot.get(cluster.ref), config={}, differs=bool))
    annotate(cluster, "steps: [{weight: 30}]")
    annotate(cluster, "true", "serving.kserve.io/stop")
    annotate(cluster, None, "serving.kserve.io/stop")
    assert (progress(cluster).phase, cluster.ready["status"]) == ("RolledBack", "True")
    annotate(cluster, PLAN)
    restart(cluster)
    assert (progress(cluster).phase, progress(cluster).weight) == ("Progressing", 10)


def test_editing_steps_keeps_the_position():
    cluster = start()
    store(cluster, step=2, weight=50)
    annotate(cluster, "steps: [{weight: 50}, {weight: 80}]")
    assert (progress(cluster).step, progress(cluster).weight) == (1, 50)
    store(cluster, phase="Succeeded", step=2, weight=80)
    annotate(cluster, PLAN)
    assert (progress(cluster).phase, progress(cluster).weight) == ("Progressing", 100)


def test_plan_may_stay_after_promotion():
    cluster = start()
    cluster.patch({"spec": {"canary": None}})
    assert (progress(cluster), cluster.ready["status"]) == (None, "True")


def test_knative_rolls_out_only_new_revisions():
    def shares():
        traffic = cluster.status["components"]["predictor"]["traffic"]
        return {int(item["revisionName"][-5:]): item["percent"] for item in traffic}

    cluster = Simulation(service("Knative"))
    cluster.patch({"spec": {"predictor": NEW_MODEL}})
    annotate(cluster, PLAN)
    assert (progress(cluster).phase, shares()) == ("Succeeded", {2: 100})
    cluster.patch({"spec": {"predictor": {"model": {"storageUri": "gs://models/3"}}}})
    assert shares() == {3: 10, 2: 90}
    store(cluster, step=3, weight=100)
    assert shares() == {3: 100}
    store(cluster, phase="RolledBack", weight=0)
    assert shares() == {3: 0, 2: 100}


def test_knative_plan_needs_managed_workloads():
    def warnings():
        (step,) = engine.run(cluster.snapshot, cluster.settings, now=NOW).steps
        return [findings.format_message(item) for item in step.findings if item.code == "IC7201"]

    cluster = Simulation(service("Knative"))
    annotate(cluster, PLAN)
    assert warnings() == []
    cluster.restart(write=frozenset({"routes"}))
    assert "in Knative mode" in warnings()[0]
    assert progress(cluster) is None


def test_the_stable_predictor_keeps_its_size_until_the_rollout_succeeds():
    def stable_replicas():
        ref = Ref("autoscaling", "HorizontalPodAutoscaler", "team-a", "iris-predictor")
        return cluster.specs[ref]["minReplicas"]

    cluster = start()
    cluster.patch({"spec": {"predictor": {"minReplicas": 10}}})
    store(cluster, step=3, weight=100)
    assert stable_replicas() == 10
    store(cluster, phase="Succeeded")
    assert stable_replicas() < 10
