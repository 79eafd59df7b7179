"""``python -m benchmarks.admission [N]``: benchmark the webhooks with N services stored.

Prints one JSON object. The same dry-run requests go through ingressctl's webhooks, through empty
ones and through none, in turn, so that all see the same load. A dry run passes all of admission but
skips the write to etcd, whose variance would hide the difference. No runtime is installed, so the
stored services get a status but no workloads.
"""

import asyncio
import copy
import os
import signal
import statistics
import sys
import time
from collections.abc import Awaitable, Callable

import yaml

from benchmarks import controller as bench
from benchmarks import empty_webhook
from benchmarks.output import print_figures
from e2e import webhooks
from e2e.bed.bed import Bed
from e2e.controllers import Controller
from e2e.scale import cluster, processes
from ingressctl.api.refs import ref_of
from ingressctl.cluster.client.rest import MERGE_PATCH, RestClient
from ingressctl.reconcile.resources.kinds import BY_IDENTITY

ROUNDS = 1000
WARM_UP_ROUNDS = 50
LABEL = "bench.ingressctl.dev/webhooks"
VARIANTS = ("ingressctl", "empty", "none")
"""The values of the label, which selects the webhooks that a request passes."""
DRY_RUN = {"dryRun": "All"}

Send = Callable[[RestClient, int], Awaitable[object]]


def main() -> None:
    """Run the benchmark and print its figures."""
    size = int(sys.argv[1]) if len(sys.argv) > 1 else 10_000
    print_figures(lambda: run(size))


def run(size: int) -> dict[str, float]:
    """Take all measurements on a new cluster. Raises UnavailableError."""
    with bench.start_cluster(webhooks.API) as bed:
        return asyncio.run(measure_all(bed, size))


def build_service(number: int) -> dict[str, object]:
    """Return a service with a framework key, which defaulting rewrites."""
    obj = cluster.build_service(number)
    obj["spec"] = {"predictor": {"sklearn": {"storageUri": "s3://models/iris"}}}
    obj["metadata"]["labels"][LABEL] = VARIANTS[number % len(VARIANTS)]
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
            obj = build_service(size * len(VARIANTS) + number)
            resource = BY_IDENTITY[cluster.INFERENCE_SERVICE]
            path = cluster.get_list_path(resource, ref_of(obj).namespace)
            return await client.send("POST", path, DRY_RUN, obj)

        async def update(client: RestClient, number: int) -> object:
            path = cluster.get_object_path(
                ref_of(build_service(number % (size - size % len(VARIANTS))))
            )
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
    """Register the chart's webhooks and an empty copy of them, and serve both."""
    port = webhooks.register(bed, webhooks.VALUES)
    configurations = webhooks.render_configurations(webhooks.VALUES, port)
    copies, client_config = copy.deepcopy(configurations), empty_webhook.start(bed)
    for obj, empty in zip(configurations, copies, strict=True):
        obj["webhooks"][0]["objectSelector"] = {"matchLabels": {LABEL: "ingressctl"}}
        selector = {"matchLabels": {LABEL: "empty"}}
        changes = {"objectSelector": selector, "clientConfig": client_config}
        empty |= {"metadata": {"name": "empty"}, "webhooks": [empty["webhooks"][0] | changes]}
    bed.apply(yaml.safe_dump_all([*configurations, *copies]))
    return webhooks.start_controller(bed, port)


async def compare(name: str, client: RestClient, send: Send) -> dict[str, float]:
    """Return how many milliseconds the webhooks add to the percentiles of a request."""
    bench.log_progress(name)
    times, count = [], len(VARIANTS)
    for number in range(count * (WARM_UP_ROUNDS + ROUNDS)):
        began = time.perf_counter()
        await send(client, number)
        times.append((time.perf_counter() - began) * 1000)
    admitted, empty, bypassed = (
        statistics.quantiles(times[count * WARM_UP_ROUNDS + first :: count], n=100)
        for first in range(count)
    )
    return {
        f"{name}_added_p50_ms": admitted[49] - bypassed[49],
        f"{name}_added_p99_ms": admitted[98] - bypassed[98],
        f"{name}_floor_p50_ms": empty[49] - bypassed[49],
        f"{name}_floor_p99_ms": empty[98] - bypassed[98],
        f"{name}_base_p99_ms": bypassed[98],
    }


async def keep_resyncing(controller: Controller) -> None:
    """Keep the controller's queue full of bulk work until cancelled."""
    while True:
        os.kill(controller.pid, signal.SIGHUP)
        await asyncio.sleep(0.5)


if __name__ == "__main__":
    main()
