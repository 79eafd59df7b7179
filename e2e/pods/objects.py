"""Manifest builders for pod tests: Pods, Services and an `echo` Deployment."""

from typing import Any

import yaml

Object = dict[str, Any]


def build_pod(name: str, container: Object, **spec: Any) -> Object:
    """Return a Pod with one container, named `c` by default."""
    containers = {"containers": [{"name": "c", **container}], "terminationGracePeriodSeconds": 5}
    meta = {"name": name, "labels": {"app": name}}
    return {"apiVersion": "v1", "kind": "Pod", "metadata": meta, "spec": containers | spec}


def build_service(name: str, *, namespace: str = "default", **spec: Any) -> Object:
    """Return a Service with this spec."""
    meta = {"name": name, "namespace": namespace}
    return {"apiVersion": "v1", "kind": "Service", "metadata": meta, "spec": spec}


def build_echo(
    name: str, *, replicas: int = 1, namespace: str = "default", version: str = "v1"
) -> list[Object]:
    """Return an `echo` Deployment and its Service on port 80."""
    labels = {"app": name}
    ready = {"httpGet": {"path": "/ready", "port": "http"}}
    container = {
        "name": "echo",
        "image": "echo",
        "env": [{"name": "VERSION", "value": version}],
        "ports": [{"name": "http", "containerPort": 8080}],
        "readinessProbe": {**ready, "periodSeconds": 1, "failureThreshold": 1},
    }
    deployment = {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": name, "namespace": namespace},
        "spec": {
            "replicas": replicas,
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": {"containers": [container]}},
        },
    }
    ports = [{"name": "http", "port": 80, "targetPort": "http"}]
    return [deployment, build_service(name, namespace=namespace, selector=labels, ports=ports)]


def build_namespace(name: str) -> Object:
    """Return a Namespace."""
    return {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}}


def dump_yaml(*objects: Object) -> str:
    """Return the objects as multi-document YAML."""
    return yaml.safe_dump_all(objects)
