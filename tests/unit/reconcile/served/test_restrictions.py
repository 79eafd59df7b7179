"""Each entry of `RESTRICTIONS` has a situation whose result is wrong without it."""

import dataclasses

import pytest

from ingressctl.api.refs import Ref, ref_of
from ingressctl.core.status import conditions
from ingressctl.reconcile.served import (
    access,
    decision,
    domains,
    forwarding,
    gateway_protections,
    gateways,
    ingress_protections,
    model_host,
    tenancy,
    visibility,
)
from tests.access import builders
from tests.properties.exposure_cluster import HOP, Cluster

HOST, PREDICTOR_HOST = "iris-team-a.example.com", "iris-predictor-team-a.example.com"
OPEN = builders.service(annotations={})


def start_unready(monkeypatch, **ingress):
    """Return a cluster in which Envoy keeps the routes of a service that lost its pods."""
    cluster = Cluster("envoy", monkeypatch, **ingress)
    cluster.apply(OPEN)
    cluster.settings = dataclasses.replace(cluster.settings, assume="observed")
    deployment = cluster.snapshot.get(Ref("apps", "Deployment", "team-a", "iris-predictor"))
    status = {"conditions": [{"type": "Available", "status": "False"}]}
    cluster.apply({**deployment, "status": status})
    assert conditions.get_status(cluster.snapshot.get(ref_of(OPEN))["status"], "Ready") != "True"
    assert list_open_hosts(cluster) >= {HOST, PREDICTOR_HOST}
    return cluster


def list_open_hosts(cluster):
    return set().union(*cluster.find_reached().values())


def make_a_failing_service_private(monkeypatch):
    cluster = start_unready(monkeypatch)
    cluster.crashed.add(ref_of(OPEN))
    labels = {"networking.kserve.io/visibility": "cluster-local"}
    cluster.apply(builders.service(annotations={}, labels=labels))
    return list_open_hosts(cluster)


def deny_a_host_of_an_unready_service(monkeypatch):
    cluster = start_unready(monkeypatch)
    cluster.switch("envoy", tenants=[{"namespaces": ["*"], "hostSuffixes": [PREDICTOR_HOST]}])
    return list_open_hosts(cluster)


def remove_a_domain_of_an_unready_service(monkeypatch):
    cluster = start_unready(monkeypatch, additionalIngressDomains=["example.org"])
    cluster.switch("envoy", additionalIngressDomains=[])
    return list_open_hosts(cluster)


def protect_an_unready_service(monkeypatch):
    cluster = start_unready(monkeypatch)
    cluster.apply(builders.service())
    return list_open_hosts(cluster)


def select_a_gateway_that_envoy_lacks(monkeypatch):
    cluster = start_unready(monkeypatch)
    cluster.apply(
        builders.service(annotations={"serving.kserve.io/ingress-gateways": "edge/staff"})
    )
    return list_open_hosts(cluster)


def name_a_model_of_an_unready_service(monkeypatch):
    cluster = start_unready(monkeypatch, modelHost="models.example.com")
    cluster.apply(builders.service(annotations={"ingressctl.dev/models": "small"}))
    groups = (group for route in cluster.list_routes() for group in route.groups)
    return {name for group in groups if group.dispatch for name in group.dispatch.names}


def protect_a_service_behind_istio(monkeypatch):
    cluster = Cluster("istio", monkeypatch, secondHop=HOP)
    cluster.apply(builders.service())
    assert cluster.find_reached(has_key=True)
    return list_open_hosts(cluster)


def ask_istio_for_a_password_of_nginx(monkeypatch):
    cluster = Cluster("istio", monkeypatch)
    cluster.apply(builders.service(annotations={"nginx.ingress.kubernetes.io/auth-type": "basic"}))
    return list_open_hosts(cluster)


def leave_a_gateway_that_has_a_policy(monkeypatch):
    cluster = Cluster("gateway_api", monkeypatch)
    spec = {"targetRefs": [{"kind": "HTTPRoute", "name": "iris"}], "basicAuth": {}}
    metadata = {"name": "login", "namespace": "team-a"}
    kind = {"apiVersion": "gateway.envoyproxy.io/v1alpha1", "kind": "SecurityPolicy"}
    cluster.apply(OPEN, {**kind, "metadata": metadata, "spec": spec})
    cluster.switch("istio")
    return {obj["kind"] for obj in cluster.snapshot} & {"HTTPRoute", "VirtualService"}


SITUATIONS = {
    gateway_protections.restrict: (leave_a_gateway_that_has_a_policy, {"HTTPRoute"}),
    visibility.restrict: (make_a_failing_service_private, set()),
    tenancy.restrict: (deny_a_host_of_an_unready_service, {PREDICTOR_HOST}),
    domains.restrict: (remove_a_domain_of_an_unready_service, {HOST, PREDICTOR_HOST}),
    access.restrict: (protect_an_unready_service, set()),
    gateways.restrict: (select_a_gateway_that_envoy_lacks, set()),
    ingress_protections.restrict: (ask_istio_for_a_password_of_nginx, set()),
    model_host.restrict: (name_a_model_of_an_unready_service, {"small"}),
    forwarding.restrict: (protect_a_service_behind_istio, set()),
}


@pytest.mark.parametrize("restrict", decision.RESTRICTIONS, ids=lambda item: item.__module__)
def test_a_restriction_is_needed(restrict, monkeypatch):
    run, expected = SITUATIONS[restrict]
    assert run(monkeypatch) == expected
    others = tuple(item for item in decision.RESTRICTIONS if item is not restrict)
    monkeypatch.setattr(decision, "RESTRICTIONS", others)
    assert run(monkeypatch) != expected


def test_every_situation_has_its_restriction():
    assert set(SITUATIONS) == set(decision.RESTRICTIONS)
