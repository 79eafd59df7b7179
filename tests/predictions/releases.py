"""Manifests and clusters for the tests of KServe's releases."""

import json
from datetime import UTC, datetime

from ingressctl.api.kserve import kserve_controller
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.records import replace
from ingressctl.api.refs import ref_of
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.installation import controllers
from ingressctl.plan.simulate import engine
from tests import builders
from tests.builders import inference_service

MODE = "serving.kserve.io/deploymentMode"
MODEL = {"modelFormat": {"name": "sklearn"}, "storageUri": "s3://m/1"}
CANARY = [{"trafficPercent": 30, "predictor": {"name": "blue", "model": MODEL}}]


def service(mode="RawDeployment", annotations=None, predictor=None, **spec):
    annotations = ({MODE: mode} if mode else {}) | (annotations or {})
    return inference_service(
        {"predictor": predictor or {"model": MODEL}, **spec},
        name="m",
        namespace="a",
        annotations=annotations,
    )


def stored(obj, **status):
    return {**obj, "metadata": {**obj["metadata"], "uid": "m"}, "status": status}


def config(default="Serverless", *, keys=None, **ingress):
    values = {
        **configmaps.KSERVE_DEFAULTS,
        "ingress": {**configmaps.KSERVE_DEFAULTS["ingress"], "ingressService": "a.b", **ingress},
        "deploy": {"defaultDeploymentMode": default},
        "security": {"autoMountServiceAccountToken": True},
        **(keys or {}),
    }
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": configmaps.NAME, "namespace": "kserve"},
        "data": {key: json.dumps(value) for key, value in values.items()},
    }


def manager(image):
    metadata = {"name": kserve_controller.NAME, "namespace": "kserve", "uid": "k"}
    pod = {"containers": [{"name": "manager", "image": image}]}
    return {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {**metadata, "labels": kserve_controller.LABELS},
        "spec": {"template": {"spec": pod}},
    }


def kserve_deployment(version):
    """Return the manifest of KServe's controller."""
    obj = manager(f"kserve/kserve-controller:v{version}")
    del obj["metadata"]["uid"]
    return obj


def ingressctl_deployment(*flags):
    """Return the manifest of ingressctl's controller."""
    labels = controllers.build_labels("controller")
    container = {"name": "controller", "args": ["run", "--config-namespace=kserve", *flags]}
    return {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": "ingressctl", "namespace": "ingressctl", "labels": labels},
        "spec": {"template": {"spec": {"containers": [container]}}},
    }


def select(release, setup="kserve"):
    return Settings(assume="ready", kserve_release=release).with_setup(setup)


def simulate(release, *objects, setup="kserve"):
    """Return the settled objects, with the workloads, by kind and name."""
    settings = select(release, setup)
    if setup == "kserve":
        settings = replace(settings, write=settings.write | {"workloads"})
    written = Snapshot.of([builders.runtime(), *objects])
    snapshot = engine.run(written, settings, now=datetime.now(UTC)).snapshot
    return {(obj["kind"], ref_of(obj).name): obj for obj in snapshot}


def write(path, objects):
    path.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": list(objects)}))
    return path
