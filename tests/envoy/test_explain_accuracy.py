"""A real Envoy routes each request as `explain` predicts from the route table.

`pytest tests/envoy/test_explain_accuracy.py --truth-worlds 2000` tries more worlds.
"""

import asyncio
import random
from collections.abc import Iterator

import pytest

from ingressctl.core.results.outcome import Origin
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.table import Request, Table
from ingressctl.plan.explain import tracer
from ingressctl.plan.explain.model import Branch, iter_leaves
from ingressctl.plan.manifests import overlay
from ingressctl.plan.manifests.loader import Document
from ingressctl.plan.routing import gateway_topology, proxy_routes
from ingressctl.reconcile import registry
from tests import worlds
from tests.envoy.rig import Rig
from tests.envoy.traces import NOW, ends

REQUESTS = 12
REFUSED = 400
"""The status for a tag that the gateway cannot deliver."""
Prediction = list[tuple[Branch, str] | None] | int


def routes_of(made: worlds.GeneratedCluster) -> proxy_routes.ServedRoutes:
    documents = [Document(obj, Origin("world.yaml")) for obj in made.objects]
    laid = overlay.build(Snapshot.of(()), documents, namespace="default")
    return proxy_routes.compute_routes(
        laid, Settings(), now=NOW, providers=registry.load_providers()
    )


def requests_of(
    made: worlds.GeneratedCluster, table: Table, served: proxy_routes.ServedRoutes
) -> Iterator[Request]:
    """Half of the requests are the world's own, and half are for hosts that are served."""
    choose = random.Random(f"hosts of {made.seed}")
    private = gateway_topology.discover(Reader(served.snapshot, Settings(), providers={})).private
    public = [
        host for item in table.hosts if not private & set(item.entries) for host in item.hosts
    ]
    for number, one in enumerate(made.requests(REQUESTS)):
        host = choose.choice(public) if number % 2 and public else one.host
        yield Request(one.method, host, one.path, one.headers)


def predict(request: Request, table: Table, served: proxy_routes.ServedRoutes) -> Prediction:
    settings, providers = Settings(provider="envoy"), registry.load_providers()
    answer = tracer.explain(
        request, served.snapshot, settings, providers=providers, carried=(table,)
    )
    if answer.private:
        return [None]
    of_envoy = [attempt for attempt in answer.attempts if attempt.provider == "envoy"]
    if {leaf.status for attempt in of_envoy for leaf in iter_leaves(attempt)} == {REFUSED}:
        return REFUSED
    found = [end for attempt in of_envoy for end in ends(attempt)]
    return found or [None]


async def check(rig: Rig, request: Request, wanted: Prediction) -> bool:
    """Send one request and compare; whether it reached a model."""
    status, seen = await rig.ask(request.method, request.path, request.host, dict(request.headers))
    text = f"{request} went to {seen or status}, explain says {wanted}"
    if REFUSED in (status, wanted):
        assert status == wanted, text
        return False
    if status == 404 or None in wanted:
        assert status == 404, text
        assert set(wanted) == {None}, text
        return False
    assert status == 200, text
    where = f"{seen['service']}.{seen['namespace']}.svc.cluster.local:{seen['port']}"
    branch, path = next(end for end in wanted if end and end[0].backend == where)
    assert (seen["host"], seen["path"]) == (branch.host, path), text
    for name, value in branch.headers.items():
        assert seen["headers"].get(name.lower()) == value, (name, text)
    return True


@pytest.mark.slow
async def test_envoy_routes_requests_as_explain_predicts(
    rig: Rig, request: pytest.FixtureRequest
) -> None:
    """At least 2,000 requests over 200 random worlds, through every hop."""
    count = int(request.config.getoption("--truth-worlds"))
    asked = reached = 0
    for seed in range(count):
        made = worlds.generate(seed)
        served = routes_of(made)
        assert not served.rejections
        assert not served.errors
        table = await rig.serve(*(route for owned in served.routes.values() for route in owned))
        assert not rig.refusals, rig.refusals
        asked_now = list(requests_of(made, table, served))
        wanted = [predict(item, table, served) for item in asked_now]
        checks = (check(rig, one, end) for one, end in zip(asked_now, wanted, strict=True))
        results = await asyncio.gather(*checks)
        asked += len(results)
        reached += sum(results)
    assert asked >= min(2000, count * REQUESTS)
    assert reached > asked // 3, "worlds whose requests reach nothing prove nothing"
