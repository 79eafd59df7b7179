"""Reduce a snapshot to the objects and fields that a case compares."""

from collections.abc import Iterable
from typing import Any

from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.snapshot import Kind, Snapshot
from tests.cases.case_loader import CaseRun

VIRTUAL_SERVICE: Kind = ("networking.istio.io", "VirtualService")
HTTP_ROUTE: Kind = ("gateway.networking.k8s.io", "HTTPRoute")
INGRESS: Kind = ("networking.k8s.io", "Ingress")
KNATIVE_SERVICE: Kind = ("serving.knative.dev", "Service")
SERVICE: Kind = ("", "Service")
DEPLOYMENT: Kind = ("apps", "Deployment")
ROUTING = frozenset({VIRTUAL_SERVICE, HTTP_ROUTE, INGRESS})
TEMPLATE_LIMITS = ("timeoutSeconds", "responseStartTimeoutSeconds", "containerConcurrency")
CONTAINER_FIELDS = ("name", "image", "command", "args", "env", "ports")


def is_alias(obj: Raw) -> bool:
    return ref_of(obj)[:2] == SERVICE and (obj.get("spec") or {}).get("type") == "ExternalName"


def project_reconcile_stage(run: CaseRun, world: Snapshot, expected: Iterable[Raw]) -> list[Raw]:
    """Return only the kinds that the case's suite covers."""
    kinds = {ref_of(obj)[:2] for obj in expected}
    if run.suite == "ksvc-traffic":
        return [_traffic_view(obj) for obj in world.list(KNATIVE_SERVICE)]
    if run.group == "component-service":
        return [_service_view(obj) for obj in world.list(SERVICE) if not is_alias(obj)]
    if run.suite == "isvc-status" and not kinds & ROUTING:
        return [_replicas_view(obj) for obj in world.list(DEPLOYMENT)]
    return [obj for obj in world if ref_of(obj)[:2] in ROUTING or is_alias(obj)]


def project_select_stage(world: Snapshot) -> list[Raw]:
    """Return the reduced objects, omitting kinds that have no projection."""
    views = {
        SERVICE: _select_service,
        DEPLOYMENT: _select_deployment,
        KNATIVE_SERVICE: _select_knative,
        HTTP_ROUTE: _select_route,
        VIRTUAL_SERVICE: _labels_only,
        INGRESS: _labels_only,
    }
    return [
        views[ref_of(obj)[:2]](obj)
        for obj in world
        if ref_of(obj)[:2] in views and not is_alias(obj)
    ]


def _copy_identity(obj: Raw, *kept: str) -> dict[str, Any]:
    meta = obj["metadata"]
    keys = ("name", "namespace", *kept)
    return {
        "apiVersion": obj["apiVersion"],
        "kind": obj["kind"],
        "metadata": {key: meta[key] for key in keys if meta.get(key)},
    }


def _pick(values: Raw, *keys: str) -> dict[str, Any]:
    return {key: values[key] for key in keys if values.get(key) not in (None, "", [], {})}


def _traffic_view(obj: Raw) -> Raw:
    template = obj["spec"]["template"]
    view: dict[str, Any] = _pick(template, "metadata")
    limits = _pick(template.get("spec") or {}, *TEMPLATE_LIMITS)
    if limits:
        view["spec"] = limits
    return {
        **_copy_identity(obj, "labels", "annotations"),
        "spec": {"template": view, "traffic": obj["spec"]["traffic"]},
    }


def _service_view(obj: Raw) -> Raw:
    return {**_copy_identity(obj), "spec": _pick(obj["spec"], "ports", "selector", "clusterIP")}


def _replicas_view(obj: Raw) -> Raw:
    return {**_copy_identity(obj), "spec": {"replicas": obj["spec"].get("replicas")}}


def _select_service(obj: Raw) -> Raw:
    return {
        **_copy_identity(obj, "labels"),
        "spec": _pick(obj["spec"], "ports", "selector", "clusterIP"),
    }


def _containers(pod: Raw) -> list[Raw]:
    return [_pick(container, *CONTAINER_FIELDS) for container in pod["containers"]]


def _select_deployment(obj: Raw) -> Raw:
    pod = obj["spec"]["template"]["spec"]
    return {
        **_copy_identity(obj, "labels"),
        "spec": {"template": {"spec": {"containers": _without_empty_values(_containers(pod))}}},
    }


def _without_empty_values(containers: list[Raw]) -> list[Raw]:
    """Drop empty env values, as the API server does."""
    return [
        {**item, "env": [_pick(entry, *entry) for entry in item["env"]]} if "env" in item else item
        for item in containers
    ]


def _select_knative(obj: Raw) -> Raw:
    template = obj["spec"]["template"]
    view = {
        "metadata": {"labels": template["metadata"]["labels"]},
        "spec": {"containers": _without_empty_values(_containers(template["spec"]))},
    }
    return {**_copy_identity(obj, "labels"), "spec": {"template": view}}


def _select_route(obj: Raw) -> Raw:
    rules = [
        {"backendRefs": [_project_backend(entry) for entry in rule["backendRefs"]]}
        for rule in obj["spec"]["rules"]
    ]
    return {**_copy_identity(obj, "labels"), "spec": {"rules": rules}}


def _project_backend(entry: Raw) -> Raw:
    """Default a missing weight to 1, as the API server does."""
    return {"name": entry["name"], "port": entry["port"], "weight": entry.get("weight", 1)}


def _labels_only(obj: Raw) -> Raw:
    return _copy_identity(obj, "labels")
