"""Create, read and delete a test case's objects on an API server.

The server assigns UIDs, creation times, addresses and defaults. Owner references are rewritten to
the real UIDs, and expected objects get the server's defaults before they are compared.
"""

import asyncio
import contextlib
import copy
import time
from collections.abc import AsyncIterator, Collection, Iterable, Mapping
from typing import Any

from ingressctl.api.refs import Kind, Raw, Ref, ref_of
from ingressctl.cluster.client import api_errors, codec
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.rest import MERGE_PATCH, RestClient
from ingressctl.core.snapshot import Snapshot
from ingressctl.reconcile.resources import kinds

SERVICE: Kind = ("", "Service")
CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
CRD_SECONDS = 30
COMPARED_KINDS: tuple[Kind, ...] = (
    kinds.INFERENCE_SERVICE,
    SERVICE,
    ("apps", "Deployment"),
    ("serving.knative.dev", "Service"),
    ("networking.istio.io", "VirtualService"),
    ("gateway.networking.k8s.io", "HTTPRoute"),
    ("networking.k8s.io", "Ingress"),
)
"""The kinds that controllers write and that cases are compared on."""

SERVER_METADATA = ("uid", "creationTimestamp", "resourceVersion", "generation", "managedFields")
"""Metadata fields that only the server sets."""

ALLOCATED = ("clusterIPs", "ipFamilies", "ipFamilyPolicy", "internalTrafficPolicy")
"""Service fields that the server adds and no case specifies."""

DEFAULTS = {"sessionAffinity": "None", "type": "ClusterIP"}
"""Service fields that are ignored when they have their default value."""

KSERVE_MANAGER = "manager"
"""KServe's field manager, under which a case's objects are created."""


class CaseCluster:
    """Manages test case objects through an administrator's client."""

    def __init__(self, client: RestClient) -> None:
        self._client = client
        self._namespaces: set[str] = set()
        self._uids: dict[tuple[str, str, str], str] = {}

    async def put(self, objects: Iterable[Raw], *, manager: str = KSERVE_MANAGER) -> list[Ref]:
        """Create objects with their statuses, owners first. Raises ApiStatusError."""
        created: list[Ref] = []
        for obj in sorted(objects, key=_is_owned):
            ref = ref_of(obj)
            await self.ensure_namespace(ref.namespace)
            stored = await self._client.send(
                "POST",
                get_list_path(obj),
                {"fieldManager": manager},
                _prepare_for_write(obj, self._uids),
            )
            created.append(ref)
            self._uids[ref.kind, ref.namespace, ref.name] = stored["metadata"]["uid"]
            await self.put_status(obj, stored)
        return created

    async def replace(self, obj: Raw) -> None:
        """Replace an object, and merge in its status if it has one."""
        path = f"{get_list_path(obj)}/{ref_of(obj).name}"
        body = _prepare_for_write(obj, self._uids)
        stored = await self._client.get(path)
        body["metadata"]["resourceVersion"] = stored["metadata"]["resourceVersion"]
        await self._client.send("PUT", path, {"fieldManager": "somebody"}, body)
        if obj.get("status"):
            await self.observe(obj)

    async def observe(self, obj: Raw) -> None:
        """Merge an object's status into the stored one, matching conditions by type."""
        path = f"{get_list_path(obj)}/{ref_of(obj).name}"
        stored = await self._client.get(path)
        updated = {**stored, "status": _merge_status(stored.get("status") or {}, obj["status"])}
        await self._client.send("PUT", f"{path}/status", {"fieldManager": "somebody"}, updated)

    async def put_status(self, obj: Raw, stored: Raw) -> None:
        """Write an object's status, as its own controller would."""
        status = obj.get("status")
        if status and stored.get("status") != status:
            path = f"{get_list_path(obj)}/{ref_of(obj).name}/status"
            await self._client.send(
                "PATCH", path, {"fieldManager": "somebody"}, {"status": status}, MERGE_PATCH
            )

    async def ensure_namespace(self, namespace: str) -> None:
        """Create a namespace unless it exists."""
        if not namespace or namespace in self._namespaces:
            return
        body = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace}}
        try:
            await self._client.send("POST", "/api/v1/namespaces", None, body)
        except ApiStatusError as error:
            if error.status != api_errors.CONFLICT:
                raise
        self._namespaces.add(namespace)

    async def snapshot(self, *extra: Kind) -> Snapshot:
        """Return a snapshot of the compared and `extra` kinds, skipping those not served."""
        lists = await asyncio.gather(*(self._list(kind) for kind in (*COMPARED_KINDS, *extra)))
        return Snapshot.of(
            [obj for found in lists for obj in found if not _is_kubernetes_service(obj)]
        )

    async def remove(self, refs: Iterable[Ref]) -> None:
        """Delete objects, ignoring those that are already gone."""
        await asyncio.gather(*(self._delete(ref) for ref in refs))

    async def with_defaults(self, obj: Raw) -> Raw:
        """Return an object with the server's defaults, using a dry run."""
        body = copy.deepcopy(dict(obj))
        body["metadata"] = {**body["metadata"], "name": f"expected-{ref_of(obj).name}"[:63]}
        stored = await self._client.send("POST", get_list_path(obj), {"dryRun": "All"}, body)
        return {**obj, "spec": strip_allocated(stored)["spec"]}

    @contextlib.asynccontextmanager
    async def uninstall_crds(self, crds: Collection[str]) -> AsyncIterator[None]:
        """Uninstall CRDs for the duration of the block."""
        saved = [await self._client.get(f"{CRDS}/{name}") for name in crds]
        for name in crds:
            await self._client.send("DELETE", f"{CRDS}/{name}")
        for crd in saved:
            await self._wait_for_crd(crd, served=False)
        try:
            yield
        finally:
            for crd in saved:
                body = {**crd, "metadata": {"name": crd["metadata"]["name"]}, "status": {}}
                await self._client.send("POST", CRDS, None, body)
                await self._wait_for_crd(crd, served=True)

    async def _wait_for_crd(self, crd: Raw, *, served: bool) -> None:
        """Wait until the kind is served, or no longer served."""
        spec = crd["spec"]
        version = spec["versions"][0]["name"]
        path = f"/apis/{spec['group']}/{version}/{spec['names']['plural']}"
        deadline = time.monotonic() + CRD_SECONDS
        while await self._is_served(path) is not served:
            if time.monotonic() > deadline:
                raise TimeoutError(f"{path}: did not reach served={served} within {CRD_SECONDS} s")
            await asyncio.sleep(0.05)

    async def _is_served(self, path: str) -> bool:
        try:
            await self._client.get(path)
        except ApiStatusError:
            return False
        return True

    async def list_events(self, ref: Ref) -> list[Raw]:
        """Return the Events about an object."""
        return [item for item in await self.list_all_events() if _is_about(item, ref)]

    async def list_all_events(self) -> list[Raw]:
        """Return all Events in the cluster."""
        path = "/apis/events.k8s.io/v1/events"
        return [
            item
            async for items, _ in self._client.list_pages(path, codec.decode_object)
            for item in items
        ]

    async def _list(self, kind: Kind) -> list[Raw]:
        resource = kinds.BY_IDENTITY[kind]
        version = resource.versions[0]
        type_meta = {"apiVersion": resource.api_version(version), "kind": resource.kind}
        path = resource.path(version)
        try:
            return [
                strip_allocated({**type_meta, **item})
                async for items, _ in self._client.list_pages(path, codec.decode_object)
                for item in items
            ]
        except ApiStatusError as error:
            if error.status == api_errors.NOT_FOUND:
                return []
            raise

    async def _delete(self, ref: Ref) -> None:
        resource = kinds.BY_IDENTITY[ref.group, ref.kind]
        path = f"{resource.path(resource.versions[0], ref.namespace)}/{ref.name}"
        try:
            await self._client.send("DELETE", path, {"propagationPolicy": "Background"})
        except ApiStatusError as error:
            if error.status != api_errors.NOT_FOUND:
                raise


