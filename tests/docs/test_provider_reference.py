"""The author of a provider finds every value in the reference, and needs only public modules."""

import ast
import inspect
import re
from typing import get_args

import pytest

from ingressctl import __version__
from ingressctl.api.records import replace
from ingressctl.core import model
from ingressctl.core.provider import Capability, Readiness
from ingressctl.core.snapshot import Reader
from ingressctl.providers import contract
from ingressctl.providers.template import context, definition, provider, table_reader
from tests.docs import public_api
from tools.docs.generator import ROOT

REFERENCE = (ROOT / "docs/reference/provider-api.md").read_text("utf-8")
GUIDE = (ROOT / "docs/gateways/custom.md").read_text("utf-8")


def find_row(field):
    rows = (line for line in REFERENCE.splitlines() if line.startswith("| "))
    return next((row for row in rows if f"`{field}`" in row.split(" | ")[0]), "")


def build_variables():
    """Return a value of each kind, with every optional mapping and list filled."""
    route = contract.CASES[0].route
    [group], pairs = route.groups, (("name", "value"),)
    split = replace(group.rules[0].splits[0], response_headers=pairs)
    match = model.Match(model.PathMatch("exact", "/"), (model.HeaderMatch("name", "present"),))
    filters = (model.SetHeaders(pairs), model.RewritePath("full", "/"), model.Redirect())
    group = replace(group, rules=(model.Rule("rule", (split,), (match,), filters),))
    route = replace(route, groups=(group,), cors=model.Cors(()), tls=(model.Tls((), "secret"),))
    [variables] = context.iter_contexts((route,), "rule")
    rule = variables["rule"]
    return variables | {"match": rule["matches"][0], "split": rule["splits"][0]}


@pytest.mark.parametrize(("name", "fields"), build_variables().items(), ids=build_variables())
def test_each_field_of_a_variable_has_its_shape(name, fields):
    for field, value in fields.items():
        row = find_row(f"{name}.{field}")
        assert row, field
        item = value[0] if value and isinstance(value, list) else value
        is_own_variable = re.search(r"`\[(group|host|rule|match|split)\]`", row)
        if item and isinstance(item, dict) and not is_own_variable:
            assert "{" + ", ".join(item) + "}" in row


def test_each_field_that_a_template_returns_is_listed():
    fields = (*table_reader._Rule.model_fields, *definition.Definition.model_fields)
    assert [field for field in fields if not find_row(field)] == []


def test_each_filter_is_listed():
    assert [name for name in provider._FILTERS if f"\\| {name}" not in REFERENCE] == []


def test_the_pages_name_only_public_modules():
    public = set()
    for module, name in public_api.iter_names():
        public |= {module, f"{module}.{name}"}
    text = REFERENCE + GUIDE
    named = set(re.findall(r"`(ingressctl(?:\.\w+)+)", text))
    for path in (ROOT / "examples/my-gateway").rglob("*.py"):
        for node in ast.parse(path.read_text("utf-8")).body:
            if isinstance(node, ast.ImportFrom) and node.module.startswith("ingressctl"):
                named |= {f"{node.module}.{alias.name}" for alias in node.names}
    assert len(named) > 10
    # The list has only classes and functions, so a constant or alias is public with its module.
    assert named - public == {"ingressctl.api.refs.Raw", "ingressctl.core.provider.BASIC"}
    assert re.findall(r"\w+/\w+\.py", re.sub("<!--.*-->", "", text)) == []


def test_the_guide_builds_on_the_image_of_this_version():
    assert f"BASE=registry.example.com/ingressctl:{__version__} " in GUIDE


def test_each_method_of_the_reader_and_field_of_readiness_is_named():
    methods = (name for name, value in vars(Reader).items() if inspect.isfunction(value))
    names = (*(name for name in methods if not name.startswith("_")), *Readiness.__struct_fields__)
    assert [name for name in names if not re.search(f"`{name}[`(]", REFERENCE)] == []


def test_each_capability_is_named():
    assert [name for name in get_args(Capability) if f"`{name}`" not in REFERENCE] == []
