"""Model storage, multi-node predictors and download failures, through whole reconciles."""

import copy
from dataclasses import replace

import pytest

from ingressctl.api.refs import Ref, ref_of
from ingressctl.cli import plugins
from ingressctl.cli.output import describe_format
from ingressctl.core import findings
from ingressctl.core.kinds import POD
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.status import conditions
from ingressctl.plan.checks import runner
from ingressctl.plan.describe import inspector
from ingressctl.plan.simulate import engine
from ingressctl.reconcile.resources import cache_filter
from ingressctl.sources.kserve.inferenceservice import reconcile
from ingressctl.sources.kserve.inferenceservice.errors import ComponentError
from ingressctl.sources.kserve.inferenceservice.workloads.builders import multi_node
from tests.unit.plan.simulate.simulation import Simulation, canaries, service
from tests.unit.sources.kserve.inferencegraph.builders import NOW
from tests.unit.sources.kserve.pods.builders import mounts, pod, storage_container

DEPLOYMENT = Ref("apps", "Deployment", "team-a", "iris-predictor")
CANARY = DEPLOYMENT._replace(name="iris-b-predictor")
SKLEARN = {"modelFormat": {"name": "sklearn"}}


def with_uris(*uris, mode="Standard", **spec):
    entries = [{"uri": uri, "mountPath": f"/mnt/{index}/m"} for index, uri in enumerate(uris)]
    return service(mode, predictor={"model": SKLEARN, "storageUris": entries}, **spec)


def pod_spec(cluster, ref=DEPLOYMENT):
    return cluster.snapshot.get(ref)["spec"]["template"]["spec"]


def put(cluster, *objects, without=()):
    cluster.snapshot = cluster.snapshot.overlay(objects, without=without)
    cluster.reconcile()


def get_condition(cluster, kind="PredictorReady"):
    return conditions.get_condition(cluster.status, kind)


def test_images_claims_and_downloads_can_be_mixed():
    spec = pod_spec(Simulation(with_uris("oci://r/a:1", "oci://r/b:1", "pvc://c/d", "s3://b/m")))
    assert set(mounts(spec["containers"][0])) == {"/mnt/0", "/mnt/1", "/mnt/2/m", "/mnt/3/m"}
    assert [item["name"] for item in spec["initContainers"]] == [
        "modelcar-init",
        "modelcar-init-1",
        "storage-initializer",
    ]


def test_a_modelcar_at_another_path_has_the_command_that_kserve_writes():
    sidecar = pod_spec(Simulation(with_uris("oci://r/a:1")))["containers"][1]
    assert sidecar["args"][2].startswith("mkdir -p /mnt/0 && ln -sf ")


@pytest.mark.parametrize(
    ("compat", "own", "uris"),
    [
        ("kserve", {}, []),
        ("better", {}, ["s3://b/m"]),
        ("better", {"storageUris": [{"uri": "s3://b/new"}]}, ["s3://b/new"]),
        ("better", {"model": {**SKLEARN, "storageUri": "s3://b/new"}}, []),
    ],
)
def test_storage_uris_of_a_canary(compat, own, uris):
    canary = {"trafficPercent": 10, "predictor": {"name": "b", "model": SKLEARN, **own}}
    cluster = Simulation(with_uris("s3://b/m", canary=[canary]), "ingress", compat)
    assert [item["args"][0] for item in pod_spec(cluster, CANARY).get("initContainers", ())] == uris
    assert "internal.serving.kserve.io/agent" not in str(cluster.snapshot.get(CANARY))


@pytest.mark.parametrize(("compat", "port"), [("kserve", 8080), ("better", 9081)])
def test_a_canary_inherits_the_logger(compat, port):
    obj = with_uris(
        "s3://b/m", canary=[{"trafficPercent": 10, "predictor": {"name": "b", "model": SKLEARN}}]
    )
    obj["spec"]["predictor"]["logger"] = {"mode": "all"}
    world = Simulation(obj, "ingress", compat).snapshot
    assert "internal.serving.kserve.io/logger" in world.get(CANARY)["metadata"]["annotations"]
    assert world.get(Ref("", "Service", *CANARY[2:]))["spec"]["ports"][0]["targetPort"] == port


@pytest.mark.parametrize(("compat", "status"), [("kserve", "True"), ("better", "False")])
def test_an_error_in_storage_uris_in_knative_mode(compat, status):
    cluster = Simulation(with_uris("my://m", mode="Knative"), compat=compat)
    put(cluster, storage_container("mine", "my://", {"name": "storage-initializer"}))
    assert get_condition(cluster)["status"] == status


