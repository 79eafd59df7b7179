"""``python -m benchmarks.controller [N]``: benchmark the controller with N services.

Prints one JSON object. CPU figures are for the controller process. Compare figures only within one
run.
"""

import asyncio
import contextlib
import json
import os
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

from benchmarks.output import print_figures
from e2e import charts, controllers
from e2e.bed import apiserver, releases
from e2e.bed import bed as beds
from e2e.bed.bed import Bed
from e2e.bed.processes import Component
from e2e.controllers import Controller
from e2e.raw_services import FLAGS, VALUES
from e2e.scale import cluster, processes
from ingressctl.api.refs import Raw, Ref
from ingressctl.cluster.client import codec
from ingressctl.cluster.client.rest import APPLY_PATCH, MERGE_PATCH, RestClient
from ingressctl.core.drift import managed_fields
from ingressctl.reconcile.resources.kinds import BY_IDENTITY
from tests.apiserver import builders

TIMEOUT_SECONDS = 900.0
NEW_DOMAIN = "new.example.org"
HEADLESS = {"data": {"service": '{"serviceClusterIPNone": true}'}}
"""For each cluster IP that it allocates, kube-apiserver counts all others twice. That quadratic
cost would dominate a large set-up.
"""
CONFIG_PATH = "/api/v1/namespaces/kserve/configmaps/inferenceservice-config"


def main() -> None:
    """Run the benchmark and print its figures."""
    size = int(sys.argv[1]) if len(sys.argv) > 1 else 10_000
    print_figures(lambda: run(size))


def run(size: int) -> dict[str, float]:
    """Take all measurements on a new cluster. Raises UnavailableError."""
    releases.compile_package(releases.ROOT)
    with start_cluster() as bed:
        return asyncio.run(measure_all(bed, size))


@contextlib.contextmanager
def start_cluster(api: apiserver.Settings = apiserver.DEFAULT_SETTINGS) -> Iterator[Bed]:
    """Start a cluster with the ConfigMap, the Gateway and the namespaces."""
    namespaces = [
        {
            "apiVersion": "v1",
            "kind": "Namespace",
            "metadata": {"name": cluster.get_namespace(number)},
        }
        for number in range(cluster.NAMESPACES)
    ]
    with (
        tempfile.TemporaryDirectory() as logs,
        Bed.start((beds.CRDS,), logs=Path(logs), api=api) as bed,
    ):
        charts.make_namespaces(bed)
        bed.apply(yaml.safe_dump_all([builders.config(), builders.gateway(), *namespaces]))
        yield bed


async def measure_all(bed: Bed, size: int) -> dict[str, float]:
    """Run each measurement in turn and return the figures."""
    figures: dict[str, float] = {}
    async with cluster.connect(bed.kubeconfig) as client:
        marker = cluster.ReadinessMarker(client)
        marking = asyncio.create_task(marker.run())
        try:
            await client.send("PATCH", CONFIG_PATH, None, HEADLESS, MERGE_PATCH)
            await measure_new_services(bed, client, size, figures)
            log_figures(figures)
            await measure_restart(bed, size, figures)
            log_figures(figures)
            routes = await delete_routes(client, marker)
            await measure_cold_start(bed, marker, size, figures)
            log_figures(figures)
            await measure_edits(bed, client, marker, size, figures)
            log_figures(figures)
            marker.skip_backlog()
            await measure_plain_loop(bed, routes, figures)
        finally:
            marking.cancel()
    return figures


def log_figures(figures: dict[str, float]) -> None:
    """Print the figures so far, because later stages take minutes and may fail."""
    log_progress(", ".join(f"{name} {value:.4g}" for name, value in figures.items()))


def log_progress(text: str) -> None:
    """Print a timestamped progress message."""
    print(f"{time.strftime('%H:%M:%S')} {text}", file=sys.stderr, flush=True)


async def start_controller(bed: Bed, *flags: str, checkout: Path | None = None) -> Controller:
    """Start a controller and wait until it has listed everything."""
    return await asyncio.to_thread(
        controllers.start_controller,
        bed,
        *FLAGS,
        *flags,
        values=VALUES,
        checkout=checkout,
        seconds=TIMEOUT_SECONDS,
    )


async def measure_new_services(
    bed: Bed, client: RestClient, size: int, figures: dict[str, float]
) -> None:
    """Measure the time from creating the services until all are Ready."""
    log_progress(f"creating {size} services")
    controller = await start_controller(bed)
    figures["new_wall"] = await cluster.time_new_services(client, size)
    figures["new_cpu"], _ = await wait_until_idle(controller)
    await stop_controller(bed, controller)


