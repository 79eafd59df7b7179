"""Informers recover from every list and watch failure."""

import asyncio
import contextlib
from collections import Counter
from collections.abc import AsyncIterator
from typing import Any

import orjson
import pytest
from aiohttp import web

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.cluster.cache.informers import Informer, InformerState, InformerTiming
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.rest import RestClient
from ingressctl.core.kinds import Resource
from ingressctl.core.store import serialization
from ingressctl.reconcile.resources.kinds import BY_IDENTITY
from tests.apiserver import builders, statuses
from tests.apiserver import server as servers
from tests.apiserver.replica import eventually
from tests.apiserver.server import ApiServer

pytestmark = pytest.mark.virtual_clock

ROUTE = BY_IDENTITY["gateway.networking.k8s.io", "HTTPRoute"]
SERVICE = BY_IDENTITY["serving.kserve.io", "InferenceService"]
PLACE = (SERVICE.group, SERVICE.plural)
ROUTE_OBJECT = {
    "apiVersion": "gateway.networking.k8s.io/v1",
    "kind": "HTTPRoute",
    "metadata": {"name": "iris", "namespace": "team-a"},
    "spec": {},
}
TIMING = InformerTiming(idle_timeout=1.0, discovery_retry=0.05, first_retry=0.02, max_retry=0.2)


class Recorder:
    """Records the informer's callbacks."""

    def __init__(self) -> None:
        self.objects: dict[Ref, Raw] = {}
        self.states: list[InformerState] = []
        self.updates: Counter[Ref] = Counter()

    def put(self, item: serialization.StoreItem, *, allow_older: bool = False) -> None:
        obj = serialization.deserialize(item)
        self.objects[ref_of(obj)] = obj
        self.updates[ref_of(obj)] += 1

    def remove(self, ref: Ref, version: str) -> None:
        assert int(version)
        self.objects.pop(ref, None)

    def known(self, resource: Resource, namespace: str, selector: str) -> tuple[Ref, ...]:
        return tuple(ref for ref in self.objects if namespace in ("", ref.namespace))

    def state(self, informer: Informer, state: InformerState, message: str) -> None:
        self.states.append(state)

    @property
    def names(self) -> set[str]:
        return {ref.name for ref in self.objects}


@contextlib.asynccontextmanager
async def watching(
    client: RestClient, resource: Resource = SERVICE, namespace: str = ""
) -> AsyncIterator[Recorder]:
    recorder, ended = Recorder(), asyncio.Event()
    informer = Informer(client, resource, namespace, recorder, TIMING)
    task = asyncio.ensure_future(informer.run(ended))
    try:
        yield recorder
        assert not task.done(), "an informer never ends by itself"
    finally:
        ended.set()
        task.cancel()
        with contextlib.suppress(asyncio.CancelledError):
            await task


def refusing(verb: str, code: int, times: int, *, retry_after: str = "") -> Any:
    """A fault that answers the first `times` requests of a verb for our kind."""
    left = [times]

    def fault(asked: str, plural: str) -> web.StreamResponse | None:
        if asked != verb or plural != SERVICE.plural or not left[0]:
            return None
        left[0] -= 1
        headers = {"Retry-After": retry_after} if retry_after else None
        return web.json_response(statuses.build_status(code, "no"), status=code, headers=headers)

    return fault


async def watched(server: ApiServer) -> None:
    await eventually("watch", lambda: len(server.watches) == 1)


async def test_pages_are_put_together(server: ApiServer, client: RestClient) -> None:
    server.page = 3
    server.put(*(builders.service(f"s-{number}") for number in range(10)))
    async with watching(client) as recorder:
        await eventually("live", lambda: recorder.states == ["live"])
        assert recorder.names == {f"s-{number}" for number in range(10)}
        assert server.counts["list", SERVICE.plural] == 4
        assert all(obj["kind"] == "InferenceService" for obj in recorder.objects.values())


async def test_changes_come_by_the_watch_and_not_by_lists(
    server: ApiServer, client: RestClient
) -> None:
    async with watching(client) as recorder:
        await watched(server)
        server.put(builders.service("iris"))
        await eventually("added", lambda: recorder.names == {"iris"})
        server.patch("InferenceService", "iris", {"spec": {"x": 1}})
        await eventually("changed", lambda: recorder.updates[next(iter(recorder.objects))] == 2)
        server.delete("InferenceService", "iris")
        await eventually("gone", lambda: not recorder.names)
        assert server.counts["list", SERVICE.plural] == 1


