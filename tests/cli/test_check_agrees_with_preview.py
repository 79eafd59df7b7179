"""`check` and `preview` report the same errors for a change, and the webhook denies the same."""

import json

import pytest
import yaml

from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.reconcile import registry
from ingressctl.reconcile.admission import decisions
from tests import tiers
from tests.builders import inference_service
from tests.cli.cli_runner import run
from tests.cli.objects import MODEL, POD, build, edit

MODE = "serving.kserve.io/deploymentMode"
TEMPLATE = {"template": {"metadata": {"name": "oak-v1"}, "spec": POD}}
KSERVICE = build("serving.knative.dev/v1", "Service", "oak", TEMPLATE)
CONFIGURATION = build("serving.knative.dev/v1", "Configuration", "oak", TEMPLATE)
REVISION = build("serving.knative.dev/v1", "Revision", "oak-v1", POD)
SERVICE = inference_service(
    {"predictor": MODEL}, name="oak", namespace="lab", annotations={MODE: "Standard"}
)
FORMATS = {"supportedModelFormats": [{"name": "sklearn", "autoSelect": True}]}
RUNTIME = build("serving.kserve.io/v1alpha1", "ServingRuntime", "sklearn", {**POD, **FORMATS})
IMAGE = ("spec", "template", "spec", "containers", 0, "image")
NAME = ("spec", "template", "metadata", "name")
URI = ("spec", "predictor", "model", "storageUri")
CHANGES = {
    "template keeps its name": (KSERVICE, {IMAGE: "oak:2"}, True),
    "template gets a new name": (KSERVICE, {IMAGE: "oak:2", NAME: "oak-v2"}, False),
    "traffic is incomplete": (KSERVICE, {("spec", "traffic"): [{"percent": 50}]}, True),
    "configuration keeps its name": (CONFIGURATION, {IMAGE: "oak:2"}, True),
    "revision changes": (REVISION, {("spec", "timeoutSeconds"): 7}, True),
    "revision is labelled": (REVISION, {("metadata", "labels"): {"a": "b"}}, False),
    "mode changes": (SERVICE, {("metadata", "annotations", MODE): "Knative"}, True),
    "mode gets its old name": (
        SERVICE,
        {("metadata", "annotations", MODE): "RawDeployment"},
        False,
    ),
    "predictor is renamed": (SERVICE, {("spec", "predictor", "name"): "b"}, True),
    "model changes": (SERVICE, {URI: "s3://models/2"}, False),
    "replicas are negative": (SERVICE, {("spec", "predictor", "minReplicas"): -1}, True),
}


def store(obj):
    """Return the object as a cluster would export it."""
    status = {"deploymentMode": "Standard"} if obj["kind"] == "InferenceService" else {}
    return edit(obj, {("metadata", "uid"): "1", ("status",): status})


def select_errors(found):
    return {(item["code"], item["message"]) for item in found if item["level"] == "error"}


@pytest.mark.parametrize("is_export", tiers.sample([False, True]), ids=["manifests", "export"])
@pytest.mark.parametrize("name", tiers.sample(CHANGES, 4))
def test_both_commands_report_the_same_errors(name, is_export, tmp_path):
    before, values, is_denied = CHANGES[name]
    base = (RUNTIME, store(before) if is_export else before)
    (tmp_path / "base.yaml").write_text(yaml.safe_dump_all(base))
    flags = ("-f", "-", "--against", tmp_path, "--knative-serving")
    stdin = yaml.safe_dump(edit(before, values)).encode()
    checked = run("check", *flags, "-o", "json", stdin=stdin)
    previewed = run("preview", *flags, "-o", "traffic-json", stdin=stdin)
    errors = select_errors(json.loads(checked.out)["introduced"])
    assert errors == select_errors(json.loads(previewed.out)["findings"])
    assert (bool(errors), checked.code == 1, previewed.code == 2) == (is_denied,) * 3


@pytest.mark.parametrize("name", CHANGES)
def test_the_webhook_denies_the_same_changes(name):
    before, values, is_denied = CHANGES[name]
    settings = Settings(write=frozenset({"routes", "serving"}))
    reads = Reader(Snapshot.of(()), settings, providers=registry.load_providers())
    old = store(decisions.apply_defaults(before, None, reads))
    new = decisions.apply_defaults(edit(old, values), old, reads)
    assert bool(decisions.review_object(new, old, reads).errors) == is_denied
