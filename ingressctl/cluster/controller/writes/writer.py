"""Execute an owner's write plan: closing writes, staged applies, the status, then deletions.

Responses are cached immediately, so a lagging watch does not cause a duplicate write. A rejected
request skips the stages after it. Nothing is sent while `may_write` returns False, and a replica
that loses the Lease aborts its in-flight requests.

If the API server denies the update of a route that must close, or fails it for ten seconds, the
controller deletes that route.
"""

import asyncio
import contextlib
import time
from collections.abc import Callable, Coroutine, Iterable, Mapping
from functools import partial
from http import HTTPStatus
from typing import Any

from ingressctl.api.formats.merge_patch import build_merge_patch
from ingressctl.api.records import replace
from ingressctl.api.refs import (
    Kind,
    Owner,
    Raw,
    Ref,
    is_terminating,
    owner_of,
    ref_of,
    uid_of,
    version_of,
)
from ingressctl.cluster.client import api_errors, codec
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.rest import (
    APPLY_PATCH,
    MERGE_PATCH,
    RestClient,
    decode_response,
    get_if_exists,
)
from ingressctl.cluster.controller.writes import router_refresh
from ingressctl.cluster.controller.writes.write_result import REJECTION_REASONS as REJECTION_REASONS  # noqa: PLC0414 - re-export
from ingressctl.cluster.controller.writes.write_result import WriteResult as WriteResult  # noqa: PLC0414 - re-export
from ingressctl.cluster.controller.writes.write_result import select_status
from ingressctl.core.drift import leftovers, managed_fields
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.results.outcome import Patch
from ingressctl.core.store import serialization
from ingressctl.core.store.serialization import ObjectScanner, StoreItem
from ingressctl.finding_codes import codes
from ingressctl.reconcile.diff import sync_and_prune, workload_updates
from ingressctl.reconcile.resources import kinds, rbac
from ingressctl.reconcile.writes.safe_pruning import Delete
from ingressctl.reconcile.writes.status_conflicts import StatusConflictTracker
from ingressctl.reconcile.writes.write_conflicts import (
    ConflictTracker,
    WriteAction,
    build_cleanup_patch,
)
from ingressctl.reconcile.writes.write_plan import Apply, Edit, Fallback, WritePlan

MAX_CONCURRENT_WRITES = 32
"""API Priority and Fairness gives one client about this many seats."""

MAX_CONCURRENT_BULK_WRITES = MAX_CONCURRENT_WRITES - 4
"""Bulk work leaves a few slots free for user edits."""

REPORT_FAILURES_AFTER_SECONDS = 10.0
"""A server error that lasts this long, as when a webhook is down, is shown in the status."""

MAX_TRACKED_DELETES = 10_000
"""The number of deletions remembered to avoid sending them twice."""


class NotLeaderError(Exception):
    """The replica is no longer allowed to write."""


class StaleWriteError(ApiStatusError):
    """Another writer changed the object after it was read. The cache has been refreshed."""


CacheUpdater = Callable[[Ref, StoreItem | None], None]
"""Caches an object from an API response; None means that it does not exist."""

Write = Callable[[], Coroutine[Any, Any, None]]
RunAll = Callable[[Iterable[Write]], Coroutine[Any, Any, None]]

VersionSelector = Callable[[Kind, str], str]
"""Returns the API version to write a kind in, given the version it was rendered in."""


