"""Commands do not bury their result under findings that the user cannot or need not act on."""

from pathlib import Path

import pytest
import yaml

from tests.cli.cli_runner import run

EXAMPLES = Path(__file__).parents[2] / "examples"
MINIMAL = ("-f", str(EXAMPLES / "model.yaml"), "--against", "none")


def test_the_first_preview_prints_one_notice():
    result = run("preview", *MINIMAL)
    assert len(result.err.splitlines()) == 1
    assert result.out.endswith("0 warnings\n")


def test_findings_about_defaults_remain_available():
    assert '"IC5007"' in run("check", *MINIMAL, "-o", "json").out
    assert "IC5007" in run("preview", *MINIMAL, "--show-all").err
    assert "IC5007" in run("preview", *MINIMAL, "--fail-on", "info").err


@pytest.mark.parametrize("command", ["check", "preview"])
def test_the_default_ingress_class_is_one_of_kserves_defaults(command):
    done = run(command, *MINIMAL)
    assert (done.err, "IC5007" in done.out) == ("notice: assuming KServe's defaults\n", False)


def test_a_configured_ingress_class_is_a_finding():
    setting = "inferenceservice-config.ingress.ingressDomain=example.org"
    done = run("check", *MINIMAL, "--set", setting)
    assert "info [IC5007]" in done.out
    assert "IC5007" not in done.err


@pytest.mark.parametrize(
    ("name", "provider"), [("model.yaml", "ingress"), ("knative-model.yaml", "gateway_api")]
)
def test_a_feature_that_nothing_asks_for_is_not_reported(name, provider):
    words = ("-f", EXAMPLES / name, "--against", "none", "--provider", provider, "--show-all")
    for done in (run("check", *words), run("preview", *words)):
        assert "cannot express setting" not in done.out + done.err
        assert "in-cluster host" not in done.out + done.err


def test_a_private_service_has_asked_for_its_in_cluster_host(tmp_path):
    obj = yaml.safe_load((EXAMPLES / "knative-model.yaml").read_text())
    obj["metadata"]["labels"] = {"networking.kserve.io/visibility": "cluster-local"}
    (path := tmp_path / "iris.yaml").write_text(yaml.safe_dump(obj))
    done = run("check", "-f", path, "--against", "none", "--provider", "gateway_api")
    assert "cannot express in-cluster host iris.demo.svc" in done.out


def test_explain_honors_ignore():
    command = ("explain", "http://income.demo.example.com/", "-f", str(EXAMPLES / "demo"))
    flags = ("--against", "none", "--assume", "ready", "-o", "json")
    assert "IC5002" in run(*command, *flags).out
    assert "IC5002" not in run(*command, *flags, "--ignore", "IC5002").out


KNATIVE = ("-f", EXAMPLES / "knative-model.yaml", "--against", "none")
EXPLAIN = ("explain", "http://iris.demo.example.com/")


@pytest.mark.parametrize(
    ("command", "code"),
    [
        (("check",), "IC1203"),
        (("check",), "IC5002"),
        (EXPLAIN, "IC5002"),
        (("render",), "IC1203"),
        (("describe", "iris"), "IC1203"),
        (("preview", "--setup", "ingressctl"), "IC1203"),
    ],
)
def test_an_assumption_is_printed_only_if_it_is_shown_or_fails_the_command(command, code):
    done = run(*command, *KNATIVE)
    has_workloads = "ingressctl" in command
    assert (code in done.out, done.err.count(code)) == (False, has_workloads)
    strict = run(*command, *KNATIVE, "--fail-on", "info")
    assert strict.code == 1
    assert f"info [{code}]" in strict.out + strict.err


@pytest.mark.parametrize("command", [("check",), EXPLAIN])
def test_json_lists_an_assumption_as_a_finding(command):
    assert '"IC5002"' in run(*command, *KNATIVE, "-o", "json").out


def test_the_setup_line_precedes_an_error():
    setup, error, *_ = run("describe", "isvc/absent", *KNATIVE).err.splitlines()
    assert setup.startswith("notice: assuming ")
    assert error.startswith("error: ")


@pytest.mark.parametrize("is_ignored", [False, True])
def test_up_reports_a_setting_that_has_no_effect(tmp_path, is_ignored):
    obj = yaml.safe_load((EXAMPLES / "model.yaml").read_text())
    obj["metadata"]["annotations"]["autoscaling.knative.dev/target"] = "5"
    if is_ignored:
        obj["metadata"]["annotations"]["ingressctl.dev/ignore"] = "IC1402"
    (path := tmp_path / "iris.yaml").write_text(yaml.safe_dump(obj))
    done = run("up", "-f", path, "--dump")
    assert (done.code, done.err.count("[IC1402]")) == (0, not is_ignored)
