"""Which labels and settings make a service cluster-local."""

from typing import Any

import pytest

from ingressctl.api.kserve.inferenceservices import (
    CLUSTER_LOCAL,
    KNATIVE_VISIBILITY,
    KSERVE_VISIBILITY,
)
from ingressctl.core.results.outcome import PrunePolicy
from ingressctl.core.source import cluster_local
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.specification import Cluster


@pytest.mark.parametrize(
    ("mode", "label", "private_under"),
    [
        ("Standard", "networking.kserve.io/visibility: cluster-local", ["better", "kserve"]),
        ("Standard", "networking.knative.dev/visibility: cluster-local", ["better"]),
        ("Standard", "networking.kserve.io/visibility: exposed", []),
        ("Standard", "networking.kserve.io/visibility: Cluster-Local", ["better"]),
        ("Standard", "networking.kserve.io/visiblity: private", ["better"]),
        ("Standard", "networking.kserve.io/visiblity: public", []),
        ("Standard", "networking.kserve.io.visibility: cluster-local", ["better"]),
        ("Standard", "networking.kserve.io/scope: cluster-local", ["better"]),
        ("Standard", "visibility: clusterlocal", ["better"]),
        ("Standard", "example.org/visibility: internal", []),
        ("Knative", "serving.knative.dev/visibility: cluster-local", ["better"]),
        ("Knative", "networking.knative.dev/visibility: cluster-local", ["better", "kserve"]),
        ("Knative", "networking.kserve.io/visibility: cluster-local", ["better"]),
        ("Knative", "team: cluster-local", []),
    ],
)
def test_kserve_reads_only_the_label_of_the_mode(mode, label, private_under):
    for compat in ("better", "kserve"):
        cluster = Cluster(f"metadata: {{labels: {{{label}}}}}", mode=mode, compat=compat)
        assert (cluster.list_hosts() == set()) == (compat in private_under)


@pytest.mark.parametrize(
    ("ingress", "cluster_domain"),
    [
        ({"disableIngressCreation": True}, "cluster.local"),
        ({"ingressDomain": "svc.cluster.local"}, "cluster.local"),
        ({"ingressDomain": "svc.cluster.local"}, "corp.lan"),
        ({"ingressDomain": "svc.corp.lan"}, "corp.lan"),
    ],
)
def test_the_configuration_can_make_every_service_private(ingress, cluster_domain):
    cluster = Cluster(ingress=ingress, cluster_domain=cluster_domain)
    assert cluster.list("VirtualService") == {}
    assert cluster.status["url"] == f"http://iris-predictor.demo.svc.{cluster_domain}"


@pytest.mark.parametrize("provider", ["istio", "gateway_api", "ingress", "contour", "envoy"])
def test_a_label_closes_the_hosts_of_a_running_service(provider):
    cluster = Cluster(provider=provider)
    assert cluster.list_hosts() == {"iris-demo.example.com", "iris-predictor-demo.example.com"}
    cluster.edit("metadata: {labels: {networking.kserve.io/visibility: cluster-local}}")
    assert cluster.list_hosts() == set()


@pytest.mark.parametrize(
    ("label", "expected"), [(KNATIVE_VISIBILITY, CLUSTER_LOCAL), (KSERVE_VISIBILITY, None)]
)
def test_beside_kserve_only_the_label_of_knative_reaches_the_workload(label, expected):
    manifest = f"metadata: {{labels: {{{label}: cluster-local}}}}"
    cluster = Cluster(manifest, mode="Knative", beside_kserve=True, write=frozenset({"routes"}))
    labels = cluster.get("Service", "iris-predictor")["metadata"]["labels"]
    assert labels.get(KNATIVE_VISIBILITY) == expected


@pytest.mark.parametrize(
    ("label", "compat", "private"),
    [
        (KNATIVE_VISIBILITY, "better", True),
        (KSERVE_VISIBILITY, "better", True),
        (KNATIVE_VISIBILITY, "kserve", True),
        (KSERVE_VISIBILITY, "kserve", False),
        ("stage", "better", False),
    ],
)
def test_knative_service_gets_the_knative_visibility_label(
    label: str, compat: str, private: bool
) -> None:
    """Without that label, Knative gives each of its Services a public host."""
    service = builders.service(
        {"predictor": {"model": builders.model()}}, labels={label: CLUSTER_LOCAL}
    )
    runtime = builders.runtime("rt", builders.SKLEARN)
    chosen = builders.settings(compat)
    scaling = builders.configmap("config-autoscaler", "knative-serving", {})
    outcome = builders.reconcile(service, runtime, scaling, mode="Knative", chosen=chosen)
    child = builders.child(outcome, "serving.knative.dev/Service", "iris-predictor")
    assert (child["metadata"]["labels"].get(KNATIVE_VISIBILITY) == CLUSTER_LOCAL) is private


@pytest.mark.parametrize("label", [KNATIVE_VISIBILITY, KSERVE_VISIBILITY])
@pytest.mark.parametrize(("compat", "hidden"), [("better", True), ("kserve", False)])
@pytest.mark.parametrize("broken", [{"predictor": 7}, {"predictor": {"minReplicas": 2**31}}])
def test_invalid_private_service_loses_its_public_routes(
    label: str, compat: str, hidden: bool, broken: dict[str, Any]
) -> None:
    service = builders.service(broken, labels={label: CLUSTER_LOCAL})
    outcome = builders.step(service, chosen=builders.settings(compat)).outcome
    assert outcome.keep == PrunePolicy(everything=True, remove_public=hidden)


@pytest.mark.parametrize("metadata", [None, {"labels": ["x"]}, {"labels": {}}])
def test_malformed_labels_do_not_mark_an_object_private(metadata: object) -> None:
    assert not cluster_local.is_marked_private({"metadata": metadata})
