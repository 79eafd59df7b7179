"""Entry points: `build` the programs of the shells, `build-all` programs, and open a `shell`."""

import sys
from collections.abc import Iterable

from e2e.bed import preparation, prerequisites, programs, shell


def build(selected: Iterable[programs.Program]) -> int:
    """Prepare for clusters with these programs, and return 0. Raises UnavailableError."""
    preparation.build_programs(selected)
    preparation.download_all()
    return 0


def main() -> int:
    """Run the requested command and return its exit code."""
    command = {
        "build": lambda: build(programs.DEFAULT),
        "build-all": lambda: build(programs.ALL),
        "shell": shell.run,
    }.get(" ".join(sys.argv[1:]))
    if command is None:
        print("usage: python -m e2e.bed build|build-all|shell", file=sys.stderr)
        return 2
    try:
        return command()
    except prerequisites.UnavailableError as error:
        return prerequisites.report(error)
    except KeyboardInterrupt:
        return 130


if __name__ == "__main__":
    sys.exit(main())
