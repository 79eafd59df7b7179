"""`check` reports a Knative-mode service that has no local gateway to forward to."""

import json

import pytest
import yaml

from ingressctl.api.kserve.config.configmaps import KSERVE_DEFAULTS
from tests.cli.cli_runner import run
from tests.cli.repository.files import obj


def list_warnings(provider, unset, mode="Knative"):
    ingress = {key: value for key, value in KSERVE_DEFAULTS["ingress"].items() if key != unset}
    data = {"ingress": json.dumps(ingress), "deploy": json.dumps({"defaultDeploymentMode": mode})}
    spec = {"predictor": {"containers": [{"name": "kserve-container", "image": "model"}]}}
    objects = (
        obj("v1", "ConfigMap", "inferenceservice-config", "kserve", data=data),
        obj("v1", "Service", "web", "lab", spec={"ports": [{"port": 80}]}),
        obj("serving.kserve.io/v1beta1", "InferenceService", "iris", "lab", spec=spec),
    )
    args = ("check", "-f", "-", "--against", "none", "-o", "json", "--provider", provider)
    done = run(*args, stdin=yaml.safe_dump_all(objects).encode())
    findings = json.loads(done.out)["findings"]
    return [item["message"] for item in findings if item["code"] in ("IC3307", "IC3329")]


@pytest.mark.parametrize(
    ("provider", "needed", "optional"),
    [
        ("istio", "localGatewayService", "localGateway"),
        ("gateway_api", "localGatewayService", "localGateway"),
        ("envoy", "localGateway", "localGatewayService"),
    ],
)
def test_the_setting_that_the_provider_needs_is_named(provider, needed, optional):
    (message,) = list_warnings(provider, needed)
    assert f"ingress.{needed} is not set" in message
    assert not list_warnings(provider, optional)
    assert not list_warnings(provider, needed, "Standard")


def test_contour_forwards_to_the_component_service():
    assert not list_warnings("contour", "localGatewayService")
