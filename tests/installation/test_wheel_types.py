"""A plugin's author gets types from the wheel."""

import os
import shutil
import subprocess
import sys
import zipfile
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
MISTAKE = """
from ingressctl.core.provider import Readiness

Readiness("yes")
"""


@pytest.mark.slow
def test_the_example_passes_strict_type_checks_against_the_wheel(tmp_path):
    build = (sys.executable, "-m", "hatchling", "build", "--target=wheel", "-d", tmp_path)
    subprocess.run(build, cwd=ROOT, check=True, capture_output=True)
    installed = tmp_path / "site-packages"
    with zipfile.ZipFile(next(tmp_path.glob("*.whl"))) as wheel:
        wheel.extractall(installed)
    assert (installed / "ingressctl/py.typed").exists()  # or mypy would go on to the checkout

    plugin = shutil.copytree(installed / "ingressctl/examples/my-gateway", tmp_path / "plugin")
    (plugin / "mistake.py").write_text(MISTAKE)
    done = subprocess.run(
        (sys.executable, "-m", "mypy", "--strict", "--no-error-summary", "."),
        cwd=plugin,
        env={**os.environ, "PYTHONPATH": str(installed)},
        capture_output=True,
        text=True,
        check=False,
    )
    failing = [line.partition(":")[0] for line in done.stdout.splitlines()]
    assert failing == ["mistake.py"], done.stdout + done.stderr
