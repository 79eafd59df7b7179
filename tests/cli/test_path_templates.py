"""A pathTemplate is served at the path that clients send."""

import json

import pytest

from tests.builders import inference_service
from tests.cli.cli_runner import run
from tests.cli.objects import MODEL, POD, build

TEMPLATES = [("/modèles", "/mod%C3%A8les"), ("/a/./b/../模型", "/a/%E6%A8%A1%E5%9E%8B")]


def write(folder, prefix, mode="Standard", **components):
    ingress = {
        **dict.fromkeys(("ingressGateway", "kserveIngressGateway"), "kserve/edge"),
        "localGateway": "knative-serving/knative-local-gateway",
        "localGatewayService": "knative-local-gateway.istio-system.svc.cluster.local",
        "ingressDomain": "example.com",
        "pathTemplate": prefix + "/{{ .Namespace }}/{{ .Name }}",
    }
    config = build("v1", "ConfigMap", "inferenceservice-config", None, namespace="kserve")
    config["data"] = {"ingress": json.dumps(ingress)}
    del config["spec"]
    service = inference_service({"predictor": MODEL, **components}, name="oak", namespace="lab")
    service["metadata"]["annotations"] = {"serving.kserve.io/deploymentMode": mode}
    path = folder / "all.yaml"
    path.write_text("\n---\n".join(map(json.dumps, (config, service))))
    return "-f", path, "--against", "none"


@pytest.mark.parametrize("provider", ["gateway_api", "istio", "envoy"])
@pytest.mark.parametrize(("prefix", "sent"), TEMPLATES)
def test_the_route_matches_the_normalized_path(tmp_path, provider, prefix, sent):
    url = f"http://example.com{sent}/lab/oak/v1/models/oak:predict"
    done = run("explain", url, *write(tmp_path, prefix), "--provider", provider)
    assert "oak-predictor.lab" in done.out


@pytest.mark.parametrize(("prefix", "sent"), TEMPLATES)
def test_check_reports_the_template_if_kserve_writes_the_routes(tmp_path, prefix, sent):
    done = run("check", *write(tmp_path, prefix), "--setup", "kserve")
    assert (done.code, f"{sent}/namespace/name" in done.out) == (1, True), done.out


def test_a_path_is_no_regular_expression(tmp_path):
    flags = write(tmp_path, "/c++/(v1)", "Knative", explainer=POD)
    url = "http://example.com/c++/(v1)/lab/oak/v1/models/oak:explain"
    assert "oak-explainer.lab" in run("explain", url, *flags, "--provider", "istio").out


@pytest.mark.parametrize(
    ("setup", "expected"), [("ingressctl", "error [IC4160]"), ("kserve", "info [IC3328]")]
)
def test_an_invalid_gateway_stops_only_the_routes_that_ingressctl_writes(tmp_path, setup, expected):
    flags = (
        "--setup",
        setup,
        "--set",
        "inferenceservice-config.ingress.ingressGateway=kserve/my.edge",
    )
    done = run("check", *write(tmp_path, "", "Knative"), *flags, "--fail-on", "info")
    assert expected in done.out
