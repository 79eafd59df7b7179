"""Routes for GKE, Kong, NGINX, AWS and Traefik, and what `check` reports about them."""

import json

import pytest

from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.providers.gateway_api import provider
from tests.unit.plan.checks import objects
from tests.unit.plan.simulate.simulation import MODEL, canaries, service
from tests.unit.providers import kingress_cluster as kingress
from tests.unit.providers.gateway_api import knative
from tests.unit.providers.gateway_api.implementations import (
    STANDARD,
    build_class,
    build_explainer,
    simulate,
)
from tests.unit.providers.gateway_api.public_gateway import ENTRY, HOST, gateway
from tests.unit.providers.objects import get_destination, read, route_request
from tests.unit.sources.kserve.inferencegraph.builders import config, graph

CONTROLLERS = {
    "aws-alb": "gateway.k8s.aws/alb",
    "gke": "networking.gke.io/gateway",
    "kong": "konghq.com/kic-gateway-controller",
    "nginx": "gateway.nginx.org/nginx-gateway-controller",
    "traefik": "traefik.io/gateway-controller",
}
FORBIDDEN = {
    "aws-alb": ("HeaderModifier", "RequestMirror", "CORS"),
    "gke": ("ReplaceFullPath", "CORS"),
    "kong": ("RequestMirror", "CORS"),
    "nginx": (),
    "traefik": ("RequestMirror", "CORS"),
}
SETTINGS = {
    "pathTemplate": "/{{ .Namespace }}/{{ .Name }}",
    "httpsRedirect": True,
    "cors": {"allowOrigins": ["*"]},
}
ANNOTATIONS = {
    "serving.kserve.io/enable-tag-routing": "true",
    "ingressctl.dev/mirror": "c0=10,c1",
    "ingressctl.dev/sticky-cookie": "variant",
}
CLASS_CODES = ("IC4604", "IC4605")


def build_standard():
    predictor = {**MODEL, "timeout": 30}
    obj = service(predictor=predictor, canary=canaries(20, 10), explainer=build_explainer())
    obj["metadata"]["annotations"] |= ANNOTATIONS
    return obj


def assert_accepted(routes, name):
    assert routes
    for route in routes:
        text = json.dumps(route["spec"])
        assert not [word for word in (*FORBIDDEN[name], "timeouts") if word in text], text
        rules = route["spec"]["rules"]
        assert "RegularExpression" not in {m["path"]["type"] for r in rules for m in r["matches"]}
        backends = [backend for rule in rules for backend in rule.get("backendRefs", ())]
        assert not any("filters" in backend for backend in backends)
        if name == "gke":
            assert not any("port" in parent for parent in route["spec"]["parentRefs"])
            assert all(json.dumps(rule).count('"RequestMirror"') < 2 for rule in rules)


@pytest.mark.parametrize("name", CONTROLLERS)
@pytest.mark.parametrize(
    "obj",
    [build_standard(), service("Knative", explainer=build_explainer()), graph(timeout=5)],
    ids=["standard", "knative", "graph"],
)
def test_one_setting_gives_routes_that_the_implementation_accepts(name, obj):
    stored = (obj, STANDARD, build_class(CONTROLLERS[name]))
    _, before = simulate(*stored, **SETTINGS)
    advice = "".join(before.get(code, "") for code in CLASS_CODES)
    assert f"set ingress.gatewayImplementation to {name}" in advice
    routes, after = simulate(*stored, gatewayImplementation=name, **SETTINGS)
    assert_accepted(routes, name)
    assert not after.keys() & {*CLASS_CODES, "IC4603"}, after


@pytest.mark.parametrize("name", CONTROLLERS)
def test_weights_tags_paths_and_redirects_keep_working(name):
    routes, _ = simulate(build_standard(), STANDARD, gatewayImplementation=name, **SETTINGS)
    table = read(provider, STANDARD, *routes)

    def send(url, **headers):
        return route_request(table, ENTRY, url, port=443, scheme="https", headers=headers)

    split = {"iris-predictor": 0.7, "iris-c0-predictor": 0.2, "iris-c1-predictor": 0.1}
    assert get_destination(send(HOST)) == split
    assert get_destination(send(HOST, **{"knative-serving-tag": "c1"})) == "iris-c1-predictor"
    assert get_destination(send("c0-iris-predictor-team-a.example.com")) == "iris-c0-predictor"
    explained = send("example.com/team-a/iris/v1/models/iris:explain")
    assert get_destination(explained) == "iris-explainer"
    assert explained.path == "/v1/models/iris:explain"
    assert get_destination(route_request(table, ENTRY, HOST, port=80, scheme="http")) == 301


