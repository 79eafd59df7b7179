"""`preview` and `check` show what an edit does to the pods, and what undermines a plan."""

import json

import pytest

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve.config.configmaps import KSERVE_DEFAULTS
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION, STOP_ANNOTATION
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from tests.cli.cli_runner import run
from tests.cli.objects import MODEL, POD, build
from tests.repros.folders import REPROS

PLAN = "steps: [{weight: 50}]"
APPROVED = "steps: [{weight: 50}, {weight: 100}]"
CONTAINER = POD["containers"][0]


@pytest.fixture
def compare(tmp_path):
    def run_command(command, before, after, *flags):
        for name, objects in (("before.json", before), ("after.json", after)):
            (tmp_path / name).write_text("\n".join(map(json.dumps, objects)))
        files = ("-f", tmp_path / "after.json", "--against", tmp_path / "before.json")
        output = "-ohuman" if command == "preview" else "-otext"
        result = run(command, *files, output, "--exit-zero", *flags)
        assert result.code == 0, result.err
        return " ".join((result.out + result.err).split())

    return run_command


def build_service(mode="Knative", plan=None, version=1, transformer=None, **fields):
    annotations = {MODE_ANNOTATION: mode, **({PLAN_ANNOTATION: plan} if plan else {})}
    container = {**CONTAINER, "image": f"example/oak:{version}", **fields.pop("container", {})}
    spec = {"predictor": {"containers": [container], **fields}}
    spec |= {"transformer": transformer} if transformer else {}
    kind = "serving.kserve.io/v1beta1", "InferenceService"
    return build(*kind, "oak", spec, annotations=annotations)


def build_map(name="settings", kind="ConfigMap", namespace="lab", **data):
    metadata = {"name": name, "namespace": namespace}
    return {"apiVersion": "v1", "kind": kind, "metadata": metadata, "data": data}


def build_config(*disallowed):
    return build_map(
        "inferenceservice-config",
        namespace="kserve",
        ingress=json.dumps(KSERVE_DEFAULTS["ingress"]),
        inferenceService=json.dumps({"serviceAnnotationDisallowedList": disallowed}),
    )


def roll(surge, unavailable):
    limits = {"maxSurge": surge, "maxUnavailable": unavailable}
    return {"type": "RollingUpdate", "rollingUpdate": limits}


@pytest.mark.parametrize("setup", ["kserve", "ingressctl"])
@pytest.mark.parametrize(
    ("strategy", "pods", "is_outage"),
    [
        (None, 1, False),
        ({"type": "Recreate"}, 3, True),
        (roll(0, 1), 1, True),
        (roll(0, 1), 2, False),
        (roll(1, 1), 1, True),
        (roll(1, 0), 1, False),
        (roll(0, "25%"), 1, True),
        (roll("25%", "100%"), 4, True),
        (roll("25%", "99%"), 4, False),
    ],
)
def test_a_strategy_that_stops_every_pod_is_an_outage(compare, setup, strategy, pods, is_outage):
    fields = {"minReplicas": pods, **({"deploymentStrategy": strategy} if strategy else {})}
    before, after = (build_service("Standard", version=number, **fields) for number in (1, 2))
    text = compare("preview", [before], [after], "--setup", setup)
    assert "pods restart" in text
    assert ("(outage: " in text, "[IC7252]" in text) == (is_outage, is_outage)


def test_an_edit_that_keeps_the_pods_is_no_outage(compare):
    recreate = {"deploymentStrategy": {"type": "Recreate"}}
    before, after = (build_service("Standard", maxReplicas=size, **recreate) for size in (1, 2))
    assert "outage" not in compare("preview", [before], [after], "--setup=kserve")


LLM = "serving.kserve.io/v1alpha2"
MAIN = {"name": "main", "image": "vllm:1"}
LANGUAGE_MODEL = build(
    LLM,
    "LLMInferenceService",
    "chat",
    {
        "model": {"uri": "hf://example/chat"},
        "baseRefs": [{"name": "gpu"}],
        "router": {"scheduler": {}, "route": {}, "gateway": {}},
        "template": {"containers": [{**MAIN, "resources": {"limits": {"cpu": "1"}}}]},
        "prefill": {"template": {"containers": [MAIN]}},
    },
)
BASE = build(LLM, "LLMInferenceServiceConfig", "gpu", {"template": {"nodeSelector": {"gpu": "a"}}})
AS_STORED = {**MAIN, "resources": {"limits": {"cpu": "1000m"}}, "env": []}


