"""Comparing any input of this repository with itself introduces, fixes and changes nothing."""

import json
import shutil
from pathlib import Path

import pytest
import yaml

from tests import tiers
from tests.cli.cli_runner import run
from tests.cli.conftest import alone  # noqa: F401
from tests.repros.folders import REPROS

ROOT = Path(__file__).parents[2]
PATHS = sorted(
    (
        *REPROS.values(),
        *ROOT.glob("examples/*.yaml"),
        *ROOT.glob("examples/controller/[!.]*.yaml"),
        ROOT / "examples/iris/canary.yaml",
        ROOT / "examples/demo",
        ROOT / "tests/cli/coverage/platform.yaml",
    )
)
SUITES = sorted(
    path for path in ROOT.glob("tests/cases/suites/*/*.yaml") if "\n  input:" in path.read_text()
)
PENDING_EDITS = (
    "apply-keeps-patched-field",
    "private-name-is-substring",
    "revision-shows-undeployed-model",
    "unchecked-service-loses-service",
)
FLAGS = ("-f", "new", "-R", "--against", "old", "--prune")


def list_differences(*, with_traffic):
    """Compare two copies of the directory `new`. An input that is refused has no differences."""
    shutil.rmtree("old", ignore_errors=True)
    shutil.copytree("new", "old")
    done = run("check", *FLAGS, "-o", "json")
    result = json.loads(done.out) if done.code < 2 else {}
    found = [*result.get("introduced", ()), *result.get("fixed", ())]
    if result and with_traffic:
        report = run("preview", *FLAGS, "-o", "traffic-json").out
        found += json.loads(report)["groups"] if report else ()
    return found


@pytest.mark.parametrize("path", tiers.sample(PATHS, 3), ids=lambda path: path.name)
def test_examples_and_repros(path, tmp_path, monkeypatch, request):
    if path.name in PENDING_EDITS:
        cause = "the baseline has an export of Revisions, and a later edit that they do not run yet"
        request.applymarker(pytest.mark.xfail(reason=cause, raises=AssertionError, strict=True))
    monkeypatch.chdir(tmp_path)
    if path.is_dir():
        shutil.copytree(path, "new", ignore=shutil.ignore_patterns("case.yaml"))
    else:
        Path("new").mkdir()
        shutil.copy(path, "new")
    assert list_differences(with_traffic=True) == []


@pytest.mark.slow
@pytest.mark.parametrize(
    "path", tiers.sample(SUITES, 2), ids=lambda path: f"{path.parent.name}/{path.stem}"
)
def test_cases(path, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("new").mkdir()
    found = {}
    for case in yaml.load(path.read_text(), yaml.CSafeLoader):
        Path("new/input.yaml").write_text(str(case.get("input") or ""))
        found[case["name"]] = list_differences(with_traffic=False)
    assert {name: items for name, items in found.items() if items} == {}
