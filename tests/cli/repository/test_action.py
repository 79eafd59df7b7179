"""Run the script of the GitHub Action and the pre-commit hook as their runners do."""

import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from tests.cli.cli_runner import run
from tests.cli.repository.files import commit, domain, ksvc, write

ROOT = Path(__file__).parents[3]
ACTION = yaml.safe_load((ROOT / "action.yml").read_text())
STEP = ACTION["runs"]["steps"][-1]


def git(*args):
    return subprocess.check_output(["git", *args], text=True).strip()


@pytest.fixture
def run_action(tmp_path):
    program = tmp_path / "ingressctl/bin/ingressctl"
    write({program: f'#!/bin/sh\nPYTHONPATH={ROOT} exec {sys.executable} -P -m ingressctl "$@"\n'})
    program.chmod(0o755)
    summary = tmp_path / "summary.md"

    def start(inputs=(), **variables):
        values = {name: item["default"] for name, item in ACTION["inputs"].items()} | dict(inputs)
        step = {
            name: values[match[1]] if (match := re.search(r"inputs\.([\w-]+)", text)) else ""
            for name, text in STEP["env"].items()
        }
        runner = {
            "RUNNER_TEMP": tmp_path,
            "GITHUB_ACTION_PATH": ROOT,
            "GITHUB_STEP_SUMMARY": summary,
        }
        environment = os.environ | step | runner | variables
        command = ["bash", "-eo", "pipefail", "-c", STEP["run"]]
        done = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
        return done, summary.read_text() if summary.exists() else ""

    return start


def test_no_expression_is_expanded_inside_a_script():
    assert not any("${{" in step.get("run", "") for step in ACTION["runs"]["steps"])


@pytest.mark.slow
def test_a_pull_request_in_a_shallow_clone_gets_a_traffic_report(run_action, monkeypatch):
    write({"my apps/oak.yaml": (ksvc(namespace="lab"), domain("old.test"))})
    commit()
    base = git("rev-parse", "HEAD")
    write({"my apps/oak.yaml": (ksvc(namespace="lab"), domain("new.test"))})
    commit()
    git("clone", "-q", "--depth=1", Path.cwd().as_uri(), "../clone")
    monkeypatch.chdir("../clone")
    done, summary = run_action({"paths": "my apps\n"}, BASE_SHA=base)
    assert (done.returncode, "IC3501" in done.stdout) == (1, True), done.stderr
    assert summary.startswith("## ingressctl check failed")
    assert "http://oak.lab.old.test/" in summary.partition("#### Traffic")[2]


def test_a_valid_repository_passes(run_action):
    write({"oak.yaml": ksvc(namespace="lab")})
    done, summary = run_action({"args": "--provider=contour\n"})
    assert (done.returncode, "HTTPProxy" in summary) == (0, True), done.stdout


def test_a_missing_base_commit_fails(run_action):
    write({"oak.yaml": ksvc(namespace="lab")})
    commit()
    done, _ = run_action(BASE_SHA="1" * 40)
    assert (done.returncode, "fetch-depth" in done.stderr) == (2, True)


def commit_services(*names):
    write({f"apps/{name}.yaml": ksvc(name, "lab") for name in names})
    commit()
    return git("rev-parse", "HEAD")


def test_actions_are_pinned_by_commit():
    used = [step["uses"] for step in ACTION["runs"]["steps"] if "uses" in step]
    assert used
    assert all(re.search(r"@[0-9a-f]{40}$", name) for name in used)


@pytest.mark.parametrize("against", ["", "none"])
def test_pull_request_target_with_the_default_checkout_is_refused(run_action, against):
    base, tip = commit_services("oak"), commit_services("elm")
    event = {"GITHUB_EVENT_NAME": "pull_request_target", "GITHUB_SHA": tip, "BASE_SHA": base}
    done, _ = run_action({"against": against}, **event)
    assert (done.returncode, "pull_request event" in done.stderr) == (2, True)