@pytest.mark.parametrize(
    ("patch", "base_patch", "restarted"),
    [
        ({"template": {"containers": [{**MAIN, "args": ["-v"]}]}}, {}, "model"),
        ({"parallelism": {"tensor": 2}}, {}, "model"),
        ({"labels": {"team": "a"}}, {}, "model"),
        ({"prefill": {"parallelism": {"tensor": 2}}}, {}, "prefill"),
        ({"storageInitializer": {"enabled": False}}, {}, "model, prefill"),
        ({"model": {"name": "assistant"}}, {}, "model, prefill"),
        ({"router": {"scheduler": {"config": {"inline": {"a": 1}}}}}, {}, "endpoint picker"),
        ({}, {"template": {"nodeSelector": {"gpu": "b"}}}, "model"),
        ({"replicas": 3, "prefill": {"replicas": 2}}, {"replicas": 2}, ""),
        ({"model": {"name": "chat"}}, {}, ""),
        ({"router": {"route": {"group": "chat", "weight": 1}}}, {}, ""),
        ({"template": {"containers": [AS_STORED]}}, {}, ""),
    ],
)
def test_a_language_model_restarts_the_pods_that_an_edit_reaches(
    compare, patch, base_patch, restarted
):
    edits = ((LANGUAGE_MODEL, patch), (BASE, base_patch))
    after = [apply_merge_patch(obj, {"spec": spec}) for obj, spec in edits]
    text = compare("preview", [LANGUAGE_MODEL, BASE], after, "--setup=kserve")
    assert (
        (f"(pod template changes: {restarted})" in text)
        if restarted
        else "pods restart" not in text
    )


def read_key(field, key):
    return {"env": [{"name": "A", "valueFrom": {field: {"name": "settings", "key": key}}}]}


VOLUME = {"name": "settings", "configMap": {"name": "settings"}}
PROJECTED = {"name": "settings", "projected": {"sources": [{"configMap": {"name": "settings"}}]}}
OTHER_KEY = {**VOLUME, "configMap": {"name": "settings", "items": [{"key": "b", "path": "b"}]}}
FROM_MAP = {"envFrom": [{"configMapRef": {"name": "settings"}}]}


@pytest.mark.parametrize("command", ["check", "preview"])
@pytest.mark.parametrize(
    ("fields", "is_reported"),
    [
        ({"container": FROM_MAP}, True),
        ({"container": read_key("configMapKeyRef", "a")}, True),
        ({"container": read_key("configMapKeyRef", "b")}, False),
        ({"container": read_key("secretKeyRef", "a")}, False),
        ({"volumes": [VOLUME]}, True),
        ({"volumes": [PROJECTED]}, True),
        ({"volumes": [OTHER_KEY]}, False),
        ({"transformer": {"containers": [{**CONTAINER, **FROM_MAP}]}}, True),
        ({}, False),
    ],
)
def test_new_content_that_the_pods_read_bypasses_the_plan(compare, command, fields, is_reported):
    before = [build_service(plan=PLAN, **fields), build_map(a="1", b="1")]
    text = compare(command, before, [build_map(a="2", b="1")], "--setup=rollouts")
    assert ("warning [IC7210] (ConfigMap lab/settings" in text) == is_reported


def test_a_runtime_can_read_that_content(compare):
    formats = {"supportedModelFormats": [{"name": "sklearn", "autoSelect": True}]}
    spec = {"containers": [{**CONTAINER, **FROM_MAP}], **formats}
    runtime = build("serving.kserve.io/v1alpha1", "ServingRuntime", "sklearn", spec)
    service = {**build_service("Standard", PLAN), "spec": {"predictor": MODEL}}
    before = [service, runtime, build_map(a="1")]
    assert "[IC7210]" in compare("check", before, [build_map(a="2")], "--setup=ingressctl")


def test_that_content_is_read_from_a_cluster(api, tmp_path):
    stored = build_service(plan=PLAN, container=FROM_MAP), build_map(a="1"), build_map("unused")
    api.manifests += (apply_merge_patch(obj, {"metadata": {"uid": "1"}}) for obj in stored)
    flags = ("-f-", "--kubeconfig", api.kubeconfig(tmp_path / "config"), "--setup=rollouts")
    for value, is_reported in (("1", False), ("2", True)):
        stdin = f"{json.dumps(build_map(a=value))}\n{json.dumps(build_map('unused'))}".encode()
        assert ("[IC7210]" in run("check", *flags, stdin=stdin).out) == is_reported
    assert not any("unused" in path for _, path, _ in api.requests)


def test_a_secret_is_reported_without_its_content(compare):
    service = build_service(plan=PLAN, container=read_key("secretKeyRef", "a"))
    old, new = (build_map(kind="Secret", a=text) for text in ("b2xk", "bmV3"))
    text = compare("check", [service, old], [new], "--setup=rollouts")
    assert "info [IC7210] (Secret lab/settings" in text
    assert "bmV3" not in text


