"""Indexing a large host changes no result."""

import random

from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.core.model import HeaderMatch, Match, PathMatch
from ingressctl.core.table import Hop, Request, Table, TableMatch, TableRule, VirtualHost
from ingressctl.providers.istio.authorities import RulesByAuthority

PATHS = ("/", "/a", "/a/", "/A", "/ab", "/a/b", "/a/../b", "/b")
PATTERNS = ("/a.*", "(?i)^/A/b", "/a|/b", "/ab?", r"/a[\w-.]", "/a(")
HEADERS = (
    HeaderMatch("X-A", "exact", "1"),
    HeaderMatch("x-a", "exact", ""),
    HeaderMatch("x-b", "prefix", "1"),
    HeaderMatch(":authority", "prefix", "a."),
    HeaderMatch(":authority", "exact", "a.test:80"),
    HeaderMatch(":authority", "regex", r"(?i)^b\.test(?::\d+)?$"),
)


def draw_rule(rng, number):
    kind = rng.choice(("exact", "prefix", "regex"))
    match = TableMatch(
        Match(
            PathMatch(kind, rng.choice(PATTERNS if kind == "regex" else PATHS)),
            tuple(rng.sample(HEADERS, rng.randrange(1, 3))),
        ),
        prefix=rng.choice(("element", "character")),
        ignore_case=rng.random() < 0.3,
        query=rng.choice(((), (HeaderMatch("q", "exact", "1"),))),
    )
    return TableRule(Ref("", "Route", "team", str(number)), "rule", (match,), ())


def build_table(rules):
    return Table("test", (VirtualHost((), ("*",), tuple(rules)),))


def test_the_index_selects_the_rule_that_a_scan_selects():
    rng, matched = random.Random(1), 0
    for _ in range(10):
        rules = [draw_rule(rng, number) for number in range(60)]
        table = build_table(rules)
        for _ in range(60):
            request = Request(
                "GET",
                rng.choice(("a.test", "a.test:80", "B.test", "c.test")),
                rng.choice(PATHS) + rng.choice(("", "?q=1")),
                rng.choice(({}, {"x-a": "1"}, {"x-a": "", "x-b": "12"})),
            )
            scanned, brief = table.match(request), table.match_briefly(request)
            expected = replace(scanned, losers=()) if isinstance(scanned, Hop) else None
            assert table.find_hop(request) == expected
            assert {loss for loss in scanned.losers if loss.broken} <= set(brief.losers)
            own = RulesByAuthority(rules).select(request.bare_host)
            assert build_table(own).find_hop(request) == expected
            matched += expected is not None
    assert matched > 200
