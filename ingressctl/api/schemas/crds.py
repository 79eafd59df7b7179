"""Generate CustomResourceDefinitions from the admission models.

A test keeps the files in crds/ in sync with this output. Schemas are structural: references are
inlined and null is removed. Every level preserves unknown fields, so that installing these CRDs in
the place of KServe's drops nothing that is stored.
"""

from collections.abc import Iterable, Mapping
from typing import Any

import msgspec
import yaml
from pydantic import BaseModel

from ingressctl.api.kserve.inferenceservices import GROUP
from ingressctl.api.kserve.models.inferencegraphs import InferenceGraph
from ingressctl.api.kserve.models.inferenceservices import InferenceService
from ingressctl.api.kserve.models.servingruntimes import ServingRuntime
from ingressctl.api.kserve.models.storagecontainers import ClusterStorageContainer
from ingressctl.api.records import Record

Schema = dict[str, Any]

_KEEP = {
    "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
    "helm.sh/resource-policy": "keep",
    "kustomize.toolkit.fluxcd.io/prune": "disabled",
}
"""Deleting a CRD deletes all of its objects, so no deployer may prune or uninstall one."""

_DROPPED = frozenset({"title", "additionalProperties", "default", "$defs"})


class PrinterColumn(Record):
    """A column in the output of `kubectl get`."""

    name: str
    path: str
    type: str = "string"


class CrdDefinition(Record):
    """The inputs for generating one CRD. `model` is an admission model or a finished schema."""

    kind: str
    plural: str
    version: str
    namespaced: bool
    model: type[BaseModel] | Schema
    columns: tuple[PrinterColumn, ...]
    short: tuple[str, ...] = ()
    status: bool = False
    group: str = GROUP
    categories: tuple[str, ...] = ()
    labels: Mapping[str, str] = msgspec.field(default_factory=dict)

    @property
    def file(self) -> str:
        """The file name in crds/."""
        return f"{self.group}_{self.plural}.yaml"


_TRAFFIC = ".status.components.predictor.traffic"
_AGE = PrinterColumn("Age", ".metadata.creationTimestamp", "date")
_RUNTIME_COLUMNS = (
    PrinterColumn("Disabled", ".spec.disabled", "boolean"),
    PrinterColumn("ModelType", ".spec.supportedModelFormats[*].name"),
    PrinterColumn("Containers", ".spec.containers[*].name"),
    _AGE,
)

DEFINITIONS = (
    CrdDefinition(
        "InferenceService",
        "inferenceservices",
        "v1beta1",
        namespaced=True,
        model=InferenceService,
        columns=(
            PrinterColumn("URL", ".status.url"),
            PrinterColumn("Ready", ".status.conditions[?(@.type=='Ready')].status"),
            PrinterColumn("Prev", f"{_TRAFFIC}[?(@.tag=='prev')].percent", "integer"),
            PrinterColumn("Latest", f"{_TRAFFIC}[?(@.latestRevision==true)].percent", "integer"),
            PrinterColumn("PrevRolledoutRevision", f"{_TRAFFIC}[?(@.tag=='prev')].revisionName"),
            PrinterColumn(
                "LatestReadyRevision", f"{_TRAFFIC}[?(@.latestRevision==true)].revisionName"
            ),
            _AGE,
        ),
        short=("isvc",),
        status=True,
    ),
    CrdDefinition(
        "ServingRuntime",
        "servingruntimes",
        "v1alpha1",
        namespaced=True,
        model=ServingRuntime,
        columns=_RUNTIME_COLUMNS,
    ),
    CrdDefinition(
        "ClusterServingRuntime",
        "clusterservingruntimes",
        "v1alpha1",
        namespaced=False,
        model=ServingRuntime,
        columns=_RUNTIME_COLUMNS,
    ),
    CrdDefinition(
        "ClusterStorageContainer",
        "clusterstoragecontainers",
        "v1alpha1",
        namespaced=False,
        model=ClusterStorageContainer,
        columns=(_AGE,),
    ),
    CrdDefinition(
        "InferenceGraph",
        "inferencegraphs",
        "v1alpha1",
        namespaced=True,
        model=InferenceGraph,
        columns=(
            PrinterColumn("URL", ".status.url"),
            PrinterColumn("Ready", ".status.conditions[?(@.type=='Ready')].status"),
            _AGE,
        ),
        short=("ig",),
        status=True,
    ),
)


