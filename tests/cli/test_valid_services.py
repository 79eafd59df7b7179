"""A valid new service passes `--fail-on warning`, whatever its kind, mode and provider."""

import json

import pytest
import yaml

from tests import tiers
from tests.cli.cli_runner import run
from tests.cli.objects import GRAPH, MODEL, POD, build

PROVIDERS = ("", "istio", "gateway_api", "ingress", "contour", "envoy", "traefik", "openshift")


def build_kserve(mode, label):
    marks = {"annotations": {"serving.kserve.io/deploymentMode": mode}}
    private = {**marks, "labels": {label: "cluster-local"}}
    service = ("serving.kserve.io/v1beta1", "InferenceService")
    return [
        build(*service, "oak", {"predictor": MODEL}, **marks),
        build(*service, "elm", {"predictor": MODEL, "transformer": POD, "explainer": POD}, **marks),
        build(*service, "fir", {"predictor": POD}, **private),
        build("serving.kserve.io/v1alpha1", "InferenceGraph", "ash", GRAPH, **marks),
    ]


def build_knative():
    version, template = "serving.knative.dev/v1", {"template": {"spec": POD}}
    target = {"apiVersion": version, "kind": "Service", "name": "oak"}
    claim = ("networking.internal.knative.dev/v1alpha1", "ClusterDomainClaim")
    return [
        build(version, "Service", "oak", template),
        build(version, "Configuration", "elm", template),
        build(version, "Route", "elm", {"traffic": [{"configurationName": "elm", "percent": 100}]}),
        build("serving.knative.dev/v1beta1", "DomainMapping", "oak.example.org", {"ref": target}),
        build(*claim, "oak.example.org", {"namespace": "lab"}, namespace=""),
    ]


INPUTS = {
    "Standard": build_kserve("Standard", "networking.kserve.io/visibility"),
    "Knative": build_kserve("Knative", "networking.knative.dev/visibility"),
    "Serving": build_knative(),
}


def check(objects, *flags):
    words = ("check", "-f", "-", "--against", "none", "--fail-on", "warning", "-o", "json")
    done = run(*words, *flags, stdin=yaml.safe_dump_all(objects).encode())
    found = json.loads(done.out)["findings"]
    severe = (item for item in found if item["level"] != "info")
    return done.code, {(item["code"], item["objects"][0]["name"]) for item in severe}


UNSERVED = {
    ("Standard", "openshift"): {"elm"},  # :explain needs an exact or regex path
    **{("Knative", name): {"oak", "elm"} for name in ("ingress", "traefik", "openshift")},
}
"""The services that a provider cannot serve, so that a warning is due."""


@pytest.mark.parametrize("write", tiers.sample(["routes", "routes,workloads"]))
@pytest.mark.parametrize("provider", tiers.sample(PROVIDERS, 2))
@pytest.mark.parametrize("name", INPUTS)
def test_only_services_that_cannot_be_served_get_a_warning(name, provider, write):
    flags = ("--provider", provider) if provider else ()
    expected = {("IC4001", service) for service in UNSERVED.get((name, provider), ())}
    assert check(INPUTS[name], "--write", write, *flags) == (int(bool(expected)), expected)


@pytest.mark.parametrize(
    ("api_version", "kind", "name", "is_reported"),
    [
        ("v1", "Namespace", "lab", False),
        ("v1", "ServiceAccount", "oak", False),
        ("v1", "ConfigMap", "settings", False),
        ("v1", "Secret", "token", False),
        ("apps/v1", "Deployment", "oak", False),
        ("v1", "ConfigMap", "config-domain", True),
        ("v1", "Service", "oak", False),
    ],
)
def test_duplicates_are_reported_only_if_they_affect_routing(api_version, kind, name, is_reported):
    _, found = check([build(api_version, kind, name, {}) for _ in range(2)])
    assert found == ({("IC1502", name)} if is_reported else set())
