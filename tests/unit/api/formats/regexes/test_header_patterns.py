"""No header name can stall a router, whatever the pattern."""

import pytest

from ingressctl.api.formats.regexes import header_patterns, re2


@pytest.mark.parametrize(
    "pattern", ["*Trace-Id*", "X-*-Tenant-*-Id", "x-b3-.*", "X-(Foo|Bar)-(a|b|c)?-.*", "a|b|.*c.*"]
)
def test_cheap_patterns_are_accepted(pattern: str) -> None:
    assert not header_patterns.find_error(pattern)
    assert not header_patterns.compile_pattern(pattern).fullmatch("x-" + "a" * 126)


@pytest.mark.parametrize(
    "pattern",
    ["X-(a|aa)+Id", "X-(a|A)*Id", "(ab?|b)*", "(a?){30}a{30}", "(-?[a-z0-9]*){5}Id", ".*.*.*.*x"],
)
@pytest.mark.parametrize("whole", [True, False])
def test_patterns_that_would_backtrack_are_evaluated(pattern: str, whole: bool) -> None:
    assert not header_patterns.compile_pattern(pattern, whole=whole).fullmatch("X-" + "a" * 126)


def test_only_a_whole_name_is_matched_in_any_case():
    assert header_patterns.compile_pattern("([a-z]+-?)*").fullmatch("X-Trace")
    assert not header_patterns.compile_pattern("trace", whole=False).search("X-Trace")


def test_a_pattern_that_needs_too_much_memory_is_rejected():
    with pytest.raises(re2.PatternError, match="too large"):
        header_patterns.compile_pattern(r"\pL{100}")
