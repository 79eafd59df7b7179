"""Run the router as a subprocess, for cases that test signals and exit codes."""

import asyncio
import json
import os
import signal
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass
from typing import Any

from ingressctl.core.compat.differences import Compat
from tests.ports import allocate_port

START_TIMEOUT_SECONDS = 20.0


@dataclass
class RouterProcess:
    """A running router and its port."""

    port: int
    process: asyncio.subprocess.Process

    def signal(self, name: str) -> None:
        """Send a signal by its name."""
        self.process.send_signal(signal.Signals[name])


@asynccontextmanager
async def run_router(
    graph: dict[str, Any], environment: dict[str, str], compat: Compat
) -> AsyncIterator[RouterProcess]:
    """Serve the graph in a subprocess, and kill it on exit."""
    port = allocate_port()
    arguments = ["--graph-json", json.dumps(graph), "--port", str(port), "--compat", compat.text]
    arguments += ["--metrics-port", "0"]
    kept = {name: value for name, value in os.environ.items() if name != "PROPAGATE_HEADERS"}
    process = await asyncio.create_subprocess_exec(
        sys.executable, "-m", "ingressctl", "router", *arguments, env={**kept, **environment}
    )
    try:
        await _wait_for_port(port)
        yield RouterProcess(port, process)
    finally:
        if process.returncode is None:
            process.kill()
        await process.wait()


async def _wait_for_port(port: int) -> None:
    async with asyncio.timeout(START_TIMEOUT_SECONDS):
        while True:
            try:
                _, writer = await asyncio.open_connection("127.0.0.1", port)
            except ConnectionError:
                await asyncio.sleep(0.05)
            else:
                writer.close()
                return