class _NoAliasDumper(yaml.SafeDumper):
    """A YAML dumper that emits no anchors or aliases."""

    def ignore_aliases(self, data: Any) -> bool:
        """Write repeated values in full."""
        return True


def render_files(definitions: Iterable[CrdDefinition] = DEFINITIONS) -> Mapping[str, str]:
    """Return the content of each CRD's file, keyed by file name."""
    return {
        definition.file: yaml.dump(
            build_manifest(definition), Dumper=_NoAliasDumper, sort_keys=False, width=100
        )
        for definition in definitions
    }


def build_manifest(definition: CrdDefinition) -> dict[str, Any]:
    """Build the CustomResourceDefinition for one kind."""
    names: dict[str, Any] = {
        "kind": definition.kind,
        "listKind": f"{definition.kind}List",
        "plural": definition.plural,
        "singular": definition.kind.lower(),
    }
    if definition.short:
        names["shortNames"] = list(definition.short)
    if definition.categories:
        names["categories"] = list(definition.categories)
    labels = {"labels": dict(definition.labels)} if definition.labels else {}
    name = f"{definition.plural}.{definition.group}"
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": name, **labels, "annotations": dict(_KEEP)},
        "spec": {
            "group": definition.group,
            "names": names,
            "scope": "Namespaced" if definition.namespaced else "Cluster",
            "versions": [_build_version(definition)],
        },
    }


def _build_version(definition: CrdDefinition) -> dict[str, Any]:
    columns = [
        {"name": column.name, "type": column.type, "jsonPath": column.path}
        for column in definition.columns
    ]
    model = definition.model
    schema = model if isinstance(model, dict) else _build_root_schema(model)
    version: dict[str, Any] = {
        "name": definition.version,
        "served": True,
        "storage": True,
        "additionalPrinterColumns": columns,
        "schema": {"openAPIV3Schema": schema},
    }
    return version | ({"subresources": {"status": {}}} if definition.status else {})


def _build_root_schema(model: type[BaseModel]) -> Schema:
    """Build the top-level schema, leaving metadata for the API server to validate."""
    json_schema = model.model_json_schema()
    schema = to_structural(json_schema, json_schema.get("$defs", {}))
    schema["properties"] = {
        "apiVersion": {"type": "string"},
        "kind": {"type": "string"},
        **schema["properties"],
        "metadata": {"type": "object"},
    }
    schema["required"] = [name for name in schema["required"] if name != "metadata"]
    return schema


def to_structural(schema: Schema, definitions: Mapping[str, Schema]) -> Schema:
    """Convert a pydantic JSON schema to a Kubernetes structural schema."""
    schema = _resolve(schema, definitions)
    result: Schema = {key: value for key, value in schema.items() if key not in _DROPPED}
    if schema.get("default"):
        result["default"] = schema["default"]
    if "properties" in schema:
        result["properties"] = {
            name: to_structural(inner, definitions) for name, inner in schema["properties"].items()
        }
    if "items" in schema:
        result["items"] = to_structural(schema["items"], definitions)
    values = schema.get("additionalProperties")
    if isinstance(values, dict):
        result["additionalProperties"] = to_structural(values, definitions)
    return result


def _resolve(schema: Schema, definitions: Mapping[str, Schema]) -> Schema:
    """Remove the null alternative from a schema and follow its reference."""
    if "anyOf" in schema:
        (schema,) = [inner for inner in schema["anyOf"] if inner.get("type") != "null"]
    if "$ref" in schema:
        return definitions[schema["$ref"].rpartition("/")[2]]
    return schema
