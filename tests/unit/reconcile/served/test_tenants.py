"""Tenant policies limit the hosts of a namespace and the annotations on its routes."""

import json

import pytest

from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.config.tenants import TenantPolicy
from ingressctl.api.refs import annotations_of
from tests.builders import annotate
from tests.unit.plan.checks.findings import found
from tests.unit.plan.checks.objects import config, standard
from tests.unit.plan.simulate.simulation import Simulation, canaries, service
from tests.unit.sources.kserve.inferencegraph.builders import graph

SNIPPET = "nginx.ingress.kubernetes.io/server-snippet"
EXTERNAL_DNS = "external-dns.alpha.kubernetes.io/hostname"
BODY_SIZE = "nginx.ingress.kubernetes.io/proxy-body-size"
OWN_HOSTS = [
    {"namespaces": ["*"], "hostSuffixes": ["{namespace}.example.com", "-team-a.example.com"]}
]


@pytest.mark.parametrize(
    ("suffix", "host", "allowed"),
    [
        ("a.example.com", "a.example.com", True),
        ("a.example.com", "x.y.A.example.com.", True),
        ("a.example.com", "*.a.example.com", True),
        ("a.example.com", "xa.example.com", False),
        ("a.example.com", "*.example.com", False),
        (".a.example.com", "a.example.com", False),
        ("-{namespace}.example.com", "iris-team-a.example.com", True),
        ("-{namespace}.example.com", "iris-team-b.example.com", False),
    ],
)
def test_suffixes(suffix, host, allowed):
    policy = TenantPolicy(namespaces=("*",), hostSuffixes=(suffix,))
    assert policy.is_host_allowed(host, "team-a") == allowed


@pytest.mark.parametrize(
    ("policy", "message"),
    [
        (
            {"namespaces": ["*"], "hostSuffix": ["a.com"]},
            "tenants.0: unknown field 'hostSuffix'; did you mean hostSuffixes",
        ),
        ({"namespaces": ["*"], "x": 1}, "unknown field 'x'; use namespaces, hostSuffixes"),
        ({"hostSuffixes": ["a.com"]}, "tenants.0.namespaces: Field required"),
        ({"namespaces": ["*"], "hostSuffixes": ["*.a.com"]}, "is not a host suffix"),
        ({"namespaces": ["*"], "hostSuffixes": [""]}, "is not a host suffix"),
    ],
)
def test_invalid_policy_is_an_error(policy, message):
    with pytest.raises(configmaps.ConfigError, match=message):
        configmaps.parse_tenants(json.dumps({"tenants": [policy]}))


@pytest.mark.parametrize("provider", ["istio", "gateway_api", "envoy"])
@pytest.mark.parametrize("obj", [service(), service("Knative"), graph()])
def test_a_new_policy_removes_only_the_other_hosts(obj, provider):
    cluster = Simulation(obj, provider, additionalIngressDomains=["example.org"])
    assert cluster.mentions("team-a.example.org")
    cluster.configure(additionalIngressDomains=["example.org"], tenants=OWN_HOSTS)
    assert not cluster.mentions("example.org")
    assert cluster.mentions("team-a.example.com")
    assert cluster.ready["reason"] == "HostNotAllowed"
    cluster.configure(tenants=OWN_HOSTS)
    assert cluster.ready["status"] == "True"


def test_tag_hosts_are_limited_too():
    obj = annotate(service(canary=canaries(10)), {"serving.kserve.io/enable-tag-routing": "true"})
    exact = ["iris-team-a.example.com", "iris-predictor-team-a.example.com"]
    cluster = Simulation(obj, "envoy", tenants=[{"namespaces": ["team-*"], "hostSuffixes": exact}])
    assert {host.name for route in cluster.xds for host in route.hosts()} == set(exact)


def test_the_first_matching_policy_applies():
    tenants = [{"namespaces": ["team-a"]}, {"namespaces": ["*"], "hostSuffixes": []}]
    assert Simulation(service(), tenants=tenants).ready["status"] == "True"
    assert Simulation(service(), tenants=tenants[::-1]).ready["reason"] == "HostNotAllowed"


def test_an_invalid_policy_freezes_the_routes():
    cluster = Simulation(service(), tenants=OWN_HOSTS)
    before = cluster.specs
    cluster.configure(additionalIngressDomains=["example.org"], tenants=[{"namespace": "*"}])
    assert cluster.specs == before


@pytest.mark.parametrize("provider", ["ingress", "istio", "gateway_api"])
@pytest.mark.parametrize("namespace", ["team-a", "dev"])
def test_a_kept_host_is_closed_even_if_its_domain_ends_in_the_namespace(provider, namespace):
    obj = service()
    obj["metadata"]["namespace"] = namespace
    cluster = Simulation(obj, provider, ingressDomain="example.dev")
    cluster.patch({"spec": {"canary": canaries(70, 70)}})  # invalid, so the routes are kept
    assert cluster.mentions("example.dev")
    cluster.configure(ingressDomain="example.dev", tenants=OWN_HOSTS)
    assert not cluster.mentions("example.dev")


def test_a_forbidden_host_cannot_be_reserved():
    settings = config(
        domainTemplate="{{ .Annotations.host }}.{{ .Name }}.example.com",
        tenants=[
            {
                "namespaces": ["*"],
                "hostSuffixes": [
                    "{namespace}.iris.example.com",
                    "{namespace}.iris-predictor.example.com",
                ],
            }
        ],
    )
    squatter = standard(
        "iris", "team-a", annotations={"host": "team-b"}, created="2020-01-01T00:00:00Z"
    )
    owner = standard("iris", "team-b", annotations={"host": "team-b"})
    findings = found([settings, squatter, owner], "better")
    errors = {
        (item.code, item.refs[0].namespace)
        for item in findings
        if item.code in ("IC2701", "IC2101")
    }
    assert errors == {("IC2701", "team-a")}


@pytest.mark.parametrize("provider", ["ingress", "istio", "gateway_api"])
@pytest.mark.parametrize("compat", ["better", "kserve"])
@pytest.mark.parametrize(
    "limit",
    [{"allowedAnnotations": [BODY_SIZE]}, {"deniedAnnotations": ["*snippet", "external-dns.*"]}],
)
def test_annotations_are_filtered(provider, compat, limit):
    obj = annotate(
        service(), {SNIPPET: "return 200;", EXTERNAL_DNS: "bank.example", BODY_SIZE: "1g"}
    )
    cluster = Simulation(obj, provider, compat, tenants=[{"namespaces": ["*"], **limit}])
    routes = [cluster.snapshot.get(ref) for ref in cluster.specs if "networking" in ref.group]
    assert routes
    for route in routes:
        assert annotations_of(route).keys() & {SNIPPET, EXTERNAL_DNS, BODY_SIZE} == {BODY_SIZE}


def test_the_administrators_annotations_are_kept_and_the_tenant_is_warned():
    settings = {
        "ingressClassName": "nginx",
        "ingressAnnotations": {SNIPPET: "deny all;"},
        "tenants": [{"namespaces": ["*"], "allowedAnnotations": []}],
    }
    cluster = Simulation(annotate(service(), {SNIPPET: "allow all;"}), "ingress", **settings)
    (ingress,) = cluster.snapshot.list(("networking.k8s.io", "Ingress"))
    assert annotations_of(ingress)[SNIPPET] == "deny all;"
    findings = found([config(**settings), standard(annotations={SNIPPET: "allow all;"})], "better")
    assert [dict(item.args)["annotation"] for item in findings if item.code == "IC2702"] == [
        SNIPPET
    ]