def test_content_under_a_new_name_starts_the_plan(compare):
    renamed = {"envFrom": [{"configMapRef": {"name": "settings-2"}}]}
    before = [build_service(plan=PLAN, container=FROM_MAP), build_map(a="1")]
    after = [build_service(plan=PLAN, container=renamed), build_map("settings-2", a="2")]
    text = compare("check", before, after, "--setup=rollouts")
    assert ("[IC7206]" in text, "[IC7210]" in text) == (True, False)


@pytest.mark.parametrize("command", ["check", "preview"])
@pytest.mark.parametrize(("old", "new"), [(None, PLAN), (PLAN, APPROVED), (APPROVED, None)])
@pytest.mark.parametrize(
    ("mode", "setup", "disallowed", "is_replaced"),
    [
        ("Knative", "rollouts", "example.com/other", True),
        ("Knative", "rollouts", PLAN_ANNOTATION, False),
        ("Standard", "beside", "example.com/other", True),
        ("Standard", "beside", PLAN_ANNOTATION, False),
        ("Knative", "ingressctl", "example.com/other", False),
    ],
)
def test_an_edit_of_a_plan_that_kserve_copies_replaces_the_pods(
    compare, command, old, new, mode, setup, disallowed, is_replaced
):
    before = [build_service(mode, old), build_config(disallowed)]
    text = compare(command, before, [build_service(mode, new)], "--setup", setup)
    assert ("warning [IC7250]" in text) == is_replaced
    if command == "preview":
        assert ("new revision" in text or "pods restart" in text) == is_replaced


def test_pods_that_a_new_model_replaces_anyway_are_not_named(compare):
    before, after = ({"plan": PLAN}, {"plan": APPROVED, "version": 2})
    flags = ("--setup=rollouts",)
    assert "IC7250" not in compare(
        "check", [build_service(**before)], [build_service(**after)], *flags
    )
    paired = ([build_service(transformer=POD, **fields)] for fields in (before, after))
    assert "replaces the pods of the transformer help" in compare("check", *paired, *flags)


def test_a_stopped_service_has_no_pods_to_replace(compare):
    stop = {"metadata": {"annotations": {STOP_ANNOTATION: "true"}}}
    before, after = (apply_merge_patch(build_service(plan=plan), stop) for plan in (PLAN, APPROVED))
    assert "IC7250" not in compare("check", [before], [after], "--setup=rollouts")


def test_a_release_without_the_setting_needs_an_upgrade(compare):
    before, after = ([build_service("Serverless", plan)] for plan in (PLAN, APPROVED))
    flags = ("--setup=rollouts", "--kserve-release=0.14")
    assert "upgrade KServe to 0.15.0 or later" in compare("check", before, after, *flags)


def check(*objects, flags=("--setup=rollouts",)):
    stdin = "\n".join(map(json.dumps, objects)).encode()
    return run("check", "-f-", "--against=none", *flags, stdin=stdin).out


def test_the_cost_is_announced_where_the_configuration_shows_it():
    assert "info [IC7250]" in check(build_service(plan=PLAN), build_config())
    assert "IC7250" not in check(build_service(plan=PLAN), build_config(PLAN_ANNOTATION))
    assert "IC7250" not in check(build_service(plan=PLAN))


@pytest.mark.parametrize(
    ("mode", "plan", "scheduler", "is_reported"),
    [
        ("Knative", PLAN, "kai-scheduler", True),
        ("Knative", PLAN, "kaito", False),
        ("Knative", None, "kai-scheduler", False),
        ("Standard", PLAN, "kai-scheduler", False),
    ],
)
def test_kai_makes_a_gang_of_a_revision(mode, plan, scheduler, is_reported):
    service = build_service(mode, plan, schedulerName=scheduler)
    assert ("warning [IC7251]" in check(service, flags=["--setup=ingressctl"])) == is_reported


@pytest.mark.parametrize("setup", ["beside", "ingressctl"])
def test_a_plan_cannot_roll_out_a_multi_node_predictor(setup):
    model = {"modelFormat": {"name": "huggingface"}, "storageUri": "pvc://weights/big"}
    patch = {
        "metadata": {"annotations": {"serving.kserve.io/autoscalerClass": "none"}},
        "spec": {"predictor": {"containers": None, "model": model, "workerSpec": {}}},
    }
    service = apply_merge_patch(build_service("Standard", PLAN), patch)
    assert "[IC7201]" in check(service, flags=["--setup", setup])


@pytest.mark.parametrize(
    ("release", "is_ready"), [("0.19", True), ("0.20", False), ("master", True)]
)
def test_one_release_of_kserve_deletes_the_workers(release, is_ready):
    manifest = REPROS["multi-node-called-ready"] / "input.yaml"
    flags = ("--against=none", "--setup=kserve", "--kserve-release", release)
    result = run("describe", "isvc/big", "-nlab", "-f", manifest, *flags)
    assert result.out.startswith("InferenceService lab/big is ready") == is_ready
