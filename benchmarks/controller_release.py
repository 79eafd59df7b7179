"""``python -m benchmarks.controller_release N [COMMIT...]``: compare the controller with a release.

Elapsed times vary too much between two clusters, so the versions take turns on one cluster with N
services. In its turn, a version starts with a fifth of the routes missing, and then handles edits.
The figures are the medians of its turns. Further commits take turns too, and are only logged.
"""

import asyncio
import statistics
import sys
import time
from pathlib import Path

from benchmarks import controller as bench
from benchmarks.limits import TO_RELEASE
from benchmarks.output import print_figures
from e2e.bed import releases
from e2e.bed.bed import Bed
from e2e.scale import cluster, processes
from ingressctl.cluster.client.rest import MERGE_PATCH, RestClient
from ingressctl.reconcile.resources.kinds import BY_IDENTITY

ROUNDS = 3
EMPTIED = tuple(map(cluster.get_namespace, range(cluster.NAMESPACES // 5)))

Figures = dict[str, float]


def main() -> None:
    """Run the benchmark and print its figures."""
    size, *commits = sys.argv[1:]
    print_figures(lambda: compare(int(size), commits))


def compare(size: int, commits: list[str]) -> Figures:
    """Return the figures, and their ratios to the latest release's. Raises UnavailableError."""
    checkouts = [releases.ROOT, *map(releases.ensure_checkout, (releases.BENCHMARKED, *commits))]
    for checkout in checkouts:
        releases.compile_package(checkout)
    with bench.start_cluster() as bed:
        turns = asyncio.run(take_turns(bed, size, checkouts))
    current, released, *_ = map(compute_medians, turns.values())
    return current | {key + TO_RELEASE: value / released[key] for key, value in current.items()}


def compute_medians(turns: list[Figures]) -> Figures:
    """Return the median of each figure."""
    return {key: statistics.median(figures[key] for figures in turns) for key in turns[0]}


async def take_turns(bed: Bed, size: int, checkouts: list[Path]) -> dict[Path, list[Figures]]:
    """Create the services, and return the figures of each version's turns."""
    turns: dict[Path, list[Figures]] = {checkout: [] for checkout in checkouts}
    async with cluster.connect(bed.kubeconfig) as client:
        marker = cluster.ReadinessMarker(client)
        marking = asyncio.create_task(marker.run())
        try:
            await client.send("PATCH", bench.CONFIG_PATH, None, bench.HEADLESS, MERGE_PATCH)
            await fill(bed, client, marker, size)
            for turn, checkout in enumerate(checkouts * ROUNDS):
                bench.log_progress(f"running {checkout.name}")
                turns[checkout].append(await measure(bed, client, marker, checkout, turn))
                bench.log_figures(turns[checkout][-1])
        finally:
            marking.cancel()
    return turns


async def fill(bed: Bed, client: RestClient, marker: cluster.ReadinessMarker, size: int) -> None:
    """Create the services. Their routes show progress long before the first one is Ready."""
    bench.log_progress(f"creating {size} services")
    services = map(cluster.build_service, range(size))
    await cluster.run_concurrently(cluster.create(client, service) for service in services)
    controller = await bench.start_controller(bed)
    await cluster.wait_for_count(lambda: len(marker.hosts), 2 * size, "routes exist")
    await marker.wait_until_idle()
    await bench.wait_until_idle(controller)
    await bench.stop_controller(bed, controller)


async def measure(
    bed: Bed, client: RestClient, marker: cluster.ReadinessMarker, checkout: Path, turn: int
) -> Figures:
    """Measure one turn, which leaves all services in sync."""
    routes = len(marker.hosts)
    for namespace in EMPTIED:
        path = cluster.get_list_path(BY_IDENTITY[cluster.HTTP_ROUTE], namespace)
        await client.send("DELETE", path)
    marker.hosts = {
        ref: hosts for ref, hosts in marker.hosts.items() if ref.namespace not in EMPTIED
    }

    began = time.monotonic()
    controller = await bench.start_controller(bed, checkout=checkout)
    await cluster.wait_for_count(lambda: len(marker.hosts), routes, "routes exist")
    figures = {"start_seconds": time.monotonic() - began}
    await marker.wait_until_idle()
    figures["start_cpu"], _ = await bench.wait_until_idle(controller)

    figures |= await bench.time_edits(client, controller, cluster.CANARIES, turn)
    await marker.wait_until_idle()
    figures["peak_mib"] = processes.read_peak_rss(controller.pid)
    await bench.stop_controller(bed, controller)
    return figures


if __name__ == "__main__":
    main()
