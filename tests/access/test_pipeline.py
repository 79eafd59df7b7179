"""A policy covers every route of its owner, or the owner has no public route."""

from dataclasses import replace

import pytest

from ingressctl.api.access import settings
from ingressctl.api.knative import ingresses
from ingressctl.api.refs import Ref, labels_of, ref_of
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.status import route_record
from ingressctl.reconcile import pipeline
from tests.access import builders
from tests.access.builders import EVERYTHING, KEYS, NAMESPACE, NOW
from tests.access.results import ENVOY, KSERVICE, Result
from tests.unit.plan.checks import objects

KOURIER = frozenset({ingresses.expand_class("kourier")})
REQUIRED = [{"namespaces": ["*"], "requireAuthentication": True}]


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
@pytest.mark.parametrize(
    ("provider", "resource"),
    [
        ("istio", "AuthorizationPolicy"),
        ("gateway_api", "SecurityPolicy"),
        ("contour", "jwtProviders"),
        ("ingress", "auth-url"),
    ],
)
def test_other_providers_withdraw_their_public_routes(provider, resource, mode):
    options = replace(ENVOY, provider=provider)
    config = builders.configure("istio", kserveIngressGateway="kserve/gateway")
    before = Result([*config, builders.service(annotations={}, mode=mode)], options)
    assert before.public
    service = builders.service(mode=mode)
    after = Result([service, builders.secret()], options, before.snapshot)
    assert not after.public
    assert resource in after.messages["IC8004"]
    assert after.get_reason(service) == "AccessPolicyNotSupported"


def test_route_objects_are_withdrawn_although_the_reconcile_fails():
    options = replace(ENVOY, provider="istio")
    before = Result([*builders.configure(), builders.service(annotations={})], options)
    broken = builders.service(predictor={"minReplicas": "one"})
    assert before.public
    assert not Result([broken], options, before.snapshot).public


@pytest.mark.parametrize("ingress_class", ["istio", "gateway-api", "contour"])
def test_other_ingress_classes_get_no_public_rule(ingress_class):
    app = builders.knative_service()
    domain = builders.mapping("app.example.org", *KSERVICE, "app")
    manifests = [*builders.configure(ingress_class), app, domain, builders.secret()]
    served = Result(manifests, EVERYTHING)
    assert not served.public
    assert "IC8004" in served.messages
    foreign = Result(manifests, replace(ENVOY, ingress_classes=KOURIER))
    rules = [rule for obj in foreign.snapshot.list(ingresses.KIND) for rule in obj["spec"]["rules"]]
    assert {rule["visibility"] for rule in rules} == {"ClusterLocal"}
    assert foreign.get_reason(app) == "AccessPolicyNotSupported"


@pytest.mark.parametrize("build", [builders.service, builders.graph])
def test_another_knative_gets_cluster_local_services(build):
    options = replace(ENVOY, write=frozenset({"routes", "workloads"}), ingress_classes=KOURIER)
    owner = build("iris", mode="Knative")
    result = Result([*builders.configure("istio"), owner, builders.secret()], options)
    (service,) = result.snapshot.list(KNATIVE_SERVICE)
    assert labels_of(service)["networking.knative.dev/visibility"] == "cluster-local"
    assert not result.public
    assert result.get_reason(owner) == "AccessPolicyNotSupported"


def test_hosts_that_cannot_be_withdrawn_are_reported():
    options = replace(ENVOY, write=frozenset({"routes"}), ingress_classes=frozenset())
    service = builders.service(mode="Knative")
    result = Result([*builders.configure("istio"), service, builders.secret()], options)
    assert "iris-predictor is public" in result.messages["IC8007"]
    assert result.get_reason(service) == "AccessPolicyNotEnforced"


@pytest.mark.parametrize("annotations", [{}, {settings.RATE_LIMIT: "1/s"}, KEYS])
def test_a_tenant_policy_requires_authentication(annotations):
    owners = [
        builders.service("a", annotations),
        builders.service("b", annotations, "Knative"),
        builders.graph("c", annotations),
        builders.graph("d", annotations, "Knative"),
        builders.knative_service("e", annotations),
    ]
    private = builders.service("f", {}, labels={"networking.kserve.io/visibility": "cluster-local"})
    result = Result([*builders.configure(tenants=REQUIRED), *owners, private, builders.secret()])
    assert {host[0] for host in result.public} >= set("abcde") or annotations != KEYS
    assert all(access and access.api_keys for access in result.public.values())
    expected = "" if annotations == KEYS else "AuthenticationRequired"
    assert [result.get_reason(obj) or "" for obj in (*owners, private)] == [expected] * 5 + [""]


