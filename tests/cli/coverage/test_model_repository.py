"""The gate on a repository with HTTPS, a login at the gateway and policies on the models' pods."""

import json
from pathlib import Path

import pytest

from tests.cli.cli_runner import run

MODEL = """
apiVersion: v1
kind: Namespace
metadata: {name: ml, labels: {istio-injection: enabled}}
---
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: oak, namespace: ml, annotations: {serving.kserve.io/deploymentMode: MODE}}
spec: {predictor: {model: {modelFormat: {name: sklearn}, storageUri: "gs://m/1"}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: config-domain, namespace: knative-serving}
data: {old.test: ""}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: inferenceservice-config, namespace: kserve}
data:
  ingress: '{"ingressDomain": "old.test", "urlScheme": "https", INGRESS}'
"""
ISTIO = MODEL.replace(
    "INGRESS",
    '"ingressGateway": "knative-serving/knative-ingress-gateway", '
    '"localGateway": "knative-serving/knative-local-gateway", '
    '"localGatewayService": "knative-local-gateway.istio-system.svc.cluster.local"',
)
POLICY = """---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
"""
LOGIN = f"""{POLICY}metadata: {{name: login, namespace: istio-system}}
spec:
  selector: {{matchLabels: {{istio: ingressgateway}}}}
  action: CUSTOM
  provider: {{name: oauth}}
  rules:
  - to:
    - operation:
        hosts: [oak-ml.old.test, oak-predictor-ml.old.test, oak.ml.old.test, "*.ml.old.test"]
"""
ON_PODS = f"""{POLICY}metadata: {{name: pods, namespace: ml}}
spec: {{rules: [{{from: [{{source: SOURCE}}]}}]}}
"""
GATEWAY_API = (
    MODEL.replace(
        "INGRESS",
        '"enableGatewayApi": true, "kserveIngressGateway": "gw/public", '
        '"ingressGateway": "gw/public", "localGateway": "gw/local", '
        '"localGatewayService": "local.gw.svc.cluster.local"',
    )
    + """---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: public, namespace: gw}
spec:
  gatewayClassName: eg
  listeners:
  - name: https
    port: 443
    protocol: HTTPS
    tls: {certificateRefs: [{name: tls}]}
    allowedRoutes: {namespaces: {from: All}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: local, namespace: gw}
spec:
  gatewayClassName: eg
  listeners: [{name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: "All"}}}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: config-network, namespace: knative-serving}
data: {ingress-class: gateway-api.ingress.networking.knative.dev}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: config-gateway, namespace: knative-serving}
data:
  external-gateways: '[{class: eg, gateway: gw/public, service: gw/public}]'
  local-gateways: '[{class: eg, gateway: gw/local, service: gw/local, reference-grants: true}]'
"""
)
TAGS = ("MODE}", 'MODE, serving.kserve.io/enable-tag-routing: "true"}')


@pytest.fixture
def gate(tmp_path, monkeypatch):
    """Return the warnings and errors that one textual edit introduces, by code."""
    monkeypatch.chdir(tmp_path)

    def check(text, edit, mode, provider="istio"):
        assert edit[0] in text
        for folder, version in (("old", text), ("new", text.replace(*edit, 2))):
            Path(folder).mkdir(exist_ok=True)
            Path(folder, "all.yaml").write_text(version.replace("MODE", mode))
        flags = ("--against", "old", "--prune", "--provider", provider, "-o", "json")
        found = json.loads(run("check", "-f", "new", *flags).out)["introduced"]
        return {item["code"]: item for item in found if item["level"] != "info"}

    return check


@pytest.mark.parametrize(
    "edit",
    [
        ("istio-injection: enabled", "team: ml"),
        ("istio-injection: enabled", "istio.io/dataplane-mode: ambient"),
        ("MODE}", 'MODE, sidecar.istio.io/inject: "false"}'),
    ],
)
def test_losing_the_sidecar_that_enforces_a_policy_is_not_checked(gate, edit):
    policy = ON_PODS.replace("SOURCE", '{requestPrincipals: ["*"]}')
    assert (
        "AuthorizationPolicy ml/pods" in gate(ISTIO + policy, edit, "Standard")["IC1701"]["message"]
    )
    assert "IC1701" not in gate(ISTIO, edit, "Standard")


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_a_new_domain_that_the_login_does_not_cover_is_reported(gate, mode):
    found = gate(ISTIO + LOGIN, ("old.test", "new.test"), mode)
    assert "not behind AuthorizationPolicy istio-system/login" in found["IC8010"]["message"]
    assert found["IC3501"]["help"].endswith("--ignore IC3501=InferenceService/ml/oak")
    assert "IC8010" not in gate(ISTIO, ("old.test", "new.test"), mode)


@pytest.mark.parametrize(
    ("source", "is_open"),
    [("{namespaces: [istio-system]}", True), ('{requestPrincipals: ["*"]}', False)],
)
def test_a_policy_that_admits_the_gateway_protects_no_tag_host(gate, source, is_open):
    found = gate(ISTIO + LOGIN + ON_PODS.replace("SOURCE", source), TAGS, "Standard")
    assert ("IC8041" in found) == is_open


@pytest.mark.parametrize("edit", [('"All"', "Same"), (", reference-grants: true", "")])
def test_cutting_off_knatives_local_gateway_loses_urls(gate, edit):
    assert "IC3501" in gate(GATEWAY_API, edit, "Knative", "gateway_api")


def test_a_knative_canary_and_its_promotion_pass(gate):
    canary = ('m/1"}', 'm/2"}, canaryTrafficPercent: 10')
    assert not gate(ISTIO, canary, "Knative")
    assert not gate(ISTIO.replace(*canary), (", canaryTrafficPercent: 10", ""), "Knative")


def test_a_new_model_passes_on_a_gateway_with_only_https(gate):
    assert gate(GATEWAY_API, ("name: oak", "name: elm"), "Standard", "gateway_api").keys() == {
        "IC3501"
    }
