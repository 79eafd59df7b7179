"""Describe which cases a pytest run included and which it left out."""

from collections import Counter
from collections.abc import Iterator, Sequence
from pathlib import Path

import pytest

from tests.cases import case_loader


def get_folders(config: pytest.Config) -> Sequence[Path | None]:
    """Return the folders passed with --cases, or [None] to select the default cases."""
    return [Path(folder) for folder in config.getoption("--cases", None) or ()] or [None]


def report(reporter: pytest.TerminalReporter) -> None:
    """Print the summary if any case ran. Under xdist, only the test reports show that."""
    results = (*reporter.getreports("passed"), *reporter.getreports("failed"))
    if any("test_cases.py::test_case[" in result.nodeid for result in results):
        reporter.section("cases")
        for line in describe(get_folders(reporter.config)):
            reporter.write_line(line)


def describe(folders: Sequence[Path | None]) -> Iterator[str]:
    """Yield the lines of the summary."""
    if None in folders:
        yield _describe_upstream_cases()
    entries = [entry for folder in folders for entry in case_loader.read_cases(folder)]
    runners = Counter(map(case_loader.select_runner, entries))
    if count := runners["cluster"] + runners["process"]:
        yield f"Left out: {count} cases that need a cluster or a router process (`make e2e-full`)."
    if count := runners[None]:
        yield f"Left out: {count} cases for features that ingressctl or the case runner lacks."
    for entry in entries:
        if reason := case_loader.get_exclusion_reason(entry):
            yield f"  {entry.name}: {reason}"
    uncorrected = sorted(
        entry.name
        for entry in entries
        if case_loader.select_runner(entry) == "local" and case_loader.is_uncorrected(entry)
    )
    if uncorrected:
        yield "Not run under --compat better, because tests/cases/better has no expected result:"
        yield from (f"  {name}" for name in uncorrected)


def _describe_upstream_cases() -> str:
    if folder := case_loader.get_upstream_folder():
        count = len(case_loader.read_upstream_cases())
        return f"Included: {count} cases derived from upstream test files, from {folder}."
    return (
        "Left out: the cases derived from upstream test files, which are not in this repository. "
        f"Set {case_loader.UPSTREAM_VARIABLE}=DIR to include them."
    )
