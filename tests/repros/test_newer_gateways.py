"""Vary the repros about features of recent gateways, and let a supplied CRD decide."""

import json

import pytest

from tests.repros.commands import run

PREDICT = "explain -X POST http://iris-demo.example.com/v1/models/iris:predict"
REQUIRED = "presence: REQUIRED"


def build_crd(group, kind, spec):
    schema = {"openAPIV3Schema": {"properties": {"spec": {"properties": spec}}}}
    crd = {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": f"{kind}.{group}"},
        "spec": {"versions": [{"name": "v1", "schema": schema}]},
    }
    return json.dumps(crd)


def check(repro, edits, crd=""):
    first = "apiVersion: serving.kserve.io/v1beta1"
    edits = {**edits, first: f"{crd}\n---\n{first}"} if crd else edits
    result = run(repro, edits, "check --setup ingressctl")
    return result.out + result.err


@pytest.mark.parametrize(
    ("rule", "request_suffix", "is_refused"),
    [
        ("presence: OPTIONAL", "", False),
        (REQUIRED, "", True),
        (REQUIRED, " -H Authorization:token", False),
        (REQUIRED, "?access_token=token", False),
        (f"{REQUIRED}\n    fromHeaders: [{{name: X-Scope}}]", " -H Authorization:token", True),
        (f"{REQUIRED}\n    fromHeaders: [{{name: X-Scope}}]", " -H x-scope:token", False),
    ],
)
def test_a_required_token_is_sought_where_its_rule_says(rule, request_suffix, is_refused):
    result = run(
        "required-token", {REQUIRED: rule}, f"{PREDICT}{request_suffix} --setup ingressctl"
    )
    assert ("IC3309" in result.out + result.err) == is_refused


def test_a_policy_of_another_route_is_not_mentioned():
    edits = {"kind: HTTPRoute, name: iris": "kind: HTTPRoute, name: other"}
    result = run("policy-of-a-route", edits, f"{PREDICT} --setup ingressctl")
    assert "demo/closed" not in result.out + result.err


def test_a_policy_of_a_route_can_only_allow_or_deny():
    assert "IC3328" in check("policy-of-a-route", {"action: DENY": "action: AUDIT"})


@pytest.mark.parametrize(("attempts", "code"), [(-1, "IC3328"), (3, "IC3311")])
def test_other_numbers_of_attempts(attempts, code):
    edits = {"attempts: 0": f"attempts: {attempts}"}
    result = run(
        "retry-attempts-zero",
        edits,
        "explain -X POST http://scoring.example.com/v1/models/iris:predict --setup ingressctl",
    )
    assert code in result.out + result.err


def test_zero_attempts_turn_off_istios_retries():
    result = run(
        "retry-attempts-zero",
        {},
        "explain -X POST http://scoring.example.com/v1/models/iris:predict --setup ingressctl",
    )
    assert "iris-predictor" in result.out
    assert "IC3311" not in result.out + result.err


def test_a_field_of_the_supplied_crd_is_no_misspelling():
    edits = {"caCertCredentialName": "credentialNames"}
    tls = {"properties": {"credentialNames": {"type": "string"}}}
    spec = {"trafficPolicy": {"properties": {"tls": tls}}}
    assert "IC1120" in check("ca-credential-name", edits)
    output = check(
        "ca-credential-name", edits, build_crd("networking.istio.io", "destinationrules", spec)
    )
    assert "IC1120" not in output


def test_a_value_of_the_supplied_crd_is_valid():
    edits = {REQUIRED: "presence: PREFERRED"}
    spec = {"jwtRules": {"items": {"properties": {"presence": {"enum": ["PREFERRED"]}}}}}
    assert "IC3328" in check("required-token", edits)
    crd = build_crd("security.istio.io", "requestauthentications", spec)
    assert "IC3328" not in check("required-token", edits, crd)


@pytest.mark.parametrize("validations", [[], [{"message": "Rule name must be unique"}]])
def test_the_supplied_crd_decides_whether_rule_names_may_repeat(validations):
    rule = {"properties": {"name": {"type": "string"}}}
    spec = {"rules": {"items": rule, "x-kubernetes-validations": validations}}
    crd = build_crd("gateway.networking.k8s.io", "httproutes", spec)
    assert ("IC3328" in check("duplicate-rule-name", {}, crd)) == bool(validations)
