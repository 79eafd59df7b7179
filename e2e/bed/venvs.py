"""Create and cache virtual environments for packages that do not belong in the project's own."""

import hashlib
import shutil
import subprocess
import sys
from pathlib import Path

from e2e.bed import build_cache, timing
from e2e.bed.prerequisites import UnavailableError

TIMEOUT_SECONDS = 900


def ensure_python(
    name: str, requirements: tuple[str, ...], *, base: Path = Path(sys.executable)
) -> Path:
    """Return the environment's interpreter, creating it if needed. Raises UnavailableError.

    `base` is the interpreter that creates the environment.
    """
    digest = hashlib.sha256(str((base.resolve(), requirements)).encode()).hexdigest()
    home = build_cache.get_cache_dir() / f"{name}-{digest[:16]}"
    stamp = home / ".installed"
    with build_cache.lock(name):
        if not stamp.exists():
            with timing.measure(f"install {name}"):
                shutil.rmtree(home, ignore_errors=True)
                _create(name, home, requirements, base)
            stamp.touch()
    return home / "bin" / "python"


def _create(name: str, home: Path, requirements: tuple[str, ...], base: Path) -> None:
    subprocess.run((base, "-m", "venv", home), check=True)
    command = [str(home / "bin" / "python"), "-m", "pip", "install", "--quiet", *requirements]
    try:
        result = subprocess.run(
            command, capture_output=True, text=True, timeout=TIMEOUT_SECONDS, check=False
        )
    except subprocess.TimeoutExpired:
        raise UnavailableError(
            f"pip did not install {name} within {TIMEOUT_SECONDS} s", "try again"
        ) from None
    if result.returncode:
        reason = f"{name} cannot be installed: {result.stderr.strip()[-300:]}"
        raise UnavailableError(reason, f"configure a pip index that has {name}")
