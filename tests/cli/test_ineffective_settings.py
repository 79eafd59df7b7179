"""`check` reports settings that do nothing or cannot work, and not their working neighbors."""

import json

import pytest
import yaml

from tests.builders import inference_service
from tests.cli.cli_runner import run
from tests.cli.objects import GRAPH, MODEL, POD, build

KNATIVE = "autoscaling.knative.dev/"
HPA = {f"{KNATIVE}class": "hpa.autoscaling.knative.dev"}
CLASS = "serving.kserve.io/autoscalerClass"
GATEWAY_API = "gateway.networking.k8s.io/v1"
CPU = {"type": "Resource", "resource": {"name": "cpu", "target": {"averageUtilization": 50}}}
QUERY = {"backend": "prometheus", "serverAddress": "http://prometheus", "query": "up"}
EXTERNAL = {"type": "External", "external": {"metric": QUERY, "target": {"value": 1}}}


def list_findings(code, *objects):
    stdin = yaml.safe_dump_all(objects).encode()
    done = run("check", "-f", "-", "--against", "none", "-o", "json", stdin=stdin)
    return [finding for finding in json.loads(done.out)["findings"] if finding["code"] == code]


def assert_reported(found, text):
    assert [text in item["message"] for item in found] == ([True] if text else []), found


def config(name, data):
    obj = build("v1", "ConfigMap", name, None, namespace="knative-serving")
    return {**obj, "data": data}


@pytest.mark.parametrize(
    ("mode", "annotations", "fields", "text"),
    [
        ("Standard", {}, {"minReplicas": 0}, "keeps one replica"),
        ("Standard", {}, {"minReplicas": 2, "maxReplicas": 4, "scaleTarget": 50}, ""),
        ("Standard", {}, {"containerConcurrency": 1}, "containerConcurrency"),
        ("Standard", {f"{KNATIVE}window": "60s"}, {}, "no effect in Standard mode"),
        ("Standard", {}, {"annotations": {f"{KNATIVE}target": "5"}}, "no effect in Standard mode"),
        ("Standard", {}, {"autoScaling": {"metrics": [EXTERNAL]}}, "ignores External"),
        ("Standard", {}, {"autoScaling": {"metrics": [CPU]}, "scaleTarget": 5}, "scaleTarget"),
        ("Standard", {CLASS: "none"}, {"maxReplicas": 3}, "class none"),
        ("Standard", {CLASS: "none"}, {"minReplicas": 2, "maxReplicas": 2}, ""),
        (
            "Standard",
            {CLASS: "keda"},
            {"minReplicas": 0, "autoScaling": {"metrics": [CPU]}},
            "KEDA",
        ),
        (
            "Standard",
            {CLASS: "keda"},
            {"minReplicas": 0, "autoScaling": {"metrics": [EXTERNAL]}},
            "",
        ),
        ("Knative", {}, {"minReplicas": 0, "containerConcurrency": 1}, ""),
        ("Knative", HPA, {"minReplicas": 0}, "HPA class"),
        ("Knative", {**HPA, f"{KNATIVE}scale-down-delay": "5m"}, {}, "HPA class ignores"),
        ("Knative", {f"{KNATIVE}max-scale": "3"}, {}, "maxReplicas applies"),
        ("Knative", {f"{KNATIVE}minScale": "0"}, {}, "minReplicas applies"),
        ("Knative", {f"{KNATIVE}min-scale": "2"}, {"minReplicas": 2}, ""),
        ("Knative", {f"{KNATIVE}target": "5"}, {}, ""),
        ("Knative", {f"{KNATIVE}target": "5"}, {"scaleTarget": 9}, "scaleTarget applies"),
        ("Knative", {f"{KNATIVE}windw": "60s"}, {}, "is ignored"),
        ("Knative", {CLASS: "keda"}, {}, "no effect in Knative mode"),
        ("Knative", {}, {"autoScaling": {"metrics": [CPU]}}, "autoScaling"),
    ],
)
def test_scaling_of_an_inference_service(mode, annotations, fields, text):
    annotations = {"serving.kserve.io/deploymentMode": mode, **annotations}
    spec = {"predictor": {**MODEL, **fields}}
    obj = inference_service(spec, name="oak", namespace="lab", annotations=annotations)
    assert_reported(list_findings("IC1402", obj), text)


