"""`describe` and `wait` on an InferenceService whose update fails."""

import json
from datetime import UTC, datetime

import pytest
import yaml

from ingressctl.cli.output.describe_format import format_headline
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.describe import inspector, wait_conditions
from ingressctl.plan.simulate import engine
from ingressctl.reconcile import registry
from ingressctl.reconcile.admission import admission_review
from tests.access import builders
from tests.cli.knative_cluster import MODEL, set_ready, with_uids
from tests.properties.exposure_cluster import HOP, configure
from tests.unit.plan.describe.owner_chains import build_object, ready, waiting_pod

NOW = datetime(2026, 5, 1, 12, 5, tzinfo=UTC)

SETTINGS = Settings(assume="ready", write=frozenset(("routes", "workloads", "serving")))
REVISION = "deployment.kubernetes.io/revision"


def deploy(mode):
    """Return the objects of a ready service by kind. The Service is Knative's, if there is one."""
    manifest = yaml.safe_load(MODEL.replace("Knative", mode).replace("demo", "a"))
    stored = admission_review.review(manifest, old=None, snapshot=Snapshot({}), settings=SETTINGS)
    world = Snapshot.of([stored.stored])
    for _ in range(3):
        objects = json.loads(json.dumps(list(engine.run(world, SETTINGS, now=NOW).snapshot)))
        world = Snapshot.of(map(with_uids, objects))
    objects.sort(key=lambda obj: "knative" in obj["apiVersion"])
    return objects, {obj["kind"]: obj for obj in objects}


def start_update(reason, *, pod_revision="2"):
    objects, by_kind = deploy("Standard")
    deployment = by_kind["Deployment"]
    deployment["metadata"].setdefault("annotations", {})[REVISION] = "2"
    deployment["status"] = {**ready("True", kind="Available"), "replicas": 2, "updatedReplicas": 1}
    metadata = {"annotations": {REVISION: pod_revision}}
    replicas = build_object("apps/v1", "ReplicaSet", "new", owner=deployment, metadata=metadata)
    return [*objects, replicas, waiting_pod(replicas, reason)], by_kind


def crash_revision(isvc_status):
    objects, by_kind = deploy("Knative")
    set_ready(by_kind["Revision"], "False", "ExitCode3", "cannot load")
    for kind in ("Configuration", "Service"):
        set_ready(by_kind[kind], "False", "RevisionFailed")
        del by_kind[kind]["status"]["latestReadyRevisionName"]
    set_ready(by_kind["InferenceService"], isvc_status)
    return objects, by_kind


def describe(objects, by_kind):
    isvc, providers = by_kind["InferenceService"], registry.load_providers()
    return inspector.describe(isvc, Snapshot.of(objects), SETTINGS, now=NOW, providers=providers)


def wait(cluster, condition="rollout"):
    return wait_conditions.evaluate(describe(*cluster), wait_conditions.parse(condition), SETTINGS)


@pytest.mark.parametrize(
    ("reason", "is_terminal"),
    [("CrashLoopBackOff", True), ("InvalidImageName", True), ("ImagePullBackOff", False)],
)
def test_failing_update_is_named(reason, is_terminal):
    cluster = start_update(reason)
    assert format_headline(describe(*cluster)).startswith(
        f"InferenceService a/iris is ready, but its update is failing: Pod a/new-x: {reason}"
    )
    status = wait(cluster)
    assert (status.met, status.is_terminal, status.cause.reason) == (False, is_terminal, reason)
    assert "new-x" in status.cause.help
    assert wait(cluster, "condition=Ready").met


@pytest.mark.parametrize(("reason", "revision"), [("PodInitializing", "2"), ("Error", "1")])
def test_starting_and_superseded_pods_are_not_failures(reason, revision):
    cluster = start_update(reason, pod_revision=revision)
    assert format_headline(describe(*cluster)).endswith("is ready")
    assert "still replacing its pods" in wait(cluster).cause.text


@pytest.mark.parametrize(
    ("isvc_status", "condition"),
    [("False", "condition=Ready"), ("Unknown", "rollout"), ("True", "rollout")],
)
def test_failed_revision_ends_the_wait(isvc_status, condition):
    status = wait(crash_revision(isvc_status), condition)
    assert (status.is_terminal, status.cause.reason) == (True, "ExitCode3")


@pytest.mark.parametrize("write", [("routes",), SETTINGS.write])
@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_edit_that_is_not_reconciled_yet_is_waited_for(mode, write):
    objects, by_kind = deploy(mode)
    isvc, settings = by_kind["InferenceService"], Settings(write=frozenset(write))
    by_kind["Deployment"]["status"] = ready("True", kind="Available")

    def evaluate():
        world, providers = Snapshot.of(objects), registry.load_providers()
        found = inspector.describe(isvc, world, settings, now=NOW, providers=providers)
        return wait_conditions.evaluate(found, wait_conditions.parse("rollout"), settings)

    assert evaluate().met
    isvc["spec"]["predictor"]["containers"][0]["image"] = "registry.example/iris:next"
    assert "has not applied the latest change" in evaluate().cause.text
    workload = by_kind["Deployment" if mode == "Standard" else "Service"]
    workload["spec"]["template"]["spec"]["containers"][0]["image"] = "mirror.example/iris:next"
    assert evaluate().met


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_fix_that_is_not_reconciled_yet_is_waited_for(mode):
    cluster = start_update("CrashLoopBackOff") if mode == "Standard" else crash_revision("False")
    cluster[1]["InferenceService"]["spec"]["predictor"]["containers"][0]["image"] = "iris:fixed"
    status = wait(cluster)
    assert (status.met, status.is_terminal) == (False, False)


def simulate(obj):
    world = Snapshot.of([*configure("gateway_api", secondHop=HOP, enableGatewayApi=True), obj])
    objects = list(engine.run(world, SETTINGS, now=NOW).snapshot)
    return objects, {obj["kind"]: obj for obj in objects}


def test_a_canary_without_any_route_has_no_weights_to_wait_for():
    canary = {"trafficPercent": 20, "predictor": {"name": "blue", **builders.POD}}
    private = {"networking.kserve.io/visibility": "cluster-local"}
    objects, by_kind = simulate(builders.service(annotations={}, labels=private, canary=[canary]))
    for obj in objects:
        if obj["kind"] == "Deployment":
            obj["status"] = ready("True", kind="Available")
    assert wait((objects, by_kind)).met


@pytest.mark.parametrize("condition", ["condition=Ready", "rollout"])
def test_keys_that_are_not_enforced_yet_are_waited_for(condition):
    cluster = simulate(builders.service(annotations={}))
    cluster[1]["Deployment"]["status"] = ready("True", kind="Available")
    assert wait(cluster, condition).met
    cluster[1]["InferenceService"]["metadata"]["annotations"].update(builders.KEYS)
    assert "is still open" in wait(cluster, condition).cause.text


def test_a_missing_grant_does_not_end_the_wait():
    """The controller writes grants itself, such as after a restore."""
    cluster = simulate(builders.service(annotations={}))
    set_ready(cluster[1]["InferenceService"], "False", "RefNotPermitted")
    status = wait(cluster, "condition=Ready")
    assert (status.met, status.is_terminal) == (False, False)
