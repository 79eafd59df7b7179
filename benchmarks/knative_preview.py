"""``python -m benchmarks.knative_preview [N]``: compare the CPU time of `preview` in Knative mode.

N new InferenceServices in Knative mode and N new Knative Services are compared with the latest
release, and with as many InferenceServices in Standard mode. Times include the program's startup.
"""

import sys
import tempfile
from pathlib import Path
from typing import Any

import yaml

from benchmarks import commands
from benchmarks.output import print_figures
from e2e.bed import releases
from tests import builders

ROUNDS = 3
COMPARED = ("knative", "services")


def build_knative_service(number: int) -> dict[str, Any]:
    """Build a Knative Service with the metadata of the InferenceService of that number."""
    container = {"image": f"registry.example.com/model:{number}", "ports": [{"containerPort": 80}]}
    return {
        "apiVersion": "serving.knative.dev/v1",
        "kind": "Service",
        "metadata": commands.build_manifest(number)["metadata"],
        "spec": {"template": {"spec": {"containers": [container]}}},
    }


def write_inputs(folder: Path, count: int) -> dict[str, list[str]]:
    """Write the manifests, and return the arguments of `preview` for each case."""

    def write(name: str, objects: list[dict[str, Any]]) -> str:
        path = folder / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(yaml.dump_all(objects, Dumper=yaml.CSafeDumper))
        return str(path)

    models = write("models.yaml", [commands.build_manifest(number) for number in range(count)])
    services = write("services.yaml", [build_knative_service(number) for number in range(count)])
    cases = {"services": ["-f", services, "--against", "none", "--knative-serving"]}
    for mode in ("Standard", "Knative"):
        write(
            f"{mode}/base.yaml", [builders.config(mode), builders.autoscaler(), builders.runtime()]
        )
        cases[mode.lower()] = ["-f", models, "--against", str(folder / mode)]
    return cases


def run(count: int) -> dict[str, float]:
    """Take all measurements. Raises UnavailableError."""
    released = releases.ensure_checkout(releases.BENCHMARKED)
    for checkout in (released, releases.ROOT):
        releases.compile_package(checkout)
    with tempfile.TemporaryDirectory() as name:
        cases = write_inputs(Path(name), count)
        runs = {case: (releases.ROOT, ["preview", *words]) for case, words in cases.items()}
        figures = commands.measure_fastest(runs, rounds=1)
        for case in COMPARED:
            own = runs[case]
            figures[f"{case}_to_release"] = commands.compare_cpu(own, (released, own[1]), rounds=1)
            figures[f"{case}_to_standard"] = commands.compare_cpu(own, runs["standard"], ROUNDS)
    return figures


def main() -> None:
    """Run the benchmark and print its figures."""
    print_figures(lambda: run(int(sys.argv[1]) if len(sys.argv) > 1 else 1000))


if __name__ == "__main__":
    main()