@pytest.mark.parametrize(("mode", "text"), [("Standard", "keeps one replica"), ("Knative", "")])
def test_scaling_of_a_graph(mode, text):
    spec, marks = {**GRAPH, "minReplicas": 0}, {"serving.kserve.io/deploymentMode": mode}
    obj = build("serving.kserve.io/v1alpha1", "InferenceGraph", "ash", spec, annotations=marks)
    assert_reported(list_findings("IC1402", obj), text)


@pytest.mark.parametrize(
    ("annotations", "data", "text"),
    [
        ({f"{KNATIVE}min-scale": "0"}, {}, ""),
        ({f"{KNATIVE}min-scale": "0", **HPA}, {}, "HPA class"),
        (
            {f"{KNATIVE}minScale": "0"},
            {"pod-autoscaler-class": HPA[f"{KNATIVE}class"]},
            "HPA class",
        ),
        ({f"{KNATIVE}min-scale": "0"}, {"enable-scale-to-zero": "false"}, "enable-scale-to-zero"),
        ({"serving.knative.dev/rollout-duration": "60s"}, {}, "on the template"),
    ],
)
def test_scaling_of_a_knative_service(annotations, data, text):
    template = {"metadata": {"annotations": annotations}, "spec": POD}
    obj = build("serving.knative.dev/v1", "Service", "oak", {"template": template})
    assert_reported(list_findings("IC1920", obj, config("config-autoscaler", data)), text)


@pytest.mark.parametrize("name", ["config-autoscaler", "config-kourier", "config-logging"])
def test_a_key_inside_the_example(name):
    assert_reported(list_findings("IC1104", config(name, {"_example": "a-key: x"})), "a-key")


def test_a_misspelled_field_of_a_kingress():
    spec = {"rules": [{"host": ["a.example.org"]}]}
    obj = build("networking.internal.knative.dev/v1alpha1", "Ingress", "oak", spec)
    assert_reported(list_findings("IC1120", obj), "did you mean hosts?")


ROUTE = {"route": [{"destination": {"host": "oak"}}]}
REDIRECT = {"type": "RequestRedirect", "requestRedirect": {"scheme": "https"}}
BACKENDS = {"backendRefs": [{"name": "oak", "port": 80}]}
ISTIO = ("networking.istio.io/v1", "VirtualService", "http")
HTTP_ROUTE = (GATEWAY_API, "HTTPRoute", "rules")
PROXY = ("projectcontour.io/v1", "HTTPProxy", "routes")


@pytest.mark.parametrize(
    ("kind", "rule", "text"),
    [
        (ISTIO, ROUTE, ""),
        (ISTIO, {"route": []}, "no action"),
        (ISTIO, {**ROUTE, "redirect": {"uri": "/"}}, "both route and redirect"),
        (ISTIO, {**ROUTE, "directResponse": {"status": 200}}, "both route and directResponse"),
        (ISTIO, {**ROUTE, "delegate": {"name": "a"}}, "both delegate and route"),
        (ISTIO, {"redirect": {"uri": "/"}, "rewrite": {"uri": "/"}}, "both redirect and rewrite"),
        (ISTIO, {"route": ROUTE["route"] * 2}, "total weight of 0"),
        (ISTIO, {"route": [{"weight": 1}]}, "has no destination"),
        (HTTP_ROUTE, {"filters": [REDIRECT]}, ""),
        (HTTP_ROUTE, {"filters": [REDIRECT], **BACKENDS}, "and backendRefs"),
        (HTTP_ROUTE, {"backendRefs": [{"name": "oak"}]}, "without a port"),
        (PROXY, {"services": [{"name": "oak", "port": 80}]}, ""),
        (PROXY, {"conditions": [{"prefix": "/"}]}, "no action"),
    ],
)
def test_the_actions_of_a_rule(kind, rule, text):
    spec = {kind[2]: [rule], **({"hosts": ["oak"]} if kind == ISTIO else {})}
    assert_reported(list_findings("IC3328", build(*kind[:2], "oak", spec)), text)


