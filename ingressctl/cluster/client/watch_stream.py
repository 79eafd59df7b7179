"""Resume a watch after reconnects, for the controller's informers and for CLI commands."""

import asyncio
import contextlib
import random
from collections.abc import Callable, Mapping

from ingressctl.cluster.client import api_errors, codec
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.backoff import Backoff
from ingressctl.cluster.client.rest import (
    RestClient,
    TransportError,
    decode_response,
    sleep_unless_stopped,
)

WATCH_SECONDS = (240, 480)
"""Range of the server-side watch timeout, randomized so that watches do not end together."""

MAX_WATCH_ERRORS = 5
"""Consecutive server errors after which the caller must list again."""


class WatchStream:
    """Delivers the events after `version`, which the caller sets from a list.

    `handle` gets each event's type and object, and returns the object's resourceVersion.
    """

    def __init__(
        self,
        client: RestClient,
        handle: Callable[[str, bytes], str],
        backoff: Backoff,
        idle_timeout: float,
    ) -> None:
        self.version = ""
        self._client, self._handle = client, handle
        self._backoff, self._idle_timeout = backoff, idle_timeout
        self._errors = 0

    async def follow(self, path: str, selectors: Mapping[str, str], stop: asyncio.Event) -> None:
        """Keep reopening the watch until `stop` is set.

        Raises ApiStatusError if it is expired, forbidden, removed or broken, and needs a new list.
        """
        self._errors = 0
        while not stop.is_set():
            if delay := await self._consume(path, selectors):
                await sleep_unless_stopped(delay, stop)

    async def _consume(self, path: str, selectors: Mapping[str, str]) -> float:
        """Consume one stream and return the seconds to wait before the next."""
        before = self.version
        query = {
            **selectors,
            "resourceVersion": before,
            "allowWatchBookmarks": "true",
            "timeoutSeconds": str(random.randint(*WATCH_SECONDS)),
        }
        lines = self._client.watch(path, query, idle_timeout=self._idle_timeout)
        try:
            async with contextlib.aclosing(lines):
                async for line in lines:
                    self._handle_line(line)
        except ApiStatusError as error:
            self._errors += error.status != api_errors.TOO_MANY_REQUESTS
            if not error.is_transient or self._errors >= MAX_WATCH_ERRORS:
                raise
            return self._backoff.next(error.retry_after)
        except TransportError:
            return self._backoff.next()
        # Back off if streams keep closing without delivering anything.
        return self._backoff.next() if self.version == before else 0.0

    def _handle_line(self, line: bytes) -> None:
        """Pass one watch event to the handler, and record its resource version.

        Raises ApiStatusError for an ERROR event and TransportError for a truncated one.
        """
        kind, text = decode_response(line, codec.decode_event)
        if kind == "ERROR":
            status = decode_response(text, codec.decode_object)
            code = int(status.get("code") or 0) or api_errors.GONE
            raise ApiStatusError(code, str(status.get("message") or "the watch failed"))
        self.version = self._handle(kind, text) or self.version
        # Reset on events rather than on lists, or a forbidden watch would relist in a hot loop.
        self._backoff.reset()
        self._errors = 0
