"""REST client: timeouts, truncated and error responses, and stale credentials."""

import asyncio
from collections.abc import Awaitable, Callable
from datetime import timedelta
from pathlib import Path

import pytest
from aiohttp import web

from ingressctl.cluster.client import api_errors, rest
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.connection import KubeOptions
from ingressctl.cluster.client.rest import RestClient, TransportError
from tests.apiserver import server as servers
from tests.apiserver.replica import eventually
from tests.apiserver.server import ApiServer

SPACES = "/api/v1/namespaces"

Handler = Callable[[web.Request], Awaitable[web.StreamResponse]]


def always(make: Callable[[], web.StreamResponse]) -> Callable[[str, str], web.StreamResponse]:

    def fault(verb: str, plural: str) -> web.StreamResponse:
        return make()

    return fault


async def test_rotated_credentials_are_read_again(
    server: ApiServer, kubeconfig: Path, client: RestClient
) -> None:
    """Concurrent requests all succeed, and the file is read only once."""
    server.tokens = {"secret"}
    assert await client.get(SPACES)
    server.tokens = {"new"}
    server.kubeconfig(kubeconfig, token="new")
    found = await asyncio.gather(*(client.get(SPACES) for _ in range(20)))
    assert all(body["items"] for body in found)
    assert {asked.user for asked in server.log} == {"secret", "new"}


async def test_rejected_credentials_raise_without_a_reload_per_request(
    server: ApiServer, client: RestClient
) -> None:
    server.tokens = {"other"}
    for _ in range(5):
        with pytest.raises(ApiStatusError) as raised:
            await client.get(SPACES)
        assert raised.value.status == api_errors.UNAUTHORIZED
    assert len(server.log) <= 7


async def test_special_characters_in_names_are_escaped(
    server: ApiServer, client: RestClient
) -> None:
    for name in ("a b", "a?watch=true", "a#b", "ä%2F", "a HTTP/1.1\r\nX-Other: b"):
        with pytest.raises(ApiStatusError) as raised:
            await client.get(f"{SPACES}/{name}", {"fieldManager": "a b"})
        assert raised.value.status == api_errors.NOT_FOUND
    assert {asked.verb for asked in server.log} == {"get"}


async def test_429_names_the_seconds(server: ApiServer, client: RestClient) -> None:
    server.faults.append(always(lambda: servers.too_many_requests(7)))
    with pytest.raises(ApiStatusError) as raised:
        await client.get(SPACES)
    assert raised.value.is_transient
    assert raised.value.retry_after == 7.0


async def test_non_status_error_body_uses_the_http_reason(
    server: ApiServer, client: RestClient
) -> None:
    server.faults.append(always(lambda: web.Response(status=502, text="<html>")))
    with pytest.raises(ApiStatusError, match="502 Bad Gateway") as raised:
        await client.get(SPACES)
    assert raised.value.is_transient


@pytest.mark.parametrize("text", ["[1]", "{", "", "nothing"])
async def test_non_object_response_is_a_transport_error(
    server: ApiServer, client: RestClient, text: str
) -> None:
    server.faults.append(always(lambda: web.Response(text=text)))
    with pytest.raises(TransportError):
        await client.get(SPACES)


async def test_truncated_response_is_a_transport_error(tmp_path: Path) -> None:

    async def half(request: web.Request) -> web.StreamResponse:
        answer = web.StreamResponse(headers={"Content-Length": "1000"})
        await answer.prepare(request)
        await answer.write(b'{"items": [')
        assert request.transport is not None
        request.transport.close()
        return answer

    with pytest.raises(TransportError):
        await _asked(half, tmp_path)


async def test_half_a_line_of_a_watch_is_left_out(tmp_path: Path) -> None:
    async def half(request: web.Request) -> web.StreamResponse:
        answer = web.StreamResponse()
        await answer.prepare(request)
        await answer.write(b'{"one": 1}\n{"two": 2}\n{"thr')
        assert request.transport is not None
        request.transport.close()
        return answer

    lines: list[bytes] = []

    async def watch(client: RestClient) -> None:
        async for line in client.watch(SPACES, {}, idle_timeout=5.0):
            lines.append(line)  # noqa: PERF401 - those before the fault count

    with pytest.raises(TransportError):
        await _asked(half, tmp_path, watch)
    assert lines == [b'{"one": 1}', b'{"two": 2}']


