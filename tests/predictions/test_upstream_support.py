"""Each field and key of the newest KServe is modeled, passed through or reported as not checked.

After `make upstream` has added a release, these tests name what still needs that decision.
"""

import fnmatch
import json

import pytest

from ingressctl.api.annotations import upstream_keys
from ingressctl.api.formats import field_types
from ingressctl.api.kserve import releases, upstream
from ingressctl.api.kserve.inferenceservices import FRAMEWORKS
from ingressctl.api.schemas import knative_fields, kserve_fields, unknown_fields
from ingressctl.core.compat import differences
from ingressctl.core.kinds import LLM_INFERENCE_SERVICE
from ingressctl.core.settings import Settings
from ingressctl.plan.coverage import field_rules
from ingressctl.plan.coverage.leaves import Leaf
from tests.cli.cli_runner import run
from tests.cli.conftest import alone  # noqa: F401
from tests.predictions.releases import MODEL, config, service, simulate, write
from tools.upstream import projects

TYPES = upstream.load_types(releases.NEWEST)
POD, CONTAINER = kserve_fields.list_pod_fields(), kserve_fields.list_container_fields()

TARGET = "averageUtilization averageValue type value"
# Each entry lists the fields below one path. The components, and the forms of a model, share one.
MODELED = {
    "InferenceService.spec": "canary tracing",
    "InferenceService.spec.canary": "trafficPercent",
    "InferenceService.spec.tracing": "exporter exporterEndpoint sampler samplerArg",
    "component": "annotations autoScaling batcher canaryTrafficPercent containerConcurrency "
    "deploymentStrategy labels logger maxReplicas minReplicas name scaleMetric scaleMetricType "
    "scaleTarget storageContainerName storageUris timeout workerSpec",
    "component.autoScaling": "metrics",
    "component.autoScaling.metrics": "external podmetric resource type",
    "component.autoScaling.metrics.external": "authenticationRef metric target",
    "component.autoScaling.metrics.external.authenticationRef": "authModes authenticationRef",
    "component.autoScaling.metrics.external.authenticationRef.authenticationRef": "kind name",
    "component.autoScaling.metrics.external.metric": "backend namespace query serverAddress",
    "component.autoScaling.metrics.podmetric": "metric target",
    "component.autoScaling.metrics.podmetric.metric": "backend metricNames operationOverTime query "
    "serverAddress",
    "component.autoScaling.metrics.resource": "name target",
    **{
        f"component.autoScaling.metrics.{source}.target": TARGET
        for source in ("external", "podmetric", "resource")
    },
    "component.batcher": "maxBatchSize maxLatency",
    "component.logger": "metadataAnnotations metadataHeaders mode url",
    "component.storageUris": "mountPath uri",
    "component.workerSpec": "pipelineParallelSize tensorParallelSize",
    "model": "confidential config modelFormat protocolVersion runtime runtimeVersion storage "
    "storageUri type",
    "model.confidential": "enabled resourceId",
    "model.modelFormat": "name version",
    "model.storage": "key parameters path",
    "InferenceGraph.spec": "maxReplicas minReplicas nodes routerTimeouts scaleMetric scaleTarget "
    "timeout",
    "InferenceGraph.spec.nodes": "routerType steps",
    "InferenceGraph.spec.nodes.steps": "condition data dependency mapPredictionsToInstances name "
    "nodeName serviceName serviceUrl weight",
    "InferenceGraph.spec.routerTimeouts": "serverIdle serverRead serverWrite serviceClient",
    "ServingRuntime.spec": "annotations disabled labels multiModel protocolVersions "
    "supportedModelFormats workerSpec",
    "ServingRuntime.spec.supportedModelFormats": "autoSelect name priority version",
    "ServingRuntime.spec.workerSpec": "annotations labels pipelineParallelSize tensorParallelSize",
    "ClusterStorageContainer.spec": "supportedUriFormats supportsMultiModelDownload workloadType",
    "ClusterStorageContainer.spec.supportedUriFormats": "prefix regex",
}
PASSED_THROUGH = {
    # These are copied whole into Kubernetes' objects, as are its own pod and container fields.
    "component": "deploymentStrategy",
    "component.autoScaling": "behavior",
    "InferenceGraph.spec": "affinity nodeName nodeSelector resources serviceAccountName "
    "tolerations",
    "ClusterStorageContainer.spec": "container",
    # These stay in the stored object. Only ModelMesh reads them, or nothing does.
    "ServingRuntime.spec": "builtInAdapter grpcDataEndpoint grpcEndpoint httpDataEndpoint replicas "
    "storageHelper",
    "component.batcher": "timeout",
    "model.storage": "schemaPath",
}
REPORTED = {"component.logger": "batchInterval batchSize marshallerUrl storage"}
SHARED_PATHS = dict.fromkeys(("predictor", "transformer", "explainer"), "component")
SHARED_PATHS |= dict.fromkeys((*FRAMEWORKS, "model", "art"), "model")


