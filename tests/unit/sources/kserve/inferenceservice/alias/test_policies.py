"""Which policies and gateways keep an alias from the cluster-local gateway."""

import pytest

from tests.unit.plan.simulate.simulation import MODEL, canaries
from tests.unit.sources.kserve.inferencegraph.builders import config
from tests.unit.sources.kserve.inferenceservice.alias.builders import (
    ALIAS,
    ANY_NAMESPACE,
    OWN_PODS,
    ROUTE,
    SIDECARS,
    STRICT,
    WAYPOINT,
    api_gateway,
    build,
    gateway_service,
    istio_policy,
    network_policy,
    transformer,
)
from tests.unit.sources.kserve.inferenceservice.in_cluster_simulation import GATEWAY, InCluster

PEERS = "PeerAuthentication"
PERMISSIVE = {"mtls": {"mode": "PERMISSIVE"}}
FROM_TEAM = {"from": [{"source": {"namespaces": ["team-a"]}}]}


def to(**operation):
    return {"to": [{"operation": operation}]}


def deny(rule, namespace="ingressctl", **spec):
    return istio_policy(namespace=namespace, action="DENY", rules=[rule], **spec)


def allow(rule, namespace="ingressctl", **spec):
    return named("allow", istio_policy(namespace=namespace, rules=[rule], **spec))


def require_token(namespace, **spec):
    rules = [{"issuer": "https://id.example.com", "presence": "REQUIRED"}]
    return istio_policy("RequestAuthentication", namespace, jwtRules=rules, **spec)


def named(name, obj, **metadata):
    return {**obj, "metadata": {**obj["metadata"], "name": name, **metadata}}


def target(kind, name):
    return {"targetRefs": [{"kind": kind, "name": name}]}


def istiod(namespace):
    return named("istiod", build("Service", "", namespace), labels={"app": "istiod"})


def is_split(*objects, labels=None, provider="istio"):
    cluster = InCluster(provider, canary=None)
    cluster.label_namespace(labels or {})
    for obj in (gateway_service(), *objects):
        cluster.add(obj)
    cluster.patch({"spec": {"canary": canaries(20)}})
    return ALIAS in cluster.specs


@pytest.mark.parametrize(
    ("policies", "expected"),
    [
        ([deny(to(hosts=["shop.example.org"], paths=["/admin*"]))], True),
        ([deny(to(hosts=["*.example.com"]) | FROM_TEAM)], True),
        ([deny(to(ports=["8080", "8443"]))], True),
        ([deny(to(notPorts=["8081"]))], True),
        ([deny({}, selector={"matchLabels": {"app": "other"}})], True),
        ([deny({}, **target("Gateway", "public"))], True),
        ([deny(to(hosts=["*.svc.cluster.local"]))], False),
        ([deny(to(notHosts=["shop.example.org"]))], False),
        ([deny(to(ports=["8081"], methods=["POST"]))], False),
        ([deny(FROM_TEAM)], False),
        ([require_token("ingressctl")], False),
        ([require_token("ingressctl", **target("Gateway", "public"))], True),
        ([deny({}, "istio-system", **target("GatewayClass", "istio"))], False),
        ([allow(to(hosts=["shop.example.org"]))], False),
        ([allow(to(ports=["8081"])), istio_policy(namespace="ingressctl")], True),
    ],
)
def test_a_policy_at_the_gateway_counts_if_it_may_deny_the_calls(policies, expected):
    assert is_split(*policies) == expected


