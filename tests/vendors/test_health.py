"""Flux's kstatus and Argo CD's health scripts, on the statuses of random histories."""

import json
import os
import re
import subprocess
from contextlib import ExitStack
from dataclasses import replace
from functools import partial
from pathlib import Path
from random import Random

import pytest
import yaml

from e2e.bed import go_modules
from ingressctl.api.kserve import rollouts
from ingressctl.api.refs import Ref, ref_of
from ingressctl.core.kinds import COLLECTOR, DEPLOYMENT
from ingressctl.sources.kserve.pods import download_failures, names
from tests.access import builders
from tests.apiserver.replica import eventually
from tests.serving import cluster as serving
from tests.serving.fixtures import cluster as serving_cluster
from tests.simulator import cluster as simulator
from tests.simulator import manifests
from tests.simulator.installations import ISTIO, WITHOUT_KNATIVE
from tests.simulator.kserve.cluster import KServeCluster
from tests.simulator.manifests import SERVICE
from tests.simulator.pods import NEVER
from tests.simulator.rollout import BAD, RIGHT, Rollout
from tests.unit.plan.checks import objects
from tests.vendors import modules

pytestmark = pytest.mark.slow

__all__ = ["serving_cluster"]

HERE = Path(__file__).parent
GUIDE = HERE.parents[1] / "docs/guides/deployers.md"
INSTALLATION = replace(
    WITHOUT_KNATIVE, changes={**WITHOUT_KNATIVE.changes, "absent": frozenset({COLLECTOR})}
)
PREDICTOR = Ref(*DEPLOYMENT, builders.NAMESPACE, "iris-predictor")
RUNTIME = objects.obj(
    "serving.kserve.io/v1alpha1",
    "ServingRuntime",
    "sklearn",
    spec={"supportedModelFormats": [{"name": "sklearn", "autoSelect": True}], **builders.POD},
)


