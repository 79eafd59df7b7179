"""`ingressctl example`, and the project file that keeps its commands away from any cluster."""

import re
import shlex
import shutil
import subprocess
from pathlib import Path

import pytest

from tests.cli.cli_runner import run
from tests.cli.repository.files import commit

EXAMPLES = Path(__file__).parents[2] / "examples"
MISTAKES = {"wrong-label.yaml": "IC1111"}
MANIFESTS = sorted(
    str(path.relative_to(EXAMPLES))
    for path in EXAMPLES.rglob("[!.]*.yaml")
    if path.parent.name != "standard" and "my-gateway" not in path.parts
)
STANDALONE = [name for name in MANIFESTS if Path(name).parent.name not in ("demo", "deployed")]
NEED_A_GATEWAY = (
    "canary",
    "canary-step",
    "language-models",
    "llm-service",
    "rollout",
    "tag-routing",
    "tag-transformer",
)
SPLIT = "100% -> 90%"
EXAMPLE_PATH = re.compile(r"(?<![\w-])examples/[\w./-]*\w")


@pytest.fixture
def example(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    assert run("example").code == 0
    return tmp_path


def git(*words):
    subprocess.run(["git", *words], check=True, capture_output=True)


def test_the_next_step_runs_as_printed(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    _, _, folder, _, _, *words = shlex.split(run("example", "my models").err)
    monkeypatch.chdir(folder)
    assert SPLIT in run(*words).out


@pytest.mark.parametrize("name", ["canary.yaml", "notes.txt", ".ingressctl.yaml"])
def test_a_folder_with_files_is_left_alone(tmp_path, name):
    (tmp_path / name).write_text("mine")
    done = run("example", tmp_path)
    assert (done.code, f"it has {name}" in done.err) == (2, True)
    assert [(path.name, path.read_text()) for path in tmp_path.iterdir()] == [(name, "mine")]


def test_a_file_is_not_a_folder(tmp_path):
    (tmp_path / "file").touch()
    done = run("example", tmp_path / "file")
    assert (done.code, "cannot be written" in done.err) == (2, True)


def test_a_virtual_environment_may_be_in_the_folder(tmp_path):
    (tmp_path / "venv").mkdir()
    (tmp_path / "venv/pyvenv.cfg").touch()
    assert run("example", tmp_path).code == 0


@pytest.mark.parametrize("inputs", [(), ("-f", "canary.yaml"), ("-f", ".")])
def test_the_example_reads_a_cluster_only_if_a_flag_asks(api, example, inputs):
    variables = {"KUBECONFIG": str(api.kubeconfig(example / "kubeconfig"))}
    done = run("preview", *inputs, variables=variables)
    assert (SPLIT in done.out, done.err) == (True, "")
    flags = ("-f", "canary.yaml", "--against", "cluster", "--no-server-dry-run")
    assert "+ created InferenceService" in run("preview", *flags, variables=variables).out


def test_the_baseline_does_not_apply_to_a_subfolder(example, monkeypatch):
    git("init", "-q")
    assert run("example", "tutorial", "--tutorial").code == 0
    monkeypatch.chdir("tutorial")
    assert "no input specified" in run("wait", "isvc/iris").err
    assert "an empty cluster" in run("preview", "-f", "iris-canary.yaml").err


def test_a_branch_cannot_choose_its_own_baseline(example):
    settings = example / ".ingressctl.yaml"
    settings.write_text("controller: {setup: routes, provider: istio}\n")
    shutil.rmtree("deployed")
    git("init", "-q", "-b", "main")
    commit()
    git("switch", "-c", "edit")
    settings.write_text(f"{settings.read_text()}against: canary.yaml\n")
    manifest = example / "canary.yaml"
    manifest.write_text(manifest.read_text().replace("name: iris", "name: other"))
    commit()
    done = run("check")
    assert (done.code, "IC3501" in done.out) == (1, True)


def test_a_committed_example_keeps_its_baseline(example):
    git("init", "-q", "-b", "main")
    commit()
    assert SPLIT in run("preview").out


@pytest.mark.parametrize(
    ("value", "message"), [("missing", "does not exist"), ("../other", "outside the repository")]
)
def test_an_invalid_baseline_is_an_error(example, value, message):
    (example / ".ingressctl.yaml").write_text(f"against: {value}\n")
    done = run("check")
    assert (done.code, message in done.err, "against" in done.err) == (2, True, True)


def test_set_edits_the_example_and_warns_of_nothing(example):
    done = run("canary", "iris", "set", "50")
    assert done.err == "notice: edited canary.yaml; traffic changes once you apply it\n"
    assert "100% -> 50%" in run("preview").out


@pytest.fixture(scope="module")
def copy(tmp_path_factory):
    """In a checkout, a project file's baseline would depend on the branch."""
    return shutil.copytree(EXAMPLES, tmp_path_factory.mktemp("copy") / "examples")


@pytest.mark.parametrize("name", [*MANIFESTS, "demo"])
def test_each_example_passes_check_or_is_a_mistake(copy, monkeypatch, name):
    monkeypatch.chdir(copy)
    if code := MISTAKES.get(name):
        done = run("check", "-f", copy / name, "--setup", "kserve")
        assert (done.code, code in done.out) == (1, True)
    else:
        done = run("check", "-f", copy / name, "--fail-on", "warning")
        assert done.code == 0, done.out


@pytest.mark.parametrize("name", [*(name for name in STANDALONE if name not in MISTAKES), "demo"])
def test_only_the_examples_that_need_a_gateway_fail_on_the_default_ingress(tmp_path, name):
    without_settings = shutil.ignore_patterns(".ingressctl.yaml")
    path = shutil.copytree(EXAMPLES, tmp_path / "examples", ignore=without_settings) / name
    flags = ("--against", "none", "--fail-on", "warning", "--setup", "routes")
    if name != "demo":  # it has its own ConfigMap
        flags += ("--set", "inferenceservice-config.ingress.enableGatewayApi=false")
    done = run("check", "-f", path, *flags)
    assert done.code == int(Path(name).stem in NEED_A_GATEWAY), done.out


@pytest.mark.parametrize("name", ["iris.yaml", "iris-canary.yaml"])
def test_the_tutorial_for_standard_mode_passes_check_with_its_runtime(tmp_path, name):
    assert run("example", tmp_path, "--tutorial", "--standard").code == 0
    files = ("-f", tmp_path / "setup.yaml", "-f", tmp_path / name, "--against", "none")
    setting = "inferenceservice-config.ingress.enableGatewayApi=true"
    done = run("check", *files, "--setup", "kserve", "--set", setting, "--fail-on", "warning")
    assert done.code == 0, done.out


def test_no_two_examples_share_a_name():
    names = [Path(name).name for name in MANIFESTS]
    assert sorted(names) == sorted(set(names))


def test_compare_names_a_missing_file_as_such(example):
    done = run("canary", "iris", "compare", "-d", "@absent.jsonl")
    assert (done.code, "check the path" in done.err) == (2, True)


def test_the_guides_get_every_file_that_the_manual_names(example):
    assert run("example", "examples", "--guides").code == 0
    pages = (EXAMPLES.parent / "docs").rglob("*.md")
    named = {name for page in pages for name in EXAMPLE_PATH.findall(page.read_text("utf-8"))}
    assert "examples/wrong-label.yaml" in named
    assert [name for name in named if not Path(name).exists()] == []
    flags = ("-f", "examples/wrong-label.yaml", "--against", "none", "--setup", "kserve")
    assert "IC7409" in run("check", *flags).out


def test_the_guides_and_the_tutorial_need_separate_folders(tmp_path):
    done = run("example", tmp_path, "--guides", "--tutorial")
    assert (done.code, list(tmp_path.iterdir())) == (2, [])
