"""Objects for the tests of model pods."""

import json

from ingressctl.core.compat.differences import Compat
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.sources.kserve.pods import editing, names
from tests.cases.render_stage import mutate_pod


def obj(kind, name, *, namespace="team-a", annotations=None, **fields):
    metadata = {"name": name, "namespace": namespace, "annotations": annotations or {}}
    return {"apiVersion": "v1", "kind": kind, "metadata": metadata, **fields}


def config(**keys):
    data = {key: json.dumps(value) for key, value in keys.items()}
    return obj("ConfigMap", "inferenceservice-config", namespace="kserve", data=data)


def secret(name, data, annotations=None):
    return obj("Secret", name, annotations=annotations, stringData=data)


def account(*secrets, name="default", annotations=None):
    listed = [{"name": item} for item in secrets]
    return obj("ServiceAccount", name, annotations=annotations, secrets=listed)


def storage_container(name, prefix, container, **spec):
    return {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "ClusterStorageContainer",
        "metadata": {"name": name},
        "spec": {"container": container, "supportedUriFormats": [{"prefix": prefix}], **spec},
    }


def pod(uri=None, *, internal=None, annotations=None, server=None, sidecars=(), **spec):
    """Return a predictor's pod. The keys of `internal` get the internal annotation prefix."""
    added = {names.INTERNAL + key: value for key, value in (internal or {}).items()}
    if uri is not None:
        added[names.SOURCE_URI] = uri
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {
            "generateName": "iris-predictor-",
            "namespace": "team-a",
            "labels": {names.SERVICE_LABEL: "iris", "component": "predictor"},
            "annotations": added | (annotations or {}),
        },
        "spec": {
            "containers": [{"name": names.MAIN, "image": "server:1", **(server or {})}, *sidecars],
            **spec,
        },
    }


def mutate(original, *objects, compat="better"):
    """Mutate a pod, and check that the inputs are untouched and a second run changes nothing."""
    world, settings = Snapshot.of(objects), Settings(compat=Compat.parse(compat))
    before = json.dumps([original, objects])
    result = mutate_pod(original, world, settings)
    assert json.dumps([original, objects]) == before
    assert mutate_pod(result.pod, world, settings).pod is result.pod
    return result


def container(result, name=names.INITIALIZER):
    assert not result.refusal
    spec = result.pod["spec"]
    return editing.find_named([*spec.get("initContainers", ()), *spec["containers"]], name)


def env(item):
    """Return a container's variables, showing a reference to a Secret as (name, key)."""
    return {entry["name"]: _show(entry) for entry in item.get("env", ())}


def _show(entry):
    ref = entry.get("valueFrom", {}).get("secretKeyRef")
    return (ref["name"], ref["key"]) if ref else entry.get("value", entry.get("valueFrom"))


def mounts(item):
    return {entry["mountPath"]: entry["name"] for entry in item.get("volumeMounts", ())}
