"""The commands predict the routes that KServe writes for an LLMInferenceService."""

import re

import pytest
import yaml

from tests import builders, tiers
from tests import llm_manifests as m
from tests.cli.cli_runner import run
from tests.cli.llm_commands import check, compare, gate, list_problems, offline, replace

HOST = "http://llm.example.com"
HEADER = "X-Gateway-Model-Name"
PLATFORM = [
    m.gateway_class("example.com/gateway"),
    m.gateway(listener={"hostname": "llm.example.com"}),
]
CHAT = m.llm_service(adapters=["sql"])
BY_CONFIG = m.llm_service(router={}, baseRefs=[{"name": "routed"}])
ROUTED = m.llm_config("routed", router={"route": {}, "scheduler": {}})
BODY_ROUTER = m.build(
    "networking.istio.io/v1alpha3",
    "EnvoyFilter",
    "body-based-router",
    {
        "targetRefs": [{"kind": "Gateway", "name": "kserve-ingress-gateway"}],
        "configPatches": [
            {"applyTo": "HTTP_FILTER", "patch": {"value": {"name": "ext_proc.bbr"}}},
        ],
    },
    "kserve",
)


def on_gateway(name):
    refs = [{"name": name, "namespace": "kserve"}]
    return m.llm_service(router={"route": {}, "scheduler": {}, "gateway": {"refs": refs}})


def in_group(name, weight):
    return m.llm_service(name, router={"route": {"group": "g", "weight": weight}, "scheduler": {}})


def explain(objects, *flags, path="/v1/chat/completions"):
    done = offline([*PLATFORM, *objects], "explain", HOST + path, *flags)
    assert not done.code, done.err
    return done.out + done.err


def test_the_assumed_version_is_named_unless_the_input_has_the_preset():
    assert "routes of KServe 0.21" in offline([*PLATFORM, CHAT], "check").out
    rules = [{"backendRefs": [m.to_pool("chat-inference-pool")]}]
    parents = [{"name": "kserve-ingress-gateway", "namespace": "kserve"}]
    route = {"http": {"spec": {"parentRefs": parents, "rules": rules}}}
    preset = m.llm_config("kserve-config-llm-router-route", router={"route": route})
    assert offline([*PLATFORM, CHAT, preset], "check").out == "0 errors, 0 warnings, 0 infos\n"


@pytest.mark.parametrize(
    ("before", "after", "pattern"),
    tiers.sample(
        [
            ([CHAT], [m.llm_service(model="huge", adapters=["sql"])], "IC3501 .*tiny"),
            ([CHAT], [m.llm_service(adapters=["python"])], "IC3501 .*sql"),
            ([CHAT], [], "IC3501 "),
            ([CHAT], [m.llm_service(router={})], "IC3501 "),
            ([CHAT], [CHAT, m.gateway(listener={"hostname": "new.example.com"})], "IC3501 "),
            ([CHAT], [on_gateway("typo")], "IC8201 .*Gateway kserve/typo does not exist"),
            ([BY_CONFIG, ROUTED], [BY_CONFIG, m.llm_config("routed")], "IC3501 "),
            ([BY_CONFIG, ROUTED], [BY_CONFIG], "IC8201 .*routed exists neither"),
            ([CHAT], [CHAT, m.llm_service("second")], "IC2201 .*different model and adapter names"),
            ([CHAT], [m.llm_service(adapters="abcdefgh")], "IC8201 .*72 items.*regex"),
            (
                [CHAT],
                [m.llm_service(router={"route": {"http": {"spec": {"hostnames": ["a.org"]}}}})],
                "IC8204 ",
            ),
            (
                [m.llm_service()],
                [
                    m.llm_service(
                        router={"route": {}, "scheduler": {"config": {"inline": {"a": 1}}}}
                    )
                ],
                "IC1701 .*spec.router.scheduler.config",
            ),
            (
                [BY_CONFIG],
                [m.llm_service(model="huge", router={}, baseRefs=[{"name": "routed"}])],
                "IC1701 .*cannot be predicted",
            ),
        ],
        4,
    ),
)
def test_a_harmful_change_fails_the_gate(tmp_path, before, after, pattern):
    found = gate(tmp_path, replace(PLATFORM, *before), replace(PLATFORM, *after))
    assert any(re.match(pattern, item) for item in found), found


def test_a_gateway_that_no_file_defines_is_not_checked(tmp_path):
    found = gate(tmp_path, [on_gateway("old")], [on_gateway("new")])
    assert any(re.match("IC1701 .*Gateway kserve/new", item) for item in found), found


