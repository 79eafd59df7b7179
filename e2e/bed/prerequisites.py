"""Missing prerequisites, which skip a test locally and fail it in CI."""

import os


class UnavailableError(Exception):
    """A prerequisite is unavailable. The message gives the reason and the fix."""

    def __init__(self, reason: str, remedy: str) -> None:
        super().__init__(f"{reason}: {remedy}")


def is_failure() -> bool:
    """Return whether a missing prerequisite fails the test, as it does in CI."""
    return os.environ.get("CI", "").lower() in {"true", "1"}


def report(error: UnavailableError) -> int:
    """Print a missing prerequisite and return the exit code."""
    print(f"skipped: {error}", flush=True)
    return int(is_failure())
