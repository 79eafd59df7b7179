"""Rules for the layout of the source and the tests."""

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[1]
# Also matches the programs that tests keep in strings.
IMPORT = re.compile(r"(?m)^ *(?:from|import) (?:tests|e2e)\b(?:[^\n(#]*\([^)]*\)|[^\n#]*)")


def test_no_module_imports_from_a_test_module():
    """Shared helpers belong in a module of their own, so that any test can be moved or deleted."""
    found = [
        f"{path.relative_to(ROOT)}: {statement}"
        for folder in ("tests", "e2e", "benchmarks", "tools")
        for path in (ROOT / folder).rglob("*.py")
        for statement in IMPORT.findall(path.read_text())
        if re.search(r"\btest_", statement)
    ]
    assert found == []


def test_each_folder_of_unit_tests_is_named_after_a_package():
    unit = ROOT / "tests" / "unit"
    folders = {path.parent.relative_to(unit) for path in unit.rglob("test_*.py")}
    assert [folder for folder in folders if not (ROOT / "ingressctl" / folder).is_dir()] == []


def test_tracing_and_comparing_create_findings_only_in_their_checks_packages():
    found = [
        str(path.relative_to(ROOT))
        for package in ("explain", "traffic")
        for path in (ROOT / "ingressctl" / "plan" / package).glob("*.py")
        if "Finding.of(" in path.read_text()
    ]
    assert found == []


def test_each_e2e_test_module_has_a_topic_and_a_unique_name():
    """The folder decides in which group a module runs, and the name where its logs are kept."""
    modules = list((ROOT / "e2e").rglob("test_*.py"))
    assert [path for path in modules if path.parents[1] != ROOT / "e2e" / "tests"] == []
    assert len({path.name for path in modules}) == len(modules)


def list_modules_with(pattern):
    product = ROOT / "ingressctl"
    found = (path for path in product.rglob("*.py") if re.search(pattern, path.read_text()))
    return {path.relative_to(product).as_posix() for path in found}


@pytest.mark.parametrize(
    ("pattern", "module"),
    [
        ('"deploymentMode"', "api/kserve/modes.py"),
        (r'"Serverless"|NEW_BY_OLD\.get', "api/kserve/modes.py"),
        ('"serving.kserve.io/deploymentMode"', "api/kserve/inferenceservices.py"),
        (r"STOP_ANNOTATION.*\.lower\(\)", "api/kserve/inferenceservices.py"),
        (r'host\.partition\("\."\)\[0\]|endswith\(f"\.svc\.\{[a-z]', "api/service_hosts.py"),
    ],
)
def test_only_one_module_reads_a_raw_key_or_a_service_host(pattern, module):
    """A second reader would sooner or later disagree with the first."""
    assert list_modules_with(pattern) == {module}


def test_no_other_module_splits_a_host_into_a_name_and_a_namespace():
    pattern = r'\bname, (\w+, )?(namespace|domain|rest|scope)\b.* = .*(partition|split)\("\."\)'
    assert list_modules_with(pattern) == {"api/service_hosts.py"}


def test_only_the_tables_of_keys_spell_out_the_stop_annotation():
    tables = {"api/annotations/upstream_keys.py", "api/kserve/inferenceservices.py"}
    assert list_modules_with('"serving.kserve.io/stop"') == tables
