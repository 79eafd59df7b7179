"""Every test is in a group, and the workflow and CONTRIBUTING.md name every group."""

import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from e2e.groups import catalog

ROOT = Path(__file__).parents[2]
GROUPS = {"test", "test-slow", *catalog.BY_NAME}
MODULES = sorted(
    path.relative_to(ROOT)
    for folder in ("benchmarks", "e2e", "examples", "ingressctl", "tests", "tools")
    for path in (ROOT / folder).rglob("test_*.py")
)


def list_commands(*targets):
    """Return the commands of some make targets, without those that set up the environment."""
    result = subprocess.run(
        ["make", "--dry-run", "--no-print-directory", "STAMP=", "TEST_TOOLS=", *targets],
        cwd=ROOT,
        env={"PATH": os.environ["PATH"]},
        capture_output=True,
        text=True,
        check=True,
    )
    return [shlex.split(line) for line in result.stdout.replace("\\\n", "").splitlines()]


def list_selections(*targets):
    """Yield the marker expression and the path of each pytest argument of some make targets."""
    for words in list_commands(*targets):
        if "pytest" in words:
            arguments = words[words.index("pytest") + 1 :]
            markers = arguments[arguments.index("-m") + 1] if "-m" in arguments else "not soak"
            yield from ((markers, word.partition("::")[0]) for word in arguments if word)


def is_selected(module, selections, *expressions):
    return any(
        markers in expressions and module.is_relative_to(path) for markers, path in selections
    )


def test_every_module_is_in_a_group():
    selections = list(list_selections("test", "test-slow"))

    def has_group(module):
        if (ROOT / module).is_relative_to(catalog.TESTS):
            return catalog.find_group(module) is not None  # this group takes any other layer too
        tiers = ("not slow and not soak", "slow and not soak")
        return all(is_selected(module, selections, tier, "not soak") for tier in tiers)

    assert [module for module in MODULES if not has_group(module)] == []


def test_every_module_with_a_soak_test_is_in_a_soak_or_pair_run():
    selections = list(list_selections("soak", "e2e-pairs"))
    marked = [path for path in MODULES if re.search(r"mark\.soak\b", (ROOT / path).read_text())]
    assert marked
    assert [module for module in marked if not is_selected(module, selections, "soak", "")] == []


@pytest.mark.parametrize("group", catalog.GROUPS, ids=lambda group: group.name)
def test_each_pattern_of_a_group_has_a_module(group):
    modules = catalog.list_modules(group)
    assert [item for item in group.patterns if not any(path.match(item) for path in modules)] == []


@pytest.mark.parametrize(
    ("module", "layer", "group"),
    [
        ("history/test_history.py", "contour", "e2e-history-contour"),
        ("history/test_history.py", "new", "e2e-history"),
        ("history/test_new.py", "contour", "e2e-history"),
        ("new/test_new.py", "", None),
    ],
)
def test_a_new_module_or_layer_is_in_the_group_of_its_folder(module, layer, group):
    assert catalog.find_group(catalog.TESTS / module, layer) == catalog.BY_NAME.get(group)


def test_the_workflow_has_a_job_for_each_group():
    jobs = yaml.safe_load((ROOT / ".github/workflows/ci.yaml").read_text("utf-8"))["jobs"]
    matrices = [jobs[name]["strategy"]["matrix"] for name in jobs["package"]["needs"]]
    targets = {target for item in matrices for target in item.get("group", item.get("targets"))}
    assert {target for target in targets if not target.startswith("check")} == GROUPS


def test_the_table_has_each_group_and_marks_those_of_a_release():
    text = (ROOT / "CONTRIBUTING.md").read_text("utf-8")
    rows = re.findall(r"(?m)^\| `make ([\w-]+)` \| (\d+) \| ([\w ]*?) ?\|", text)
    assert {name for name, _, _ in rows} == GROUPS
    assert max(int(minutes) for name, minutes, _ in rows if name != "test-slow") <= 30
    release = GROUPS.intersection(list_commands("release-check")[0])
    assert {name for name, _, required in rows if required == "Release"} == release
    assert {"e2e-kserve", "e2e-kserve-history", "e2e-node"} <= release


def test_ci_calls_the_makefile():
    script = (ROOT / ".ci" / "run").read_text("utf-8")
    calls = re.findall(r'(?m)^run_stage ".*" .*?\bmake (.*)', script)
    assert {"check", "check-readme", "test", "e2e"} <= set(" ".join(calls).split())


def test_a_missing_kserve_fails_its_group(tmp_path):
    result = subprocess.run(
        [sys.executable, "-m", "e2e.groups", "run", "e2e-kserve"],
        cwd=ROOT,
        env={**os.environ, "CI": "", "INGRESSCTL_KSERVE": str(tmp_path)},
        capture_output=True,
        text=True,
        check=False,
    )
    assert result.returncode == 1
    assert "set INGRESSCTL_KSERVE to a folder" in result.stderr