def list_unclassified(path, type_name):
    fields = TYPES.get(type_name, {})
    inlined = POD if "containers" in fields else CONTAINER if "image" in fields else ()
    for name, inner in fields.items():
        element = field_types.split_type(inner)[1]
        if name in SHARED_PATHS:
            yield from list_unclassified(SHARED_PATHS[name], element)
        elif name in f"{PASSED_THROUGH.get(path)} {REPORTED.get(path)}".split() or name in inlined:
            continue
        elif name in MODELED.get(path, "").split():
            yield from list_unclassified(f"{path}.{name}", element)
        else:
            yield f"{path}.{name}"


@pytest.mark.parametrize(
    "kind", ["InferenceService", "InferenceGraph", "ServingRuntime", "ClusterStorageContainer"]
)
def test_each_field_is_modeled_passed_through_or_reported(kind):
    assert TYPES[kind].keys() <= {"spec", "disabled"}
    assert sorted(set(list_unclassified(f"{kind}.spec", TYPES[kind]["spec"]))) == []


def test_the_kinds_that_share_a_spec_still_do():
    assert TYPES["ClusterServingRuntime"] == TYPES["ServingRuntime"]
    assert TYPES["LLMInferenceServiceConfig"] == TYPES["LLMInferenceService"]


@pytest.mark.parametrize("field", REPORTED["component.logger"].split())
def test_a_field_that_is_not_implemented_is_reported(tmp_path, field):
    value = {"storage": {"path": "logs"}, "batchSize": 2}.get(field, "1s")
    logged = service(predictor={"model": MODEL, "logger": {"mode": "all", field: value}})
    path = write(tmp_path / "input.json", [config(), logged])
    result = run("check", "-f", path, "--against", "none", "--setup", "ingressctl", "-o", "json")
    found = [
        item["message"] for item in json.loads(result.out)["findings"] if item["code"] == "IC1402"
    ]
    assert len(found) == 1
    assert f"logger.{field}" in found[0]


def build_sample(type_name):
    wrappers, element = field_types.split_type(type_name)
    value = {"string": "a", "integer": 70, "boolean": True, "any": "1"}.get(element, {"name": "a"})
    return {"": value, field_types.LIST: [value], field_types.MAP: {"a": value}}[wrappers]


PREDICTOR = TYPES["InferenceService.spec.predictor"]


@pytest.mark.parametrize("field", sorted(POD & PREDICTOR.keys() - {"containers"}))
def test_each_field_of_a_pod_reaches_the_deployment(field):
    value = build_sample(PREDICTOR[field])
    written = service(predictor={"model": MODEL, field: value})
    deployment = simulate("", config(), written, setup="ingressctl")["Deployment", "m-predictor"]
    assert deployment["spec"]["template"]["spec"].get(field) == value


def test_a_new_field_of_an_llm_service_is_not_checked():
    """Its rules list what is evaluated or harmless, so a field that is in neither list is safe."""
    rules = field_rules.RULES[LLM_INFERENCE_SERVICE]
    unchecked = [
        name
        for name, inner in TYPES["LLMInferenceService.spec"].items()
        if name not in ("prefill", "router")
        and field_rules.classify(Leaf(("spec", name, "a"), inner, (), ()), rules) == "unchecked"
    ]
    assert unchecked == ["rolloutStrategy", "runtime"]


