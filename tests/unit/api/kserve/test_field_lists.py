"""The reconciler's view and admission's full model list the same fields."""

from typing import Any

import msgspec
import pytest
from pydantic import BaseModel

from ingressctl.api.kserve import inferencegraphs as graph_view
from ingressctl.api.kserve import inferenceservices as view
from ingressctl.api.kserve.models import inferencegraphs as graph_model
from ingressctl.api.kserve.models import inferenceservices as model

ADMISSION_ONLY = {
    "Component": {
        # every implementation becomes `model` before the view is read
        *view.FRAMEWORKS,
        # no route depends on them
        "autoScaling",
        "automountServiceAccountToken",
        "deploymentStrategy",
        "initContainers",
        "storageUris",
    },
    "Canary": set(),
    "Spec": {"tracing"},
    "Metadata": set(),
}
ROUTER_ONLY = {graph_view.TAG_FILTERS}
"""The controller adds this to the graph that routers mount. No user writes it."""
GRAPH_PAIRS: list[tuple[type[msgspec.Struct], type[BaseModel]]] = [
    (getattr(graph_view, name), getattr(graph_model, name))
    for name in ("Retries", "Fallback", "Step", "Node", "RouterTimeouts", "Spec")
]
PAIRS: list[tuple[type[msgspec.Struct], type[BaseModel]]] = [
    (view.Component, model.Predictor),
    (view.Canary, model.Canary),
    (view.Spec, model.Spec),
    (view.Metadata, model.Metadata),
    *GRAPH_PAIRS,
]
pairs = pytest.mark.parametrize(("quick", "full"), PAIRS, ids=lambda kind: kind.__name__)


def json_type(schema: dict[str, Any], definitions: dict[str, Any]) -> set[str]:
    """Return the JSON types that a field accepts, apart from null."""
    if "$ref" in schema:
        return json_type(definitions[schema["$ref"].rpartition("/")[2]], definitions)
    if "anyOf" in schema:
        found = [json_type(inner, definitions) for inner in schema["anyOf"]]
        return set().union(*found) - {"null"}
    if "enum" in schema:
        return {"string"} if all(isinstance(word, str) for word in schema["enum"]) else {"any"}
    return {schema.get("type", "any")} - {"null"}


@pairs
def test_struct_and_admission_model_have_the_same_fields(
    quick: type[msgspec.Struct], full: type[BaseModel]
) -> None:
    only = set() if (quick, full) in GRAPH_PAIRS else ADMISSION_ONLY[quick.__name__]
    assert set(full.model_fields) - set(quick.__struct_fields__) == only
    assert set(quick.__struct_fields__) - ROUTER_ONLY <= set(full.model_fields)


@pairs
def test_struct_and_admission_model_have_the_same_types(
    quick: type[msgspec.Struct], full: type[BaseModel]
) -> None:
    (ours,), definitions = msgspec.json.schema_components([quick], ref_template="#/$defs/{name}")
    ours = definitions[ours["$ref"].rpartition("/")[2]]
    theirs = full.model_json_schema()
    for name in ours["properties"].keys() - ROUTER_ONLY:
        schema = ours["properties"][name]
        assert json_type(schema, definitions) == json_type(
            theirs["properties"][name], theirs.get("$defs", {})
        ), name


def test_transformer_and_explainer_have_the_component_fields() -> None:
    shared = set(model.Component.model_fields)
    assert set(model.Transformer.model_fields) == shared
    assert set(model.Explainer.model_fields) == shared | {"art"}
