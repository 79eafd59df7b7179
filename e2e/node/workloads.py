"""Manifests, requests and checks that the tests on the real node share."""

import json
import urllib.error
import urllib.request
from collections.abc import Mapping
from typing import Any

from e2e import charts
from e2e.addons import chart, manifests
from e2e.bed import poll
from e2e.node import bucket
from e2e.node.images import catalog
from e2e.node.node import Node

Object = dict[str, Any]

SECONDS = 300
# The node has only the machine's CPUs to allocate, and the default request is a whole one.
_RESOURCES = {"requests": {"cpu": "10m", "memory": "50Mi"}, "limits": {"cpu": "1", "memory": "1Gi"}}


def build_predictor(image: str = catalog.MODEL, **env: str) -> Object:
    """Return a predictor that runs the echo model with these environment variables."""
    variables = [{"name": name, "value": value} for name, value in env.items()]
    container = {"name": "kserve-container", "image": image, "env": variables}
    return {"containers": [{**container, "resources": _RESOURCES}]}


def build_model(**env: str) -> Object:
    """Return a predictor with a `model`, which canaries require, whose image is the echo model."""
    (container,) = build_predictor(**env)["containers"]
    del container["name"]
    return {"model": {**container, "modelFormat": {"name": "sklearn"}, "storageUri": bucket.URI}}


def build_service(name: str, spec: Object, **metadata: Any) -> Object:
    """Return an InferenceService, by default in the namespace `default`."""
    return {
        "apiVersion": "serving.kserve.io/v1beta1",
        "kind": "InferenceService",
        "metadata": {"name": name, "namespace": "default", **metadata},
        "spec": spec,
    }


def build_graph(name: str, step: Object, **metadata: Any) -> Object:
    """Return an InferenceGraph with one step, by default in the namespace `default`."""
    return {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "InferenceGraph",
        "metadata": {"name": name, "namespace": "default", **metadata},
        "spec": {
            "resources": _RESOURCES,
            "nodes": {"root": {"routerType": "Sequence", "steps": [step]}},
        },
    }


def apply_and_wait(node: Node, *objects: Object) -> None:
    """Apply objects and wait until each is Ready."""
    manifests.apply(node, objects)
    for obj in objects:
        wait_until_ready(node, obj["kind"], obj["metadata"]["name"], obj["metadata"]["namespace"])


def wait_until_ready(node: Node, kind: str, name: str, namespace: str = "default") -> None:
    """Wait for an object's Ready condition."""
    field = '-o=jsonpath={.status.conditions[?(@.type=="Ready")].status}'
    poll.until(
        f"{kind} {namespace}/{name} is Ready (see {node.logs})",
        lambda: node.kubectl("get", kind, name, "-n", namespace, field) == "True",
        seconds=SECONDS,
        interval=1,
        watch=node.check,
    )


def post(host: str, body: str = "{}", headers: Mapping[str, str] = {}) -> Object:
    """Send a prediction request to the gateway and return the response, or {} for an error."""
    url = f"http://{manifests.LOAD_BALANCER}/v1/models/iris:predict"
    all_headers = {"Host": host, "Content-Type": "application/json", **headers}
    try:
        request = urllib.request.Request(url, body.encode(), all_headers)
        with urllib.request.urlopen(request, timeout=SECONDS) as response:
            return dict(json.load(response))
    except urllib.error.HTTPError as error:
        error.close()
        return {}


def check_pods(node: Node) -> None:
    """Fail if a container restarted, or if the controller logged a traceback or was denied."""
    check_stability(node)
    for pod in node.list_pods("-n", charts.NAMESPACE, "-l=app.kubernetes.io/component=controller"):
        if "deletionTimestamp" not in pod["metadata"]:  # a replaced pod may have lost its address
            chart.check_permissions(pod, log=node.logs)


def check_stability(node: Node) -> None:
    """Fail if a container restarted or the controller logged a traceback."""
    restarted = [
        f"{pod['metadata']['name']}/{status['name']}"
        for pod in node.list_pods("--all-namespaces")
        for field in ("initContainerStatuses", "containerStatuses")
        for status in pod["status"].get(field, ())
        if status["restartCount"]
    ]
    assert not restarted, f"restarted: {restarted}; see {node.logs}"
    assert "Traceback" not in node.read_pod_logs(charts.NAMESPACE), f"see {node.logs}"
