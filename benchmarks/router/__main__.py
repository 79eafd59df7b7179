"""Load-test the graph router against a plain aiohttp baseline.

``python -m benchmarks.router SHAPE`` prints JSON. The stub, the router and the load generator are
separate processes. Router CPU per request is the figure least affected by other work on the
machine.
"""

import itertools
import json
import os
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

SHAPES = ("sequence", "ensemble", "splitter", "switch")
SIZES, CONNECTIONS, DELAYS = (1_000, 100_000), (1, 16, 64, 256), (0, 10)
ROUTERS = ("ours", "ours with 2 workers", "plain")
SECONDS = 1.5


def build_graph(shape: str, stub: int) -> str:
    """Build a three-step graph of the given router type. All steps call one stub."""
    step: dict[str, Any] = {"serviceUrl": f"http://127.0.0.1:{stub}/v1/models/m:predict"}
    steps = [{**step, "name": f"s{number}"} for number in range(3)]
    if shape == "sequence":
        for later in steps[1:]:
            later["data"] = "$response"
    elif shape == "splitter":
        for weight, item in zip((50, 30, 20), steps, strict=True):
            item["weight"] = weight
    elif shape == "switch":
        for key, item in zip(("nothing", "instances.99999", "instances.0"), steps, strict=True):
            item["condition"] = key
    return json.dumps({"nodes": {"root": {"routerType": shape.title(), "steps": steps}}})


@contextmanager
def run_module(*args: str, **more: Any) -> Iterator[subprocess.Popen[bytes]]:
    child = subprocess.Popen([sys.executable, "-m", *args], **more)
    try:
        yield child
    finally:
        child.kill()
        child.wait()


@contextmanager
def run_router(
    kind: str, shape: str, stub: int, folder: Path | None = None
) -> Iterator[tuple[int, int]]:
    """Start a router from the sources in `folder`, and yield its pid and port once it listens."""
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = taken.getsockname()[1]
    if kind == "plain":
        args = ["benchmarks.router.plain", shape, str(port), str(stub)]
    elif kind == "relay":
        args = ["benchmarks.router.relay", str(port), str(stub)]
    else:
        args = ["ingressctl", "router", "--metrics-port", "0", "--port", str(port)]
        args += ["--log-level", "error", "--graph-json", build_graph(shape, stub)]
        args += ["--workers", "2"] if kind != ROUTERS[0] else []
    with run_module(*args, cwd=folder) as child:
        while True:
            try:
                socket.create_connection(("127.0.0.1", port)).close()
                break
            except ConnectionRefusedError:
                time.sleep(0.05)
        yield child.pid, port


def list_pids(pid: int) -> list[int]:
    """Return the pid of a process and those of its children."""
    with open(f"/proc/{pid}/task/{pid}/children") as file:
        return [pid, *map(int, file.read().split())]


def read_cpu_seconds(pid: int) -> float:
    """Return the CPU time used by a process and its children."""
    return sum(map(_read_ticks, list_pids(pid))) / os.sysconf("SC_CLK_TCK")


def _read_ticks(pid: int) -> int:
    with open(f"/proc/{pid}/stat") as file:
        fields = file.read().rpartition(")")[2].split()
    return int(fields[11]) + int(fields[12])


def read_memory_mb(pid: int) -> float:
    """Return the peak RSS of a single process, or the total PSS with workers."""
    pids = list_pids(pid)
    if len(pids) == 1:
        return _read_kilobytes(f"/proc/{pid}/status", "VmHWM") / 1000
    return sum(_read_kilobytes(f"/proc/{item}/smaps_rollup", "Pss:") for item in pids) / 1000


def _read_kilobytes(path: str, name: str) -> int:
    with open(path) as file:
        (line,) = (line for line in file if line.startswith(name))
    return int(line.split()[1])


def run_load(pid: int, port: int, connections: int, size: int) -> dict[str, float]:
    """Run the load generator and return its statistics with CPU per request."""
    args = ("benchmarks.router.load", str(port), str(connections), str(SECONDS), str(size))
    before = read_cpu_seconds(pid)
    child = subprocess.run([sys.executable, "-m", *args], stdout=subprocess.PIPE, check=True)
    stats: dict[str, float] = json.loads(child.stdout)
    if stats["errors"]:
        raise SystemExit(f"{stats['errors']} requests failed")
    stats["cpu_us"] = (read_cpu_seconds(pid) - before) / stats["requests"] * 1e6
    return stats


def key(kind: str, size: int, delay: int, connections: int, metric: str) -> str:
    return f"{kind}-{size}-{delay}-{connections}-{metric}"


def measure(shape: str) -> dict[str, float]:
    """Measure every combination, restarting the router for each size and delay."""
    found: dict[str, float] = {}
    for size, delay in itertools.product(SIZES, DELAYS):
        args = ("benchmarks.router.stub", str(size), str(delay))
        with run_module(*args, stdout=subprocess.PIPE) as stub:
            assert stub.stdout is not None
            port = int(stub.stdout.readline())
            for kind in ROUTERS:
                with run_router(kind, shape, port) as (pid, router_port):
                    for connections in CONNECTIONS:
                        stats = run_load(pid, router_port, connections, size)
                        for metric in ("rps", "p50_ms", "p99_ms", "cpu_us"):
                            found[key(kind, size, delay, connections, metric)] = stats[metric]
                    found[key(kind, size, delay, CONNECTIONS[-1], "mb")] = read_memory_mb(pid)
    return found


if __name__ == "__main__":
    print(json.dumps(measure(sys.argv[1])))
