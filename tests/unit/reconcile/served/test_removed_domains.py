"""A removed additional domain leaves the routes of an owner that is not ready."""

import pytest

from ingressctl.core.drift import managed_fields
from ingressctl.reconcile.served import domains
from tests.unit.plan.simulate.simulation import Simulation, service
from tests.unit.sources.kserve.inferencegraph.builders import graph

DOMAINS = ["old.example.org", "example.org"]
PROVIDERS = ("gateway_api", "istio", "envoy", "traefik", "openshift")
DOWN = {"conditions": [{"type": kind, "status": "False"} for kind in ("Available", "Ready")]}


def break_workloads(cluster):
    for ref in cluster.specs:
        if ref.group in ("apps", "serving.knative.dev"):
            cluster.patch({"status": DOWN}, ref)
    assert cluster.ready["status"] == "False"


@pytest.mark.parametrize(
    ("obj", "prefix", "provider"),
    [
        *((service(), "iris-team-a.", name) for name in PROVIDERS),
        *((service("Knative"), "iris.team-a.", name) for name in PROVIDERS[:3]),
        *((graph(), "pipe-team-a.", name) for name in (*PROVIDERS, "ingress")),
    ],
)
def test_only_the_removed_domain_is_dropped(obj, prefix, provider):
    cluster = Simulation(obj, provider, additionalIngressDomains=DOMAINS)
    break_workloads(cluster)
    assert cluster.mentions(prefix + "old.example.org")
    cluster.configure(additionalIngressDomains=DOMAINS[1:])
    assert not cluster.mentions("old.example.org")
    assert cluster.mentions(prefix + "example.org")
    assert cluster.mentions(prefix + "example.com")


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_invalid_service_ends_up_with_the_routes_of_its_last_good_spec(mode):
    cluster = Simulation(service(mode), additionalIngressDomains=DOMAINS)
    cluster.patch({"spec": {"predictor": {"name": "v2", "minReplicas": -1}}})
    cluster.configure()
    assert cluster.specs == Simulation(service(mode)).specs


@pytest.mark.parametrize("provider", PROVIDERS)
def test_primary_host_stays_when_the_ingress_domain_changes(provider):
    path = {"pathTemplate": "/{{ .Namespace }}/{{ .Name }}"}
    cluster = Simulation(service(), provider, **path)
    break_workloads(cluster)
    cluster.configure(ingressDomain="example.net", **path)
    assert cluster.mentions("iris-team-a.example.com")


def test_a_rewritten_route_keeps_only_the_labels_that_ingressctl_applied():
    entry = {
        "manager": managed_fields.get_manager_name("InferenceService"),
        "operation": "Apply",
        "fieldsV1": {"f:metadata": {"f:labels": {"f:own": {}}}},
    }
    metadata = {"name": "iris", "labels": {"own": "a", "foreign": "b"}, "managedFields": [entry]}
    route = {
        "apiVersion": "gateway.networking.k8s.io/v1",
        "kind": "HTTPRoute",
        "metadata": metadata,
    }
    assert domains.build_apply_body(route, {})["metadata"]["labels"] == {"own": "a"}