@pytest.mark.parametrize("uri", ["pvc://", "pvc:///models"])
def test_a_uri_without_a_claim_is_reported(uri):
    cluster = Simulation(service(predictor={"model": {**SKLEARN, "storageUri": uri}}))
    assert "does not name a claim" in get_condition(cluster)["message"]
    assert cluster.snapshot.get(DEPLOYMENT) is None


def test_credentials_that_kserve_wrote_stay_until_the_uris_change():
    cluster = Simulation(with_uris("gs://b/m"))
    adopted = copy.deepcopy(cluster.snapshot.get(DEPLOYMENT))
    spec = adopted["spec"]["template"]["spec"]
    initializer = spec["initContainers"][0]
    initializer["env"].insert(0, {"name": "GOOGLE_APPLICATION_CREDENTIALS", "value": "/key"})
    initializer["volumeMounts"].append({"name": "user-gcp-sa", "mountPath": "/var/secrets/"})
    spec["volumes"].append({"name": "user-gcp-sa", "secret": {"secretName": "gcs"}})
    put(cluster, adopted)
    assert pod_spec(cluster) == spec
    cluster.patch({"spec": with_uris("gs://b/new")["spec"]})
    assert "user-gcp-sa" not in str(pod_spec(cluster))


def test_the_model_list_is_not_reset():
    cluster = Simulation(service(predictor={"model": SKLEARN}))
    ref = Ref("", "ConfigMap", "team-a", "modelconfig-iris-0")
    cluster.patch({"data": {"models.json": "[1]"}}, ref)
    assert cluster.snapshot.get(ref)["data"] == {"models.json": "[1]"}


@pytest.mark.parametrize(
    ("total", "head", "worker", "topology"),
    [
        (3, 0, 0, (3, 1, 1)),
        (4, 2, 0, (3, 2, 1)),
        (10, 0, 4, (3, 2, 4)),
        (2, 0, 4, (1, 2, 0)),
        (8, 8, 2, (1, 8, 0)),
    ],
)
def test_ray_topology(total, head, worker, topology):
    assert multi_node.compute_ray_topology(total, head, worker) == topology


def test_a_head_with_too_few_gpus_is_an_error():
    with pytest.raises(ComponentError, match="request at least 4 GPUs for the head"):
        multi_node.compute_ray_topology(8, 1, 4)


def test_the_headless_services_of_old_nodes_outlive_the_rollout():
    def list_heads():
        return [ref.name for ref in map(ref_of, cluster.snapshot) if "-head-" in ref.name]

    runtime = {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "ClusterServingRuntime",
        "metadata": {"name": "nodes"},
        "spec": {
            "supportedModelFormats": [{"name": "sklearn"}],
            "containers": [{"name": "kserve-container", "image": "a:1"}],
            "workerSpec": {"containers": [{"name": "worker-container", "image": "a:1"}]},
        },
    }
    model = {**SKLEARN, "runtime": "nodes", "storageUri": "pvc://c"}
    obj = service(predictor={"model": model, "workerSpec": {"pipelineParallelSize": 2}})
    obj["metadata"]["annotations"]["serving.kserve.io/autoscalerClass"] = "none"
    cluster = Simulation(obj)
    put(cluster, runtime)
    cluster.patch({"status": {"replicas": 2, "updatedReplicas": 1}}, DEPLOYMENT)
    cluster.patch({"metadata": {"generation": 2}})
    assert list_heads() == ["iris-head-1", "iris-head-2"]
    cluster.patch({"status": {"replicas": 1}}, DEPLOYMENT)
    assert list_heads() == ["iris-head-2"]


FAILED = {"exitCode": 1, "message": "Traceback (most recent call last):\n  ...\nOSError: 404\n"}
RETRYING = {"state": {"running": {}}, "lastState": {"terminated": FAILED}}


def downloading(status, uri="gs://models/iris", app="isvc.iris-predictor"):
    """Return the predictor's pod as the controller caches it."""
    obj = pod(uri)
    obj["metadata"]["name"] = "iris-predictor-x"
    obj["metadata"]["labels"]["app"] = app
    obj["status"] = {"initContainerStatuses": [{"name": "storage-initializer", **status}]}
    return cache_filter.filter_object(obj, None, Settings()).obj


def set_available(cluster, status):
    cluster.patch({"status": {"conditions": [{"type": "Available", "status": status}]}}, DEPLOYMENT)


def headline(cluster):
    found = inspector.describe(
        cluster.snapshot.get(cluster.ref),
        cluster.snapshot,
        replace(cluster.settings, write=frozenset({"routes"})),
        now=NOW,
        providers=plugins.load_providers(),
    )
    return describe_format.format_headline(found)