def test_a_checkout_of_the_base_is_refused(run_action):
    done, _ = run_action(BASE_SHA=commit_services("oak"))
    assert (done.returncode, "target branch" in done.stderr) == (2, True)


@pytest.mark.slow
@pytest.mark.parametrize("paths", [".", "repo", "repo/apps"])
def test_a_checkout_below_the_workspace_is_found(run_action, monkeypatch, paths):
    base = commit_services("oak", "elm")
    Path("apps/elm.yaml").unlink()
    commit()
    monkeypatch.chdir("..")
    done, _ = run_action({"paths": paths}, BASE_SHA=base)
    assert (done.returncode, "elm.lab.example.com" in done.stdout) == (1, True), done.stderr


@pytest.mark.slow
def test_a_checkout_of_the_branch_is_compared_with_the_merge_base(run_action, monkeypatch):
    start, base = commit_services("oak"), commit_services("newer")
    git("checkout", "-qb", "change", start)
    head = commit_services("elm")
    git("clone", "-q", "--depth=1", Path.cwd().as_uri(), "../clone")
    monkeypatch.chdir("../clone")
    done, _ = run_action(GITHUB_EVENT_NAME="pull_request", BASE_SHA=base, HEAD_SHA=head)
    assert (done.returncode, "0 introduced" in done.stdout) == (0, True), done.stdout + done.stderr


def test_the_hook_finds_the_baseline_in_a_linked_worktree(monkeypatch):
    commit_services("oak")
    git("worktree", "add", "-q", "../linked")
    monkeypatch.chdir("../linked")
    variables = {"GIT_DIR": git("rev-parse", "--absolute-git-dir")}
    done = run("check", "-f", "apps", "-R", "--against", "git:HEAD", variables=variables)
    assert (done.code, "0 introduced" in done.out) == (0, True)


@pytest.mark.slow
def test_file_names_and_findings_stay_text(run_action):
    name = "$(touch ran)`touch ran`\n::error::x\r```\n<img src=x> @team.yaml"
    write({name: ksvc(namespace="lab", traffic=[{"percent": 100, "tag": name}])})
    done, summary = run_action({"paths": ".", "args": "--ignore=IC1501"})
    assert (done.returncode, Path("ran").exists()) == (1, False)
    commands = [line for line in done.stdout.splitlines() if line.lstrip().startswith("::")]
    assert commands[1] == f"::{commands[0].removeprefix('::stop-commands::')}::"
    assert commands[2:]
    assert all(re.match(r"::(error|warning) title=IC\d+[^:]*::", line) for line in commands[2:])
    markup = re.sub(r"(?m)^    .*|(`+) .*? \1", "", summary)
    assert ("<img" in summary, "<img" in markup, "@team" in markup) == (True, False, False)


def test_the_pre_commit_hook_reads_the_whole_repository():
    (hook,) = yaml.safe_load((ROOT / ".pre-commit-hooks.yaml").read_text())
    _, *command = (*shlex.split(hook["entry"]), *hook["args"])
    write({"apps/oak.yaml": ksvc(namespace="lab"), ".pre-commit-config.yaml": {"repos": []}})
    assert run(*command).code == 0
    write({"apps/elm.yaml": ksvc("elm", traffic=[{"percent": 7, "latestRevision": True}])})
    assert run(*command).code == 1
    assert hook["always_run"], "a commit that only deletes files would skip it"
    assert re.search(hook["files"], "apps/elm.yaml")


@pytest.mark.slow
def test_the_description_of_a_pull_request_accepts_its_change(run_action):
    base = commit_services("oak", "elm")
    Path("apps/elm.yaml").unlink()
    commit()
    done, _ = run_action(BASE_SHA=base)
    assert re.search(r"(?m)^::warning title=IC3501[^:]*,file=apps/elm.yaml::", done.stdout)
    trailer = re.search(r"Ingressctl-Accept: \w+", done.stdout)[0]
    done, summary = run_action({"accept": f"Retire elm.\r\n\r\n{trailer}\r\n"}, BASE_SHA=base)
    assert (done.returncode, "accepted for this change" in summary) == (0, True), done.stdout
