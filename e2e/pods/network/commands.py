"""Run `ip` and `nft`, and check that they are installed."""

import asyncio
import functools
import os
import shutil

TIMEOUT_SECONDS = 20
# Debian keeps both in sbin, which an ordinary user's PATH may lack.
PATH = os.pathsep.join([os.environ.get("PATH", ""), "/usr/sbin", "/sbin"])
REMEDY = "apt-get install iproute2 nftables, and run it under `python -m e2e.pods.private`"
PACKAGES = {"ip": "iproute2", "nft": "nftables", "nsenter": "util-linux"}


class CommandError(Exception):
    """A command failed. The message includes its output."""


@functools.cache
def find_tool(tool: str) -> str:
    """Return the path of a tool, or its bare name if it is not installed."""
    return shutil.which(tool, path=PATH) or tool


def check_prerequisites() -> str:
    """Return the reason why pods cannot run on this machine, or "" if they can."""
    packages = [name for tool, name in PACKAGES.items() if not shutil.which(tool, path=PATH)]
    if packages:
        return f"pods need the package {' and '.join(packages)}, which is missing"
    if os.geteuid() != 0:
        return "pods need root privileges in a network namespace"
    return ""


async def run(*command: str, text: str = "") -> str:
    """Run a command with `text` as stdin and return its stdout. Raises CommandError."""
    process = await asyncio.create_subprocess_exec(
        find_tool(command[0]),
        *command[1:],
        stdin=asyncio.subprocess.PIPE,
        stdout=asyncio.subprocess.PIPE,
        stderr=asyncio.subprocess.PIPE,
        env={**os.environ, "PATH": PATH},
    )
    try:
        async with asyncio.timeout(TIMEOUT_SECONDS):
            out, err = await process.communicate(text.encode())
    except TimeoutError:
        process.kill()
        await process.wait()
        raise CommandError(f"{' '.join(command)}: timed out after {TIMEOUT_SECONDS} s") from None
    if process.returncode:
        raise CommandError(f"{' '.join(command)}: {err.decode().strip() or out.decode().strip()}")
    return out.decode()


async def run_ip(*lines: str, inside: str = "") -> None:
    """Run a batch of `ip` commands, in the network namespace `inside` if given."""
    netns_flags = ("-n", inside) if inside else ()
    await run("ip", *netns_flags, "-batch", "-", text="\n".join(lines) + "\n")
