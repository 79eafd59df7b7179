"""Locate the files that a wheel has inside the package, and a checkout beside it."""

from pathlib import Path

_PACKAGE = Path(__file__).resolve().parents[1]


def find_root() -> Path:
    """Return the folder that has `docs` and `examples`."""
    return _PACKAGE if (_PACKAGE / "docs").is_dir() else _PACKAGE.parent
