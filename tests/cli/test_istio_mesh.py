"""`check` and `explain` name what keeps requests from their pods in an Istio mesh."""

import re

import pytest

from tests.cli.mesh_inputs import (
    AMBIENT,
    HOSTS,
    INJECTED,
    RELEASE,
    SIDECAR,
    STRICT,
    allow,
    build,
    component,
    namespace,
    peers,
    rule,
    run,
    security,
)


def explain(*objects, mode="Standard", flags=(), **options):
    output = run("explain", f"http://{HOSTS[mode]}/", *flags, objects=objects, mode=mode, **options)
    assert "elm-predictor" in output
    return output


def list_codes(output):
    return set(re.findall(r"IC59\d\d", output))


def build_selecting_rule(mode, **labels):
    return rule(mode, "*.local", "istio-system", workloadSelector={"matchLabels": labels})


DENY_ALL = security("AuthorizationPolicy", name="deny-all")
PLAIN_PORT = {"portLevelSettings": [{"port": {"number": 80}, "tls": {"mode": "DISABLE"}}]}


@pytest.mark.parametrize(
    ("objects", "options", "codes"),
    [
        ([STRICT], {}, set()),
        ([STRICT, rule("DISABLE")], {}, {"IC5901"}),
        ([STRICT, rule("SIMPLE", "*.local", "istio-system")], {}, {"IC5901"}),
        ([STRICT, rule("", trafficPolicy=PLAIN_PORT)], {}, {"IC5901"}),
        ([STRICT, rule("DISABLE", "*.local", "istio-system"), peers("DISABLE", "lab")], {}, set()),
        ([STRICT, rule("DISABLE", exportTo=["."])], {}, set()),
        ([STRICT, rule("DISABLE", "other")], {}, set()),
        ([STRICT, build_selecting_rule("DISABLE", istio="ingressgateway")], {}, {"IC5901"}),
        ([STRICT, build_selecting_rule("DISABLE", istio="other")], {}, set()),
        (
            [STRICT, rule("DISABLE"), build_selecting_rule("ISTIO_MUTUAL", istio="ingressgateway")],
            {},
            set(),
        ),
        ([STRICT, rule("ISTIO_MUTUAL")], {}, set()),
        ([STRICT, rule("DISABLE")], {"lab": {}}, set()),
        ([rule("ISTIO_MUTUAL")], {"lab": {}}, {"IC5902"}),
        (
            [rule("ISTIO_MUTUAL")],
            {"predictor": {"annotations": {"sidecar.istio.io/inject": "false"}}},
            {"IC5902"},
        ),
        ([DENY_ALL], {}, {"IC5904"}),
        ([DENY_ALL], {"lab": {}}, set()),
        ([DENY_ALL, allow("lab", "istio-system")], {}, set()),
        ([STRICT], {"flags": ["--provider=envoy"]}, {"IC5903"}),
        ([STRICT, component("gateway", AMBIENT)], {"flags": ["--provider=envoy"]}, set()),
    ],
)
def test_the_hop_from_the_gateway(objects, options, codes):
    assert list_codes(explain(*objects, **options)) == codes


@pytest.mark.parametrize(
    ("objects", "codes"),
    [
        ([STRICT, component("gateway", SIDECAR)], set()),
        ([STRICT, RELEASE, component("gateway")], {"IC5903"}),
        ([component("gateway", SIDECAR), allow("lab", "istio-system")], {"IC5904"}),
        ([component("gateway", SIDECAR), allow("lab", "ingressctl")], set()),
    ],
)
def test_the_hop_from_the_second_hop(objects, codes):
    flags = ["--set=inferenceservice-config.ingress.secondHop=ingressctl/gateway", "--assume=ready"]
    options = {"annotations": {"ingressctl.dev/rate-limit": "5/second"}}
    assert list_codes(explain(*objects, flags=flags, **options)) == codes
    assert list_codes(run("check", *flags, objects=objects, **options)) == codes


JOINED = component("activator", SIDECAR)


@pytest.mark.parametrize(
    ("objects", "text"),
    [
        ([STRICT, RELEASE, component("activator")], "set the chart's mesh.mode"),
        ([STRICT, RELEASE, JOINED], ""),
        ([STRICT, namespace("ingressctl", AMBIENT), component("activator")], ""),
        ([peers("PERMISSIVE"), RELEASE, component("activator")], ""),
        ([DENY_ALL, JOINED, allow("lab", "istio-system", "ingressctl")], "mesh.allowFrom"),
        ([JOINED, allow("lab", "istio-system", "knative-serving")], "source namespace ingressctl"),
        ([JOINED, allow("lab", "istio-system", "ingressctl")], ""),
    ],
)
def test_the_hops_through_the_activator(objects, text):
    output = explain(*objects, mode="Knative")
    assert text in " ".join(output.split())
    assert bool(list_codes(output)) == bool(text)


def test_check_reports_an_activator_outside_the_mesh():
    objects = [STRICT, RELEASE, component("activator")]
    assert list_codes(run("check", objects=objects, mode="Knative")) == {"IC5903"}


