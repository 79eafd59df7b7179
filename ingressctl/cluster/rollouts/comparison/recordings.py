"""Keep a stable version's answers, for a comparison that runs after its only pod has stopped.

They can be as private as the requests, so they stay in the leader's memory and are never stored.
"""

import asyncio
from collections.abc import Awaitable, Callable

from ingressctl.api.comparison.json_stream import format_size
from ingressctl.api.comparison.requests import Request
from ingressctl.api.comparison.responses import Response
from ingressctl.api.refs import Ref

MAX_BYTES_PER_NAMESPACE, MAX_BYTES = 32 << 20, 128 << 20

_NOT_RECORDED = Response(0, failure="no answer was recorded")


class NoMemoryError(Exception):
    """The recordings have reached a limit. The message is for the status."""


class Recording:
    """The requests of one comparison, and the stable version's response to each."""

    def __init__(self, namespace: str, reserve: Callable[[str, int], None]) -> None:
        self.namespace, self.size, self.is_complete = namespace, 0, False
        self.requests: list[Request] = []
        self._reserve = reserve
        self._responses: dict[str, Response] = {}
        self._turns: dict[str, asyncio.Lock] = {}

    def start(self, requests: list[Request]) -> None:
        """Start a recording, and keep the requests, because their ConfigMap may change.

        Raises NoMemoryError.
        """
        self.size, self._responses = 0, {}
        self._add_size(sum(len(request.content) for request in requests))
        self.requests = requests

    async def record(self, request: Request, send: Callable[[], Awaitable[Response]]) -> Response:
        """Return the response, and ask for it again only after a failure. Raises NoMemoryError."""
        async with self._turns.setdefault(request.location, asyncio.Lock()):
            known = self.replay(request)
            if known.has_success_status:
                return known
            response = await send()
            self._add_size(len(response.content) - len(known.content))
            self._responses[request.location] = response
            return response

    def replay(self, request: Request) -> Response:
        """Return the recorded response."""
        return self._responses.get(request.location, _NOT_RECORDED)

    def _add_size(self, size: int) -> None:
        self._reserve(self.namespace, size)
        self.size += size


class Recordings:
    """Each service's recording, within limits that all of them share."""

    def __init__(self) -> None:
        self._items: dict[Ref, tuple[object, Recording]] = {}

    def start(self, owner: Ref, key: object) -> Recording:
        """Replace a service's recording with an empty one. `key` is what it is valid for."""
        recording = Recording(owner.namespace, self._reserve)
        self._items[owner] = key, recording
        return recording

    def get(self, owner: Ref, key: object) -> Recording | None:
        """Return a service's recording if it is complete, and was made for `key`."""
        stored, recording = self._items.get(owner, (None, None))
        return recording if recording and recording.is_complete and stored == key else None

    def forget(self, owner: Ref) -> None:
        """Free a service's recording."""
        self._items.pop(owner, None)

    def clear(self) -> None:
        """Free all recordings."""
        self._items.clear()

    def _reserve(self, namespace: str, size: int) -> None:
        recordings = [recording for _, recording in self._items.values()]
        near = sum(item.size for item in recordings if item.namespace == namespace)
        total = sum(item.size for item in recordings)
        for used, limit in ((near, MAX_BYTES_PER_NAMESPACE), (total, MAX_BYTES)):
            if used + size > limit:
                raise NoMemoryError(
                    f"the recorded requests and answers would exceed {format_size(limit)}; use "
                    "fewer requests, or update fewer services at once"
                )
