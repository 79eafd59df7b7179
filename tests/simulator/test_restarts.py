"""Which edits replace pods, and which defaults the new pods get."""

from dataclasses import replace

import pytest

from ingressctl.api.kserve.inferenceservices import TAG_ANNOTATION, TLS_ANNOTATION
from ingressctl.api.model_host import MODELS
from ingressctl.api.refs import Ref, ref_of
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.sources.kserve.common import template_metadata
from ingressctl.sources.kserve.inferencegraph import standard_workload
from ingressctl.sources.kserve.inferenceservice.workloads.timeouts import grace_periods
from ingressctl.sources.kserve.inferenceservice.workloads.timeouts.grace_periods import FIELD
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.manifests import GRAPH, PREREQUISITES, SERVICE, Desired, Model

STANDARD, KNATIVE = Desired("Standard", "Standard"), Desired("Knative", "Knative")
UPDATED = replace(STANDARD, stable=Model("v2"))
PREDICTOR = Ref(*DEPLOYMENT, SERVICE.namespace, "m-predictor")
DELAY, OWN_HOOK = {"sleep": {"seconds": 5}}, {"exec": {"command": ["drain"]}}
ROUTE_ANNOTATIONS = {
    TAG_ANNOTATION: "true",
    TLS_ANNOTATION: "certificate",
    "nginx.ingress.kubernetes.io/proxy-body-size": "8m",
    "cert-manager.io/cluster-issuer": "internal",
}
in_both_modes = pytest.mark.parametrize("desired", [STANDARD, KNATIVE], ids=["Standard", "Knative"])


@pytest.fixture
def cluster():
    with Cluster(installations.ISTIO) as cluster:
        cluster.apply(*PREREQUISITES)
        yield cluster


def deploy(cluster, desired, annotations=(), hook=None, **predictor):
    """Apply the manifests, and return every pod template."""
    manifests = desired.build()
    spec = manifests[SERVICE]["spec"]["predictor"]
    spec |= predictor
    if hook:
        spec["model"]["lifecycle"] = {"preStop": hook}
    for manifest in filter(None, (manifests[SERVICE], manifests[GRAPH])):
        manifest["metadata"]["annotations"].update(annotations)
        cluster.apply(manifest)
    cluster.settle()
    return {ref_of(obj): obj["spec"]["template"] for obj in cluster.api.list_kind(DEPLOYMENT)}


def get_shutdown(templates):
    pod = templates[PREDICTOR]["spec"]
    return pod["containers"][0].get("lifecycle", {}).get("preStop"), pod.get(FIELD)


@in_both_modes
def test_route_annotations_replace_no_pod_but_others_do(cluster, desired):
    desired = replace(desired, graph_timeout=1)
    untagged = deploy(cluster, desired)
    before = deploy(cluster, desired, {TAG_ANNOTATION: "true"})
    changed = [ref.name for ref in before if before[ref] != untagged.get(ref)]
    assert [name.partition("-")[0] for name in changed] == [GRAPH.name]  # it forwards the header
    assert deploy(cluster, desired, ROUTE_ANNOTATIONS) == before
    for call in replace(desired, has_tags=True).list_calls():
        assert {answer.status for answer in cluster.network.send(call.host)} == {200}
    assert deploy(cluster, desired, {"prometheus.io/scrape": "true"}) != before


@in_both_modes
def test_the_pods_of_an_earlier_release_stay(cluster, desired, monkeypatch):
    moved = replace(desired, stable=Model("v1", port=9000))  # its template gets a port name
    with monkeypatch.context() as earlier:
        earlier.setattr(template_metadata, "is_route_annotation", lambda _: False)
        earlier.setattr(grace_periods, "add_defaults", lambda body, *_, **__: body)
        deploy(cluster, desired, ROUTE_ANNOTATIONS)
        before = deploy(cluster, moved, ROUTE_ANNOTATIONS)
    writes = len(cluster.api.writes)
    cluster.crash()
    cluster.run(1)
    cluster.start()
    cluster.settle()
    assert cluster.api.writes[writes:] == []
    assert deploy(cluster, moved) == before


@pytest.mark.parametrize(
    ("fields", "expected"),
    [
        ({}, (DELAY, 65)),
        ({"timeout": 300}, (DELAY, 305)),
        ({"timeout": 0}, (DELAY, 605)),
        ({"annotations": {MODELS: "chat"}}, (DELAY, 605)),
        ({"annotations": {MODELS: "chat"}, "timeout": 30}, (DELAY, 605)),
        ({"hook": OWN_HOOK}, (OWN_HOOK, 70)),
        ({FIELD: 20}, (DELAY, 20)),
        ({FIELD: 3}, (None, 3)),
    ],
)
def test_a_new_pod_gets_the_delay_and_the_period_that_it_lacks(cluster, fields, expected):
    assert get_shutdown(deploy(cluster, STANDARD, **fields)) == expected


def test_the_predictor_outlives_the_requests_of_its_transformer(cluster):
    manifest = replace(STANDARD, transformer="t1").build()[SERVICE]
    manifest["spec"]["transformer"]["timeout"] = 300
    cluster.apply(manifest)
    cluster.settle()
    assert cluster.api.objects[PREDICTOR]["spec"]["template"]["spec"][FIELD] == 305


def test_a_router_outlives_its_last_request_from_its_next_rollout(cluster, monkeypatch):
    router, graph = Ref(*DEPLOYMENT, *GRAPH[2:]), replace(STANDARD, graph_timeout=100)
    with monkeypatch.context() as earlier:
        earlier.setattr(standard_workload, "_extend_grace_period", lambda _, body: body)
        before = deploy(cluster, graph)
    assert deploy(cluster, graph, {TAG_ANNOTATION: "false"}) == before
    assert deploy(cluster, graph, {"prometheus.io/scrape": "true"})[router]["spec"][FIELD] == 130


def test_new_defaults_wait_for_the_next_rollout(cluster):
    before = deploy(cluster, STANDARD, **{FIELD: 3})
    assert deploy(cluster, STANDARD, timeout=300) == before
    assert get_shutdown(deploy(cluster, UPDATED, timeout=300)) == (DELAY, 305)


@pytest.mark.parametrize(
    ("manager", "expected"), [("ingressctl-inferenceservice", DELAY), ("kubectl-patch", None)]
)
def test_the_delay_replaces_only_a_hook_that_came_from_the_spec(manager, expected):
    """An apply leaves another manager's hook in place, and a hook may have only one handler."""

    def build(**container):
        return {"spec": {"template": {"spec": {"containers": [{"name": "main", **container}]}}}}

    owned = {'k:{"name":"main"}': {"f:lifecycle": {"f:preStop": {"f:exec": {}}}}}
    fields = {"f:spec": {"f:template": {"f:spec": {"f:containers": owned}}}}
    stored = build(lifecycle={"preStop": OWN_HOOK})
    stored["metadata"] = {"managedFields": [{"manager": manager, "fieldsV1": fields}]}
    updated = grace_periods.add_defaults(build(), stored, 60, can_sleep=True)
    assert get_shutdown({PREDICTOR: updated["spec"]["template"]})[0] == expected


def test_an_old_cluster_gets_only_the_period():
    with Cluster(replace(installations.ISTIO, changes={"has_sleep_hooks": False})) as cluster:
        cluster.apply(*PREREQUISITES)
        assert get_shutdown(deploy(cluster, STANDARD)) == (None, 60)
