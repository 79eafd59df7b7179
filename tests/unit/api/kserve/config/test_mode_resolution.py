"""The deployment mode comes from the status, a valid annotation or the default, in that order."""

import json

import pytest

from ingressctl.api.kserve.config import mode_resolution
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION
from ingressctl.api.kserve.releases import Feature

STANDARD = {"deploy": '{"defaultDeploymentMode": "RawDeployment"}'}
DISALLOWED = {
    "inferenceService": json.dumps({"serviceAnnotationDisallowedList": [MODE_ANNOTATION]})
}


@pytest.mark.parametrize(
    ("recorded", "annotated", "config", "lacking", "expected"),
    [
        ("Serverless", "Standard", STANDARD, (), "Knative"),
        (None, "Serverless", STANDARD, (), "Knative"),
        (None, "Raw", STANDARD, (), "Standard"),
        (None, "Knative", STANDARD | DISALLOWED, (), "Standard"),
        (None, "Knative", STANDARD, (Feature.NEW_MODE_NAMES,), "Standard"),
        ("Knative", None, STANDARD, (Feature.RECORDED_MODE,), "Standard"),
        (7, ["Knative"], STANDARD, (), "Standard"),
        (None, "Standard", {"inferenceService": "{"}, (), "Standard"),
        (None, None, {"deploy": "{"}, (), ""),
        (None, None, {}, (), ""),
    ],
)
def test_the_first_valid_source_decides(recorded, annotated, config, lacking, expected):
    obj = {
        "metadata": {"annotations": {MODE_ANNOTATION: annotated}},
        "status": {"deploymentMode": recorded},
    }
    assert mode_resolution.resolve(obj, config.get, frozenset(lacking)) == expected


def test_a_recorded_mode_does_not_depend_on_the_configuration():
    keys = []
    mode = mode_resolution.resolve({"status": {"deploymentMode": "Standard"}}, keys.append)
    assert (mode, keys) == ("Standard", [])