@pytest.mark.parametrize(
    ("annotations", "entries", "reason"),
    [
        ({settings.API_KEYS: "missing"}, None, "AccessSecretInvalid"),
        (KEYS, {"alice": "two words"}, "AccessSecretInvalid"),
        (builders.add_issuer(jwksSecret="keys"), None, "AccessSecretInvalid"),
        (builders.add_issuer(jwksUri="https://unlisted.example.org"), None, "AccessPolicyInvalid"),
        (builders.jwt(jwksSecret="keys"), None, "AccessSecretInvalid"),
        (builders.jwt(jwksUri="https://unlisted.example.org/keys"), None, "AccessPolicyInvalid"),
    ],
)
def test_a_denial_sets_a_condition(annotations, entries, reason):
    owners = [builders.service("a", annotations), builders.knative_service("b", annotations)]
    result = Result([*builders.configure(), *owners, builders.secret(entries=entries)])
    assert [result.get_reason(obj) for obj in owners] == [reason] * 2
    assert all(access.requires_credentials for access in result.public.values())


def reconcile_with_record(obj, served):
    """Reconcile an object whose status records the routes that it had."""
    routes = tuple(route for route in served.routes if route.owner.ref == ref_of(obj))
    status = served.snapshot.get(ref_of(obj))["status"]
    stored = {
        **obj,
        "status": route_record.with_text(status, route_record.build_update(obj, routes)),
    }
    source = pipeline.SOURCES[ref_of(obj)[:2]]
    return pipeline.reconcile_one(stored, source, served.snapshot, ENVOY, now=NOW).output.routes


@pytest.mark.parametrize(
    "update",
    [
        builders.service(predictor={"minReplicas": "one"}),
        builders.service(annotations=KEYS | {"ingressctl.dev/paused": "true"}),
        builders.service(annotations={settings.API_KEYS: "not a name"}),
    ],
)
def test_retained_routes_get_the_new_policy(update):
    served = Result([*builders.configure(), builders.service(annotations={})])
    routes = reconcile_with_record(update, served)
    assert routes
    assert all(route.access.requires_credentials for route in routes)


def test_component_hosts_stay_protected_until_they_are_garbage_collected():
    service = builders.service(mode="Knative")
    served = Result([*builders.configure(), service, builders.secret()])
    served.snapshot = served.snapshot.overlay((), without=[ref_of(service)])
    ingress = served.snapshot.get(Ref(*ingresses.KIND, NAMESPACE, "iris-predictor"))
    (route,) = reconcile_with_record(ingress, served)
    assert route.access.holder == ref_of(service)


def test_a_new_policy_restarts_no_pod():
    def list_templates(annotations):
        owners = [
            build(f"{build.__name__}-{mode.lower()}", annotations, mode)
            for build in (builders.service, builders.graph)
            for mode in ("Standard", "Knative")
        ]
        app = builders.knative_service(annotations=annotations)
        world = Result([*builders.configure(), *owners, app, builders.secret()]).snapshot
        return [obj["spec"]["template"] for obj in world.list(("apps", "Deployment"))]

    templates = list_templates({})
    assert len(templates) == 5
    assert list_templates(KEYS) == templates


def test_a_protected_knative_service_can_have_the_gateway_answer_preflights():
    app = builders.knative_service(annotations=KEYS | {"ingressctl.dev/cors": "https://a.org"})
    result = Result([*builders.configure(), app, builders.secret()])
    assert {access.cors.origins for access in result.public.values()} == {("https://a.org",)}


def test_a_direct_domain_mapping_has_the_policy_of_the_route_that_it_copies():
    flags = objects.config_map("config-features", {"domainmapping-direct-route-traffic": "enabled"})
    traffic = {"traffic": [{"configurationName": "app", "percent": 100}]}
    route = objects.obj(KSERVICE[0], "Route", "front", annotations=KEYS, spec=traffic)
    apps = [builders.knative_service(name, annotations={}) for name in ("app", "other")]
    domains = [
        builders.mapping("front.example.org", KSERVICE[0], "Route", "front"),
        builders.mapping("other.example.org", *KSERVICE, "other"),
    ]
    result = Result([*builders.configure()[:-1], flags, *apps, route, builders.secret(), *domains])
    assert result.public["front.example.org"].api_keys == "keys"
    assert result.public["other.example.org"] is None


def test_a_domain_mapping_cannot_replace_the_policy_of_its_target():
    own = {"limited": {settings.RATE_LIMIT: "1/s"}, "other": {settings.API_KEYS: "other"}}
    domains = [builders.mapping(f"{n}.example.org", *KSERVICE, "app", own[n]) for n in own]
    result = Result(
        [*builders.configure(), builders.knative_service(), builders.secret(), *domains]
    )
    assert result.public["limited.example.org"].api_keys == "keys"
    assert "accept different clients" in result.public["other.example.org"].error
