"""Run one of Knative's Go test suites against the test cluster and parse its results."""

import os
import re
import subprocess
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import pytest

from e2e.addons import manifests
from e2e.bed import go_build, timing
from e2e.bed.bed import Bed
from e2e.bed.programs import Program
from e2e.pods import objects

NAMESPACE = "serving-tests"
SUITE_SECONDS = 900
"""Ends a suite that hangs. Beside other test clusters, a healthy run takes about half of it."""
PARALLEL_TESTS = 32
"""The tests mostly wait. With a slot for each, one that hangs does not hold up the others."""

# With -test.v=test2json, each status line starts with this byte and is printed without delay.
_STATUS = re.compile(r"\x16(?:=== \w+ *|--- (?P<verdict>PASS|FAIL|SKIP): )(?P<name>\S*)")


@dataclass(frozen=True, slots=True)
class Result:
    """A test's verdict (PASS, FAIL, SKIP, or TIMEOUT if it did not finish) and its log."""

    verdict: str
    output: str


def run(
    bed: Bed,
    suite: Program,
    flags: Sequence[str],
    *,
    parallel: int = PARALLEL_TESTS,
    environment: Mapping[str, str] | None = None,
) -> dict[str, Result]:
    """Run a suite and return its results by full test name."""
    manifests.apply(bed, [objects.build_namespace(NAMESPACE)])
    path = bed.logs / f"{suite.name}.log"
    command = (
        go_build.ensure_built(suite),
        "-test.v=test2json",
        f"-test.timeout={SUITE_SECONDS}s",
        f"-test.parallel={parallel}",
        f"-kubeconfig={bed.kubeconfig}",
        *flags,
    )
    env = {**os.environ, **(environment or {})}
    with path.open("wb") as log, timing.measure(f"run {suite.name}"):
        subprocess.run(command, stdout=log, stderr=log, cwd=bed.folder, env=env, check=False)
    return parse(path.read_text(errors="replace"))


def list_selected(request: pytest.FixtureRequest, layer: object) -> set[str]:
    """Return the `name` parameters of the module's tests that pytest will run on a layer."""
    parameters = (
        item.callspec.params
        for item in request.session.items
        if isinstance(item, pytest.Function) and item.module is request.module
    )
    return {str(item["name"]) for item in parameters if item["layer"] is layer}


def parse(log: str) -> dict[str, Result]:
    """Return the result of every test that started. A test's output includes its subtests'."""
    verdicts: dict[str, str] = {}
    output: defaultdict[str, list[str]] = defaultdict(list)
    current = ""
    for line in log.partition("\npanic: test timed out")[0].split("\n"):
        status = _STATUS.match(line)
        if status is None:
            output[current].append(line)
        elif current := status["name"]:
            verdicts[current] = status["verdict"] or verdicts.get(current, "TIMEOUT")
    return {
        name: Result(verdict, "\n".join(_list_output(name, output)))
        for name, verdict in verdicts.items()
    }


def _list_output(name: str, output: dict[str, list[str]]) -> list[str]:
    related = (lines for key, lines in output.items() if f"{key}/".startswith(f"{name}/"))
    return [line for lines in related for line in lines]
