"""``python -m benchmarks.preview [N]``: the CPU time of previewing a small change.

An example canary, one new service, and one edit among N services are compared with the latest
release, and that edit also with `check` of it. One edit on a cluster dump is compared with listing
that dump's routes. Times include the program's startup.
"""

import json
import shutil
import sys
import tempfile
from pathlib import Path
from typing import Any

import yaml

from benchmarks import cluster_dump, commands
from benchmarks.output import print_figures
from e2e.bed import releases
from tests import builders, large_inputs
from tests.simulator import crowded_namespace

ROUNDS = 7
_QUICK_CASES = ("one", "routes")
_SLOW_CASES = ("edit", "check_edit", "check_setup", "graphs")
_RATIOS = {
    "one_to_release": ("one", "one_released", ROUNDS),
    "edit_to_release": ("edit", "edit_released", 1),
    "check_setup_to_release": ("check_setup", "check_setup_released", 1),
    "graphs_to_release": ("graphs", "graphs_released", 1),
    "edit_to_check_setup": ("edit", "check_setup", 1),
    "one_overlay_to_all": ("one_overlay", "all_overlays", 1),
    "preview_to_routes": ("preview", "routes", ROUNDS),
    "check_to_routes": ("check", "routes", ROUNDS),
    "json_to_routes": ("json", "routes", ROUNDS),
    "istio_to_routes": ("istio", "istio_routes", ROUNDS),
}
"""The two cases of each ratio, and the number of rounds."""
GRAPHS = 100
ENVIRONMENTS, MODELS = 8, 100

README_EXAMPLE = releases.ROOT / "examples" / "iris"


def write_inputs(folder: Path, count: int) -> dict[str, list[str]]:
    """Write the inputs, and return the command line of each case."""

    def write(name: str, objects: list[Any]) -> Path:
        path = folder / name
        path.parent.mkdir(exist_ok=True)
        listed = json.dumps({"apiVersion": "v1", "kind": "List", "items": objects})
        is_json = path.suffix == ".json"
        path.write_text(listed if is_json else yaml.dump_all(objects, Dumper=yaml.CSafeDumper))
        return path

    def compare(manifests: Path, base: Path) -> list[str]:
        return ["-f", str(manifests), "--against", str(base.parent)]

    config = [builders.config("Standard"), builders.runtime()]
    services: list[Any] = [commands.build_manifest(number) for number in range(count)]
    one = compare(write("one.yaml", services[:1]), write("empty/config.yaml", config))
    deployed = write("deployed/all.yaml", [*config, *services])
    services[count // 2]["spec"]["predictor"]["timeout"] = 7
    edit = compare(write("edited.yaml", [*config, *services]), deployed)

    def list_dump_cases(provider: str) -> tuple[list[str], list[str]]:
        """Return the command that lists a dump's routes, and the flags that apply the edit."""
        dump = write(f"{provider}/objects.json", cluster_dump.build_dump(provider))
        flags = ["--against", str(dump.parent), *cluster_dump.FLAGS, "--provider", provider]
        manifest = write("private.yaml", [cluster_dump.build_edit()])
        return ["get", "routes", "-A", *flags], ["-f", str(manifest), *flags]

    before, after = (crowded_namespace.list_manifests(GRAPHS, model) for model in ("v1", "v3"))
    graphs = compare(write("graphs.yaml", after), write("graphs/all.yaml", before))
    one_overlay, all_overlays = (
        large_inputs.write_environments(folder, ENVIRONMENTS, edited, MODELS, edited_models=1)[1:]
        for edited in (1, ENVIRONMENTS)
    )
    routes, private = list_dump_cases("gateway_api")
    istio_routes, istio_private = list_dump_cases("istio")
    return {
        "one": ["preview", *one],
        "edit": ["preview", *edit],
        "check_edit": ["check", *edit],
        "check_setup": ["check", *edit, "--setup", "routes"],
        "graphs": ["preview", *graphs],
        "one_overlay": ["preview", *one_overlay],
        "all_overlays": ["preview", *all_overlays],
        "routes": routes,
        "preview": ["preview", *private],
        "check": ["check", *private],
        "json": ["preview", *private, "-o", "json"],
        "istio_routes": istio_routes,
        "istio": ["preview", *istio_private],
    }


def measure_readme_ratio(released: Path) -> float:
    """Compare the preview of the example with the release's."""
    with tempfile.TemporaryDirectory() as name:
        # The release cannot read the example's project file, so flags stand in for it.
        skip = shutil.ignore_patterns(".ingressctl.yaml")
        folder = shutil.copytree(README_EXAMPLE, Path(name, "iris"), ignore=skip)
        words = ["preview", "-f", str(folder), "--against", str(folder / "deployed")]
        words += ("--setup", "routes", "--provider", "istio", "-o", "human")
        return commands.compare_cpu((releases.ROOT, words), (released, words), ROUNDS)


def run(count: int) -> dict[str, float]:
    """Take all measurements. Raises UnavailableError."""
    released = releases.ensure_checkout(releases.BENCHMARKED)
    for checkout in (released, releases.ROOT):
        releases.compile_package(checkout)
    with tempfile.TemporaryDirectory() as name:
        cases = write_inputs(Path(name), count)
        runs = {case: (releases.ROOT, words) for case, words in cases.items()}
        runs |= {f"{case}_released": (released, words) for case, words in cases.items()}
        figures = commands.measure_fastest({case: runs[case] for case in _QUICK_CASES}, ROUNDS)
        figures |= commands.measure_fastest({case: runs[case] for case in _SLOW_CASES}, rounds=1)
        for key, (case, baseline, rounds) in _RATIOS.items():
            figures[key] = commands.compare_cpu(runs[case], runs[baseline], rounds)
    return figures | {
        "readme_to_release": measure_readme_ratio(released),
        "edit_to_check": figures["edit"] / figures["check_edit"],
    }


def main() -> None:
    """Run the benchmark and print its figures."""
    print_figures(lambda: run(int(sys.argv[1]) if len(sys.argv) > 1 else 1000))


if __name__ == "__main__":
    main()
