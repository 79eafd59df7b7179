"""Collect cases from the repository, or from the folders passed with --cases."""

import pytest

from tests.cases import case_loader, summary

SLOW = ("30/70 splitter over many requests", "a step that takes 90 seconds")
MAX_QUICK_REQUESTS = 500


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption(
        "--cases",
        action="append",
        default=[],
        metavar="DIR",
        help="run only the cases in DIR, which has the layout of tests/cases/suites (repeatable)",
    )


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    if "run" not in metafunc.fixturenames:
        return
    folders = summary.get_folders(metafunc.config)
    runs = [run for folder in folders for run in case_loader.load_runs(folder)]
    metafunc.parametrize("run", [pytest.param(run, id=run.id, marks=_mark(run)) for run in runs])


def _mark(run: case_loader.CaseRun) -> tuple[pytest.MarkDecorator, ...]:
    return (pytest.mark.slow,) if _is_slow(run) else ()


def _is_slow(run: case_loader.CaseRun) -> bool:
    if run.compat == case_loader.BETTER_COMPAT:
        return True  # the case also runs in the default mode, which only adds a label
    distribution = run.case.get("router", {}).get("expect", {}).get("distribution", {})
    return run.case["name"] in SLOW or distribution.get("requests", 0) > MAX_QUICK_REQUESTS
