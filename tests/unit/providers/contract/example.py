"""Load the example plugin, as it is or with a mistake."""

import importlib
import shutil
import sys
from pathlib import Path
from unittest import mock

FOLDER = Path(__file__).parents[4] / "examples/my-gateway"


def copy(target, old="", new=""):
    """Copy the package into a folder, with its one occurrence of `old` replaced."""
    ignore = shutil.ignore_patterns("__pycache__")
    package = shutil.copytree(FOLDER / "my_gateway", target / "my_gateway", ignore=ignore)
    if old:
        [path] = (path for path in package.iterdir() for _ in range(path.read_text().count(old)))
        path.write_text(path.read_text().replace(old, new))


def unload():
    for name in [name for name in sys.modules if name.partition(".")[0] == "my_gateway"]:
        del sys.modules[name]


def load(folder=FOLDER):
    try:
        with mock.patch.object(sys, "path", [str(folder), *sys.path]):
            return importlib.import_module("my_gateway").provider
    finally:
        unload()
