"""The commands show an LLMInferenceService at the model host, and why it is refused there."""

import json
import re

import pytest

from tests import llm_manifests as m
from tests import model_manifests, tiers
from tests.cli.cli_runner import run
from tests.cli.llm_commands import check, compare, gate, offline, replace
from tests.cli.objects import edit

URL = f"http://{model_manifests.HOST}/v1/chat/completions"
KEY = ("-H", f"x-api-key: {m.keys()['stringData']['alice']}")
ENVOY = model_manifests.config()
HOP = model_manifests.config(
    provider={"Standard": "istio"}, secondHop="ingressctl/ingressctl-gateway"
)
PLATFORM = [ENVOY, m.gateway_class("example.com/gateway"), m.private_gateway(), m.keys()]
PROTECTED = [*PLATFORM, m.member(adapters=["sql"], api_keys="keys")]
GROUP = {"group": "g", "weight": 1}


def explain(objects, model, *flags):
    return offline(objects, "explain", URL, "-d", json.dumps({"model": model}), *flags).out


@pytest.mark.parametrize("config", [ENVOY, HOP], ids=["envoy", "second hop"])
def test_a_request_is_traced_through_kserves_route_to_the_picker(config):
    objects = replace(PROTECTED, config)
    assert check(objects) == []
    out = explain(objects, "sql", *KEY)
    assert "/v1/chat/completions -> /lab/chat/v1/chat/completions" in out
    assert "HTTPRoute lab/chat-kserve-route v1-chat-completions-path" in out
    assert "picked by Service lab/chat-epp-service" in out
    assert "404" not in out
    assert "returns  401" in explain(objects, "tiny")


def test_only_the_models_are_listed():
    out = offline(PROTECTED, "get", "routes", "-A").out
    assert re.findall(r"model=(\w+)", out) == ["sql", "tiny"]
    assert ".invalid" not in out


def test_on_a_cluster_the_route_follows_from_what_kserve_stored(api, tmp_path):
    service = edit(m.member(), {("metadata", "uid"): "u1"})
    labels = {"gateway.networking.k8s.io/gateway-name": "inner"}
    inner = edit(m.service("inner-istio", 80), {("metadata", "labels"): labels})
    api.groups += ("inference.networking.k8s.io",)
    api.manifests += [*PLATFORM, service, inner, *m.predict_children(service, *PLATFORM)]
    flags = ("-d", '{"model": "tiny"}', "--kubeconfig", api.kubeconfig(tmp_path / "config"))
    assert "picked by Service lab/chat-epp-service" in run("explain", URL, *flags).out


def test_a_traffic_group_is_reached_at_the_path_that_it_splits():
    objects = [*PLATFORM, m.member(route=GROUP), m.member("next", route=GROUP, models="")]
    out = explain(objects, "tiny")
    assert "-> /publishers/lab/models/tiny/v1/chat/completions" in out
    assert "50 %  InferencePool lab/next-inference-pool" in out


def test_a_listeners_hostname_becomes_the_host():
    out = explain(
        [*replace(PLATFORM, m.private_gateway(hostname="*.lab.test")), m.member()], "tiny"
    )
    assert "-> inference.lab.test" in out
    assert "picked by" in out


LOAD_BALANCER = m.build(
    "v1",
    "Service",
    "inner-istio",
    {"type": "LoadBalancer", "ports": [{"port": 80}]},
    labels={"gateway.networking.k8s.io/gateway-name": "inner"},
)
OWN_RULES = {"http": {"spec": {"rules": [{"backendRefs": [m.to_pool("chat-inference-pool")]}]}}}
PUBLIC = "IC8221 .*Gateway lab/inner is public.*ClusterIP"


