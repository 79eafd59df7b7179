"""The example of the Python API runs, and imports only public names."""

import re
import runpy
import shlex

from e2e import terminal
from tests.cli.cli_runner import run
from tests.cli.conftest import alone  # noqa: F401
from tests.docs import public_api

PAGE = terminal.ROOT / "docs/reference/compatibility.md"
PROGRAM = terminal.read_block("Python API", "python", PAGE)


def test_the_example_traces_a_tagged_request(tmp_path, monkeypatch, capsys):
    command, output = terminal.read_block("Python API", "sh", PAGE).strip().split(" > ")
    monkeypatch.chdir(terminal.ROOT)
    (tmp_path / output).write_text(run(*shlex.split(command)[1:]).out)
    (tmp_path / "example.py").write_text(PROGRAM)
    monkeypatch.chdir(tmp_path)
    runpy.run_path("example.py")
    assert "100 %  iris-blue-predictor." in capsys.readouterr().out


def test_the_example_imports_only_public_names():
    imports = re.findall(r"from (ingressctl\S*) import (.*)", PROGRAM)
    imported = {(module, name) for module, names in imports for name in names.split(", ")}
    public = set(public_api.iter_names())
    assert imported
    assert imported - public == set()
