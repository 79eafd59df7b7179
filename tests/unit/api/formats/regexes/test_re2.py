"""Proxies' regular expressions, as RE2 and Envoy read them."""

import random
import re

import pytest

from ingressctl.api.formats.regexes import re2


@pytest.mark.parametrize(
    ("pattern", "text", "takes"),
    [
        (r"^/v1/models/[\w-]+:explain$", "/v1/models/a-b:explain", True),
        (r"^/v1/models/[\w-]+:explain$", "/v1/models/a.b:explain", False),
        ("/v1", "/v1/more", False),  # the whole string, always
        ("a$", "a\n", False),  # Python's $ would stop before the newline
        (r"a\z", "a", True),
        ("(?i)^Iris$", "iRIS", True),
        ("^(?i)iris$", "IRIS", True),  # flags in the middle, which Python refuses
        ("a(?i)b|c", "C", True),  # they hold for the branches that follow
        ("a(?i)b|c", "AB", False),
        ("(a(?i)b)c", "aBc", True),
        ("(a(?i)b)c", "aBC", False),  # and end with their group
        ("(?i:a)b", "AB", False),
        (r"\Qa.b\E+", "a.bbb", True),
        ("[[:alpha:]_]+", "ab_", True),
        ("[^[:digit:]]", "7", False),
        ("[]a]+", "]a", True),
        ("[a|b&&]", "&", True),
        (r"\x{41}", "A", True),
        ("(?P<x>a)(?<y>b)", "ab", True),
        ("a{2,3}?", "aaa", True),
        ("x{", "x{", True),
        (r"\d", "\u0663", False),  # RE2 knows ASCII digits only
        (r"/v1/models/[\w-.]+:predict", "/v1/models/a.b-c:predict", True),
        ("(?U)a+", "aa", True),
        ("a{,2}", "a{,2}", True),  # Python reads this as a repetition
        (r"\s", "\v", False),
        ("a.", "a\udc80", True),
        ("(?:[^/]+/)*x", "a/b/x", True),
    ],
)
def test_full_match(pattern: str, text: str, takes: bool) -> None:
    assert re2.full_match(pattern, text) is takes


@pytest.mark.parametrize(
    "pattern",
    ["(?=a)b", "(?!a)b", "(?<=a)b", "(?<!a)b", "(?>a)", r"(a)\1", "a*+", "a**", "(", "[a", ")",
     "a{2000}", r"\p{Nope}", r"\p{Alphabetic}", r"\pL\K", r"(a+)+\1", "(?P=x)", "(?#x)", "*"],
)  # fmt: skip
def test_syntax_unsupported_by_re2_is_rejected_with_a_reason(pattern: str) -> None:
    with pytest.raises(re2.PatternError, match=r"\w+ \w+"):
        re2.compile_pattern(pattern)
    assert re2.find_error(pattern)


@pytest.mark.parametrize("pattern", ["(a+)+b", "(a*)*", "((a|b+))*", "(a?b*)+", "(a+){2,}"])
def test_nested_repetition_is_evaluated(pattern):
    assert not re2.find_error(pattern)
    assert re2.full_match(pattern, "a" * 60) is not pattern.endswith("b")


@pytest.mark.parametrize(
    ("pattern", "matching", "other"),
    [
        ("([a-z]+/?)*", "models/iris/", "models/" * 8 + "1"),
        (r"\pL+", "été", "a1"),
        (r"\PL", "1", "é"),
        (r"\p{Greek}\p{^Greek}", "λa", "λλ"),
        (r"[\p{Lu}\d-]+", "É-1", "\u0663"),
        (r"[^\pN\W]", "a", "é"),
        (r"a\b\pL", "aé", "ab"),
        (r"\pL[+--][--/]", "a,.", "a.,"),
        (r"(?i)\pNss", "1SS", "1ß"),
    ],
)
def test_unicode_classes(pattern, matching, other):
    assert re2.full_match(pattern, matching)
    assert not re2.full_match(pattern, other)


def test_a_pattern_that_would_backtrack_exponentially_is_evaluated():
    assert not re2.full_match("(a|aa)+", "a" * 200 + "!")


@pytest.mark.parametrize("pattern", [r"((\pL{999}){999}){999}", r"\pL{999}"])
def test_patterns_that_unroll_too_far_are_rejected(pattern):
    assert re.search("too large|repetition size", re2.find_error(pattern))


def test_an_error_is_printable_and_re2_logs_nothing(capfd):
    assert re2.find_error("(\x1b[2J]").isprintable()
    assert capfd.readouterr().err == ""


def test_search_and_rewrite_with_unicode_classes():
    assert re2.search(r"\pL", "1é2")
    assert re2.replace_all(r"/(\pL+)", r"\0-\1", "/é/1") == "/é-é/1"
    with pytest.raises(re2.PatternError, match="not valid for"):
        re2.replace_all(r"\pL", r"\2", "a")


def test_rewrites_replace_every_match_with_groups() -> None:
    assert re2.replace_all("^/x(/.*)$", r"\1", "/x/y") == "/y"
    assert re2.replace_all("a", r"<\0>", "aba") == "<a>b<a>"
    assert re2.replace_all("(.*)", r"/v1\1", "/a") == "/v1/a"
    assert re2.replace_all("a*", "-", "baac") == "-b-c-"
    assert re2.replace_all("(a)|b", r"\10\\", "ab") == "a0\\0\\"


def test_a_leading_literal_does_not_change_the_result() -> None:
    """`full_match` compiles only the rest of such a pattern, and `search` the whole."""
    tokens = r"a B k / - \. \- . * + ? {2} { | ^ $ \b \A \d (a|B) (?::1)? [a-b] (?i)".split()
    rng, matched = random.Random(1), 0
    for _ in range(1500):
        start = rng.choice(("", "^", "(?i)", "(?i)^")) + rng.choice(("a", "aB", r"k\."))
        pattern = start + "".join(rng.choices(tokens, k=rng.randint(0, 3)))
        if re2.find_error(pattern):
            with pytest.raises(re2.PatternError):
                re2.full_match(pattern, "a")
            continue
        for text in ("", "a", "A", "aa", "aB", "ab", "aBB", "a:1", "a1", "k.", "K.", "\u212a."):
            expected = re2.search(rf"\A(?:{pattern})\z", text)
            assert re2.full_match(pattern, text) == expected, (pattern, text)
            matched += expected
    assert matched > 500
