"""Fetch the container runtime and the registry from Debian.

The packages are unpacked into the cache instead of installed, so that no system service starts.
"""

import shutil
import subprocess
import tempfile
from collections.abc import Mapping
from pathlib import Path

from e2e.bed import build_cache
from e2e.bed.prerequisites import UnavailableError

PACKAGES = ("containerd", "runc", "containernetworking-plugins", "catatonit", "docker-registry")
TIMEOUT_SECONDS = 1200


def ensure_unpacked() -> Path:
    """Return the directory that contains the packages' files. Raises UnavailableError."""
    root = build_cache.get_cache_dir() / "node" / "packages"
    with build_cache.lock("packages"):
        if not root.exists():
            root.parent.mkdir(exist_ok=True)
            with tempfile.TemporaryDirectory(dir=root.parent) as name:
                folder = Path(name)
                run_tool("apt-get", "download", *PACKAGES, folder=folder)
                for archive in sorted(folder.glob("*.deb")):
                    run_tool("dpkg", "--extract", archive, folder / "root")
                (folder / "root").rename(root)
    return root


def run_tool(
    *command: str | Path, folder: Path | None = None, environment: Mapping[str, str] | None = None
) -> str:
    """Run a command of the node's set-up and return its output. Raises UnavailableError."""
    remedy = "the node needs root on Debian 12, with the packages in e2e/packages.txt"
    if shutil.which(command[0]) is None:
        raise UnavailableError(f"{command[0]} is missing", remedy)
    result = subprocess.run(
        command,
        cwd=folder,
        env=environment,
        stdin=subprocess.DEVNULL,  # it may be a script for `make node-shell`
        capture_output=True,
        text=True,
        timeout=TIMEOUT_SECONDS,
        check=False,
    )
    if result.returncode:
        reason = f"{' '.join(map(str, command))} failed: {result.stderr.strip()[-1000:]}"
        raise UnavailableError(reason, remedy)
    return result.stdout.strip()
