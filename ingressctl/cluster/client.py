"""Requests to an API server over the official client's session, decoded by orjson.

The kubeconfig package gives credentials and TLS. The official typed calls cost twenty
times the CPU of the request itself (measured), so URLs and bodies are made here. Every
failure is an `Answered`, or a `Lost` when no answer came.
"""

from __future__ import annotations

import asyncio
import contextlib
import logging
import time
from collections.abc import AsyncGenerator, AsyncIterator, Callable, Mapping
from datetime import UTC, datetime, timedelta
from email.utils import parsedate_to_datetime
from functools import lru_cache
from types import TracebackType
from typing import Any, TypeVar
from urllib.parse import quote, urlencode

import aiohttp
import orjson
from kubernetes.aio.client.api_client import ApiClient

from ingressctl.api.refs import Raw
from ingressctl.cluster import answers, decoding
from ingressctl.cluster.answers import Answered
from ingressctl.cluster.connection import (
    Choice,
    build_auth_headers,
    build_default_headers,
    connect,
    open_session,
    reauthenticate,
)
from ingressctl.cluster.kubeconfig.errors import KubeconfigError

PAGE = 500
APPLY = "application/apply-patch+yaml"
MERGE = "application/merge-patch+json"
JSON = "application/json"
RELOAD_EVERY = 10.0
"""Seconds between two readings of the credentials after the server did not know us."""

CLOCK_EVERY = 30.0
"""Seconds between two looks at the server's clock."""

T = TypeVar("T")

_log = logging.getLogger(__name__)

Observer = Callable[[str, str, int], None]
"""Told of every request: verb, path, and status (0: no answer)."""


class Lost(Exception):
    """No answer came: refused, cut, or too late. The message is for people."""


_LOST = (aiohttp.ClientError, TimeoutError, OSError, RuntimeError)
"""What ends a request without an answer; aiohttp has a RuntimeError for a body whose connection
went between two reads."""


