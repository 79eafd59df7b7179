"""Measure the CPU time of an activator pod, with a light stand-in for the model. Needs Linux.

``python -m benchmarks.activator_cpu REVISIONS [SCENARIO...]`` prints JSON. The scenarios are:

    warm      32 connections to a revision without a concurrency limit
    limited   the same with a containerConcurrency that they do not reach
    held      the same with a containerConcurrency of 4, so that most requests wait
    many      REVISIONS warm revisions, each with one request per second
"""

import asyncio
import contextlib
import functools
import json
import sys
import time

import uvloop

from benchmarks.router import load, stub
from e2e.scale import processes
from ingressctl.providers.envoy.upstream.service_discovery import Address
from tests.envoy import activator_rig
from tests.envoy.activator_rig import LOOPBACK

CONNECTIONS = 32
WARM_UP_SECONDS = 3
SECONDS = 6
RESPONSE = b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"


def build_request(name):
    headers = {"Host": "model.example.com", **activator_rig.name_revision(name)}
    lines = "".join(f"{key}: {value}\r\n" for key, value in headers.items())
    return f"POST / HTTP/1.1\r\n{lines}Content-Length: 200\r\n\r\n".encode() + bytes(200)


@contextlib.asynccontextmanager
async def serve(names, **spec):
    """Run an activator whose revisions all have the same pod, which needs no probe."""
    loop = asyncio.get_running_loop()
    with contextlib.closing(
        await loop.create_server(lambda: stub.Stub(RESPONSE, 0), LOOPBACK, 0, backlog=1024)
    ) as pod:
        address = Address(*pod.sockets[0].getsockname())
        objects = [activator_rig.build_network_config(mesh_compatibility_mode="disabled")]
        for name in names:
            pods = activator_rig.build_slice(address, name)
            pods["metadata"]["name"] = name
            objects += [activator_rig.build_revision(name, **spec), pods]
        async with activator_rig.run_command(*objects) as rig:
            yield rig


async def measure(rig, send):
    """Call `send` to warm up, and again to measure. It returns the number of requests."""
    pids = {"python": rig.process.pid, "envoy": rig.envoy.pid}
    await send(WARM_UP_SECONDS)
    before = {name: processes.read_cpu_seconds(pid) for name, pid in pids.items()}
    requests = await send(SECONDS)
    figures = {
        f"{name}_ms": (processes.read_cpu_seconds(pid) - before[name]) * 1000 / requests
        for name, pid in pids.items()
    }
    memory = sum(map(processes.read_rss, pids.values()))
    return figures | {"cpu_ms": sum(figures.values()), "mib": memory}


async def run_busy(_, concurrency):
    async with serve(["model"], containerConcurrency=concurrency) as rig:

        async def send(seconds):
            address = LOOPBACK, rig.port
            result = await load.send_load(address, build_request("model"), CONNECTIONS, seconds)
            assert not result["errors"], result
            return result["requests"]

        return await measure(rig, send)


async def run_many(count):
    names = [f"model-{number}" for number in range(count)]
    async with serve(names) as rig:

        async def send(seconds):
            reader, writer = await asyncio.open_connection(LOOPBACK, rig.port)
            for _ in range(seconds):
                began = time.monotonic()
                for name in names:
                    writer.write(build_request(name))
                    await reader.readuntil(b"\r\n\r\nok")
                await asyncio.sleep(began + 1 - time.monotonic())
            writer.close()
            return seconds * count

        return await measure(rig, send)


SCENARIOS = {
    "warm": functools.partial(run_busy, concurrency=0),
    "limited": functools.partial(run_busy, concurrency=100),
    "held": functools.partial(run_busy, concurrency=4),
    "many": run_many,
}


async def run(count, names):
    results = {}
    for name in names:
        figures = await asyncio.wait_for(SCENARIOS[name](count), 120)
        results |= {f"{name}_{key}": round(value, 4) for key, value in figures.items()}
    return results


if __name__ == "__main__":
    print(json.dumps(uvloop.run(run(int(sys.argv[1]), sys.argv[2:] or SCENARIOS))))
