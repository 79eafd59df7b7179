"""Watch streams with bookmarks, which tests can disconnect or stall."""

import asyncio
import contextlib
import json
from collections.abc import Iterable

from aiohttp import web

from tests.apiserver.api_resources import GroupResource
from tests.apiserver.request_info import RequestInfo
from tests.apiserver.statuses import build_status
from tests.apiserver.store import Storage


class Watches:
    """All open streams."""

    def __init__(self, objects: Storage, *, bookmarks: float) -> None:
        self._objects = objects
        self._bookmarks = bookmarks
        self._open: dict[asyncio.Task[object], GroupResource] = {}
        self.stalled = False
        """If true, streams stay open but send neither events nor bookmarks."""
        self._dead: set[asyncio.Task[object]] = set()

    def __len__(self) -> int:
        return len(self._open)

    def cut(self, resources: Iterable[GroupResource] | None = None) -> None:
        """Disconnect the watches of these resources, or all watches."""
        selected = None if resources is None else set(resources)
        for task, resource in tuple(self._open.items()):
            if selected is None or resource in selected:
                task.cancel()

    def stall(self, resource: GroupResource) -> None:
        """Stall the open watches of a resource. Later watches are unaffected."""
        self._dead |= {task for task, watched in self._open.items() if watched == resource}

    async def serve(self, info: RequestInfo, response: web.StreamResponse) -> web.StreamResponse:
        """Stream events until the client or the test ends the watch."""
        request = info.request
        response.enable_chunked_encoding()
        await response.prepare(request)
        last_version = int(request.query.get("resourceVersion") or 0)
        sender = asyncio.ensure_future(self._feed(response, info, last_version))
        self._open[sender] = info.place
        try:
            await asyncio.wait([sender])
        finally:
            sender.cancel()
            self._open.pop(sender, None)
        if request.transport is not None:
            request.transport.close()  # drop the connection without a final chunk
        return response

    async def _feed(
        self, response: web.StreamResponse, info: RequestInfo, last_version: int
    ) -> None:
        clock = asyncio.get_running_loop().time
        due = clock() + self._bookmarks
        with contextlib.suppress(ConnectionError):
            while True:
                if asyncio.current_task() in self._dead:
                    await asyncio.Event().wait()
                changed = self._objects.resource_changed[info.place]
                if not self.stalled:
                    if last_version < self._objects.oldest:
                        await response.write(_encode_event("ERROR", build_status(410, "too old")))
                        return
                    last_version = await self._send_events(response, info, last_version)
                if clock() >= due:
                    due = clock() + self._bookmarks
                    await self._send_bookmark(response, last_version)
                with contextlib.suppress(TimeoutError):
                    async with asyncio.timeout_at(due):
                        await changed.wait()

    async def _send_events(
        self, response: web.StreamResponse, info: RequestInfo, last_version: int
    ) -> int:
        version = self._objects.version
        for event in self._objects.since(last_version):
            in_scope = event.key[0] == info.place and info.namespace in ("", event.key[1])
            if in_scope and info.matches_selector(event.obj):
                await response.write(_encode_event(event.type, info.convert(event.obj)))
        return max(last_version, version)

    async def _send_bookmark(self, response: web.StreamResponse, last_version: int) -> None:
        if not self.stalled:
            meta = {"metadata": {"resourceVersion": str(last_version)}}
            await response.write(_encode_event("BOOKMARK", meta))


def _encode_event(kind: str, obj: dict[str, object]) -> bytes:
    return json.dumps({"type": kind, "object": obj}).encode() + b"\n"
