"""Oversized annotations and Secrets are named, and change nothing for other services."""

import json

import pytest

from ingressctl.api.annotations import registry
from ingressctl.api.refs import format_annotation_path, kind_of, ref_of
from ingressctl.core.status import conditions
from tests.access import builders
from tests.access.results import Result
from tests.oversized import readers
from tests.oversized.generator import SEEDS, put
from tests.oversized.steps import (
    MAX_STATUS_BYTES,
    assert_fails_and_keeps_everything,
    edit,
    get_step,
)

REFUSED = [item for item in registry.ANNOTATIONS if item.kinds and not item.is_lenient]
SECRETS = {
    "many keys": (builders.KEYS, {"a": "\n".join(map(str, range(100_000)))}),
    "many entries": (builders.KEYS, {f"n{number}": f"k{number}" for number in range(20_000)}),
    "long key": (builders.KEYS, {"a": "k" * 700_000}),
    "long key set": (builders.jwt(jwksSecret="keys"), {"jwks.json": "[" * 700_000}),
}


@pytest.mark.parametrize(
    ("seed", "annotation"),
    [
        pytest.param(seed, item, id=f"{seed}-{item.key}")
        for seed in ("InferenceService", "InferenceGraph", "Service", "DomainMapping")
        for item in REFUSED
        if item.applies_to(kind_of(SEEDS[seed][0]))
    ],
)
def test_a_long_annotation_is_refused_by_name(seed, annotation):
    annotations = {annotation.key: "a b," * 50_000}
    if annotation.requires:
        annotations[annotation.requires] = registry.BY_KEY[annotation.requires].example
    objects = [put(SEEDS[seed][0], ("metadata", "annotations"), annotations), *SEEDS[seed][1:]]
    [error] = readers.admit(objects).errors
    assert error.path == format_annotation_path(annotation.key)
    if seed == "InferenceService" and annotation.access:  # Istio loses the public route
        _, simulation = edit(seed, objects)
        status = json.dumps(get_step(simulation, ref_of(objects[0])).status)
        assert annotation.key in status
        assert len(status) < MAX_STATUS_BYTES
    elif seed == "InferenceService":
        assert_fails_and_keeps_everything(seed, objects, error.path)


@pytest.mark.parametrize("name", SECRETS)
def test_an_oversized_secret_fails_only_its_service(name):
    annotations, entries = SECRETS[name]
    service, other = builders.service(annotations=annotations), builders.service("other", {})
    result = Result([*builders.configure(), service, other, builders.secret(entries=entries)])
    statuses = {step.ref.name: step.status for step in result.steps}
    ready = conditions.get_condition(statuses["iris"], "Ready")
    assert ready["reason"] == "AccessSecretInvalid"
    assert "Secret team-a/keys" in ready["message"]
    assert len(json.dumps(statuses["iris"])) < MAX_STATUS_BYTES
    assert conditions.get_status(statuses["other"], "Ready") == "True"