async def test_request_timeout_is_a_transport_error(server: ApiServer, kubeconfig: Path) -> None:
    seen: list[int] = []

    def observe(verb: str, path: str, status: int) -> None:
        seen.append(status)

    choice = KubeOptions(kubeconfig=str(kubeconfig))
    async with RestClient(choice, seconds=0.2, observe=observe) as client:
        server.pause()
        with pytest.raises(TransportError):
            await client.get(SPACES)
        server.resume()
        assert await client.get(SPACES)
    assert seen == [0, 200]


async def test_refused_connection_is_a_transport_error(tmp_path: Path, server: ApiServer) -> None:
    kubeconfig = server.kubeconfig(tmp_path / "nowhere", url="http://127.0.0.1:1")
    async with RestClient(KubeOptions(kubeconfig=str(kubeconfig))) as client:
        with pytest.raises(TransportError, match=r"127\.0\.0\.1"):
            await client.get(SPACES)


async def test_unreadable_token_file_is_a_transport_error(
    client: RestClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The kubelet may be replacing the token file at that moment."""

    async def broken(*_: object) -> None:
        raise FileNotFoundError("token")

    monkeypatch.setattr(client._api, "update_params_for_auth", broken)
    with pytest.raises(TransportError, match="token"):
        await client.get(SPACES)


async def test_a_watch_that_is_left_is_closed(server: ApiServer, client: RestClient) -> None:
    async for _ in client.watch(f"{SPACES}", {"resourceVersion": "1"}, idle_timeout=5.0):
        break
    await eventually("closed", lambda: len(server.watches) == 0)


async def _asked(
    handler: Handler,
    folder: Path,
    ask: Callable[[RestClient], Awaitable[object]] = lambda client: client.get(SPACES),
) -> None:
    app = web.Application()
    app.router.add_route("*", "/{path:.*}", handler)
    runner = web.AppRunner(app)
    await runner.setup()
    await web.TCPSite(runner, "127.0.0.1", 0).start()
    url = f"http://127.0.0.1:{runner.addresses[0][1]}"
    kubeconfig = ApiServer().kubeconfig(folder / "kubeconfig", url=url)
    try:
        async with RestClient(KubeOptions(kubeconfig=str(kubeconfig)), seconds=5.0) as client:
            await ask(client)
    finally:
        await runner.cleanup()


async def test_watch_disconnected_between_events_is_a_transport_error(
    server: ApiServer, client: RestClient
) -> None:
    """aiohttp raises its own exception type for such a stream."""
    watch = client.watch(f"{SPACES}", {"resourceVersion": "0"}, idle_timeout=5.0)
    assert await anext(watch)
    assert client._session.connector is not None
    await client._session.connector.close()
    await asyncio.sleep(0.05)
    with pytest.raises(TransportError):
        assert [line async for line in watch] == [], "no line comes any more"


async def test_a_throttled_list_continues_at_its_page(
    server: ApiServer, client: RestClient
) -> None:
    for name in "abc":
        await client.send(
            "POST",
            SPACES,
            None,
            {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}},
        )
    server.page = 1
    expected = [items async for items, _ in client.list_pages(SPACES, bytes)]
    server.log.clear()
    responses = iter([None, servers.too_many_requests(1)])
    server.faults.append(lambda *_: next(responses, None))
    assert [items async for items, _ in client.list_pages(SPACES, bytes)] == expected
    assert len(server.log) == len(expected) + 1
    assert server.log[2].at - server.log[1].at >= 1


@pytest.mark.parametrize(("lag", "steps_back"), [(0, False), (3600, True)])
async def test_the_clock_follows_the_server_but_not_the_rounding_of_its_header(
    server: ApiServer,
    client: RestClient,
    monkeypatch: pytest.MonkeyPatch,
    lag: int,
    steps_back: bool,
) -> None:
    monkeypatch.setattr(rest, "CLOCK_SYNC_SECONDS", 0)
    start = server.objects.now()
    monkeypatch.setattr(server.objects, "now", lambda: start)
    await client.get(SPACES)
    before = client.now()
    monkeypatch.setattr(server.objects, "now", lambda: start - timedelta(seconds=lag))
    monkeypatch.setattr(rest, "_DATE_ERROR", timedelta(minutes=5))  # however slow this machine is
    await client.get(SPACES)
    assert (client.now() < before) == steps_back
