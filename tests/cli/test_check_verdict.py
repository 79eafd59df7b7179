"""Without flags, `check` fails for new harm in any set-up that the cluster may have."""

import re

import pytest

from ingressctl.core import findings
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes.definition import FindingDefinition
from ingressctl.finding_codes.harm import HARMLESS_WARNINGS
from tests.cli.cli_runner import run
from tests.cli.gate_inputs import GRAPH, OPEN_ROUTE, PRIVATE, check, service

STOP = {"serving.kserve.io/stop": "true"}
PLAN = {"ingressctl.dev/rollout": '{"steps": [{"weight": 10, "pause": "1h"}, {"weight": 100}]}'}


def renamed(version, name):
    obj = service(version)
    obj["spec"]["predictor"]["name"] = name
    return obj


HARMS = {
    "unlabeled graph": ("ingressctl", [service(labels=PRIVATE)], [service(labels=PRIVATE), GRAPH]),
    "leak": ("ingressctl", [service(labels=PRIVATE)], [service(labels=PRIVATE), OPEN_ROUTE]),
    "outage": ("beside", [renamed("v1", "blue")], [renamed("v2", "green")]),
    "wrong model": ("ingressctl", [service(annotations=PLAN)], [service("v2", annotations=PLAN)]),
    "lost URL": ("ingressctl", [service()], [service(annotations=STOP)]),
}


@pytest.fixture(autouse=True)
def _in_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def check_harm(name, *flags):
    setup, old, new = HARMS[name]
    return check(old, new, "--setup", setup, "--provider", "istio", *flags)


@pytest.mark.parametrize("name", HARMS)
def test_new_harm_fails(name):
    result = check_harm(name)
    assert result.code == 1
    assert re.search(r"Failed: .*; caused by IC\d{4}", result.out)


@pytest.mark.parametrize("name", HARMS)
def test_old_harm_passes(name):
    setup, _, harmful = HARMS[name]
    result = check(harmful, [*harmful, service(name="other")], "--setup", setup, "--provider=istio")
    assert (result.code, result.out.splitlines()[-1]) == (0, "Passed: no new errors or harm")


def test_a_token_accepts_the_harm():
    words = (HARMS["leak"][1], HARMS["leak"][2], "--setup=ingressctl", "--provider=istio")
    failed = check(*words)
    token = re.search(r"--accept (\w+)", failed.out)[1]
    assert (failed.code, check(*words, "--accept", token).code) == (1, 0)


def test_a_state_without_a_change_fails_only_for_errors():
    check_harm("leak")
    words = ("check", "--against", "new.yaml", "--setup=ingressctl", "--provider=istio")
    result = run(*words)
    assert (result.code, "IC3602" in result.out) == (0, True)
    assert run(*words, "--fail-on=harm").code == 1


def test_exported_services_without_a_baseline_fail_only_for_errors():
    private, route = HARMS["leak"][2]
    exported = private | {"status": {"conditions": [{"type": "Ready", "status": "True"}]}}
    result = check(None, [exported, route], "--setup=ingressctl", "--provider=istio")
    assert (result.code, "warning [" in result.out) == (0, True)


def test_the_level_error_passes_a_harmful_warning():
    assert check_harm("lost URL", "--fail-on=error").code == 0


def test_a_harmless_warning_passes():
    new = [service(annotations={"serving.kserve.io/deploymentMode": "Standard"}), service("v2")]
    result = check([service()], new)
    assert (result.code, "warning [IC1502]" in result.out) == (0, True)


def test_a_provider_may_lose_a_timeout_but_not_a_canary():
    flags = ("--setup=ingressctl", "--provider=ingress")
    slow = check([service()], [service(timeout=10)], *flags)
    assert (slow.code, "warning [IC4001]" in slow.out) == (0, True)
    split = service()
    canary = renamed("v2", "next")["spec"]["predictor"]
    split["spec"]["canary"] = [{"trafficPercent": 20, "predictor": canary}]
    assert "provider ingress has no weights" in check([service()], [split], *flags).out


def test_an_unclassified_warning_is_harm(monkeypatch):
    monkeypatch.setitem(findings.TABLE, "IC0001", FindingDefinition("IC0001", "warning", "", ""))
    assert findings.is_harmful(Finding.of("IC0001"))
    assert not findings.is_harmful(Finding.of("IC0001").lower_if(True))


def test_only_warnings_are_listed_as_harmless():
    assert {findings.TABLE[code].level for code in HARMLESS_WARNINGS} == {"warning"}


@pytest.mark.parametrize(
    ("flags", "code"), [((), 1), (("--setup=kserve",), 1), (("--setup=ingressctl",), 0)]
)
def test_a_label_that_kserve_ignores_does_not_pass_on_a_guess(flags, code):
    result = check([service()], [service(labels=PRIVATE)], "--ignore=IC3501", *flags)
    assert result.code == code
    assert ("with --setup kserve the check fails with IC7409" in result.out) == (not flags)


def test_a_provider_does_not_say_who_runs_the_pods():
    _, old, new = HARMS["outage"]
    result = check(old, new, "--provider=istio")
    assert (result.code, "--setup beside the check fails" in result.out) == (1, True)


def test_a_configured_provider_rules_out_kserve_alone():
    provider = '--set=inferenceservice-config.ingress.provider={"Standard": "istio"}'
    result = check(
        None, [service(annotations={"ingressctl.dev/https-redirect": "false"})], provider
    )
    assert (result.code, "IC1710" in result.out) == (0, False)


def test_a_change_that_is_safe_in_every_setup_passes_on_a_guess():
    result = check([service()], [service("v2")])
    assert (result.code, "set-up" in result.err) == (0, False)