async def measure_restart(bed: Bed, size: int, figures: dict[str, float]) -> None:
    """Measure a restart and a resync when all objects are up to date."""
    log_progress("restarting with all objects up to date")
    controller = await start_controller(bed)
    cpu, wall = await wait_until_idle(controller)
    figures["start_cpu"], figures["start_wall"] = cpu, wall
    figures["start_mb"] = processes.read_peak_rss(controller.pid)
    if controller.value("controller_runtime_reconcile_total") < size:
        raise RuntimeError("the controller became idle before finishing its first pass")
    figures["read_cpu"] = (await asyncio.to_thread(measure_baseline, bed))["cpu"]
    figures["start_cpu_to_reads"] = figures["start_cpu"] / figures["read_cpu"]
    figures["start_writes"] = controller.value("ingressctl_writes_total")
    log_progress("resyncing")
    requests = controller.value("rest_client_requests_total")
    before = processes.read_cpu_seconds(controller.pid)
    os.kill(controller.pid, signal.SIGHUP)
    began = time.monotonic()
    cpu, _ = await wait_until_idle(controller)
    leases = 2 * (time.monotonic() - began + 2)
    figures["resync_cpu"] = cpu - before
    more = controller.value("rest_client_requests_total") - requests
    figures["resync_requests_beyond_leases"] = max(0.0, more - leases)
    await stop_controller(bed, controller)


def measure_baseline(bed: Bed, *files: Path) -> dict[str, float]:
    """Measure the cost of the API requests alone, in a separate process."""
    command = [sys.executable, "-m", "benchmarks.floor", str(bed.kubeconfig), *map(str, files)]
    result = subprocess.run(command, check=True, stdout=subprocess.PIPE)
    found: dict[str, float] = json.loads(result.stdout)
    return found


async def measure_cold_start(
    bed: Bed, marker: cluster.ReadinessMarker, size: int, figures: dict[str, float]
) -> None:
    """Measure recreating all routes."""
    log_progress("recreating all routes")
    controller = await start_controller(bed)
    began = time.monotonic()
    await cluster.wait_for_count(lambda: len(marker.hosts), 2 * size, "routes exist")
    figures["cold_wall"] = time.monotonic() - began
    figures["cold_cpu"] = processes.read_cpu_seconds(controller.pid)
    await marker.wait_until_idle()
    figures["cold_idle_cpu"], _ = await wait_until_idle(controller)
    figures["cold_writes"] = controller.value("ingressctl_writes_total")
    figures["cold_mb"] = processes.read_peak_rss(controller.pid)
    await stop_controller(bed, controller)


async def measure_plain_loop(
    bed: Bed, routes: list[dict[str, Any]], figures: dict[str, float]
) -> None:
    """Measure the cold start's writes without a controller. New names save a second deletion."""
    log_progress("applying the same routes in a plain loop")
    for route in routes:
        route["metadata"]["name"] += "-copy"
    file = bed.logs / "routes.jsonl"
    file.write_text("".join(json.dumps(route) + "\n" for route in routes))
    loop = await asyncio.to_thread(measure_baseline, bed, file)
    figures["loop_wall"], figures["loop_cpu"] = loop["seconds"], loop["cpu"]
    figures["cold_cpu_to_writes"] = figures["cold_cpu"] / figures["loop_cpu"]
    figures["cold_to_loop"] = figures["cold_wall"] / figures["loop_wall"]


