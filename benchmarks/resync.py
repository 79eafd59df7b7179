"""Compare the CPU time of reconciling services that are in sync with that of the latest release.

``python -m benchmarks.resync N`` prints JSON. Each release reconciles the objects that it would
have written itself. The runs alternate, and a ratio is the median of those of the rounds.
"""

import json
import os
import statistics
import subprocess
import sys
from pathlib import Path

from e2e.bed import releases

ROUNDS = 21

_MEASURE = """
import sys
from benchmarks.first_pass import measure_first_pass

print(measure_first_pass(sys.stdin.buffer.read().splitlines(), sys.argv[1:])["pass_cpu"])
"""
"""Runs in either checkout."""


class Cluster:
    """The objects of the release in `folder`. Building them takes far longer than a pass."""

    def __init__(self, folder: Path, size: int, *additional: str) -> None:
        self._folder, self._additional = folder, additional
        self._objects = self._run_python("-m", "benchmarks.first_pass", str(size), "make")

    def measure_pass(self) -> float:
        """Return the CPU seconds of one pass over all services, in a new process."""
        return float(self._run_python("-c", _MEASURE, stdin=self._objects))

    def _run_python(self, *arguments: str, stdin: bytes = b"") -> bytes:
        command = (sys.executable, *arguments, *self._additional)
        env = {**os.environ, "PYTHONPATH": str(self._folder)}
        return subprocess.check_output(command, cwd=self._folder, env=env, input=stdin)


def main() -> None:
    """Measure both releases and print the ratios."""
    size, previous = int(sys.argv[1]), releases.ensure_checkout(releases.BENCHMARKED)
    releases.compile_package(previous)
    clusters = (
        Cluster(releases.ROOT, size),
        Cluster(previous, size),
        Cluster(releases.ROOT, size, "istio"),
    )
    rounds = [[cluster.measure_pass() for cluster in clusters] for _ in range(ROUNDS)]
    figures = {
        "cpu_ms": 1000 * statistics.median(one for one, _, _ in rounds) / size,
        "one_to_release": statistics.median(one / released for one, released, _ in rounds),
        "two_to_release": statistics.median(two / released for _, released, two in rounds),
    }
    print(json.dumps(figures))


if __name__ == "__main__":
    main()
