"""Read a cluster's objects, with only the fields that a replay needs."""

import json
from typing import Any

from e2e.addons import knative, kserve
from e2e.addons.manifests import Object
from e2e.bed.bed import Bed
from ingressctl.api.formats.mappings import omit_keys, select_keys
from ingressctl.api.kserve import kserve_controller
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import controller_ref, ref_of

Dump = dict[str, Object]
"""Objects by their kind and name."""

_KINDS = """
    inferenceservices inferencegraphs deployments services horizontalpodautoscalers scaledobjects
    httproutes virtualservices services.serving.knative.dev routes.serving.knative.dev revisions
    ingresses.networking.internal.knative.dev
"""
_SETTINGS = """
    agent autoscaler batcher credentials deploy explainers inferenceService ingress logger
    metricsAggregator router security storageInitializer
"""
_GATEWAYS = "gateways.gateway.networking.k8s.io,gateways.networking.istio.io"
_UNUSED = frozenset(
    {"managedFields", "resourceVersion", "clusterIPs", "_example"}
    | {"message", "lastTransitionTime", "lastUpdateTime"}
)


def read_namespace(bed: Bed, namespace: str) -> Dump:
    """Return a history's services and graphs, and what was generated for them."""
    objects = _list(bed, ",".join(_KINDS.split()), "-n", namespace)
    return _index([obj for obj in objects if not _is_knative_internal(obj)])


def read_settings(bed: Bed) -> Dump:
    """Return the keys of KServe's ConfigMap that the histories depend on."""
    (config,) = _list(bed, "configmap", configmaps.NAME, "-n", kserve.NAMESPACE)
    kept = select_keys(config["data"], *_SETTINGS.split())
    data = {key: json.dumps(json.loads(text)) for key, text in kept.items()}
    return _index([{**_identify(config), "data": data}])


def read_platform(bed: Bed) -> Dump:
    """Return what all histories share. Of KServe's controller, only the image is kept."""
    (manager,) = _list(bed, "deployment", kserve_controller.NAME, "-n", kserve.NAMESPACE)
    (container,) = manager["spec"]["template"]["spec"]["containers"]
    pod = {"containers": [select_keys(container, "name", "image")]}
    knative_config = ("config-autoscaler", "config-domain", "config-features", "config-network")
    objects = [
        *_list(bed, "configmap", *knative_config, "-n", knative.NAMESPACE),
        *_list(bed, f"clusterservingruntimes,{_GATEWAYS}", "-A"),
    ]
    kept = [_identify(obj) | select_keys(obj, "spec", "data") for obj in objects]
    return _index([{**_identify(manager), "spec": {"template": {"spec": pod}}}, *kept])


def _list(bed: Bed, *arguments: str) -> list[Object]:
    found = _drop_unused(json.loads(bed.kubectl("get", *arguments, "-o=json")))
    return list(found.get("items", [found]))


def _drop_unused(value: Any) -> Any:
    """Also drop each null, which a merge patch cannot store."""
    if isinstance(value, list):
        return list(map(_drop_unused, value))
    if not isinstance(value, dict):
        return value
    fields = omit_keys(value, *_UNUSED)
    return {key: _drop_unused(inner) for key, inner in fields.items() if inner is not None}


def _is_knative_internal(obj: Object) -> bool:
    owner = controller_ref(obj)
    is_private = obj["metadata"]["name"].endswith("-private")
    return is_private or (owner is not None and owner.kind == "Revision")


def _identify(obj: Object) -> Object:
    metadata = select_keys(obj["metadata"], "name", "namespace", "uid", "labels")
    return {**select_keys(obj, "apiVersion", "kind"), "metadata": metadata}


def _index(objects: list[Object]) -> Dump:
    return {f"{obj['kind']}.{ref_of(obj).group}/{ref_of(obj).name}": obj for obj in objects}
