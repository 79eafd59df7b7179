"""The code blocks that the e2e tests execute can be found, without starting a cluster."""

import ast
import importlib
from functools import partial

import pytest

from e2e import terminal


def list_calls():
    """Yield each e2e call that reads a block by a literal heading."""
    for file in sorted(terminal.ROOT.glob("e2e/tests/*/test_*.py")):
        source = file.read_text("utf-8")
        if "terminal.read_" not in source:
            continue
        module = f"e2e.tests.{file.parent.name}.{file.stem}"
        readers = {"terminal.read_block", "terminal.read_commands"}
        if "terminal.read_helm_install(heading)" in source:
            readers.add("install")  # a fixture that passes its first argument on
        for node in ast.walk(ast.parse(source)):
            name = ast.unparse(node.func) if isinstance(node, ast.Call) else None
            if name in readers and node.args and isinstance(node.args[0], ast.Constant):
                yield pytest.param(module, name, node.args, id=f"{file.stem}-{node.args[0].value}")


def evaluate_in(module, node):
    if isinstance(node, ast.Constant):
        return node.value
    holder = importlib.import_module(module) if isinstance(node, ast.Name) else terminal
    return getattr(holder, ast.unparse(node).removeprefix("terminal."))


@pytest.mark.parametrize(("module", "reader", "arguments"), list(list_calls()))
def test_the_block_exists(module, reader, arguments):
    evaluate = partial(evaluate_in, module)
    if reader == "terminal.read_block":
        assert terminal.read_block(*map(evaluate, arguments)).strip()
    elif reader == "terminal.read_commands":
        assert terminal.read_commands(*map(evaluate, arguments))[0]
    else:
        assert "standalone" not in terminal.read_helm_install(evaluate(arguments[0]))


def test_a_setup_has_complete_install_commands():
    script, _ = terminal.read_commands("Install", terminal.SCALE_TO_ZERO)
    crds, knative_crds, install, wait = script.splitlines()
    assert crds.endswith("-f crds/")
    assert knative_crds.endswith("-f crds/knative/")
    assert install.count(" -f ") == 1
    assert " -f templates/chart/values/scale-to-zero.yaml " in install
    assert " --set image.repository=" in install
    assert " wait deployment " in wait
    assert "crds/knative/" not in terminal.read_commands("On Istio")[0]


def test_a_block_of_a_later_section_is_not_used(tmp_path):
    page = tmp_path / "page.md"
    page.write_text("## First\n\nText.\n\n## Second\n\n```console\n$ true\n```\n")
    with pytest.raises(LookupError, match="First"):
        terminal.read_block("First", page=page)


def test_the_migration_guide_has_the_install_command_that_the_chart_test_runs():
    assert "$ helm install " in (terminal.ROOT / "docs/install/from-kserve.md").read_text("utf-8")
