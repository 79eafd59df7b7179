"""Send requests with the router's HTTP client."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

import pytest

from ingressctl.dataplane.http.client.http_client import HttpClient
from ingressctl.dataplane.http.interfaces import Response, Target, UpstreamError


@asynccontextmanager
async def client(**more: int) -> AsyncIterator[HttpClient]:
    made = HttpClient(**more)
    try:
        yield made
    finally:
        made.close()
        await asyncio.sleep(0)


async def call(
    caller: HttpClient, to: Target, body: bytes = b"x", seconds: float | None = 10, **more: bool
) -> Response:
    deadline = None if seconds is None else asyncio.get_running_loop().time() + seconds
    fields = ((b"content-type", b"application/json"),)
    return await caller.call(to, fields, body, deadline=deadline, stream=more.get("stream", False))


async def failure(
    caller: HttpClient, to: Target, seconds: float = 10, **more: bool
) -> tuple[str, bool, str]:
    with pytest.raises(UpstreamError) as caught:
        await call(caller, to, seconds=seconds, **more)
    failed = caught.value
    assert "127.0.0.1" not in failed.text
    assert str(to.port) not in failed.text
    return failed.failure, failed.sent, failed.text


async def none_open(caller: HttpClient) -> None:
    async with asyncio.timeout(10):
        while caller.open:
            await asyncio.sleep(0.01)
