"""``python -m benchmarks.new_services [N]``: compare the cost of N new services with a release's.

Each version gets a new cluster and is idle before the services are created. The API server's CPU
time includes the requests that create the services and mark their children as ready. The requests
of each version are listed on stderr.
"""

from __future__ import annotations

import asyncio
import json
import sys
import tempfile
from collections import Counter
from pathlib import Path

from prometheus_client.parser import text_string_to_metric_families

from benchmarks import controller as setup
from e2e import controllers
from e2e.bed import bed as beds
from e2e.bed import prerequisites, releases
from e2e.bed.bed import Bed
from e2e.controllers import Controller
from e2e.scale import cluster, processes
from e2e.test_controller import FLAGS, VALUES
from ingressctl.cluster.client.rest import RestClient


def main() -> None:
    """Run the benchmark and print its figures."""
    size = int(sys.argv[1]) if len(sys.argv) > 1 else 500
    try:
        released = run(releases.ensure_checkout(releases.PREVIOUS), size)
        current = run(releases.ROOT, size)
    except prerequisites.UnavailableError as error:
        print(f"skipped: {error}", file=sys.stderr)
        released = current = {}
    figures = {f"released_{key}": value for key, value in released.items()} | current
    ratios = {f"{key}_ratio": value / released[key] for key, value in current.items()}
    print(json.dumps(figures | ratios))


def run(checkout: Path, size: int) -> dict[str, float]:
    """Measure one version on a new cluster. Raises UnavailableError."""
    releases.compile_package(checkout)
    with tempfile.TemporaryDirectory() as logs, Bed.start((beds.CRDS,), logs=Path(logs)) as bed:
        setup.prepare(bed)
        controller = controllers.start_controller(bed, *FLAGS, values=VALUES, checkout=checkout)
        return asyncio.run(measure(bed, controller, size))


async def measure(bed: Bed, controller: Controller, size: int) -> dict[str, float]:
    """Create the services, and measure until they are Ready and the last Event is written."""
    etcd, apiserver = bed.processes[:2]
    pids = {"etcd_cpu": etcd.pid, "apiserver_cpu": apiserver.pid, "controller_cpu": controller.pid}
    async with cluster.connect(bed.kubeconfig) as client:
        marking = asyncio.create_task(cluster.ReadinessMarker(client).run())
        try:
            await setup.wait_until_idle(controller)
            earlier = await count_requests(client)
            before = {key: processes.read_cpu_seconds(pid) for key, pid in pids.items()}
            figures = {"ready_seconds": await cluster.time_new_services(client, size)}
            await setup.wait_until_idle(controller)
            figures |= {key: processes.read_cpu_seconds(pids[key]) - before[key] for key in pids}
            requests = await count_requests(client) - earlier
        finally:
            marking.cancel()
    for request, count in requests.most_common():
        setup.log_progress(f"{count / size:5.2f} per service: {request}")
    return figures | {"requests": requests.total() / size}


async def count_requests(client: RestClient) -> Counter[str]:
    """Return the API server's finished requests by verb, resource and status code."""
    lines = (await client.send_raw("GET", "/metrics")).decode().splitlines()
    text = "\n".join(line for line in lines if line.startswith("apiserver_request_total{"))
    counts: Counter[str] = Counter()
    for family in text_string_to_metric_families(text):
        for sample in family.samples:
            labels = sample.labels
            if labels["resource"] not in ("", "leases"):
                resource = f"{labels['resource']}/{labels['subresource']}".removesuffix("/")
                counts[f"{labels['verb']} {resource} {labels['code']}"] += int(sample.value)
    return counts


if __name__ == "__main__":
    main()
