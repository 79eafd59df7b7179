"""Istio, Gateway API and Contour forward protected services to the built-in gateway."""

from dataclasses import replace
from datetime import timedelta

import pytest

from ingressctl.api.access import settings
from ingressctl.api.knative import ingresses
from ingressctl.api.refs import Ref, ref_of
from ingressctl.core import findings, waits
from ingressctl.core.drift import managed_fields
from ingressctl.core.model import ROUTED, External
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.status import conditions, route_record, stored_routes
from ingressctl.core.table import Request
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.extensions.serving.resources import ENDPOINT_SLICE
from ingressctl.plan.routing import proxy_routes
from ingressctl.plan.simulate import engine
from ingressctl.plan.traffic.checks import url_traces
from ingressctl.reconcile.admission import decisions
from tests.access import builders
from tests.access.builders import KEYS, NAMESPACE, NOW
from tests.access.hop_steps import KINDS, reconcile
from tests.apiserver.builders import AVAILABLE
from tests.controller.xds_cluster import endpoint_slice
from tests.properties.exposure_cluster import FORWARDING, HOP, PROVIDERS, Cluster

LIMIT = {settings.RATE_LIMIT: "5/second"}
HOP_SERVICE = Ref("", "Service", *HOP.split("/"))

each_provider = pytest.mark.parametrize("provider", FORWARDING)
each_mode = pytest.mark.parametrize("mode", ["Standard", "Knative"])


def list_route_objects(cluster, namespace=NAMESPACE):
    kinds = set(KINDS) - {("", "Service")}
    return [obj for kind in sorted(kinds) for obj in cluster.snapshot.list(kind, namespace)]


def list_backends(cluster):
    found = stored_routes.iter_object_backends(list_route_objects(cluster), PROVIDERS)
    return {backend.service for backend in found}


@each_provider
@each_mode
def test_a_service_without_the_annotations_keeps_its_routes(provider, mode, monkeypatch):
    found = []
    for hop in ("", HOP):
        cluster = Cluster(provider, monkeypatch, secondHop=hop)
        cluster.apply(builders.service(annotations={}, mode=mode))
        found.append(list_route_objects(cluster))
        assert not cluster.list_routes()
    assert found[0] == found[1] != []


@each_provider
def test_a_canary_and_its_tags_change_only_envoy(provider, monkeypatch):
    def build(percent):
        canary = {"trafficPercent": percent, "predictor": {"name": "blue", **builders.POD}}
        tags = {"serving.kserve.io/enable-tag-routing": "true"}
        outside = {"ingressctl.dev/split-in-cluster": "false"}
        return builders.service(annotations=KEYS | tags | outside, canary=[canary])

    cluster = Cluster(provider, monkeypatch, secondHop=HOP)
    cluster.apply(build(10))
    before = list_route_objects(cluster)
    cluster.apply(build(60))
    assert list_route_objects(cluster) == before
    assert list_backends(cluster) == {HOP_SERVICE}
    weights = stored_routes.iter_route_backends(cluster.list_routes())
    assert ("iris-blue-predictor", 60) in {(item.service.name, item.weight) for item in weights}
    assert (
        conditions.get_status(cluster.snapshot.get(ref_of(build(0)))["status"], "Ready") == "True"
    )


@each_provider
def test_ready_waits_while_the_direct_route_closes(provider, monkeypatch):
    cluster = Cluster(provider, monkeypatch, secondHop=HOP)
    cluster.apply(builders.service(annotations={}))
    step, plan = reconcile(cluster, builders.service())
    assert step.closing == set(map(ref_of, list_route_objects(cluster)))
    assert conditions.get_reason(plan.status, "Ready") == "GatewaySettling"
    cluster.apply(builders.service())
    assert not reconcile(cluster, builders.service())[0].closing


@each_provider
def test_envoy_serves_a_former_host_until_the_gateways_have_left(provider, monkeypatch):
    cluster, service = Cluster(provider, monkeypatch, secondHop=HOP), builders.service()
    cluster.apply(service)
    opened = builders.service(annotations={})
    step, _ = reconcile(cluster, opened)
    assert {route.access for route in step.output.routes} == {None}

    entry = {"manager": managed_fields.PREFIX, "operation": "Apply", "time": "2026-01-01T00:00:00Z"}
    cluster.snapshot = cluster.snapshot.overlay(
        {**obj, "metadata": {**obj["metadata"], "managedFields": [entry]}}
        for obj in step.output.objects
    )
    step, plan = reconcile(cluster, opened, NOW + timedelta(seconds=45))
    assert step.output.routes
    assert plan.requeue_after == waits.LINGER_SECONDS - 45
    assert not reconcile(cluster, opened, NOW + timedelta(seconds=61))[0].output.routes