async def measure_edits(
    bed: Bed,
    client: RestClient,
    marker: cluster.ReadinessMarker,
    size: int,
    figures: dict[str, float],
) -> None:
    """Measure edit latency, both when idle and during a domain change."""
    rounds = min(size, cluster.CANARIES)
    written = sorted(
        [await time_direct_writes(client, number, 50 + number % 49) for number in range(rounds)]
    )
    figures["both_writes_ms"] = written[rounds // 2] * 1000
    figures["both_writes_p99_ms"] = get_p99(written) * 1000
    controller = await start_controller(bed, "--no-mass-change-guard")  # for the domain change
    await wait_until_idle(controller)
    log_progress("edits")
    figures |= await time_edits(client, controller, rounds)
    figures["edit_to_both_writes"] = figures["edit_p50_ms"] / figures["both_writes_ms"]
    log_figures(figures)
    log_progress("changing the domain")
    began = time.monotonic()
    config = {"data": builders.config(ingressDomain=NEW_DOMAIN)["data"]}
    await client.send("PATCH", CONFIG_PATH, None, config, MERGE_PATCH)
    await asyncio.sleep(1)
    during = [await time_edit(client, number, 50 + number) for number in range(20)]
    figures["edit_during_domain_p50_ms"] = sorted(during)[10] * 1000
    await cluster.wait_for_count(lambda: count_moved(marker), 2 * size, "routes have moved")
    figures["domain_wall"] = time.monotonic() - began
    await stop_controller(bed, controller)


async def time_edits(
    client: RestClient, controller: Component, count: int, turn: int = 0
) -> dict[str, float]:
    """Edit `count` canaries one at a time. Each turn sets other weights than the one before."""
    before = processes.read_cpu_seconds(controller.pid)
    times = [await time_edit(client, number, 1 + (number + turn) % 49) for number in range(count)]
    times.sort()
    return {
        "edit_p50_ms": times[count // 2] * 1000,
        "edit_p99_ms": get_p99(times) * 1000,
        "edit_cpu_ms": (processes.read_cpu_seconds(controller.pid) - before) / count * 1000,
    }


def get_p99(ordered: list[float]) -> float:
    """Return the 99th percentile of sorted values."""
    return ordered[max(0, int(len(ordered) * 0.99) - 1)]


async def time_edit(
    client: RestClient, number: int, percent: int, updated_route: Raw | None = None
) -> float:
    """Return the seconds from editing a canary weight until the HTTPRoute shows it.

    When no controller is running, pass `updated_route` to have it applied directly.
    """
    kind = cluster.HTTP_ROUTE
    namespace, name = cluster.get_namespace(number), cluster.get_name(number)
    route = f"{cluster.get_list_path(BY_IDENTITY[kind], namespace)}/{name}"
    version = (await client.get(route))["metadata"]["resourceVersion"]
    seen = asyncio.create_task(wait_for_weight(client, namespace, name, version, percent))
    await asyncio.sleep(0.05)
    began = time.monotonic()
    await set_canary_percent(client, number, percent)
    if updated_route is not None:
        query = {
            "fieldManager": managed_fields.get_manager_name("InferenceService"),
            "force": "true",
        }
        await client.send(
            "PATCH", route, {**query, "fieldValidation": "Ignore"}, updated_route, APPLY_PATCH
        )
    ended = await asyncio.wait_for(seen, 60)
    await asyncio.sleep(0.05)
    return ended - began


async def set_canary_percent(client: RestClient, number: int, percent: int) -> None:
    """Change a service's canary traffic percentage, as a user would."""
    path = cluster.get_object_path(
        Ref(*cluster.INFERENCE_SERVICE, cluster.get_namespace(number), cluster.get_name(number))
    )
    await client.send(
        "PATCH", path, None, {"spec": {"canary": cluster.build_canary(percent)}}, MERGE_PATCH
    )


async def wait_for_weight(
    client: RestClient, namespace: str, name: str, version: str, percent: int
) -> float:
    """Return the time at which a watch shows the weight, restarting an expired watch."""
    query = {"fieldSelector": f"metadata.name={name}", "resourceVersion": version}
    path = cluster.get_list_path(BY_IDENTITY[cluster.HTTP_ROUTE], namespace)
    while True:
        async for line in client.watch(path, query, idle_timeout=60):
            event = json.loads(line)
            if event["type"] == "ERROR":
                break
            if has_weight(event["object"], percent):
                return time.monotonic()
        query = {"fieldSelector": query["fieldSelector"]}


def has_weight(route: dict[str, Any], percent: int) -> bool:
    """Return whether any backend of a route has this weight."""
    backends = [backend for rule in route["spec"]["rules"] for backend in rule["backendRefs"]]
    return any(backend.get("weight") == percent for backend in backends)


async def time_direct_writes(client: RestClient, number: int, percent: int) -> float:
    """Time an edit and its route update without a controller, which is the lower bound."""
    ref = Ref(*cluster.HTTP_ROUTE, cluster.get_namespace(number), cluster.get_name(number))
    route = strip_server_fields(await client.get(cluster.get_object_path(ref)))
    for rule in route["spec"]["rules"]:
        for backend, weight in zip(rule["backendRefs"], (100 - percent, percent), strict=False):
            backend["weight"] = weight
    return await time_edit(client, number, percent, updated_route=route)


def count_moved(marker: cluster.ReadinessMarker) -> int:
    """Return the number of routes that have a host in the new domain."""
    return sum(NEW_DOMAIN in " ".join(hosts) for hosts in marker.hosts.values())


async def delete_routes(
    client: RestClient, marker: cluster.ReadinessMarker
) -> list[dict[str, Any]]:
    """Delete all HTTPRoutes and return their manifests."""
    log_progress("deleting all routes")
    resource = BY_IDENTITY[cluster.HTTP_ROUTE]
    found: list[dict[str, Any]] = []
    async for items, _ in client.list_pages(cluster.get_list_path(resource), codec.decode_object):
        found += map(strip_server_fields, items)
    for number in range(cluster.NAMESPACES):
        await client.send("DELETE", cluster.get_list_path(resource, cluster.get_namespace(number)))
    marker.hosts.clear()
    return found


def strip_server_fields(item: Raw) -> dict[str, Any]:
    """Return an object without its status and the fields that the server sets."""
    meta = {
        key: item["metadata"][key]
        for key in ("name", "namespace", "labels", "annotations", "ownerReferences")
        if key in item["metadata"]
    }
    spec = {key: value for key, value in item["spec"].items() if not key.startswith("clusterIP")}
    return {"apiVersion": item["apiVersion"], "kind": item["kind"], "metadata": meta, "spec": spec}


async def wait_until_idle(controller: Controller) -> tuple[float, float]:
    """Wait until the controller is idle; return its CPU seconds and the seconds waited."""
    return await asyncio.to_thread(
        processes.wait_until_idle, controller.pid, seconds=TIMEOUT_SECONDS
    )


async def stop_controller(bed: Bed, controller: Controller) -> None:
    """Stop the controller and remove it from the test cluster's components."""
    controller.check()
    bed.processes.remove(controller)
    await asyncio.to_thread(controller.stop)


if __name__ == "__main__":
    main()
