"""Informers: list one kind in pages, then watch it indefinitely.

An informer recovers by itself from dropped or stalled streams, expired resourceVersions,
throttling, missing CRDs and missing permissions. Cached objects are kept in the meantime.
The exception is a tenant's namespace, which is isolated rather than allowed to hold up the others.
"""

import asyncio
import contextlib
import time
from collections.abc import AsyncIterator, Callable
from typing import Literal, Protocol

from ingressctl.api.records import Record
from ingressctl.api.refs import Ref
from ingressctl.cluster.client import api_errors, codec
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.backoff import Backoff
from ingressctl.cluster.client.reader import list_candidate_versions
from ingressctl.cluster.client.rest import (
    RestClient,
    TransportError,
    decode_response,
    sleep_unless_stopped,
)
from ingressctl.cluster.client.watch_stream import WatchStream
from ingressctl.core.kinds import Resource
from ingressctl.core.store import serialization
from ingressctl.core.store.serialization import ObjectScanner, StoreItem

InformerState = Literal["starting", "live", "absent", "forbidden", "failing", "isolated"]
"""`live` has a complete list and `absent` is not served.

`isolated` is a tenant's namespace that cannot be listed, and whose objects have left the cache.
In the other states the list is missing or stale.
"""

IDLE_TIMEOUT_SECONDS = 90.0
"""A watch that is idle for this long is considered dead; bookmarks arrive every minute."""

DISCOVERY_RETRY_SECONDS = 10.0
"""Interval between checks for a kind that the server does not serve."""

BY_NAME = "metadata.name="
"""The prefix of a selector for one object, for which a permission with its name is enough."""


class InformerHandler(Protocol):
    """The receiver of an informer's events."""

    def put(self, item: StoreItem, *, allow_older: bool = False) -> None:
        """Handle an added or modified object.

        `allow_older` means that the server went back in time, as after an etcd restore, so a lower
        resourceVersion must be accepted.
        """
        ...

    def remove(self, ref: Ref, version: str) -> None:
        """Handle an object that was deleted as of resourceVersion `version`."""
        ...

    def known(self, resource: Resource, namespace: str, selector: str) -> tuple[Ref, ...]:
        """Return the cached objects of a kind. An empty namespace or selector matches all."""
        ...

    def state(self, informer: Informer, state: InformerState, message: str) -> None:
        """Handle a change of the informer's state."""
        ...


class InformerTiming(Record):
    """Informer timeouts and retry intervals, in seconds."""

    idle_timeout: float = IDLE_TIMEOUT_SECONDS
    discovery_retry: float = DISCOVERY_RETRY_SECONDS
    first_retry: float = 0.2
    max_retry: float = 30.0
    catch_up_timeout: float = 10.0
    isolation_delay: float = 45.0
    """The time for which errors in a tenant's namespace count as transient."""


