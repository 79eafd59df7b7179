"""Run the commands on lists of objects."""

import contextlib
import json
import subprocess

import yaml

from tests.cli.cli_runner import run
from tests.cli.repository.files import commit, write


def offline(objects, *args):
    return run(*args, "-f", "-", "--against", "none", stdin=yaml.safe_dump_all(objects).encode())


def compare(folder, before, after, *args):
    """Run a command on a repository in which `after` replaces the committed `before`."""
    with contextlib.chdir(folder):
        subprocess.run(["git", "init", "-q"], check=True)
        write({"all.yaml": tuple(before)})
        commit()
        write({"all.yaml": tuple(after)})
        return run(*args, "-f", ".", "--against", "git:HEAD", "--prune")


def list_problems(done, key="findings"):
    """Return the errors and warnings of ``check -o json`` as ``CODE message; help``."""
    return [
        f"{item['code']} {item['message']}; {item['help']}"
        for item in json.loads(done.out)[key]
        if item["level"] != "info"
    ]


def check(objects, *flags):
    return list_problems(offline(objects, "check", "-o", "json", *flags))


def gate(folder, before, after, *flags):
    return list_problems(
        compare(folder, before, after, "check", "-o", "json", *flags), "introduced"
    )


def replace(objects, *others, without=()):
    """Replace or add objects, and drop those that `without` names as ``Kind/name``."""
    by_name = {f"{obj['kind']}/{obj['metadata']['name']}": obj for obj in (*objects, *others)}
    return [obj for name, obj in by_name.items() if name not in without]
