"""Services, routes and a runner for the tests of the verdict of check."""

import json
from pathlib import Path

import yaml

from tests.builders import inference_service
from tests.cli.cli_runner import run
from tests.simulator.manifests import PREREQUISITES

PRIVATE = {"networking.kserve.io/visibility": "cluster-local"}


def service(version="v1", *, name="m", annotations=(), labels=(), **predictor):
    annotations = {"serving.kserve.io/deploymentMode": "Standard", **dict(annotations)}
    model = {"modelFormat": {"name": "plain"}, "storageUri": f"pvc://models/{version}"}
    metadata = {"name": name, "namespace": "team-a", "annotations": annotations}
    return inference_service(
        {"predictor": {"model": model, **predictor}}, **metadata, labels=dict(labels)
    )


OPEN_ROUTE = {
    "apiVersion": "networking.istio.io/v1",
    "kind": "VirtualService",
    "metadata": {"name": "open", "namespace": "team-a"},
    "spec": {
        "hosts": ["open.example.com"],
        "gateways": ["knative-serving/knative-ingress-gateway"],
        "http": [{"route": [{"destination": {"host": "m-predictor", "port": {"number": 80}}}]}],
    },
}
GRAPH = {
    "apiVersion": "serving.kserve.io/v1alpha1",
    "kind": "InferenceGraph",
    "metadata": {"name": "g", "namespace": "team-a"},
    "spec": {"nodes": {"root": {"routerType": "Sequence", "steps": [{"serviceName": "m"}]}}},
}


def check(old, new, *flags):
    for name, objects in (("old.yaml", old or ()), ("new.yaml", new)):
        Path(name).write_text(
            yaml.safe_dump_all(json.loads(json.dumps([*PREREQUISITES, *objects])))
        )
    return run("check", "-f", "new.yaml", "--against", "old.yaml" if old else "none", *flags)