@pytest.mark.parametrize("name", CONTROLLERS)
def test_the_gateway_class_alone_changes_no_route(name):
    routes, _ = simulate(build_standard(), STANDARD, build_class(CONTROLLERS[name]), **SETTINGS)
    assert routes == simulate(build_standard(), STANDARD, **SETTINGS)[0]


def test_only_requested_features_are_reported_as_lost():
    assert "IC4001" not in simulate(service(), graph(), gatewayImplementation="gke")[1]
    lost = simulate(build_standard(), gatewayImplementation="gke")[1]["IC4001"]
    for what in ("request timeout", "sticky", "second request mirror", "X-Ingressctl-Variant"):
        assert what in lost


def test_the_default_timeout_of_kgateway_is_lifted():
    stored = (service(), STANDARD, build_class("kgateway.dev/kgateway"))
    routes, _ = simulate(*stored, disableHTTPRouteTimeout=True)
    assert {rule["timeouts"]["request"] for obj in routes for rule in obj["spec"]["rules"]} == {
        "0s"
    }


def test_gke_needs_a_health_check_policy_for_a_server_without_a_root_path():
    vllm = service(predictor={"containers": [{"name": "kserve-container", "image": "vllm/vllm"}]})
    spec = {"targetRef": {"kind": "Service", "name": "iris-predictor"}}
    policy = objects.obj("networking.gke.io/v1", "HealthCheckPolicy", "iris", "team-a", spec=spec)

    def advise(*stored):
        gke = (STANDARD, build_class(CONTROLLERS["gke"]))
        return simulate(*stored, *gke, gatewayImplementation="gke")[1].get("IC4608", "")

    assert "with the path /health" in advise(vllm)
    assert advise(vllm, policy) == advise(service()) == ""


def test_mesh_routes_keep_every_feature():
    obj = build_standard()
    obj["metadata"]["annotations"]["ingressctl.dev/split-in-cluster"] = "true"

    def list_mesh_routes(**ingress):
        routes, _ = simulate(obj, **ingress)
        return [route for route in routes if route["spec"]["parentRefs"][0]["kind"] == "Service"]

    assert list_mesh_routes(gatewayImplementation="aws-alb") == list_mesh_routes() != []


@pytest.mark.parametrize("obj", [graph(), service("Knative", explainer=build_explainer())])
def test_path_prefix_applies_to_graphs_and_knative_mode(obj):
    routes, _ = simulate(obj, httpRoutePathMatchType="PathPrefix", **SETTINGS)
    assert routes
    assert "RegularExpression" not in json.dumps(routes)


def test_gke_redirect_needs_the_listener_names_of_the_chart():
    renamed = gateway(("HTTP", 80), ("HTTPS", 443))
    assert "IC4603" in simulate(service(), renamed, gatewayImplementation="gke", **SETTINGS)[1]


@pytest.mark.parametrize(
    ("gateway_class", "expected"),
    [
        (build_class("example.com/new"), ""),
        (build_class("example.com/new", "HTTPRoute", "HTTPRouteRequestTimeout"), ""),
        (build_class("example.com/new", "HTTPRoute"), "disableHTTPRouteTimeout"),
        (build_class(CONTROLLERS["traefik"]), "belongs to Traefik"),
        (build_class(CONTROLLERS["traefik"], "HTTPRouteRequestTimeout"), ""),
    ],
)
def test_supported_features_take_precedence_over_the_controller_name(gateway_class, expected):
    message = simulate(service(), STANDARD, gateway_class)[1].get("IC4605", "")
    assert expected in message
    assert len(message.splitlines()) == bool(expected)


