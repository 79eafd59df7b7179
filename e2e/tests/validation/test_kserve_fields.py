"""Our field lists and CRDs have every field of the KServe SDK that the tests pin."""

import json
import subprocess

import pytest

from e2e.bed import crds
from ingressctl.api.schemas import unknown_fields

ROOTS = {
    "InferenceService": "V1beta1InferenceServiceSpec",
    "InferenceGraph": "V1alpha1InferenceGraphSpec",
}
DUMP_MODELS = """
import json
from kserve import models
print(json.dumps({
    name: {model.attribute_map[key]: kind for key, kind in model.openapi_types.items()}
    for name, model in vars(models).items() if hasattr(model, "attribute_map")
}))
"""


@pytest.fixture(scope="module")
def models(kserve):
    """Provide the type of each field, by the name of the SDK's model."""
    result = subprocess.run(
        [kserve, "-c", DUMP_MODELS], capture_output=True, check=True, timeout=120
    )
    return json.loads(result.stdout.splitlines()[-1])


def build_sample(kind, models):
    """Return a value that sets every field of a type. Kubernetes' own types stay empty."""
    if kind.startswith("list["):
        return [build_sample(kind.removeprefix("list[").removesuffix("]"), models)]
    if kind.startswith("dict("):
        inner = kind.removesuffix(")").partition(", ")[2]
        return {"key": build_sample(inner, models)} if inner in models else {}
    return {name: build_sample(one, models) for name, one in models.get(kind, {}).items()}


def list_pruned(value, schema, path):
    """Yield the paths that the API server would drop."""
    if isinstance(value, list):
        yield from list_pruned(value[0], schema["items"], path) if "items" in schema else ()
        return
    for name, inner in value.items():
        known = schema.get("properties", {}).get(name) or schema.get("additionalProperties")
        if known:
            yield from list_pruned(inner, known, f"{path}.{name}")
        elif not schema.get("x-kubernetes-preserve-unknown-fields"):
            yield f"{path}.{name}"


@pytest.mark.parametrize("kind", ROOTS)
def test_no_field_of_the_sdk_is_unknown(kind, models):
    spec = build_sample(ROOTS[kind], models)
    assert len(spec) > 4
    assert [item.path for item in unknown_fields.find({"kind": kind, "spec": spec})] == []


@pytest.mark.parametrize("kind", ROOTS)
def test_the_crd_keeps_every_field_of_the_sdk(kind, models):
    (crd,) = (item for item in crds.load_project_crds() if item["spec"]["names"]["kind"] == kind)
    schema = crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"]
    assert list(list_pruned(build_sample(ROOTS[kind], models), schema, "spec")) == []