@pytest.mark.parametrize(
    ("objects", "pattern"),
    tiers.sample(
        [
            ([m.gateway("inner", "lab")], PUBLIC),
            ([LOAD_BALANCER], PUBLIC),
            ([m.gateway("inner", "lab"), m.member(models="", api_keys="keys")], PUBLIC),
            (
                [m.gateway(), m.route("extra", m.to_pool("chat-inference-pool"))],
                "IC8221 .*HTTPRoute lab/extra leads to its pods",
            ),
            (
                [m.member(route=GROUP), m.member("next", route=GROUP, models="", api_keys="keys")],
                "IC8221 .*lab/next.*another policy",
            ),
            ([m.member(route=OWN_RULES)], "IC8103 .*matches /lab/chat/v1/chat/completions"),
            (
                [m.private_gateway(protocol="HTTPS", tls={"options": {"a.b/c": "d"}})],
                "IC8103 .*no HTTP",
            ),
            ([model_manifests.config(modelHost="")], "IC8103 .*no model host is configured"),
            ([model_manifests.config(provider={"Standard": "istio"})], "IC4001 .*secondHop"),
        ],
        3,
    ),
)
def test_a_refused_service_is_not_published(objects, pattern):
    objects = replace(PROTECTED, *objects)
    found = check(objects)
    assert any(re.match(pattern, item) for item in found), found
    assert "model=" not in offline(objects, "get", "routes", "-A").out


@pytest.mark.parametrize(("secret", "is_refused"), [("keys", False), ("other-keys", True)])
def test_the_members_of_a_traffic_group_need_the_same_keys(secret, is_refused):
    objects = [
        *PLATFORM,
        m.keys("other-keys", "the-key-of-bob-0123456789"),
        m.member(route=GROUP, api_keys="keys"),
        m.member("next", route=GROUP, models="", api_keys=secret),
    ]
    assert any(re.match("IC8221 .*another policy", item) for item in check(objects)) == is_refused


def test_an_open_service_cannot_publish_the_pool_of_a_protected_one():
    borrowed = {("spec", "router", "scheduler"): {"pool": {"ref": {"name": "chat-inference-pool"}}}}
    objects = [*PROTECTED, edit(m.member("open", "free"), borrowed)]
    assert any(re.match("IC8221 .*lab/open leads to its pods", item) for item in check(objects))
    assert "model=free" not in offline(objects, "get", "routes", "-A").out


def test_an_open_service_may_have_a_public_gateway():
    objects = replace(PLATFORM, m.gateway("inner", "lab"), m.member(rate_limit="5/second"))
    assert check(objects) == []
    assert "picked by" in explain(objects, "tiny")


def test_a_path_prefix_cannot_lead_to_another_service():
    objects = [*PLATFORM, m.member(model_path_prefix="/bank/secret")]
    assert "/bank" not in explain(objects, "tiny")
    assert "model-path-prefix" in "".join(check(objects))


def test_a_name_that_the_server_lacks_needs_a_rewrite():
    assert [item[:6] for item in check([*PLATFORM, m.member(models="chat")])] == ["IC8222"]
    assert check([*PLATFORM, m.member(models="chat", model_rewrite="chat=tiny")]) == []


def test_a_name_has_one_owner_among_both_kinds():
    objects = [*PLATFORM, m.member(), model_manifests.service("other", "tiny")]
    assert "IC8101" in [item[:6] for item in check(objects)]


def test_exposing_the_gateway_fails_the_gate(tmp_path):
    found = gate(tmp_path, PROTECTED, replace(PROTECTED, m.gateway("inner", "lab")))
    assert {"IC8221", "IC3501"} <= {item[:6] for item in found}


def isvc(mode):
    model = {"modelFormat": {"name": "sklearn"}, "storageUri": "gs://example/iris"}
    annotations = {"serving.kserve.io/deploymentMode": mode}
    spec = {"predictor": {"model": model}}
    version = "serving.kserve.io/v1beta1"
    return m.build(version, "InferenceService", "iris", spec, annotations=annotations)


