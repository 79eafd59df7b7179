"""Fuzz manifests: the simulation ends with findings or errors, never with an exception.

Valid manifests are mutated at random places with random JSON. An object is used unless it violates
the schema of its kind (api/schemas/shapes). INGRESSCTL_FUZZ=N runs N examples for each test.
"""

import copy
import os
from dataclasses import replace
from datetime import UTC, datetime
from typing import Any

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from ingressctl.api.schemas import shapes
from ingressctl.core.compat.differences import KSERVE
from ingressctl.core.settings import Part, Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import engine
from tests import tiers
from tests.cases import case_loader, comparison
from tests.fuzz.object_mutations import JSON, broken, paths

NOW = datetime(2026, 1, 1, tzinfo=UTC)
EXAMPLES = int(os.environ.get("INGRESSCTL_FUZZ", "400"))


def worlds() -> list[list[dict[str, Any]]]:
    """The inputs of the recorded cases."""
    found = [
        run.case["input"]
        for run in case_loader.load_runs()
        if run.compat == "kserve" and "input" in run.case
    ]
    return [comparison.parse_documents(text) for text in dict.fromkeys(found)]


WORLDS = worlds()

EVERYTHING = frozenset[Part](("routes", "workloads"))
CHOSEN = (
    Settings(),
    Settings(write=EVERYTHING),
    Settings(assume="ready"),
    Settings(compat=KSERVE, write=EVERYTHING),
    Settings(compat=KSERVE, write=EVERYTHING, assume="ready"),
)


@st.composite
def broken_worlds(draw: st.DrawFn) -> list[dict[str, Any]]:
    objects = copy.deepcopy(draw(st.sampled_from(WORLDS)))
    for _ in range(draw(st.integers(1, 3))):
        obj = draw(st.sampled_from(objects))
        keys = [path for path in paths(obj) if path[0] not in ("apiVersion", "kind")]
        broken(obj, draw(st.sampled_from(keys)), draw(JSON))
    return [obj for obj in objects if shapes.find_type_error(obj) is None]


@pytest.mark.slow
@pytest.mark.parametrize("provider", tiers.sample(["", "istio", "gateway_api", "ingress", "envoy"]))
@given(objects=broken_worlds(), chosen=st.sampled_from(CHOSEN))
@settings(
    max_examples=EXAMPLES // 5,
    suppress_health_check=[HealthCheck.too_slow, HealthCheck.data_too_large],
)
def test_a_cascade_never_raises(
    provider: str, objects: list[dict[str, Any]], chosen: Settings
) -> None:
    engine.run(Snapshot.of(objects), replace(chosen, provider=provider), now=NOW, passes=3)


@pytest.mark.parametrize("value", tiers.sample([True, "x", {"a": 1}, [True], [[1]]], 2), ids=str)
def test_a_graph_reads_any_pod_template_of_its_stored_router(value: Any) -> None:
    world, index = next(
        (objects, index)
        for objects in WORLDS
        for index, obj in enumerate(objects)
        if obj["kind"] == "Deployment" and "--graph-json" in str(obj)
    )
    for path in paths(world[index]["spec"]["template"], ("spec", "template")):
        objects = copy.deepcopy(world)
        broken(objects[index], path, value)
        if shapes.find_type_error(objects[index]) is None:
            assert engine.run(Snapshot.of(objects), CHOSEN[1], now=NOW, passes=1).steps


def test_every_recorded_object_has_the_shape_of_its_kind() -> None:
    """Our schemas accept every object that a real API server has stored."""
    faults = [
        str(fault)
        for objects in WORLDS
        for obj in objects
        if (fault := shapes.find_type_error(obj))
    ]
    assert faults == []
