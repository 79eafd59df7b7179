"""The merge of a manifest knows every default of the vendors' CRDs that it claims to know."""

import pytest
import yaml

from e2e.bed import go_modules
from ingressctl.plan.manifests import crd_defaults
from ingressctl.reconcile.resources import kinds
from tests.vendors import modules

CRDS = [
    (go_modules.GATEWAY_API, "config/crd/experimental/*.yaml"),
    (go_modules.ENVOY_GATEWAY, "charts/gateway-helm/charts/crds/crds/generated/*.yaml"),
    (go_modules.ISTIO_API, "kubernetes/customresourcedefinitions.gen.yaml"),
]


def iter_defaults(name, schema):
    if "default" in schema:
        yield name, schema["default"]
    for key, inner in schema.get("properties", {}).items():
        yield from iter_defaults(key, inner)
    for inner in (schema.get("items"), schema.get("additionalProperties")):
        if isinstance(inner, dict):
            yield from iter_defaults(name, inner)


@pytest.mark.slow
@pytest.mark.parametrize(("module", "pattern"), CRDS)
def test_every_default_is_known(module, pattern):
    paths = modules.folder(module).glob(pattern)
    documents = (
        item for path in paths for item in yaml.load_all(path.read_text(), yaml.CSafeLoader)
    )
    crds = [
        item["spec"]
        for item in documents
        if item and item.get("kind") == "CustomResourceDefinition"
        if item["spec"]["group"] in crd_defaults.BY_GROUP
        if kinds.is_known((item["spec"]["group"], item["spec"]["names"]["kind"]))
    ]
    unknown = {
        f"{crd['names']['kind']} {name}: {value}"
        for crd in crds
        for version in crd["versions"]
        for name, value in iter_defaults(
            "spec", version["schema"]["openAPIV3Schema"]["properties"]["spec"]
        )
        if not crd_defaults.is_default(name, value, crd_defaults.BY_GROUP[crd["group"]])
    }
    assert crds
    assert sorted(unknown) == []
