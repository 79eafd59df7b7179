"""The objects that the components phase creates and deletes, and the status that it reports."""

from typing import Any

from ingressctl.api.refs import Raw, Ref
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.inferenceservice.builders import AVAILABLE, SKLEARN, XGBOOST

RUNTIME = builders.runtime("rt", SKLEARN)
PREDICTOR = {"predictor": {"model": builders.model()}}
STANDARD_NAMES = [
    "Service team-a/iris-predictor",
    "Deployment team-a/iris-predictor",
    "HorizontalPodAutoscaler team-a/iris-predictor",
]


def wanted(outcome: Any) -> list[str]:
    return [str(child.ref) for child in outcome.children]


def test_a_service_comes_before_its_deployment_and_that_before_its_autoscaler() -> None:
    outcome = builders.reconcile(builders.service(PREDICTOR), RUNTIME)
    assert wanted(outcome) == STANDARD_NAMES
    service, deployment, autoscaler = outcome.children
    assert deployment.after == (service.ref,)
    assert autoscaler.after == (deployment.ref,)


def test_deployments_are_declared_only_with_managed_workloads() -> None:
    ours = builders.settings(write=frozenset({"routes"}))
    outcome = builders.reconcile(builders.service(PREDICTOR), RUNTIME, chosen=ours)
    assert wanted(outcome) == ["Service team-a/iris-predictor"]


def test_missing_runtime_changes_nothing_and_sets_a_condition() -> None:
    step = builders.step(builders.service(PREDICTOR), builders.owned("Service", "iris-predictor"))
    assert step.changes.is_empty
    assert step.outcome.keep.everything
    condition = builders.condition(step.outcome, "PredictorReady")
    assert (condition["status"], condition["reason"]) == ("False", "NoSupportingRuntime")
    assert [event.reason for event in step.outcome.events] == ["InternalError"]
    silent = builders.reconcile(builders.service(PREDICTOR), chosen=builders.settings("kserve"))
    assert builders.condition(silent, "PredictorReady")["status"] == "Unknown"


def canary(**model: Any) -> dict[str, Any]:
    return {"trafficPercent": 20, "predictor": {"name": "b", "model": builders.model(**model)}}


def test_a_canary_without_runtime_leaves_the_stable_alone() -> None:
    """The canary keeps its objects and gets no traffic, and a finding names the field."""
    spec = {**PREDICTOR, "canary": [canary(name="xgboost")]}
    stored = builders.owned("Deployment", "iris-b-predictor", status={"availableReplicas": 0})
    step = builders.step(builders.service(spec), RUNTIME, stored)
    assert wanted(step.outcome) == STANDARD_NAMES
    assert not step.outcome.errors
    assert step.changes.deleted == ()
    assert [finding.path for finding in step.outcome.findings] == ["spec.canary[0].predictor"]
    assert builders.condition(step.outcome, "CanaryPredictorReady")["status"] == "False"
    failed = builders.reconcile(builders.service(spec), RUNTIME, chosen=builders.settings("kserve"))
    assert "fails to build resources for canary b" in failed.errors[0].message


def test_a_canary_of_another_format_chooses_for_itself() -> None:
    spec = {**PREDICTOR, "canary": [canary(name="xgboost")]}
    outcome = builders.reconcile(builders.service(spec), RUNTIME, builders.runtime("xgb", XGBOOST))
    deployment = builders.child(outcome, "apps/Deployment", "iris-b-predictor")
    assert deployment["spec"]["template"]["spec"]["containers"][0]["image"] == "example/xgb:1"
    assert outcome.status is not None
    assert outcome.status["clusterServingRuntimeName"] == "rt"


def test_removed_component_loses_its_objects_and_status() -> None:
    conditions = [{"type": "TransformerReady", "status": "True", "severity": "Info"}]
    status = {"components": {"transformer": {"url": "http://t"}}, "conditions": conditions}
    obj = {**builders.service(PREDICTOR), "status": status}
    stored = builders.owned("Deployment", "iris-transformer", status=AVAILABLE)
    stored["metadata"]["labels"]["component"] = "transformer"
    step = builders.step(obj, RUNTIME, stored)
    assert step.changes.deleted == (Ref("apps", "Deployment", "team-a", "iris-transformer"),)
    assert not builders.condition(step.outcome, "TransformerReady")
    kept = builders.step(obj, RUNTIME, stored, chosen=builders.settings("kserve"))
    assert kept.changes.deleted == ()
    assert builders.condition(kept.outcome, "TransformerReady")["status"] == "True"


def test_a_foreign_object_of_a_component_name_is_left_alone() -> None:
    foreign = builders.owned("Service", "iris-predictor", spec={"ports": [{"port": 1}]})
    foreign["metadata"]["ownerReferences"] = []
    step = builders.step(builders.service(PREDICTOR), RUNTIME, foreign)
    assert "IC5101" in [finding.code for finding in step.changes.findings]
    assert foreign not in step.changes.changed


def test_workers_of_a_multi_node_predictor_are_not_cleaned_up() -> None:
    runtime = builders.runtime(
        "rt", SKLEARN, workerSpec={"containers": [{"name": "worker-container"}]}
    )
    spec = {"predictor": {"model": builders.model() | {"storageUri": "pvc://m"}, "workerSpec": {}}}
    service = builders.service(spec, annotations={"serving.kserve.io/autoscalerClass": "none"})
    worker = builders.owned("Deployment", "iris-predictor-worker")
    orphan = builders.owned("Deployment", "iris-old-predictor")
    step = builders.step(service, runtime, worker, orphan)
    assert [ref.name for ref in step.changes.deleted] == ["iris-old-predictor"]


