"""`check` fails a policy for the callers and hosts that the files show, and for no others."""

import pytest

from tests.cli.gate_inputs import (
    GRAPH,
    OPEN_ROUTE,
    PRIVATE,
    check,
    service,
)
from tests.cli.repository.files import obj

FLAGS = ("--setup=ingressctl", "--provider=istio")
PRIVATE_GRAPH = GRAPH | {"metadata": GRAPH["metadata"] | {"labels": PRIVATE}}


@pytest.fixture(autouse=True)
def _in_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def build_client(namespace):
    variable = {"name": "URL", "value": "http://m-predictor.team-a/v1/models/m:predict"}
    pod = {"containers": [{"name": "app", "image": "app:1", "env": [variable]}]}
    template = {"metadata": {"labels": {"app": "shop"}}, "spec": pod}
    return obj("apps/v1", "Deployment", "shop", namespace, spec={"template": template})


def admit(*namespaces):
    labels = ({"kubernetes.io/metadata.name": name} for name in namespaces)
    rules = [{"from": [{"namespaceSelector": {"matchLabels": item}}]} for item in labels]
    pods = {"matchLabels": {"serving.kserve.io/inferenceservice": "m"}}
    spec = {"podSelector": pods, "ingress": rules}
    return obj("networking.k8s.io/v1", "NetworkPolicy", "clients", "team-a", spec=spec)


def require_token(host):
    source = {"notRequestPrincipals": ["*"]}
    rule = {"from": [{"source": source}], "to": [{"operation": {"hosts": [host, f"{host}:*"]}}]}
    spec = {"selector": {"matchLabels": {"istio": "ingressgateway"}}, "action": "DENY"}
    spec["rules"] = [rule]
    return obj("security.istio.io/v1", "AuthorizationPolicy", "login", "istio-system", spec=spec)


@pytest.mark.parametrize(
    ("clients", "policy", "code"),
    [
        ([], admit("shop"), 0),
        ([build_client("shop")], admit("shop"), 0),
        ([build_client("billing")], admit("shop"), 1),
        ([], admit(), 1),
        ([PRIVATE_GRAPH], admit("shop"), 1),
        ([PRIVATE_GRAPH], admit("team-a"), 0),
    ],
    ids=[
        "unknown callers",
        "admitted caller",
        "blocked caller",
        "no caller",
        "blocked graph",
        "admitted graph",
    ],
)
def test_a_network_policy_for_a_private_model(clients, policy, code):
    deployed = [service(labels=PRIVATE), *clients]
    result = check(deployed, [*deployed, policy], *FLAGS)
    assert (result.code, "warning [IC3610]" in result.out) == (code, bool(code))


@pytest.mark.parametrize(
    ("host", "code"), [("wiki.example.com", 0), ("open.example.com", 1), ("unknown.example.com", 1)]
)
def test_a_login_is_irrelevant_only_for_the_host_of_another_application(host, code):
    rule = {"route": [{"destination": {"host": "wiki"}}]}
    spec = OPEN_ROUTE["spec"] | {"hosts": ["wiki.example.com"], "http": [rule]}
    deployed = [
        service(),
        OPEN_ROUTE,
        obj(OPEN_ROUTE["apiVersion"], "VirtualService", "wiki", "docs", spec=spec),
    ]
    assert check(deployed, [*deployed, require_token(host)], *FLAGS).code == code


def test_a_login_for_another_host_hides_no_leak():
    deployed = [service(labels=PRIVATE), require_token("wiki.example.com")]
    result = check(deployed, [*deployed, OPEN_ROUTE], *FLAGS)
    assert (result.code, "warning [IC3602]" in result.out) == (1, True)


def test_a_route_may_not_take_the_url_of_another_model():
    spec = OPEN_ROUTE["spec"] | {"hosts": ["other-team-a.example.com"]}
    spec["http"] = [spec["http"][0] | {"match": [{"uri": {"prefix": "/v1"}}]}]
    deployed = [service(), service(name="other")]
    result = check(deployed, [*deployed, OPEN_ROUTE | {"spec": spec}], *FLAGS)
    assert (result.code, "sends it to InferenceService team-a/m" in result.out) == (1, True)
