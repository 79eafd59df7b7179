"""`check` validates a plan's comparison, and `canary status` reports its result."""

import base64
import gzip
import io
import json

import pytest
import yaml

from ingressctl.api.comparison import requests
from ingressctl.api.kserve import rollout_plans, rollouts
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.kserve.rollout_plans import PlanError
from ingressctl.api.kserve.rollouts import Comparison, Progress
from ingressctl.sources.kserve.rollouts import target
from tests.builders import inference_service
from tests.cli import mesh_inputs as mesh
from tests.cli.cli_runner import run
from tests.unit.plan.installation.objects import RUNTIME

PLAN = "{compare: {configMap: rows}, steps: [{weight: 10}, {weight: 100}]}"
ROW = '{"instances": [1]}\n'


def build_config_map(text=ROW, name="rows"):
    metadata = {"name": name, "namespace": "a"}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": {"r": text}}


def build_service(plan=PLAN, version=2, **model):
    def build_model(number):
        uri = f"gs://models/{number}"
        return {"modelFormat": {"name": "sklearn"}, "storageUri": uri, **model}

    annotations = {"serving.kserve.io/deploymentMode": "Standard", rollouts.PLAN_ANNOTATION: plan}
    canary = {"trafficPercent": 0, "predictor": {"name": "blue", "model": build_model(version)}}
    return inference_service(
        {"predictor": {"model": build_model(1)}, "canary": [canary]},
        name="m",
        namespace="a",
        annotations=annotations,
    )


def run_offline(*args, objects):
    flags = ("-f", "-", "--against", "none", "--provider", "istio", "--assume", "ready")
    return run(*args, *flags, stdin=yaml.safe_dump_all(objects).encode())


def list_problems(result):
    found = (item for item in json.loads(result.out)["findings"] if item["code"] == "IC7204")
    return [(item["level"], item["message"].partition("run: ")[2]) for item in found]


@pytest.mark.parametrize(
    ("fields", "message"),
    [
        ("{}", "compare: Object missing required field `configMap`"),
        ("{configMap: ../secrets/a}", "compare.configMap: it is not a valid name"),
        ("{configMap: a, minAgreemnt: 9}", "compare: Object contains unknown field"),
        ("{configMap: a, minAgreement: 0.99}", "compare.minAgreement: invalid value '0.99'"),
        ("{configMap: a, maxCanaryErrors: ''}", "compare.maxCanaryErrors: invalid value ''"),
        ("{configMap: a, maxLatencyRatio: nan}", "compare.maxLatencyRatio: invalid value"),
        ("{configMap: a, tolerance: [1, -1]}", "compare.tolerance: invalid value '-1'"),
        ("{configMap: a, path: '@other.invalid/'}", "compare.path: "),
        ('{configMap: a, path: "/a\\r\\nb"}', "compare.path: "),
        ("{configMap: a, concurrency: 5}", "compare.concurrency: "),
        ("{configMap: a, rate: nan}", "compare.rate: "),
        ("{configMap: a, timeout: 0s}", "compare.timeout: it is out of range"),
        ("{configMap: a, responseTimeout: 7h}", "compare.responseTimeout: it is out of range"),
        ("", "compare: Expected `object"),
    ],
)
def test_an_invalid_comparison_names_its_field(fields, message):
    with pytest.raises(PlanError) as raised:
        rollout_plans.parse(f"steps: [{{weight: 1}}]\ncompare: {fields}")
    assert str(raised.value).startswith(message)


def test_progress_from_before_comparisons_loads():
    text = '{"canary":"b","phase":"Progressing","step":2,"steps":3,"weight":50,"revision":"f0"}'
    progress = rollouts.parse_progress({rollouts.PROGRESS_ANNOTATION: text})
    assert (progress.weight, progress.comparison, progress.needs_comparison) == (50, None, False)


@pytest.mark.parametrize(
    ("others", "level", "text"),
    [
        ([build_config_map(ROW + '{"private')], "error", "r:2"),
        ([build_config_map("\n")], "error", "it has no requests"),
        ([build_config_map("{}\n" * 10_001)], "error", "more than 10000 requests"),
        ([build_config_map(ROW + " " * (1 << 20))], "error", "the API server accepts 1 MiB"),
        ([build_config_map(ROW + " " * (1 << 18))], "info", "client-side apply rejects"),
        ([build_config_map(name="row")], "error", "is not in the input"),
        ([], "info", "is not in the input"),
    ],
)
def test_check_reports_unusable_requests(others, level, text):
    result = run_offline("check", "-ojson", objects=[build_service(), *others])
    ((found, problem),) = list_problems(result)
    assert (found, text in problem, "private" in result.out) == (level, True, False), problem


def test_check_accepts_valid_requests_unless_the_model_serves_grpc():
    for model, count in (({}, 0), ({"protocolVersion": "grpc-v2"}, 1)):
        objects = [build_service(**model), build_config_map()]
        assert len(list_problems(run_offline("check", "-ojson", objects=objects))) == count


