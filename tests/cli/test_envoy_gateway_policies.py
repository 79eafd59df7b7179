"""What explain and check know about Envoy Gateway's defaults and policies."""

import pytest

from ingressctl.api.kserve.route_labels import SERVICE_LABEL
from tests.cli.gateway_api_inputs import URL, build, offline
from tests.unit.plan.checks import objects
from tests.unit.plan.simulate.simulation import MODEL, service
from tests.unit.providers.gateway_api import envoy_gateway as setup
from tests.unit.providers.gateway_api import implementations
from tests.unit.providers.gateway_api.builders import gateway, prefix, route, rule
from tests.unit.providers.gateway_api.public_gateway import ENTRY
from tests.unit.providers.gateway_api.public_gateway import gateway as models_gateway

API_VERSION = "gateway.envoyproxy.io/v1alpha1"
GROUP = "gateway.networking.k8s.io"
JWT = {"jwt": {"providers": []}}
PUBLIC_ROUTES = {
    "kind": "HTTPRoute",
    "matchLabels": {SERVICE_LABEL: "iris"},
    "matchExpressions": [
        {
            "key": "networking.knative.dev/visibility",
            "operator": "NotIn",
            "values": ["cluster-local"],
        }
    ],
}


def with_class(obj, name="eg"):
    return {**obj, "spec": {**obj["spec"], "gatewayClassName": name}}


def build_policy(kind, target, name="policy", section=None, **spec):
    metadata = target["metadata"]
    ref = {"group": GROUP, "kind": target["kind"], "name": metadata["name"], "sectionName": section}
    spec = {"targetRefs": [ref], **spec}
    return objects.obj(API_VERSION, kind, name, metadata["namespace"], spec=spec)


GATEWAY = with_class(gateway())
ROUTE = route(rule("deep", prefix("/a/b")), rule("rest"))


def explain(path="/", *stored, flags=()):
    return offline([GATEWAY, ROUTE, *stored], "explain", URL + path, *flags)


def test_a_rule_without_a_timeout_gets_the_default_or_that_of_a_policy():
    assert "time out after 15s (the default of Envoy Gateway)" in explain()
    policy = build_policy(
        "BackendTrafficPolicy", GATEWAY, timeout={"http": {"requestTimeout": "2m"}}
    )
    output = explain("/", policy)
    assert "time out after 2m (set by BackendTrafficPolicy" in output
    assert "IC3304" not in output
    assert "15s" not in offline([with_class(GATEWAY, "other"), ROUTE], "explain", URL)


@pytest.mark.parametrize(
    ("path", "header", "settings", "expected"),
    [
        ("//a//b?c=//", "a: b", None, "//a//b?c=// -> /a/b?c=//"),
        ("/a%2Fb?c=%2F", "a: b", None, "location /a/b?c=%2F"),
        ("/?c=%2F", "a: b", None, "100 %  rest"),
        ("/", "a_b: c", None, "returns  400"),
        ("//a/b", "a: b", {"path": {"disableMergeSlashes": True}}, "100 %  rest"),
        ("/a%2Fb", "a: b", {"path": {"escapedSlashesAction": "KeepUnchanged"}}, "100 %  rest"),
        ("/a%2fb", "a: b", {"path": {"escapedSlashesAction": "UnescapeAndForward"}}, "%  deep"),
        ("/a%2Fb", "a: b", {"path": {"escapedSlashesAction": "RejectRequest"}}, "returns  400"),
        ("/", "a_b: c", {"headers": {"withUnderscoresAction": "DropHeader"}}, "a_b removed"),
    ],
)
def test_paths_and_headers_are_normalized_first(path, header, settings, expected):
    stored = [build_policy("ClientTrafficPolicy", GATEWAY, **settings)] if settings else []
    assert expected in explain(path, *stored, flags=("-H", header))


def test_explain_names_the_policies_that_apply_and_no_others():
    shared = build_policy("SecurityPolicy", GATEWAY, "shared", **JWT)
    own = build_policy("SecurityPolicy", ROUTE, "own", cors={})
    assert "/shared (jwt) is not evaluated" in explain("/", shared)
    assert "/shared" not in explain("/", shared, own)
    own["spec"]["mergeType"] = "JSONMerge"
    assert "/shared (jwt)" in explain("/", shared, own)
    elsewhere = build_policy("SecurityPolicy", GATEWAY, section="other", **JWT)
    assert "IC3304" not in explain("/", elsewhere)