class Informer:
    """Lists and watches `resource` in `namespace`, or in all namespaces if it is empty.

    If set, `selector` is a label selector, or `BY_NAME` and a name.
    `is_server_healthy` is given only for a tenant's namespace, and allows its isolation.
    """

    def __init__(
        self,
        client: RestClient,
        resource: Resource,
        namespace: str,
        handler: InformerHandler,
        timing: InformerTiming,
        selector: str = "",
        *,
        is_server_healthy: Callable[[], bool] | None = None,
    ) -> None:
        self.resource = resource
        self.namespace = namespace
        self.state: InformerState = "starting"
        self._client = client
        self._handler = handler
        self._timing = timing
        self._selector = selector
        self._is_server_healthy = is_server_healthy
        self._failing_since: float | None = None
        parameter = "fieldSelector" if selector.startswith(BY_NAME) else "labelSelector"
        self._selector_query = {parameter: selector} if selector else {}
        self._backoff = Backoff(timing.first_retry, timing.max_retry)
        self.served_versions: frozenset[str] = frozenset()
        """The API versions of the group, without those that are known to lack the kind."""
        self._stream = WatchStream(client, self._handle_event, self._backoff, timing.idle_timeout)
        self._list_version = ""
        self._path = ""
        self._interrupt: asyncio.Timeout | None = None
        self._fresh = asyncio.Event()
        self._packer = ObjectScanner(resource.api_version(resource.versions[0]), resource.kind)

    @property
    def is_tenant(self) -> bool:
        """Whether the namespace holds only a tenant's objects."""
        return self._is_server_healthy is not None

    @property
    def synced_version(self) -> int:
        """The last delivered resourceVersion, or 0 if it is unknown or not numeric."""
        return int(self._stream.version) if self._stream.version.isdecimal() else 0

    async def run(self, stop: asyncio.Event) -> None:
        """List and watch until `stop` is set."""
        while not stop.is_set():
            async with self._allow_interrupt():
                await sleep_unless_stopped(await self._list_and_watch(stop), stop)

    async def _list_and_watch(self, stop: asyncio.Event) -> float:
        """Run one list and the watches that follow it; return the delay before the next list."""
        fresh = self._fresh  # a list proves nothing to a `catch_up` that began after it
        try:
            await self._list()
            fresh.set()
            await self._stream.follow(self._path, self._selector_query, stop)
        except ApiStatusError as error:
            delay = self._handle_error(error)
        except TransportError as failure:
            self._fail("failing", str(failure))
            delay = self._backoff.next()
        else:
            return 0.0
        if not fresh.is_set() and self._has_nothing_stale():
            fresh.set()
        return delay

    def _has_nothing_stale(self) -> bool:
        """Return whether the cache holds no outdated object after a failed list.

        That is so if the kind is not served, or if it is empty and marked as incomplete.
        """
        if self.state in ("forbidden", "failing"):
            return not self._handler.known(self.resource, self.namespace, self._selector)
        return self.state in ("absent", "isolated")

    @property
    def is_fresh(self) -> bool:
        """Whether the cache is at least as new as the last call of `catch_up`."""
        return self._fresh.is_set()

    async def catch_up(self) -> None:
        """List again, and return once the cache is at least as new as this call.

        A list without a resourceVersion is a consistent read. A watch gives no such proof,
        because a stalled stream looks the same as an idle one.
        """
        self._fresh = asyncio.Event()
        if self._interrupt is not None and not self._interrupt.expired():
            self._interrupt.reschedule(0.0)
        await self._fresh.wait()

    def release_waiters(self) -> None:
        """End a pending `catch_up`, because the informer was stopped and its objects removed."""
        self._fresh.set()

    @contextlib.asynccontextmanager
    async def _allow_interrupt(self) -> AsyncIterator[None]:
        """Run a block that `catch_up` can interrupt."""
        try:
            with contextlib.suppress(TimeoutError):
                async with asyncio.timeout(None) as self._interrupt:
                    yield
        finally:
            self._interrupt = None

    async def _list(self) -> None:
        """List the kind in the first version that serves it, which may not be its group's first."""
        before, self._stream.version = self._stream.version or self._list_version, ""
        for version in await self._discover_versions():
            try:
                await self._list_pages(version, before)
            except ApiStatusError as error:
                if error.status != api_errors.NOT_FOUND:
                    raise
                self.served_versions -= {version}
            else:
                return
        message = f"{self.resource.plural} are not served in a supported version"
        raise ApiStatusError(api_errors.NOT_FOUND, message)

    async def _list_pages(self, served: str, before: str) -> None:
        """List all pages, and only then remove cached objects that were not listed."""
        listed: set[Ref] = set()
        self._packer = ObjectScanner(self.resource.api_version(served), self.resource.kind)
        self._path = self.resource.path(served, self.namespace)
        async for items, version in self._client.list_pages(
            self._path, self._decode_item, self._selector_query
        ):
            restored = _is_rollback(before, version)
            for item in items:
                listed.add(serialization.get_identity(item)[0])
                self._handler.put(item, allow_older=restored)
            self._stream.version = self._list_version = version
            await asyncio.sleep(0)
        as_of = before if _is_rollback(before, self._stream.version) else self._stream.version
        for ref in self._handler.known(self.resource, self.namespace, self._selector):
            if ref not in listed:
                self._handler.remove(ref, as_of)
        self._failing_since = None
        self._set_state("live", "")

    async def _discover_versions(self) -> tuple[str, ...]:
        """Return the supported API versions that the kind's group serves."""
        group = self.resource.group
        if group:
            body = await self._client.get(f"/apis/{group}")
            self.served_versions = frozenset(
                str(item.get("version")) for item in body.get("versions") or ()
            )
        return list_candidate_versions(self.resource, {group: self.served_versions})

    def _handle_event(self, kind: str, text: bytes) -> str:
        item = decode_response(text, self._decode_item)
        ref, version, _ = serialization.get_identity(item)
        self._stream.version = version or self._stream.version  # handlers may read `synced_version`
        if kind == "DELETED":
            self._handler.remove(ref, self._stream.version)
        elif kind in ("ADDED", "MODIFIED"):
            self._handler.put(item)
        return version

    def _decode_item(self, text: bytes) -> StoreItem:
        return codec.decode_item(text, self._packer)

    def _handle_error(self, error: ApiStatusError) -> float:
        """Update the state for an error response and return the retry delay in seconds."""
        if error.status == api_errors.NOT_FOUND:
            self._set_state("absent", error.message)
            return self._timing.discovery_retry
        if error.status == api_errors.GONE:
            return self._backoff.next()
        state: InformerState = "forbidden" if error.status == api_errors.FORBIDDEN else "failing"
        self._fail(state, error.message)
        return self._backoff.next(error.retry_after)

    def _fail(self, state: InformerState, message: str) -> None:
        """Enter a state of failure, or isolate a tenant's namespace."""
        if self._is_server_healthy is None or not self._is_server_healthy():
            self._failing_since = None  # an outage of the API server is not the namespace's fault
        elif self._failing_since is None:
            self._failing_since = time.monotonic()
        if not self._should_isolate(state):
            self._set_state(state, message)
            return
        # Report the gap first, so that no reconcile mistakes the eviction for a deletion.
        self._set_state("isolated", message)
        for ref in self._handler.known(self.resource, self.namespace, self._selector):
            self._handler.remove(ref, "")

    def _should_isolate(self, state: InformerState) -> bool:
        """Return whether to continue without the namespace after this failure."""
        if not self.is_tenant:
            return False
        if self.state == "isolated":
            return True
        since = self._failing_since
        is_lasting = since is not None and time.monotonic() - since >= self._timing.isolation_delay
        # The start of the process waits for the first list, and a new leader for a fresh one.
        is_awaited = not (self._list_version and self.is_fresh)
        if state == "forbidden":
            # A stale Secret could keep a revoked key valid. But a starting API server may deny
            # requests for a moment, so a running controller does not act on the first denial.
            return is_awaited or is_lasting
        # After other errors, the cached objects serve for as long as they hold up nothing.
        return is_awaited and is_lasting

    def _set_state(self, state: InformerState, message: str) -> None:
        before, self.state = self.state, state
        if state != before:
            self._handler.state(self, state, message)


def _is_rollback(before: str, version: str) -> bool:
    """Return whether a list's resourceVersion is lower than the one seen before."""
    try:
        return bool(before) and int(version) < int(before)
    except ValueError:  # resourceVersions are officially opaque
        return False
