"""`preview` lets a cluster judge the changed objects, and falls back to its own rules."""

import json

import pytest
import yaml

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve import kserve_controller
from ingressctl.plan.manifests import last_applied
from tests.apiserver.statuses import StatusError
from tests.cli.cli_runner import run
from tests.unit.plan.checks.objects import config, gateway
from tests.unit.plan.installation.objects import MODEL, RUNTIME, controller, deployment

KSERVE = deployment("kserve-controller-manager", kserve_controller.LABELS, namespace="kserve")
STORED = {**MODEL, "metadata": {**MODEL["metadata"], "uid": "1"}}
FALLBACK = "notice: no server-side dry run"


def with_predictor(**fields):
    return {**MODEL, "spec": {"predictor": {**MODEL["spec"]["predictor"], **fields}}}


def refuse(status, message):
    def admit(obj):
        raise StatusError(status, message)

    return admit


@pytest.fixture
def preview(api, tmp_path):
    api.manifests += [RUNTIME, KSERVE]
    api.admit = lambda obj: obj

    def preview(*objects, flags=()):
        (tmp_path / "input.yaml").write_text(yaml.safe_dump_all(objects))
        kubeconfig = api.kubeconfig(tmp_path / "config", namespace="team-a")
        return run("preview", "-f", tmp_path / "input.yaml", "--kubeconfig", kubeconfig, *flags)

    return preview


def list_writes(api):
    return [(method, path) for method, path, _ in api.requests if method != "GET"]


@pytest.mark.parametrize(("stored", "method"), [([], "POST"), ([STORED], "PATCH")])
def test_only_changed_objects_are_submitted_and_only_as_a_dry_run(api, preview, stored, method):
    api.manifests += stored
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "key"}}
    result = preview(with_predictor(minReplicas=2), RUNTIME, secret)
    ((sent, path),) = list_writes(api)
    assert sent == method
    assert "/namespaces/team-a/inferenceservices" in path
    assert "dryRun=All" in path
    assert FALLBACK not in result.err


def test_the_clusters_defaults_replace_the_built_in_ones(api, preview):
    def admit(obj):
        obj["metadata"]["labels"]["fork"] = "yes"
        return obj

    api.admit = admit
    items = yaml.safe_load(preview(MODEL, flags=["-o", "yaml"]).out)["items"]
    (service,) = (obj for obj in items if obj["kind"] == "InferenceService")
    assert service["metadata"]["labels"] == {"fork": "yes"}
    assert "modelFormat" not in service["metadata"]["annotations"]
    assert "uid" not in service["metadata"]


@pytest.mark.parametrize("status", [400, 403, 422])
def test_a_rejection_fails_the_preview(api, preview, status):
    api.admit = refuse(status, 'admission webhook "policy" denied the request: no owner')
    result = preview(MODEL)
    assert result.code == 2
    assert "the cluster rejects it: admission webhook" in result.err


def test_a_rejection_does_not_repeat_the_object(api, preview):
    message = 'iris is invalid: patch: Invalid value: "map[env:hunter2]": strict decoding error: '
    api.admit = refuse(422, f'{message}unknown field "spec.canary"')
    result = preview(MODEL)
    assert 'unknown field "spec.canary"' in result.err
    assert "needs KServe 0.20" in result.err
    assert "hunter2" not in result.err


def test_a_rejection_that_the_built_in_rules_know_is_reported_once(api, preview):
    api.admit = refuse(403, "denied: 'MinReplicas' cannot be greater than MaxReplicas")
    result = preview(with_predictor(minReplicas=3, maxReplicas=2))
    assert result.err.count("[IC1302]") == 1
    assert "use 3 or more" in result.err


@pytest.mark.parametrize(
    ("installed", "is_rejected"), [(KSERVE, False), (controller("--write=routes,workloads"), True)]
)
def test_acceptance_overrules_the_built_in_rules_only_under_kserve(
    api, preview, installed, is_rejected
):
    api.manifests[-1] = installed
    result = preview(with_predictor(minReplicas=3, maxReplicas=2))
    assert ("[IC1302]" in result.err) == is_rejected
    assert ("[IC3503]" in result.err) != is_rejected


