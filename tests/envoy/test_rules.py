"""A real Envoy and the route table agree on each kind of match and rewrite."""

import pytest

from ingressctl.api.records import replace
from ingressctl.core.model import (
    Filter,
    HeaderMatch,
    Match,
    PathMatch,
    RewriteHost,
    RewritePath,
    SetHeaders,
)
from ingressctl.core.table import Hop, Request, TableMatch, apply_filters
from tests import tiers
from tests.envoy import route_builders
from tests.envoy.rig import Rig

HOST = "m.example.com"
PATHS = ("/", "/a", "/a/", "/a/b", "/ab", "/a//b", "/a.b", "/a/b?q=/a&x=%2F", "/A", "/x/a")
MATCHES = (
    Match(),
    Match(PathMatch("exact", "/a")),
    Match(PathMatch("exact", "/a/")),
    Match(PathMatch("prefix", "/a")),
    Match(PathMatch("prefix", "/a/")),
    Match(PathMatch("prefix", "/")),
    Match(PathMatch("regex", r"^/a(/.*)?$")),
    Match(PathMatch("regex", "/a")),
    Match(method="POST"),
    Match(headers=(HeaderMatch("X-A", "exact", "1"),)),
    Match(headers=(HeaderMatch("x-a", "prefix", "1"), HeaderMatch("x-b", "present"))),
    Match(headers=(HeaderMatch("x-a", "regex", "[0-9]+"),)),
)
HEADERS = ({}, {"x-a": "1"}, {"x-a": "12", "x-b": ""}, {"x-a": "x1"}, {"X-A": "1", "X-B": "y"})


async def test_envoy_matches_requests_like_the_route_table(rig: Rig) -> None:
    """Each match has its own host, and is tried with every path, method and set of headers."""
    groups = (
        route_builders.group(f"m{number}.example.com", route_builders.to("m", matches=(match,)))
        for number, match in enumerate(MATCHES)
    )
    table = await rig.serve(route_builders.route("m", *groups))
    for number, match in enumerate(MATCHES):
        host = f"m{number}.example.com"
        asked = [("GET", path, {}) for path in PATHS] + [
            (method, "/a", headers) for method in ("GET", "POST") for headers in HEADERS
        ]
        for method, path, headers in asked:
            small = {name.lower(): value for name, value in headers.items()}
            request = Request(method, host, path, small, route_builders.PUBLIC.name)
            wanted = 200 if isinstance(table.match(request), Hop) else 404
            description = f"{match} asked with {method} {path} {headers}"
            assert (await rig.ask(method, path, host, headers))[0] == wanted, description


REWRITES = [
    (PathMatch(kind, path), RewritePath(to, value, pattern))
    for kind, path in (
        ("prefix", "/a"),
        ("prefix", "/a/"),
        ("prefix", "/"),
        ("exact", "/a"),
        ("exact", "/a/"),
        ("regex", "/a.*"),
    )
    for to, value, pattern in (
        ("prefix", "/", ""),
        ("prefix", "/x", ""),
        ("prefix", "/x/", ""),
        ("full", "/y", ""),
        ("full", r"/y\1", ""),
        ("regex", r"/z\1", "^/a(.*)$"),
    )
]


@pytest.mark.parametrize("number", tiers.sample(range(len(REWRITES)), 5))
async def test_envoy_rewrites_paths_like_the_route_model(rig: Rig, number: int) -> None:
    match, rewrite = REWRITES[number]
    rule = route_builders.to("m", matches=(Match(match),), filters=(rewrite,))
    table = await rig.serve(route_builders.route("m", route_builders.group(HOST, rule)))
    for path in PATHS:
        request = Request("GET", HOST, path, {}, route_builders.PUBLIC.name)
        answer = table.match(request)
        status, seen = await rig.get(path, HOST)
        assert status == (200 if isinstance(answer, Hop) else 404), path
        if isinstance(answer, Hop):
            written = apply_filters(request, (rewrite,), TableMatch(Match(match)))[1]
            assert (seen["path"], answer.path) == (written, written), (match, rewrite, path)


async def test_headers_are_set_and_removed_and_the_host_rewritten(rig: Rig) -> None:
    filters: tuple[Filter, ...] = (
        RewriteHost("inner.example.com"),
        SetHeaders(
            (("KServe-Isvc-Name", "m"), ("X-Percent", "100%%{REQ}%")),
            ("x-secret",),
            (("x-more", "two"),),
        ),
    )
    split = replace(route_builders.split("m", 100), headers=(("X-Split", "m"),))
    rule = route_builders.rule("m", split, filters=filters)
    table = await rig.serve(route_builders.route("m", route_builders.group(HOST, rule)))
    sent = {"x-secret": "s", "kserve-isvc-name": "forged", "x-split": "forged", "x-more": "one"}
    status, seen = await rig.get("/", HOST, **sent)
    wanted = {
        "kserve-isvc-name": "m",
        "x-percent": "100%%{REQ}%",
        "x-split": "m",
        "x-more": "one,two",
    }
    assert (status, seen["host"]) == (200, "inner.example.com")
    assert wanted.items() <= seen["headers"].items()
    assert "x-secret" not in seen["headers"]
    (read,) = table.hosts[0].rules
    assert set(read.filters) == set(filters)
    assert read.splits[0].headers == split.headers
