"""Benchmark baseline: send the controller's API requests and do nothing else.

``python -m benchmarks.floor KUBECONFIG`` lists the same kinds as the controller and discards them.
Given a ``FILE`` of JSON lines, it instead applies those objects as fast as possible. It prints the
process's total CPU seconds and the duration of the requests.
"""

import gc
import json
import sys
import time
from pathlib import Path

import orjson
import uvloop

from e2e.scale import cluster
from ingressctl.cluster.controller.manager import GC_THRESHOLDS
from ingressctl.reconcile.resources.kinds import BY_IDENTITY

KINDS = (
    cluster.INFERENCE_SERVICE,
    cluster.DEPLOYMENT,
    cluster.HTTP_ROUTE,
    ("", "Service"),
    ("autoscaling", "HorizontalPodAutoscaler"),
)


async def time_lists(kubeconfig: Path) -> float:
    """Return the seconds taken to list all objects."""
    async with cluster.connect(kubeconfig) as client:
        began = time.monotonic()
        for kind in KINDS:
            async for _items, _ in client.list_pages(cluster.get_list_path(BY_IDENTITY[kind]), len):
                pass
        return time.monotonic() - began


async def time_applies(kubeconfig: Path, file: Path) -> float:
    """Return the seconds taken to apply all objects in a file."""
    bodies = [orjson.loads(line) for line in file.read_bytes().splitlines()]
    async with cluster.connect(kubeconfig) as client:
        began = time.monotonic()
        await cluster.run_concurrently(cluster.apply(client, body) for body in bodies)
        return time.monotonic() - began


async def time_requests(kubeconfig: Path, files: list[Path]) -> float:
    """Time applies if a file is given, otherwise lists."""
    return await (time_applies(kubeconfig, files[0]) if files else time_lists(kubeconfig))


def main() -> None:
    """Send the requests and print their cost."""
    gc.set_threshold(*GC_THRESHOLDS)
    kubeconfig, *files = map(Path, sys.argv[1:])
    took = uvloop.run(time_requests(kubeconfig, files))
    print(json.dumps({"cpu": time.process_time(), "seconds": took}))


if __name__ == "__main__":
    main()
