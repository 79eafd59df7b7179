"""The routes that Envoy Gateway needs: timeouts, the second hop of Knative mode, and labels."""

from itertools import pairwise

import pytest

from ingressctl.api.kserve.route_labels import GRAPH_LABEL, SERVICE_LABEL
from ingressctl.api.refs import labels_of, ref_of
from ingressctl.core.compat.differences import Compat
from ingressctl.core.kinds import HTTP_ROUTE, KNATIVE_INGRESS, KNATIVE_SERVICE, REFERENCE_GRANT
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.status import conditions
from ingressctl.plan.simulate import engine
from ingressctl.providers.gateway_api import provider
from ingressctl.reconcile import pipeline
from tests.unit.plan.checks import objects
from tests.unit.plan.simulate.simulation import canaries, service
from tests.unit.providers import kingress_cluster as kingress
from tests.unit.providers.gateway_api import knative
from tests.unit.providers.gateway_api.envoy_gateway import (
    CONTROLLER,
    LOCAL_HOST,
    LOCAL_SERVICE,
    build_gateway_config,
)
from tests.unit.providers.gateway_api.implementations import STANDARD, build_class, build_explainer
from tests.unit.providers.gateway_api.public_gateway import ENTRY
from tests.unit.providers.objects import get_destination, read, route_request
from tests.unit.sources.kserve.inferencegraph.builders import BOTH, NOW, config, graph

TAG_HEADER = "knative-serving-tag"
GRPC = {"content-type": "application/grpc"}


GRANTING = build_gateway_config(**{"reference-grants": True})


def simulate(*stored, compat="better", provider="gateway_api", **ingress):
    ingress = {"localGatewayService": LOCAL_HOST, "knativeLocalGatewayService": "", **ingress}
    domain = objects.config_map("config-domain", {"example.com": ""})
    snapshot = Snapshot.of([*stored, domain, config(**objects.INGRESS | ingress)])
    settings = Settings(provider=provider, assume="ready", write=BOTH, compat=Compat.parse(compat))
    return engine.run(snapshot, settings, now=NOW).snapshot


def list_timeouts(snapshot):
    rules = [rule for route in snapshot.list(HTTP_ROUTE) for rule in route["spec"]["rules"]]
    return {rule.get("timeouts", {}).get("request") for rule in rules}


def reconcile(snapshot, obj):
    ref, settings = ref_of(obj), Settings(provider="gateway_api", assume="ready", write=BOTH)
    source = pipeline.SOURCES[ref[:2]]
    return pipeline.reconcile_one(snapshot.get(ref), source, snapshot, settings, now=NOW)


def report(snapshot, resolved="True"):
    """Return the snapshot with the status that Envoy Gateway gives its HTTPRoutes."""
    found = [
        {"type": "Accepted", "status": "True"},
        {"type": "ResolvedRefs", "status": resolved, "reason": "RefNotPermitted"},
    ]
    parent = {"controllerName": CONTROLLER, "conditions": found}
    return snapshot.overlay(
        {**route, "status": {"parents": [{**parent, "parentRef": route["spec"]["parentRefs"][0]}]}}
        for route in snapshot.list(HTTP_ROUTE)
    )


def send(snapshot, url, **headers):
    table = read(provider, STANDARD, *snapshot.list(HTTP_ROUTE))
    return route_request(table, ENTRY, url, port=80, scheme="http", headers=headers)


@pytest.mark.parametrize("obj", [service(), service("Knative"), graph()])
def test_disabling_the_timeout_lifts_envoy_gateways_own(obj):
    def simulate_disabled(*stored, **options):
        return list_timeouts(simulate(obj, *stored, disableHTTPRouteTimeout=True, **options))

    assert simulate_disabled(gatewayImplementation="envoy-gateway") == {"0s"}
    assert simulate_disabled(STANDARD, build_class(CONTROLLER)) == {"0s"}
    assert simulate_disabled(STANDARD, build_class("example.org/other")) == {None}