class PlanWriter:
    """Executes write plans under the field manager of the owner's controller."""

    def __init__(
        self,
        client: RestClient,
        *,
        update_cache: CacheUpdater,
        version: VersionSelector,
        may_write: Callable[[], bool],
        conflicts: ConflictTracker,
    ) -> None:
        self._client = client
        self._update_cache = update_cache
        self._select_version = version
        self._may_write = may_write
        self._conflicts = conflicts
        self._status_conflicts = StatusConflictTracker()
        self._slots = asyncio.Semaphore(MAX_CONCURRENT_WRITES)
        self._bulk_slots = asyncio.Semaphore(MAX_CONCURRENT_BULK_WRITES)
        self._deleted: dict[Ref, str] = {}
        self._failing_since: dict[Ref, float] = {}
        self._in_flight: set[asyncio.Timeout] = set()
        self._closed = False

    def abort_writes(self) -> None:
        """Abort all in-flight requests, because another replica may become the leader."""
        for timeout in self._in_flight:
            timeout.reschedule(0.0)

    async def close(self, seconds: float) -> None:
        """Reject new writes and wait up to `seconds` for in-flight ones."""
        self._closed = True
        end = time.monotonic() + seconds
        while self._in_flight and time.monotonic() < end:
            await asyncio.sleep(0.01)

    async def execute(self, plan: WritePlan, obj: Raw, *, bulk: bool = False) -> WriteResult:
        """Execute the plan for `obj`, with lower concurrency if it is `bulk` work.

        Raises ApiStatusError or TransportError for retryable failures, and NotLeaderError. Such a
        failure is reported in the status instead if it leaves access open, or if it persists.
        """
        ref, now = ref_of(obj), time.monotonic()
        since = self._failing_since.pop(ref, now)
        is_persistent = now - since >= REPORT_FAILURES_AFTER_SECONDS
        result = WriteResult(reports_outages=plan.revokes_access or is_persistent)
        try:
            await self._execute(plan, obj, result, bulk=bulk, is_persistent=is_persistent)
        except ApiStatusError as error:
            if error.status >= HTTPStatus.INTERNAL_SERVER_ERROR:
                self._failing_since[ref] = since
            raise
        if result.refused and result.reports_outages:
            self._failing_since[ref] = since
        return result

    async def _execute(
        self, plan: WritePlan, obj: Raw, result: WriteResult, *, bulk: bool, is_persistent: bool
    ) -> None:
        manager = managed_fields.get_manager_name(ref_of(obj).kind)
        limiter = self._bulk_slots if bulk else contextlib.nullcontext()
        run_all = partial(_run_all, limiter=limiter)
        obj = await self._write_stages(plan, obj, result, run_all)
        # A fallback fails valid requests too, so a brief outage is retried instead.
        if result.refused and (is_persistent or not result.has_outage):
            await run_all(
                partial(self._fall_back, fallback, manager, result) for fallback in plan.fallbacks
            )
        if plan.edits and not result.refused:
            await run_all(partial(self._edit, edit, manager, result) for edit in plan.edits)
        if plan.status is not None or result.refused or result.contested:
            new_status = select_status(plan, obj, result, self._client.now())
            async with limiter:
                obj = await self._patch_status(obj, new_status, manager, result) or obj
        if not result.refused:
            await run_all(
                partial(self._delete, delete, result) for delete in plan.deletes if not delete.first
            )
        if plan.finalizers.remove and not result.refused:
            await self._patch_finalizers(obj, (), plan.finalizers.remove, result)

    async def _write_stages(
        self, plan: WritePlan, obj: Raw, result: WriteResult, run_all: RunAll
    ) -> Raw:
        """Send the writes up to the last stage, and return the owner with its new version."""
        manager = managed_fields.get_manager_name(ref_of(obj).kind)
        patches: list[Write] = [
            partial(self._send_patch, patch, manager, result) for patch in plan.patches
        ]

        # Close hosts first, so that no other failure can keep them open.
        first: list[Write] = [
            partial(self._delete, delete, result) for delete in plan.deletes if delete.first
        ]
        if plan.revokes_access:
            first, patches = first + patches, []
        await run_all(first)

        stages = plan.stages or ((),)  # the patches need a stage to be sent with
        if plan.finalizers.add:
            obj = await self._patch_finalizers(obj, plan.finalizers.add, (), result)
            if result.refused:  # without the finalizer, nothing would clean up shared objects
                stages = ()
        for stage in stages:
            applies = (partial(self._apply, apply, owner_of(obj), result) for apply in stage)
            await run_all((*patches, *applies))
            patches = []
            if plan.writes_routes:  # routes must not move to ports that were not written
                result.refused += result.skipped_ports
            if result.refused:
                break
        if version := result.new_versions.get((ref_of(obj), version_of(obj))):
            return {**obj, "metadata": {**obj["metadata"], "resourceVersion": version}}
        return obj

    async def _fall_back(self, fallback: Fallback, manager: str, result: WriteResult) -> None:
        """Close a route in another way, unless its update has succeeded."""
        ref = fallback.delete.ref
        if fallback.patch and ref not in result.written:
            await self._send_patch(fallback.patch, manager, result)
        if ref not in result.written:
            await self._delete(fallback.delete, result)

    async def adopt(self, owner: Raw, orphans: Iterable[Raw]) -> bool:
        """Give unchanged objects their owner reference, and return whether any got it."""
        result, manager = WriteResult(), managed_fields.get_manager_name(ref_of(owner).kind)
        patch = {"metadata": {"ownerReferences": [owner_of(owner).reference()]}}
        for orphan in tuple(orphans):
            await self._patch_if_unchanged(orphan, patch, manager, result)
        return bool(result.writes)

    def forget(self, ref: Ref) -> None:
        """Drop the conflict history of a deleted owner."""
        self._failing_since.pop(ref, None)
        self._status_conflicts.forget(ref)
        self._conflicts.forget_all(ref)

    async def _patch_finalizers(
        self, obj: Raw, add: tuple[str, ...], remove: tuple[str, ...], result: WriteResult
    ) -> Raw:
        """Return the owner with its new finalizers, or unchanged if the write is rejected."""
        names = (*(obj["metadata"].get("finalizers") or ()), *add)
        patch = {"metadata": {"finalizers": [name for name in names if name not in remove]}}
        manager = managed_fields.get_manager_name(ref_of(obj).kind)
        return await self._patch_if_unchanged(obj, patch, manager, result) or obj

    async def _edit(self, edit: Edit, manager: str, result: WriteResult) -> None:
        patch = {"spec": build_merge_patch(edit.spec, edit.stored.get("spec") or {})}
        await self._patch_if_unchanged(edit.stored, patch, manager, result)

    async def _patch_if_unchanged(
        self, obj: Raw, patch: Raw, manager: str, result: WriteResult, subresource: str = ""
    ) -> Raw | None:
        """Send a merge patch, and return the new object or None if it is rejected.

        If `obj` is no longer current, refresh the cache and raise ApiStatusError for a retry.
        """
        ref = ref_of(obj)
        api_version, path = self._resolve_path(ref, str(obj.get("apiVersion")))
        meta = {**patch.get("metadata", {}), "resourceVersion": version_of(obj), "uid": uid_of(obj)}
        url, body = f"{path}/{subresource}".removesuffix("/"), {**patch, "metadata": meta}
        try:
            response = await self._send("PATCH", url, {"fieldManager": manager}, body, MERGE_PATCH)
        except ApiStatusError as error:
            if error.is_transient or error.status in (api_errors.CONFLICT, api_errors.NOT_FOUND):
                await self.refresh(ref, api_version)
                if error.status == api_errors.CONFLICT:
                    raise StaleWriteError(error.status, error.message, reason="Stale") from None
                raise
            result.reject(ref, f"{subresource} update: {error.message}".lstrip())
            return None
        new = _decode_item(response, api_version, ref)
        result.writes += 1
        self._update_cache(ref, new)
        return serialization.deserialize(new)

    async def _send_patch(self, patch: Patch, manager: str, result: WriteResult) -> None:
        try:
            stored = await self._merge(patch, manager)
        except ApiStatusError as error:
            if result.should_raise(error):
                raise
            if error.status in (api_errors.CONFLICT, api_errors.NOT_FOUND):
                await self.refresh(patch.ref, "")
                raise StaleWriteError(error.status, error.message, reason="Stale") from None
            result.reject(patch.ref, error.message)
            return
        result.writes += 1
        if not patch.subresource:  # the response of a subresource has another kind
            self._update_cache(patch.ref, stored)
            result.written.add(patch.ref)
            if patch.version:
                _, version, _ = serialization.get_identity(stored)
                result.new_versions[patch.ref, patch.version] = version

    async def _merge(self, patch: Patch, manager: str) -> StoreItem:
        api_version, path = self._resolve_path(patch.ref, "")
        url, body = f"{path}/{patch.subresource}".removesuffix("/"), patch.body
        if patch.version:
            meta = {**body.get("metadata", {}), "resourceVersion": patch.version}
            body = {**body, "metadata": meta}
        response = await self._send("PATCH", url, {"fieldManager": manager}, body, MERGE_PATCH)
        return _decode_item(response, api_version, patch.ref)

    async def _apply(self, apply: Apply, owner: Owner, result: WriteResult) -> None:
        if await self._has_uncached_conflict(apply, owner):
            result.refused.append(apply.ref)
            result.findings.append(sync_and_prune.report_not_owned(apply.ref, owner))
            return
        manager = managed_fields.get_manager_name(owner.ref.kind)
        if version := result.new_versions.get((apply.ref, apply.version)):
            apply = replace(apply, version=version)  # only this plan's patch has changed the object
        now = time.monotonic()
        action = "apply" if apply.is_shared else self._conflicts.decide(apply, owner.ref, now)
        if action == "leave":
            await self._report_conflict(apply, owner, result)
            if apply.changes_ports:
                result.skipped_ports.append(apply.ref)
            return
        try:
            stored = await self._write_object(apply, action, manager)
        except ApiStatusError as error:
            if action != "trim":  # otherwise the retry would be an apply, which was not enough
                self._conflicts.forget(apply.ref)
            if result.should_raise(error):
                raise
            await self._handle_apply_error(apply, error, result)
            return
        except BaseException:
            self._conflicts.forget(apply.ref)
            raise
        result.writes += 1
        result.written.add(apply.ref)
        self._conflicts.record_write(apply.ref, stored, action)
        self._update_cache(apply.ref, stored)
        await self._refresh_routers(apply, stored, manager)
        if action == "apply" and apply.stored and not apply.is_shared:
            _, version, _ = serialization.get_identity(stored)
            result.needs_trim |= version == version_of(apply.stored)

    async def _refresh_routers(self, apply: Apply, stored: StoreItem, manager: str) -> None:
        async def patch(path: str, body: Raw) -> None:
            await self._send("PATCH", path, {"fieldManager": manager}, body, MERGE_PATCH)

        if apply.uid and apply.ref.group_kind == CONFIG_MAP:
            await router_refresh.refresh(serialization.deserialize(stored), self._client, patch)

    async def _write_object(self, apply: Apply, action: WriteAction, manager: str) -> StoreItem:
        if apply.method == "apply":
            stored = await self._apply_over_stale_fields(apply, manager)
            if action == "trim" and apply.uid:
                return await self._remove_leftover_fields(apply, stored, manager)
            return stored
        if apply.method == "patch":
            body = build_merge_patch(apply.whole or {}, apply.stored or {})
            body["metadata"] = {**body.get("metadata", {}), "uid": apply.uid}
            return await self._merge(Patch(apply.ref, body, version=apply.version), manager)
        api_version, path = self._resolve_path(apply.ref, str(apply.body.get("apiVersion")))
        query = {"fieldManager": manager, "fieldValidation": "Ignore"}
        body = {**apply.body, "apiVersion": api_version}
        response = await self._send("POST", path.rpartition("/")[0], query, body)
        return _decode_item(response, api_version, apply.ref)

    async def _report_conflict(self, apply: Apply, owner: Owner, result: WriteResult) -> None:
        """Add the findings for a write conflict, unless the owner has been deleted.

        Until the cache drops a deleted owner, the garbage collector looks like a competing
        controller.
        """
        if apply.stored is None:
            live = await self._read(owner.ref, owner.api_version)
            if live is None or is_terminating(live) or uid_of(live) != owner.uid:
                return
        found = self._conflicts.get_findings(apply.ref)
        result.findings += found
        if apply.is_route and any(item.code == codes.FIELD_MANAGER_CONFLICT for item in found):
            result.contested.append(apply.ref)

    async def _has_uncached_conflict(self, apply: Apply, owner: Owner) -> bool:
        """Return whether another owner's uncached object has the name of one to create.

        This can happen for kinds that are watched by label. Server-side apply would not detect it,
        because it merges objects whose fields do not conflict.
        """
        if apply.uid or apply.method != "apply" or apply.ref.group_kind not in rbac.WATCH_LABELS:
            return False
        stored = await self._read(apply.ref, str(apply.body.get("apiVersion")))
        return stored is not None and not owner.controls(stored)

    async def _apply_over_stale_fields(self, apply: Apply, manager: str) -> StoreItem:
        """Apply an object that may have fields of other field managers.

        Server-side apply keeps those fields. The merged workload can be invalid (two ports with
        one name, two handlers in a probe) or wrong (a REST port with a gRPC appProtocol).
        """
        apply = await self._take_over_leftovers(apply, manager)
        if apply.changes_ports:
            await self._replace_spec(apply, manager)
            return await self._send_apply(apply, manager)
        try:
            return await self._send_apply(apply, manager)
        except ApiStatusError as error:
            is_invalid = error.status == HTTPStatus.UNPROCESSABLE_ENTITY
            if not (is_invalid and apply.uid and workload_updates.is_workload(apply.body)):
                raise
        await self._replace_spec(apply, manager)
        return await self._send_apply(apply, manager)

    async def _take_over_leftovers(self, apply: Apply, manager: str) -> Apply:
        """Take ownership of the previous controller's fields that this apply must remove."""
        if not (apply.stored and apply.whole) or apply.is_shared:
            return apply
        if not leftovers.take_over(apply.stored, apply.whole, manager):
            return apply
        api_version, path = self._resolve_path(apply.ref, str(apply.body.get("apiVersion")))
        current = await self._client.get(path)  # the cache has only a digest of managedFields
        entries = leftovers.take_over(current, apply.whole, manager)
        if entries is None:
            return apply
        version = apply.version or version_of(current)
        meta = {"uid": apply.uid, "resourceVersion": version, "managedFields": entries}
        query = {"fieldManager": manager}
        response = await self._send("PATCH", path, query, {"metadata": meta}, MERGE_PATCH)
        _, version, _ = serialization.get_identity(_decode_item(response, api_version, apply.ref))
        return replace(apply, version=version) if apply.version else apply

    async def _replace_spec(self, apply: Apply, manager: str) -> None:
        """Write the spec as a JSON merge patch, which replaces lists instead of merging them."""
        if spec := build_cleanup_patch(apply).get("spec"):
            _, path = self._resolve_path(apply.ref, str(apply.body.get("apiVersion")))
            patch = {"metadata": {"uid": apply.uid}, "spec": spec}
            await self._send("PATCH", path, {"fieldManager": manager}, patch, MERGE_PATCH)

    async def _send_apply(self, apply: Apply, manager: str) -> StoreItem:
        """Send a server-side apply.

        A create is not forced, so an object that another client created meanwhile causes a
        conflict. An update of an owned object is forced and pinned to its UID.
        """
        api_version, path = self._resolve_path(apply.ref, str(apply.body.get("apiVersion")))
        meta = dict(apply.body.get("metadata") or {})
        query = {"fieldManager": manager, "fieldValidation": "Ignore"}
        if apply.uid:
            meta["uid"] = apply.uid
            query["force"] = "true"
        if apply.version:
            meta["resourceVersion"] = apply.version
        body = {**apply.body, "apiVersion": api_version, "metadata": meta}
        return _decode_item(
            await self._send("PATCH", path, query, body, APPLY_PATCH), api_version, apply.ref
        )

    async def _remove_leftover_fields(
        self, apply: Apply, stored: StoreItem, manager: str
    ) -> StoreItem:
        """Remove the fields that other field managers left on an owned object."""
        patch = build_cleanup_patch(apply)
        if not patch:
            return stored
        meta = {**patch.get("metadata", {}), "uid": apply.uid}
        api_version, path = self._resolve_path(apply.ref, str(apply.body.get("apiVersion")))
        query = {"fieldManager": manager}
        response = await self._send("PATCH", path, query, {**patch, "metadata": meta}, MERGE_PATCH)
        return _decode_item(response, api_version, apply.ref)

    async def _handle_apply_error(
        self, apply: Apply, error: ApiStatusError, result: WriteResult
    ) -> None:
        """Refresh a stale cache entry and raise for a retry, or else record the rejection."""
        if error.status == api_errors.CONFLICT or (
            apply.uid and error.status == api_errors.NOT_FOUND
        ):
            await self.refresh(apply.ref, str(apply.body.get("apiVersion")))
            error_type = (
                StaleWriteError if apply.version or apply.method != "apply" else ApiStatusError
            )
            raise error_type(error.status, error.message, reason="Stale")
        if error.reason == api_errors.NAMESPACE_TERMINATING:  # the owner is about to be deleted
            raise StaleWriteError(error.status, error.message, reason="Stale")
        result.reject(apply.ref, error.message, is_optional=apply.is_optional)

    async def refresh(self, ref: Ref, api_version: str) -> None:
        """Reread an object that another client changed, and update the cache."""
        self._update_cache(ref, await self._read(ref, api_version))

    async def _read(self, ref: Ref, api_version: str) -> Raw | None:
        _, path = self._resolve_path(ref, api_version)
        return await get_if_exists(self._client, path)

    async def _patch_status(
        self, obj: Raw, status: Mapping[str, Any] | None, manager: str, result: WriteResult
    ) -> Raw | None:
        """Return the updated owner, or None if the status was not written."""
        ref, stored = ref_of(obj), obj.get("status") or {}
        if status is None or status == stored:
            return None
        if not self._status_conflicts.should_write(obj, status, time.monotonic()):
            result.findings += self._status_conflicts.get_findings(ref)
            return None
        patch, new = {"status": build_merge_patch(status, stored)}, None
        try:
            new = await self._patch_if_unchanged(obj, patch, manager, result, "status")
        finally:
            if new is None:
                self._status_conflicts.forget(ref)
            else:
                self._status_conflicts.record_write(new)
        return new

    async def _delete(self, delete: Delete, result: WriteResult) -> None:
        if self._deleted.get(delete.ref) == delete.uid:
            return  # already terminating, held by a finalizer or grace period
        options = {
            "kind": "DeleteOptions",
            "apiVersion": "v1",
            "preconditions": {"uid": delete.uid},
            "propagationPolicy": "Background",
        }
        try:
            await self._send("DELETE", self._resolve_path(delete.ref, "")[1], {}, options)
        except ApiStatusError as error:
            if error.status in (api_errors.NOT_FOUND, api_errors.CONFLICT):
                await self.refresh(delete.ref, "")
                return
            if result.should_raise(error):
                raise
            result.reject(delete.ref, f"deletion: {error.message}")
            return
        result.writes += 1
        if len(self._deleted) >= MAX_TRACKED_DELETES:
            self._deleted.clear()
        self._deleted[delete.ref] = delete.uid
        self._conflicts.forget(delete.ref)

    def _resolve_path(self, ref: Ref, api_version: str) -> tuple[str, str]:
        """Return the apiVersion to write an object in, and its URL path."""
        resource = kinds.BY_IDENTITY[ref.group, ref.kind]
        version = self._select_version(resource.identity, api_version.rpartition("/")[2])
        path = resource.path(version, ref.namespace)
        return resource.api_version(version), f"{path}/{ref.name}"

    async def _send(
        self,
        method: str,
        path: str,
        query: Mapping[str, str],
        body: Any,
        content_type: str = "application/json",
    ) -> bytes:
        async with self._slots:
            if self._closed or not self._may_write():
                raise NotLeaderError
            try:
                async with asyncio.timeout(None) as timeout:
                    self._in_flight.add(timeout)
                    return await self._client.send_raw(method, path, query, body, content_type)
            except TimeoutError:
                raise NotLeaderError from None
            finally:
                self._in_flight.discard(timeout)


def _decode_item(response: bytes, api_version: str, ref: Ref) -> StoreItem:
    """Decode the object in a write response. Raises TransportError."""
    return decode_response(
        response, partial(codec.decode_item, packer=ObjectScanner(api_version, ref.kind))
    )


async def _run_all(
    writes: Iterable[Write],
    *,
    limiter: contextlib.AbstractAsyncContextManager[None],
) -> None:
    """Run writes concurrently and raise the first error, in input order.

    All writes are awaited even if one fails, so that none outlives its reconcile.
    """

    async def run_one(write: Write) -> None:
        async with limiter:
            await write()

    pending = list(writes)
    if len(pending) == 1:
        await run_one(pending[0])  # a separate task would cost two event loop iterations
        return
    for result in await asyncio.gather(*map(run_one, pending), return_exceptions=True):
        if result is not None:
            raise result
