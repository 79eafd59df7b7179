"""A rule merges its header filters, and every provider translates the result or reports it."""

import msgspec
import pytest
from hypothesis import given
from hypothesis import strategies as st

from ingressctl.api.records import replace
from ingressctl.cli import plugins
from ingressctl.core import findings, table
from ingressctl.core.model import RewriteHost, RewritePath, Rule, SetHeaders
from ingressctl.core.snapshot import Snapshot
from ingressctl.providers import contract
from ingressctl.providers.contract import environment, translation
from tests.unit.providers.contract import example

NAMES = st.sampled_from(["a", "A", "b", "c"])
PAIRS = st.dictionaries(NAMES, st.sampled_from(["", "1", "2"])).map(lambda d: tuple(d.items()))
FILTERS = st.one_of(
    st.builds(SetHeaders, PAIRS, st.lists(NAMES, max_size=2).map(tuple), PAIRS),
    st.builds(RewriteHost, st.sampled_from(["x", "y"])),
    st.just(RewritePath("full", "/v1")),
)
PROVIDERS = {**plugins.load_providers(), "example": example.load()}


@given(
    st.lists(FILTERS, max_size=5).map(tuple), st.dictionaries(NAMES.map(str.lower), st.just("0"))
)
def test_the_merged_filters_have_the_effect_of_the_sequence(filters, sent):
    rule, request = Rule("rule", (), filters=filters), table.Request("POST", "host", "/", sent)
    expected = table.apply_filters(request, filters, None)
    assert table.apply_filters(request, rule.filters, None) == expected
    assert replace(rule, name="copy").filters == rule.filters

    kinds = [type(item) for item in rule.filters]
    assert max(kinds.count(SetHeaders), kinds.count(RewriteHost)) <= 1
    changes = rule.filter(SetHeaders) or SetHeaders(())
    groups = (dict(changes.headers), dict(changes.add), changes.remove)
    names = [name for group in groups for name in set(map(str.lower, group))]
    assert len(names) == len(set(names))


def test_a_copied_or_decoded_rule_is_merged_too():
    filters = (SetHeaders((("a", "1"),)), SetHeaders((("b", "2"),)))
    stored = {"name": "rule", "splits": [], "filters": msgspec.to_builtins(filters)}
    for rule in (replace(Rule("rule", ()), filters=filters), msgspec.convert(stored, Rule)):
        assert rule.filters == (SetHeaders((("a", "1"), ("b", "2"))),)


@pytest.mark.parametrize("provider", PROVIDERS.values(), ids=PROVIDERS)
@pytest.mark.parametrize(
    ("second", "value"),
    [
        (SetHeaders((("X-Team", "ml"),)), "ml"),
        (SetHeaders((), remove=("X-Team",)), None),
        (SetHeaders((), add=(("X-Team", "ml"),)), "sent,ml"),
    ],
    ids=["set", "remove", "append"],
)
def test_a_second_filter_is_served_or_reported(provider, second, value):
    route = contract.CASES[0].route
    [group] = route.groups
    rule = replace(group.rules[0], filters=(SetHeaders((("KServe-Isvc-Name", "iris"),)), second))
    stored = Snapshot.of(environment.OBJECTS)
    output = translation.emit(
        provider, (route.with_groups((replace(group, rules=(rule,)),)),), stored
    )
    routes = translation.read(provider, provider.merge([output]).objects, stored)
    request = table.Request("POST", group.hosts[0].name, "/", {"x-team": "sent"})
    hop = routes.find_hop(replace(request, entry=next(iter(routes.entries), "")))
    reported = [item for item in output.findings if "X-Team" in dict(item.args)["what"]]
    assert (hop.headers.get("x-team") == value) != bool(reported)
    assert all(findings.is_warning_or_error(item) for item in reported)
