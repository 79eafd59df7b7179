"""The graph file is reloaded for the life of the process, without blocking requests."""

import asyncio
import json
import logging
import os
import signal
import socket
import threading
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

import pytest

from ingressctl.core.compat.differences import BETTER
from ingressctl.dataplane.router.execution import engine
from ingressctl.dataplane.router.runtime import graph_loader, worker_process
from tests.unit.dataplane.http.programs import graph
from tests.unit.dataplane.http.sockets import RawClient

pytestmark = pytest.mark.asyncio(loop_factories=["asyncio"])


def put(file: Path, path: str) -> bytes:
    text = json.dumps(graph(1, path))
    file.with_name("new").write_text(text)
    os.replace(file.with_name("new"), file)
    return text.encode()


class Built:
    """Builds engines and records their paths. Building the one for /bad fails."""

    def __init__(self) -> None:
        self.paths: list[str] = []

    def __call__(self, spec: Any, **ports: Any) -> Any:
        path = spec.nodes["root"].steps[0].serviceUrl.rpartition("/")[2]
        self.paths.append(path)
        if path == "bad":
            raise RuntimeError("nobody thought of this")
        return engine.build(spec, propagate=None, compat=BETTER, **ports)

    async def until(self, *paths: str) -> None:
        async with asyncio.timeout(30):
            while self.paths != list(paths):
                await asyncio.sleep(0.01)


@asynccontextmanager
async def following(file: Path, build: Built) -> AsyncIterator[int]:
    spec = graph_loader.parse(put(file, "/one"), BETTER, name="graph").spec
    taken = socket.create_server(("127.0.0.1", 0))
    plan = worker_process.RouterOptions(spec, build, BETTER, file=file)
    process = worker_process.WorkerProcess(plan, worker_process.Sockets(taken))
    running = asyncio.create_task(process.run())
    try:
        await build.until("one")
        yield taken.getsockname()[1]
    finally:
        process._signals.put_nowait(signal.SIGINT)
        await running


@pytest.fixture(autouse=True)
def soon(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(worker_process, "POLL_SECONDS", 0.02)


async def test_reload_continues_after_an_invalid_graph(
    tmp_path: Path, caplog: pytest.LogCaptureFixture
) -> None:
    build = Built()
    with caplog.at_level(logging.ERROR, "ingressctl.router"):
        async with following(tmp_path / "graph.json", build):
            put(tmp_path / "graph.json", "/bad")
            await build.until("one", "bad")
            await asyncio.sleep(0.1)  # it is looked at again meanwhile
            put(tmp_path / "graph.json", "/two")
            await build.until("one", "bad", "two")
    (record,) = caplog.records
    assert record.getMessage() == "new graph is invalid; keeping the current graph"


async def test_requests_are_answered_while_a_graph_is_read(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    reading, answered, parse = threading.Event(), threading.Event(), graph_loader.parse
    waited: list[bool] = []

    def slowly(*args: Any, **more: Any) -> graph_loader.LoadedGraph:
        reading.set()
        waited.append(answered.wait(5))
        return parse(*args, **more)

    build = Built()
    file = tmp_path / "graph.json"
    async with following(file, build) as port, await RawClient.to(port) as client:
        client.send(b"GET /readyz HTTP/1.1\r\nHost: a\r\n\r\n")
        await client.answer()  # the read at the start is over
        monkeypatch.setattr(graph_loader, "parse", slowly)
        put(file, "/two")
        async with asyncio.timeout(30):
            while not reading.is_set():
                await asyncio.sleep(0.01)
        client.send(b"GET /readyz HTTP/1.1\r\nHost: a\r\n\r\n")
        assert (await client.answer())[0] == 200
        answered.set()
        await build.until("one", "two")
    assert waited == [True]
