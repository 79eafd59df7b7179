"""Build and download what a test cluster needs, before its network is isolated."""

from collections.abc import Iterable

from e2e.bed import conda, go_build, go_modules, programs, timing


def build_programs(selected: Iterable[programs.Program]) -> None:
    """Build or install the missing programs, and print their times. Raises UnavailableError."""
    for program in selected:
        if go_build.get_binary_path(program).exists():
            continue
        print(f"building {program.name} ...", flush=True)
        reported = len(timing.spans)
        go_build.ensure_built(program)
        for span in timing.spans[reported:]:  # there is none if another process built it meanwhile
            print(timing.format_span(*span), flush=True)


def download_modules(modules: Iterable[str]) -> None:
    """Download the Go modules that have the vendors' manifests. Raises UnavailableError."""
    for module in modules:
        go_modules.download(module)


def download_all() -> None:
    """Download every vendor's manifests, and conda-forge's servers. Raises UnavailableError."""
    download_modules(go_modules.ALL)
    for package in conda.ALL:
        conda.ensure_program(package)