def test_a_private_route_without_a_host_does_not_serve_the_name_of_another_service():
    objects = [*PROTECTED, isvc("Standard")]
    assert check(objects, "--setup=routes") == []
    out = offline(objects, "explain", "http://iris-predictor.lab.svc.cluster.local/v1/models").out
    assert "lab/inner" not in out
    own = "http://inner-istio.lab.svc.cluster.local/lab/chat/v1/completions"
    assert "picked by" in offline(objects, "explain", own).out


def test_a_public_route_without_a_host_does_not_serve_the_url_of_another_service(tmp_path):
    before = [m.gateway_class("example.com/gateway"), m.gateway(), isvc("Knative")]
    after = [*before, m.llm_service()]
    assert gate(tmp_path, before, after) == []
    out = offline(after, "explain", "http://iris.lab.example.com/v1/models/iris:predict").out
    assert "iris-predictor" in out
    assert "kserve-ingress-gateway" not in out


def report_traffic(tmp_path, before, after):
    return compare(tmp_path, before, after, "preview", "-o", "traffic", "--show-all").out


@pytest.mark.parametrize("inner", [m.private_gateway(), m.gateway("inner", "lab")])
def test_a_renamed_adapter_changes_no_host_of_another_service(tmp_path, inner):
    rest = [*replace(PLATFORM, HOP, inner), isvc("Knative")]
    before, after = ([*rest, m.member(adapters=[name])] for name in ("sql", "python"))
    out = report_traffic(tmp_path, before, after)
    assert "models/sql" in out
    assert "iris" not in out


TWO_PORTS = edit(
    m.private_gateway(),
    {("spec", "listeners"): [{"name": f"p{n}", "port": n, "protocol": "HTTP"} for n in (80, 81)]},
)


def on_port(port, *names):
    refs = [{"name": "inner", "sectionName": f"p{port}"}]
    return edit(m.member(*names), {("spec", "router", "gateway", "refs"): refs})


def test_a_request_reaches_the_listener_of_its_port():
    objects = [*replace(PLATFORM, TWO_PORTS), on_port(80), on_port(81, "second", "code")]
    assert check(objects) == []
    assert "picked by Service lab/chat-epp" in explain(objects, "tiny")
    assert "picked by Service lab/second-epp" in explain(objects, "code")
    url = "http://inner-istio.lab.svc.cluster.local:{}/lab/second/v1/completions"
    assert "picked by" in offline(objects, "explain", url.format(81)).out
    assert "404" in offline(objects, "explain", url.format(80)).out


def test_a_move_to_another_listener_loses_the_old_port(tmp_path):
    before, after = ([*replace(PLATFORM, TWO_PORTS), on_port(port)] for port in (80, 81))
    lost, _, new = report_traffic(tmp_path, before, after).partition("New")
    assert lost.startswith("Stops answering")
    assert "http://*/lab/chat/" in lost
    assert "http://*:81/lab/chat/" in new
    assert model_manifests.HOST not in lost


@pytest.mark.parametrize("config", tiers.sample([ENVOY, HOP]), ids=["envoy", "second hop"])
def test_a_new_adapter_exposes_nothing(tmp_path, config):
    before = replace(PROTECTED, config)
    after = replace(before, m.member(adapters=["sql", "law"], api_keys="keys"))
    assert gate(tmp_path, before, after) == []


@pytest.mark.parametrize("config", [ENVOY, HOP], ids=["envoy", "second hop"])
def test_publishing_a_private_service_exposes_it(tmp_path, config):
    before = [*replace(PLATFORM, config), m.member(), m.member("code", "coder", models="")]
    found = gate(tmp_path, before, replace(before, m.member("code", "coder")))
    assert [item[:6] for item in found] == ["IC3502"]


