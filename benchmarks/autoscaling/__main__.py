"""``python -m benchmarks.autoscaling [N...]``: compare the autoscalers with N busy revisions.

Both run in turn on one API server, first without busy revisions. Each revision has three pods that
are scraped every second, which is the most expensive case. Prints one JSON object.
"""

import argparse
import asyncio
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from benchmarks import isolation
from benchmarks.autoscaling import autoscalers, measurements, revisions
from benchmarks.autoscaling.autoscalers import Autoscaler
from benchmarks.autoscaling.measurements import Figures, Fleet, Replicas
from benchmarks.controller import log_figures, log_progress
from benchmarks.output import print_figures
from e2e import charts
from e2e.addons import knative, manifests
from e2e.bed import bed as beds
from e2e.bed import programs
from e2e.bed.bed import Bed
from e2e.pods.network import commands
from e2e.scale import cluster
from ingressctl.cluster.client import codec
from ingressctl.cluster.client.rest import RestClient
from ingressctl.extensions.serving import resources

PROGRAMS = (
    *(programs.ETCD, programs.APISERVER, programs.KUBECTL, programs.HELM),
    autoscalers.KNATIVE_PROGRAM,
)
AUTOSCALERS = {"ingressctl": autoscalers.run_ingressctl, "knative": autoscalers.run_knative}
WAKEUPS, SURGES = 15, 10
SETTLE_SECONDS, MAX_SETTLE_SECONDS = 12, 420


class Run:
    """Grows one cluster through the sizes. Each revision is woken or surged only once."""

    def __init__(self, bed: Bed, api: RestClient, fleet: Fleet, replicas: Replicas) -> None:
        self._bed, self._api, self._fleet, self._replicas = bed, api, fleet, replicas
        self._size = self._surged = 0

    async def measure(self, size: int, names: list[str]) -> Figures:
        """Add revisions, and measure the named autoscalers."""
        cold = {name: [f"{name}-{size}-{index}" for index in range(WAKEUPS)] for name in names}
        new = {name: [] for group in cold.values() for name in group} | {
            cluster.get_name(number): revisions.list_addresses(number)
            for number in range(self._size, size)
        }
        log_progress(f"creating {len(new)} revisions")
        await cluster.run_concurrently(revisions.create(self._api, *item) for item in new.items())
        self._size = size
        figures: Figures = {}
        for name in names:
            async with AUTOSCALERS[name](self._bed) as autoscaler:
                await self._wait_until_settled()
                found = await self._measure_one(autoscaler, cold[name])
            figures |= {f"{name}_{size}_{key}": value for key, value in found.items()}
            log_figures(figures)
        return figures

    async def _wait_until_settled(self) -> None:
        """Wait until the autoscaler stops writing. One that never does is measured anyway."""
        deadline, before = time.monotonic() + MAX_SETTLE_SECONDS, None
        while (versions := await self._list_versions()) != before and time.monotonic() < deadline:
            before = versions
            await asyncio.sleep(SETTLE_SECONDS + self._size / 100)

    async def _list_versions(self) -> set[str]:
        return {
            obj["metadata"]["resourceVersion"]
            for kind in (resources.POD_AUTOSCALER, resources.SERVERLESS_SERVICE, resources.METRIC)
            async for items, _ in self._api.list_pages(
                cluster.get_list_path(kind, revisions.NAMESPACE), codec.decode_object
            )
            for obj in items
        }

    async def _measure_one(self, autoscaler: Autoscaler, cold: list[str]) -> Figures:
        controller = autoscaler.controller
        before = measurements.count_late_decisions(controller) if controller else {}
        figures = await measurements.measure_steady_load(autoscaler, self._fleet, self._size)
        figures |= await measurements.time_wakeups(autoscaler, self._replicas, cold)
        if not self._size:
            return figures
        numbers = range(self._surged, self._surged + SURGES)
        self._surged += SURGES
        figures |= await measurements.time_surges(self._fleet, self._replicas, numbers)
        if controller:
            figures["late_s"] = measurements.find_worst_lateness(controller, before)
            figures |= await measurements.measure_resync(controller)
        return figures


async def measure_all(bed: Bed, options: argparse.Namespace) -> Figures:
    """Measure every size, and compare each wake-up time with that of the idle autoscaler."""
    names = list(AUTOSCALERS)[: 1 if options.alone else None]
    process = await asyncio.create_subprocess_exec(
        *(sys.executable, "-m", "benchmarks.autoscaling.pods"),
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        limit=1 << 26,
    )
    figures: Figures = {}
    async with cluster.connect(bed.kubeconfig) as api:
        replicas = Replicas(api)
        watching, run = asyncio.create_task(replicas.run()), Run(bed, api, Fleet(process), replicas)
        try:
            for size in (0, *options.sizes):
                figures |= await run.measure(size, names)
                for name in names:
                    idle, busy = (figures[f"{name}_{item}_wake_p50_ms"] for item in (0, size))
                    figures[f"{name}_{size}_wake_ratio"] = busy / idle
        finally:
            watching.cancel()
            process.kill()
            await process.wait()
    return figures


def run(options: argparse.Namespace) -> Figures:
    """Measure on a new cluster. Raises UnavailableError."""
    isolation.enter(PROGRAMS)
    route = ("route", "add", "local", str(revisions.NETWORK), "dev", "lo")
    subprocess.run([commands.find_tool("ip"), *route], check=True)
    with (
        tempfile.TemporaryDirectory() as logs,
        Bed.start((beds.CRDS,), logs=options.logs or Path(logs)) as bed,
    ):
        charts.make_namespaces(bed)
        knative.install_api(bed, {"config-autoscaler": {"allow-zero-initial-scale": "true"}})
        manifests.apply(bed, revisions.build_activator())
        return asyncio.run(measure_all(bed, options))


def main() -> None:
    """Run the benchmark and print its figures."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("sizes", type=int, nargs="*", default=[100, 1000])
    parser.add_argument("--alone", action="store_true", help="leave out Knative's autoscaler")
    parser.add_argument("--logs", type=Path, help="a directory in which to keep the logs")
    print_figures(lambda: run(parser.parse_args()))


if __name__ == "__main__":
    main()
