"""Collect cases from the repository, or from the folders passed with --cases."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.cases import case_loader


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption(
        "--cases",
        action="append",
        default=[],
        metavar="DIR",
        help="run the suites of this folder instead, laid out as tests/cases/suites is (repeat)",
    )


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    if "run" not in metafunc.fixturenames:
        return
    runs = _load_runs(metafunc.config)
    metafunc.parametrize("run", runs, ids=[run.id for run in runs])


def _load_runs(config: pytest.Config) -> list[case_loader.CaseRun]:
    folders = [Path(given) for given in config.getoption("--cases")]
    return [
        run
        for folder in folders or [case_loader.SUITES_FOLDER]
        for run in case_loader.load_runs(folder)
    ]


def pytest_terminal_summary(terminalreporter: object, config: pytest.Config) -> None:
    if config.getoption("numprocesses", None):
        _load_runs(config)  # with pytest-xdist only the workers have read the cases
    unjudged = sorted(case_loader.UNJUDGED)
    write = terminalreporter.write_line  # type: ignore[attr-defined]
    write(f"cases judged in e2e, where the controller runs: {len(case_loader.ON_CLUSTER)}")
    write(f"cases not judged yet (their needs are not met): {len(case_loader.NOT_MET)}")
    write(f"unjudged (marked, without an own expectation): {len(unjudged)}")
    for name in unjudged:
        write(f"  {name}")
