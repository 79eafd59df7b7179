"""Save and restore a namespace with the requests that Velero sends."""

import asyncio
import copy
import json
from http import HTTPStatus
from typing import Any

from e2e.bed.bed import Bed
from e2e.pods import api

Object = dict[str, Any]

_LABELS = {"velero.io/backup-name": "nightly", "velero.io/restore-name": "nightly-1"}
_KEPT_METADATA = ("name", "namespace", "annotations", "finalizers")
_FIRST = ("serviceaccounts", "secrets", "configmaps", "pods", "replicasets.apps", "endpoints")
_PRIORITIES = (*_FIRST, "services")
_TOKEN_VOLUME = "kube-api-access-"
_RESOURCES_PER_CALL = 10
"""kubectl lists one resource after another, and all of them share the timeout of one call."""


def back_up(bed: Bed, namespace: str) -> dict[str, list[Object]]:
    """Return the namespace's objects by resource, in the order of a restore."""
    table = bed.kubectl("api-resources", "--namespaced", "--verbs=list,create", "--no-headers")
    names = {}
    for plural, *_, version, _, kind in map(str.split, table.splitlines()):
        names[version, kind] = f"{plural}.{version.rpartition('/')[0]}".rstrip(".")
    others = sorted(
        name for name in names.values() if name not in _PRIORITIES and "events" not in name
    )
    backup: dict[str, list[Object]] = {name: [] for name in (*_PRIORITIES, *others)}
    options = ("-n", namespace, "-o=json", "--show-managed-fields")
    resources = list(backup)
    for start in range(0, len(resources), _RESOURCES_PER_CALL):
        batch = ",".join(resources[start : start + _RESOURCES_PER_CALL])
        for obj in json.loads(bed.kubectl("get", batch, *options))["items"]:
            backup[names[obj["apiVersion"], obj["kind"]]].append(obj)
    return backup


def restore(bed: Bed, backup: dict[str, list[Object]]) -> list[str]:
    """Create each object and give it back its field managers. Return the names that were taken."""

    async def create_all() -> list[str]:
        async with api.connect(bed.kubeconfig) as client:
            return [
                f"{resource}/{obj['metadata']['name']}"
                for resource, objects in backup.items()
                for obj in objects
                if not await _create(client, resource, obj)
            ]

    return asyncio.run(create_all())


async def _create(client: api.Client, resource: str, obj: Object) -> bool:
    meta, (plural, _, group) = obj["metadata"], resource.partition(".")
    root = f"/{'apis' if group else 'api'}/{obj['apiVersion']}"
    path = f"{root}/namespaces/{meta['namespace']}/{plural}"
    try:
        await client.create(f"{path}?fieldManager=velero-server", _reset(obj))
    except api.ApiError as error:
        if error.status != HTTPStatus.CONFLICT:
            raise
        return False
    patch = {"metadata": {"managedFields": meta.get("managedFields", [])}}
    try:
        await client.merge(f"{path}/{meta['name']}?fieldManager=velero-server", patch)
    except api.ApiError as error:
        if error.status != HTTPStatus.NOT_FOUND:  # Kubernetes replaces EndpointSlices at once
            raise
    return True


def _reset(saved: Object) -> Object:
    obj = copy.deepcopy({key: value for key, value in saved.items() if key != "status"})
    meta, spec = obj["metadata"], obj.get("spec", {})
    obj["metadata"] = {key: meta[key] for key in _KEPT_METADATA if key in meta}
    obj["metadata"]["labels"] = {**meta.get("labels", {}), **_LABELS}
    if obj["kind"] == "Service" and spec.get("clusterIP", "None") != "None":
        del spec["clusterIP"], spec["clusterIPs"]
    if obj["kind"] == "Pod":
        del spec["nodeName"], spec["priority"]
        spec["volumes"] = _drop_token(spec.get("volumes", []))
        for container in (*spec["containers"], *spec.get("initContainers", ())):
            container["volumeMounts"] = _drop_token(container.get("volumeMounts", []))
    return obj


def _drop_token(volumes: list[Object]) -> list[Object]:
    return [volume for volume in volumes if not volume["name"].startswith(_TOKEN_VOLUME)]
