"""`explain` fails for an invalid object only if that object can affect the request."""

import json

import pytest

from tests.builders import inference_service
from tests.cli.cli_runner import run
from tests.cli.conftest import alone  # noqa: F401

HOST = "iris.demo.example.com"


def explain_beside_invalid_service(name, note):
    def build(name, annotations, **fields):
        model = {"containers": [{"name": "kserve-container", "image": "model:1"}]}
        return inference_service(
            {"predictor": {**model, **fields}}, name=name, namespace="demo", annotations=annotations
        )

    objects = build("iris", {}), build(name, {"note": note}, minReplicas=-1)
    text = "\n---\n".join(map(json.dumps, objects))
    return run("explain", f"http://{HOST}/", "-f", "-", "--against", "none", stdin=text.encode())


@pytest.mark.parametrize("name", ["rose", "timeout"], ids=["any-name", "a-word-of-the-output"])
def test_an_unrelated_invalid_service_is_skipped(name):
    result = explain_beside_invalid_service(name, "none")
    assert "skipped the invalid" in result.err
    assert result.code == 0


@pytest.mark.parametrize(
    ("name", "note"),
    [("iris-predictor", "none"), ("rose", HOST), ("rose", "*.example.com")],
    ids=["named-like-the-backend", "has-the-host", "has-a-wildcard"],
)
def test_an_invalid_service_that_may_affect_the_request_is_an_error(name, note):
    result = explain_beside_invalid_service(name, note)
    assert "skipped the invalid" not in result.err
    assert result.code == 2
