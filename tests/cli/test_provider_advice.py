"""A help line suggests exactly the providers that have the missing feature."""

import json

import pytest
import yaml

from ingressctl.core.provider_support import installed
from tests.builders import inference_service
from tests.cli.cli_runner import run

MODEL = {"modelFormat": {"name": "sklearn"}, "storageUri": "gs://models/iris/1"}
CANARY = {"trafficPercent": 10, "predictor": {"name": "blue", "model": MODEL}}
PATH_TEMPLATE = "inferenceservice-config.ingress.pathTemplate=/{{ .Namespace }}/{{ .Name }}"


@pytest.mark.parametrize(
    ("spec", "flags", "code", "names"),
    [
        ({"canary": [CANARY]}, (), "IC4001", "contour, envoy, gateway_api or istio"),
        ({}, ("--set", PATH_TEMPLATE), "IC4301", "envoy, gateway_api or istio"),
    ],
)
def test_the_suggestion_follows_the_capabilities(spec, flags, code, names):
    service = inference_service(
        {"predictor": {"model": MODEL}, **spec},
        name="iris",
        annotations={"serving.kserve.io/deploymentMode": "Standard"},
    )
    words = ("check", "-f", "-", "--against", "none", "--provider", "ingress", "-o", "json")
    done = run(*words, *flags, stdin=yaml.safe_dump(service).encode())
    advice = [item["help"] for item in json.loads(done.out)["findings"] if item["code"] == code]
    assert advice == [f"use the {names} provider; select it with --provider"]


def test_no_provider_is_named_if_none_is_suitable():
    assert installed.suggest_providers(lambda _: False).startswith("do without the feature")
