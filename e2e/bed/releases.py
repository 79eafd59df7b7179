"""Extract released commits, to run them beside the working tree."""

import compileall
import subprocess
import tempfile
import tomllib
from pathlib import Path

from e2e.bed import build_cache
from e2e.bed.prerequisites import UnavailableError

ROOT = Path(__file__).resolve().parents[2]
FIRST, PREVIOUS = "5e5c837", "1b727284"
LATEST = "fed44a662"
BENCHMARKED, BENCHMARKED_VERSION = "fed44a662", "0.14.0"
LAST_WITHOUT_ALIASES = "8b48abf0"
LAST_WITH_CHART_CERTIFICATE = WITH_KEYS = "5ccb62f7"
LAST_WITHOUT_SIZES = "ab801b4d"
LAST_WITH_INHERITED_NAMES = "fed44a662"
IMAGE_FLAGS = "--set image.repository=registry.example.com/ingressctl --set image.tag=released"
"""The Helm flags with which a test cluster runs its module's `RELEASE`."""


def ensure_checkout(commit: str) -> Path:
    """Return a directory with a commit's files. Raises UnavailableError.

    ``python -m ingressctl`` runs that release when started in the directory, or with it as
    PYTHONPATH.
    """
    folder = build_cache.get_cache_dir() / "releases" / commit
    with build_cache.lock("released"):
        if not folder.exists():
            folder.parent.mkdir(exist_ok=True)
            with tempfile.TemporaryDirectory(dir=folder.parent) as name:
                _extract(commit, Path(name) / commit).replace(folder)
    return folder


def compile_package(folder: Path) -> None:
    """Precompile as pip does; otherwise each start recompiles if bytecode cannot be written."""
    compileall.compile_dir(folder / "ingressctl", quiet=1)


def _extract(commit: str, folder: Path) -> Path:
    archive = subprocess.run(("git", "archive", commit), cwd=ROOT, capture_output=True, check=False)
    if archive.returncode:
        raise UnavailableError(f"commit {commit} is missing", "run git fetch --unshallow")
    folder.mkdir()
    subprocess.run(("tar", "-x"), cwd=folder, input=archive.stdout, check=True)
    _write_metadata(folder)
    return folder


def _write_metadata(folder: Path) -> None:
    """Declare the release's own providers, whose modules may have moved since."""
    project = tomllib.loads((folder / "pyproject.toml").read_text())["project"]
    providers = project["entry-points"]["ingressctl.providers"]
    metadata = folder / "ingressctl-0.1.0.dist-info"
    metadata.mkdir()
    (metadata / "METADATA").write_text("Metadata-Version: 2.1\nName: ingressctl\nVersion: 0.1.0\n")
    lines = (f"{name} = {target}" for name, target in providers.items())
    (metadata / "entry_points.txt").write_text("\n".join(["[ingressctl.providers]", *lines]))
