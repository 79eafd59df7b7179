"""A take-over or an upgrade keeps every pod template, until an edit changes the pods."""

import copy

import pytest

from ingressctl.api.records import replace
from ingressctl.sources.kserve.inferenceservice import pod_formats, reconcile
from ingressctl.sources.kserve.inferenceservice.workloads import kept_templates
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import promotions
from tests.unit.sources.kserve.inferenceservice import builders

CLASS = "serving.kserve.io/autoscalerClass"
SERVER = {
    "name": "kserve-container",
    "image": "server:1",
    "args": ["--model_name={{.Name}}", "--http_port", "8080"],
}
RUNTIME = builders.runtime("rt", builders.SKLEARN, containers=[SERVER])
CUSTOM = {"containers": [{"name": "kserve-container", "image": "pre:1"}]}
CPU = {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 60}}
SCALED = {"metrics": [{"type": "Resource", "resource": CPU}]}
NEXT = builders.model(storageUri="s3://b/2")
CANARY = [{"trafficPercent": 20, "predictor": {"name": "b", "model": NEXT}}]
AWS = [
    {"name": "AWS_ROLE_ARN", "value": "arn:role"},
    {"name": "AWS_WEB_IDENTITY_TOKEN_FILE", "value": "/var/aws/token"},
    {"name": "AWS_ENDPOINT_URL", "value": "https://s3.example.com"},
    {"name": "AWS_USE_FIPS_ENDPOINT", "value": "true"},
]
DOWNLOADS = {
    "model": {
        "modelFormat": {"name": "sklearn"},
        "env": [{"name": "HF_TOKEN", "value": "first"}, *AWS],
        "volumeMounts": [{"name": "aws", "mountPath": "/var/aws"}],
    },
    "volumes": [{"name": "aws", "secret": {"secretName": "aws"}}],
    "storageUris": [{"uri": "hf://org/base", "mountPath": "/mnt/models"}],
}
OVERRIDE = builders.model(args=["--model_name=flowers"])
SPECS = {
    "arguments": {"predictor": {"model": OVERRIDE}, "canary": CANARY},
    "probe": {"predictor": {"model": builders.model(ports=[{"containerPort": 8081}])}},
    "tracing": {"predictor": {"model": OVERRIDE}, "transformer": CUSTOM, "tracing": {}},
    "keda": {
        "predictor": {"model": builders.model(), "autoScaling": SCALED},
        "transformer": CUSTOM,
        "canary": CANARY,
    },
    "downloads": {"predictor": DOWNLOADS},
    "pod fields": {"predictor": {"model": builders.model(), "hostname": "h", "hostUsers": False}},
    "explainer": {
        "predictor": {"model": builders.model()},
        "explainer": {"containers": [{**CUSTOM["containers"][0], "args": ["--http_port=8080"]}]},
    },
}


def build(name, mode="Standard"):
    spec = copy.deepcopy(SPECS[name])
    if mode == "Knative":
        spec.pop("canary", None)
    return builders.service(spec, annotations={CLASS: "keda"} if name == "keda" else {})


def run(obj, stored=(), *, mode="Standard", chosen=None):
    """Reconcile as a controller. Return the service with its new status, and the workloads."""
    config = builders.config(mode)
    config["data"]["storageInitializer"] = '{"modelVolumeSource": {"hostPath": {"path": "/m"}}}'
    knative = builders.configmap("config-autoscaler", "knative-serving", {})
    reader = builders.reads([config, knative, RUNTIME, obj, *stored], chosen)
    reader.snapshot.is_live = True
    outcome = reconcile.reconcile(obj, reader=reader, now=builders.NOW)
    assert not outcome.errors
    bodies = [child.body for child in outcome.children if "template" in child.body.get("spec", {})]
    workloads = [{**body, "metadata": {**body["metadata"], "uid": "u"}} for body in bodies]
    return {**obj, "status": outcome.status}, workloads


@pytest.fixture
def write(monkeypatch):
    def write(writer, obj, mode="Standard"):
        """Return the workloads that KServe, or else the last release of ingressctl, leaves."""
        if writer.startswith("0."):
            chosen = builders.settings(kserve_release=writer).with_setup("kserve").with_workloads()
            return run(obj, mode=mode, chosen=chosen)[1]
        with monkeypatch.context() as patch:
            patch.setattr(pod_formats, "select", lambda _: pod_formats.FORMER[writer])
            return run(obj, mode=mode)[1]

    return write


def templates(workloads):
    return {item["metadata"]["name"]: item["spec"]["template"] for item in workloads}


def server(workloads, name="iris-predictor"):
    return templates(workloads)[name]["spec"]["containers"][0]


def variables(container):
    return {item["name"]: item.get("value") for item in container.get("env", ())}


WRITERS = [
    *((release, compat) for release in ("0.20", "0.21", "0.22") for compat in ("better", "kserve")),
    ("ingressctl 0.14", "better"),
]


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
@pytest.mark.parametrize(("writer", "compat"), WRITERS)
@pytest.mark.parametrize("name", SPECS)
def test_no_pod_restarts(write, name, writer, compat, mode):
    obj = build(name, mode)
    if (name, writer) == ("keda", "0.20"):  # it runs only a predictor under KEDA
        obj["spec"] = {"predictor": obj["spec"]["predictor"]}
    stored = write(writer, obj, mode)
    for _ in range(2):  # the second reconcile has the first one's record
        obj, desired = run(obj, stored, mode=mode, chosen=builders.settings(compat))
        assert templates(desired) == templates(stored)