async def test_a_namespace_alone(server: ApiServer, client: RestClient) -> None:
    server.only_in = "team-a"
    server.put(builders.service("iris"), builders.service("rose", "team-b"))
    async with watching(client, namespace="team-a") as recorder:
        await eventually("live", lambda: recorder.states == ["live"])
        server.put(builders.service("late", "team-b"), builders.service("lily"))
        await eventually("another", lambda: recorder.names == {"iris", "lily"})


async def test_a_cut_stream_is_taken_up_where_it_was(server: ApiServer, client: RestClient) -> None:
    """The watch resumes without a list, and no event is lost or repeated."""
    async with watching(client) as recorder:
        for number in range(5):
            await watched(server)
            server.watches.cut()
            server.put(builders.service(f"s-{number}"))
            await eventually("reported", lambda number=number: f"s-{number}" in recorder.names)
        assert set(recorder.updates.values()) == {1}
        assert server.counts["list", SERVICE.plural] == 1


async def test_idle_watch_is_restarted(server: ApiServer, client: RestClient) -> None:
    async with watching(client) as recorder:
        await watched(server)
        server.watches.stalled = True
        server.put(builders.service("iris"))
        watches = server.counts["watch", SERVICE.plural]
        await eventually("a new request", lambda: server.counts["watch", SERVICE.plural] > watches)
        assert recorder.names == set()
        server.watches.stalled = False
        await eventually("reported", lambda: recorder.names == {"iris"})


async def test_an_expired_watch_leads_to_a_list(server: ApiServer, client: RestClient) -> None:
    """The list removes the objects that were deleted in the meantime."""
    server.put(builders.service("iris"), builders.service("rose"))
    async with watching(client) as recorder:
        await watched(server)
        server.watches.stalled = True
        server.delete("InferenceService", "iris")
        server.put(builders.service("lily"))
        server.objects.expire()
        server.watches.cut()
        server.watches.stalled = False
        await eventually("listed", lambda: recorder.names == {"rose", "lily"})


async def test_expired_continue_token_restarts_the_list(
    server: ApiServer, client: RestClient
) -> None:
    """A partial list must not remove objects."""
    server.page = 2
    server.put(*(builders.service(f"s-{number}") for number in range(5)))
    async with watching(client) as recorder:
        await watched(server)
        lists = server.counts["list", SERVICE.plural]
        server.faults.append(refusing("watch", 410, 1))
        seen: list[set[str]] = []

        def expire(verb: str, plural: str) -> web.StreamResponse | None:
            seen.append(recorder.names)
            if verb == "list" and server.counts["list", plural] == lists + 1:
                server.objects.expire()
            return None

        server.faults.append(expire)
        server.watches.cut()
        await eventually(
            "a new request", lambda: server.counts["list", SERVICE.plural] >= lists + 5
        )
        assert all(len(names) == 5 for names in seen)


@pytest.mark.parametrize("verb", ["list", "watch"])
async def test_repeated_410_backs_off(server: ApiServer, client: RestClient, verb: str) -> None:
    server.faults.append(refusing(verb, 410, 10**6))
    async with watching(client):
        await asyncio.sleep(1.5)
    assert 3 <= server.counts[verb, SERVICE.plural] <= 20


@pytest.mark.parametrize("code", [403, 404, 429, 500])
async def test_repeated_watch_errors_back_off(
    server: ApiServer, client: RestClient, code: int
) -> None:
    server.faults.append(refusing("watch", code, 10**6))
    async with watching(client):
        await asyncio.sleep(1.5)
    assert 3 <= server.counts["watch", SERVICE.plural] <= 35


async def test_retry_after_is_honored(server: ApiServer, client: RestClient) -> None:
    server.faults.append(refusing("list", 429, 1, retry_after="1"))
    server.faults.append(refusing("watch", 429, 1, retry_after="1"))
    async with watching(client) as recorder:
        await watched(server)
        assert recorder.states == ["failing", "live"]
    for verb in ("list", "watch"):
        times = [it.at for it in server.log if it.verb == verb and it.plural == SERVICE.plural]
        assert times[1] - times[0] >= 1.0, verb


async def test_a_crd_that_comes_later(client: RestClient, server: ApiServer) -> None:
    server.absent = {
        kind.place for kind in servers.api_resources.ALL_KINDS if kind.group == SERVICE.group
    }
    async with watching(client) as recorder:
        await eventually("absent", lambda: recorder.states == ["absent"])
        server.bring(PLACE)
        server.put(builders.service("iris"))
        await eventually("live", lambda: recorder.states == ["absent", "live"])
        assert recorder.names == {"iris"}


