"""Watch objects until a condition holds or a timeout expires, for CLI commands.

Each kind is listed and then watched. A closed stream resumes from the last resourceVersion, and an
expired one (410 Gone) triggers a new list. If RBAC allows list but not watch, the kind is polled
instead. Nothing is written.
"""

import asyncio
import contextlib
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field

from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, Ref, ref_of, version_of
from ingressctl.cluster.client import codec
from ingressctl.cluster.client.api_errors import FORBIDDEN, NOT_FOUND, ApiStatusError
from ingressctl.cluster.client.backoff import Backoff
from ingressctl.cluster.client.connection import KubeOptions, connect
from ingressctl.cluster.client.lister import (
    CURRENT_NAMESPACE,
    MAX_CONCURRENT_LISTS,
    AccessDenial,
    ListRequest,
    open_reader,
)
from ingressctl.cluster.client.reader import ApiReader, list_candidate_versions
from ingressctl.cluster.client.rest import TransportError, decode_response
from ingressctl.cluster.client.watch_stream import WatchStream
from ingressctl.cluster.tasks import cancel_all, map_all
from ingressctl.core.kinds import Resource

WATCH_TIMEOUT_SECONDS = 300
"""A stream that is idle for this long, plus `GRACE_SECONDS`, is reopened."""
GRACE_SECONDS = 30
DEBOUNCE_SECONDS = 0.05
"""Window for coalescing changes, since controllers usually write several objects together."""
POLL_SECONDS = 2.0
INITIAL_BACKOFF, MAX_BACKOFF = 0.1, 5.0


class WatchSnapshot(Record):
    """The watched objects at one moment, and the lists or watches that RBAC denied."""

    objects: tuple[Raw, ...]
    refused: tuple[AccessDenial, ...]


WatchCondition = Callable[[WatchSnapshot], bool]
"""Inspects a snapshot and returns True to stop watching."""


def watch_until(
    requests: Iterable[ListRequest],
    kube_options: KubeOptions,
    condition: WatchCondition,
    *,
    seconds: float,
    default_namespace: str,
    recheck_seconds: float | None = None,
) -> bool:
    """Call `condition` initially and after each change, until it returns True.

    It is called once more if nothing changes for `recheck_seconds`. Return False if `seconds`
    elapse first. Raises ClusterAccessError if the initial list fails; later errors are retried
    until the timeout.
    """

    async def watch() -> bool:
        connection = await connect(kube_options)
        async with open_reader(connection, kube_options, seconds) as reader:
            async with asyncio.timeout(seconds) as timeout:
                watches = await _list_initial(requests, reader, default_namespace)
            try:
                async with asyncio.timeout_at(timeout.when()):
                    return await _run_watches(watches, condition, recheck_seconds)
            except TimeoutError:
                return False

    return asyncio.run(watch())


async def _list_initial(
    requests: Iterable[ListRequest], reader: ApiReader, default_namespace: str
) -> list[_KindWatch]:
    """List every served kind once. Raises ApiStatusError."""
    served = await reader.discover_versions()
    changed = asyncio.Event()
    watches = [
        _KindWatch(
            reader,
            item.resource,
            versions,
            default_namespace if namespace == CURRENT_NAMESPACE else namespace,
            changed,
        )
        for item in requests
        if (versions := list_candidate_versions(item.resource, served))
        for namespace in item.namespaces or ("",)
    ]
    await map_all(_KindWatch.list, watches, MAX_CONCURRENT_LISTS)
    return watches


async def _run_watches(
    watches: list[_KindWatch], condition: WatchCondition, recheck_seconds: float | None
) -> bool:
    """Run all watches until `condition` returns True."""
    changed = watches[0].changed if watches else asyncio.Event()
    tasks = [asyncio.create_task(watch.run()) for watch in watches if watch.is_readable]
    try:
        is_changed = True
        while not condition(_take_snapshot(watches)):
            with contextlib.suppress(TimeoutError):
                async with asyncio.timeout(recheck_seconds if is_changed else None):
                    await changed.wait()
            await asyncio.sleep(DEBOUNCE_SECONDS)
            is_changed = changed.is_set()
            changed.clear()
            _raise_task_error(tasks)
        return True
    finally:
        await cancel_all(tasks)


def _raise_task_error(tasks: Iterable[asyncio.Task[None]]) -> None:
    """Re-raise the error of a crashed watch, so that a bug does not look like a long wait."""
    for task in tasks:
        if task.done() and not task.cancelled():
            task.result()


def _take_snapshot(watches: list[_KindWatch]) -> WatchSnapshot:
    return WatchSnapshot(
        tuple(obj for watch in watches for obj in watch.objects.values()),
        tuple(watch.refused for watch in watches if watch.refused is not None),
    )


@dataclass(slots=True)
class _KindWatch:
    """The current objects of one kind in one namespace."""

    reader: ApiReader
    resource: Resource
    versions: tuple[str, ...]
    """The API versions that may serve the kind. The first one is in use."""
    namespace: str
    changed: asyncio.Event
    objects: dict[Ref, Raw] = field(default_factory=dict)
    resource_version: str = ""
    """The version of a list that no watch has started from yet."""
    refused: AccessDenial | None = None
    is_readable: bool = True
    may_watch: bool = True

    async def list(self) -> None:
        """List all objects, recording an RBAC denial. Raises ApiStatusError."""
        try:
            found, self.resource_version = await self.reader.list_with_version(
                self.resource, self.versions[0], self.namespace
            )
        except ApiStatusError as error:
            if error.status == NOT_FOUND and self.versions[1:]:
                self.versions = self.versions[1:]
                await self.list()
                return
            if error.status == FORBIDDEN:
                self.refused = AccessDenial(self.resource, self.namespace, error.message)
            elif error.status != NOT_FOUND:  # a group may be served without this kind
                raise
            self.is_readable = False
            return
        self.objects = {ref_of(obj): obj for obj in found}
        self.changed.set()

    async def run(self) -> None:
        """Watch until cancelled, backing off while the API server is unavailable."""
        backoff, never = Backoff(INITIAL_BACKOFF, MAX_BACKOFF), asyncio.Event()
        idle_timeout = WATCH_TIMEOUT_SECONDS + GRACE_SECONDS
        stream = WatchStream(self.reader.client, self._handle_event, backoff, idle_timeout)
        while True:
            try:
                if not self.may_watch:
                    await asyncio.sleep(POLL_SECONDS)
                if not self.resource_version:
                    await self.list()
                stream.version, self.resource_version = self.resource_version, ""
                if self.may_watch:
                    path = self.resource.path(self.versions[0], self.namespace)
                    await stream.follow(path, {}, never)
            except ApiStatusError as error:
                if error.status == FORBIDDEN:
                    self._start_polling(error.message)
                await asyncio.sleep(backoff.next())
            except TransportError, ValueError:
                await asyncio.sleep(backoff.next())

    def _start_polling(self, reason: str) -> None:
        self.may_watch = False
        self.refused = AccessDenial(self.resource, self.namespace, reason, verb="watch")
        self.changed.set()

    def _handle_event(self, kind: str, text: bytes) -> str:
        obj = decode_response(text, codec.decode_object)
        if kind == "DELETED":
            self.objects.pop(ref_of(obj), None)
        elif kind != "BOOKMARK":
            self.objects[ref_of(obj)] = obj
        if kind != "BOOKMARK":
            self.changed.set()
        return version_of(obj)
