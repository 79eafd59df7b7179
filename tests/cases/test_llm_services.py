"""The prediction for an LLMInferenceService equals what KServe's controller writes.

A case is a folder with `input.yaml` and `expected.yaml`, next to a `defaults.yaml` that all cases
share. INGRESSCTL_LLM_CASES names a further directory of them, recorded from the real controller
shortly before 0.21. The cases of this repository describe 0.22.
"""

import os
from datetime import UTC, datetime
from pathlib import Path

import pytest
import yaml

from ingressctl.api.records import replace
from ingressctl.api.refs import labels_of, ref_of
from ingressctl.core.kinds import GATEWAY, HTTP_ROUTE, LLM_CONFIG, LLM_INFERENCE_SERVICE
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import engine

DIRECTORIES = (Path(__file__).with_name("llm_services"), os.environ.get("INGRESSCTL_LLM_CASES"))
CASES = [
    folder
    for directory in filter(None, DIRECTORIES)
    for folder in sorted(Path(directory).iterdir())
    if folder.is_dir()
]
CLUSTER = Settings(listed=frozenset({GATEWAY, HTTP_ROUTE, LLM_CONFIG}))
"""A case has all the objects of its cluster, so a reference to any other is broken."""


def load(path):
    return [obj for obj in yaml.load_all(path.read_text(), yaml.CSafeLoader) if obj]


def summarize(obj):
    if ref_of(obj).group_kind != LLM_INFERENCE_SERVICE:
        return {"labels": labels_of(obj), "spec": obj["spec"]}
    status = obj.get("status", {})
    failing = [
        condition for condition in status.get("conditions", ()) if condition["status"] == "False"
    ]
    return {
        "url": status.get("url"),
        "addresses": status.get("addresses"),
        "failure": [item["reason"] for item in failing if item["type"] == "Ready"],
    }


@pytest.mark.parametrize("case", CASES, ids=lambda case: f"{case.parent.name}/{case.name}")
def test_the_prediction_equals_the_case(case):
    start = Snapshot.of(load(case.parent / "defaults.yaml") + load(case / "input.yaml"))
    settings = replace(CLUSTER, kserve_release="0.22" if case.parent == DIRECTORIES[0] else "0.21")
    result = engine.run(start, settings, now=datetime(2026, 1, 1, tzinfo=UTC)).snapshot
    expected = {ref_of(obj): summarize(obj) for obj in load(case / "expected.yaml")}
    predicted = {
        ref: summarize(obj)
        for obj in result
        if (ref := ref_of(obj)) in expected or start.get(ref) is None
    }
    assert predicted == expected
