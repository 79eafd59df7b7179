"""Requests to random worlds, through istiod and Envoy, arrive where `explain` predicts.

The worlds of the property tests are loaded into one API server, with stubs as models. `pytest
e2e/tests/explain/test_worlds.py --istiod-worlds 1000` tries more of them.
"""

import asyncio
import time
from collections import Counter
from collections.abc import AsyncIterator, Callable, Iterable
from dataclasses import dataclass, replace
from typing import Any

import aiohttp
import pytest
import yaml

from e2e import gateway_config
from e2e.bed import bed as beds
from e2e.bed import timing
from e2e.bed.bed import Bed
from e2e.pods import api
from e2e.worlds import bulk_api, isolation, stubs, verification
from e2e.worlds.deployed_world import (
    HTTP_ROUTES,
    INSIDE,
    KINDS,
    REVISION_PORTS,
    VIRTUAL_SERVICES,
    DeployedWorld,
    Listener,
    build_revision_services,
)
from e2e.worlds.verification import ObservedResponse, Prediction
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.table import Request
from tests import variants, worlds

REQUESTS = 12
SECONDS = 60
"""Until istiod and Envoy have all worlds; then every answer has to be right, in each round."""
ROUNDS = 3
"""The gateway chooses a weighted backend at random for each request."""
PAUSE = 0.2
CONNECTIONS = 64
PORTS = (80, 9000, *REVISION_PORTS)


@pytest.fixture(scope="module")
def bed(make_bed: Callable[..., Bed]) -> Bed:
    made = make_bed((beds.GATEWAY,), envoy=gateway_config.build_settings())
    spaces = [_namespace("kserve"), _namespace("knative-serving")]
    made.apply(yaml.safe_dump_all([*spaces, *gateway_config.build_objects(made.gateway)]))
    return made


@dataclass(frozen=True, slots=True)
class Question:
    """A request to a listener, and the destinations that `explain` predicts."""

    seed: int
    way: Listener
    request: Request
    ends: list[Prediction]

    def __str__(self) -> str:
        asked = self.request
        words = f"{asked.method} {asked.host} {asked.path} {dict(asked.headers)}"
        return f"world {self.seed}, {self.way.name}: {words}\n  explain: {self.ends}"


class Cluster:
    """All worlds in one cluster, and the stubs behind them."""

    def __init__(self, bed: Bed, client: api.Client) -> None:
        self._bed, self._client = bed, client
        self._stubs = stubs.Stubs()
        self.services: dict[str, str] = {}
        """DNS names by the stub's address."""

    async def fill(self, placed: list[DeployedWorld]) -> None:
        """Store the worlds with their routes; each then holds what the API server has of it."""
        await self._stubs.start(dict.fromkeys(PORTS))
        with timing.measure(f"store the objects of {len(placed)} worlds"):
            spaces = [
                space for world in placed for space in isolation.list_namespaces(world.made.seed)
            ]
            await self._store(map(_namespace, spaces))
            await self._store(obj for world in placed for obj in self._reached(world.written))
            shared = await self.read_back(placed)
        with timing.measure(f"make and store the routes of {len(placed)} worlds"):
            routes = [obj for world in placed for obj in world.routes(shared)]
            await self._store(self._reached(build_revision_services(routes)))
            await self._store(routes)

    async def questions(self, placed: list[DeployedWorld]) -> list[Question]:
        shared = await self.read_back(placed)
        with timing.measure("explain"):
            return [
                Question(
                    world.made.seed,
                    way,
                    request,
                    verification.list_predictions(world.explained(request, way, shared)),
                )
                for world in placed
                for way, request in world.questions(REQUESTS)
            ]

    def count_received(self, service: str, path: str) -> int:
        """Count the requests for a path that the stub of a Service has received."""
        addresses = (key for key, name in self.services.items() if name.startswith(f"{service}."))
        return sum(self._stubs.received[address, path] for address in addresses)

    def stop(self) -> None:
        self._stubs.stop()

    async def _store(self, objects: Iterable[Raw]) -> None:
        await bulk_api.store(self._client, objects)

    def _reached(self, objects: Iterable[Raw]) -> list[Raw]:
        found: list[Raw] = []
        for obj in objects:
            ref = ref_of(obj)
            if ref[:2] != ("", "Service"):
                found.append(obj)
                continue
            address = stubs.get_address(len(self.services))
            self.services[address] = f"{ref.name}.{ref.namespace}.svc.cluster.local"
            found += isolation.attach_stub(obj, address, self._stubs.ports)
        return found

    async def read_back(self, placed: list[DeployedWorld]) -> list[Raw]:
        """Assign the objects to their worlds, and return those that belong to none."""
        by_space = {
            space: world for world in placed for space in isolation.list_namespaces(world.made.seed)
        }
        grants = {f"to-knative-{world.made.seed}": world for world in placed}
        shared: list[Raw] = []
        for world in placed:
            world.stored.clear()
        for kind in KINDS:
            for obj in await bulk_api.list_objects(self._client, kind):
                ref = ref_of(obj)
                owner = by_space.get(ref.namespace) or grants.get(ref.name)
                if owner:
                    owner.stored.append(obj)
                elif not ref.namespace.startswith(worlds.NAMESPACES):  # another test's world
                    shared.append(obj)
        return shared