def test_a_takeover_keeps_routes_without_timeouts():
    stored = (service(), STANDARD, build_class(CONTROLLER))
    assert list_timeouts(simulate(*stored, disableHTTPRouteTimeout=True, compat="kserve")) == {None}


def test_the_controller_recognizes_envoy_gateway_by_the_status_of_a_route():
    snapshot = simulate(service(), disableHTTPRouteTimeout=True)
    assert list_timeouts(snapshot) == {None}
    routes = reconcile(report(snapshot), service()).output.objects
    assert list_timeouts(Snapshot.of(routes)) == {"0s"}


def test_knative_mode_leaves_the_timeout_to_the_revision():
    assert list_timeouts(simulate(service("Knative"))) == {"0s"}


def test_naming_envoy_gateway_changes_no_default_route():
    obj = service(canary=canaries(20), explainer=build_explainer())
    named = simulate(obj, gatewayImplementation="envoy-gateway")
    assert named.list(HTTP_ROUTE) == simulate(obj).list(HTTP_ROUTE)


def simulate_tagged(*percents, **ingress):
    obj = service(canary=canaries(*percents), explainer=build_explainer())
    obj["metadata"]["annotations"]["serving.kserve.io/enable-tag-routing"] = "true"
    return simulate(obj, pathTemplate="/{{ .Namespace }}/{{ .Name }}", **ingress)


def list_clusters(snapshot):
    """Return the matches of each rule, by what Envoy Gateway names its cluster after."""
    found = {}
    for route in snapshot.list(HTTP_ROUTE):
        for index, rule in enumerate(route["spec"]["rules"]):
            if backends := rule.get("backendRefs"):  # any other rule has no cluster
                assert not any(backend.get("filters") for backend in backends)
                found[route["metadata"]["name"], index] = rule["matches"]
    return found


def test_adding_a_canary_moves_no_rule_to_another_cluster():
    steps = (
        list_clusters(simulate_tagged(*percents, gatewayImplementation="envoy-gateway"))
        for percents in ((), (10,), (10, 0))
    )
    for before, after in pairwise(steps):
        assert len(before) < len(after)
        assert before == {key: after[key] for key in before}


@pytest.mark.parametrize("tag", ["stable", "c0", "c1", "unknown"])
@pytest.mark.parametrize("path", ["/", "/v1/models/iris:predict", "/v1/models/iris:explain"])
def test_the_order_of_rules_changes_no_destination(tag, path):
    def find(**ingress):
        snapshot = simulate_tagged(10, 20, **ingress)
        (iris,) = snapshot.list(ref_of(service())[:2])
        url = iris["status"]["url"].partition("://")[2].partition("/")[0]
        urls = (f"{url}/team-a/iris{path}", f"iris-team-a.{url}{path}")
        return [get_destination(send(snapshot, url, **{TAG_HEADER: tag})) for url in urls]

    expected = find()
    assert 404 not in expected
    assert find(gatewayImplementation="envoy-gateway") == expected


@pytest.mark.parametrize("resolved", ["True", "False"])
def test_knative_mode_is_ready_only_if_the_backends_resolve(resolved):
    obj = service("Knative")
    status = reconcile(report(simulate(obj), resolved), obj).status
    assert conditions.get_status(status, "Ready") == resolved


@pytest.mark.parametrize(("name", "host"), [("gateway_api", "iris-predictor"), ("istio", "iris")])
def test_the_address_names_a_service_that_exists(name, host):
    obj = service("Knative")
    address = simulate(obj, provider=name).get(ref_of(obj))["status"]["address"]
    assert address["url"] == f"http://{host}.team-a.svc.cluster.local"


def test_explain_requests_on_a_path_reach_the_explainer():
    obj = service("Knative", explainer=build_explainer(), transformer=build_explainer())
    snapshot = simulate(obj, pathTemplate="/{{ .Namespace }}/{{ .Name }}")
    hop = send(snapshot, "example.com/team-a/iris/v1/models/iris:explain")
    assert (hop.host.partition(".")[0], hop.path) == ("iris-explainer", "/v1/models/iris:explain")


