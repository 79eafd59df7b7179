"""Locate Go modules in the module cache, from which vendor CRDs are read."""

from __future__ import annotations

import functools
import json
import subprocess
import tempfile
from pathlib import Path

from e2e.bed import go_build
from e2e.bed.prerequisites import UnavailableError

FETCH_SECONDS = 300


@functools.cache
def download(module: str) -> Path:
    """Download MODULE@VERSION if needed and return its directory. Raises UnavailableError."""
    try:
        result = subprocess.run(
            [go_build.find_go(), "mod", "download", "-json", module],
            cwd=tempfile.gettempdir(),  # outside of any module
            env=go_build.build_environment(),
            capture_output=True,
            text=True,
            timeout=FETCH_SECONDS,
            check=False,
        )
    except subprocess.TimeoutExpired:
        raise UnavailableError(
            f"downloading {module} timed out", "check the network or set GOPROXY"
        ) from None
    if result.returncode:
        output = result.stderr.strip() or result.stdout.strip()
        raise UnavailableError(
            f"cannot download {module}: {output}", "check the network or set GOPROXY"
        )
    return Path(json.loads(result.stdout)["Dir"])
