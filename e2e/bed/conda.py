"""Install and cache the test cluster's programs that come from conda-forge."""

import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

from e2e.bed import build_cache, timing
from e2e.bed.components import SELECTED
from e2e.bed.prerequisites import UnavailableError

INSTALL_SECONDS = 600


@dataclass(frozen=True, slots=True)
class Package:
    """A conda-forge package. Most contain a program of the same name."""

    name: str
    version: str


COREDNS = Package("coredns", SELECTED["coredns"].version)
TRAEFIK = Package("traefik", SELECTED["traefik"].version)

ALL = (COREDNS, TRAEFIK)


def get_prefix(package: Package) -> Path:
    """Return the directory in which a package is installed."""
    return build_cache.get_cache_dir() / f"{package.name}-{package.version}"


def ensure_program(package: Package) -> Path:
    """Return the program's path, installing it if needed. Raises UnavailableError."""
    prefix = get_prefix(package)
    stamp = prefix / ".installed"
    if not stamp.exists():
        with build_cache.lock(package.name):
            if not stamp.exists():
                with timing.measure(f"install {package.name}"):
                    _install(package, prefix)
                stamp.touch()
    return prefix / "bin" / package.name


def _install(package: Package, prefix: Path) -> None:
    micromamba = shutil.which("micromamba")
    if micromamba is None:
        raise UnavailableError("micromamba is missing", f"install it to get {package.name}")
    shutil.rmtree(prefix, ignore_errors=True)
    spec = f"{package.name}={package.version}"
    command = [micromamba, "create", "-qy", "-p", str(prefix), "-c", "conda-forge", spec]
    try:
        subprocess.run(command, capture_output=True, text=True, timeout=INSTALL_SECONDS, check=True)
    except subprocess.TimeoutExpired:
        raise UnavailableError(f"installing {spec} timed out", "check the network") from None
    except subprocess.CalledProcessError as error:
        reason = f"{spec} cannot be installed: {error.stderr.strip()[-300:]}"
        raise UnavailableError(reason, "check that conda-forge is reachable") from None