def test_stop_deletes_the_workloads_and_wipes_the_status_once() -> None:
    stopped = {"serving.kserve.io/stop": "True"}
    status = {"url": "http://u", "deploymentMode": "Standard", "servingRuntimeName": "rt"}
    obj: Raw = {**builders.service(PREDICTOR, annotations=stopped), "status": status}
    step = builders.step(obj, RUNTIME, builders.owned("Deployment", "iris-predictor", AVAILABLE))
    assert [str(ref) for ref in step.changes.deleted] == STANDARD_NAMES[1:2]
    assert step.outcome.status is not None
    assert step.outcome.status.keys() == {"deploymentMode", "conditions"}
    assert builders.condition(step.outcome, "PredictorReady")["reason"] == "Stopped"
    assert builders.condition(step.outcome, "Stopped")["status"] == "True"


def test_ready_needs_every_component() -> None:
    """KServe considers only the predictor."""
    spec = {**PREDICTOR, "transformer": {"containers": [{"name": "t", "image": "example/t:1"}]}}
    objects = (
        RUNTIME,
        builders.owned("Deployment", "iris-predictor", AVAILABLE),
        builders.owned("Deployment", "iris-transformer", {"conditions": []}),
    )
    better = builders.reconcile(builders.service(spec), *objects)
    assert builders.condition(better, "TransformerReady")["status"] == "False"
    assert "severity" not in builders.condition(better, "TransformerReady")
    kserve = builders.reconcile(
        builders.service(spec), *objects, chosen=builders.settings("kserve")
    )
    assert builders.condition(kserve, "TransformerReady")["severity"] == "Info"


def test_placeholders_with_quotes() -> None:
    """Each string is rendered as a separate template."""
    runtime = builders.runtime("rt", SKLEARN)
    runtime["spec"]["containers"][0]["args"] = ['--x={{index .Labels "team"}}']
    obj = builders.service(PREDICTOR, labels={"team": "blue"})
    outcome = builders.reconcile(obj, runtime)
    pod = builders.child(outcome, "apps/Deployment", "iris-predictor")["spec"]["template"]["spec"]
    assert pod["containers"][0]["args"] == ["--x=blue"]
    refused = builders.reconcile(obj, runtime, chosen=builders.settings("kserve"))
    assert "failed to replace placeholders" in refused.errors[0].message


def test_a_component_may_be_stopped_alone() -> None:
    spec = {
        **PREDICTOR,
        "transformer": {
            "annotations": {"serving.kserve.io/stop": "TRUE"},
            "containers": [{"name": "t", "image": "example/t:1"}],
        },
    }
    stored = builders.owned("Deployment", "iris-transformer", AVAILABLE)
    step = builders.step(builders.service(spec), RUNTIME, stored)
    assert wanted(step.outcome) == STANDARD_NAMES
    assert [ref.name for ref in step.changes.deleted] == ["iris-transformer"]


def test_model_mesh_waits_for_the_url_of_the_predictor() -> None:
    """ModelMesh manages the predictor, and the transformer is a Knative Service."""
    mesh = {"serving.kserve.io/deploymentMode": "ModelMesh"}
    transformer = {"containers": [{"name": "t", "image": "example/t:1"}]}
    obj = builders.service({**PREDICTOR, "transformer": transformer}, annotations=mesh)
    waiting = builders.reconcile(obj, mode="Knative")
    assert (waiting.requeue_after, waiting.status, waiting.children) == (3.0, None, ())
    assert waiting.keep.everything
    url = {"components": {"predictor": {"url": "http://mesh"}}}
    served = builders.reconcile({**obj, "status": url}, mode="Knative")
    assert wanted(served) == ["KService team-a/iris-transformer"]


def test_a_custom_predictor_has_no_runtime_in_its_status() -> None:
    """KServe leaves the previous runtime's name in the status."""
    custom = {"predictor": {"containers": [{"name": "x", "image": "example/x:1"}]}}
    obj = {**builders.service(custom), "status": {"clusterServingRuntimeName": "rt"}}
    better = builders.reconcile(obj, RUNTIME).status or {}
    assert "clusterServingRuntimeName" not in better
    kserve = builders.reconcile(obj, RUNTIME, chosen=builders.settings("kserve")).status or {}
    assert kserve["clusterServingRuntimeName"] == "rt"


def test_modelmesh_skips_the_requirements_of_knative_mode() -> None:
    """ModelMesh needs no config-autoscaler and has no RoutesReady condition."""
    mesh = builders.reconcile(
        builders.service(
            {"predictor": {"model": builders.model()}, "transformer": {"containers": [{}]}},
            annotations={"serving.kserve.io/deploymentMode": "ModelMesh"},
        )
        | {"status": {"components": {"predictor": {"url": "grpc://mesh:8033"}}}},
        chosen=builders.settings("kserve"),
    )
    assert not mesh.errors
    assert builders.condition(mesh, "RoutesReady") == {}
    assert [ref.name for ref in (child.ref for child in mesh.children)] == ["iris-transformer"]
