"""A Git repository with a project file, for tests of the gate."""

import subprocess

from tests.cli.repository.files import commit, write

PROJECT = ".ingressctl.yaml"


def git(*args):
    identity = ("-c", "user.name=test", "-c", "user.email=test@example.com")
    subprocess.run(["git", *identity, *args], check=True)


def start(files):
    """Commit files to main, and begin a branch."""
    git("checkout", "-qb", "main")
    write(files)
    commit()
    git("checkout", "-qb", "change")
