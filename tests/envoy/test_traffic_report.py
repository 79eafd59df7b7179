"""The traffic report lists exactly the changes that a real Envoy shows."""

import asyncio
import random
from collections import Counter

import pytest

from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import KNATIVE_INGRESS
from ingressctl.core.model import HeaderMatch, Match, PathMatch, RewritePath
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.table import Request, host_matches
from ingressctl.plan.traffic import comparison
from ingressctl.plan.traffic.routing_state import RoutingState
from tests.envoy.route_builders import LOCAL, PUBLIC, group, route, rule, split

HOSTS = ("a.example.com", "b.example.com", "*.example.com")
PATHS = (
    None,
    PathMatch("prefix", "/v1"),
    PathMatch("prefix", "/v1/models"),
    PathMatch("exact", "/v1/models"),
    PathMatch("regex", r"^/v1/models/[\w-]+:explain$"),
    PathMatch("regex", r"^/v[12]/(health|models)(/.*)?$"),
    PathMatch("regex", r"^/.*:predict$"),
)
HEADERS = (HeaderMatch("x-tag", "exact", "blue"), HeaderMatch("x-user", "regex", "u[0-9]+"))
SAMPLED_PATHS = "/ /v1 /v1x /v1/a /v1/models /v1/models/m:explain /v1/models/m:predict /v2/health"


def generate_rule(rng):
    headers = tuple(header for header in HEADERS if rng.random() < 0.2)
    match = Match(rng.choice(PATHS), headers, rng.choice(("", "", "POST")))
    filters = (RewritePath("full", "/fixed"),) if rng.random() < 0.2 else ()
    return rule(
        f"r{rng.getrandbits(32)}", split(rng.choice("xyz")), matches=(match,), filters=filters
    )


def generate_change(rng):
    before, after = [], []
    for index, host in enumerate(HOSTS):
        old = [generate_rule(rng) for _ in range(rng.randrange(4))]
        new = rng.choice((old, old[1:], old[::-1], [generate_rule(rng), *old], []))
        for routes, rules in ((before, old), (after, new)):
            entry = LOCAL if rng.random() < 0.15 else PUBLIC
            if rules:
                routes.append(build_route(f"s{index}", group(host, *rules, entry=entry)))
    return before, after


def build_route(name, hosts):
    """No model owns it, because a model's host counts as lost even if a wildcard answers it."""
    built = route(name, hosts)
    ref = Ref(*KNATIVE_INGRESS, built.ref.namespace, name)
    return replace(built, ref=ref, owner=built.owner._replace(ref=ref))


def sample_request(rng):
    headers = dict(pair for pair in (("x-tag", "blue"), ("x-user", "u42")) if rng.random() < 0.5)
    host, path = f"{rng.choice('abc')}.example.com", rng.choice(SAMPLED_PATHS.split())
    return Request(rng.choice(("GET", "POST")), host, path, headers, PUBLIC.name)


async def serve(rig, routes):
    table = await rig.serve(*routes)
    assert not rig.refusals
    return RoutingState((table,), Reader(Snapshot.of(()), Settings(), providers={}))


async def send(rig, requests):
    """Return the backend and forwarded path of each request, or None for a 404."""
    responses = await asyncio.gather(
        *(rig.ask(item.method, item.path, item.host, dict(item.headers)) for item in requests)
    )
    assert {status for status, _ in responses} <= {200, 404}
    return [(f"{seen['service']}.ns:80", seen["path"]) if seen else None for _, seen in responses]


def identify(destination):
    return destination and (destination.match, destination.backends)


@pytest.mark.slow
async def test_report_is_complete_and_every_change_has_a_request(rig):
    kinds, moved = Counter(), 0
    for seed in range(40):
        rng = random.Random(seed)
        old_routes, new_routes = generate_change(rng)
        before, after = await serve(rig, old_routes), await serve(rig, new_routes)
        changes = [item for item in comparison.compare(before, after) if item.is_public]
        requests = [replace(item.request, entry=PUBLIC.name) for item in changes]
        requests += [sample_request(rng) for _ in range(25)]
        new_results = await send(rig, requests)
        await serve(rig, old_routes)
        results = list(zip(await send(rig, requests), new_results, strict=True))

        for change, (old, new) in zip(changes, results, strict=False):
            sides = (change.before, change.after)
            assert [old, new] == [side and (side.backends[0][0], *side.paths) for side in sides]
            assert old != new or change.kind == "shadowed", (seed, change)
            kinds[change.kind] += 1
        for request, (old, new) in zip(requests, results, strict=True):
            expected = identify(before.resolve(request)), identify(after.resolve(request))
            moved += old != new
            assert old == new or any(
                host_matches(item.host, request.host)
                and (identify(item.before), identify(item.after)) == expected
                for item in changes
            ), (seed, request, old, new)
    assert kinds.keys() >= {"lost", "new", "public", "backend", "shadowed", "rewrite"}
    assert moved > kinds.total() + 100


async def test_reported_weights_are_the_observed_shares(rig):
    states, shares = [], []
    for percent in (10, 90):
        canary = rule("r", split("x", percent), split("y", 100 - percent))
        states.append(await serve(rig, [route("s", group(HOSTS[0], canary))]))
        results = await send(rig, [Request("GET", HOSTS[0], "/")] * 200)
        shares.append(results.count(("x.ns:80", "/")) / 2)
    (change,) = comparison.compare(*states)
    assert change.detail == "x.ns:80 10% -> 90%, y.ns:80 90% -> 10%"
    assert shares[0] < 30
    assert shares[1] > 70
