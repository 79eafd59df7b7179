"""``python -m benchmarks.serving [N]``: compare ingressctl with Knative Serving.

Each runs in turn on a new cluster, whose simulated kubelet runs pods as local processes. It
measures the end of a cold start, the request path, and the control plane's memory with N idle
Services. Prints one JSON object.
"""

import argparse
import asyncio
import tempfile
from pathlib import Path

import aiohttp

from benchmarks import isolation
from benchmarks.controller import log_figures, log_progress
from benchmarks.output import print_figures
from benchmarks.serving import activator_load, services, stacks
from benchmarks.serving.measurements import Figures, Measurements
from benchmarks.serving.stacks import Stack
from e2e.bed import programs
from e2e.bed.bed import Bed
from e2e.scale import cluster

PROGRAMS = (*stacks.CLUSTER_PROGRAMS, *programs.KNATIVE)
STACKS = {stack.name: stack for stack in (stacks.INGRESSCTL, stacks.KNATIVE)}
RATIOS = {
    "ready_ratio": "ready_p50_ms",
    "periodic_ratio": "periodic_p50_ms",
    "warm_cpu_ratio": "warm_cpu_ms",
    "warm_rps_ratio": "warm_rps",
    "limited_cpu_ratio": "limited_cpu_ms",
    "limited_rps_ratio": "limited_rps",
    "queued_cpu_ratio": "queued_cpu_ms",
    "queued_rps_ratio": "queued_rps",
    "memory_ratio": "memory_mib",
    "fill_ratio": "fill_seconds",
}
"""The figures that are also reported as ingressctl's divided by Knative's."""


async def measure(bed: Bed, stack: Stack, address: str, options: argparse.Namespace) -> Figures:
    """Take the measurements of an installed stack. The large cluster comes last."""
    async with (
        cluster.connect(bed.kubeconfig) as api,
        aiohttp.ClientSession(f"http://{address}") as gateway,
    ):
        measurements = Measurements(bed, stack, api, gateway)
        figures = await measurements.time_cold_starts(options.cold_starts)
        figures |= await measurements.count_hops()
        loads = await activator_load.measure(bed, api) if stack is stacks.KNATIVE else {}
        log_figures(figures | loads)
        if options.size:
            figures |= await measurements.fill(options.size)
            log_figures(figures)
    return {f"{stack.name}_{name}": value for name, value in figures.items()} | loads


def run_stack(stack: Stack, logs: Path, options: argparse.Namespace) -> Figures:
    """Install and measure one stack on a new cluster. Raises UnavailableError."""
    log_progress(f"installing {stack.name}")
    with stacks.start_cluster(logs / stack.name, services.IMAGES) as bed:
        return asyncio.run(measure(bed, stack, stack.install(bed, stacks.SIMULATED), options))


def run(options: argparse.Namespace) -> Figures:
    """Measure the stacks and compare them. Raises UnavailableError."""
    isolation.enter(PROGRAMS)
    figures: Figures = {}
    with tempfile.TemporaryDirectory() as logs:
        for name in [options.only] if options.only else STACKS:
            figures |= run_stack(STACKS[name], options.logs or Path(logs), options)
    for ratio, name in RATIOS.items():
        if all(f"{stack}_{name}" in figures for stack in STACKS):
            figures[ratio] = figures[f"ingressctl_{name}"] / figures[f"knative_{name}"]
    if "knative_warm_cpu_ms" in figures:
        figures["bare_cpu_ratio"] = figures["bare_cpu_ms"] / figures["knative_warm_cpu_ms"]
    return figures


def parse_options() -> argparse.Namespace:
    """Parse the command line."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("size", type=int, nargs="?", default=1000)
    parser.add_argument("--cold-starts", type=int, default=20, help="timed starts from zero")
    parser.add_argument("--only", choices=STACKS, help="measure one implementation")
    parser.add_argument("--logs", type=Path, help="a directory in which to keep the logs")
    return parser.parse_args()


def main() -> None:
    """Run the benchmark and print its figures."""
    print_figures(lambda: run(parse_options()))


if __name__ == "__main__":
    main()
