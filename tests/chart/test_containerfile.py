"""Check the Containerfile without a container engine.

Its commands must match the Makefile's, and the wheel must build from the files that it copies.
"""

import json
import re
import shlex
import shutil
import subprocess
import sys
import tomllib
import zipfile
from pathlib import Path

import pytest
import yaml

from ingressctl import __version__
from tests.chart import files

TEXT = (files.ROOT / "Containerfile").read_text("utf-8")
MAKEFILE = (files.ROOT / "Makefile").read_text("utf-8")
PROJECT = tomllib.loads((files.ROOT / "pyproject.toml").read_text("utf-8"))
LINES = [line.split(" ", 1) for line in TEXT.splitlines() if line and not line.startswith("#")]
COPIED = [
    source
    for word, rest in LINES
    if word == "COPY" and "--from" not in rest
    for source in rest.split()[:-1]
]


def pip(command: str, *, of: str) -> list[str]:
    """Return the arguments of each call of a pip command in a text."""
    found = re.findall(rf"-m pip ({command} .+)", of)
    return [text.strip() for text in found]


def last(word: str) -> str:
    return [rest for name, rest in LINES if name == word][-1]


def test_packages_come_from_the_lock_as_in_the_makefile() -> None:
    (of_lock,) = [
        text for text in pip("install", of=MAKEFILE) if text.endswith("-r requirements.lock")
    ]
    first = pip("wheel", of=TEXT)[0]
    assert first == of_lock.replace("install", "wheel", 1) + " -w /wheels"


def test_the_project_is_built_as_in_the_makefile() -> None:
    (of_project,) = [text for text in pip("install", of=MAKEFILE) if text.endswith("-e .")]
    built = pip("wheel", of=TEXT)[1]
    assert built == of_project.replace("install", "wheel", 1).replace("-e .", "-w /wheels .")


def test_nothing_else_comes_from_an_index() -> None:
    installs = pip("install", of=TEXT)
    assert [shlex.split(text)[-1] for text in installs] == ["hatchling", "ingressctl[speedups]"]
    assert all("--no-index --find-links /wheels" in text for text in installs)


def test_the_package_the_workflow_and_the_image_agree_on_the_python_version() -> None:
    workflow = yaml.safe_load((files.ROOT / ".github/workflows/ci.yaml").read_text("utf-8"))
    matrix = workflow["jobs"]["verify"]["strategy"]["matrix"]
    version = (files.ROOT / ".python-version").read_text("utf-8").strip()
    assert PROJECT["project"]["requires-python"] == f">={version}"
    assert matrix["python"] == [f"{version}-bookworm"]
    assert {"test", "test-slow"} <= set(matrix["targets"])
    images = {rest.split()[0] for word, rest in LINES if word == "FROM"}
    assert images == {f"docker.io/library/python:{version}-slim"}


def test_the_chart_and_the_manual_name_the_version_of_the_program() -> None:
    chart = yaml.safe_load((files.CHART / "Chart.yaml").read_text("utf-8"))
    assert chart["version"] == chart["appVersion"] == __version__
    manual = "".join(page.read_text("utf-8") for page in files.ROOT.glob("docs/**/*.md"))
    assert set(re.findall(r"(?:/ingressctl:|image\.tag=)(\d[\d.]*)", manual)) == {__version__}


def test_the_entry_point_is_the_projects() -> None:
    (entry,) = json.loads(last("ENTRYPOINT"))
    assert entry in PROJECT["project"]["scripts"]
    deployment = (files.CHART / "templates/controller/deployment.yaml").read_text("utf-8")
    (command,) = json.loads(last("CMD"))
    assert re.findall(r"args:\n\s+- (\S+)", deployment) == [command]


def test_the_user_is_that_of_the_chart() -> None:
    helpers = (files.CHART / "templates/_helpers.tpl").read_text("utf-8")
    (number,) = re.findall(r'"runAsUser" "runAsGroup" .* (\d+) ', helpers)
    assert last("USER") == f"{number}:{number}"


@pytest.fixture(scope="module")
def wheel(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Build the wheel with the Containerfile's command, from only the files that it copies."""
    source, wheels = tmp_path_factory.mktemp("source"), tmp_path_factory.mktemp("wheels")
    for name in COPIED:
        path = files.ROOT / name
        if path.is_dir():
            shutil.copytree(path, source / name, ignore=shutil.ignore_patterns("__pycache__"))
        else:
            shutil.copy(path, source / name)
    words = shlex.split(pip("wheel", of=TEXT)[1].replace("/wheels", str(wheels)))
    subprocess.run(
        [sys.executable, "-m", "pip", *words, "--disable-pip-version-check", "--no-index"],
        cwd=source,
        check=True,
        timeout=300,
    )
    (built,) = wheels.glob("*.whl")
    return built


@pytest.mark.slow
def test_the_wheel_has_programs_templates_and_crds(wheel: Path) -> None:
    with zipfile.ZipFile(wheel) as archive:
        names = set(archive.namelist())
        (entry_points,) = [name for name in names if name.endswith("entry_points.txt")]
        scripts = archive.read(entry_points).decode()
    for script, target in PROJECT["project"]["scripts"].items():
        assert f"{script} = {target}" in scripts
    for folder in ("templates", "crds"):
        tracked = [path for path in (files.ROOT / folder).rglob("*") if path.is_file()]
        assert tracked
        assert {f"ingressctl/{path.relative_to(files.ROOT)}" for path in tracked} <= names
    modules = [*(files.ROOT / "ingressctl").rglob("*.py"), *files.ROOT.glob("ingressctl/**/*.lua")]
    assert {str(path.relative_to(files.ROOT)) for path in modules} <= names
