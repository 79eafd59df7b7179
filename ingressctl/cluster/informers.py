"""One kind in one place, followed: listed in pages, then watched, for ever.

A cut stream, a stream that falls silent, an expired resourceVersion, a busy server, a CRD
that is not there yet or any more, a right that is missing: each leads back to a list or a
watch after a while, none needs a restart. What is known stays known meanwhile.
"""

from __future__ import annotations

import asyncio
import contextlib
import random
from collections.abc import AsyncIterator
from dataclasses import dataclass
from typing import Literal, Protocol

from ingressctl.api.refs import Ref
from ingressctl.cluster import answers, decoding
from ingressctl.cluster.answers import Answered
from ingressctl.cluster.backoff import Backoff
from ingressctl.cluster.client import Client, Lost, decoded, wait
from ingressctl.core import packing
from ingressctl.core.packing import Item, Packer
from ingressctl.plan.kinds import Resource

State = Literal["starting", "live", "absent", "forbidden", "failing"]
"""`live` has a whole list; `absent` is not served; the others have no list, or an old one."""

SILENCE = 90.0
"""Seconds without a line after which a watch counts as dead: bookmarks come every minute."""

WATCH_SECONDS = (240, 480)
"""How long a watch is asked for, at random between these, so that not all end at once."""

BROKEN_AFTER = 5
"""So many server errors in a row to a watch are told, and lists take its place."""

ABSENT_AGAIN = 10.0
"""Seconds until a kind that is not served is looked for again."""


class Listener(Protocol):
    """What an informer tells."""

    def put(self, item: Item, *, whatever_was: bool = False) -> None:
        """An object came or changed; `whatever_was`: the server is at an earlier state, as after
        the restore of a backup, so that a lower version is no old news."""
        ...

    def remove(self, ref: Ref, version: str) -> None:
        """An object is gone, as of a resourceVersion."""
        ...

    def known(self, resource: Resource, namespace: str, label: str) -> tuple[Ref, ...]:
        """What is known so far of a kind in a namespace ("": everywhere) with a label ("": any)."""
        ...

    def state(self, informer: Informer, state: State, message: str) -> None:
        """The list became whole, or the kind cannot be read for now."""
        ...


@dataclass(frozen=True, slots=True)
class Timing:
    """Seconds that tests shorten."""

    silence: float = SILENCE
    absent_again: float = ABSENT_AGAIN
    first_retry: float = 0.2
    most_retry: float = 30.0
    catching_up: float = 10.0


