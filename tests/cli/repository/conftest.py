import os
import shutil
import subprocess
from pathlib import Path

import pytest

from e2e.bed import prerequisites
from tests import tiers


@pytest.fixture(autouse=True)
def repository(alone, tmp_path, monkeypatch):
    """Run each test in an empty Git repository."""
    (tmp_path / "repo").mkdir()
    monkeypatch.chdir(tmp_path / "repo")
    subprocess.run(["git", "init", "-q"], check=True)


@pytest.fixture(params=tiers.sample(["kustomize", "kubectl"]))
def builder(request, monkeypatch):
    """Run a test once with each program that can build a kustomization."""
    which = shutil.which
    if not which(request.param):
        report = pytest.fail if prerequisites.is_failure() else pytest.skip
        report(f"{request.param} is missing; make test installs it with micromamba")
    hidden = {"kustomize", "kubectl"} - {request.param}
    monkeypatch.setattr(shutil, "which", lambda name: None if name in hidden else which(name))


@pytest.fixture
def helm():
    """Require Helm, of any version."""
    if not shutil.which("helm"):
        report = pytest.fail if prerequisites.is_failure() else pytest.skip
        report("helm is missing; make test installs it with micromamba")


@pytest.fixture(params=tiers.sample(["default", "helm3"]))
def each_helm(request, monkeypatch, helm):
    """Run a test with the Helm on the PATH, and with the Helm 3 that make test installs."""
    if request.param == "helm3":
        directory = next(Path(shutil.which("helm")).parent.glob("../../helm-3*/bin"), None)
        if directory is None:
            pytest.skip("Helm 3 is not beside this Helm; make test installs both")
        monkeypatch.setenv("PATH", f"{directory}:{os.environ['PATH']}")
