"""Measure the memory of requests that `up --run` holds, then release them. Needs Linux.

``python -m tests.bench.activator REQUESTS`` prints JSON.
"""

from __future__ import annotations

import asyncio
import json
import re
import resource
import shlex
import sys
import tempfile
from pathlib import Path

import aiohttp
import yaml

from ingressctl.proxy.local.envoy import claim_port

ROOT = Path(__file__).resolve().parents[2]
REQUEST = b"GET / HTTP/1.1\r\nHost: sleepy.demo.example.com\r\n\r\n"
DEADLINE_SECONDS = 240


def read_megabytes(*pids: int) -> float:
    """Return the resident memory of the processes."""
    statuses = (Path(f"/proc/{pid}/status").read_text() for pid in pids)
    return sum(int(text.partition("VmRSS:")[2].split()[0]) for text in statuses) * 1024 / 1e6


def write_manifest(folder: Path) -> Path:
    service = yaml.safe_load((ROOT / "examples/scale-to-zero.yaml").read_text())
    service["spec"]["predictor"].update(maxReplicas=1, containerConcurrency=50, timeout=300)
    path = folder / "model.yaml"
    path.write_text(yaml.safe_dump(service))
    return path


async def wait_until_held(envoy: int, count: int) -> None:
    """Wait until Envoy has sent every request to the activator, and the activator has read it."""
    config = Path(f"/proc/{envoy}/cmdline").read_text().split("\0")[2]
    connector = aiohttp.UnixConnector(str(Path(config).with_name("admin.sock")))
    async with aiohttp.ClientSession(connector=connector) as admin:
        while True:
            async with admin.get("http://envoy/stats?filter=activator.upstream_rq_active") as stats:
                if re.search(rf": {count}$", await stats.text(), re.MULTILINE):
                    break
            await asyncio.sleep(0.5)
    await asyncio.sleep(5)


async def measure(up: int, port: int, count: int, gate: Path) -> dict[str, float]:
    envoy = int(Path(f"/proc/{up}/task/{up}/children").read_text().split()[0])
    idle = read_megabytes(up, envoy)
    connections = []
    for _ in range(count):
        connections.append(await asyncio.open_connection("127.0.0.1", port))
        connections[-1][1].write(REQUEST)
    await wait_until_held(envoy, count)
    total, envoy_total = read_megabytes(up, envoy), read_megabytes(envoy)
    gate.touch()
    failed = 0
    for reader, writer in connections:
        failed += b" 200 " not in await reader.readline()
        writer.close()
    return {"held_mb": total - idle, "total_mb": total, "envoy_mb": envoy_total, "failed": failed}


async def run(folder: Path, count: int) -> dict[str, float]:
    port, gate = claim_port(0), folder / "gate"
    server = shlex.join([sys.executable, str(ROOT / "tests/envoy/scaled_backend.py")])
    command = f"until test -e {shlex.quote(str(gate))}; do sleep 0.5; done; exec {server}"
    up = await asyncio.create_subprocess_exec(
        *(sys.executable, "-m", "ingressctl", "up", "-f", str(write_manifest(folder))),
        *("--assume", "ready", "--port", str(port), "--run", f"sleepy-predictor={command}"),
        stderr=asyncio.subprocess.PIPE,
    )
    try:
        async with asyncio.timeout(DEADLINE_SECONDS):
            await up.stderr.readuntil(b"try: curl")
            return await measure(up.pid, port, count, gate)
    finally:
        up.terminate()
        await up.communicate()


if __name__ == "__main__":
    _, limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (limit, limit))
    with tempfile.TemporaryDirectory() as directory:
        print(json.dumps(asyncio.run(run(Path(directory), int(sys.argv[1])))))