class Informer:
    """Follows `resource` in `namespace` ("": everywhere) until `ended`; with `label` only
    objects that have it."""

    def __init__(
        self,
        client: Client,
        resource: Resource,
        namespace: str,
        listener: Listener,
        timing: Timing,
        label: str = "",
    ) -> None:
        self.resource = resource
        self.namespace = namespace
        self.now: State = "starting"
        self._client = client
        self._listener = listener
        self._timing = timing
        self._label = label
        self._selected = {"labelSelector": label} if label else {}
        self._backoff = Backoff(timing.first_retry, timing.most_retry)
        self.offered: frozenset[str] = frozenset()
        """The versions that the server has of the group."""
        self._version = self._last = ""
        self._path = ""
        self._waiting: asyncio.Timeout | None = None
        self._errors = 0
        self._fresh = asyncio.Event()
        self._packer = Packer(resource.api_version(resource.versions[0]), resource.kind)

    @property
    def reached(self) -> int:
        """The version up to which everything was told; 0 where none is known, or is no number."""
        return int(self._version) if self._version.isdecimal() else 0

    async def run(self, ended: asyncio.Event) -> None:
        """List, watch, and again."""
        while not ended.is_set():
            async with self._until_cut():
                await wait(await self._list_and_watch(ended), ended)

    async def _list_and_watch(self, ended: asyncio.Event) -> float:
        """Run one list and the watches that follow it; return the delay before the next list."""
        fresh = self._fresh  # a list proves nothing to a `catch_up` that began after it
        try:
            await self._list()
            fresh.set()
            await self._follow(ended)
        except Answered as answered:
            delay = self._answered(answered)
        except Lost as lost:
            self._tell("failing", str(lost))
            delay = self._backoff.next()
        else:
            return 0.0
        if not fresh.is_set() and self._has_nothing_stale():
            fresh.set()
        return delay

    def _has_nothing_stale(self) -> bool:
        """After a failed list: the kind is not served, or is empty and marked as incomplete."""
        if self.now in ("forbidden", "failing"):
            return not self._listener.known(self.resource, self.namespace, self._label)
        return self.now == "absent"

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
        if self._waiting is not None and not self._waiting.expired():
            self._waiting.reschedule(0.0)
        await self._fresh.wait()

    @contextlib.asynccontextmanager
    async def _until_cut(self) -> AsyncIterator[None]:
        """A block that `catch_up` ends."""
        try:
            with contextlib.suppress(TimeoutError):
                async with asyncio.timeout(None) as self._waiting:
                    yield
        finally:
            self._waiting = None

    async def _list(self) -> None:
        """The whole list; only when its last page is there are others taken away."""
        before, self._version = self._version or self._last, ""
        found: set[Ref] = set()
        served = await self._served()
        self._packer = Packer(self.resource.api_version(served), self.resource.kind)
        self._path = self.resource.path(served, self.namespace)
        async for items, version in self._client.pages(self._path, self._item, self._selected):
            restored = _went_back(before, version)
            for item in items:
                found.add(packing.identity(item)[0])
                self._listener.put(item, whatever_was=restored)
            self._version = self._last = version
            await asyncio.sleep(0)
        as_of = before if _went_back(before, self._version) else self._version
        for ref in self._listener.known(self.resource, self.namespace, self._label):
            if ref not in found:
                self._listener.remove(ref, as_of)
        self._tell("live", "")

    async def _served(self) -> str:
        """The first of our versions that the server has."""
        group, versions = self.resource.group, self.resource.versions
        if not group:
            return versions[0]
        body = await self._client.get(f"/apis/{group}")
        self.offered = frozenset(str(item.get("version")) for item in body.get("versions") or ())
        version = next((item for item in versions if item in self.offered), "")
        if not version:
            raise Answered(answers.NOT_FOUND, f"{group} is served in no version that is known")
        return version

    async def _follow(self, ended: asyncio.Event) -> None:
        """Watch after watch from the version that is reached, until it has expired."""
        self._errors = 0
        while not ended.is_set():
            if delay := await self._watch():
                await wait(delay, ended)

    async def _watch(self) -> float:
        """One stream to its end; seconds until the next."""
        before = self._version
        query = {
            **self._selected,
            "resourceVersion": before,
            "allowWatchBookmarks": "true",
            "timeoutSeconds": str(random.randint(*WATCH_SECONDS)),
        }
        lines = self._client.watch(self._path, query, silence=self._timing.silence)
        try:
            async with contextlib.aclosing(lines):
                async for line in lines:
                    self._line(line)
        except Answered as answered:
            self._errors += answered.status != answers.TOO_MANY
            if not answered.passes or self._errors >= BROKEN_AFTER:
                raise  # expired, forbidden, gone or broken: the list tells more
            return self._backoff.next(answered.retry_after)
        except Lost:
            return self._backoff.next()
        # An end at once, again and again, is no progress.
        return self._backoff.next() if self._version == before else 0.0

    def _line(self, line: bytes) -> None:
        """One event. Raises Answered for one that ends the watch, Lost for half of one."""
        kind, text = decoded(line, decoding.event)
        if kind == "ERROR":
            status = decoded(text, decoding.body)
            code = int(status.get("code") or 0) or answers.GONE
            raise Answered(code, str(status.get("message") or "the watch failed"))
        item = decoded(text, self._item)
        # A list alone is no progress: where watches are refused it would be the next hot loop.
        self._backoff.reset()
        self._errors = 0
        ref, version, _ = packing.identity(item)
        self._version = version or self._version
        if kind == "DELETED":
            self._listener.remove(ref, self._version)
        elif kind in ("ADDED", "MODIFIED"):
            self._listener.put(item)

    def _item(self, text: bytes) -> Item:
        return decoding.item(text, self._packer)

    def _answered(self, answered: Answered) -> float:
        """What an answer means for the kind; seconds until another try."""
        if answered.status == answers.NOT_FOUND:
            self._tell("absent", answered.message)
            return self._timing.absent_again
        if answered.status == answers.GONE:
            return self._backoff.next()
        state: State = "forbidden" if answered.status == answers.FORBIDDEN else "failing"
        self._tell(state, answered.message)
        return self._backoff.next(answered.retry_after)

    def _tell(self, state: State, message: str) -> None:
        before, self.now = self.now, state
        if state != before:
            self._listener.state(self, state, message)


def _went_back(before: str, version: str) -> bool:
    """Whether a list is of a lower version than what was followed before."""
    try:
        return bool(before) and int(version) < int(before)
    except ValueError:  # versions are opaque in principle
        return False