@pytest.mark.parametrize(("pattern", "is_rejected"), [("^/a.*", True), ("/a.*", False)])
def test_user_written_routes_are_checked_by_class_name(pattern, is_rejected):
    rule = {"matches": [{"path": {"type": "RegularExpression", "value": pattern}}]}
    spec = {"parentRefs": [{"name": "kserve-ingress-gateway"}], "rules": [rule]}
    route = objects.obj(HTTP_ROUTE[0] + "/v1", "HTTPRoute", "own", "kserve", spec=spec)
    nginx = {**STANDARD, "spec": {**STANDARD["spec"], "gatewayClassName": "nginx"}}
    assert ("remove the field" in simulate(route, nginx)[1].get("IC4604", "")) is is_rejected


def test_an_unknown_implementation_is_a_configuration_error():
    routes, reported = simulate(service(), gatewayImplementation="GKE")
    assert not routes
    assert "'gke'" in "".join(reported.values())


def build_revision_path(**percents):
    splits = [
        {
            **kingress.path(name)["splits"][0],
            "percent": percent,
            "appendHeaders": {
                "Knative-Serving-Namespace": "shop",
                "Knative-Serving-Revision": name,
            },
        }
        for name, percent in percents.items()
    ]
    return {"splits": splits, "appendHeaders": {"Team": "a"}}


def start_kingress(name):
    entry = {"class": "vendor", "gateway": knative.ENTRY, "service": "a/b", "implementation": name}
    return knative.start(
        kingress.config_map("config-gateway", external_gateways=json.dumps([entry]))
    )


def list_set_headers(cluster):
    (route,) = cluster.snapshot.list(HTTP_ROUTE)
    modifiers = (rule["filters"][0]["requestHeaderModifier"] for rule in route["spec"]["rules"])
    return [{item["name"]: item["value"] for item in modifier["set"]} for modifier in modifiers]


@pytest.mark.parametrize("name", ["gke", "nginx"])
def test_a_kingress_names_its_revision_on_the_rule(name):
    cluster = start_kingress(name)
    cluster.settle(kingress.rule(build_revision_path(old=100)))
    assert not cluster.codes
    expected = {"Knative-Serving-Namespace": "shop", "Knative-Serving-Revision": "old", "Team": "a"}
    assert list_set_headers(cluster)[-1] == expected

    knative.set_accepted(cluster)
    cluster.edit(kingress.rule(build_revision_path(old=10, new=90)))
    passed = None
    for _ in range(4):
        cluster.step(lambda _, version, passed=passed: version == passed)
        passed = cluster.probes[0].version
        assert_accepted(cluster.snapshot.list(HTTP_ROUTE), name)
    assert cluster.ready["status"] == "True"
    assert knative.send(cluster) == {"old": 0.1, "new": 0.9}
    assert {header["Knative-Serving-Revision"] for header in list_set_headers(cluster)} == {"new"}
    assert cluster.codes == ["IC4001"]


def test_traefik_keeps_the_revision_header_of_each_backend():
    cluster = start_kingress("traefik")
    cluster.settle(kingress.rule(build_revision_path(old=10, new=90)))
    (route,) = cluster.snapshot.list(HTTP_ROUTE)
    assert all(backend["filters"] for backend in route["spec"]["rules"][-1]["backendRefs"])
    assert not cluster.codes


def test_a_kingress_follows_the_ingress_setting_for_the_same_gateway_only():
    cluster = knative.start(config(kserveIngressGateway=knative.ENTRY, gatewayImplementation="gke"))
    path = build_revision_path(old=100)
    cluster.settle(kingress.rule(path), kingress.local_rule(path))
    public, local = cluster.snapshot.list(HTTP_ROUTE)
    assert_accepted([public], "gke")
    assert "timeouts" in local["spec"]["rules"][0]


def test_a_kingress_gets_no_route_on_a_gateway_without_request_headers():
    cluster = start_kingress("aws-alb")
    cluster.edit(kingress.rule(build_revision_path(old=100)))
    cluster.step()
    assert not cluster.snapshot.list(HTTP_ROUTE)
    assert "cannot set request headers" in json.dumps(cluster.snapshot.get(cluster.ref)["status"])