@pytest.fixture(scope="module")
def judge(tmp_path_factory):
    """Return a function that gives an object's kstatus, built-in and documented health."""
    rules = modules.folder(go_modules.ARGO_CD) / "resource_customizations/serving.kserve.io"
    section = GUIDE.read_text().partition("\n## Argo CD\n")[2]
    overrides = yaml.safe_load(re.search(r"```yaml\n(.*?)```", section, re.DOTALL)[1])
    program = tmp_path_factory.mktemp("health") / "health"
    command = ["go", "build", "-buildvcs=false", "-o", program, "."]
    subprocess.run(command, cwd=HERE / "health", env=os.environ | {"CGO_ENABLED": "0"}, check=True)
    with subprocess.Popen([program], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:

        def ask(obj):
            key = f"resource.customizations.health.serving.kserve.io_{obj['kind']}"
            scripts = {"override": overrides["data"][key]} if key in overrides["data"] else {}
            if obj["kind"] == "InferenceService":
                scripts["argo"] = (rules / "InferenceService/health.lua").read_text()
            process.stdin.write(json.dumps({"object": obj, "scripts": scripts}).encode() + b"\n")
            process.stdin.flush()
            return json.loads(process.stdout.readline())

        yield ask


class Cluster(simulator.Cluster):
    """The pods of an update start only when `finish` is called."""

    @property
    def rolling(self):
        return not self.pods.are_all_ready

    def scale(self):
        """Give each Deployment a new generation, as an autoscaler does."""
        for obj in self.api.list_kind(DEPLOYMENT):
            replicas = obj["spec"].get("replicas", 1) + 1
            self.api.put({**obj, "spec": {**obj["spec"], "replicas": replicas}}, "autoscaler")

    def finish(self):
        self.settle()
        while self.rolling:
            self.pods.finish_starting()
            self.settle()


@pytest.fixture
def start():
    """Return a function that starts a cluster with some manifests, and waits for their pods."""

    def start_with(manifests, seed=0):
        cluster = stack.enter_context(Cluster(INSTALLATION, seed))
        cluster.pods.default_start_seconds = NEVER
        cluster.apply(*manifests)
        cluster.finish()
        return cluster

    with ExitStack() as stack:
        yield start_with


def build_service(version=0, percent=10, replicas=1):
    def build_model(name):
        return {"model": {"modelFormat": {"name": "sklearn"}, "storageUri": f"s3://a/{name}"}}

    canary = {"trafficPercent": percent, "predictor": {"name": "blue", **build_model("blue")}}
    predictor = build_model(version) | {"minReplicas": replicas}
    return builders.service(annotations={}, predictor=predictor, canary=[canary])


@pytest.mark.parametrize("seed", range(8))
def test_a_service_is_current_exactly_when_its_latest_spec_is_served(judge, start, seed):
    rng, spec = Random(seed), {"version": 0, "percent": 10, "replicas": 1}
    cluster = start([build_service()], seed)
    for _ in range(25):
        before = cluster.get(build_service())["metadata"]["generation"]
        match rng.choice(
            ["version", "percent", "replicas", "scale", "finish", "finish", "runtime"]
        ):
            case "scale":
                cluster.scale()
            case "finish":
                cluster.finish()
            case "runtime" if cluster.get(RUNTIME) and rng.random() < 0.3:
                cluster.api.remove(ref_of(RUNTIME))
            case "runtime":
                cluster.apply(RUNTIME)
            case field:
                spec[field] = rng.choice((1, 1, 1, -1) if field == "replicas" else range(1, 50))
                cluster.apply(build_service(**spec))
        if (edited := cluster.get(build_service()))["metadata"]["generation"] != before:
            verdict = judge(edited)
            assert (verdict["kstatus"], verdict["override"]) == ("InProgress", "Progressing")
        cluster.settle()
        verdict = judge(cluster.get(build_service()))
        if spec["replicas"] < 0 or not cluster.get(RUNTIME):
            assert (verdict["kstatus"], verdict["override"]) == ("InProgress", "Degraded")
        elif cluster.rolling:
            assert (verdict["kstatus"], verdict["override"]) == ("InProgress", "Progressing")
        else:
            assert verdict == {"kstatus": "Current", "override": "Healthy", "argo": "Healthy"}


@pytest.mark.parametrize("seed", range(3))
def test_a_graph_is_current_exactly_when_its_latest_spec_is_served(judge, start, seed):
    def build_graph(url):
        return builders.graph("chain", {}, step={"serviceUrl": url})

    rng = Random(seed)
    cluster = start([graph := build_graph("http://a.team-a/")], seed)
    for number in range(15):
        edit = partial(cluster.apply, build_graph(f"http://a.team-a/{number}"))
        rng.choice([edit, cluster.scale, cluster.finish])()
        cluster.settle()
        verdict = judge(cluster.get(graph))
        expected = ("InProgress", "Progressing") if cluster.rolling else ("Current", "Healthy")
        assert (verdict["kstatus"], verdict["override"]) == expected


def test_an_update_to_a_crashing_model_is_degraded_until_the_pod_is_gone(judge, start):
    cluster = start([RUNTIME, build_service()])
    cluster.apply(service := build_service(version=1))
    cluster.settle()
    template = cluster.api.objects[PREDICTOR]["spec"]["template"]["metadata"]
    assert names.SOURCE_URI in template["annotations"]
    server = {
        "name": "kserve-container",
        "restartCount": 3,
        "lastState": {"terminated": {"exitCode": 1}},
    }
    metadata = {**template, "name": "crashing", "namespace": builders.NAMESPACE}
    pod = download_failures.trim_pod(
        {"metadata": metadata, "status": {"containerStatuses": [server]}}
    )
    cluster.apply(pod)
    cluster.settle()
    assert judge(cluster.get(service)) == {
        "kstatus": "InProgress",
        "argo": "Degraded",
        "override": "Degraded",
    }
    cluster.api.remove(ref_of(pod))
    cluster.finish()
    cluster.settle()
    assert judge(cluster.get(service)) == {
        "kstatus": "Current",
        "argo": "Healthy",
        "override": "Healthy",
    }


def test_only_the_override_sees_past_an_informational_condition(judge, start):
    service = build_service()
    service["metadata"]["annotations"]["ingressctl.dev/models"] = "iris"
    verdict = judge(start([RUNTIME, service]).get(service))
    assert verdict == {"kstatus": "Current", "argo": "Progressing", "override": "Healthy"}


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_a_rejected_model_is_never_healthy_and_fails_until_it_is_replaced(judge, mode):
    def record(ref, obj, _):
        if ref == SERVICE:
            verdict = judge(obj)
            seen.append((verdict["kstatus"], verdict["override"]))

    with simulator.Cluster(ISTIO) as cluster:
        rollout, seen = Rollout(cluster, mode), []
        cluster.api.watchers.append(record)
        for version, final in ((BAD, ("Failed", "Degraded")), (RIGHT, ("Current", "Healthy"))):
            seen.clear()
            rollout.start(version)
            cluster.run(300)
            assert (set(seen), seen[-1]) == ({("InProgress", "Progressing"), final}, final)


def test_the_override_follows_a_rollout_beside_kserve(judge, monkeypatch):
    monkeypatch.setattr(manifests, "MIN_REPLICAS", 1)  # KServe gives the canary one pod

    def record(ref, obj, _):
        if ref == SERVICE and (progress := rollouts.read_progress(obj)):
            seen[progress.phase, progress.needs_comparison] = judge(obj)["override"]

    with KServeCluster("istio") as cluster:
        rollout, seen = Rollout(cluster), {}
        cluster.api.watchers.append(record)
        rollout.start(BAD)
        rollout.reach("comparison failed")
        assert seen == {("Progressing", True): "Progressing", ("RolledBack", True): "Degraded"}
        rollout.start(RIGHT)
        rollout.reach("all steps")
        assert judge(cluster.api.objects[SERVICE])["override"] == "Healthy"


@pytest.mark.parametrize("kind", ["InferenceService", "InferenceGraph"])
@pytest.mark.parametrize("observed", [{}, {"observedGeneration": 1}, {"observedGeneration": 7}])
@pytest.mark.parametrize(
    ("ready", "routes", "expected"),
    [
        ("True", None, "Healthy"),
        ("True", "True", "Healthy"),
        ("True", "False", "Progressing"),
        ("Unknown", "True", "Progressing"),
    ],
)
def test_the_override_ignores_the_generation_that_kserve_reports(
    judge, kind, observed, ready, routes, expected
):
    def build_entry(manager, *fields):
        owned = {"f:status": {f"f:{field}": {} for field in fields}}
        return {"manager": manager, "subresource": "status", "fieldsV1": owned}

    obj = objects.obj("serving.kserve.io/v1beta1", kind, "iris")
    obj["metadata"]["generation"] = 4
    obj["metadata"]["managedFields"] = [
        build_entry("manager", "conditions", *observed),
        build_entry(f"ingressctl-{kind.lower()}", "annotations"),
    ]
    annotations = {"ingressctl.dev/route-ready": routes} if routes else {}
    conditions = [{"type": "Ready", "status": ready}]
    obj["status"] = {**observed, "conditions": conditions, "annotations": annotations}
    assert judge(obj)["override"] == expected


async def test_knative_kinds_are_current_once_an_edit_is_served(judge, serving_cluster):
    def list_statuses():
        kinds = ("services", "configurations", "routes", "revisions")
        found = (server.objects.select(("serving.knative.dev", kind), "") for kind in kinds)
        return {judge(obj)["kstatus"] for objects in found for obj in objects}

    cluster, server = serving_cluster, serving_cluster.server
    async with cluster.run():
        await cluster.deploy(serving.kservice())
        for version in "23":
            server.put(serving.kservice(version=version))
            assert judge(server.get(serving.KSERVICE, "hello"))["kstatus"] == "InProgress"
            await eventually("all are Current", lambda: list_statuses() == {"Current"})
            [target] = server.get(serving.KSERVICE, "hello")["status"]["traffic"]
            assert target["revisionName"] == f"hello-0000{version}"