def get_list_path(obj: Raw) -> str:
    """Return the URL path for an object's kind, version and namespace."""
    ref = ref_of(obj)
    version = str(obj["apiVersion"]).rpartition("/")[2]
    return kinds.BY_IDENTITY[ref.group, ref.kind].path(version, ref.namespace)


def strip_allocated(obj: Raw) -> Raw:
    """Remove the cluster IP and other server-assigned fields from a Service."""
    if ref_of(obj)[:2] != SERVICE:
        return obj
    spec = {key: value for key, value in (obj.get("spec") or {}).items() if key not in ALLOCATED}
    if spec.get("clusterIP") != "None":
        spec.pop("clusterIP", None)
    for key, value in DEFAULTS.items():
        if spec.get(key) == value:
            del spec[key]
    return {**obj, "spec": spec}


def _merge_status(stored: Any, new: Any) -> Any:
    """Merge a status recursively, matching conditions by type."""
    if isinstance(stored, Mapping) and isinstance(new, Mapping):
        return {**stored, **{key: _merge_status(stored.get(key), new[key]) for key in new}}
    if isinstance(stored, list) and stored and "type" in stored[0]:
        by_type = {item["type"]: item for item in stored}
        for item in new:
            by_type[item["type"]] = _merge_status(by_type.get(item["type"]), item)
        return [*by_type.values()]
    return new


def _is_owned(obj: Raw) -> bool:
    return bool(obj["metadata"].get("ownerReferences"))


def _prepare_for_write(obj: Raw, uids: Mapping[tuple[str, str, str], str]) -> dict[str, Any]:
    """Return an object without server-set fields, and with its owners' real UIDs."""
    body = copy.deepcopy(dict(obj))
    meta = body["metadata"]
    for key in SERVER_METADATA:
        meta.pop(key, None)
    if ref_of(body)[:2] == SERVICE:
        body["spec"] = _normalize_service_spec(body.get("spec") or {})
    for owner in meta.get("ownerReferences") or ():
        owner_key = (owner["kind"], meta.get("namespace", ""), owner["name"])
        owner["uid"] = uids.get(owner_key) or owner.get("uid") or "nobody"
    return body


def _normalize_service_spec(spec: Raw) -> dict[str, Any]:
    """Make a Service spec valid: drop its cluster IP, and add a port if it has none."""
    spec = dict(spec)
    if spec.get("clusterIP") == "None" or spec.get("type") == "ExternalName":
        return spec
    spec.pop("clusterIP", None)
    if not spec.get("ports"):
        spec["ports"] = [{"port": 80, "protocol": "TCP"}]
    return spec


def _is_kubernetes_service(obj: Raw) -> bool:
    return ref_of(obj) == Ref("", "Service", "default", "kubernetes")


def _is_about(event: Raw, ref: Ref) -> bool:
    regarding = event.get("regarding") or {}
    return (regarding.get("kind"), regarding.get("name")) == (ref.kind, ref.name)
