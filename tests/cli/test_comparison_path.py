"""`check` evaluates the connections that a plan's comparison really makes."""

import re

import pytest

from ingressctl.api.kserve import rollouts
from tests.cli import mesh_inputs as mesh

PLAN = "{compare: {configMap: rows}, steps: [{weight: 100}]}"
CAPACITY = "autoscaling.knative.dev/target-burst-capacity"
ACTIVATOR_PODS = {"metadata": {"labels": {"app": "activator"}}}
INSTALLED = (
    mesh.RELEASE,
    mesh.component("controller", mesh.SIDECAR),
    mesh.namespace("knative-serving", mesh.INJECTED),
    mesh.build("apps/v1", "Deployment", "knative-serving", "activator", template=ACTIVATOR_PODS),
)


def isolate(namespace, *sources, port=None, **spec):
    key = "kubernetes.io/metadata.name"
    peers = [{"namespaceSelector": {"matchLabels": {key: name}}} for name in sources]
    rules = [{"from": peers, "ports": [{"port": port}] if port else []}]
    return mesh.build("networking.k8s.io/v1", "NetworkPolicy", namespace, ingress=rules, **spec)


def authorize(action, **source):
    rules = [{"from": [{"source": source}]}]
    return mesh.security("AuthorizationPolicy", "lab", action=action, rules=rules)


def check(mode, *objects, **annotations):
    annotations[rollouts.PLAN_ANNOTATION] = PLAN
    output = mesh.run("check", objects=objects, mode=mode, annotations=annotations)
    return re.findall(r"\w+ \[IC59\d\d\].*comparison.*\n.*", output)


@pytest.mark.parametrize(
    ("capacity", "policy", "text"),
    [
        ("211", isolate("knative-serving", "istio-system"), "networkPolicy.knativeActivator"),
        ("211", isolate("knative-serving", "ingressctl", port=80), "to the activator"),
        ("211", isolate("knative-serving", "ingressctl", port=8012), ""),
        ("211", isolate("ingressctl", policyTypes=["Egress"]), "add a rule for this connection"),
        ("211", isolate("lab", "ingressctl"), "from the activator"),
        ("211", isolate("lab", "knative-serving"), "enough pods to bypass the activator"),
        ("-1", isolate("lab", "knative-serving"), ""),
        ("0", isolate("knative-serving", "istio-system"), "while a revision has no pods"),
        ("211", mesh.allow("knative-serving", "istio-system"), "error [IC5904]"),
        ("211", mesh.allow("lab", "knative-serving"), "warning [IC5906]"),
        ("-1", mesh.allow("lab", "knative-serving"), ""),
        ("0", mesh.allow("lab", "knative-serving"), "error [IC5904]"),
        ("211", authorize("ALLOW", requestPrincipals=["*"]), "help: remove compare"),
    ],
)
def test_the_path_to_a_revision_depends_on_its_burst_capacity(capacity, policy, text):
    found = check("Knative", *INSTALLED, policy, **{CAPACITY: capacity})
    assert [text in finding for finding in found] == ([True] if text else []), found


@pytest.mark.parametrize(
    ("policy", "text"),
    [
        (isolate("knative-serving", "istio-system"), ""),
        (isolate("lab", "istio-system"), "to the model's pods"),
        (isolate("lab", "ingressctl"), ""),
        (authorize("DENY", notRequestPrincipals=["*"]), "sends no credentials"),
        (authorize("ALLOW", principals=["cluster.local/ns/ingressctl/sa/ingressctl"]), ""),
    ],
)
@pytest.mark.parametrize("installed", [INSTALLED, ()])
def test_standard_mode_has_one_connection(installed, policy, text):
    found = check("Standard", *installed, policy)
    assert [text in finding for finding in found] == ([True] if text else []), found


def test_the_annotation_of_openshift_ai_stands_for_its_policy():
    (finding,) = check("Knative", **{"security.opendatahub.io/enable-auth": "true"})
    assert "asks for a token" in finding