def test_only_a_failed_download_makes_a_pod_reconcile_its_component():
    for status in (
        {"state": {"running": {}}},
        {**RETRYING, "state": {"terminated": {"exitCode": 0}}},
    ):
        assert "component" not in downloading(status)["metadata"]["labels"]
    assert "spec" not in downloading(RETRYING)


def test_a_failed_download_is_reported_until_it_recovers():
    cluster, failing = Simulation(service()), downloading(RETRYING)
    set_available(cluster, "False")
    put(cluster, failing)
    assert get_condition(cluster)["reason"] == "ModelLoadFailed"
    assert cluster.status["modelStatus"]["lastFailureInfo"]["message"] == "OSError: 404"
    assert headline(cluster).endswith("ModelLoadFailed: the model download failed: OSError: 404")
    put(cluster, without=[ref_of(failing)])
    assert cluster.status["modelStatus"]["transitionStatus"] == "InProgress"
    set_available(cluster, "True")
    assert cluster.status["modelStatus"] == {
        "transitionStatus": "UpToDate",
        "states": {"activeModelState": "Loaded", "targetModelState": "Loaded"},
    }


def test_a_service_stays_ready_while_its_previous_model_serves():
    cluster = Simulation(service())
    put(cluster, downloading(RETRYING))
    assert cluster.ready["status"] == "True"
    assert "is ready, but its latest model is not: ModelLoadFailed" in headline(cluster)


def test_a_failed_download_of_a_canary_is_reported():
    cluster = Simulation(service(canary=canaries(10)), "ingress")
    cluster.patch({"status": {"availableReplicas": 0}}, CANARY._replace(name="iris-c0-predictor"))
    put(cluster, downloading(RETRYING, app="isvc.iris-c0-predictor"))
    assert headline(cluster).endswith("download of iris-c0-predictor failed: OSError: 404")
    assert "modelStatus" not in cluster.status


def test_the_failure_of_a_previous_uri_is_ignored():
    cluster = Simulation(service())
    put(cluster, downloading(RETRYING, "gs://models/typo"))
    assert "modelStatus" not in cluster.status


def test_a_failure_is_kept_if_pods_are_not_watched():
    cluster, failing = Simulation(service()), downloading(RETRYING)
    put(cluster, failing)
    cluster.settings = replace(cluster.settings, absent=frozenset({POD}))
    put(cluster, without=[ref_of(failing)])
    assert cluster.status["modelStatus"]["transitionStatus"] == "BlockedByFailedLoad"


@pytest.mark.parametrize(
    ("deleted", "settings", "removed"),
    [
        (True, {}, ("inferenceservice.finalizers",)),
        (False, {}, ()),
        (True, {"beside_kserve": True}, ()),
        (True, {"write": frozenset({"routes"})}, ()),
    ],
)
def test_the_finalizer_is_removed_only_in_place_of_kserve(deleted, settings, removed):
    cluster, obj = Simulation(service()), service()
    obj["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:00Z" if deleted else None
    reads = Reader(cluster.snapshot, replace(cluster.settings, **settings), providers={})
    assert reconcile.reconcile(obj, reader=reads, now=NOW).finalizers.remove == removed


def list_warnings(cluster, *objects, **settings):
    world, settings = cluster.snapshot.overlay(objects), replace(cluster.settings, **settings)
    after = engine.run(world, settings, now=NOW, providers=plugins.load_providers())
    found = runner.collect_findings(after, base=world, settings=settings)
    return [(item.code, item.refs[0].kind) for item in found if item.code.startswith("IC14")]


def test_check_reports_a_uri_without_a_claim_even_if_only_routes_are_written():
    world = Snapshot.of([service(predictor={"model": {**SKLEARN, "storageUri": "pvc://"}})])
    settings = Settings(assume="ready")
    after = engine.run(world, settings, now=NOW, providers=plugins.load_providers())
    found = runner.collect_findings(after, base=world, settings=settings)
    assert any("does not name a claim" in findings.format_message(item) for item in found)


@pytest.mark.parametrize("kind", ["TrainedModel", "LLMInferenceService", "LocalModelCache"])
def test_objects_that_only_kserve_serves_are_reported(kind):
    obj = {"apiVersion": "serving.kserve.io/v1alpha1", "kind": kind, "metadata": {"name": "a"}}
    cluster = Simulation(service())
    assert list_warnings(cluster, obj) == [("IC1401", kind)]
    assert not list_warnings(cluster, obj, write=frozenset({"routes"}))


@pytest.mark.parametrize(
    ("obj", "code"),
    [(service("ModelMesh"), "IC1401"), (service(predictor={"model": SKLEARN}), "IC1402")],
)
def test_services_that_depend_on_kserve_are_reported(obj, code):
    assert list_warnings(Simulation(obj)) == [(code, "InferenceService")]
