"""The HTTPRoute of an LLMInferenceService, by KServe's release."""

from datetime import UTC, datetime
from hashlib import sha256

import pytest

from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import engine
from tests import builders
from tests import llm_manifests as m
from tests.cli.cli_runner import run
from tests.cli.llm_commands import check, gate
from tests.predictions import releases

ONLY = "serving.kserve.io/model-based-routing-only"
NAMING = "serving.kserve.io/route-rule-naming"
PLATFORM = [m.gateway_class("example.com/gateway"), m.gateway()]


def annotate(annotations, **options):
    service = m.llm_service(**options)
    return {**service, "spec": {**service["spec"], "annotations": annotations}}


def settle(release, *objects):
    settings = Settings(kserve_release=release)
    return engine.run(Snapshot.of(objects), settings, now=datetime.now(UTC)).snapshot


def list_rules(release, *objects):
    [route] = (obj for obj in settle(release, *objects) if obj["kind"] == "HTTPRoute")
    return route["spec"]["rules"]


def list_paths(release, *objects):
    rules = list_rules(release, *objects)
    return {match["path"]["value"] for rule in rules for match in rule["matches"]}


@pytest.mark.parametrize(
    ("release", "has_header"), [("0.16", False), ("0.18", False), ("0.19", True), ("0.22", True)]
)
def test_each_release_has_its_own_preset(release, has_header):
    rules = list_rules(release, m.llm_service())
    assert any("headers" in match for rule in rules for match in rule["matches"]) == has_header


def test_a_release_without_presets_is_not_checked():
    [problem] = check([*PLATFORM, m.llm_service()], "--kserve-release", "0.15")
    assert problem.startswith("IC8202")


def test_only_the_omni_runtime_has_rules_for_audio():
    assert list_rules("0.22", m.llm_service()) == list_rules("0.21", m.llm_service())
    rules = list_rules("0.22", m.llm_service(runtime="kserve-llm-omni"))
    [audio] = (rule for rule in rules if rule["name"] == "v1-audio-path")
    assert audio["backendRefs"][0]["kind"] == "InferencePool"
    assert audio["timeouts"]["request"] == "600s"


def test_sglang_is_not_routed_by_header_and_so_keeps_its_paths():
    paths = list_paths("0.22", annotate({ONLY: "true"}, runtime="kserve-llm-sglang"))
    assert "/lab/chat" in paths
    assert "/v1/completions" not in paths


@pytest.mark.parametrize(
    ("release", "own", "gateways", "has_paths"),
    [
        ("0.21", "true", ("true", "true"), True),
        ("0.22", "1", ("false", "false"), False),
        ("0.22", "", ("true", "True"), False),
        ("0.22", "yes", ("true", "true"), False),
        ("0.22", "", ("true", ""), True),
        ("0.22", "false", ("true", "true"), True),
    ],
)
def test_the_service_or_else_all_gateways_remove_the_paths(release, own, gateways, has_paths):
    parents = [
        m.gateway(name, annotations={ONLY: value})
        for name, value in zip("ab", gateways, strict=True)
    ]
    refs = [{"name": name, "namespace": "kserve"} for name in "ab"]
    router = {"route": {}, "scheduler": {}, "gateway": {"refs": refs}}
    paths = list_paths(release, *parents, annotate({ONLY: own}, router=router))
    assert "/v1/completions" in paths
    assert any(path.startswith(("/lab/", "/publishers/")) for path in paths) == has_paths


def test_annotating_the_gateway_fails_the_check(tmp_path):
    before = [*PLATFORM, m.llm_service()]
    after = [PLATFORM[0], m.gateway(annotations={ONLY: "true"}), m.llm_service()]
    problems = gate(tmp_path, before, after, "--kserve-release", "0.22")
    assert any(problem.startswith("IC3501") for problem in problems)


def test_an_upgrade_applies_the_annotation_to_a_stored_route(tmp_path):
    service = annotate({ONLY: "true"})
    service["metadata"]["uid"] = "chat"
    manager = releases.manager("kserve/kserve-controller:v0.21.0")
    dump = releases.write(tmp_path / "dump.json", settle("0.21", *PLATFORM, manager, service))
    upgrade = releases.write(tmp_path / "upgrade.json", [releases.kserve_deployment("0.22.0")])
    assert "[IC3501]" in run("check", "-f", upgrade, "--against", dump).out


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("/mnt/models", {"/publishers/lab/models/mnt/models"}),
        ("//a/./b/../c/", {"/publishers/lab/models/a/c"}),
        ("/", set()),
    ],
)
def test_0_22_cleans_the_name_in_paths_only(name, expected):
    service = m.llm_service(model=name)
    published = {path for path in list_paths("0.22", service) if path.startswith("/publishers/")}
    assert {path for path in published if "/v1/" not in path} == expected
    [header] = list_rules("0.22", service)[-1]["matches"][0]["headers"]
    assert header["value"] == f"publishers/lab/models/{name}"


@pytest.mark.parametrize(
    ("release", "name", "helps_to_upgrade"),
    [("0.21", "/mnt/models", True), ("0.21", "a#b", False), ("0.22", "a#b", False)],
)
def test_an_invalid_path_is_blamed_on_the_name(release, name, helps_to_upgrade):
    [problem] = check([*PLATFORM, m.llm_service(model=name)], "--kserve-release", release)
    assert "change spec.model.name" in problem
    assert ("upgrade KServe" in problem) == helps_to_upgrade


def test_0_21_ignores_the_regex_strategy():
    config = builders.config("Standard", loraModelRoutingStrategy="regex")
    objects = [*PLATFORM, config, m.llm_service(adapters="abcdefgh")]
    problems = "\n".join(check(objects, "--kserve-release", "0.21"))
    assert "upgrade KServe to 0.22 and set ingress.loraModelRoutingStrategy" in problems


@pytest.mark.parametrize(
    ("release", "configured", "own", "is_unique"),
    [
        ("0.21", "unique", "unique", False),
        ("0.22", "unique", "", True),
        ("0.22", "preset", " Unique", True),
        ("0.22", "unique", "preset", False),
    ],
)
def test_rule_names_can_be_unique(release, configured, own, is_unique):
    config = builders.config("Standard", routeRuleNaming=configured)
    name = list_rules(release, config, annotate({NAMING: own}))[0]["name"]
    digest = sha256(b"lab/chat").hexdigest()[:8]
    assert name == (f"v1-completions-path-{digest}" if is_unique else "v1-completions-path")


def test_unique_names_end_the_clash_on_istio():
    objects = [m.gateway_class(), m.gateway(), m.llm_service(), m.llm_service("code", "coder")]
    flags = ("--kserve-release", "0.22")
    assert "set ingress.routeRuleNaming to unique" in check(objects, *flags)[-1]
    config = builders.config("Standard", routeRuleNaming="unique")
    assert "IC8214" not in str(check([config, *objects], *flags))


def test_0_22_rejects_an_unknown_value():
    problems = check([*PLATFORM, annotate({NAMING: "short"})], "--kserve-release", "0.22")
    assert "set it to preset or unique" in problems[0]


@pytest.mark.parametrize(
    ("release", "group"),
    [("0.21", "inference.networking.x-k8s.io"), ("0.22", "inference.networking.k8s.io")],
)
def test_the_api_group_of_an_own_pool_in_a_traffic_group(release, group):
    router = {"route": {"group": "g", "weight": 1}, "scheduler": {"pool": {"ref": {"name": "p"}}}}
    rules = list_rules(release, m.llm_service(router=router))
    assert rules[-1]["backendRefs"][0]["group"] == group
