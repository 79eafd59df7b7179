"""Compare the CPU time of large inputs with that of small ones, without the time to start.

Also measure an admission review beside many policies of each sort.
"""

import json
import tempfile
import time
from pathlib import Path

from benchmarks.commands import measure_fastest
from ingressctl.core.snapshot import Reader
from ingressctl.reconcile.admission import decisions
from tests import large_inputs
from tests.simulator import crowded_namespace, installations
from tests.simulator.cluster import Cluster
from tests.simulator.manifests import PREREQUISITES

SIZES = {"paths": 200, "headers": 200, "wildcards": 100, "models": 60, "tags": 12, "lines": 2000}
"""The small size of each shape."""
SIZES |= dict.fromkeys(large_inputs.POLICIES, 30)
POLICIES_BESIDE_REVIEW = 1_000
FACTOR, ROUNDS = 10, 3
ENVIRONMENTS, MODELS = 8, 100


def measure_review(shape: str) -> float:
    """Return the CPU seconds to admit a private model's first canary, which adds its alias."""
    installation = installations.GATEWAY_API
    new = crowded_namespace.build_service("m0")
    new["metadata"]["labels"] = large_inputs.PRIVATE
    old = {**new, "spec": {"predictor": new["spec"]["predictor"]}}
    with Cluster(installation) as cluster:
        cluster.apply(*PREREQUISITES, large_inputs.MESH_NAMESPACE, old)
        cluster.settle()
        policies = map(large_inputs.POLICIES[shape], range(POLICIES_BESIDE_REVIEW))
        snapshot, stored = cluster.snapshot.overlay(policies), cluster.get(old)
    reader = Reader(snapshot, installation.settings, providers=installation.providers)
    began = time.process_time()
    review = decisions.review_object(decisions.apply_defaults(new, stored, reader), stored, reader)
    if review.errors:
        raise SystemExit(f"the canary is refused beside {shape}: {review.errors[0].code}")
    return time.process_time() - began


def main() -> None:
    """Print one JSON mapping."""
    figures = {"review": max(map(measure_review, large_inputs.POLICIES))}
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)

        def compare(idle: list[str], first: list[str], second: list[str]) -> float:
            cases = {"idle": idle, "first": first, "second": second}
            cpu = measure_fastest({key: (Path.cwd(), case) for key, case in cases.items()}, ROUNDS)
            return (cpu["second"] - cpu["idle"]) / max(cpu["first"] - cpu["idle"], 0.01)

        for shape, size in SIZES.items():
            sizes = (1, size, FACTOR * size)
            commands = [large_inputs.write_change(folder, shape, item) for item in sizes]
            figures[shape] = compare(*commands) / FACTOR
        figures["environments"] = compare(
            large_inputs.write_change(folder, "paths", 1),
            large_inputs.write_environments(folder, ENVIRONMENTS, ENVIRONMENTS, MODELS),
            large_inputs.write_environments(folder, ENVIRONMENTS, 1, MODELS),
        )
    print(json.dumps(figures))


if __name__ == "__main__":
    main()
