"""Output on a terminal fits its width, and findings name a URL and a place that users know."""

import io
import re
import shutil

import pytest

from tests.cli.cli_runner import run
from tests.cli.manifests import service, write

KSERVE = ("--setup", "kserve")
OTHER_KINDS = [
    {"apiVersion": "example.com/v1", "kind": kind, "metadata": {"name": "a"}}
    for kind in ("Dashboard", "Alert")
]


@pytest.fixture
def terminal(monkeypatch):
    class Terminal(io.StringIO):
        def isatty(self):
            return True

    return lambda: monkeypatch.setattr(io, "StringIO", Terminal)


def build_exposed(name="iris"):
    obj = service(name, mode="Knative")
    obj["metadata"]["labels"] = {"networking.kserve.io/visibility": "cluster-local"}
    return obj


@pytest.mark.parametrize(
    "command", [("check",), ("explain", "http://iris.lab.example.com/v1/models/iris:predict")]
)
@pytest.mark.parametrize("color", ["never", "always"])
def test_a_terminal_gets_the_same_words_within_its_width(tmp_path, terminal, command, color):
    file = write(tmp_path / "a.yaml", build_exposed())
    args = (*command, "-f", file, "--against", "none", *KSERVE, "--color", color)
    piped = run(*args)
    terminal()
    shown = run(*args)
    lines = re.sub(r"\x1b\[\d+m", "", shown.out + shown.err).splitlines()
    assert [line for line in lines if len(line) > 80 and len(line.split()) > 1] == []
    assert shown.out != piped.out
    assert shown.out.split() == piped.out.split()


def test_the_notices_of_check_take_three_lines_unless_all_are_asked_for(tmp_path, terminal):
    file = write(tmp_path / "a.yaml", build_exposed(), *OTHER_KINDS)
    args = ("check", "-f", file, "--against", "none", *KSERVE, "--color", "never")
    terminal()
    notices = run(*args).err
    assert len(notices.splitlines()) <= 3
    assert " ".join(notices.split()).endswith("and KServe's defaults (see --show-all)")
    everything = run(*args, "--show-all")
    assert "Dashboard" in everything.err
    assert "IC5002" in everything.out


@pytest.mark.parametrize(
    ("mode", "url"),
    [("Knative", "http://iris.lab.example.com"), ("Standard", "http://iris-lab.example.com")],
)
def test_a_lost_service_is_named_by_its_own_url(tmp_path, mode, url):
    old = service(mode=mode)
    old["spec"]["explainer"] = {"containers": [{"name": "kserve-container", "image": "e:1"}]}
    base, file = write(tmp_path / "old.yaml", old), write(tmp_path / "new.yaml", service("oak"))
    result = run("check", "-f", file, "--against", base, "--prune", *KSERVE)
    assert re.search(rf"IC3501\] \([^)]*\) {url}[ /]", result.out)


def test_a_service_that_stays_public_is_named_by_its_own_url(tmp_path):
    file = write(tmp_path / "a.yaml", build_exposed())
    result = run("check", "-f", file, "--against", "none", *KSERVE)
    assert "public at http://iris.lab.example.com/, http://iris-predictor" in result.out


@pytest.mark.skipif(not shutil.which("kustomize"), reason="needs kustomize")
@pytest.mark.parametrize(
    ("resources", "place"),
    [("[../base]", r"base/a\.yaml:\d+"), ("[../base, ../twin]", r"prod/kustomization\.yaml")],
)
def test_a_finding_of_a_kustomization_names_a_file(tmp_path, monkeypatch, resources, place):
    monkeypatch.chdir(tmp_path)
    for name in ("base", "twin", "prod"):
        (tmp_path / name).mkdir()
    for name in ("base", "twin"):
        write(tmp_path / name / "a.yaml", service("ir"), build_exposed())
        text = f"resources: [a.yaml]\nnamespace: {name}"
        (tmp_path / name / "kustomization.yaml").write_text(text)
    (tmp_path / "prod/kustomization.yaml").write_text(f"resources: {resources}\nnamePrefix: p-")
    out = run("check", "-k", "prod", "--against", "none", *KSERVE).out
    found = re.search(rf"IC1111\] \(InferenceService base/p-iris ({place})\)", out)
    file, _, line = found[1].partition(":")
    assert not line or "visibility" in (tmp_path / file).read_text().splitlines()[int(line) - 1]
