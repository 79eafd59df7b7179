"""The release check runs its parts at once, records their results, and resumes."""

import subprocess
from pathlib import Path

import pytest

from tools import release_check

MAKEFILE = """
good other:
\t@echo $@ >>runs; echo "=== 3 passed, 1 skipped in 0.5s ==="
bad:
\t@echo $@ >>runs; test -e fixed
left:
\t@echo ready >pipe
right:
\t@cat pipe
"""


def commit():
    identity = ("-c", "user.name=test", "-c", "user.email=test@example.com")
    for words in (("add", "Makefile"), ("commit", "-qm", "Update")):
        subprocess.run(("git", *identity, *words), check=True)


@pytest.fixture(autouse=True)
def repository(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("MAKEFLAGS", raising=False)
    Path("Makefile").write_text(MAKEFILE)
    subprocess.run(("git", "init", "-q"), check=True)
    commit()


def run(*words):
    """Return the exit code, and the parts that ran."""
    Path("runs").write_text("")
    return release_check.main([*words, "--jobs=1"]), Path("runs").read_text().split()


def test_a_second_run_repeats_only_what_has_not_passed():
    assert run("bad", "good") == (1, ["bad", "good"])
    Path("fixed").touch()
    assert run("bad", "good") == (0, ["bad"])
    assert run("bad", "good") == (0, [])
    assert run("bad", "good", "--only", "good") == (0, ["good"])


def test_a_result_holds_only_for_its_files():
    run("good")
    Path("Makefile").write_text(f"{MAKEFILE}\n")
    assert run("good", "other") == (0, ["other", "good"])
    assert run("good") == (0, ["good"])
    commit()
    assert run("good") == (0, ["good"])
    assert run("good") == (0, [])


def test_the_table_leaves_no_part_out(capsys):
    first = release_check.describe_commit()
    run("good")
    Path("Makefile").write_text(f"{MAKEFILE}\n")
    commit()
    run("good", "bad", "other", "--only", "bad")
    rows = [line.split("|")[1:-1] for line in capsys.readouterr().out.splitlines()[-3:]]
    assert [list(map(str.strip, row)) for row in rows] == [
        ["good", "passed on other files", first, "0", "3 passed, 1 skipped"],
        ["bad", "FAILED", release_check.describe_commit(), "0", ""],
        ["other", "not run", "", "", ""],
    ]


def test_parts_run_side_by_side():
    subprocess.run(("mkfifo", "pipe"), check=True)  # neither end opens without the other
    assert release_check.main(["left", "right", "--jobs=2"]) == 0
