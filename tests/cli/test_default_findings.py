"""Commands do not bury their result under findings that the user cannot or need not act on."""

from pathlib import Path

import pytest

from tests.cli.cli_runner import run

EXAMPLES = Path(__file__).parents[2] / "examples"
NEED_A_GATEWAY = (
    "canary",
    "canary-step",
    "language-models",
    "llm-service",
    "rollout",
    "tag-routing",
)
MINIMAL = ("-f", str(EXAMPLES / "model.yaml"), "--against", "none")


def test_the_first_preview_prints_one_notice():
    result = run("preview", *MINIMAL)
    assert len(result.err.splitlines()) == 1
    assert result.out.endswith("0 warnings\n")


def test_findings_about_defaults_remain_available():
    assert "IC5007" in run("check", *MINIMAL).out
    assert "IC5007" in run("preview", *MINIMAL, "--show-all").err
    assert "IC5007" in run("preview", *MINIMAL, "--fail-on", "info").err


def test_explain_honors_ignore():
    command = ("explain", "http://income.demo.example.com/", "-f", str(EXAMPLES / "demo"))
    flags = ("--against", "none", "--assume", "ready")
    assert "IC5002" in run(*command, *flags).out
    assert "IC5002" not in run(*command, *flags, "--ignore", "IC5002").out


@pytest.mark.parametrize(
    "path", [*sorted(EXAMPLES.glob("*.yaml")), EXAMPLES / "demo"], ids=lambda path: path.name
)
def test_examples_have_no_warnings(path):
    args = ("check", "-f", path, "--against", "none", "--fail-on", "warning")
    model_host = "inferenceservice-config.ingress.modelHost=models.example.com"
    done = run(*args, "--provider", "envoy", "--set", model_host)
    assert done.code == 0, done.out
    needs_gateway = path.stem in NEED_A_GATEWAY
    assert run(*args).code == int(needs_gateway)
