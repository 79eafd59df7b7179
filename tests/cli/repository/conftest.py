import subprocess

import pytest


@pytest.fixture(autouse=True)
def repository(alone, tmp_path, monkeypatch):
    """Run each test in an empty Git repository."""
    (tmp_path / "repo").mkdir()
    monkeypatch.chdir(tmp_path / "repo")
    subprocess.run(["git", "init", "-q"], check=True)