def test_the_releases_differ_as_their_source_does(write):
    def describe(release):
        container = server(write(release, build("tracing")))
        probe = server(write(release, build("probe")))["readinessProbe"]["tcpSocket"]["port"]
        return container["args"], "OTEL_SERVICE_NAME" in variables(container), probe

    replaced = ["--http_port", "8080", "--model_name=flowers"]
    assert describe("0.20") == (["--model_name=iris", *replaced], False, 8081)
    assert describe("0.21") == (["--model_name=iris", *replaced], False, 8080)
    assert describe("0.22") == (replaced, True, 8080)
    marked = templates(write("0.21", build("keda")))
    assert {name: item["metadata"]["annotations"][CLASS] for name, item in marked.items()} == {
        "iris-predictor": "keda",
        "iris-b-predictor": "none",
        "iris-transformer": "none",
    }


def test_a_pod_edit_ends_the_exception_only_for_its_component(write):
    stored = write("0.21", build("tracing"))
    obj, _ = run(build("tracing"), stored)
    obj["spec"]["predictor"]["model"]["storageUri"] = "s3://bucket/next"
    obj, desired = run(obj, stored)
    assert server(desired)["args"] == ["--http_port", "8080", "--model_name=flowers"]
    assert variables(server(desired))["OTEL_SERVICE_NAME"] == "iris-predictor"
    assert templates(desired)["iris-transformer"] == templates(stored)["iris-transformer"]
    assert "iris-predictor" not in obj["status"]["annotations"][kept_templates.ANNOTATION]


def test_an_edit_of_routes_or_replicas_keeps_the_template(write):
    stored = write("0.21", build("tracing"))
    obj, _ = run(build("tracing"), stored)
    obj["spec"]["predictor"] |= {"timeout": 300, "minReplicas": 3}
    obj["metadata"]["labels"] = {"networking.kserve.io/visibility": "cluster-local"}
    assert templates(run(obj, stored)[1]) == templates(stored)


@pytest.mark.parametrize("name", ["arguments", "explainer"])
def test_tracing_that_is_turned_on_later_applies_even_if_a_write_fails(write, name):
    """A release without tracing would write the stored template for the new spec too."""
    stored = write("0.21", build(name))
    obj, _ = run(build(name), stored)
    obj["spec"]["tracing"] = {}
    for _ in range(2):
        obj, desired = run(obj, stored)
        assert "OTEL_SERVICE_NAME" in variables(server(desired))


def test_a_new_token_is_not_hidden_by_the_copy_in_the_initializer(write):
    stored = write("0.22", build("downloads"))
    (initializer,) = templates(stored)["iris-predictor"]["spec"]["initContainers"]
    assert variables(initializer)["HF_TOKEN"] == "first"
    obj, _ = run(build("downloads"), stored)
    obj["spec"]["predictor"]["model"]["env"][0]["value"] = "second"
    (initializer,) = templates(run(obj, stored)[1])["iris-predictor"]["spec"]["initContainers"]
    assert "HF_TOKEN" not in variables(initializer)  # the pod webhook copies the new one


def test_a_probe_that_never_succeeded_is_corrected(write):
    model = builders.model(args=["--http_port=8085"], ports=[{"containerPort": 8085}])
    obj = builders.service({"predictor": {"model": model}})
    (stored,) = write("0.21", obj)
    assert server([stored])["readinessProbe"]["tcpSocket"] == {"port": 8080}
    stored["status"] = {"conditions": [{"type": "Progressing", "status": "False"}]}
    assert server(run(obj, [stored])[1])["readinessProbe"]["tcpSocket"] == {"port": 8085}


def test_leaving_kserves_compatibility_replaces_arguments_only_with_the_next_edit(write):
    stored = write("0.21", build("arguments"))
    chosen = builders.settings("kserve")
    obj, _ = run(build("arguments"), stored, chosen=chosen)
    better = replace(chosen, compat=builders.settings().compat)
    for _ in range(2):
        obj, desired = run(obj, stored, chosen=better)
        assert "--model_name=iris" in server(desired)["args"]
    obj["spec"]["predictor"]["model"]["storageUri"] = "s3://b/3"
    _, desired = run(obj, stored, chosen=better)
    assert "--model_name=iris" not in server(desired)["args"]


@pytest.mark.parametrize("writer", ["0.21", "0.22", "ingressctl 0.14"])
def test_a_kept_canary_is_recognized_when_it_is_promoted(write, writer):
    obj = build("arguments")
    obj["spec"]["tracing"] = {}
    canary = templates(write(writer, obj))["iris-b-predictor"]
    assert not promotions.runs_model(canary, templates(run(obj)[1])["iris-predictor"])
    obj["spec"]["predictor"]["model"]["storageUri"] = "s3://b/2"
    assert promotions.runs_model(canary, templates(run(obj)[1])["iris-predictor"])
    obj["spec"]["predictor"]["model"]["args"] = ["--model_name=trees"]
    assert not promotions.runs_model(canary, templates(run(obj)[1])["iris-predictor"])