def build_gateway(class_name="edge", **listener):
    listeners = [{"name": "web", "port": 80, "protocol": "HTTP", **listener}]
    return build(
        GATEWAY_API, "Gateway", "front", {"gatewayClassName": class_name, "listeners": listeners}
    )


def build_grant(source, target):
    spec = {
        "from": [{"group": "gateway.networking.k8s.io", "kind": source, "namespace": "lab"}],
        "to": [{"group": "", "kind": target}],
    }
    return build(GATEWAY_API, "ReferenceGrant", "grant", spec, namespace="other")


FOREIGN = {"name": "shared", "namespace": "other"}
SECURE = build_gateway(port=443, protocol="HTTPS", tls={"certificateRefs": [FOREIGN]})
MIRROR = {"type": "RequestMirror", "requestMirror": {"backendRef": {**FOREIGN, "port": 80}}}
DELEGATIONS = {"delegations": [{"secretName": "shared", "targetNamespaces": ["*"]}]}
ATTACHED = build(
    GATEWAY_API, "HTTPRoute", "oak", {"parentRefs": [{"name": "front"}], "rules": [BACKENDS]}
)


@pytest.mark.parametrize(
    ("obj", "permit"),
    [
        (SECURE, build_grant("Gateway", "Secret")),
        (
            build(GATEWAY_API, "ListenerSet", "more", {"listeners": SECURE["spec"]["listeners"]}),
            build_grant("ListenerSet", "Secret"),
        ),
        (
            build(GATEWAY_API, "HTTPRoute", "oak", {"rules": [{"filters": [MIRROR]}]}),
            build_grant("HTTPRoute", "Service"),
        ),
        (
            build(GATEWAY_API, "TLSRoute", "oak", {"rules": [{"backendRefs": [FOREIGN]}]}),
            build_grant("TLSRoute", "Service"),
        ),
        (
            build(*PROXY[:2], "oak", {"virtualhost": {"tls": {"secretName": "other/shared"}}}),
            build(PROXY[0], "TLSCertificateDelegation", "all", DELEGATIONS, namespace="other"),
        ),
    ],
)
def test_a_reference_to_another_namespace(obj, permit):
    assert_reported(list_findings("IC5804", obj, build_grant("UDPRoute", "Pod")), "shared")
    assert_reported(list_findings("IC5804", obj, permit), "")


def test_a_listener_is_only_unusable_if_the_grants_are_known():
    assert_reported(list_findings("IC5009", SECURE, ATTACHED), "")
    other_grant = build_grant("HTTPRoute", "Service")
    assert_reported(list_findings("IC5009", SECURE, ATTACHED, other_grant), "has no certificate")


@pytest.mark.parametrize(
    ("class_name", "levels"), [("eg", ["warning"]), ("unheard-of", ["info"]), ("istio", [])]
)
def test_an_external_name_backend(class_name, levels):
    alias = build("v1", "Service", "oak", {"type": "ExternalName", "externalName": "example.net"})
    objects = (build_gateway(class_name), ATTACHED, alias)
    assert [finding["level"] for finding in list_findings("IC3405", *objects)] == levels
    words = ("explain", "http://a.example.org/", "-f", "-", "--against", "none")
    trace = run(*words, stdin=yaml.safe_dump_all(objects).encode()).out
    assert ("returns 500" in trace) == (levels == ["warning"])
