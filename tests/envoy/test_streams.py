"""Long responses and large requests are not limited by default."""

import asyncio
import io
from collections.abc import AsyncIterator

import aiohttp
import grpc
import pytest
from aiohttp import web

from ingressctl.core.model import (
    HeaderMatch,
    Match,
    Redirect,
)
from tests.envoy import backends, route_builders
from tests.envoy.rig import Rig
from tests.envoy.stream_routes import HOST, direct, through_hop

GRPC_PORT = 8033


WAYS = pytest.mark.parametrize("way", [direct, through_hop])


async def events(response: aiohttp.ClientResponse) -> AsyncIterator[str]:
    async for line in response.content:
        if line.startswith(b"data: "):
            yield line.decode().strip()


@WAYS
async def test_events_arrive_one_by_one(rig: Rig, way: object) -> None:
    """The first server-sent event is read before the later ones are written."""
    await rig.serve(*(direct() if way is direct else through_hop()))
    async with rig.client.get(f"{rig.base}/events", headers={"Host": HOST}) as response:
        stream = events(response)
        assert [await anext(stream) for _ in range(3)] == ["data: 0", "data: 1", "data: 2"]


@pytest.mark.slow
async def test_events_outlive_the_removal_of_their_route(rig: Rig) -> None:
    await rig.serve(*direct())
    async with rig.client.get(f"{rig.base}/events?count=6", headers={"Host": HOST}) as response:
        stream = events(response)
        assert await anext(stream) == "data: 0"
        await rig.serve(
            route_builders.route("n", route_builders.group("n.example.com", route_builders.to("n")))
        )
        assert [item async for item in stream] == [f"data: {number}" for number in range(1, 6)]
    assert (await rig.get("/", HOST))[0] == 404


@WAYS
async def test_websockets_pass(rig: Rig, way: object) -> None:
    await rig.serve(*(direct() if way is direct else through_hop()))
    async with rig.client.ws_connect(f"{rig.base}/ws", headers={"Host": HOST}) as channel:
        for text in ("one", "two"):
            await channel.send_str(text)
            assert await channel.receive_str() == text


@WAYS
async def test_grpc_streams_in_both_directions(rig: Rig, way: object) -> None:
    """Each message is answered before the next is sent, so neither side may be buffered."""
    await rig.serve(*(direct(GRPC_PORT) if way is direct else through_hop(GRPC_PORT)))
    options = [("grpc.default_authority", HOST)]
    async with grpc.aio.insecure_channel(f"127.0.0.1:{rig.port}", options) as channel:
        call = channel.stream_stream("/inference.GRPCInferenceService/ModelStreamInfer")()
        for message in (b"one", b"two", b"three"):
            await call.write(message)
            assert await call.read() == message
        await call.done_writing()
        assert await call.code() is grpc.StatusCode.OK


async def test_headers_of_64_kib_pass(rig: Rig) -> None:
    await rig.serve(*direct())
    big = "x" * (64 << 10)
    status, seen = await rig.get("/", HOST, authorization=big)
    assert (status, seen["headers"]["authorization"]) == (200, big)


async def test_many_headers_pass(rig: Rig) -> None:
    await rig.serve(*direct())
    many = {f"x-{number}": "v" for number in range(100)}
    status, seen = await rig.get("/", HOST, **many)
    assert (status, seen["headers"].items() >= many.items()) == (200, True)


async def test_headers_of_64_kib_pass_over_http2(rig: Rig) -> None:
    await rig.serve(*direct(GRPC_PORT))
    status, seen = await rig.get("/", HOST, authorization="x" * (64 << 10))
    assert (status, len(seen["headers"]["authorization"])) == (200, 64 << 10)


async def test_bodies_have_no_limit(rig: Rig) -> None:
    await rig.serve(*direct())
    body = io.BytesIO(b"x" * (20 << 20))
    async with rig.client.post(rig.base, data=body, headers={"Host": HOST}) as response:
        assert response.status == 200


@pytest.mark.slow
async def test_many_requests_at_once_are_not_refused(rig: Rig) -> None:
    """Envoy's default is 1,024 requests per cluster."""
    await rig.serve(*direct())
    connector = aiohttp.TCPConnector(limit=1200)
    async with aiohttp.ClientSession(connector=connector) as client:

        async def ask() -> int:
            url = f"{rig.base}/events?count=2&every=1"
            async with client.get(url, headers={"Host": HOST}) as response:
                await response.read()
                return response.status

        assert set(await asyncio.gather(*(ask() for _ in range(1100)))) == {200}


@pytest.mark.slow
async def test_only_an_explicit_nonzero_timeout_applies(rig: Rig) -> None:
    """A rule's timeout ends a request with 504; "0s" and none at all are no limit."""
    table = await rig.serve(
        route_builders.route(
            "m",
            route_builders.group("short.example.com", route_builders.to("m", timeout="0.2s")),
            route_builders.group("none.example.com", route_builders.to("m", timeout="0s")),
            route_builders.group("unsaid.example.com", route_builders.to("m")),
        )
    )
    slow = "/slow?seconds=1"
    assert (await rig.get(slow, "short.example.com"))[0] == 504
    assert (await rig.get(slow, "none.example.com"))[0] == 200
    limits = {item.hosts[0]: item.rules[0].timeout for item in table.hosts}
    assert limits == {
        "short.example.com": "0.2s",
        "none.example.com": "0s",
        "unsaid.example.com": "0s",
    }


@pytest.mark.slow
async def test_a_start_timeout_ends_a_silent_request_but_not_a_stream(rig: Rig) -> None:
    stream, silent = backends.TokenStream(), []

    async def handle(request):
        if request.path == "/stream":
            return await stream.handle(request)
        silent.append(request.path)
        await stream.finish.wait()
        return web.Response()

    rule = route_builders.to("m", start_timeout="2s")
    route = route_builders.route("m", route_builders.group(HOST, rule))
    async with backends.serve(handle) as address:
        changes = rig.book.replace({route.owner.ref: (route,)}, backends.Endpoints(address))
        await rig.gateway.publish(changes)
        async with rig.client.post(f"{rig.base}/stream", headers={"Host": HOST}) as response:
            assert await response.content.readline() == b"first\n"
            assert await backends.infer(rig) == 504  # so the stream is older than the timeout
            stream.finish.set()
            assert await response.read() == b"last\n"
    assert silent == ["/"], "the request is not repeated"


async def test_redirects_and_rules_without_backend_answer_themselves(rig: Rig) -> None:
    canary = (Match(headers=(HeaderMatch("x-canary", "exact", "yes"),)),)
    await rig.serve(
        route_builders.route(
            "m",
            route_builders.group(
                HOST,
                route_builders.rule("nobody", route_builders.split("m", 0), matches=canary),
                route_builders.rule(
                    "move", filters=(Redirect("https", "new.example.com", 0, 308),)
                ),
            ),
        )
    )
    assert (await rig.get("/", HOST, **{"x-canary": "yes"}))[0] == 500
    url = f"{rig.base}/a?b=1"
    async with rig.client.get(url, headers={"Host": HOST}, allow_redirects=False) as response:
        assert response.status == 308
        assert response.headers["location"] == "https://new.example.com/a?b=1"
