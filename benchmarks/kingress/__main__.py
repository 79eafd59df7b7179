"""``python -m benchmarks.kingress [N [LARGER]]``: time KIngress changes among N KIngresses.

Both providers are measured on one cluster, in a private network namespace. With LARGER, the envoy
provider is measured again at that size. Prints one JSON object.
"""

import argparse
import asyncio
import contextlib
import os
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from benchmarks.controller import log_figures, log_progress
from benchmarks.kingress import gateways, objects, traffic
from benchmarks.kingress.changes import Ingresses
from benchmarks.output import print_figures
from e2e import charts
from e2e.bed import bed as beds
from e2e.bed import crds, go_build, prerequisites, programs
from e2e.bed.bed import Bed
from e2e.pods import private
from e2e.pods.network import commands
from e2e.pods.objects import build_namespace
from e2e.scale import cluster
from ingressctl.cluster.client.rest import RestClient

PROGRAMS = (programs.ETCD, programs.APISERVER, programs.KUBECTL, programs.ISTIOD, programs.HELM)
ISOLATED = "INGRESSCTL_BENCH_ISOLATED"
"""The environment variable that is set inside the network namespace."""


class Benchmark:
    """The stages of one run, which add to `figures`."""

    def __init__(self, bed: Bed, api: RestClient, options: argparse.Namespace) -> None:
        self._bed, self._api, self._options = bed, api, options
        self.figures: dict[str, float] = {}

    async def run(self) -> None:
        """Measure istio first, so that istiod never has to follow the larger size."""
        size, larger = self._options.size, self._options.larger
        await self._create_backends(range(size))
        await self._measure_istio()
        ingresses = Ingresses(self._api, "kourier")
        await ingresses.grow(size)
        self._record("write", await ingresses.time_writes(self._options.changes))
        async with gateways.run_envoy(self._bed) as port:
            await self._measure("envoy", ingresses, port)
            await self._apply_load("envoy", ingresses, port)
            self._divide("speedup", "istio_p50_ms", "envoy_p50_ms")
            if larger:
                # The envoy provider ignores cluster IPs, whose allocation would take minutes.
                await self._create_backends(range(size, larger), clusterIP="None")
                await ingresses.grow(larger)
                await self._measure("larger", ingresses, port)
                self._divide("growth", "larger_p50_ms", "envoy_p50_ms")

    async def _measure_istio(self) -> None:
        ingresses = Ingresses(self._api, "istio")
        await ingresses.grow(self._options.size)
        async with gateways.run_istio(self._bed) as port:
            await self._measure("istio", ingresses, port)
            await self._apply_load("istio", ingresses, port)
        await ingresses.delete()

    async def _create_backends(self, numbers: range, **spec: str) -> None:
        log_progress(f"creating the Services of {len(numbers)} KIngresses")
        backends = (obj for number in numbers for obj in objects.build_backends(number, **spec))
        await cluster.run_concurrently(cluster.create(self._api, obj) for obj in backends)

    async def _measure(self, name: str, ingresses: Ingresses, port: int) -> None:
        log_progress(f"{name}: waiting until all KIngresses are Ready")
        await ingresses.wait_until_ready()
        await gateways.wait_until_idle(self._bed)
        log_progress(f"{name}: timing changes")
        self._record(name, await ingresses.time_changes(port, self._options.changes))

    async def _apply_load(self, name: str, ingresses: Ingresses, port: int) -> None:
        log_progress(f"{name}: changing KIngresses under load")
        result = await ingresses.change_under_load(port, self._options.load_changes)
        self.figures |= {f"{name}_requests": result.requests, f"{name}_failures": result.failures}
        self._bed.check()

    def _record(self, name: str, seconds: list[float]) -> None:
        self.figures[f"{name}_p50_ms"] = statistics.median(seconds) * 1000
        self.figures[f"{name}_max_ms"] = max(seconds) * 1000
        log_figures(self.figures)

    def _divide(self, name: str, dividend: str, divisor: str) -> None:
        self.figures[name] = self.figures[dividend] / self.figures[divisor]


async def measure(bed: Bed, options: argparse.Namespace) -> dict[str, float]:
    """Run the benchmark on a cluster and return its figures."""
    namespaces = map(cluster.get_namespace, range(cluster.NAMESPACES))
    backend = await traffic.start_backend(objects.ADDRESS, objects.BACKEND_PORT)
    with contextlib.closing(backend):
        async with cluster.connect(bed.kubeconfig) as api:
            for name in namespaces:
                await cluster.create(api, build_namespace(name))
            benchmark = Benchmark(bed, api, options)
            await benchmark.run()
    return benchmark.figures


def isolate() -> None:
    """Restart in a new network namespace that has the pods' address. Raises UnavailableError."""
    for program in PROGRAMS:  # nothing can be downloaded from inside
        go_build.ensure_built(program)
    crds.load_all()
    script = f"ip link set lo up && ip address add {objects.ADDRESS}/32 dev lo"
    shell = [*private.build_prefix(), "sh", "-c"]
    environment = {**os.environ, "PATH": commands.PATH, ISOLATED: "1"}
    if subprocess.run([*shell, script], env=environment, check=False).returncode:
        raise prerequisites.UnavailableError(
            "cannot create a network namespace", "install iproute2 and allow user namespaces"
        )
    command = [*shell, f'{script} && exec "$@"', "sh", *sys.orig_argv]
    os.execvpe(command[0], command, environment)


def parse_options() -> argparse.Namespace:
    """Parse the command line."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("size", type=int, nargs="?", default=1000)
    parser.add_argument("larger", type=int, nargs="?", default=0)
    parser.add_argument("--changes", type=int, default=50, help="timed changes at each size")
    parser.add_argument("--load-changes", type=int, default=1000, help="changes under load")
    parser.add_argument("--logs", type=Path, help="a directory in which to keep the logs")
    return parser.parse_args()


def run(options: argparse.Namespace) -> dict[str, float]:
    """Take all measurements on a new cluster. Raises UnavailableError."""
    if ISOLATED not in os.environ:
        isolate()
    with (
        tempfile.TemporaryDirectory() as logs,
        Bed.start((beds.CRDS,), logs=options.logs or Path(logs)) as bed,
    ):
        charts.make_namespaces(bed)
        return asyncio.run(measure(bed, options))


def main() -> None:
    """Run the benchmark and print its figures."""
    print_figures(lambda: run(parse_options()))


if __name__ == "__main__":
    main()
