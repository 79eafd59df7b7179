"""Private explainers at every provider, and private tags whose placeholders Knative creates."""

import pytest

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve.inferenceservices import KNATIVE_VISIBILITY
from ingressctl.api.refs import Ref, labels_of
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import private_tags
from ingressctl.sources.knative.common import private_rules
from tests.unit.specification import Cluster

EXPLAIN = "/v1/models/iris:explain"
PRIVATE = f"{{labels: {{{KNATIVE_VISIBILITY}: cluster-local}}}}"
PAUSED = "metadata: {annotations: {ingressctl.dev/paused: 'true'}}\n"


@pytest.mark.parametrize("state", ["", PAUSED], ids=["running", "paused"])
@pytest.mark.parametrize("provider", ["istio", "gateway_api", "ingress", "contour", "envoy"])
def test_a_private_explainer_leaves_the_other_hosts_public(provider, state):
    cluster = Cluster("spec: {explainer: {}}", provider=provider)
    url = f"http://iris-demo.example.com{EXPLAIN}"
    assert list(cluster.get_weights(url)) == ["iris-explainer:80"]

    cluster.edit(f"{state}spec: {{explainer: {PRIVATE}}}")
    assert cluster.list_hosts() == {"iris-demo.example.com", "iris-predictor-demo.example.com"}
    assert list(cluster.get_weights(url)) == ["iris-predictor:80"]


def test_the_status_has_the_in_cluster_url_of_a_private_explainer():
    status = Cluster(f"spec: {{explainer: {PRIVATE}}}").status
    assert status["url"] == "http://iris-demo.example.com"
    assert (
        status["components"]["explainer"]["url"] == "http://iris-explainer.demo.svc.cluster.local"
    )


TAG = Ref("", "Service", "demo", "latest-iris-predictor")
TAGGED = "metadata: {annotations: {serving.kserve.io/enable-tag-routing: 'true'}}"
ROUTE_LABELS = {"serving.knative.dev/route": "iris-predictor"}


def build_placeholder(uid, **labels):
    metadata = {"name": TAG.name, "namespace": "demo", "uid": uid, "labels": ROUTE_LABELS | labels}
    return {"apiVersion": "v1", "kind": "Service", "metadata": metadata}


def start_with_private_tag():
    cluster = Cluster(TAGGED, mode="Knative")
    service = cluster.get("Service", "iris-predictor")
    traffic = [{"tag": "latest", "latestRevision": True, "percent": 100}]
    reported = apply_merge_patch(service, {"status": {"traffic": traffic}})
    cluster.store(reported, build_placeholder("first", **{KNATIVE_VISIBILITY: "cluster-local"}))
    assert private_tags.read({"status": cluster.status}) == {TAG.name: "first"}
    return cluster


def test_a_recreated_placeholder_is_private_at_once_and_gets_its_label_back():
    cluster, successor = start_with_private_tag(), build_placeholder("second")
    labels = ROUTE_LABELS | {"serving.kserve.io/inferenceservice": "iris"}
    ingress = {
        "apiVersion": "networking.internal.knative.dev/v1alpha1",
        "kind": "Ingress",
        "metadata": {"name": "iris-predictor", "namespace": "demo", "labels": labels},
    }
    reader = Reader(cluster.snapshot.overlay([successor]), cluster.settings, providers={})
    assert private_rules.is_placeholder_private(ingress, TAG.name, reader)

    cluster.store(successor)
    assert labels_of(cluster.snapshot.get(TAG))[KNATIVE_VISIBILITY] == "cluster-local"
    assert private_tags.read({"status": cluster.status}) == {TAG.name: "second"}


def test_removing_the_label_publishes_the_tag():
    cluster = start_with_private_tag().store(build_placeholder("first"))
    assert KNATIVE_VISIBILITY not in labels_of(cluster.snapshot.get(TAG))
    assert private_tags.read({"status": cluster.status}) == {}