def test_envoy_serves_a_private_target_until_its_mapping_has_left(monkeypatch):
    """On Gateway API, a mapping leads straight to the predictor's KIngress."""

    def build(annotations):
        private = {"networking.knative.dev/visibility": "cluster-local"}
        return builders.service(annotations=annotations, mode="Knative", labels=private)

    cluster = Cluster("gateway_api", monkeypatch, secondHop=HOP)
    mapping = builders.mapping("shop.test", "serving.kserve.io/v1beta1", "InferenceService", "iris")
    cluster.apply(build(KEYS), mapping)
    mapped, target = (
        cluster.snapshot.get(Ref(*ingresses.KIND, NAMESPACE, name))
        for name in ("shop.test", "iris-predictor")
    )
    assert route_record.read(mapped)
    cluster.apply(build({}))
    assert not cluster.list_routes()

    cluster.snapshot = cluster.snapshot.overlay([target])
    assert not reconcile(cluster, target)[0].output.routes
    cluster.snapshot = cluster.snapshot.overlay([mapped])
    assert reconcile(cluster, target)[0].output.routes


@pytest.mark.parametrize(("annotations", "is_forwarded"), [(KEYS, True), (LIMIT, False)], ids=str)
def test_only_authentication_takes_a_hop_without_pods(annotations, is_forwarded, monkeypatch):
    cluster = Cluster("istio", monkeypatch, secondHop=HOP)
    cluster.apply(builders.service(annotations={}))
    cluster.snapshot = cluster.snapshot.overlay(
        {**obj, "status": AVAILABLE["status"]}
        for obj in cluster.snapshot.list(("apps", "Deployment"))
    )
    service = builders.service(annotations=annotations)
    observed = {"assume": "observed", "listed": frozenset({ENDPOINT_SLICE.identity})}
    step, _ = reconcile(cluster, service, **observed)
    assert step.served.is_forwarded == is_forwarded
    assert (conditions.get_reason(step.status, "Ready") == "SecondHopUnavailable") == is_forwarded

    pods = endpoint_slice(HOP_SERVICE.name)
    pods["metadata"]["namespace"] = HOP_SERVICE.namespace
    cluster.snapshot = cluster.snapshot.overlay([pods])
    step, _ = reconcile(cluster, service, **observed)
    assert step.served.is_forwarded
    assert conditions.get_status(step.status, "Ready") == "True"


@each_provider
def test_a_knative_request_stays_in_envoy_after_the_first_rule(provider, monkeypatch):
    cluster = Cluster(provider, monkeypatch, secondHop=HOP)
    cluster.apply(builders.service(mode="Knative"))
    rules = (
        rule for route in cluster.list_routes() for group in route.groups for rule in group.rules
    )
    targets = {split.target for rule in rules for split in rule.splits}
    assert {target.entry for target in targets if isinstance(target, External)} == {
        f"{HOP}-internal"
    }


@each_provider
def test_the_stored_state_of_a_cluster_leads_to_the_revision(provider, monkeypatch):
    cluster = Cluster(provider, monkeypatch, secondHop=HOP)
    cluster.apply(builders.service(mode="Knative"))
    stored = engine.Simulation(cluster.snapshot, (), 0, cluster.snapshot)
    (table,) = proxy_routes.build_tables(stored, cluster.settings, PROVIDERS)
    host = f"iris-predictor.{NAMESPACE}.svc.cluster.local"
    hop = table.match(Request("GET", host, "/", entry=f"{HOP}-internal"))
    assert [split.target.name for split in hop.rule.splits] == ["iris-predictor-00001"]


@each_provider
def test_a_simulation_of_a_live_service_that_gets_keys_ends_ready(provider, monkeypatch):
    cluster = Cluster(provider, monkeypatch, secondHop=HOP)
    cluster.apply(builders.service(annotations={}, mode="Knative"))
    cluster.settings = replace(cluster.settings, assume="observed")
    cluster.apply(builders.service(mode="Knative"))
    (ingress,) = cluster.snapshot.list(ingresses.KIND)
    assert HOP_SERVICE in list_backends(cluster)
    assert ingresses.is_ready(ingress)


@pytest.mark.parametrize("provider", ["istio", "contour"])
def test_in_cluster_protection_forwards_the_local_hosts(provider, monkeypatch):
    cluster = Cluster(provider, monkeypatch, secondHop=HOP)
    cluster.apply(builders.knative_service(annotations=KEYS | {settings.IN_CLUSTER: "true"}))
    assert list_backends(cluster) == {HOP_SERVICE, HOP_SERVICE._replace(name="hop-internal")}


@each_provider
@each_mode
def test_the_model_host_has_one_route_for_all_members(provider, mode, monkeypatch):
    cluster = Cluster(provider, monkeypatch, secondHop=HOP, modelHost="models.example.com")
    members = [builders.service(name, {"ingressctl.dev/models": name}, mode) for name in "ab"]
    cluster.apply(*members)
    shared = list_route_objects(cluster, HOP_SERVICE.namespace)
    assert sum("models.example.com" in str(obj["spec"]) for obj in shared) == 1
    groups = (group for route in cluster.list_routes() for group in route.groups)
    assert {group.dispatch.names for group in groups if group.dispatch} == {("a",), ("b",)}


