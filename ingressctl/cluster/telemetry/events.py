"""Record Kubernetes Events, suppressing consecutive duplicates.

Events have their own bounded queue so that they never delay a reconcile. When the API server is
slow, the oldest are dropped.
"""

import asyncio
import contextlib
import time
from collections import OrderedDict
from collections.abc import Callable
from datetime import UTC, datetime
from typing import Any

from ingressctl.api.refs import Raw, Ref, ref_of, uid_of
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.rest import RestClient, TransportError
from ingressctl.core.results.outcome import Event

QUEUE_SIZE = 2000
DEDUP_CACHE_SIZE = 20000
DEDUP_SECONDS = 600.0
"""Time for which a repeated Event is suppressed, unless another on the same topic intervenes."""

MAX_NOTE_BYTES, MAX_REASON_BYTES = 1024, 128
"""Field size limits of the Events API."""


class EventRecorder:
    """Writes Events one at a time, in the order they were recorded."""

    def __init__(
        self, client: RestClient, *, controller: str, instance: str, may_write: Callable[[], bool]
    ) -> None:
        self._client = client
        self._controller = controller
        self._instance = instance
        self._may_write = may_write
        self._queue: asyncio.Queue[dict[str, Any]] = asyncio.Queue(QUEUE_SIZE)
        self._recent: OrderedDict[tuple[Ref, str, str | Event], tuple[Event, float]] = OrderedDict()

    def record(self, obj: Raw, event: Event, *, action: str = "Reconcile") -> None:
        """Queue an Event about an object."""
        key = (ref_of(obj), uid_of(obj), event.topic or event)
        now = time.monotonic()
        last, when = self._recent.get(key, (None, now))
        if (last == event and now - when < DEDUP_SECONDS) or not self._may_write():
            return
        self._recent[key] = (event, now)
        self._recent.move_to_end(key)
        if len(self._recent) > DEDUP_CACHE_SIZE:
            self._recent.popitem(last=False)
        if self._queue.full():
            self._queue.get_nowait()
        self._queue.put_nowait(self._build_event(obj, event, action))

    async def run(self) -> None:
        """Write queued Events until cancelled."""
        while True:
            body = await self._queue.get()
            if self._may_write():
                await self._send(body)

    async def write(self, obj: Raw, event: Event) -> None:
        """Write an Event now, for a process that is about to exit."""
        await self._send(self._build_event(obj, event, "Reconcile"))

    async def _send(self, body: Raw) -> None:
        path = f"/apis/events.k8s.io/v1/namespaces/{body['metadata']['namespace']}/events"
        with contextlib.suppress(ApiStatusError, TransportError):  # Events are best effort
            await self._client.send("POST", path, None, body)

    def _build_event(self, obj: Raw, event: Event, action: str) -> dict[str, Any]:
        meta = obj.get("metadata") or {}
        namespace = meta.get("namespace") or "default"
        now = datetime.now(UTC)
        return {
            "apiVersion": "events.k8s.io/v1",
            "kind": "Event",
            "metadata": {
                "name": f"{str(meta.get('name'))[:200]}.{int(now.timestamp() * 1e6):x}",
                "namespace": namespace,
            },
            "eventTime": now.strftime("%Y-%m-%dT%H:%M:%S.%fZ"),
            "reportingController": self._controller,
            "reportingInstance": self._instance[:MAX_REASON_BYTES],
            "action": action,
            "reason": event.reason[:MAX_REASON_BYTES],
            "type": event.type,
            "note": event.message.encode()[:MAX_NOTE_BYTES].decode(errors="ignore"),
            "regarding": {
                "apiVersion": obj.get("apiVersion"),
                "kind": obj.get("kind"),
                "namespace": meta.get("namespace"),
                "name": meta.get("name"),
                "uid": meta.get("uid"),
                "resourceVersion": meta.get("resourceVersion"),
            },
        }
