"""Measure the memory of held requests, then release them. Needs Linux.

``python -m benchmarks.activator REQUESTS [SCENARIO...]`` prints JSON. Each request has its own
HTTP/1.1 connection. The scenarios are:

    pod       the activator and its Envoy, as in a cluster
    post      the same with a body of 200 bytes
    floor     that Envoy alone, holding the requests in its fault filter instead of ext_proc
    up        `up --run`, whose Envoy is also the public and the cluster-local gateway
    up_floor  `up` without an activator, in front of a backend that never answers
"""

import asyncio
import contextlib
import json
import resource
import shlex
import sys
import tempfile
from pathlib import Path

import aiohttp
import yaml

from tests.envoy import activator_rig
from tests.ports import allocate_port

ROOT = Path(__file__).resolve().parents[1]
REVISION_HOST = f"{activator_rig.NAME}.{activator_rig.NAMESPACE}.svc.cluster.local"
DEADLINE_SECONDS = 240
SETTLE_SECONDS = 5
BATCH = 250


def read_megabytes(*pids: int) -> float:
    """Return the resident memory of the processes."""
    statuses = (Path(f"/proc/{pid}/status").read_text() for pid in pids)
    return sum(int(text.partition("VmRSS:")[2].split()[0]) for text in statuses) * 1024 / 1e6


async def wait_until_active(envoy: int, count: int) -> None:
    """Wait until Envoy is up, and one of its listeners has this many requests."""
    config = Path(f"/proc/{envoy}/cmdline").read_text().split("\0")[2]
    connector = aiohttp.UnixConnector(str(Path(config).with_name("admin.sock")))
    url = "http://envoy/stats?filter=^http.*downstream_rq_active"
    async with aiohttp.ClientSession(connector=connector) as admin:
        while True:
            await asyncio.sleep(0.5)
            with contextlib.suppress(aiohttp.ClientConnectionError):
                async with admin.get(url) as stats:
                    if f": {count}\n" in await stats.text():
                        return


async def measure(pids, port, count, *, host=REVISION_HOST, size=0, release=None):
    """Hold requests in the processes, of which Envoy is the first."""
    start = "POST" if size else "GET"
    request = f"{start} / HTTP/1.1\r\nHost: {host}\r\nContent-Length: {size}\r\n\r\n".encode()
    idle, connections = read_megabytes(*pids), []
    while missing := min(BATCH, count - len(connections)):
        batch = [asyncio.open_connection("127.0.0.1", port) for _ in range(missing)]
        for reader, writer in await asyncio.gather(*batch):
            writer.write(request + bytes(size))
            connections.append((reader, writer))
    await wait_until_active(pids[0], count)
    await asyncio.sleep(SETTLE_SECONDS)
    total = read_megabytes(*pids)
    result = {"held_mb": total - idle, "total_mb": total, "envoy_mb": read_megabytes(pids[0])}
    if release:
        release()
        result["failed"] = sum([b" 200 " not in await one.readline() for one, _ in connections])
    for _, writer in connections:
        writer.close()
    return result


async def run_pod(count, size=0):
    revision = activator_rig.build_revision(containerConcurrency=50)
    async with activator_rig.run_command(revision) as rig, activator_rig.run_pod() as pod:
        pids, pod_slice = (rig.envoy.pid, rig.process.pid), activator_rig.build_slice(pod.address)
        return await measure(
            pids, rig.port, count, size=size, release=lambda: rig.api.put(pod_slice)
        )


def replace_ext_proc(bootstrap):
    listener = bootstrap["static_resources"]["listeners"][0]
    http = listener["filterChains"][0]["filters"][0]["typedConfig"]
    # Without the activator, nothing serves xDS.
    del bootstrap["dynamic_resources"], http["scopedRoutes"]
    del bootstrap["static_resources"]["listeners"][1:]
    http["routeConfig"] = {}
    http["httpFilters"][0]["typedConfig"] = {
        "@type": "type.googleapis.com/envoy.extensions.filters.http.fault.v3.HTTPFault",
        "delay": {"fixed_delay": f"{DEADLINE_SECONDS}s", "percentage": {"numerator": 100}},
    }


async def run_floor(count):
    port = allocate_port()
    with tempfile.TemporaryDirectory() as directory:
        async with activator_rig.run_envoy(Path(directory), port, replace_ext_proc) as envoy:
            await asyncio.sleep(1)
            await wait_until_active(envoy.pid, 0)
            return await measure((envoy.pid,), port, count)


async def measure_up(count, directory, *flags, release=None):
    port, manifest = allocate_port(), Path(directory, "model.yaml")
    service = yaml.safe_load((ROOT / "examples/scale-to-zero.yaml").read_text())
    service["spec"]["predictor"].update(maxReplicas=1, containerConcurrency=50, timeout=300)
    manifest.write_text(yaml.safe_dump(service))
    up = await asyncio.create_subprocess_exec(
        *(sys.executable, "-m", "ingressctl", "up", "-f", str(manifest), "--assume", "ready"),
        *("--port", str(port), "--no-request-log", *flags),
        stderr=asyncio.subprocess.PIPE,
    )
    try:
        await up.stderr.readuntil(b"try: curl")
        envoy = int(Path(f"/proc/{up.pid}/task/{up.pid}/children").read_text().split()[0])
        host = "sleepy.demo.example.com"
        return await measure((envoy, up.pid), port, count, host=host, release=release)
    finally:
        up.terminate()
        await up.communicate()


async def run_up(count):
    with tempfile.TemporaryDirectory() as directory:
        gate = Path(directory, "gate")
        server = shlex.join([sys.executable, str(ROOT / "tests/envoy/scaled_backend.py")])
        command = f"until test -e {shlex.quote(str(gate))}; do sleep 0.5; done; exec {server}"
        flag = f"--run=sleepy-predictor={command}"
        return await measure_up(count, directory, flag, release=gate.touch)


async def run_up_floor(count):
    loop = asyncio.get_running_loop()
    async with await loop.create_server(asyncio.Protocol, "127.0.0.1", 0, backlog=count) as silent:
        flag = f"--backend=sleepy-predictor-00001=127.0.0.1:{silent.sockets[0].getsockname()[1]}"
        with tempfile.TemporaryDirectory() as directory:
            return await measure_up(count, directory, flag)


SCENARIOS = {
    "pod": run_pod,
    "post": lambda count: run_pod(count, size=200),
    "floor": run_floor,
    "up": run_up,
    "up_floor": run_up_floor,
}


async def run(count, names):
    results = {}
    for name in names:
        figures = await asyncio.wait_for(SCENARIOS[name](count), DEADLINE_SECONDS)
        results |= {f"{name}_{key}": value for key, value in figures.items()}
    return results


if __name__ == "__main__":
    _, limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (limit, limit))
    print(json.dumps(asyncio.run(run(int(sys.argv[1]), sys.argv[2:] or SCENARIOS))))
