"""Statuses of an unexpected shape, which a CRD without a schema can store."""

from datetime import UTC, datetime
from typing import Any

import pytest

from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import engine
from ingressctl.reconcile.resources import cache_filter
from tests.builders import inference_service

STATUSES: list[Any] = [
    [],
    {"conditions": {}},
    {"conditions": ["x"]},
    {"components": []},
    {"components": {"predictor": "x"}},
    {"address": "x"},
    {"url": {}},
]


@pytest.mark.parametrize("status", STATUSES)
def test_malformed_status_is_rebuilt(status: Any) -> None:
    obj = {
        **inference_service(
            {"predictor": {"containers": [{"name": "kserve-container", "image": "m"}]}},
            name="iris",
            namespace="a",
            uid="1",
        ),
        "status": status,
    }
    world = Snapshot.of([obj])
    done = engine.run(world, Settings(), now=datetime(2026, 1, 1, tzinfo=UTC))
    (step,) = done.steps
    assert step.status is not None
    assert all(isinstance(item, dict) for item in step.status["conditions"])


def test_non_object_status_is_dropped() -> None:
    obj = {
        "apiVersion": "serving.kserve.io/v1beta1",
        "kind": "InferenceService",
        "metadata": {"name": "iris", "namespace": "a"},
        "status": "x",
    }
    taken = cache_filter.filter_object(obj, None, Settings())
    assert taken.obj == {key: value for key, value in obj.items() if key != "status"}
