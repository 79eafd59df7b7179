"""``python -m benchmarks.comparison_gate [N]``: the time of an edit while N rollouts compare.

The edit changes another service's canary weight, and ends when its HTTPRoute has the new one. A
stub that answers at once stands in for the controller's sidecar, and so for every model. Prints one
JSON object.
"""

import asyncio
import contextlib
import json
import statistics
import subprocess
import sys
from collections.abc import Iterator

from benchmarks import controller as harness
from benchmarks.output import print_figures
from e2e.bed.bed import Bed
from e2e.scale import cluster, processes
from ingressctl.api.kserve import rollouts
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.cluster.client.rest import MERGE_PATCH, RestClient
from ingressctl.reconcile.resources.kinds import BY_IDENTITY

ROUNDS = 60
REQUESTS = 3000
"""Enough that no comparison ends during the measurement."""
RESPONSE_BYTES = {"small": 1000, "large": 2_000_000}
EDITED = 0


def main() -> None:
    """Run the benchmark and print its figures."""
    count = int(sys.argv[1]) if len(sys.argv) > 1 else 100
    print_figures(lambda: run(count))


def run(count: int) -> dict[str, float]:
    """Take all measurements on a new cluster. Raises UnavailableError."""
    with harness.start_cluster() as bed:
        return asyncio.run(measure_all(bed, count))


async def measure_all(bed: Bed, count: int) -> dict[str, float]:
    """Create the services, and measure with small responses and with large ones."""
    figures: dict[str, float] = {}
    async with cluster.connect(bed.kubeconfig) as client:
        marking = asyncio.create_task(cluster.ReadinessMarker(client).run())
        try:
            controller = await harness.start_controller(bed)
            await cluster.time_new_services(client, count + 1, build_service)
            await harness.stop_controller(bed, controller)
            for number in range(cluster.NAMESPACES):
                await cluster.create(client, build_config_map(cluster.get_namespace(number)))
            for name, size in RESPONSE_BYTES.items():
                with start_stub(size) as port:
                    measured = await measure(bed, client, count, port)
                figures |= {f"{name}_{key}": value for key, value in measured.items()}
        finally:
            marking.cancel()
    return figures


async def measure(bed: Bed, client: RestClient, count: int, port: int) -> dict[str, float]:
    """Time the edits before the comparisons start, and while they run."""
    controller = await harness.start_controller(bed, f"--mesh-proxy-port={port}")
    await harness.wait_until_idle(controller)
    usual = await time_edits(client)
    await set_plans(client, count, "{compare: {configMap: requests}, steps: [{weight: 100}]}")
    while await count_comparing(client) < count:
        await asyncio.sleep(1)
    await asyncio.sleep(10)  # they wait for the settle time, and load their requests
    before = processes.read_cpu_seconds(controller.pid)
    began = asyncio.get_running_loop().time()
    busy = await time_edits(client)
    seconds = asyncio.get_running_loop().time() - began
    cpu = (processes.read_cpu_seconds(controller.pid) - before) / seconds
    running = await count_comparing(client)
    await set_plans(client, count, None)
    await harness.wait_until_idle(controller)
    await harness.stop_controller(bed, controller)
    return {
        "usual_ms": 1000 * statistics.median(usual),
        "busy_ms": 1000 * statistics.median(busy),
        "ratio": statistics.median(busy) / statistics.median(usual),
        "p90_ratio": compute_p90(busy) / compute_p90(usual),
        "cpu_percent": 100 * cpu,
        "ended": count - running,
    }


def compute_p90(times: list[float]) -> float:
    """Return the 90th percentile."""
    return statistics.quantiles(times, n=10)[-1]


def build_service(number: int) -> Raw:
    """Return a service with a canary at 0%."""
    service = cluster.build_service(number)
    return {**service, "spec": {**service["spec"], "canary": cluster.build_canary(0)}}


def build_config_map(namespace: str) -> Raw:
    """Return the requests that a namespace's rollouts share."""
    bodies = (json.dumps({"instances": [[row, 2.8, 4.8, 1.4]]}) for row in range(REQUESTS))
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "requests", "namespace": namespace},
        "data": {"requests.jsonl": "\n".join(bodies)},
    }


@contextlib.contextmanager
def start_stub(size: int) -> Iterator[int]:
    """Run a model whose responses have this size, and yield its port."""
    command = (sys.executable, "-m", "benchmarks.router.stub", str(size), "0")
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as stub:
        assert stub.stdout
        try:
            yield int(stub.stdout.readline())
        finally:
            stub.terminate()


async def set_plans(client: RestClient, count: int, plan: str | None) -> None:
    """Give every service but the edited one a plan, or remove it."""
    patch = {"metadata": {"annotations": {rollouts.PLAN_ANNOTATION: plan}}}
    refs: Iterator[Ref] = (ref_of(build_service(number + 1)) for number in range(count))
    await cluster.run_concurrently(
        client.send("PATCH", cluster.get_object_path(ref), None, patch, MERGE_PATCH) for ref in refs
    )


async def count_comparing(client: RestClient) -> int:
    """Count the rollouts whose first comparison has started and not ended."""
    services = await client.get(cluster.get_list_path(BY_IDENTITY[cluster.INFERENCE_SERVICE]))
    stored = filter(None, map(rollouts.read_progress, services["items"]))
    return sum(item.message.startswith("comparing") and not item.checked_at for item in stored)


async def time_edits(client: RestClient) -> list[float]:
    """Return the seconds that each edit took to reach its route."""
    return [await harness.time_edit(client, EDITED, 1 + number) for number in range(ROUNDS)]


if __name__ == "__main__":
    main()
