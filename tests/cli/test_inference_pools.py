"""`check`, `explain` and `preview` follow a route to an InferencePool's pods and its picker."""

import re

import pytest

from tests import llm_manifests as m
from tests.cli.llm_commands import check, compare, gate, offline, replace
from tests.cli.objects import edit

URL = "http://models.example.com/chat/v1/completions"
PLAIN = m.deployment("chat-epp", 9002, args=["--secure-serving=false"])
NO_RULE = ("DestinationRule/chat-epp",)


def build_model(name):
    picker = f"{name}-epp"
    return [
        *(m.deployment(name, 8000), m.deployment(picker, 9002), m.service(picker, 9002)),
        *(m.pool(name), m.destination_rule(picker)),
    ]


WORKING = [m.gateway_class(), m.gateway(), *build_model("chat"), m.route("chat")]
TWO = [*WORKING, *build_model("code"), m.route("code")]
ON_ENVOY_GATEWAY = replace(WORKING, m.gateway_class(m.ENVOY_GATEWAY))


def with_status(obj, kind, status, reason):
    parent = {
        "parentRef": {"name": "kserve-ingress-gateway", "namespace": "kserve"},
        "conditions": [{"type": kind, "status": status, "reason": reason}],
    }
    return obj | {"status": {"parents": [parent]}}


def istiod(*variables):
    containers = ("spec", "template", "spec", "containers", 0, "env")
    env = [{"name": name, "value": "true"} for name in variables]
    return edit(m.deployment("istiod", 15012), {containers: env})


LEADER_WORKER_SET = m.build(
    "leaderworkerset.x-k8s.io/v1",
    "LeaderWorkerSet",
    "big",
    {"leaderWorkerTemplate": {"workerTemplate": {"metadata": {"labels": {"app": "big"}}}}},
)
LEGACY_POOL = m.build(
    "inference.networking.x-k8s.io/v1alpha2",
    "InferencePool",
    "chat",
    {"selector": {"app": "chat"}, "targetPortNumber": 8000, "extensionRef": {"name": "chat-epp"}},
)
LEGACY_ROUTE = m.route("chat", m.to_pool() | {"group": "inference.networking.x-k8s.io"})
PORT_POLICY = {
    "portLevelSettings": [{"port": {"number": 9002}, "connectionPool": {"tcp": {}}}],
    "tls": {"mode": "SIMPLE", "insecureSkipVerify": True},
}
MATCHES = [{"path": {"value": f"/{index}"}} for index in range(65)]

FAILURES = {
    "selector": (replace(WORKING, m.pool(app="vllm")), "IC8211 .*app=vllm.*pod labels .* app=chat"),
    "no replicas": (replace(WORKING, m.deployment("chat", 8000, replicas=0)), "IC8211 .*scale"),
    "target port": (replace(WORKING, m.pool(port=8080)), "IC3606 .*8080.*declared: 8000"),
    "picker name": (replace(WORKING, m.pool(picker_name="epp")), "IC8212 .*lab/epp.* not exist"),
    "no Service": (replace(WORKING, without=["Service/chat-epp"]), "IC8212 .* not exist"),
    "picker port": (replace(WORKING, m.pool(picker_port={"number": 90})), "IC8212 .*has 9002"),
    "picker pods": (
        replace(WORKING, m.service("chat-epp", 9002, selector={"app": "epp"})),
        "IC3605 .*chat-epp",
    ),
    "ExternalName": (
        replace(WORKING, m.service("chat-epp", 9002, type="ExternalName", externalName="a.org")),
        "IC8212 .*ExternalName",
    ),
    "failure mode": (replace(WORKING, m.pool(failureMode="FailClosed")), ".*use FailClose"),
    "no TLS": (replace(WORKING, without=NO_RULE), "IC8213 .*chat-epp.lab.svc.cluster.local"),
    "unexported rule": (replace(WORKING, m.destination_rule(exportTo=["."])), "IC8213 "),
    "rule elsewhere": (replace(WORKING, m.destination_rule(namespace="shop")), "IC8213 "),
    "port without TLS": (replace(WORKING, m.destination_rule(trafficPolicy=PORT_POLICY)), "IC8213"),
    "untrusted": (replace(WORKING, m.destination_rule(tls={"mode": "SIMPLE"})), "IC8213 .*trust"),
    "TLS to plain text": (replace(WORKING, PLAIN), "IC8213 .*serves plain text"),
    "one picker": (replace(TWO, m.pool("code", picker_name="chat-epp")), "IC8214 .*both name"),
    "two pools": (
        replace(TWO, m.route("chat", m.to_pool("chat"), m.to_pool("code"))),
        "IC8214 .*picker of InferencePool lab/code handles all",
    ),
    "pool and Service": (
        replace(WORKING, m.route("chat", m.to_pool(), {"name": "chat-epp", "port": 9002})),
        "IC8214 .*no picker runs",
    ),
    "rule names": (
        replace(TWO, m.route("chat", rule_name="v1"), m.route("code", rule_name="v1")),
        "IC8214 .*named v1.*picker of InferencePool lab/code",
    ),
    "Envoy Gateway": (ON_ENVOY_GATEWAY, "IC8215 .*install Envoy AI Gateway"),
    "a split on Envoy Gateway": (
        replace(
            ON_ENVOY_GATEWAY,
            with_status(m.pool(), "Accepted", "True", "Accepted"),
            m.route("chat", m.to_pool("chat"), {"name": "chat-epp", "port": 9002}),
        ),
        "IC8215 .*the split does not work",
    ),
    "Traefik": (
        replace(WORKING, m.gateway_class("traefik.io/gateway-controller")),
        "IC8215 .*Traefik",
    ),
    "istiod's flag": (replace(WORKING, istiod()), "IC8215 .*INFERENCE_EXTENSION=true"),
    "older API": (replace(WORKING, LEGACY_POOL, LEGACY_ROUTE), "IC8215 .*x-k8s.io"),
    "refused": (
        replace(
            WORKING,
            m.gateway_class("example.com/gateway"),
            with_status(m.route(), "ResolvedRefs", "False", "InvalidKind"),
        ),
        "IC8215 .*InvalidKind",
    ),
    "matches": (replace(WORKING, m.route(matches=MATCHES, filters=[])), ".*65 items.*64"),
}
VALID = {
    "one pool": WORKING,
    "two routes": TWO,
    "plain text": replace(WORKING, PLAIN, without=NO_RULE),
    "wildcard rule": replace(WORKING, m.destination_rule(host="*.lab.svc.cluster.local")),
    "short host": replace(WORKING, m.destination_rule(host="chat-epp")),
    "gateway's rule": replace(WORKING, m.destination_rule(namespace="kserve", exportTo=["."])),
    "rule that selects the gateway": replace(
        WORKING,
        m.destination_rule(namespace="kserve", workloadSelector={"matchLabels": {"app": "gw"}}),
    ),
    "merged rules": [
        *WORKING,
        m.build("networking.istio.io/v1", "DestinationRule", "a", {"host": "chat-epp"}),
    ],
    "weight 0": replace(TWO, m.route("chat", m.to_pool("chat"), m.to_pool("code", 0))),
    "unique names": replace(TWO, m.route("chat", rule_name="a"), m.route("code", rule_name="b")),
    "other hostnames": replace(
        TWO,
        m.route("chat", rule_name="v1"),
        edit(m.route("code", rule_name="v1"), {("spec", "hostnames"): ["code.example.com"]}),
    ),
    "only the pool": [m.gateway_class(), m.gateway(), m.pool(), m.route()],
    "several nodes": replace(WORKING, LEADER_WORKER_SET, m.pool(app="big")),
    "istiod's flag": replace(WORKING, istiod("ENABLE_GATEWAY_API_INFERENCE_EXTENSION")),
    "AI Gateway": replace(ON_ENVOY_GATEWAY, m.deployment("ai-gateway-controller", 1063)),
    "accepted": replace(ON_ENVOY_GATEWAY, with_status(m.pool(), "Accepted", "True", "Accepted")),
    "unknown gateway": replace(WORKING, m.gateway_class("example.com/gateway"), without=NO_RULE),
}