def test_only_grpc_takes_the_second_hop_over_http2():
    snapshot, host = simulate(service("Knative"), LOCAL_SERVICE), "iris.team-a.example.com"
    hops = (send(snapshot, host), send(snapshot, host, **GRPC))
    assert [split.port for hop in hops for split, _ in hop.rule.shares()] == [80, 81]


def start_mapping(gateway_config):
    spec = {"type": "ExternalName", "externalName": LOCAL_HOST}
    alias = objects.obj("v1", "Service", "app", kingress.NAMESPACE, spec=spec)
    cluster = knative.start(gateway_config, LOCAL_SERVICE, alias)
    cluster.settle(kingress.rule(kingress.path("app", rewriteHost=kingress.LOCAL_HOST)))
    return cluster


def test_a_domain_mapping_forwards_to_the_local_gateway_with_a_grant():
    cluster = start_mapping(GRANTING)
    for headers, port in (({}, 80), (GRPC, 81)):
        hop = route_request(cluster.table, knative.ENTRY, kingress.HOST, headers=headers)
        (split,) = hop.rule.splits
        assert (split.target.name, split.port, hop.host) == ("local", port, kingress.LOCAL_HOST)


def test_grants_are_written_only_while_the_administrator_asks_for_them():
    cluster = start_mapping(GRANTING)
    cluster.store(build_gateway_config())
    cluster.step()
    assert not cluster.snapshot.list(REFERENCE_GRANT)
    plain = knative.start(GRANTING)
    plain.settle(kingress.rule(kingress.path("app")))
    assert not plain.snapshot.list(REFERENCE_GRANT)


def test_the_last_kingress_that_needs_a_grant_removes_it():
    cluster = start_mapping(GRANTING)
    first = cluster.snapshot.get(cluster.ref)
    metadata = {**first["metadata"], "name": "iris", "uid": "2", "labels": {SERVICE_LABEL: "iris"}}
    component = {**first, "metadata": metadata, "spec": {}}
    cluster.store(component)
    cluster.delete()
    assert knative.list_granted(cluster) == ["local"]
    cluster.ref = ref_of(component)
    cluster.delete()
    assert not knative.list_granted(cluster)


def test_a_kingress_with_an_unresolved_backend_is_not_ready():
    cluster = knative.start()
    cluster.settle(kingress.rule(kingress.path("app")))
    cluster.snapshot = report(cluster.snapshot, "False")
    cluster.step(passed=True)
    assert cluster.ready["status"] != "True"
    assert "has an invalid backend: RefNotPermitted" in cluster.ready["message"]


ROUTE_KINDS = ("HTTPRoute", "VirtualService", "Ingress", "HTTPProxy")


@pytest.mark.parametrize("name", ["gateway_api", "istio", "ingress", "contour"])
@pytest.mark.parametrize(("obj", "label"), [(service(), SERVICE_LABEL), (graph(), GRAPH_LABEL)])
def test_every_route_has_its_owners_label(name, obj, label):
    snapshot = simulate(obj, provider=name, pathTemplate="/{{ .Namespace }}/{{ .Name }}")
    routes = [obj for obj in snapshot if obj["kind"] in ROUTE_KINDS]
    assert {labels_of(route).get(label) for route in routes} == {ref_of(obj).name}


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_the_label_changes_no_pod_and_no_takeover(mode):
    annotations = {"serving.kserve.io/deploymentMode": mode}
    stored = [service(mode), graph()]
    stored[1]["metadata"]["annotations"] = annotations

    def list_templates(compat):
        snapshot = simulate(*stored, compat=compat)
        workloads = (*snapshot.list(KNATIVE_SERVICE), *snapshot.list(("apps", "Deployment")))
        return [obj["spec"] for obj in workloads]

    assert list_templates("better") == list_templates("better,-label-routes") != []
    taken_over = simulate(*stored, compat="kserve")
    routes = (*taken_over.list(HTTP_ROUTE), *taken_over.list(KNATIVE_INGRESS))
    assert not [route for route in routes if SERVICE_LABEL in labels_of(route)]
