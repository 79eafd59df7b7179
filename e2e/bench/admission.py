"""``python -m e2e.bench.admission [N]``: benchmark the webhooks with N services stored.

Prints one JSON object. The same dry-run requests go through the API server with and without the
webhooks, alternately, so that both see the same load. A dry run passes all of admission but skips
the write to etcd, whose variance would hide the difference. No runtime is installed, so the stored
services get a status but no workloads.
"""

from __future__ import annotations

import asyncio
import json
import os
import signal
import statistics
import sys
import tempfile
import time
from collections.abc import Awaitable, Callable
from pathlib import Path

import yaml

from e2e import webhooks
from e2e.bed import bed as beds
from e2e.bed import prerequisites
from e2e.bed.bed import Bed
from e2e.bench import __main__ as bench
from e2e.bench import cluster, processes
from e2e.controllers import Controller
from ingressctl.api.refs import ref_of
from ingressctl.cluster.client.rest import MERGE_PATCH, RestClient
from ingressctl.plan.kinds import BY_IDENTITY

ROUNDS = 1000
WARM_UP_ROUNDS = 50
BYPASS = "bench.ingressctl.dev/bypass"
"""The label with which a request skips the webhooks."""
DRY_RUN = {"dryRun": "All"}

Send = Callable[[RestClient, int], Awaitable[object]]


def main() -> None:
    """Run the benchmark and print its figures."""
    size = int(sys.argv[1]) if len(sys.argv) > 1 else 10_000
    try:
        with (
            tempfile.TemporaryDirectory() as logs,
            Bed.start((beds.CRDS,), logs=Path(logs), api=webhooks.API) as bed,
        ):
            bench.prepare(bed)
            figures = asyncio.run(measure_all(bed, size))
    except prerequisites.UnavailableError as error:
        print(f"skipped: {error}", file=sys.stderr)
        figures = {}
    print(json.dumps(figures))


def build_service(number: int) -> dict[str, object]:
    """Return a service with a framework key, which defaulting rewrites. Odd ones bypass it."""
    obj = cluster.build_service(number)
    obj["spec"] = {"predictor": {"sklearn": {"storageUri": "s3://models/iris"}}}
    if number % 2:
        obj["metadata"]["labels"][BYPASS] = "true"
    return obj


async def measure_all(bed: Bed, size: int) -> dict[str, float]:
    """Store the services, then measure with an idle controller and during its resyncs."""
    async with cluster.connect(bed.kubeconfig) as client:
        bench.log_progress(f"creating {size} services")
        await cluster.run_concurrently(
            cluster.create(client, build_service(number)) for number in range(size)
        )
        controller = await asyncio.to_thread(start_webhooks, bed)
        await bench.wait_until_idle(controller)

        async def create(client: RestClient, number: int) -> object:
            obj = build_service(size * 2 + number)
            resource = BY_IDENTITY[cluster.INFERENCE_SERVICE]
            path = cluster.get_list_path(resource, ref_of(obj).namespace)
            return await client.send("POST", path, DRY_RUN, obj)

        async def update(client: RestClient, number: int) -> object:
            path = cluster.get_object_path(ref_of(build_service(number % size)))
            patch = {"spec": {"predictor": {"minReplicas": 2}}}
            return await client.send("PATCH", path, DRY_RUN, patch, MERGE_PATCH)

        before = processes.read_cpu_seconds(controller.pid)
        figures = await compare("create", client, create) | await compare("update", client, update)
        used = processes.read_cpu_seconds(controller.pid) - before
        figures["request_cpu_ms"] = used * 1000 / (2 * (ROUNDS + WARM_UP_ROUNDS))
        resyncs = asyncio.create_task(keep_resyncing(controller))
        figures |= await compare("busy", client, create)
        resyncs.cancel()
        calls = controller.value("controller_runtime_webhook_latency_seconds_count")
        if calls != 2 * 3 * (ROUNDS + WARM_UP_ROUNDS):
            raise RuntimeError(f"unexpected number of webhook calls: {calls:.0f}")
    return figures


def start_webhooks(bed: Bed) -> Controller:
    """Register the chart's webhooks for objects without the bypass label, and serve them."""
    port = webhooks.register(bed, webhooks.VALUES)
    configurations = webhooks.render_configurations(webhooks.VALUES, port)
    for obj in configurations:
        selector = {"matchExpressions": [{"key": BYPASS, "operator": "DoesNotExist"}]}
        obj["webhooks"][0]["objectSelector"] = selector
    bed.apply(yaml.safe_dump_all(configurations))
    return webhooks.start_controller(bed, port)


async def compare(name: str, client: RestClient, send: Send) -> dict[str, float]:
    """Return how many milliseconds the webhooks add to the percentiles of a request."""
    bench.log_progress(name)
    times = []
    for number in range(2 * (WARM_UP_ROUNDS + ROUNDS)):
        began = time.perf_counter()
        await send(client, number)
        times.append((time.perf_counter() - began) * 1000)
    admitted, bypassed = (
        statistics.quantiles(times[2 * WARM_UP_ROUNDS + first :: 2], n=100) for first in (0, 1)
    )
    return {
        f"{name}_added_p50_ms": admitted[49] - bypassed[49],
        f"{name}_added_p99_ms": admitted[98] - bypassed[98],
        f"{name}_base_p99_ms": bypassed[98],
    }


async def keep_resyncing(controller: Controller) -> None:
    """Keep the controller's queue full of bulk work until cancelled."""
    while True:
        os.kill(controller.pid, signal.SIGHUP)
        await asyncio.sleep(0.5)


if __name__ == "__main__":
    main()
