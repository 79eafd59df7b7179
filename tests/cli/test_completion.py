"""Shell completion offers commands, flags and providers, and prints no errors."""

import socket
import subprocess
import sys
from pathlib import Path

import pytest

from ingressctl.cli import main
from ingressctl.cli.commands import completion
from ingressctl.cli.parsing import name_completion
from tests.apiserver.threaded import ThreadedApiServer
from tests.cli.cli_runner import run

INPUTS = Path(__file__).parent / "inputs"
INFERENCE_KINDS = [
    "inferenceservices",
    "inferencegraphs",
    "inferencepools.inference.networking.k8s.io",
    "inferencepools.inference.networking.x-k8s.io",
]


@pytest.mark.parametrize(
    ("shell", "message"),
    [
        ("bash", "complete -o default -F _ingressctl_completion ingressctl"),
        ("zsh", "#compdef ingressctl"),
        ("fish", "complete --command ingressctl"),
    ],
)
def test_a_script_for_each_shell(shell: str, message: str) -> None:
    done = run("completion", shell)
    assert done.code == 0
    assert message in done.out
    assert "_INGRESSCTL_COMPLETE" in done.out


def test_an_unknown_shell_is_a_usage_mistake() -> None:
    assert run("completion", "tcsh").code == 2


@pytest.mark.parametrize(
    ("words", "found"),
    [
        (["pre"], ["preview"]),
        (["preview", "--assu"], ["--assume"]),
        (["render", "--provider", "gate"], ["gateway_api"]),
        (["preview", "--nonsense"], []),
        (["preview", "--against", ""], ["cluster", "none"]),
        (["preview", "--assume", "o"], ["observed"]),
        (["preview", "--compat", "k"], ["kserve"]),
        (["preview", "--write", "routes"], ["routes", "routes,workloads", "routes,rollouts"]),
        (["preview", "--beside", ""], ["kserve"]),
        (["render", "--compare", "gate"], ["gateway_api,"]),
        (["render", "--compare", "istio,gate"], ["istio,gateway_api"]),
        (["preview", "-o", "su"], ["summary"]),
        (["up", "--prov"], []),
        (["describe", "inf"], [f"{kind}/" for kind in INFERENCE_KINDS]),
        (["describe", "isvc/m"], []),
        (["describe", "nothing/m"], []),
        (["get", "rou"], ["routes", "routes.serving.knative.dev", "routes.route.openshift.io"]),
        (["get", "infe"], INFERENCE_KINDS),
    ],
)
def test_kubectl_gets_candidates(words: list[str], found: list[str]) -> None:
    got = completion.list_candidates(main.build_tree(), words)
    assert [line.split("\t")[0] for line in got] == found


def test_names_come_from_the_cluster(api: ThreadedApiServer, tmp_path: Path) -> None:
    api.manifests += [
        {
            "apiVersion": "serving.kserve.io/v1beta1",
            "kind": "InferenceService",
            "metadata": {"name": name, "namespace": space},
        }
        for name, space in (("iris", "a"), ("income", "a"), ("other", "a"), ("iron", "b"))
    ]
    config = str(api.kubeconfig(tmp_path / "config", namespace="a"))

    def found(*words: str) -> list[str]:
        return list(
            completion.list_candidates(
                main.build_tree(), [*words, "--kubeconfig", config, "isvc/i"]
            )
        )

    assert found("describe") == ["isvc/income", "isvc/iris"]
    assert found("wait", "-n", "b") == ["isvc/iron"]


def test_completion_times_out_silently(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    """The port accepts connections but never responds."""
    assert name_completion.TIMEOUT_SECONDS == 2
    monkeypatch.setattr(name_completion, "TIMEOUT_SECONDS", 0.2)
    with socket.create_server(("127.0.0.1", 0)) as listener:
        url = f"http://127.0.0.1:{listener.getsockname()[1]}"
        config = ThreadedApiServer().kubeconfig(tmp_path / "config", url=url)
        words = ["describe", "--kubeconfig", str(config), "isvc/i"]
        assert list(completion.list_candidates(main.build_tree(), words)) == []
    assert capfd.readouterr().err == ""


def test_a_shell_gets_candidates_from_the_program() -> None:
    done = subprocess.run(
        [sys.executable, "-m", "ingressctl"],
        env={
            "COMP_WORDS": "ingressctl expl",
            "COMP_CWORD": "1",
            "_INGRESSCTL_COMPLETE": "complete_bash",
            "PYTHONPATH": ":".join(sys.path),
        },
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert done.stdout.split() == ["explain"]
    assert done.stderr == ""


def test_unsupported_typer_version_is_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    """Typer's completion functions are private, so a new version may remove them."""
    monkeypatch.setitem(sys.modules, "typer._completion_shared", None)
    done = run("completion", "bash")
    assert (done.code, done.out) == (2, "")
    assert "error: completion does not support the installed typer version" in done.err
    monkeypatch.setattr(sys, "argv", ["kubectl_complete-ingressctl", "pre"])
    completion.kubectl()
    assert run("version").code == 0


def test_preview_imports_no_template_engine() -> None:
    words = ["preview", "-f", str(INPUTS / "model.yaml"), "--against", str(INPUTS / "base")]
    code = (
        "import sys\nfrom ingressctl.cli import main\n"
        f"try:\n    main.main({words!r})\nexcept SystemExit as end:\n    assert end.code == 1\n"
        "heavy = {'jinja2', 'rich', 'grpc', 'kubernetes', 'aiohttp', 'asyncio'}\n"
        "sys.exit(' '.join(sorted(heavy & set(sys.modules))) or 0)"
    )
    done = subprocess.run(
        [sys.executable, "-c", code], capture_output=True, text=True, timeout=60, check=False
    )
    assert done.returncode == 0, done.stderr


def test_help_imports_no_command() -> None:
    """Lazy imports keep `ingressctl --help` fast."""
    code = (
        "import sys\nfrom ingressctl.cli import main\n"
        "try:\n    main.main(['--help'])\nexcept SystemExit:\n    pass\n"
        "heavy = {'pydantic', 'yaml', 'jinja2', 'rich', 'grpc', 'kubernetes', 'gotpl'}\n"
        "sys.stderr.write(' '.join(sorted(heavy & set(sys.modules))))"
    )
    done = subprocess.run(
        [sys.executable, "-c", code], capture_output=True, text=True, timeout=60, check=True
    )
    assert done.stderr == ""
