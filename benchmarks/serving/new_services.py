"""``python -m benchmarks.serving.new_services [N]``: the cost of N new Knative-mode services.

The latest release and the working tree each get a new cluster, on which they replace KServe and
Knative. The InferenceServices start at zero, so no model takes CPU time from the controller.
"""

import asyncio
import sys
import tempfile
import urllib.request
from pathlib import Path

from prometheus_client.parser import text_string_to_metric_families

from benchmarks import isolation
from benchmarks.controller import TIMEOUT_SECONDS, log_figures
from benchmarks.limits import TO_RELEASE
from benchmarks.output import print_figures
from benchmarks.serving import stacks
from benchmarks.serving.measurements import Figures
from e2e.bed import releases
from e2e.bed.bed import Bed
from e2e.pods.images import table
from e2e.scale import cluster, processes
from ingressctl.api.refs import Raw


def main() -> None:
    """Run the benchmark and print its figures."""
    print_figures(lambda: compare(int(sys.argv[1]) if len(sys.argv) > 1 else 200))


def compare(size: int) -> Figures:
    """Measure both versions. Raises UnavailableError."""
    isolation.enter(stacks.CLUSTER_PROGRAMS)
    released = run_version(releases.ensure_checkout(releases.BENCHMARKED), size)
    figures = run_version(releases.ROOT, size)
    return figures | {key + TO_RELEASE: figures[key] / value for key, value in released.items()}


def run_version(checkout: Path, size: int) -> Figures:
    """Return the figures of one version on a new cluster."""
    releases.compile_package(checkout)
    images = {"ingressctl": table.build_ingressctl_command(checkout)}
    with tempfile.TemporaryDirectory() as logs, stacks.start_cluster(Path(logs), images) as bed:
        stacks.INGRESSCTL.install(bed, stacks.SIMULATED)
        for number in range(cluster.NAMESPACES):
            bed.kubectl("create", "namespace", cluster.get_namespace(number))
        before = read_totals_when_idle(bed)
        figures = {"ready_seconds": asyncio.run(create_services(bed, size))}
        after = read_totals_when_idle(bed)
    figures |= {key: (after[key] - before[key]) / size for key in before}
    log_figures(figures)
    return figures


async def create_services(bed: Bed, size: int) -> float:
    """Return the seconds until all services are Ready."""
    async with cluster.connect(bed.kubeconfig) as client:
        return await cluster.time_new_services(client, size, build_service)


def build_service(number: int) -> Raw:
    """Return an InferenceService that becomes Ready without a pod."""
    service = cluster.build_service(number)
    service["metadata"]["annotations"]["autoscaling.knative.dev/initial-scale"] = "0"
    service["spec"] = {"predictor": {**service["spec"]["predictor"], "minReplicas": 0}}
    return service


def read_totals_when_idle(bed: Bed) -> Figures:
    """Return the controller's CPU time, including its webhooks, and its reconciles and writes."""
    deployment = stacks.INGRESSCTL.components["controller"]
    pids = stacks.list_processes(bed, *deployment)
    seconds = sum(processes.wait_until_idle(pid, seconds=TIMEOUT_SECONDS)[0] for pid in pids)
    _, address = stacks.find_pod(bed, *deployment)
    with urllib.request.urlopen(f"http://{address}:9090/metrics", timeout=30) as response:
        families = text_string_to_metric_families(response.read().decode())
    totals = {"cpu_ms": seconds * 1000, "reconciles": 0.0, "writes": 0.0}
    for sample in (sample for family in families for sample in family.samples):
        if sample.name == "controller_runtime_reconcile_total":
            totals["reconciles"] += sample.value
        elif sample.name == "rest_client_requests_total" and sample.labels["method"] != "GET":
            totals["writes"] += sample.value
    return totals


if __name__ == "__main__":
    main()
