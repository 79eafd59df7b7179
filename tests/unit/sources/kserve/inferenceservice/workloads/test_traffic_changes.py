"""Which workloads keep their traffic, and how much, while a service changes."""

import json

import pytest

from ingressctl.api.knative import keys
from ingressctl.api.refs import owner_of
from ingressctl.sources.kserve.inferenceservice import reconcile as kserve
from tests.kingress import builders as kingresses
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.inferenceservice.builders import AVAILABLE, owned, reconcile, service
from tests.unit.sources.kserve.inferenceservice.in_cluster_simulation import InCluster

PREDICTOR = {"containers": [{"name": "kserve-container", "image": "model:1"}]}


def list_running(name):
    return [owned("Deployment", name, AVAILABLE), owned("Service", name)]


def with_canary_status(obj, percent):
    canary = {"name": "blue", "ready": True, "trafficPercent": percent}
    return {**obj, "status": {"canaryStatuses": [canary]}}


def get_canary_percent(outcome):
    [status] = outcome.status["canaryStatuses"]
    return status["trafficPercent"]


def test_the_stable_predictor_keeps_its_replicas_beside_a_canary():
    assert InCluster("istio", predictor=PREDICTOR | {"minReplicas": 4}).replicas == 4


def remove_canary(percent, status=(), **container):
    """Reconcile a predictor without pods, and a removed canary with these changes to its model."""
    model = {"containers": [PREDICTOR["containers"][0] | container], "nodeSelector": {"a": "b"}}
    built = reconcile(service({"predictor": model | {"name": "blue"}}))
    canary = builders.child(built, "apps/Deployment", "iris-blue-predictor")
    return reconcile(
        with_canary_status(service({"predictor": PREDICTOR}), percent),
        {**canary, "status": AVAILABLE | dict(status)},
        owned("Service", "iris-blue-predictor"),
    )


@pytest.mark.parametrize(("stored", "expected"), [(20, 20), (-5, 0)])
def test_a_promoted_canary_keeps_its_share_until_the_predictor_has_pods(stored, expected):
    outcome = remove_canary(stored)
    assert "iris-blue-predictor" in outcome.serving
    assert get_canary_percent(outcome) == expected


@pytest.mark.parametrize(
    "difference",
    [
        {"image": "model:2"},
        {"args": ["--quantize"]},
        {"env": [{"name": "STORAGE_URI", "value": "gs://models/2"}]},
        {"status": {"replicas": 2, "updatedReplicas": 1}},
    ],
)
def test_a_removed_canary_that_runs_another_model_loses_its_share_at_once(difference):
    outcome = remove_canary(20, **difference)
    assert (outcome.serving, get_canary_percent(outcome)) == ((), 0)


@pytest.mark.parametrize(("pods", "is_former_serving"), [(1, True), (4, False)])
def test_a_promoted_canary_takes_over_once_it_has_all_its_pods(pods, is_former_serving):
    spec = {"predictor": PREDICTOR | {"name": "blue", "minReplicas": 4}}
    obj = with_canary_status(service(spec), 20)
    desired = builders.child(reconcile(obj), "apps/Deployment", "iris-blue-predictor")
    counts = dict.fromkeys(("replicas", "updatedReplicas", "availableReplicas"), pods)
    promoted = {**desired, "status": AVAILABLE | counts}
    outcome = reconcile(obj, promoted, *list_running("iris-predictor"))
    assert ("iris-predictor" in outcome.serving) == is_former_serving


def test_the_old_pods_of_a_canary_that_no_route_names_get_no_traffic():
    ready = builders.settings(assume="ready")
    routes = builders.step(service({"predictor": PREDICTOR}), chosen=ready).output.objects
    canary = {"trafficPercent": 30, "predictor": PREDICTOR | {"name": "blue"}}
    obj = service({"predictor": PREDICTOR, "canary": [canary]})
    template = {"spec": {"containers": [{"name": "kserve-container", "image": "model:0"}]}}
    outdated = owned("Deployment", "iris-blue-predictor", AVAILABLE, spec={"template": template})
    reader = builders.reads([builders.config("Standard"), obj, *routes, outdated])
    reader.snapshot.is_live = True  # a simulation shows only the final weight
    assert get_canary_percent(kserve.reconcile(obj, reader=reader, now=builders.NOW)) == 0


@pytest.mark.parametrize(("step", "is_kept"), [("transformer", True), ("predictor", False)])
def test_a_removed_transformer_stays_while_a_graph_still_calls_it(step, is_kept):
    transformer = list_running("iris-transformer")
    for obj in transformer:
        obj["metadata"]["labels"]["component"] = "transformer"
    graph = {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "InferenceGraph",
        "metadata": {"name": "pipe", "namespace": "team-a", "uid": "graph"},
        "spec": {"nodes": {"root": {"routerType": "Sequence", "steps": [{"serviceName": "iris"}]}}},
    }
    steps = [{"serviceUrl": f"http://iris-{step}.team-a.svc.cluster.local"}]
    document = json.dumps({"nodes": {"root": {"routerType": "Sequence", "steps": steps}}})
    resolved = builders.configmap("pipe-graph", "team-a", {"graph.json": document})
    resolved["metadata"]["ownerReferences"] = [owner_of(graph).reference()]
    outcome = reconcile(service({"predictor": PREDICTOR}), *transformer, graph, resolved)
    assert ("iris-transformer" in outcome.serving) == is_kept


@pytest.mark.parametrize(
    ("generation", "backend", "is_kept"),
    [(1, "iris-predictor", False), (2, "iris-predictor", True), (1, "iris-blue-predictor", True)],
)
def test_an_unready_mapping_keeps_a_removed_canary_only_if_it_may_lead_there(
    generation, backend, is_kept
):
    """A KIngress that was restored without its DomainMapping never becomes Ready."""
    canary = list_running("iris-blue-predictor")
    for obj in canary:
        obj["metadata"]["labels"]["component"] = "predictor"
    rule = kingresses.rule("shop.test", splits=[kingresses.split(backend)])
    mapping = kingresses.kingress("shop.test", rule)
    mapping["metadata"] |= {
        "namespace": "team-a",
        "generation": generation,
        "labels": {keys.DOMAIN_MAPPING_NAMESPACE: "team-a"},
    }
    status = {"canaryStatuses": [{"name": "blue", "ready": False, "trafficPercent": 0}]}
    outcome = reconcile({**service({"predictor": PREDICTOR}), "status": status}, *canary, mapping)
    assert ("iris-blue-predictor" in outcome.serving) == is_kept
