"""crds/ matches the models, and an API server would accept it."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from ingressctl.api.schemas import crds

FOLDER = Path(__file__).parents[4] / "crds"
WRITE = (
    'python -c "from pathlib import Path; from ingressctl.api.schemas import crds; '
    "[Path('crds', name).write_text(text) for name, text in crds.render_files().items()]\""
)

definitions = pytest.mark.parametrize(
    "definition", crds.DEFINITIONS, ids=lambda definition: definition.kind
)


def schemas(schema: dict[str, Any], path: str) -> Iterator[tuple[str, dict[str, Any]]]:
    yield path, schema
    for name, inner in (schema.get("properties") or {}).items():
        yield from schemas(inner, f"{path}.{name}")
    for key in ("items", "additionalProperties"):
        if key in schema:
            yield from schemas(schema[key], f"{path}[{key}]")


def root(definition: crds.CrdDefinition) -> dict[str, Any]:
    (version,) = crds.build_manifest(definition)["spec"]["versions"]
    schema: dict[str, Any] = version["schema"]["openAPIV3Schema"]
    return schema


@pytest.mark.parametrize("file", sorted(crds.render_files()))
def test_the_files_are_those_of_the_models(file: str) -> None:
    assert (FOLDER / file).read_text() == crds.render_files()[file], f"regenerate them: {WRITE}"


@definitions
def test_schemas_are_structural(definition: crds.CrdDefinition) -> None:
    """apiextensions.k8s.io/v1 requires a type everywhere, and forbids references and nulls."""
    allowed = {"type", "description", "properties", "items", "additionalProperties", "required"}
    allowed |= {"enum", "minimum", "maximum", "default", "x-kubernetes-preserve-unknown-fields"}
    allowed |= {"pattern", "x-kubernetes-int-or-string"}
    for path, schema in schemas(root(definition), definition.kind):
        free = schema.get("x-kubernetes-preserve-unknown-fields")
        free = free or schema.get("x-kubernetes-int-or-string")
        assert "type" in schema or free, path
        assert set(schema) <= allowed, path
        assert not ("properties" in schema and "additionalProperties" in schema), path
        assert set(schema.get("required", ())) <= set(schema.get("properties", ())), path


@definitions
def test_no_stored_field_is_dropped(definition: crds.CrdDefinition) -> None:
    """The CRDs replace those of any release or fork of KServe."""
    for path, schema in schemas(root(definition), ""):
        if schema.get("type") == "object" and path != ".metadata":
            is_map = "additionalProperties" in schema
            assert is_map or schema["x-kubernetes-preserve-unknown-fields"] is True, path


def test_columns_are_those_that_users_know() -> None:
    (version,) = crds.build_manifest(crds.DEFINITIONS[0])["spec"]["versions"]
    titles = [column["name"].upper() for column in version["additionalPrinterColumns"]]
    assert titles == [
        "URL",
        "READY",
        "PREV",
        "LATEST",
        "PREVROLLEDOUTREVISION",
        "LATESTREADYREVISION",
        "AGE",
    ]


def test_graphs_have_the_columns_that_users_know() -> None:
    (definition,) = [item for item in crds.DEFINITIONS if item.kind == "InferenceGraph"]
    assert [column.name.upper() for column in definition.columns] == ["URL", "READY", "AGE"]
    assert definition.short == ("ig",)


def test_canaries_name_their_bounds_and_need_no_model_name() -> None:
    canary = root(crds.DEFINITIONS[0])["properties"]["spec"]["properties"]["canary"]["items"]
    percent = canary["properties"]["trafficPercent"]
    assert (percent["minimum"], percent["maximum"]) == (0, 100)
    assert canary["properties"]["predictor"]["properties"]["model"]["required"] == ["modelFormat"]


def test_no_anchors() -> None:
    assert all("&id" not in text for text in crds.render_files().values())
    assert all(yaml.safe_load(text)["kind"] for text in crds.render_files().values())


@pytest.mark.parametrize("path", sorted(FOLDER.rglob("*.yaml")), ids=lambda path: path.stem)
def test_no_deployer_deletes_a_crd(path: Path) -> None:
    annotations = yaml.load(path.read_text(), yaml.CSafeLoader)["metadata"]["annotations"]
    assert annotations["argocd.argoproj.io/sync-options"] == "Prune=false,Delete=false"
    assert annotations["kustomize.toolkit.fluxcd.io/prune"] == "disabled"
    assert annotations["helm.sh/resource-policy"] == "keep"
