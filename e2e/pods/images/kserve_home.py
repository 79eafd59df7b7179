"""A virtual environment with KServe's packages and scikit-learn, created on first use.

It is separate because kserve needs a different protobuf version than this project. It is kept in
the e2e cache directory, under a digest of its requirements.
"""

from __future__ import annotations

import hashlib
import shutil
import subprocess
import sys
import venv
from pathlib import Path

from e2e.bed import go_build, prerequisites, timing
from e2e.bed.prerequisites import UnavailableError

# Version 37 of the Kubernetes client checks its arguments, and refuses what KServeClient passes.
REQUIREMENTS = ("kserve==0.21.0", "kserve-storage==0.21.0", "kubernetes<37", "scikit-learn>=1.5,<2")
TIMEOUT_SECONDS = 900


def ensure_python() -> Path:
    """Return the environment's interpreter, creating it if needed. Raises UnavailableError."""
    digest = hashlib.sha256(str((sys.version_info[:2], REQUIREMENTS)).encode()).hexdigest()
    home = go_build.get_cache_dir() / f"kserve-{digest[:16]}"
    stamp = home / ".installed"
    with go_build.lock("kserve"):
        if not stamp.exists():
            with timing.measure("install kserve"):
                shutil.rmtree(home, ignore_errors=True)
                _create_venv(home)
            stamp.touch()
    return home / "bin" / "python"


def _create_venv(home: Path) -> None:
    venv.create(home, with_pip=True)
    command = [str(home / "bin" / "python"), "-m", "pip", "install", "--quiet", *REQUIREMENTS]
    try:
        result = subprocess.run(
            command, capture_output=True, text=True, timeout=TIMEOUT_SECONDS, check=False
        )
    except subprocess.TimeoutExpired:
        raise UnavailableError(
            f"pip did not install kserve within {TIMEOUT_SECONDS} s", "try again"
        ) from None
    if result.returncode:
        reason = f"kserve cannot be installed: {result.stderr.strip()[-300:]}"
        raise UnavailableError(reason, "configure a pip index that has kserve")


def main() -> int:
    """Create the environment before the network is isolated, and return the exit code."""
    try:
        print(ensure_python())
    except UnavailableError as error:
        return prerequisites.report(error)
    return 0


if __name__ == "__main__":
    sys.exit(main())
