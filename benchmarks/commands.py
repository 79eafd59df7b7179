"""Time CLI commands, including startup, on 1,000 InferenceServices of 1 KB each."""

import json
import os
import resource
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import yaml

from tests import builders

COUNT = 1_000
HOST = "model-00007-team-07.example.com"


def write_inputs(folder: Path) -> None:
    """Write the services as YAML and JSON, and the base to compare them with."""
    services = [build_manifest(number) for number in range(COUNT)]
    base = [builders.config("Standard"), builders.runtime()]
    (folder / "base").mkdir()
    (folder / "base" / "base.yaml").write_text(yaml.dump_all(base, Dumper=yaml.CSafeDumper))
    (folder / "services.yaml").write_text(yaml.dump_all(services, Dumper=yaml.CSafeDumper))
    listed = {"apiVersion": "v1", "kind": "List", "items": services}
    (folder / "services.json").write_text(json.dumps(listed))


def build_manifest(number: int) -> dict[str, object]:
    """Build a typical user manifest of about 1 KB."""
    service = builders.service(number)
    meta = {key: service["metadata"][key] for key in ("name", "namespace", "labels")}
    meta["annotations"] = {**service["metadata"]["annotations"], "about": "x" * 500}
    return {**{key: service[key] for key in ("apiVersion", "kind", "spec")}, "metadata": meta}


def time_command(*arguments: str) -> float:
    """Return the wall time of a command. Exit with its stderr if it fails."""
    start = time.monotonic()
    process = subprocess.run(
        [sys.executable, "-m", "ingressctl", *arguments],
        stdout=subprocess.DEVNULL,
        stderr=subprocess.PIPE,
        env={**os.environ, "KUBECONFIG": "/nonexistent"},
        check=False,
    )
    if process.returncode not in (0, 1):
        raise SystemExit(process.stderr.decode())
    return time.monotonic() - start


def measure_cpu(checkout: Path, arguments: list[str]) -> float:
    """Return the CPU seconds of a checkout's command. Exit with its stderr if it fails."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    process = subprocess.run(
        [sys.executable, "-m", "ingressctl", *arguments],
        cwd=checkout,
        capture_output=True,
        env={**os.environ, "KUBECONFIG": "/nonexistent"},
        check=False,
    )
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    if process.returncode not in (0, 1) or not process.stdout:
        raise SystemExit(process.stderr.decode())
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def measure_fastest(runs: dict[str, tuple[Path, list[str]]], rounds: int) -> dict[str, float]:
    """Run each case in turn, and return its lowest CPU time, because other load only adds to it."""
    times = [{case: measure_cpu(*command) for case, command in runs.items()} for _ in range(rounds)]
    return {case: min(item[case] for item in times) for case in runs}


def main() -> None:
    """Print one JSON mapping."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        write_inputs(folder)
        base = str(folder / "base")
        yaml_file, json_file = str(folder / "services.yaml"), str(folder / "services.json")
        figures = {
            "help": time_command("--help"),
            "preview_yaml": time_command("preview", "-f", yaml_file, "--against", base),
            "preview_json": time_command("preview", "-f", json_file, "--against", base),
            "explain": time_command(
                "explain", f"http://{HOST}/v1/models/m:predict", "-f", json_file, "-f", base
            ),
        }
    print(json.dumps(figures))


if __name__ == "__main__":
    main()
