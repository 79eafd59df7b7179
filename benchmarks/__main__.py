"""Run the benchmarks and check the median of each figure against its limit (``make bench``).

Absolute times depend on the machine, so compare figures only within one run. Each benchmark runs in
its own process and prints JSON. Arguments name the benchmarks to run instead of the default ones,
and ``--long`` selects all others. The exit code is 1 if a figure has regressed or a benchmark
fails. A missed goal is only printed.
"""

import json
import os
import platform
import statistics
import subprocess
import sys
import sysconfig
import time
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

from rich.console import Console
from rich.table import Table

from benchmarks import limits
from benchmarks.catalog import BENCHMARKS, DEFAULT, Benchmark
from e2e.bed import releases
from e2e.bed.prerequisites import UnavailableError

Figures = dict[str, float]
REGRESSION, MISSED_GOAL = "regression", "missed goal"


@dataclass(frozen=True)
class ResultRow:
    """A figure in each run. `released` has the latest release's, for a relative limit or goal."""

    label: str
    values: list[float]
    unit: str
    limit: str
    released: list[float]
    is_goal: bool = False

    @property
    def is_met(self) -> bool:
        """Whether the median meets the limit, or any pair of runs meets that of a tail latency."""
        if self.limit == limits.TAIL_AS_RELEASED:
            pairs = zip(self.values, self.released, strict=False)
            return any(limits.is_met(self.limit, *pair) for pair in pairs)
        released = statistics.median(self.released) if self.released else None
        return limits.is_met(self.limit, statistics.median(self.values), released)

    @property
    def verdict(self) -> str:
        """REGRESSION, MISSED_GOAL, or an empty string if the limit is met."""
        if self.is_met:
            return ""
        if not self.is_goal:
            return REGRESSION
        is_worse = limits.is_worse_than_released(self.limit, self.values, self.released)
        return REGRESSION if is_worse else MISSED_GOAL


def run_once(benchmark: Benchmark, checkout: Path) -> Figures:
    """Run a checkout's version of a benchmark in a subprocess, and return its figures."""
    releases.compile_package(checkout)
    process = subprocess.run(
        [sys.executable, *benchmark.arguments],
        cwd=checkout,
        env={**os.environ, "PYTHONPATH": str(checkout)},
        stdout=subprocess.PIPE,
        timeout=benchmark.seconds,
        check=True,
    )
    values: Figures = json.loads(process.stdout)
    return values


def collect_rows(
    benchmark: Benchmark, run: Callable[[Benchmark, Path], Figures]
) -> Iterator[ResultRow]:
    """Yield a benchmark's rows, or none if it reported that it cannot run here."""
    compared = {key for key, *_, limit in benchmark.rows if limit in limits.RELATIVE}
    compared.update(key for key in benchmark.goals if not key.endswith(limits.TO_RELEASE))
    current: list[Figures] = []
    released: list[Figures] = []
    for _ in range(benchmark.runs):
        current.append(run(benchmark, releases.ROOT))
        if not current[-1]:
            return
        if compared:
            released.append(run(benchmark, releases.ensure_checkout(releases.BENCHMARKED)))
    for key, label, unit, limit in benchmark.rows:
        earlier = [figures[key] for figures in released if key in figures and key in compared]
        if key.endswith(limits.TO_RELEASE):
            earlier = [1.0]
        values = [figures[key] for figures in current]
        yield ResultRow(label, values, unit, limit, earlier, is_goal=key in benchmark.goals)


def print_rows(rows: Iterable[ResultRow]) -> None:
    """Print the results of one benchmark."""
    columns = ("figure", "median", "min - max", "unit", releases.BENCHMARKED_VERSION, "limit", "")
    table = Table(*columns, box=None, pad_edge=False)
    for row in rows:
        table.add_row(
            row.label,
            f"{statistics.median(row.values):.4g}",
            f"{min(row.values):.4g} - {max(row.values):.4g}" if row.values[1:] else "",
            row.unit,
            f"{statistics.median(row.released):.4g}" if row.released else "",
            row.limit,
            row.verdict.upper(),
        )
    Console(width=130).print(table)


def describe_interpreter() -> str:
    """Name the interpreter. A build with profile-guided optimization is up to 30% faster."""
    has_pgo = "--enable-optimizations" in (sysconfig.get_config_var("CONFIG_ARGS") or "")
    name = f"{platform.python_implementation()} {platform.python_version()}"
    return f"{name}, built {'with' if has_pgo else 'without'} PGO, on {platform.machine()}"


def select(names: list[str]) -> list[Benchmark]:
    """Return the benchmarks that the command line asks for. Exit if a name is unknown."""
    if names == ["--long"]:
        return [benchmark for benchmark in BENCHMARKS if benchmark.name not in DEFAULT]
    known = {benchmark.name: benchmark for benchmark in BENCHMARKS}
    if unknown := [name for name in names if name not in known]:
        sys.exit(f"there is no benchmark {unknown[0]}; choose from: {', '.join(known)}")
    return [known[name] for name in names or DEFAULT]


def main(names: list[str], run: Callable[[Benchmark, Path], Figures] = run_once) -> None:
    """Run the benchmarks. They take long, so a failure does not stop the rest."""
    selected = select(names)
    print(f"{describe_interpreter()}\n", flush=True)
    problems, missed_goals = [], []
    for benchmark in selected:
        name, start = benchmark.name, time.monotonic()
        try:
            rows = list(collect_rows(benchmark, run))
        except (subprocess.SubprocessError, UnavailableError) as error:
            problems.append(f"failed: {name}: {error}")
            continue
        print_rows(rows)
        for row in rows:
            line = f"{row.verdict}: {name}: {row.label}"
            if row.verdict == REGRESSION:
                problems.append(line)
            elif row.verdict == MISSED_GOAL:
                missed_goals.append(line)
        print(f"{name}: {time.monotonic() - start:.0f} s\n", file=sys.stderr)
    for line in missed_goals:
        print(line, flush=True)
    if problems:
        sys.exit("\n".join(problems))


if __name__ == "__main__":
    main(sys.argv[1:])
