"""Beside KServe, a history loses no request but those that KServe's own writes lose."""

import copy
from dataclasses import replace

import pytest

from ingressctl.cluster.controller.reconcile_loop import ControllerOptions
from tests import tiers
from tests.simulator.kserve.cluster import KServeCluster
from tests.simulator.kserve.history import KServeHistory, KServeRun
from tests.simulator.manifests import GRAPH, PREREQUISITES, SERVICE, Desired
from tests.simulator.steps import Step

STANDARD = Desired("Standard", "Standard", has_tags=True)
KNATIVE = Desired("Knative", "Knative", has_tags=True)
CANARY_AT_0, CANARY_AT_10, SLOW_CANARY_AT_90 = (Step("canary", number) for number in (30, 0, 3))
SLOW = 2
"""The number of a step whose new pods take 20 s to start."""
UNDONE_PROMOTION = (Step("model", SLOW), CANARY_AT_10, Step("promote-with-name"), Step("revert"))

TRANSITIONS = {
    "a promotion by name can be undone": (STANDARD, *UNDONE_PROMOTION),
    "also behind a transformer": (STANDARD, Step("transformer"), *UNDONE_PROMOTION),
    "also behind a graph": (STANDARD, Step("graph"), *UNDONE_PROMOTION),
    "a canary's old model does not get the new weight": (STANDARD, CANARY_AT_0, SLOW_CANARY_AT_90),
    "a mapped domain waits for a transformer": (
        STANDARD,
        Step("mapping"),
        Step("transformer", SLOW),
    ),
    "the tag prev outlives a revert": (KNATIVE, Step("model", SLOW), CANARY_AT_10, Step("revert")),
}


@pytest.mark.parametrize("gateway", tiers.sample(("gateway_api", "istio", "envoy")))
@pytest.mark.parametrize("name", tiers.sample(TRANSITIONS, 2))
def test_a_transition_keeps_the_invariants(name, gateway):
    first, *steps = TRANSITIONS[name]
    KServeHistory(gateway, first, tuple(steps), seed=1).check()


@pytest.mark.parametrize("seed", tiers.sample(range(4)))
def test_a_history_keeps_the_invariants(seed):
    KServeHistory.draw(seed).check()


@pytest.mark.parametrize("first", tiers.sample((STANDARD, KNATIVE)))
def test_a_router_follows_a_transformer(first):
    with KServeCluster("istio") as cluster:
        run = KServeRun(cluster, replace(first, graph_timeout=1))
        (router,) = (
            write.ref
            for write in cluster.kserve.writes
            if write.ref.name == GRAPH.name and "template" in cluster.api.objects[write.ref]["spec"]
        )
        for entry in ("transformer", "predictor", "transformer"):
            run.take(Step("transformer", SLOW))
            assert f"//m-{entry}." in str(cluster.api.objects[router]["spec"])


@pytest.mark.parametrize("gateway", ["gateway_api", "istio"])
def test_a_new_service_costs_two_status_updates(gateway):
    with KServeCluster(gateway) as cluster:
        KServeRun(cluster, STANDARD)
    assert len([write for write in cluster.api.writes if write.ref == SERVICE]) == 2


def test_a_weight_alone_does_not_wait_for_kserve():
    with KServeCluster("envoy") as cluster:
        run = KServeRun(cluster, STANDARD)
        for step in (CANARY_AT_10, Step("weight", 1, pause=1)):
            run.take(step)
        assert run.invariants.count_shares(STANDARD.list_calls()[0])["v2"] == pytest.approx(50)


def test_weights_rise_although_kserve_renders_other_pods():
    """Another release of KServe, or a mutating webhook, may never match the predicted template."""
    with KServeCluster("istio") as cluster:
        put = cluster.api.put

        def put_mutated(obj, *args):
            if obj["kind"] == "Deployment":
                obj = copy.deepcopy(obj)
                obj["spec"]["template"]["spec"]["containers"][0]["image"] = "mirror/model:1"
            put(obj, *args)

        cluster.api.put = put_mutated
        run = KServeRun(cluster, STANDARD)
        for step in (CANARY_AT_0, SLOW_CANARY_AT_90):
            run.take(step)
        assert run.invariants.count_shares(STANDARD.list_calls()[0])["v3"] == pytest.approx(90)


def test_a_dry_run_logs_its_writes_once(caplog):
    caplog.set_level("INFO", "ingressctl")
    cluster = KServeCluster("gateway_api")
    cluster.installation = replace(cluster.installation, options=ControllerOptions(dry_run=True))
    with cluster:
        cluster.apply(*PREREQUISITES, STANDARD.build()[SERVICE])
        cluster.run(20)
        cluster.crash()
        caplog.clear()
        cluster.start()
        cluster.run(60)
    assert [record.message for record in caplog.records].count("would write") == 1
