"""Restore a dump of Knative Serving's objects into a cluster that runs no controllers."""

import copy
import json
import urllib.request
from pathlib import Path
from typing import Any

import yaml

from e2e.addons.manifests import Object
from e2e.bed import http_checks
from e2e.bed.bed import Bed
from ingressctl.api.refs import ref_of
from ingressctl.reconcile.resources import kind_names

FILES = (
    *("configmaps", "clusterdomainclaims", "ksvcs", "domainmappings", "configurations", "routes"),
    *("revisions", "ingresses", "deployments", "podautoscalers", "serverlessservices", "metrics"),
    *("services", "endpoints", "pods"),
)
"""The dump's files, with owners before the objects that they own."""

_SERVER_FIELDS = ("uid", "resourceVersion", "managedFields", "creationTimestamp", "generation")


def restore(bed: Bed, folder: Path) -> None:
    """Create the objects and their statuses under the field manager of Knative's controller."""
    uids: dict[str, str] = {}
    for name in FILES:
        items = yaml.load((folder / f"{name}.yaml").read_bytes(), yaml.CSafeLoader)["items"]
        for original in items:
            stored = _restore_object(bed, _prepare(original, uids), original["metadata"])
            if uid := original["metadata"].get("uid"):
                uids[uid] = stored["metadata"]["uid"]


def _prepare(original: Object, uids: dict[str, str]) -> Object:
    text = json.dumps(original, default=str)
    for old, new in uids.items():
        text = text.replace(old, new)
    obj: Object = json.loads(text)
    obj["metadata"] = {k: v for k, v in obj["metadata"].items() if k not in _SERVER_FIELDS}
    if ref_of(obj)[:2] == ("", "Service") and obj["spec"].get("clusterIP") != "None":
        obj["spec"] = {k: v for k, v in obj["spec"].items() if not k.startswith("clusterIP")}
    if obj["kind"] == "Pod":  # no pod runs, so the autoscaler gets no address to scrape
        obj["status"] = {k: v for k, v in obj["status"].items() if "IP" not in k}
    return obj


def _restore_object(bed: Bed, obj: Object, original_meta: Object) -> Object:
    versions = [obj]
    if obj["kind"] == "Configuration":  # its generation identifies its latest Revision
        steps = reversed(range(original_meta["generation"]))
        versions = [{**obj, "spec": _vary(obj["spec"], step)} for step in steps]
    stored: Object = _send(bed, "POST", versions[0])
    for version in versions[1:]:
        stored = _send(bed, "PUT", {**stored, "spec": version["spec"]})
    if status := obj.get("status"):
        if "observedGeneration" in status:
            status["observedGeneration"] = stored["metadata"].get("generation", 1)
        _send(bed, "PUT", {**stored, "status": status}, "/status")
    return stored


def _vary(spec: Object, step: int) -> Object:
    """Return another spec for each step, and the same one for step 0."""
    varied = copy.deepcopy(spec)
    varied["template"]["spec"]["timeoutSeconds"] += step
    return varied


def _send(bed: Bed, method: str, obj: Object, subresource: str = "") -> Any:
    ref = ref_of(obj)
    path = kind_names.BY_IDENTITY[ref[:2]].path(obj["apiVersion"].rpartition("/")[2], ref.namespace)
    name = "" if method == "POST" else f"/{ref.name}{subresource}"
    request = urllib.request.Request(
        f"{bed.url}{path}{name}?fieldManager=controller",
        json.dumps(obj).encode(),
        {"Content-Type": "application/json"},
        method=method,
    )
    context = http_checks.create_admin_context(bed.keys)
    with urllib.request.urlopen(request, timeout=60, context=context) as response:
        return json.load(response)
