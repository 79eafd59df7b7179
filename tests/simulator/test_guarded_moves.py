"""A move to another gateway neither cuts off the old address nor drops a protection."""

import pytest

from ingressctl.api.access.settings import API_KEYS
from ingressctl.api.annotations.keys import WAIVE_INGRESS_PROTECTION
from ingressctl.api.model_host import MODELS
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import HTTP_ROUTE, INGRESS, VIRTUAL_SERVICE
from ingressctl.core.status import conditions
from tests import tiers
from tests.access import builders
from tests.simulator.final_state import LONGEST_WAIT_SECONDS
from tests.simulator.guarded_cluster import HOST, start
from tests.simulator.installations import ADDED_GATEWAY, PUBLIC_GATEWAY
from tests.simulator.manifests import SERVICE, Desired, Model
from tests.simulator.moves import ADDED, BEFORE, DROPPED, NEW_CLASS, PRIMARY

LOGIN = {"nginx.ingress.kubernetes.io/auth-url": "https://login.example.com"}


@pytest.mark.parametrize(
    ("provider", "added", "before", "after", "ingress"),
    tiers.sample(
        [
            ("gateway_api", "ingress", DROPPED, BEFORE, {}),
            ("gateway_api", "ingress", DROPPED, DROPPED, {"ingressClassName": "other"}),
            ("gateway_api", "ingress", ADDED, BEFORE, {}),
            ("istio", "gateway_api", DROPPED, BEFORE, {}),
            ("istio", "gateway_api", ADDED, BEFORE, {}),
            ("istio", "gateway_api", ADDED, ADDED, {"kserveIngressGateway": "gateways/typo"}),
        ],
        2,
    ),
)
def test_the_old_gateway_stays_current_until_the_approval(provider, added, before, after, ingress):
    with start(provider, added, before) as cluster:
        cluster.deploy()
        answers = cluster.watch(ADDED_GATEWAY)
        cluster.configure(after, **ingress)
        cluster.crash()
        cluster.start()
        cluster.deploy(version="v2")
        assert cluster.call(ADDED_GATEWAY) == "v2"
        assert answers <= {"v1", "v2"}
        cluster.approve()
        assert cluster.call(ADDED_GATEWAY) == 404


@pytest.mark.parametrize("mode", tiers.sample(["Standard", "Knative"]))
def test_only_the_last_stage_is_held(mode):
    with start("istio", "gateway_api", BEFORE) as cluster:
        cluster.deploy(mode=mode)
        for stage in (ADDED, PRIMARY, NEW_CLASS, DROPPED):
            cluster.configure(stage)
            cluster.run(LONGEST_WAIT_SECONDS)
            assert bool(cluster.held_id) == (stage == DROPPED)
            for host in (HOST, "m-predictor-team-a.example.com"):
                assert cluster.call(PUBLIC_GATEWAY, host) == "v1"


def test_the_correction_of_a_mistyped_gateway_is_not_held():
    with start("istio", "ingress", BEFORE) as cluster:
        cluster.configure(BEFORE, ingressGateway="gateways/typo")
        cluster.deploy()
        cluster.configure(BEFORE)
        assert cluster.call(PUBLIC_GATEWAY) == "v1"


@pytest.mark.slow
def test_routes_to_a_local_gateway_that_knative_leaves_are_not_held():
    with start("istio", "gateway_api", BEFORE) as cluster:
        cluster.deploy(mode="Knative")
        cluster.configure(DROPPED)
        cluster.run(LONGEST_WAIT_SECONDS)
        assert cluster.call(ADDED_GATEWAY) == "v1"


@pytest.mark.parametrize("mode", tiers.sample(["Standard", "Knative"]))
def test_the_way_back_leaves_no_grant_and_no_route(mode):
    with start("istio", "gateway_api", DROPPED, is_guarded=False) as cluster:
        cluster.deploy({API_KEYS: "keys", MODELS: "small"}, mode=mode)
        for stage in (NEW_CLASS, PRIMARY, ADDED, BEFORE):
            assert "ingressctl" in cluster.list_grants()
            cluster.configure(stage)
            cluster.run(LONGEST_WAIT_SECONDS)
        assert not cluster.list_grants()
        assert not cluster.api.list_kind(HTTP_ROUTE)


@pytest.mark.slow
def test_the_grant_follows_the_local_gateway():
    with start("istio", "gateway_api", ADDED, is_guarded=False) as cluster:
        cluster.deploy(mode="Knative")
        for stage, namespaces in ((PRIMARY, {"gateways"}), (NEW_CLASS, {"added"})):
            cluster.configure(stage)
            cluster.run(LONGEST_WAIT_SECONDS)
            assert cluster.list_grants() == namespaces