@pytest.mark.parametrize("name", FAILURES)
def test_a_failure_is_reported_once_with_its_fix(name):
    objects, pattern = FAILURES[name]
    found = check(objects)
    assert len(found) == 1, found
    assert re.match(pattern, found[0])


@pytest.mark.parametrize("name", VALID)
def test_a_working_pool_has_no_finding(name):
    assert check(VALID[name]) == []


@pytest.mark.parametrize(
    "spec", [{"selector": []}, {"targetPorts": [1]}, {"endpointPickerRef": {"name": {}}}]
)
def test_a_malformed_pool_is_an_error(spec):
    done = offline(replace(WORKING, m.pool() | {"spec": spec}), "check")
    assert done.code
    assert f"spec.{next(iter(spec))}" in done.out + done.err


def test_a_trace_ends_at_the_pods_and_names_the_picker():
    out = offline(WORKING, "explain", URL).out
    assert "pods of Deployment lab/chat, port 8000, picked by Service lab/chat-epp port 9002" in out
    assert "IC3304" not in out


def test_a_trace_shows_only_the_problems_of_its_pool():
    objects = replace(TWO, m.pool(app="vllm"), without=["DestinationRule/code-epp"])
    out = offline(objects, "explain", URL).out
    assert "returns 503: the pool has no pods" in out
    assert ("IC8211" in out, "IC8213" in out) == (True, False)


@pytest.mark.parametrize(
    "after",
    [
        replace(WORKING, m.pool(app="vllm")),
        replace(WORKING, without=["Deployment/chat"]),
        replace(WORKING, without=["Service/chat-epp"]),
    ],
)
def test_a_pool_that_stops_answering_loses_its_urls(tmp_path, after):
    assert any(item.startswith("IC3501") for item in gate(tmp_path, WORKING, after))


def test_a_selector_that_moves_to_other_pods_changes_the_traffic(tmp_path):
    after = replace(TWO, m.pool(app="code"))
    out = compare(tmp_path, TWO, after, "preview", "-o", "traffic").out
    assert "pods of Deployment lab/code" in " ".join(out.split())


def test_adding_the_prescribed_destination_rule_passes_the_gate(tmp_path):
    assert gate(tmp_path, replace(WORKING, without=NO_RULE), WORKING) == []


def test_other_settings_of_a_pickers_destination_rule_are_not_checked(tmp_path):
    rule = m.destination_rule(tls={"mode": "SIMPLE", "insecureSkipVerify": True, "sni": "other"})
    [found] = gate(tmp_path, replace(WORKING, without=NO_RULE), replace(WORKING, rule))
    assert re.match(r"IC1701 .* evaluate spec.trafficPolicy.tls.sni of DestinationRule;", found)


def test_the_destination_rule_of_an_unknown_picker_is_not_checked(tmp_path):
    after = replace(WORKING, without=("Deployment/chat-epp",))
    found = gate(tmp_path, replace(after, without=NO_RULE), after)
    assert [item[:6] for item in found] == ["IC1701"]
