"""Objects shared by the controller tests."""

from typing import Any

ROUTER = dict.fromkeys(("cpuRequest", "cpuLimit", "memoryRequest", "memoryLimit"), "1")


def service(name: str) -> dict[str, Any]:
    spec = {"selector": {"app": "billing"}, "ports": [{"port": 80}]}
    metadata = {"name": name, "namespace": "team-a"}
    return {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": spec}


def graph(name: str) -> dict[str, Any]:
    nodes = {"root": {"routerType": "Sequence", "steps": [{"serviceUrl": "http://x.example/"}]}}
    return {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "InferenceGraph",
        "metadata": {"name": name, "namespace": "team-a"},
        "spec": {"nodes": nodes},
    }