@pytest.mark.parametrize(
    ("provider", "release"),
    tiers.sample(
        [("gateway_api", {WAIVE_INGRESS_PROTECTION: "true"}), ("istio", {API_KEYS: "keys"})]
    ),
)
def test_a_protected_service_stays_on_its_ingress_in_every_stage(provider, release):
    with start(provider, "ingress", DROPPED, is_guarded=False) as cluster:
        cluster.deploy(LOGIN)
        answers = cluster.watch(PUBLIC_GATEWAY)
        for stage in (PRIMARY, ADDED, BEFORE):
            cluster.configure(stage)
            cluster.deploy(LOGIN, f"at-{stage}")
            assert cluster.call(ADDED_GATEWAY) == f"at-{stage}"
            assert cluster.get_condition("Ready") == "True"
            assert cluster.get_condition(conditions.ADDITIONAL_ROUTES_READY) != "True"
        assert answers == {404}
        assert "ProtectionNotEnforced" in {event.reason for event in cluster.events}
        cluster.deploy(LOGIN | release, f"at-{BEFORE}")
        assert cluster.call(PUBLIC_GATEWAY) == f"at-{BEFORE}"
        assert not cluster.api.list_kind(INGRESS)


@pytest.mark.parametrize("provider", tiers.sample(["gateway_api", "istio"]))
def test_a_protected_graph_stays_on_its_ingress_in_every_stage(provider):
    host = "g-team-a.example.com"
    with start(provider, "ingress", DROPPED, is_guarded=False) as cluster:
        cluster.deploy()
        cluster.apply(builders.graph("g", LOGIN, step={"serviceName": "m"}))
        cluster.settle()
        answers = cluster.watch(PUBLIC_GATEWAY, (host,))
        for stage in (PRIMARY, ADDED, BEFORE):
            cluster.configure(stage)
            assert answers == {404}
            assert cluster.call(ADDED_GATEWAY, host) == "v1"


@pytest.mark.parametrize("name", tiers.sample(["istio", "unknown"]))
def test_a_protected_ingress_keeps_its_class(name):
    with start("istio", "ingress", DROPPED, is_guarded=False) as cluster:
        cluster.configure(DROPPED, ingressAnnotations=LOGIN)
        cluster.deploy()
        cluster.configure(DROPPED, ingressAnnotations=LOGIN, ingressClassName=name)
        cluster.deploy(version="v2")
        assert cluster.call(ADDED_GATEWAY) == "v2"


@pytest.mark.parametrize("stage", tiers.sample([BEFORE, PRIMARY]))
def test_a_waived_route_opens_once_old_connections_have_closed(stage):
    policy = {
        "apiVersion": "gateway.envoyproxy.io/v1alpha1",
        "kind": "SecurityPolicy",
        "metadata": {"name": "login", "namespace": "team-a"},
        "spec": {"targetSelectors": [{"kind": "HTTPRoute"}], "basicAuth": {}},
    }
    with start("gateway_api", "ingress", DROPPED, is_guarded=False) as cluster:
        cluster.deploy(LOGIN)
        cluster.configure(stage)
        cluster.apply(policy)
        cluster.run(300)
        service = Desired("Standard", "Standard", Model("v1", "v1")).build()[SERVICE]
        service["metadata"]["annotations"] |= LOGIN | {WAIVE_INGRESS_PROTECTION: "true"}
        cluster.apply(service)
        cluster.run(30)
        cluster.crash()
        cluster.start()
        cluster.run(35)
        assert cluster.api.list_kind(HTTP_ROUTE), "the policy needs a route to attach to"
        assert (cluster.call(PUBLIC_GATEWAY), cluster.call(ADDED_GATEWAY)) == (404, "v1")
        kind = "Ready" if stage == BEFORE else conditions.ADDITIONAL_ROUTES_READY
        assert cluster.get_condition(kind) == "Unknown"
        cluster.run(60)
        assert (cluster.call(PUBLIC_GATEWAY), cluster.get_condition(kind)) == ("v1", "True")


def test_an_existing_route_that_ignores_a_new_protection_is_withdrawn():
    with start("gateway_api", "ingress", BEFORE) as cluster:
        cluster.deploy()
        cluster.deploy(LOGIN, "v2")
        assert cluster.call(PUBLIC_GATEWAY) not in ("v1", "v2")
        assert "ProtectionNotEnforced" in {event.reason for event in cluster.events}


@pytest.mark.slow
def test_a_knative_service_leaves_the_model_host_at_the_held_gateway():
    with start("gateway_api", "ingress", BEFORE) as cluster:
        cluster.apply(builders.knative_service(annotations={MODELS: "large"}))
        cluster.deploy()
        cluster.configure(BEFORE, kserveIngressGateway="gateways/typo")
        shared = Ref(*HTTP_ROUTE, "ingressctl", "ingressctl-gateway-models")
        assert cluster.api.objects[shared]["spec"]["parentRefs"][0]["name"] == "public"
        cluster.approve()
        assert cluster.api.objects[shared]["spec"]["parentRefs"][0]["name"] == "typo"


def test_an_edited_placeholder_does_not_lead_a_route_to_another_namespace():
    with start("istio", "gateway_api", ADDED) as cluster:
        cluster.deploy(mode="Knative")
        routes = list(cluster.api.list_kind(VIRTUAL_SERVICE))
        cluster.on_change = lambda: routes.extend(cluster.api.list_kind(VIRTUAL_SERVICE))
        for _ in range(5):  # each edit races with the Route's reconcile, which undoes it
            placeholder = cluster.api.objects[Ref("", "Service", "team-a", "m-predictor")]
            spec = {**placeholder["spec"], "externalName": "private.team-b.svc.cluster.local"}
            cluster.apply({**placeholder, "spec": spec})
            cluster.settle()
        assert routes
        assert not [route["metadata"]["name"] for route in routes if "team-b" in str(route)]
