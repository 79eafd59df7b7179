"""Fetch third-party CRDs from Go modules instead of copying them into the repository."""

import os
from pathlib import Path

import pytest

from e2e.bed import go_modules
from e2e.bed.prerequisites import UnavailableError


def folder(module: str) -> Path:
    """Download a module and return its folder. If that fails, skip (in CI, fail)."""
    try:
        return go_modules.download(module)
    except UnavailableError as error:
        if os.environ.get("CI"):
            pytest.fail(str(error))
        pytest.skip(f"VENDOR CRDS NOT CHECKED: {error}")