@pytest.fixture
async def cluster(bed: Bed) -> AsyncIterator[Cluster]:
    async with api.connect(bed.kubeconfig) as client:
        made = Cluster(bed, client)
        yield made
        made.stop()


@pytest.fixture
async def client() -> AsyncIterator[aiohttp.ClientSession]:
    async with aiohttp.ClientSession(
        connector=aiohttp.TCPConnector(limit=CONNECTIONS),
        skip_auto_headers=("User-Agent", "Accept-Encoding", "Accept"),
    ) as session:
        yield session


async def test_requests_are_routed_as_explain_predicts(
    bed: Bed, cluster: Cluster, client: aiohttp.ClientSession, request: pytest.FixtureRequest
) -> None:
    """Each world gets 30 requests, and at least a quarter of each listener's must reach a model."""
    placed = [
        DeployedWorld.of(seed) for seed in range(int(request.config.getoption("--istiod-worlds")))
    ]
    await cluster.fill(placed)
    questions = await cluster.questions(placed)
    with timing.measure("until istiod and Envoy had all worlds"):
        await _settled(bed, client, cluster, questions)
    with timing.measure(f"{len(questions)} requests, {ROUNDS} times"):
        rounds = [await _once(bed, client, cluster, questions) for _ in range(ROUNDS)]
    wrong = {str(question): came for found, _ in rounds for question, came in found}
    summary = "\n".join(f"{question}\n  got: {came}" for question, came in list(wrong.items())[:30])
    assert not wrong, f"{len(wrong)} of {len(questions)}:\n{summary}"
    for way in (VIRTUAL_SERVICES, HTTP_ROUTES, INSIDE):
        count = sum(question.way is way for question in questions)
        reached = min(found[way] for _, found in rounds)
        assert reached > count // 4, f"{way.name}: {reached} of {count} reach a model"


async def test_tags_mirrors_and_sticky_cookies(
    bed: Bed, cluster: Cluster, client: aiohttp.ClientSession
) -> None:
    """The requests of the envoy provider's test are repeated for VirtualService and HTTPRoute."""
    seed = 1_000_000
    namespace, domain = isolation.list_namespaces(seed)[0], "variants.example.com"
    world = DeployedWorld(replace(variants.build_cluster(namespace, domain), seed=seed))
    await cluster.fill([world])
    shared = await cluster.read_back([world])
    for way in (VIRTUAL_SERVICES, HTTP_ROUTES):
        gateway = variants.Gateway(
            client,
            f"http://{bed.gateway.reached}:{bed.gateway.ports[way.listener]}",
            namespace,
            domain,
            explain=lambda request, way=way: world.explained(request, way, shared),
            identify=lambda seen: cluster.services[seen["address"]].partition(".")[0],
            count_received=cluster.count_received,
        )
        questions = [
            Question(seed, way, request, verification.list_predictions(gateway.explain(request)))
            for request, _, _ in gateway.list_tagged_requests()
        ]
        await _settled(bed, client, cluster, questions)
        await gateway.check_tags()
        await gateway.check_split_and_mirror()
        await gateway.check_sticky_cookie()


async def _settled(
    bed: Bed, client: aiohttp.ClientSession, cluster: Cluster, questions: list[Question]
) -> None:
    end = time.monotonic() + SECONDS
    left = questions
    while left and time.monotonic() < end:
        wrong, _ = await _once(bed, client, cluster, left)
        left = [question for question, _ in wrong]
        await asyncio.sleep(PAUSE)


async def _once(
    bed: Bed, client: aiohttp.ClientSession, cluster: Cluster, questions: list[Question]
) -> tuple[list[tuple[Question, ObservedResponse]], Counter[Listener]]:
    """Send each request once. Return the mismatches, and how many requests reached a model."""
    at = {port: f"{bed.gateway.reached}:{number}" for port, number in bed.gateway.ports.items()}
    pending = iter(questions)
    wrong: list[tuple[Question, ObservedResponse]] = []
    reached: Counter[Listener] = Counter()

    async def send_pending() -> None:
        for question in pending:
            came = await verification.send(client, at[question.way.listener], question.request)
            if any(end.fits(came, cluster.services) for end in question.ends):
                reached[question.way] += bool(came.seen)
            else:
                wrong.append((question, came))

    # The stubs share this event loop. Starting one task per request would block it for seconds
    # while the first requests are already waiting for a stub.
    await asyncio.gather(*(send_pending() for _ in range(CONNECTIONS)))
    return wrong, reached


def _namespace(name: str) -> dict[str, Any]:
    return {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}}
