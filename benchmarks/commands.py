"""Time CLI commands, including startup, on 1,000 InferenceServices of 1 KB each."""

import json
import os
import statistics
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import yaml

from tests import builders

COUNT = 1_000
HOST = "model-00007-team-07.example.com"

type Run = tuple[Path, list[str]]
"""A checkout, and the arguments of its command."""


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
    command = [sys.executable, "-m", "ingressctl", *arguments]
    env = {**os.environ, "KUBECONFIG": "/nonexistent"}
    with tempfile.TemporaryFile() as out, tempfile.TemporaryFile() as err:
        with subprocess.Popen(command, cwd=checkout, stdout=out, stderr=err, env=env) as process:
            _, status, usage = os.wait4(process.pid, 0)
        if os.waitstatus_to_exitcode(status) not in (0, 1) or not out.tell():
            err.seek(0)
            raise SystemExit(err.read().decode())
    return usage.ru_utime + usage.ru_stime


def compare_cpu(run: Run, baseline: Run, rounds: int) -> float:
    """Return the median ratio of two commands' CPU times.

    Both run at once on one core. A virtual machine's speed changes within seconds, which makes
    the times of commands that run in turn differ by more than a close limit allows.
    """
    core = {min(os.sched_getaffinity(0))}
    with ThreadPoolExecutor(2, initializer=os.sched_setaffinity, initargs=(0, core)) as pool:
        pairs = (pool.map(lambda item: measure_cpu(*item), (run, baseline)) for _ in range(rounds))
        return statistics.median(seconds / other for seconds, other in pairs)


def measure_fastest(runs: dict[str, Run], rounds: int) -> dict[str, float]:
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