def test_a_malformed_policy_is_reported_by_its_field():
    assert "spec.targetRefs" in explain(
        "/", build(API_VERSION, "SecurityPolicy", "a", targetRefs=1)
    )


MODELS_GATEWAY = with_class(models_gateway(("HTTP", 80, {"name": "http"})), "vendor")
CLASS = implementations.build_class(setup.CONTROLLER)
LOCAL_GATEWAY = {**MODELS_GATEWAY, "metadata": {"name": "local", "namespace": "proxies"}}


def build_knative_config():
    config = setup.build_gateway_config()
    entry = f"[{{class: vendor, gateway: {ENTRY}}}]"
    config["data"]["external-gateways"] = entry
    ingress_class = {"ingress-class": "gateway-api.ingress.networking.knative.dev"}
    return config, objects.config_map("config-network", ingress_class)


def check(*stored, **ingress):
    stored = (*stored, MODELS_GATEWAY, CLASS, *build_knative_config())
    return implementations.simulate(
        *stored, pathTemplate="/{{ .Namespace }}/{{ .Name }}", **ingress
    )[1]


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_a_policy_on_one_route_leaves_the_other_hosts_open(mode):
    named = {"kind": "HTTPRoute", "metadata": {"name": "iris", "namespace": "team-a"}}
    text = check(service(mode), build_policy("SecurityPolicy", named, **JWT))["IC8041"]
    assert "same service at example.com/team-a/iris, iris-predictor" in text


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_a_selector_or_the_gateway_covers_every_host(mode):
    spec = {"targetSelectors": [PUBLIC_ROUTES], **JWT}
    selecting = objects.obj(API_VERSION, "SecurityPolicy", "iris", "team-a", spec=spec)
    for policy in (selecting, build_policy("SecurityPolicy", MODELS_GATEWAY, **JWT)):
        assert "IC8041" not in check(service(mode), policy)


def test_a_cors_policy_on_a_route_displaces_the_login_of_the_gateway():
    named = {"kind": "HTTPRoute", "metadata": {"name": "iris", "namespace": "team-a"}}
    shared = build_policy("SecurityPolicy", MODELS_GATEWAY, **JWT)
    found = check(service(), shared, build_policy("SecurityPolicy", named, cors={}))
    assert "same service at iris-team-a.example.com;" in found["IC8041"]


def test_a_generated_route_with_the_default_timeout_is_reported():
    labels = {"networking.internal.knative.dev/ingress": "app"}
    knative = {**ROUTE, "metadata": {**ROUTE["metadata"], "labels": labels}}
    assert "HTTPRouteRequestTimeout" in offline([GATEWAY, knative], "check")
    assert "IC4701" not in offline([GATEWAY, ROUTE], "check")


def test_the_local_gateway_needs_a_private_service():
    assert "type LoadBalancer" in check(LOCAL_GATEWAY)["IC4702"]
    spec = {"provider": {"kubernetes": {"envoyService": {"type": "ClusterIP"}}}}
    proxy = objects.obj(API_VERSION, "EnvoyProxy", "local", "proxies", spec=spec)
    infrastructure = {"parametersRef": {"kind": "EnvoyProxy", "name": "local"}}
    private = {**LOCAL_GATEWAY, "spec": {**LOCAL_GATEWAY["spec"], "infrastructure": infrastructure}}
    assert "IC4702" not in check(private, proxy)


def test_grpc_needs_an_http2_port_on_the_local_gateway():
    model = {**MODEL["model"], "ports": [{"name": "h2c", "containerPort": 9000}]}
    obj, local = service("Knative", predictor={"model": model}), setup.LOCAL_SERVICE
    source = {"group": GROUP, "kind": "HTTPRoute", "namespace": "team-a"}
    spec = {"from": [source], "to": [{"group": "", "kind": "Service"}]}
    grant = objects.obj(f"{GROUP}/v1", "ReferenceGrant", "team-a", "proxies", spec=spec)
    ingress = {"localGatewayService": setup.LOCAL_HOST, "knativeLocalGatewayService": ""}
    assert "IC4703" not in check(obj, grant, local, **ingress)
    assert "IC4703" in check(obj, grant, {**local, "spec": {"ports": setup.PORTS[:1]}}, **ingress)