def build_envoy_gateway(service=None, *, has_proxy=True):
    """Return a protected service on Envoy Gateway, whose EnvoyProxy has these Service settings."""
    gateway = edit(m.gateway("inner", "lab"), {("spec", "gatewayClassName"): "eg"})
    if service:
        ref = {"group": "gateway.envoyproxy.io", "kind": "EnvoyProxy", "name": "own"}
        gateway["spec"]["infrastructure"] = {"parametersRef": ref}
    provider = {"type": "Kubernetes", "kubernetes": {"envoyService": service or {}}}
    proxy = m.build("gateway.envoyproxy.io/v1alpha1", "EnvoyProxy", "own", {"provider": provider})
    member = m.member(api_keys="keys")
    del member["spec"]["router"]["scheduler"]
    objects = [ENVOY, m.gateway_class(m.ENVOY_GATEWAY, "eg"), gateway, m.keys(), member]
    return [*objects, proxy] if has_proxy else objects


PATCH = {"value": {"spec": {"externalIPs": ["203.0.113.1"]}}}


@pytest.mark.parametrize(
    ("objects", "code"),
    [
        (build_envoy_gateway(), "IC8221"),
        (build_envoy_gateway({"type": "NodePort"}), "IC8221"),
        (build_envoy_gateway({"type": "ClusterIP"}, has_proxy=False), "IC8223"),
        (build_envoy_gateway({"type": "ClusterIP", "patch": PATCH}), "IC8223"),
        (replace(build_envoy_gateway(), m.gateway_class("example.com/gateway", "eg")), "IC8223"),
    ],
)
def test_keys_need_a_gateway_that_is_known_to_be_private(objects, code):
    assert [item[:6] for item in check(objects)] == [code]


def test_an_envoy_proxy_makes_a_gateway_private():
    objects = build_envoy_gateway({"type": "ClusterIP"})
    assert check(objects) == []
    out = explain(objects, "tiny", *KEY)
    assert "envoy-lab-inner-" in out
    assert "chat-kserve-workload-svc" in out


TO_INNER = {"name": "inner-istio", "port": 80}
INNER_HOST = "inner-istio.lab.svc.cluster.local"


def build_ingress(service):
    backend = {"service": {"name": service, "port": {"number": 80}}}
    return m.build("networking.k8s.io/v1", "Ingress", "front", {"defaultBackend": backend})


def build_virtual_service(gateway):
    http = [{"route": [{"destination": {"host": INNER_HOST}}]}]
    spec = {"hosts": ["front.test"], "gateways": [gateway], "http": http}
    return m.build("networking.istio.io/v1", "VirtualService", "front", spec, "web")


MIDDLE = edit(m.private_gateway(), {("metadata", "name"): "middle"})
ALIAS = m.build("v1", "Service", "alias", {"type": "ExternalName", "externalName": INNER_HOST})
FOREIGN = edit(
    m.route("front", TO_INNER | {"namespace": "lab"}), {("metadata", "namespace"): "web"}
)


@pytest.mark.parametrize(
    ("upstream_routes", "is_refused"),
    tiers.sample(
        [
            ([m.route("front", TO_INNER)], True),
            (
                [
                    MIDDLE,
                    m.route("step", TO_INNER, parent="lab/middle"),
                    m.route("front", {"name": "middle-istio", "port": 80}),
                ],
                True,
            ),
            ([FOREIGN], False),
            ([build_ingress("inner-istio")], False),
            ([build_ingress("chat-kserve-workload-svc")], False),
            ([build_ingress("alias"), ALIAS], False),
            ([build_virtual_service("public")], False),
        ],
        3,
    ),
)
def test_a_public_route_in_front_of_the_private_gateway_is_reported(upstream_routes, is_refused):
    objects = [*PROTECTED, m.gateway(), *upstream_routes]
    [found] = [item for item in check(objects) if item.startswith("IC8221")]
    assert "/front leads to its pods" in found
    assert ("refuses to publish" in found) == is_refused
    assert ("model=" not in offline(objects, "get", "routes", "-A").out) == is_refused


@pytest.mark.parametrize(
    "front", [m.route("front", TO_INNER, parent="lab/inner"), build_virtual_service("mesh")]
)
def test_a_private_route_may_forward_to_the_private_gateway(front):
    assert not [item for item in check([*PROTECTED, front]) if item.startswith("IC822")]
