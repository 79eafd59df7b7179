"""The container of an ART explainer."""

import json
from typing import Any

import pytest

from ingressctl.api.refs import Raw
from tests.unit.sources.kserve.inferenceservice import builders

CUSTOM = {"containers": [{"name": "kserve-container", "image": "example/server:1"}]}
HOST = ["--predictor_host", "iris-predictor.team-a"]
FIRST = ["--model_name", "iris", "--http_port", "8080"]


def explainer(compat: str = "better", *others: Raw, **art: Any) -> dict[str, Any]:
    spec = {"predictor": CUSTOM, "explainer": {"art": {"type": "SquareAttack", **art}}}
    outcome = builders.reconcile(builders.service(spec), *others, chosen=builders.settings(compat))
    pod = builders.child(outcome, "apps/Deployment", "iris-explainer")["spec"]["template"]["spec"]
    (container,) = pod["containers"]
    return dict(container)


def test_arguments_follow_from_the_key() -> None:
    made = explainer(config={"nb_classes": "10", "a": "1"}, storageUri="s3://bucket/model")
    assert made["args"] == [
        *FIRST,
        *HOST,
        *("--storage_uri", "/mnt/models", "--adversary_type", "SquareAttack"),
        *("--a", "1", "--nb_classes", "10"),
    ]
    assert not {"type", "config", "storageUri"} & made.keys()


def test_own_arguments_come_last_and_once() -> None:
    """KServe adds them twice."""
    own, attack = ["--predictor_host=other"], ["--adversary_type", "SquareAttack"]
    assert explainer(args=own)["args"] == [*FIRST, *attack, *own]
    assert explainer("kserve", args=own)["args"] == [*FIRST, *attack, *own, *own]


@pytest.mark.parametrize(
    ("art", "image"),
    [
        ({}, "registry/art:7"),
        ({"runtimeVersion": "8"}, "registry/art:8"),
        ({"image": "example/own:1", "runtimeVersion": "8"}, "example/own:1"),
    ],
)
def test_the_configuration_names_the_image(art: dict[str, Any], image: str) -> None:
    config = builders.config("Standard")
    explainers = json.dumps({"art": {"image": "registry/art", "defaultImageVersion": "7"}})
    config = {**config, "data": {**config["data"], "explainers": explainers}}
    assert explainer("better", config, **art)["image"] == image


def test_image_defaults_to_that_of_kserve() -> None:
    assert explainer()["image"] == "kserve/art-explainer:latest"
