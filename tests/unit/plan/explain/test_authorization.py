"""Evaluation of Istio's AuthorizationPolicies along a request's path."""

from typing import Any

import pytest

from ingressctl.api.refs import Raw
from ingressctl.core import findings as table
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.table import Request
from ingressctl.plan.explain.checks import authorization

ENTRY = "kubeflow/kubeflow-gateway"
GATEWAY = {
    "apiVersion": "networking.istio.io/v1",
    "kind": "Gateway",
    "metadata": {"name": "kubeflow-gateway", "namespace": "kubeflow"},
    "spec": {"selector": {"app": "istio-ingressgateway"}},
}


def policy(namespace: str, **spec: Any) -> Raw:
    return {
        "apiVersion": "security.istio.io/v1",
        "kind": "AuthorizationPolicy",
        "metadata": {"name": "p", "namespace": namespace},
        "spec": spec,
    }


def reads(*given: Raw) -> Reader:
    return Reader(Snapshot.of([GATEWAY, *given]), Settings(), providers={})


def request(**headers: str) -> Request:
    return Request("POST", "iris.team-a.example.com", "/v1/models/iris:predict", headers)


def at_gateway(given: Raw, asked: Request | None = None) -> list[str]:
    return codes(authorization.check_gateway(ENTRY, asked or request(), reader=reads(given)))


def at_backend(given: Raw, asked: Request | None = None, *, knative: bool = True) -> list[str]:
    found = authorization.check_backend(
        "team-a", asked or request(), knative=knative, reader=reads(given)
    )
    return codes(found)


def codes(found: Any) -> list[str]:
    return [finding.code for finding in found]


LOGIN = {"action": "CUSTOM", "provider": {"name": "oauth2-proxy"}}
OTHER_PODS = {"selector": {"matchLabels": {"app": "x"}}}
PODS = {"selector": {"matchLabels": {"app": "istio-ingressgateway"}}}


@pytest.mark.parametrize(
    ("spec", "namespace", "met"),
    [
        ({**LOGIN, **PODS, "rules": [{}]}, "istio-system", True),
        ({**LOGIN, "rules": [{}]}, "istio-system", True),  # the root namespace: every pod
        ({**LOGIN, "rules": [{}]}, "elsewhere", False),
        (
            {**LOGIN, "selector": {"matchLabels": {"app": "x"}}, "rules": [{}]},
            "istio-system",
            False,
        ),
        (
            {**LOGIN, **PODS, "rules": [{"to": [{"operation": {"paths": ["/admin*"]}}]}]},
            "istio-system",
            False,
        ),
        (
            {**LOGIN, **PODS, "rules": [{"to": [{"operation": {"notPaths": ["/v1/*"]}}]}]},
            "istio-system",
            False,
        ),
        (
            {**LOGIN, **PODS, "rules": [{"to": [{"operation": {"hosts": ["*.example.com"]}}]}]},
            "istio-system",
            True,
        ),
        (
            {
                **LOGIN,
                "targetRefs": [{"kind": "Gateway", "name": "kubeflow-gateway"}],
                "rules": [{}],
            },
            "kubeflow",
            True,
        ),
    ],
)
def test_a_login_in_front_of_the_gateway(spec: dict[str, Any], namespace: str, met: bool) -> None:
    assert at_gateway(policy(namespace, **spec)) == (["IC3301"] if met else [])


def test_the_login_is_named_and_never_to_be_switched_off() -> None:
    given = policy("istio-system", **LOGIN, **PODS, rules=[{}])
    finding = next(iter(authorization.check_gateway(ENTRY, request(), reader=reads(given))))
    text = table.format_message(finding)
    assert "302" in text
    assert "oauth2-proxy" in text
    for word in ("remove", "delete", "disable", "switch"):
        assert word not in (text + table.format_help(finding)).lower()


OWNER = {"when": [{"key": "request.headers[kubeflow-userid]", "values": ["owner"]}]}
PROBES = {"from": [{"source": {"namespaces": ["knative-serving"]}}]}
PATHS = {"to": [{"operation": {"paths": ["/healthz", "/metrics"]}}]}


@pytest.mark.parametrize(
    ("rules", "expected"),
    [
        ([OWNER], ["IC3302"]),
        ([], ["IC3302"]),  # an ALLOW policy without rules admits nobody
        ([OWNER, PROBES], ["IC3325"]),  # the call passes if it comes through the activator
        ([OWNER, PATHS], ["IC3309"]),
        ([{}], []),
        ([{"from": [{"source": {"notNamespaces": ["evil"]}}]}], ["IC3325"]),
        ([{"from": [{"source": {"principals": ["cluster.local/ns/knative-serving/sa/*"]}}]}],
         ["IC3325"]),
        ([{"when": [{"key": "source.ip", "values": ["10.0.0.0/8"]}]}], ["IC3325"]),
    ],
)  # fmt: skip
def test_owner_rules_of_a_namespace(rules: list[dict[str, Any]], expected: list[str]) -> None:
    assert at_backend(policy("team-a", action="ALLOW", rules=rules)) == expected


def test_the_right_header_passes_and_standard_mode_has_no_activator() -> None:
    given = policy("team-a", rules=[OWNER, PROBES])
    assert at_backend(given, request(**{"kubeflow-userid": "owner"})) == []
    assert at_backend(policy("team-a", rules=[OWNER]), knative=False) == ["IC3309"]
    assert at_backend(policy("team-b", rules=[OWNER])) == []


def test_tokens_and_denials() -> None:
    token = policy("team-a", rules=[{"from": [{"source": {"requestPrincipals": ["*"]}}]}, PATHS])
    assert at_backend(token) == ["IC3309"]
    assert at_backend(token, request(authorization="Bearer x")) == []
    denied = {"to": [{"operation": {"methods": ["POST"], "paths": ["*:predict"]}}]}
    assert at_backend(policy("team-a", action="DENY", rules=[denied])) == ["IC3309"]
    barred = {"when": [{"key": "source.ip", "values": ["10.0.0.0/8"]}]}
    assert at_backend(policy("team-a", action="DENY", rules=[barred])) == ["IC3325"]


def test_finding_names_the_required_header_and_the_denied_callers() -> None:
    given = policy("team-a", action="ALLOW", rules=[OWNER])
    found: list[Finding] = list(
        authorization.check_backend("team-a", request(), knative=True, reader=reads(given))
    )
    text = table.format_message(found[0])
    for word in ("kubeflow-userid owner", "activator", "autoscaler", "knative-serving"):
        assert word in text
    assert "/healthz" in table.format_help(found[0])


@pytest.mark.parametrize(
    ("rule", "text"),
    [
        ({"from": [{"source": {"notRequestPrincipals": ["*"]}}]}, "without a valid token"),
        ({}, "denies this request"),
    ],
)
def test_a_denial_says_whether_a_token_would_pass(rule: dict[str, Any], text: str) -> None:
    given = policy("istio-system", action="DENY", **PODS, rules=[rule])
    (finding,) = authorization.check_gateway(ENTRY, request(), reader=reads(given))
    assert text in table.format_message(finding)
