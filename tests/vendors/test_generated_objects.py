"""For random services and settings, the real CRDs accept every object that a provider generates.

This applies the OpenAPI schemas of the standard channel. Their CEL rules and Istio's webhook need a
cluster, so `e2e/tests/validation` sends the same configurations to one.
"""

import os
from functools import cache

import jsonschema
import pytest

from e2e.bed import go_modules
from ingressctl.api.refs import ref_of
from ingressctl.finding_codes import codes
from tests import random_configurations, tiers
from tests.vendors import generator, modules

SEEDS = range(int(os.environ.get("INGRESSCTL_FUZZ", "300")) // 2)
CRDS = {
    "contour": (go_modules.CONTOUR, "examples/contour/01-crds.yaml"),
    "gateway_api": (go_modules.GATEWAY_API, "config/crd/standard/*_[hr]*.yaml"),
    "istio": (go_modules.ISTIO_API, "kubernetes/customresourcedefinitions.gen.yaml"),
}
REJECTIONS = (codes.ROUTE_EXCEEDS_LIMIT, codes.KINGRESS_CANNOT_BE_SERVED)


def forbid_unknown_fields(schema):
    """The API server would drop such a field, or refuse it in a server-side apply."""
    if "items" in schema:
        return {**schema, "items": forbid_unknown_fields(schema["items"])}
    if "properties" not in schema:
        return schema
    fields = {name: forbid_unknown_fields(inner) for name, inner in schema["properties"].items()}
    return {**schema, "properties": fields, "additionalProperties": False}


@cache
def load_validators(provider):
    module, pattern = CRDS[provider]
    return {
        kind: jsonschema.Draft4Validator(forbid_unknown_fields(schema["properties"]["spec"]))
        for path in modules.folder(module).glob(pattern)
        for _, kind, _, schema in generator.load_schemas(path)
    }


def has_ambiguous_parents(spec):
    """Apply the one CEL rule that is stricter in the standard channel than in our own schema."""
    keys = [
        (parent["kind"], parent.get("namespace"), parent["name"], parent.get("sectionName"))
        for parent in spec.get("parentRefs", ())
    ]
    return len(set(keys)) < len(keys)


@pytest.mark.parametrize("seed", tiers.sample(SEEDS, 8))
@pytest.mark.parametrize("provider", CRDS)
def test_an_owner_gets_valid_objects_or_a_finding(provider, seed):
    simulation = random_configurations.simulate(seed, provider)
    objects = random_configurations.list_generated(simulation, seed, provider)
    for obj in objects:
        errors = load_validators(provider)[obj["kind"]].iter_errors(obj["spec"])
        assert not [f"{error.json_path}: {error.message}" for error in errors], ref_of(obj)
        assert not has_ambiguous_parents(obj["spec"]), ref_of(obj)
    rejected = [
        step for step in simulation.steps if any(item.code in REJECTIONS for item in step.findings)
    ]
    assert not any(step.output.objects for step in rejected)
    if not random_configurations.is_odd(seed):
        assert not [step.findings for step in rejected]
        assert not [step.errors for step in simulation.steps if step.errors]
