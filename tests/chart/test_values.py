"""Every value is described, checked by the schema, and used by a template."""

import json
import re
from collections.abc import Iterator, Mapping
from functools import reduce
from operator import getitem
from typing import Any, get_args

import jsonschema
import pytest
import yaml

from ingressctl import __version__
from ingressctl.api.annotations.registry import INTERNAL_KEYS
from ingressctl.core.settings import Part
from ingressctl.reconcile.resources import rbac
from tests.chart import files

SCHEMA: dict[str, Any] = json.loads((files.CHART / "values.schema.json").read_text("utf-8"))
VALUES = files.values()
LINES = (files.CHART / "values.yaml").read_text("utf-8").splitlines()
TEMPLATES = "".join(
    path.read_text("utf-8") for path in sorted((files.CHART / "templates").rglob("*.*"))
)
FREE = frozenset({"resources", "ingress"})
"""Mappings of Kubernetes' own form: a value as a whole."""


def leaves(values: Mapping[str, Any], path: tuple[str, ...] = ()) -> Iterator[tuple[str, ...]]:
    for key, value in values.items():
        if isinstance(value, dict) and value and key not in FREE:
            yield from leaves(value, (*path, key))
        else:
            yield (*path, key)


def described(lines: list[str]) -> Iterator[str]:
    """Keys directly below a comment of a value, which begins with two dashes."""
    comment = False
    for line in lines:
        text = line.strip()
        if text.startswith("# -- "):
            comment = True
        elif not text.startswith("#"):
            if comment:
                yield text.partition(":")[0]
            comment = False


def in_schema(schema: Mapping[str, Any], path: tuple[str, ...] = ()) -> Iterator[tuple[str, ...]]:
    for key, inner in schema["properties"].items():
        if "properties" in inner:
            yield from in_schema(inner, (*path, key))
        else:
            yield (*path, key)


def test_every_value_has_its_comment() -> None:
    assert list(described(LINES)) == [path[-1] for path in leaves(VALUES)]


def test_the_schema_has_the_values_and_no_others() -> None:
    assert set(in_schema(SCHEMA)) - {("global",)} == set(leaves(VALUES))


def test_the_shipped_values_are_valid() -> None:
    jsonschema.Draft7Validator.check_schema(SCHEMA)
    jsonschema.validate(VALUES, SCHEMA)


@pytest.mark.parametrize(
    "wrong",
    [
        {"provider": "Not a name"},
        {"templateProviders": {"mine": {"files": {"../provider.yaml": ""}}}},
        {"configuration": {"extra": {"agent": "{}"}}},
        {"providers": []},
        {"provders": ["istio"]},
        {"write": ["everything"]},
        {"gateway": {"service": {"port": "80"}}},
        {"compat": "worse"},
        {"namespaces": ["Not_A_Name"]},
    ],
    ids=str,
)
def test_a_wrong_value_is_refused(wrong: dict[str, Any]) -> None:
    with pytest.raises(jsonschema.ValidationError):
        jsonschema.validate({**VALUES, **wrong}, SCHEMA)


@pytest.mark.parametrize("path", list(leaves(VALUES)), ids=".".join)
def test_every_value_is_used(path: tuple[str, ...]) -> None:
    assert re.search(rf"\.Values\.{re.escape('.'.join(path))}\b", TEMPLATES)


def test_the_templates_know_no_further_values() -> None:
    known = {".".join(path) for path in leaves(VALUES)}
    used = set(re.findall(r"\.Values\.([A-Za-z.]+)", TEMPLATES))
    keys = ("gatewayCertificates", "gatewayImplementation", "ingressDomain", "modelHost")
    keys += ("additionalProviders", "disableHTTPRouteTimeout", "kserveIngressGateway")
    keys += ("localGateway",)
    ingress = {f"configuration.ingress.{key}" for key in keys}
    parents = {
        "knative",
        "gateway",
        "gateway.internal",
        "gateway.service",
        "gateway.trustedProxies",
        "gatewayResource",
        "webhook",
    }
    assert used - known == {*parents, *ingress}


@pytest.mark.parametrize(
    "path", sorted(files.SITUATIONS.glob("*.yaml")), ids=lambda path: path.stem
)
def test_values_files_match_the_schema(path) -> None:
    jsonschema.validate(yaml.safe_load(path.read_text("utf-8")), SCHEMA)


def test_defaults_for_reused_values_match_values_yaml() -> None:
    defaults = yaml.safe_load((files.CHART / "files" / "defaults.yaml").read_text("utf-8"))
    for path in leaves(defaults):
        assert reduce(getitem, path, defaults) == reduce(getitem, path, VALUES), path


def test_the_schema_knows_the_parts() -> None:
    assert [*SCHEMA["properties"]["write"]["items"]["enum"], "serving"] == list(get_args(Part))


def test_certificate_secret_name_matches_the_rbac_rules() -> None:
    assert f"secretName: {rbac.CERTIFICATES}\n" in TEMPLATES


def test_the_chart_is_of_the_programs_version() -> None:
    chart = yaml.safe_load((files.CHART / "Chart.yaml").read_text("utf-8"))
    assert chart["version"] == chart["appVersion"] == __version__


def test_custom_resources_are_left_to_others() -> None:
    """Helm never upgrades the contents of crds/, and KServe may own these CRDs."""
    assert not (files.CHART / "crds").exists()
    assert "kind: CustomResourceDefinition" not in TEMPLATES


def test_check_knows_the_annotations_of_the_controllers_deployment() -> None:
    text = (files.CHART / "templates" / "controller" / "deployment.yaml").read_text("utf-8")
    assert set(re.findall(r"ingressctl\.dev/[a-z-]+", text)) <= INTERNAL_KEYS
