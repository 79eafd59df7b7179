"""Run `ingressctl up` in a process of its own, as a user would."""

import asyncio
import contextlib
import re
import sys
from asyncio.subprocess import PIPE, STDOUT

from tests.envoy.local_proxy import TIMEOUT_SECONDS


@contextlib.asynccontextmanager
async def start_up(folder, words):
    """Run the command in a folder, and yield its address and the rest of its output."""
    command = (sys.executable, "-m", "ingressctl", "up", *words, "--port=0")
    process = await asyncio.create_subprocess_exec(*command, cwd=folder, stdout=PIPE, stderr=STDOUT)
    try:
        async with asyncio.timeout(TIMEOUT_SECONDS):
            await process.stdout.readuntil(b" at http://")
            address = re.match(r"[\d.:]+", (await process.stdout.readline()).decode())[0]
        yield address, process.stdout
    finally:
        process.terminate()
        await process.communicate()


@contextlib.asynccontextmanager
async def run_up(folder, words):
    """Run the command in a folder, and yield its address."""
    async with start_up(folder, words) as (address, _):
        yield address


async def read_until(output, text):
    """Return the output up to the end of the next line that has the text."""
    async with asyncio.timeout(TIMEOUT_SECONDS):
        return (await output.readuntil(text.encode()) + await output.readline()).decode()
