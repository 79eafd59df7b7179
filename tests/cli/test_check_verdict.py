"""Without flags, `check` fails for new harm in any set-up that the cluster may have."""

import json
import re
from pathlib import Path

import pytest
import yaml

from ingressctl.core import findings
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes.definition import FindingDefinition
from ingressctl.finding_codes.harm import HARMLESS_WARNINGS
from tests.cli.cli_runner import run
from tests.cli.gate_inputs import GRAPH, OPEN_ROUTE, PRIVATE, check, service
from tests.simulator.manifests import PREREQUISITES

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


def add_canaries(obj, *shares):
    obj["spec"]["canary"] = [
        {"trafficPercent": share, "predictor": renamed("v2", f"c{index}")["spec"]["predictor"]}
        for index, share in enumerate(shares)
    ]
    for canary in obj["spec"]["canary"]:
        canary["predictor"]["model"]["name"] = ""
    return obj


REFUSED = {
    "shares above 100%": (add_canaries(service(), 60, 60), "IC1302"),
    "an unserved version": (service() | {"apiVersion": "serving.kserve.io/v1"}, "IC1122"),
    "an invalid route": (OPEN_ROUTE | {"spec": OPEN_ROUTE["spec"] | {"http": [{}]}}, "IC3328"),
}


@pytest.mark.parametrize("setup", ["kserve", "rollouts", "beside", "ingressctl"])
@pytest.mark.parametrize("name", REFUSED)
def test_a_refused_change_gets_no_token(name, setup):
    obj, code = REFUSED[name]
    result = check([service(name="other")], [service(name="other"), obj], "--setup", setup)
    assert (result.code, f"error [{code}]" in result.out) == (1, True)
    assert "--accept" not in result.out


@pytest.mark.parametrize(("setup", "has_token"), [("kserve", True), ("rollouts", False)])
def test_an_invalid_plan_gets_a_token_only_where_no_webhook_reads_it(setup, has_token):
    planned = service(annotations={"ingressctl.dev/rollout": "steps: [banana"})
    result = check([service()], [planned], "--setup", setup, "--fail-on=info")
    assert (result.code, "--accept" in result.out) == (1, has_token)


def check_first_canary(*flags, command="check"):
    """Add a canary in files that lack KServe's settings."""
    others = [obj for obj in PREREQUISITES if obj["kind"] != "ConfigMap"]
    for name, obj in (("old.yaml", service()), ("new.yaml", add_canaries(service(), 30))):
        Path(name).write_text(yaml.safe_dump_all(json.loads(json.dumps([*others, obj]))))
    return run(command, "-f", "new.yaml", "--against", "old.yaml", *flags)


@pytest.mark.parametrize("setup", ["kserve", "rollouts", "beside", "ingressctl"])
def test_an_assumed_provider_fails_no_canary(setup):
    result = check_first_canary("--setup", setup)
    assert (result.code, "info [IC4001]" in result.out) == (0, True), result.out
    assert "provider ingress (assumed)" in result.out
    assert "to settle it, add its ConfigMap kserve/inferenceservice-config" in result.out


def test_a_preview_names_the_assumed_provider():
    result = check_first_canary("--setup=kserve", command="preview")
    assert "no traffic with provider ingress (assumed)" in result.out


def test_a_stated_provider_fails_a_canary():
    setting = "inferenceservice-config.ingress.enableGatewayApi=false"
    result = check_first_canary("--setup=kserve", "--set", setting)
    assert (result.code, "warning [IC4001]" in result.out) == (1, True), result.out
