"""A simulated cluster in which ingressctl has deployed Knative Services."""

import copy
import json
from datetime import UTC, datetime
from functools import cache
from pathlib import Path

import pytest
import yaml

from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import engine
from ingressctl.reconcile.admission import admission_review

EXAMPLE = Path(__file__).parents[2] / "examples/knative-service.yaml"
HELLO = EXAMPLE.read_text()
UPDATED = HELLO.replace("helloworld-go:latest", "helloworld-go:v2")
URL = "http://hello.demo.example.com/"
MODEL = """\
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  namespace: demo
  annotations: {serving.kserve.io/deploymentMode: Knative}
spec:
  predictor:
    containers: [{name: kserve-container, image: "iris:1"}]
"""
MAPPING = """\
---
apiVersion: serving.knative.dev/v1beta1
kind: DomainMapping
metadata: {name: hello.org, namespace: demo}
spec:
  ref: {apiVersion: serving.knative.dev/v1, kind: Service, name: hello}
"""
CONTROLLER = yaml.safe_load("""\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ingressctl
  namespace: kserve
  labels: {app.kubernetes.io/name: ingressctl, app.kubernetes.io/component: controller}
spec: {template: {spec: {containers: [{name: controller, args: [run, --knative-serving]}]}}}
""")
DOMAINS = {
    "apiVersion": "v1",
    "kind": "ConfigMap",
    "metadata": {"name": "config-domain", "namespace": "knative-serving"},
    "data": {"example.com": ""},
}


@pytest.fixture
def files(tmp_path):
    def write(text, base=None):
        (tmp_path / "input.yaml").write_text(text)
        if base is None:
            return ("-f", tmp_path / "input.yaml")
        (tmp_path / "base").mkdir(exist_ok=True)
        (tmp_path / "base/old.yaml").write_text(base)
        return ("-f", tmp_path / "input.yaml", "--against", tmp_path / "base")

    return write


@cache
def deploy():
    """Return the objects of a cluster that runs the example."""
    settings = Settings(assume="ready", write=frozenset(("routes", "serving")))
    service = admission_review.review(
        yaml.safe_load(HELLO), old=None, snapshot=Snapshot({}), settings=settings
    ).stored
    world = Snapshot.of([{**service, "metadata": {**service["metadata"], "generation": 1}}])
    for _ in range(2):  # the second run copies the UIDs into labels
        simulated = engine.run(world, settings, now=datetime.now(UTC)).snapshot
        world = Snapshot.of(map(with_uids, json.loads(json.dumps(list(simulated)))))
    return list(world)


def with_uids(obj):
    obj["metadata"]["uid"] = f"{obj['kind']}-{obj['metadata']['name']}"
    for owner in obj["metadata"].get("ownerReferences", ()):
        owner["uid"] = f"{owner['kind']}-{owner['name']}"
    return obj


@pytest.fixture
def cluster(api, tmp_path):
    api.manifests = copy.deepcopy([*deploy(), DOMAINS])
    api.groups = tuple({obj["apiVersion"].rpartition("/")[0] for obj in api.manifests} - {""})
    return ("--kubeconfig", api.kubeconfig(tmp_path / "kubeconfig", namespace="demo"))


def find(api, kind):
    return next(obj for obj in api.manifests if obj["kind"] == kind)


def set_ready(obj, status, reason="", message=""):
    condition = {"type": "Ready", "status": status, "reason": reason, "message": message}
    obj["status"]["conditions"] = [condition]
