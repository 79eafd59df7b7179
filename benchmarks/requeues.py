"""``python -m benchmarks.requeues [N...]``: the work for one change among N services.

The real controller runs in the simulator. All services are in one namespace, each has a canary and
tags, and a graph calls every two of them. The CPU time includes the simulator's own.
"""

import sys
import time
from collections.abc import Iterator

from benchmarks.output import print_figures
from ingressctl.api.refs import ref_of
from tests.simulator import crowded_namespace, installations

OTHER_SERVICES = 8_000
ROUNDS = 20


def measure_changes(count: int) -> Iterator[tuple[str, float]]:
    """Yield the reconciles and the CPU seconds that follow each change."""
    installation = installations.GATEWAY_API
    changes = crowded_namespace.list_unrelated_changes(installation)
    with crowded_namespace.start(installation, count // 2) as cluster:
        for name, manifest in (changes | crowded_namespace.list_edits()).items():
            began = time.process_time()
            reconciles = crowded_namespace.count_reconciles(cluster, manifest)
            yield f"{name}_{count}_cpu", time.process_time() - began
            yield f"{name}_{count}", reconciles.total()


def measure_reconcile(others: int) -> float:
    """Return the CPU seconds of a reconcile beside Services in its and its gateway's namespace."""
    namespaces = (crowded_namespace.NAMESPACE, "gateways")
    service = ref_of(crowded_namespace.list_edits()["model"])
    with crowded_namespace.start(installations.GATEWAY_API, 1) as cluster:
        for index in range(others):
            name, namespace = f"other{index}", namespaces[index % 2]
            cluster.apply(crowded_namespace.build_plain_service(name, namespace, {"app": name}))
        cluster.settle()
        times = []
        for _ in range(ROUNDS):
            began = time.process_time()
            cluster.process.requeue(service)
            cluster.run(1)
            times.append(time.process_time() - began)
    return min(times)


def run(counts: list[int]) -> dict[str, float]:
    """Take all measurements."""
    figures = {key: value for count in counts for key, value in measure_changes(count)}
    return {**figures, "beside_services": measure_reconcile(OTHER_SERVICES) / measure_reconcile(0)}


if __name__ == "__main__":
    print_figures(lambda: run([int(word) for word in sys.argv[1:]] or [100, 1000]))