@pytest.mark.parametrize(
    "after",
    [
        [CHAT],
        [m.llm_service(adapters=["sql", "python"])],
        [m.llm_service(adapters=["sql"], replicas=3, template={"containers": [{"image": "a"}]})],
        [CHAT, m.llm_service("code", "coder")],
    ],
)
def test_a_harmless_change_passes_the_gate(tmp_path, after):
    assert gate(tmp_path, [*PLATFORM, CHAT], [*PLATFORM, *after]) == []


def test_a_renamed_model_changes_nothing_for_its_neighbors(tmp_path):
    before = [*PLATFORM, CHAT, m.llm_service("code", "coder")]
    after = replace(before, m.llm_service("code", "writer"))
    out = compare(tmp_path, before, after, "preview", "-o", "traffic", "--show-all").out
    assert f"{HOST}/publishers/lab/models/coder/*" in out
    assert "lab/chat" not in out
    assert "some requests only" not in out


def test_a_rule_that_takes_the_requests_of_a_model_header_is_reported(tmp_path):
    before, backend = [*PLATFORM, CHAT], {"name": "other", "port": 80}
    out = compare(
        tmp_path, before, [*before, m.route("v1", backend)], "preview", "-o", "traffic"
    ).out
    assert re.search(r"Shadowed:\s+LLMInferenceService lab/chat", out), out


def test_the_members_of_a_group_share_a_model(tmp_path):
    before = [*PLATFORM, in_group("old", 9), in_group("new", 1)]
    assert check(before) == []
    done = compare(
        tmp_path, before, replace(before, in_group("new", 9)), "preview", "-o", "traffic"
    )
    assert re.search(r"\b50\b", done.out), done.out


def test_the_default_services_cannot_share_an_istio_gateway():
    objects = [m.gateway_class(), m.gateway(), CHAT, m.llm_service("code", "coder")]
    assert [item[:6] for item in check(objects)] == ["IC8213", "IC8213", "IC8214"]
    assert check([*objects[:3], m.destination_rule("chat-epp-service")]) == []


def test_a_selector_that_kserve_merges_with_its_own_must_match_the_pods():
    pool = {"spec": {"selector": {"matchLabels": {"tier": "gpu"}}}}
    router = {"route": {}, "scheduler": {"pool": pool}}
    assert [item[:6] for item in check([*PLATFORM, m.llm_service(router=router)])] == ["IC8211"]
    assert check([*PLATFORM, m.llm_service(router=router, labels={"tier": "gpu"})]) == []


def test_eight_adapters_fit_with_the_regex_strategy():
    config = builders.config("Standard", loraModelRoutingStrategy="regex")
    objects = [config, m.llm_service(adapters="abcdefgh")]
    flags = ("-H", f"{HEADER}: publishers/lab/models/h", "--kserve-release", "0.22")
    assert "chat-inference-pool" in explain(objects, *flags)


def test_a_request_is_traced_by_path_or_by_header():
    pods = "pods of Deployment lab/chat-kserve, port 8000, picked by Service lab/chat-epp-service"
    assert pods in explain([CHAT], path="/lab/chat/v1/completions")
    assert pods in explain([CHAT], "-H", f"{HEADER}: publishers/lab/models/sql")


def test_a_body_selects_no_model_unless_the_gateway_reads_it():
    body = ("-d", '{"model": "publishers/lab/models/sql"}')
    out = explain([CHAT], *body)
    assert "404" in out
    assert "clients must send it" in out
    assert "publishers/lab/models/sql, publishers/lab/models/tiny" in out
    out = explain([CHAT, BODY_ROUTER], *body)
    assert "chat-inference-pool" in out
    assert f"EnvoyFilter kserve/body-based-router sets the header {HEADER}" in out
    assert "-d is ignored" not in out


def test_an_ai_gateway_route_makes_a_miss_unknown():
    spec = {"parentRefs": [{"name": "kserve-ingress-gateway"}]}
    route = m.build("aigateway.envoyproxy.io/v1alpha1", "AIGatewayRoute", "all", spec, "kserve")
    assert "unknown: AIGatewayRoute kserve/all may route" in explain([CHAT, route])


@pytest.mark.parametrize(
    ("words", "text"),
    [
        (("get", "routes"), "chat-inference-pool"),
        (("get", "routes", "-o", "html"), "chat-inference-pool"),
        (("get", "llmisvc", "-n", "lab"), f"{HOST}/lab/chat"),
        (("describe", "llmisvc/chat", "-n", "lab"), "chat-kserve-route"),
    ],
)
def test_the_routes_are_listed(words, text):
    done = offline([*PLATFORM, CHAT], *words)
    assert (done.code, text in done.out) == (0, True), done


