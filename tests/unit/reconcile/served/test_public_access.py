"""The ingress settings and annotations for CORS and HTTPS reach the public routes."""

import json

import pytest

from ingressctl.api.kserve.config import cors
from ingressctl.core.model import Cors
from tests.builders import annotate
from tests.unit.plan.checks.findings import found
from tests.unit.plan.checks.objects import config, standard
from tests.unit.plan.simulate.simulation import Simulation, service
from tests.unit.sources.kserve.inferencegraph.builders import graph

SETTINGS = {"httpsRedirect": True, "cors": {"allowOrigins": ["https://app.example.com"]}}
OWNERS = [service(), service("Knative"), graph()]


def list_settings(cluster):
    return {(route.https_redirect, route.cors and route.cors.origins) for route in cluster.xds}


@pytest.mark.parametrize("obj", OWNERS)
def test_annotations_override_the_ingress_settings(obj):
    cluster = Simulation(obj, "envoy", **SETTINGS)
    assert list_settings(cluster) == {(True, ("https://app.example.com",))}
    overrides = {
        "ingressctl.dev/https-redirect": "false",
        "ingressctl.dev/cors": "http://a:3000, https://*.b.io",
    }
    cluster.patch({"metadata": {"annotations": overrides}})
    assert list_settings(cluster) == {(False, ("http://a:3000", "https://*.b.io"))}
    cluster.patch({"metadata": {"annotations": {"ingressctl.dev/cors": ""}}})
    assert list_settings(cluster) == {(False, None)}


def test_a_cluster_local_service_gets_neither():
    cluster = Simulation(service("Knative"), "envoy", **SETTINGS)
    cluster.patch({"metadata": {"labels": {"networking.knative.dev/visibility": "cluster-local"}}})
    assert list_settings(cluster) == {(False, None)}


def test_json_annotation():
    origins = ["HTTPS://App.io:443", "https://app.io"]
    text = json.dumps({"allowOrigins": origins, "allowCredentials": True, "maxAge": 60})
    cluster = Simulation(annotate(graph(), {"ingressctl.dev/cors": text}), "envoy")
    expected = Cors(
        ("https://app.io",), ("GET", "POST"), ("Authorization", "Content-Type"), (), True, 60
    )
    assert [route.cors for route in cluster.xds] == [expected]


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("app.example.com", "is not an origin"),
        ("https://app.example.com/", "is not an origin"),
        ("https://a.*.com", "is not an origin"),
        ("https://a.com:70000", "is not an origin"),
        ("https://a|b.com", "is not an origin"),
        (",".join(f"https://{n}.com" for n in range(65)), "at most 64"),
        ("{", "Invalid JSON"),
        ('{"allowOrigin": ["*"]}', "unknown field 'allowOrigin'; did you mean allowOrigins"),
        ('{"allowOrigins": ["*"], "allowCredentials": true}', "cannot be combined"),
        ('{"allowOrigins": ["*"], "allowHeaders": ["a\\r\\nb: c"]}', "is not a header name"),
    ],
)
def test_invalid_policies(text, message):
    with pytest.raises(cors.CorsError, match=message):
        cors.parse_annotation(text)


@pytest.mark.parametrize("obj", OWNERS)
@pytest.mark.parametrize("key", ["ingressctl.dev/cors", "ingressctl.dev/https-redirect"])
def test_an_invalid_annotation_keeps_the_routes_and_is_reported(obj, key):
    cluster = Simulation(obj, "istio", **SETTINGS)
    before = cluster.specs
    cluster.patch({"metadata": {"annotations": {key: "yes"}}})
    assert cluster.specs == before
    assert cluster.ready["status"] == "False"
    assert key in cluster.ready["message"]


def test_a_provider_without_the_features_reports_them():
    findings = found([config(**SETTINGS), standard()], "better")
    lost = " ".join(dict(item.args)["what"] for item in findings if item.code == "IC4001")
    assert "the CORS policy" in lost
    assert "the redirect to HTTPS" in lost
