"""``python -m benchmarks.new_services [N]``: measure the cost of N new Standard-mode services.

The latest release and the working tree each get a new cluster, and are idle before the services are
created. The API server's CPU time includes the requests that create the services and mark their
children as ready. The requests of each version are listed on stderr. The floor writes the same
objects without a controller.
"""

import asyncio
import sys
import time
from collections import Counter, defaultdict
from collections.abc import Awaitable, Callable, Mapping, Sequence
from functools import partial
from pathlib import Path

from prometheus_client.parser import text_string_to_metric_families

from benchmarks import controller as setup
from benchmarks import floor
from benchmarks.limits import TO_RELEASE
from benchmarks.output import print_figures
from e2e import controllers
from e2e.bed import releases
from e2e.bed.bed import Bed
from e2e.raw_services import FLAGS, VALUES
from e2e.scale import cluster, processes
from ingressctl.api.refs import Raw, controller_ref, ref_of
from ingressctl.cluster.client.rest import MERGE_PATCH, RestClient
from ingressctl.reconcile.resources.kinds import BY_IDENTITY

Figures = dict[str, float]


def main() -> None:
    """Run the benchmark and print its figures."""
    print_figures(lambda: compare(int(sys.argv[1]) if len(sys.argv) > 1 else 500))


def compare(size: int) -> Figures:
    """Measure both versions and the floor. Raises UnavailableError."""
    released, _ = run_version(releases.ensure_checkout(releases.BENCHMARKED), size)
    current, objects = run_version(releases.ROOT, size)
    with setup.start_cluster() as bed:
        lowest = asyncio.run(measure(bed, {}, size, partial(time_replay, objects=objects)))
    figures = {f"released_{key}": value for key, value in released.items()}
    for prefix, measured in (("", current), ("floor_", lowest)):
        for key, value in measured.items():
            figures |= {prefix + key: value, prefix + key + TO_RELEASE: value / released[key]}
    return figures


def run_version(checkout: Path, size: int) -> tuple[Figures, list[Raw]]:
    """Return the figures of one version on a new cluster, and the resulting objects."""
    releases.compile_package(checkout)
    with setup.start_cluster() as bed:
        controller = controllers.start_controller(bed, *FLAGS, values=VALUES, checkout=checkout)
        pids = {"controller_cpu": controller.pid}
        figures = asyncio.run(measure(bed, pids, size, cluster.time_new_services))
        return figures, asyncio.run(list_objects(bed))


async def measure(
    bed: Bed,
    pids: Mapping[str, int],
    size: int,
    time_services: Callable[[RestClient, int], Awaitable[float]],
) -> Figures:
    """Create the services, and measure until they are Ready and the processes are idle."""
    etcd, apiserver = bed.processes[:2]
    measured = {"etcd_cpu": etcd.pid, "apiserver_cpu": apiserver.pid, **pids}

    async def read_cpu_when_idle() -> Figures:
        for pid in pids.values():
            await asyncio.to_thread(processes.wait_until_idle, pid, seconds=setup.TIMEOUT_SECONDS)
        await marker.wait_until_idle()
        return {key: processes.read_cpu_seconds(pid) for key, pid in measured.items()}

    async with cluster.connect(bed.kubeconfig) as client:
        marker = cluster.ReadinessMarker(client)
        marking = asyncio.create_task(marker.run())
        try:
            await read_cpu_when_idle()
            earlier = await count_requests(client)
            before = await read_cpu_when_idle()
            figures = {"ready_seconds": await time_services(client, size)}
            after = await read_cpu_when_idle()
            requests = await count_requests(client) - earlier
        finally:
            marking.cancel()
    for request, count in requests.most_common():
        setup.log_progress(f"{count / size:5.2f} per service: {request}")
    cpu = {key: after[key] - before[key] for key in measured}
    return figures | cpu | {"requests": requests.total() / size}


async def list_objects(bed: Bed) -> list[Raw]:
    """Return the services and their children."""
    found: list[Raw] = []
    async with cluster.connect(bed.kubeconfig) as client:
        for resource in (BY_IDENTITY[kind] for kind in floor.KINDS):
            head = {"apiVersion": resource.api_version(resource.versions[0]), "kind": resource.kind}
            items = (await client.get(cluster.get_list_path(resource)))["items"]
            found += ({**item, **head} for item in items)
    return found


async def time_replay(client: RestClient, size: int, objects: Sequence[Raw]) -> float:
    """Create each service and its children, and write its final status once.

    No controller can send less. This one reads nothing, records no Event and waits for no child.
    """
    stored = {ref_of(obj): obj for obj in objects}
    children = defaultdict(list)
    for obj in objects:
        if owner := controller_ref(obj):
            children[owner].append(setup.strip_server_fields(obj))

    async def write(service: Raw) -> None:
        ref = ref_of(service)
        for obj in (service, *children[ref]):
            await cluster.create(client, obj)
        path, status = f"{cluster.get_object_path(ref)}/status", {"status": stored[ref]["status"]}
        await client.send("PATCH", path, None, status, MERGE_PATCH)

    began = time.monotonic()
    await cluster.run_concurrently(write(cluster.build_service(number)) for number in range(size))
    return time.monotonic() - began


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