def test_render_warns_against_applying_kserves_objects():
    done = offline([*PLATFORM, CHAT], "render")
    assert "chat-kserve-route" in done.out
    assert "do not apply" in done.err


@pytest.fixture
def cluster(api, tmp_path):
    """Return a function that runs a command against an older KServe, which wrote one rule."""
    owner = {key: CHAT[key] for key in ("apiVersion", "kind")}
    owner |= {"name": "chat", "uid": "u1", "controller": True}
    backend = {"name": "chat-kserve-workload-svc", "port": 8000}
    route, workload = m.route("lab/chat", backend), m.service(backend["name"], 8000)
    route["metadata"] |= {"name": "chat-kserve-route", "uid": "u2", "ownerReferences": [owner]}
    workload["metadata"] |= {"uid": "u3", "ownerReferences": [owner]}
    stored = CHAT | {
        "metadata": CHAT["metadata"] | {"uid": "u1"},
        "status": {"url": f"{HOST}/lab/chat", "conditions": [{"type": "Ready", "status": "True"}]},
    }
    api.manifests += [*PLATFORM, builders.config("Standard"), stored, route, workload]
    config = api.kubeconfig(tmp_path / "config")

    def call(*words, objects=()):
        files = ("-f", "-") if objects else ()
        text = yaml.safe_dump_all(objects).encode()
        return run(*words, *files, "--kubeconfig", config, stdin=text)

    return call


def test_on_a_cluster_the_stored_route_of_an_unchanged_service_counts(cluster):
    assert cluster("preview", objects=[CHAT]).out.startswith("0 to create, 0 to change, 0 to")
    out = cluster("explain", f"{HOST}/lab/chat/v1/completions").out
    assert "chat-kserve-workload-svc" in out
    assert "chat-kserve-route" in cluster("describe", "llmisvc/chat", "-n", "lab").out
    assert list_problems(cluster("check", "-o", "json")) == []


@pytest.mark.parametrize(
    "changed",
    [
        m.llm_service(router={}),
        m.llm_config("kserve-config-llm-router-route", router={"route": {"http": {"spec": {}}}}),
    ],
)
def test_on_a_cluster_a_change_replaces_the_stored_route(cluster, changed):
    done = cluster("preview", objects=[changed])
    assert "IC3501" in done.out + done.err, done


@pytest.mark.parametrize("value", [None, 1, "x", [], [None], [{}], {"name": []}])
def test_any_value_in_a_routing_field_is_survived(value):
    route = {"http": {"spec": {"rules": value, "parentRefs": value}}}
    routers = ({"route": route}, {"gateway": {"refs": value}}, {"scheduler": {"pool": value}})
    objects = [
        *(m.llm_service(f"s{index}", router=one) for index, one in enumerate(routers)),
        m.llm_service("bases", baseRefs=value),
        m.llm_service("status") | {"status": {"conditions": value, "addresses": value}},
    ]
    done = offline([*PLATFORM, *objects], "check")
    assert "internal error" not in (done.out + done.err).lower()


@pytest.mark.parametrize(
    ("obj", "meant"),
    [
        (m.llm_service(replica=2), "replicas"),
        (m.llm_service(router={"route": {}, "schedular": {}}), "scheduler"),
        (m.llm_service(template={"containers": [{"name": "main", "arg": []}]}), "args"),
        (m.llm_config("base", model={"nmae": "tiny"}), "name"),
        (m.llm_config("base", model={"loras": {}}), "lora"),
        (m.llm_config("base", router={"gateways": {}}), "gateway"),
        (m.llm_config("base", router={"route": {"http": {"spec": {"rule": []}}}}), "rules"),
    ],
)
def test_a_misspelled_field_is_reported(obj, meant):
    [found] = check([*PLATFORM, obj])
    assert re.match(rf"IC1120 .*did you mean {meant}\?", found)


def test_a_field_that_a_newer_kserve_may_have_is_accepted():
    assert check([*PLATFORM, m.llm_service(speculativeDecoding={"tokens": 3})]) == []


def test_a_group_with_different_adapters_is_advised_to_align_them():
    router = {"route": {"group": "g", "weight": 1}, "scheduler": {}}
    first = m.llm_service(adapters=["sql"], router=router)
    [found] = check([*PLATFORM, first, m.llm_service("next", router=router)])
    assert re.match("IC2201 .*list the same adapters in both", found)
    assert check([*PLATFORM, first, m.llm_service("next", adapters=["sql"], router=router)]) == []
