"""Record the versions of the components that a test ran on, for the summary of the run."""

import hashlib
from pathlib import Path

used: dict[str, str] = {}


def record(component: str, version: str) -> None:
    """Remember a version. It is also printed at once, because a shell has no summary."""
    used[component] = version
    print(f"{component}: {version}", flush=True)


def describe_program(program: Path) -> str:
    """Return the content of the file `VERSION` beside a supplied program, and its checksum."""
    path = program.with_name("VERSION")
    version = path.read_text("utf-8").strip() if path.is_file() else f"unknown without {path}"
    with program.open("rb") as file:
        checksum = hashlib.file_digest(file, "sha256").hexdigest()
    return f"{version} (sha256 {checksum[:12]})"