async def test_informer_recovers_when_its_crd_is_reinstalled(
    server: ApiServer, client: RestClient
) -> None:
    """Cached objects are kept while the kind is not served."""
    server.put(builders.service("iris"))
    async with watching(client) as recorder:
        await watched(server)
        server.watches.stalled = True
        server.take(PLACE)
        await eventually("absent", lambda: recorder.states == ["live", "absent"])
        assert recorder.names == {"iris"}
        server.watches.stalled = False
        server.bring(PLACE)
        server.objects.expire()
        await eventually("live", lambda: recorder.states == ["live", "absent", "live"])
        assert recorder.names == set()


async def test_informer_recovers_when_permission_is_granted(
    server: ApiServer, client: RestClient
) -> None:
    server.put(builders.service("iris"))
    server.forbidden.add(("list", SERVICE.plural))
    async with watching(client) as recorder:
        await eventually("forbidden", lambda: recorder.states == ["forbidden"])
        server.forbidden.clear()
        await eventually("live", lambda: recorder.states == ["forbidden", "live"])
        assert recorder.names == {"iris"}


async def test_an_older_server_is_asked_for_its_own_version(
    server: ApiServer, client: RestClient
) -> None:
    server.versions[ROUTE.group] = ("v1beta1",)
    async with watching(client, ROUTE) as recorder:
        await eventually("live", lambda: recorder.states == ["live"])
        server.put(ROUTE_OBJECT)
        found = await eventually("reported", lambda: list(recorder.objects.values()))
        assert found[0]["apiVersion"].endswith("/v1beta1")


async def test_kind_with_only_unknown_versions_is_absent(
    server: ApiServer, client: RestClient
) -> None:
    server.versions[ROUTE.group] = ("v7",)
    async with watching(client, ROUTE) as recorder:
        await eventually("absent", lambda: recorder.states == ["absent"])


class Restored:
    """An API server whose store is put back to an earlier state after the first watch."""

    def __init__(self) -> None:
        self.lists = [("100", ["kept", "later"]), ("50", ["kept"])]

    async def get(self, path: str) -> Raw:
        return {"versions": [{"version": SERVICE.versions[0]}]}

    async def list_pages(
        self, path: str, read: Any, query: Any
    ) -> AsyncIterator[tuple[list[Raw], str]]:
        version, names = self.lists.pop(0) if len(self.lists) > 1 else self.lists[0]
        meta = {"namespace": "team-a", "resourceVersion": str(int(version) - 1)}
        yield [read(orjson.dumps({"metadata": {**meta, "name": name}})) for name in names], version

    async def watch(self, path: str, query: Any, **_: Any) -> AsyncIterator[bytes]:
        if len(self.lists) == 1 and query["resourceVersion"] == "50":
            await asyncio.sleep(60)
        raise ApiStatusError(410, "too old")
        yield b""


async def test_list_after_a_restore_replaces_all_objects() -> None:
    """After an etcd restore, resource versions can be lower than the cached ones."""
    reported: list[bool] = []
    removed: list[tuple[str, int]] = []

    class Kept(Recorder):
        def put(self, obj: Raw, *, allow_older: bool = False) -> None:
            super().put(obj)
            reported.append(allow_older)

        def remove(self, ref: Ref, version: str) -> None:
            super().remove(ref, version)
            removed.append((ref.name, int(version)))

    recorder, ended = Kept(), asyncio.Event()
    client: Any = Restored()
    task = asyncio.ensure_future(Informer(client, SERVICE, "", recorder, TIMING).run(ended))
    try:
        await eventually("the second list", lambda: removed)
    finally:
        ended.set()
        task.cancel()
        await asyncio.gather(task, return_exceptions=True)
    assert reported == [False, False, True]
    assert removed == [("later", 100)], "as of what was known, for the object is of version 99"


async def test_failing_watch_is_reported_and_falls_back_to_lists(
    server: ApiServer, client: RestClient
) -> None:
    server.faults.append(lambda verb, _: web.Response(status=500) if verb == "watch" else None)
    async with watching(client) as recorder:
        await eventually("listed", lambda: recorder.states)
        server.put(builders.service("iris"))
        await eventually("seen", lambda: recorder.names == {"iris"})
    assert "failing" in recorder.states


async def test_a_kind_may_lack_the_newest_version_of_its_group(
    server: ApiServer, client: RestClient
) -> None:
    server.versions[ROUTE.group, ROUTE.plural] = ("v1beta1",)
    server.put(ROUTE_OBJECT)
    async with watching(client, ROUTE) as recorder:
        await eventually("live", lambda: recorder.states == ["live"])
        assert [obj["apiVersion"] for obj in recorder.objects.values()] == [
            f"{ROUTE.group}/v1beta1"
        ]
