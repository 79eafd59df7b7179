"""``python -m benchmarks.kserve_controller [N]``: compare the controller with the real KServe's.

Each gets a new cluster with KServe's ConfigMap, in Standard mode on Gateway API, and runs without
its webhooks. It makes N new services Ready, is restarted, and then handles edits of their canaries.
Its start on the empty cluster is the floor of the restart's CPU time and of the memory.
`INGRESSCTL_KSERVE` supplies KServe; see `e2e.addons.kserve`.
"""

import asyncio
import sys
import time
from collections.abc import Callable

from benchmarks import controller as setup
from benchmarks import new_services
from benchmarks.output import print_figures
from e2e import controllers
from e2e.addons import kserve, manifests
from e2e.bed import certificates, ports, releases
from e2e.bed.bed import Bed
from e2e.bed.processes import Component, Process
from e2e.raw_services import FLAGS, VALUES
from e2e.scale import cluster, processes
from tests.apiserver import builders

Figures = dict[str, float]


def main() -> None:
    """Run the benchmark and print its figures."""
    print_figures(lambda: compare(int(sys.argv[1]) if len(sys.argv) > 1 else 500))


def compare(size: int) -> Figures:
    """Return both controllers' figures, and their ratios. Raises UnavailableError."""
    releases.compile_package(releases.ROOT)
    theirs, ours = (run(start, size) for start in (start_kserve, start_ingressctl))
    return {
        **ours,
        **{f"kserve_{key}": value for key, value in theirs.items()},
        **{f"{key}_to_kserve": ours[key] / value for key, value in theirs.items()},
    }


def run(start: Callable[[Bed], Component], size: int) -> Figures:
    """Measure one controller on a new cluster."""
    objects = kserve.load("kserve.yaml")
    with setup.start_cluster() as bed:
        present = bed.kubectl("get", "crds", "-o=jsonpath={..metadata.name}").split()
        crds = (obj for obj in objects if obj["kind"] == "CustomResourceDefinition")
        bed.add_crds([crd for crd in crds if crd["metadata"]["name"] not in present])
        (config,) = (obj for obj in objects if obj["metadata"]["name"] == "inferenceservice-config")
        config["data"] |= builders.config()["data"]
        manifests.apply(bed, [config])

        controller = start(bed)
        empty_cpu, _ = processes.wait_until_idle(controller.pid, seconds=setup.TIMEOUT_SECONDS)
        figures = {"empty_cpu": empty_cpu, "empty_mib": processes.read_peak_rss(controller.pid)}
        pids = {"ready_cpu": controller.pid}
        figures |= asyncio.run(new_services.measure(bed, pids, size, cluster.time_new_services))
        figures["peak_mib"] = processes.read_peak_rss(controller.pid)
        bed.processes.remove(controller)
        controller.stop()

        began = time.monotonic()
        controller = start(bed)
        startup = time.monotonic() - began
        cpu, seconds = processes.wait_until_idle(controller.pid, seconds=setup.TIMEOUT_SECONDS)
        figures |= {"restart_cpu": cpu, "restart_seconds": startup + seconds}
        figures |= asyncio.run(time_edits(bed, controller, min(size, cluster.CANARIES)))
    setup.log_figures(figures)
    return figures


async def time_edits(bed: Bed, controller: Component, count: int) -> Figures:
    """Measure edits, while a gateway accepts each changed route."""
    async with cluster.connect(bed.kubeconfig) as client:
        marking = asyncio.create_task(cluster.ReadinessMarker(client).run())
        try:
            return await setup.time_edits(client, controller, count)
        finally:
            marking.cancel()


def start_ingressctl(bed: Bed) -> Component:
    """Start the working tree's controller, which then writes the workloads too."""
    return controllers.start_controller(bed, *FLAGS, values=VALUES, seconds=setup.TIMEOUT_SECONDS)


def start_kserve(bed: Bed) -> Component:
    """Start KServe's manager. It needs a certificate, although nothing calls its webhooks."""
    folder = bed.folder / "k8s-webhook-server" / "serving-certs"
    if not folder.exists():
        folder.mkdir(parents=True)
        pair = certificates.Authority(folder).issue("webhook", hosts=("localhost",))
        pair.certificate.rename(folder / "tls.crt")
        pair.key.rename(folder / "tls.key")
    (port,) = ports.allocate(1)
    flags = ("--metrics-addr=0", "--health-probe-addr=0", f"--webhook-port={port}")
    manager = Process(
        "KServe",
        [kserve.find_folder() / "manager", *flags],
        log=bed.logs / "kserve.log",
        environment={"KUBECONFIG": str(bed.kubeconfig), "TMPDIR": str(bed.folder)},
    )
    manager.start(lambda: "Starting workers" in manager.log.read_text("utf-8"), seconds=180)
    bed.processes.append(manager)
    return manager


if __name__ == "__main__":
    main()