@pytest.mark.parametrize(
    ("labels", "objects", "expected"),
    [
        (SIDECARS, [deny(to(paths=["/admin"]), "team-a")], True),
        (SIDECARS, [deny(to(hosts=["iris-predictor*"]), "team-a")], False),
        (SIDECARS, [deny(FROM_TEAM, "team-a")], False),
        (SIDECARS, [require_token("team-a")], True),
        (WAYPOINT, [require_token("team-a", **target("Gateway", "waypoint"))], False),
        (SIDECARS, [deny({}, "team-a", **target("Service", "database"))], True),
        (SIDECARS, [istio_policy(), allow({}, "team-a")], True),
        (SIDECARS, [istio_policy(), istiod("other"), allow({}, "other")], False),
        ({}, [istio_policy(PEERS, **STRICT)], False),
        ({"istio-injection": "disabled"}, [istio_policy(PEERS, **STRICT)], True),
        ({}, [istio_policy(PEERS, "istio-system", **STRICT)], True),
        (SIDECARS, [istio_policy(PEERS, "mesh", **STRICT)], True),
        (SIDECARS, [istio_policy(PEERS, "mesh", **STRICT), istiod("mesh")], False),
        (
            SIDECARS,
            [istio_policy(PEERS, "istio-system", **STRICT), istio_policy(PEERS, **PERMISSIVE)],
            True,
        ),
        (WAYPOINT, [deny(to(paths=["/admin"]), "team-a", **target("Gateway", "waypoint"))], False),
        (WAYPOINT, [deny(FROM_TEAM, "team-a", **target("Service", "iris-predictor"))], False),
        (WAYPOINT, [deny({}, "istio-system", **target("GatewayClass", "istio-waypoint"))], False),
        (WAYPOINT, [allow({}, "team-a"), istio_policy(**target("Gateway", "waypoint"))], False),
        ({}, [network_policy(ingress=[{"ports": [{"port": 8080}]}, *OWN_PODS])], True),
        ({}, [network_policy(ingress=[{"ports": [{"port": 9090}]}, *OWN_PODS])], False),
    ],
)
def test_a_policy_at_the_predictor_counts_if_the_gateway_could_bypass_it(labels, objects, expected):
    assert is_split(*objects, labels=labels) == expected


@pytest.mark.parametrize(("address", "expected"), [("10.0.0.1", False), ("10.0.0.2", True)])
def test_a_gateway_with_the_address_of_the_public_one_is_public(address, expected):
    def place(gateway, value):
        return {**gateway, "status": {"addresses": [{"value": value}]}}

    settings = config(
        kserveIngressGateway="gateways/public",
        localGateway="gateways/local",
        localGatewayService=GATEWAY,
    )
    local = api_gateway(**ANY_NAMESPACE)
    gateways = place(named("public", local), "10.0.0.1"), place(local, address)
    assert is_split(settings, *gateways, provider="gateway_api") == expected


@pytest.mark.parametrize(("namespace", "expected"), [("kserve", True), ("team-b", False)])
def test_a_marked_gateway_counts_only_beside_the_configuration(namespace, expected):
    marked = named(
        "marked",
        api_gateway(**ANY_NAMESPACE),
        namespace=namespace,
        labels={"ingressctl.dev/local-gateway": "true"},
        annotations={"ingressctl.dev/local-gateway-service": GATEWAY},
    )
    assert is_split(config(localGateway=""), marked, provider="gateway_api") == expected


def test_an_existing_route_gets_the_cluster_local_label():
    cluster, label = InCluster("gateway_api", private=False), "networking.knative.dev/visibility"
    cluster.patch({"metadata": {"labels": {label: None}}}, ROUTE)
    assert cluster.snapshot.get(ROUTE)["metadata"]["labels"][label] == "cluster-local"


@pytest.mark.parametrize(("port", "ready"), [("", "False"), (":9000", "True")])
def test_a_grpc_transformer_needs_the_predictors_port_once_the_alias_leads_there(port, ready):
    ports = [{"name": "http", "containerPort": 8080}, {"name": "grpc", "containerPort": 9000}]
    caller = transformer(
        f"--predictor_host=iris-incluster.team-a{port}", "--predictor_protocol=grpc-v2"
    )
    cluster = InCluster(
        "istio", predictor={"model": {**MODEL["model"], "ports": ports}}, transformer=caller
    )
    cluster.add(network_policy(ingress=OWN_PODS))
    assert cluster.ready["status"] == ready