REVIEWED_KEYS = {
    "modeled": "autoscalerClass deploymentMode disable-auto-update enable-metric-aggregation "
    "enable-prometheus-scraping enable-tag-routing gke-accelerator gpu-resource-types "
    "lora-model-routing-strategy metrics model-based-routing-enabled model-based-routing-only "
    "route-rule-naming s3-* server-type stop storage-initializer-uid storageSecretName "
    "targetUtilizationPercentage",
    "about pods or responses, not routes": "disable-localmodel enable-served-by-header exp-dra-* "
    "exp-modelexpress-* kernel* logger-secret-* nodegroup pvc-*",
    "written by KServe": "accelerator-type import-* inference-pool-migrated inferencegraph "
    "inferencepool-migrated inferenceservice kind llmisvc* managed-by model-uri routing-group "
    "trainedmodel-allocated",
}


def test_each_key_is_reviewed_or_not_checked():
    patterns = [f"serving.kserve.io/{name}" for name in " ".join(REVIEWED_KEYS.values()).split()]
    keys = fnmatch.filter(upstream.load_settings(releases.NEWEST).metadata, "serving.kserve.io/*")
    left = {key for key in keys if not any(fnmatch.fnmatchcase(key, item) for item in patterns)}
    assert left == upstream_keys.UNMODELED_KEYS
    assert all(map(upstream_keys.is_unchecked, left))


@pytest.mark.parametrize("release", releases.RELEASES, ids=lambda release: release.name)
def test_no_declared_key_is_called_a_mistake(release):
    for key in upstream.load_settings(release).metadata:
        assert not upstream_keys.find_meant(key)
        assert not upstream_keys.is_invented(key)


@pytest.mark.parametrize("release", releases.RELEASES, ids=lambda release: release.name)
def test_a_releases_own_defaults_draw_no_finding(tmp_path, release):
    declared = upstream.load_settings(release)
    values = {key: dict(fields) for key, fields in declared.defaults.items()}
    for setting, source in declared.chart.items():
        key, field = setting.split(".")
        values[key][field] = source.default
    path = write(tmp_path / "input.json", [config(keys=values)])
    result = run("check", "-f", path, "--against", "none", "--kserve-release", release.name)
    assert "0 errors, 0 warnings, 0 infos" in result.out + result.err


@pytest.mark.parametrize(
    "row", [row for row in differences.TABLE if row.adopted], ids=lambda row: row.name
)
def test_a_switch_is_on_from_the_release_that_adopted_it(row):
    def is_enabled(compat, release):
        return Settings(differences.Compat.parse(compat), kserve_release=release).is_enabled(row.id)

    names = [release.name for release in releases.RELEASES]
    assert not is_enabled("kserve", names[names.index(row.adopted) - 1])
    assert is_enabled("kserve", row.adopted)
    assert not is_enabled(f"kserve,-{row.name}", row.adopted)


@pytest.mark.parametrize(("setup", "has_pods"), [("ingressctl", False), ("kserve", True)])
@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_only_ingressctl_stops_a_suspended_service(setup, has_pods, mode):
    def list_kinds(suspend):
        return {
            kind
            for kind, _ in simulate("0.22", config(), service(mode, suspend=suspend), setup=setup)
        }

    assert "Service" in list_kinds(False)
    assert ("Service" in list_kinds(True)) == has_pods


@pytest.mark.parametrize(("setup", "code"), [("ingressctl", "IC3501"), ("kserve", "IC1701")])
def test_suspending_a_service_fails_the_check(tmp_path, setup, code):
    old = write(tmp_path / "old.json", [config(), service()])
    new = write(tmp_path / "new.json", [config(), service(suspend=True)])
    result = run("check", "-f", new, "--against", old, "--setup", setup)
    assert f"caused by {code}" in result.out + result.err


def build_object(types, type_name):
    """Return a value with every field of a type."""
    wrappers, element = field_types.split_type(type_name)
    fields = {name: build_object(types, inner) for name, inner in types.get(element, {}).items()}
    return {"a": fields} if field_types.MAP in wrappers else fields


@pytest.mark.parametrize("kind", knative_fields.KINDS, ids=lambda kind: kind[1])
def test_no_field_of_knative_is_unknown(kind):
    types = projects.KNATIVE.load(list(projects.KNATIVE.tags)[-1])["fields"]
    unknown = unknown_fields.find(build_object(types, kind[1]), knative_fields.get_tree(kind))
    assert kind[1] in types
    assert [field.path for field in unknown] == []