@each_provider
def test_a_model_host_whose_last_model_is_gone_is_no_finding(provider, monkeypatch):
    cluster = Cluster(provider, monkeypatch, secondHop=HOP, modelHost="models.example.com")
    cluster.apply(builders.service(annotations={"ingressctl.dev/models": "small"}))
    kept = Snapshot.of(obj for obj in cluster.snapshot if ref_of(obj).namespace != NAMESPACE)
    options = replace(cluster.settings, listed=frozenset(KINDS))
    assert not url_traces.find_failures(engine.run(kept, options, now=NOW), options, ())


def test_a_namespace_gets_a_grant_for_the_public_listener_only(monkeypatch):
    cluster = Cluster("gateway_api", monkeypatch, secondHop=HOP)
    inside = KEYS | {settings.IN_CLUSTER: "true"}
    cluster.apply(builders.service(), builders.knative_service(annotations=inside))
    (grant,) = cluster.snapshot.list(("gateway.networking.k8s.io", "ReferenceGrant"))
    assert grant["spec"]["from"][0]["namespace"] == NAMESPACE
    assert grant["spec"]["to"] == [{"group": "", "kind": "Service", "name": HOP_SERVICE.name}]


COMPARED = {"ingressctl.dev/rollout": "{compare: {configMap: rows}, steps: [{weight: 10}]}"}


@pytest.mark.parametrize("annotations", [KEYS, COMPARED])
def test_a_mesh_does_not_split_the_requests_of_the_hop_or_a_comparison(annotations, monkeypatch):
    canary = {"trafficPercent": 10, "predictor": {"name": "blue", **builders.POD}}
    inside = {"ingressctl.dev/split-in-cluster": "true"}
    cluster = Cluster("istio", monkeypatch, secondHop=HOP)
    cluster.apply(builders.service(annotations=annotations | inside, canary=[canary]))
    (mesh,) = (obj for obj in list_route_objects(cluster) if obj["spec"]["gateways"] == ["mesh"])
    first, last = mesh["spec"]["http"]
    assert ROUTED.name in first["match"][0]["headers"]
    assert (len(first["route"]), len(last["route"])) == (1, 2)


@pytest.mark.parametrize("provider", [*FORWARDING, "ingress"])
@pytest.mark.parametrize("build", [builders.service, builders.knative_service])
def test_a_limit_alone_withdraws_nothing(provider, build, monkeypatch):
    cluster = Cluster(provider, monkeypatch)
    cluster.apply(build(annotations={}))
    ways = cluster.find_reached()
    cluster.apply(service := build(annotations=LIMIT))
    assert cluster.find_reached() == ways != {}
    ingress = cluster.snapshot.get(Ref(*ingresses.KIND, NAMESPACE, "app"))
    step, plan = reconcile(cluster, ingress or service)
    assert "IC8051" in {finding.code for finding in step.findings}
    assert "RateLimitNotEnforced" in {event.reason for event in plan.events}


def review(cluster, obj, **changes):
    reader = Reader(cluster.snapshot, replace(cluster.settings, **changes), providers=PROVIDERS)
    old = cluster.snapshot.get(ref_of(obj))
    new = {**old, "metadata": {**old["metadata"], **obj["metadata"]}} if old else obj
    decision = decisions.review_object(new, old, reader)
    return decision.errors, {
        warning.code for warning in decision.warnings if "IC80" in warning.code
    }


@pytest.mark.parametrize(
    "build",
    [
        builders.service,
        lambda **fields: builders.service(mode="Knative", **fields),
        lambda **fields: builders.graph("chain", **fields),
        builders.knative_service,
    ],
    ids=["Standard", "Knative", "graph", "Knative Service"],
)
def test_the_webhook_refuses_only_keys_that_would_withdraw_a_served_route(build, monkeypatch):
    cluster = Cluster("istio", monkeypatch)
    assert review(cluster, build(annotations=KEYS)) == ((), {"IC8004"})
    cluster.apply(build(annotations={}))
    (error,), _ = review(cluster, build(annotations=KEYS))
    assert (error.code, settings.API_KEYS in error.path) == ("IC8052", True)
    assert envoy_hop.CHART_VALUE in findings.format_message(error)
    assert review(cluster, build(annotations=LIMIT)) == ((), {"IC8051"})
    assert review(cluster, build(annotations=KEYS), has_second_hop=True) == ((), set())
    private = build(annotations=KEYS)
    private["metadata"]["labels"] = {"networking.knative.dev/visibility": "cluster-local"}
    assert not review(cluster, private)[0]
    cluster.apply(build(annotations=KEYS))
    assert not review(cluster, build(annotations=KEYS | LIMIT))[0]


def test_another_network_layer_still_withdraws_a_knative_service(monkeypatch):
    cluster = Cluster("istio", monkeypatch, secondHop=HOP)
    cluster.settings = replace(cluster.settings, ingress_classes=frozenset())
    cluster.apply(service := builders.service(mode="Knative"))
    assert not cluster.find_reached(has_key=True)
    status = cluster.snapshot.get(ref_of(service))["status"]
    assert conditions.get_reason(status, "Ready") == "AccessPolicyNotSupported"
