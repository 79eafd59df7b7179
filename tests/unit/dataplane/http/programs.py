"""Run `ingressctl router` as a subprocess, with a stub model server."""

import asyncio
import json
import os
import re
import signal
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass
from typing import Any

from tests.ports import allocate_port
from tests.unit.dataplane.http.sockets import (
    RawClient,
    encode_response,
    post,
    read_request,
    serve_script,
)


@dataclass
class RouterProcess:
    process: asyncio.subprocess.Process
    port: int
    metrics: int

    def __post_init__(self) -> None:
        """Drain the output continuously, because a full pipe would block the router."""
        assert self.process.stdout is not None
        assert self.process.stderr is not None
        self.out = asyncio.create_task(self.process.stdout.read())
        self.stderr = bytearray()
        self._stderr_reader = asyncio.create_task(self._capture_stderr(self.process.stderr))

    async def _capture_stderr(self, stream: asyncio.StreamReader) -> bytes:
        while chunk := await stream.read(65536):
            self.stderr += chunk
        return bytes(self.stderr)

    async def wait_for_log(self, *words: bytes) -> None:
        """Wait until stderr contains all of `words`."""
        async with asyncio.timeout(30):
            while not all(word in self.stderr for word in words):
                await asyncio.sleep(0.02)

    def signal(self, number: int = signal.SIGTERM) -> None:
        self.process.send_signal(number)

    async def ask(self, body: bytes = b"{}", *lines: bytes) -> tuple[int, bytes]:
        """Send one POST request on a new connection."""
        async with await RawClient.to(self.port) as client:
            client.send(post(body, *lines))
            return await client.answer()

    async def get(self, path: bytes, port: int = 0) -> tuple[int, bytes]:
        async with await RawClient.to(port or self.port) as client:
            client.send(b"GET %b HTTP/1.1\r\nHost: a\r\n\r\n" % path)
            return await client.answer()

    async def number(self, name: str) -> float:
        """Return the value of one sample from /metrics."""
        _, text = await self.get(b"/metrics", self.metrics)
        found = re.search(rf"^{re.escape(name)} (\S+)$", text.decode(), re.MULTILINE)
        assert found, text.decode()
        return float(found[1])

    async def end(self) -> tuple[int, bytes, bytes]:
        """Wait for the process and return its exit code, stdout and stderr."""
        code = await asyncio.wait_for(self.process.wait(), 60)
        return code, await self.out, await self._stderr_reader


async def run(*flags: str, env: dict[str, str] | None = None) -> asyncio.subprocess.Process:
    return await asyncio.create_subprocess_exec(
        sys.executable,
        "-m",
        "ingressctl",
        "router",
        *flags,
        stdout=asyncio.subprocess.PIPE,
        stderr=asyncio.subprocess.PIPE,
        env={**os.environ, **(env or {})},
    )


@asynccontextmanager
async def start_router(
    *flags: str, env: dict[str, str] | None = None
) -> AsyncIterator[RouterProcess]:
    """Start a router and yield it once it is ready."""
    port, metrics = allocate_port(), allocate_port()
    ports = ("--port", str(port), "--metrics-port", str(metrics))
    program = RouterProcess(await run(*ports, *flags, env=env), port, metrics)
    try:
        await wait_until_ready(program)
        yield program
    finally:
        if program.process.returncode is None:
            program.process.kill()
        await program.end()


async def wait_until_ready(program: RouterProcess) -> None:
    async with asyncio.timeout(60):
        while program.process.returncode is None:
            try:
                if (await program.get(b"/readyz"))[0] == 200:
                    return
            except ConnectionError, asyncio.IncompleteReadError:
                await asyncio.sleep(0.05)
    raise AssertionError((await program.end())[2].decode())


def graph(port: int, path: str = "/", **more: Any) -> dict[str, Any]:
    step = {"name": "a", "serviceUrl": f"http://127.0.0.1:{port}{path}"}
    return {"nodes": {"root": {"routerType": "Sequence", "steps": [step]}}, **more}


def graph_json(port: int, **more: Any) -> tuple[str, str]:
    return "--graph-json", json.dumps(graph(port, **more))


@asynccontextmanager
async def serve_model(delay: float = 0.0) -> AsyncIterator[int]:
    """Run a model server that echoes the path and body, and yield its port."""

    async def script(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        while True:
            head, body = await read_request(reader)
            await asyncio.sleep(delay)
            path = head.split(b" ", 2)[1].decode()
            payload = json.dumps({"path": path, "body": body.decode()}).encode()
            writer.write(encode_response(payload, b"Content-Type: application/json"))

    async with serve_script(script) as to:
        yield to.port