@pytest.mark.parametrize(
    ("status", "message", "reason"),
    [
        (403, 'iris is forbidden: User "me" cannot create resource', "no permission to create it"),
        (404, 'namespaces "team-a" not found', 'namespaces "team-a" not found'),
        (500, "failed calling webhook", "failed calling webhook"),
    ],
)
def test_without_a_verdict_the_built_in_rules_apply(api, preview, status, message, reason):
    api.admit = refuse(status, message)
    result = preview(with_predictor(minReplicas=3, maxReplicas=2))
    assert f"{FALLBACK} (InferenceService team-a/iris: {reason})" in result.err
    assert "[IC1302]" in result.err


@pytest.mark.parametrize(
    "flags",
    [["--no-server-dry-run"], ["--set", "inferenceservice-config.ingress.ingressDomain=a.org"]],
)
def test_nothing_is_submitted_if_it_is_turned_off_or_the_configuration_changes(api, preview, flags):
    assert preview(MODEL, flags=flags).code == 1
    assert list_writes(api) == []


def test_the_clusters_warnings_are_findings(api, preview):
    api.warnings += ['299 - "models need an \\"owner\\", too"', '299 - "deprecated"']
    text = " ".join(preview(MODEL).err.split())
    assert 'the cluster warns: models need an "owner", too' in text
    assert "the cluster warns: deprecated" in text


@pytest.mark.parametrize(("flags", "count"), [([], 1), (["--ignore", "IC7407"], 0)])
def test_the_webhook_does_not_repeat_a_finding(api, preview, flags, count):
    api.warnings += ['299 - "[IC7407] the plan is ignored"', '299 - "[IC7214] only in the cluster"']
    annotations = {"ingressctl.dev/rollout": "steps: [{weight: 10}]"}
    model = {**MODEL, "metadata": {**MODEL["metadata"], "annotations": annotations}}
    text = preview(model, flags=flags).err
    assert text.count("[IC7407]") == count, text
    assert "[IC7214]" in text


def test_an_object_from_server_side_apply_is_applied_by_the_same_manager(api, preview):
    entry = {"manager": "helm", "operation": "Apply", "fieldsV1": {"f:spec": {"f:predictor": {}}}}
    api.manifests.append({**STORED, "metadata": {**STORED["metadata"], "managedFields": [entry]}})
    preview(with_predictor(minReplicas=2))
    ((_, path),) = list_writes(api)
    assert "fieldManager=helm&force=true" in path


def test_without_kserve_an_unknown_canary_field_means_an_old_crd(api, preview):
    api.admit = refuse(400, 'strict decoding error: unknown field "spec.canary"')
    assert "update the CRDs" in preview(MODEL, flags=["--setup", "ingressctl"]).err


def test_a_cluster_without_any_gateway_draws_a_warning(api, preview):
    settings = config(enableGatewayApi=True)
    settings["data"]["deploy"] = '{"defaultDeploymentMode": "Standard"}'
    assert "[IC4609]" in preview(MODEL, settings).err
    assert "[IC4609]" not in preview(MODEL, settings, gateway()).err


def test_a_list_is_submitted_without_its_stored_defaults(api, preview):
    """KServe's webhook answers differently if it has nothing to add."""
    container = {"name": "kserve-container", "image": "prepare:1"}
    applied = apply_merge_patch(MODEL, {"spec": {"transformer": {"containers": [container]}}})
    defaulted = {**container, "resources": {"limits": {"cpu": "1"}}}
    metadata = {"uid": "1", "annotations": {last_applied.ANNOTATION: json.dumps(applied)}}
    patch = {"metadata": metadata, "spec": {"transformer": {"containers": [defaulted]}}}
    api.manifests.append(apply_merge_patch(applied, patch))
    received = []
    api.admit = lambda obj: received.append(obj) or obj
    preview(apply_merge_patch(applied, {"spec": {"predictor": {"minReplicas": 2}}}))
    assert [obj["spec"]["transformer"]["containers"] for obj in received] == [[container]]