@pytest.mark.parametrize(
    ("stored", "text"),
    [(build_config_map(), ""), (build_config_map("["), "r:1"), (None, "does not exist")],
)
def test_check_reads_the_requests_from_the_cluster(api, tmp_path, stored, text):
    api.manifests += filter(None, [build_service(), stored])
    problems = list_problems(run("check", "-ojson", "--kubeconfig", api.kubeconfig(tmp_path / "k")))
    assert [text in problem for _, problem in problems] == ([True] if text else [])


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
@pytest.mark.parametrize(
    ("labels", "policy", "text"),
    [
        ({}, mesh.STRICT, "the controller is outside the mesh"),
        (mesh.SIDECAR, mesh.STRICT, ""),
        (mesh.SIDECAR, mesh.allow("lab", "istio-system"), "from the controller's comparison"),
        (mesh.SIDECAR, mesh.allow("lab", "istio-system", "ingressctl"), ""),
    ],
)
def test_check_reports_a_mesh_that_refuses_the_controller(mode, labels, policy, text):
    objects = (policy, mesh.RELEASE, mesh.component("controller", labels))
    annotations = {rollouts.PLAN_ANNOTATION: PLAN}
    output = " ".join(
        mesh.run("check", objects=objects, mode=mode, annotations=annotations).split()
    )
    assert text in output if text else "the controller" not in output, output


def test_no_command_predicts_that_a_comparison_passes():
    result = run_offline("canary", "m", "status", objects=[build_service()])
    assert (
        "Rollout: Progressing, step 1 of 2, blue at 0% (Comparing)\nComparison: Pending"
        in result.out
    ), result


def build_compared(phase, result, **fields):
    """Return a service whose stored progress has this result for its current model."""
    text = PLAN.replace("rows}", "rows, minAgreement: 99%, ignoreFields: ['a b'], path: /p}")
    service, plan = build_service(text), rollout_plans.parse(text)
    revision = target.compute_revision(InferenceService(service), "Standard", "blue", plan)
    comparison = Comparison(result, "2 of 9 responses differ", **fields)
    progress = Progress("blue", phase, 1, 2, 0, "", revision, held=True, comparison=comparison)
    return {**service, "status": rollouts.with_progress({}, progress)}


def test_status_prints_the_command_that_shows_the_details():
    objects = [build_compared("RolledBack", "Failed")]
    command = (
        "kubectl get configmap rows -n a -o json | ingressctl canary m compare blue -n a -d @- "
        "--min-agreement 99% --ignore-field 'a b' --path /p"
    )
    output = run_offline("canary", "m", "status", objects=objects).out
    assert f"Comparison: Failed: 2 of 9 responses differ\nDetails: {command}\n" in output
    assert "enable-tag-routing" in output
    report = json.loads(run_offline("canary", "m", "status", "-ojson", objects=objects).out)
    assert report["compareCommand"] == command
    assert report["rollout"]["comparison"]["result"] == "Failed"


def test_status_prints_no_command_once_the_comparison_has_passed():
    objects = [build_compared("Succeeded", "Passed")]
    assert "Details:" not in run_offline("canary", "m", "status", objects=objects).out


def test_status_prints_no_command_for_requests_that_may_not_exist():
    for service in (build_service(), build_compared("RolledBack", "Inconclusive", unreadable=True)):
        assert "Details:" not in run_offline("canary", "m", "status", objects=[service]).out


def test_status_does_not_ask_for_an_annotation_that_the_service_has():
    service = build_compared("RolledBack", "Failed")
    service["metadata"]["labels"] = {"networking.kserve.io/visibility": "cluster-local"}
    service["metadata"]["annotations"]["serving.kserve.io/enable-tag-routing"] = "true"
    assert "enable-tag-routing" not in run_offline("canary", "m", "status", objects=[service]).out


def test_the_progress_of_a_new_attempt_has_the_cause_of_the_last_one():
    objects = [build_compared("Progressing", "Inconclusive")]
    output = run_offline("canary", "m", "status", objects=objects).out
    assert "(Comparing) (the last attempt was inconclusive: 2 of 9 responses differ)\n" in output


def test_a_piped_config_map_has_the_locations_that_the_status_names():
    config_map = build_config_map("\n" + ROW)
    config_map["binaryData"] = {"a.gz": base64.b64encode(gzip.compress(ROW.encode())).decode()}
    stream = io.BytesIO(json.dumps(config_map, indent=4).encode())
    assert [request.location for request in requests.parse(stream)] == ["a.gz:1", "r:2"]


@pytest.mark.parametrize(
    ("fields", "message"),
    [
        ({"data": {"a": ROW, "b": ROW}}, "b: the requests are larger than"),
        ({"binaryData": {"a": "A"}}, "a: the value is not base64"),
        ({"data": {"a": 1}}, "a: the value is not text"),
    ],
)
def test_an_unusable_config_map_names_the_key(fields, message):
    with pytest.raises(requests.RequestError, match=message):
        list(requests.parse_config_map(fields, max_bytes=len(ROW) + 1))


def test_promote_warns_of_a_canary_that_has_not_passed():
    objects = [build_compared("Progressing", "Inconclusive")]
    result = run_offline("canary", "m", "promote", "--dry-run", objects=objects)
    assert "canary blue has not passed its comparison" in result.err, result


@pytest.mark.parametrize(("version", "starts"), [(3, True), (2, False)])
def test_a_preview_says_that_another_model_starts_the_plan(tmp_path, version, starts):
    deployed = [build_config_map(), build_compared("RolledBack", "Failed"), RUNTIME]
    deployed[1]["metadata"]["uid"] = "1"
    plan = deployed[1]["metadata"]["annotations"][rollouts.PLAN_ANNOTATION]
    edited = build_service(plan, version)
    edited["spec"]["predictor"]["maxReplicas"] = 3
    (tmp_path / "dump.yaml").write_text(yaml.safe_dump_all(deployed))
    flags = ("--against", tmp_path / "dump.yaml", "--provider", "istio")
    result = run("preview", "-f", "-", *flags, stdin=yaml.safe_dump(edited).encode())
    text = "if its answers agree, the canary gets 10%, 100% of the traffic"
    assert (text in result.err) == starts, result.err