class Client:
    """One session to one API server. Use as an async context manager.

    `seconds` bounds a single request, a watch aside. `observe` hears of every request.
    """

    def __init__(
        self, choice: Choice, *, seconds: float = 30.0, observe: Observer | None = None
    ) -> None:
        self._choice = choice
        self._seconds = aiohttp.ClientTimeout(total=seconds)
        self.observe = observe or _nobody
        self._loaded = -RELOAD_EVERY
        self._loading = asyncio.Lock()
        self._clock_due = 0.0
        self._ahead = timedelta()
        self.host = ""
        self.namespace = ""

    async def __aenter__(self) -> Client:
        connection = await connect(self._choice, self._seconds.total)
        configuration = connection.configuration
        self.host, self.namespace = str(configuration.host), connection.namespace
        self._default_headers = build_default_headers(configuration.context, self._choice)
        self._way = configuration.request_options
        self._api = ApiClient(configuration=configuration)
        self._session = open_session(self._api)
        return self

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        fault: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        await self._api.close()

    def now(self) -> datetime:
        """The time as the server has it: its times in objects are compared with this one.

        Answers tell whole seconds, so it may be a second behind and is never ahead.
        """
        return datetime.now(UTC) + self._ahead

    async def get(self, path: str, query: Mapping[str, str] | None = None) -> Raw:
        """One object. Raises Answered, Lost."""
        return await self.send("GET", path, query)

    async def pages(
        self, path: str, read: Callable[[bytes], T], query: Mapping[str, str] | None = None
    ) -> AsyncIterator[tuple[list[T], str]]:
        """What `read` makes of the items of each page of a list, and the list's resourceVersion."""
        asked = {"limit": str(PAGE), **(query or {})}
        while True:
            page = decoded(await self.exchange("GET", path, asked), decoding.page)
            items = [decoded(bytes(text), read) for text in page.items or ()]
            yield items, page.metadata.resourceVersion or ""
            if not page.metadata.more:
                return
            asked["continue"] = page.metadata.more

    async def send(
        self,
        method: str,
        path: str,
        query: Mapping[str, str] | None = None,
        body: Any = None,
        content_type: str = JSON,
    ) -> dict[str, Any]:
        """One request and its object. Raises Answered, Lost."""
        return decoded(await self.exchange(method, path, query, body, content_type), decoding.body)

    async def exchange(
        self,
        method: str,
        path: str,
        query: Mapping[str, str] | None = None,
        body: Any = None,
        content_type: str = JSON,
    ) -> bytes:
        """One request and its answer, undecoded. Raises Answered, Lost."""
        data = None if body is None else orjson.dumps(body)
        for attempt in (1, 2):
            asked = time.monotonic()
            try:
                return await self._send(method, path, query, data, content_type)
            except Answered as answered:
                if answered.status != answers.UNAUTHORIZED or attempt == 2:
                    raise
                if not await self._reload(asked):
                    raise
        raise AssertionError("the second attempt returns or raises")

    async def watch(
        self,
        path: str,
        query: Mapping[str, str],
        *,
        silence: float,
        opened: Callable[[], None] = lambda: None,
    ) -> AsyncGenerator[bytes, None]:
        """The lines of a watch, until the server ends it or is silent for `silence` seconds.

        Raises Answered, Lost. An end between two lines is no fault; half a line is left out.
        `opened` is called when the server has taken the watch.
        """
        timeout = aiohttp.ClientTimeout(total=None, sock_connect=10.0, sock_read=silence)
        url = self._url(path, {**query, "watch": "true"})
        started = time.monotonic()
        headers = await self._headers("GET", path, "")
        try:
            async with self._session.get(
                url, headers=headers, timeout=timeout, **self._way
            ) as answer:
                self.observe("watch", path, answer.status)
                if answer.status != 200:
                    data = await answer.read()
                    if answer.status == answers.UNAUTHORIZED:
                        await self._reload(started)
                    raise answers.of(answer.status, answer.headers, data, answer.reason or "")
                opened()
                async for line in decoding.lines(answer.content):
                    yield line
        except _LOST as fault:
            raise Lost(answers.told(fault)) from None

    async def _send(
        self,
        method: str,
        path: str,
        query: Mapping[str, str] | None,
        data: bytes | None,
        content_type: str,
    ) -> bytes:
        url = self._url(path, query)
        headers = await self._headers(method, path, content_type if data is not None else "")
        try:
            async with self._session.request(
                method, url, headers=headers, data=data, timeout=self._seconds, **self._way
            ) as answer:
                raw = await answer.read()
                self.observe(method, path, answer.status)
                self._set_clock(answer.headers.get("Date"))
                if answer.status >= 300:
                    raise answers.of(answer.status, answer.headers, raw, answer.reason or "")
                return raw
        except _LOST as fault:
            self.observe(method, path, 0)
            raise Lost(answers.told(fault)) from None

    def _url(self, path: str, query: Mapping[str, str] | None) -> str:
        asked = f"?{_encoded(tuple(query.items()))}" if query else ""
        return f"{self.host}{quote(path)}{asked}"

    def _set_clock(self, date: str | None) -> None:
        """Once in a while see how far the server's clock is ahead of ours."""
        if date is None or time.monotonic() < self._clock_due:
            return
        self._clock_due = time.monotonic() + CLOCK_EVERY
        with contextlib.suppress(ValueError):
            self._ahead = parsedate_to_datetime(date) - datetime.now(UTC)

    async def _headers(self, method: str, path: str, content_type: str) -> list[tuple[str, str]]:
        try:
            headers = await build_auth_headers(self._api, method, path)
        except OSError as error:
            raise Lost(str(error)) from None
        if content_type:
            headers["Content-Type"] = content_type
        return [*headers.items(), *self._default_headers]

    async def _reload(self, asked: float) -> bool:
        """Read the credentials again, for they may have been rotated; not all the time.

        Whoever `asked` with older ones than are there now has only to ask again.
        """
        async with self._loading:
            if self._loaded > asked:
                return True
            if time.monotonic() - self._loaded < RELOAD_EVERY:
                return False
            try:
                await reauthenticate(self._api.configuration, self._choice)
            except KubeconfigError as error:
                _log.warning("Cannot reload the credentials after a 401 response: %s", error)
                return False
            finally:
                self._loaded = time.monotonic()
            return True


async def wait(seconds: float, ended: asyncio.Event) -> None:
    """Sleep, but not beyond `ended`."""
    with contextlib.suppress(TimeoutError):
        await asyncio.wait_for(ended.wait(), seconds)


@lru_cache(maxsize=64)
def _encoded(query: tuple[tuple[str, str], ...]) -> str:
    """Writes ask the same again and again, and encoding it is a tenth of a request."""
    return urlencode(query)


def _nobody(verb: str, path: str, status: int) -> None:
    """Nobody listens."""


def decoded(raw: bytes, read: Callable[[bytes], T]) -> T:
    """What a function of cluster/decoding.py makes of an answer. Raises Lost."""
    try:
        return read(raw)
    except ValueError:
        raise Lost("half an answer came, or none that an API server gives") from None