@pytest.mark.parametrize(
    ("callers", "codes"), [(["istio-system"], {"IC5904"}), (["istio-system", "ingressctl"], set())]
)
def test_the_second_hop_must_be_allowed_to_call_the_activator(callers, codes):
    flags = ["--set=inferenceservice-config.ingress.secondHop=ingressctl/gateway", "--assume=ready"]
    options = {"annotations": {"ingressctl.dev/rate-limit": "5/second"}, "mode": "Knative"}
    objects = [JOINED, component("gateway", SIDECAR), allow("ingressctl", *callers)]
    assert list_codes(run("check", *flags, objects=objects, **options)) == codes


BYPASS = {"traffic.sidecar.istio.io/excludeInboundPorts": "9443,18000"}
OPEN_PORT = peers(
    "UNSET",
    "ingressctl",
    selector={"matchLabels": {"app.kubernetes.io/component": "controller"}},
    portLevelMtls={"9443": {"mode": "PERMISSIVE"}},
)


@pytest.mark.parametrize(
    ("labels", "annotations", "policies", "is_reported"),
    [
        (INJECTED, {}, [], True),
        (INJECTED, BYPASS, [], False),
        (AMBIENT, BYPASS, [], True),
        (AMBIENT, BYPASS, [OPEN_PORT], False),
        ({}, {}, [], False),
    ],
)
def test_a_webhook_behind_mutual_tls(labels, annotations, policies, is_reported):
    ports = [{"name": "webhook", "containerPort": 9443}]
    controller = component("controller", (), annotations, ports=ports)
    objects = [STRICT, namespace("ingressctl", labels), controller, *policies]
    assert ("IC5905" in run("check", objects=objects)) == is_reported


def envoy_filter(context, **spec):
    patches = [{"applyTo": "HTTP_FILTER", "match": {"context": context}}]
    version = "networking.istio.io/v1alpha3"
    return build(version, "EnvoyFilter", "istio-system", configPatches=patches, **spec)


TOKENS = security("RequestAuthentication", jwtRules=[{"issuer": "https://id.example.com"}])


@pytest.mark.parametrize(
    ("obj", "flags", "is_named"),
    [
        (envoy_filter("GATEWAY"), [], True),
        (envoy_filter("SIDECAR_OUTBOUND"), [], False),
        (envoy_filter("GATEWAY", workloadSelector={"labels": {"istio": "other"}}), [], False),
        (build("extensions.istio.io/v1alpha1", "WasmPlugin", "lab"), [], True),
        (security("AuthorizationPolicy", "lab", action="CUSTOM", rules=[{}]), [], True),
        (TOKENS, ["-H", "Authorization: Bearer x"], True),
        (TOKENS, [], False),
    ],
)
def test_explain_names_the_policies_that_it_cannot_evaluate(obj, flags, is_named):
    assert (obj["kind"] in explain(obj, flags=flags)) == is_named


def require_token(*hosts):
    rule = {"from": [{"source": {"notRequestPrincipals": ["*"]}}]}
    rule |= {"to": [{"operation": {"hosts": list(hosts)}}]} if hosts else {}
    selector = {"matchLabels": {"istio": "ingressgateway"}}
    return security("AuthorizationPolicy", selector=selector, action="DENY", rules=[rule])


ON_PODS = security(
    "AuthorizationPolicy",
    "lab",
    selector={"matchLabels": {"serving.kserve.io/inferenceservice": "elm"}},
    rules=[{"from": [{"source": {"requestPrincipals": ["*"]}}]}],
)


@pytest.mark.parametrize(
    ("policies", "is_partial"),
    [
        ([require_token(HOSTS["Standard"])], True),
        ([require_token("*.example.com")], False),
        ([require_token()], False),
        ([require_token("other.example.com")], False),
        ([require_token(HOSTS["Standard"]), ON_PODS], False),
    ],
)
def test_check_warns_if_a_policy_leaves_a_host_open(policies, is_partial):
    assert ("IC8041" in run("check", objects=policies)) == is_partial


@pytest.mark.parametrize(("denied", "is_denied"), [("/internal", True), ("/public", False)])
def test_a_policy_sees_the_path_that_a_backends_filter_writes(denied, is_denied):
    path = {"type": "ReplaceFullPath", "replaceFullPath": "/internal"}
    rewrite = {"type": "URLRewrite", "urlRewrite": {"path": path}}
    backend = {"name": "elm-predictor", "port": 80, "filters": [rewrite]}
    spec = {"parentRefs": [{"name": "edge"}], "hostnames": ["api.example.org"]}
    route = build(
        "gateway.networking.k8s.io/v1",
        "HTTPRoute",
        "lab",
        rules=[{"backendRefs": [backend]}],
        **spec,
    )
    rules = [{"to": [{"operation": {"paths": [denied]}}]}]
    policy = security("AuthorizationPolicy", "lab", action="DENY", rules=rules)
    output = run("explain", "http://api.example.org/public", objects=[route, policy])
    assert ("[IC3309]" in output) == is_denied, output
