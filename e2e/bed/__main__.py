"""Entry points: `build` for ``make e2e``, `build-all` for ``make e2e-full``, and `shell`."""

from __future__ import annotations

import sys
from collections.abc import Iterable

from e2e.bed import conda, go_build, go_modules, prerequisites, programs, shell, timing


def build(selected: Iterable[programs.Program]) -> int:
    """Build the missing programs, printing progress, and return the exit code."""
    code = 0
    missing = [program for program in selected if not go_build.get_binary_path(program).exists()]
    try:
        if missing:
            go_build.find_go()
    except prerequisites.UnavailableError as error:
        return prerequisites.report(error)
    for program in missing:
        print(f"building {program.name} ...", flush=True)
        reported = len(timing.spans)
        try:
            go_build.ensure_built(program)
        except prerequisites.UnavailableError as error:
            code |= prerequisites.report(error)
        for span in timing.spans[reported:]:  # there is none if another process built it meanwhile
            print(timing.format_span(*span), flush=True)
    return code | _fetch()


def _fetch() -> int:
    """Download manifests and packages before the network is isolated. Return the exit code."""
    try:
        for module in go_modules.ALL:
            go_modules.download(module)
        for package in conda.ALL:
            conda.ensure_program(package)
    except prerequisites.UnavailableError as error:
        return prerequisites.report(error)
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
