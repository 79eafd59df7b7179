"""Entry points: `list` the groups, `build` what one needs, or build that and `run` it."""

import argparse
import os
import sys

from e2e.addons import kserve
from e2e.bed import components
from e2e.bed.prerequisites import UnavailableError
from e2e.groups import catalog


def build_command(group: catalog.Group) -> list[str]:
    """Return the command that runs a group in a private network, and collects only its modules."""
    modules = [os.path.relpath(module) for module in catalog.list_modules(group)]
    pytest = [sys.executable, "-m", "pytest", "-rsfE", "--durations=15", f"--group={group.name}"]
    return [sys.executable, "-m", "e2e.pods.private", *pytest, *modules]


def main() -> int:
    """Run the requested command and return its exit code."""
    parser = argparse.ArgumentParser(prog="python -m e2e.groups")
    parser.add_argument("command", choices=("list", "build", "run"))
    parser.add_argument("group", nargs="?", default="e2e", choices=catalog.BY_NAME, metavar="GROUP")
    parser.add_argument("pytest_arguments", nargs=argparse.REMAINDER)
    args = parser.parse_args()
    if args.command == "list":
        print(*catalog.BY_NAME, sep="\n")
        return 0
    group = catalog.BY_NAME[args.group]
    if group.is_oldest and not components.IS_OLDEST:  # the versions are selected on import
        os.execve(sys.executable, sys.orig_argv, os.environ | {components.OLDEST_VARIABLE: "1"})
    if group.repeats and not group.is_oldest:
        kserve.select_next_release()
    try:
        group.prepare()
    except UnavailableError as error:
        print(f"{group.name} cannot run: {error}", file=sys.stderr)
        return 1
    if args.command == "run":
        os.execv(sys.executable, [*build_command(group), *args.pytest_arguments])
    return 0


if __name__ == "__main__":
    sys.exit(main())
