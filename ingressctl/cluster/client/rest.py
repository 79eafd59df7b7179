"""A REST client for the API server, built on the official client's HTTP session.

The kubeconfig package provides credentials and TLS. The official typed calls cost twenty times the
CPU of the request itself, so this module builds URLs and bodies directly. A failed request raises
`ApiStatusError`, or `TransportError` if there was no response.
"""

import asyncio
import contextlib
import logging
import time
from collections.abc import AsyncGenerator, AsyncIterator, Awaitable, Callable, Mapping
from datetime import UTC, datetime, timedelta
from email.utils import parsedate_to_datetime
from functools import lru_cache, partial
from typing import Any, NamedTuple
from urllib.parse import quote, urlencode

import aiohttp
import orjson
from kubernetes.aio.client.api_client import ApiClient
from yarl import URL

from ingressctl.api.refs import Raw
from ingressctl.cluster.client import api_errors, codec, retries
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.connection import (
    ClusterAccessError,
    Connection,
    KubeOptions,
    build_auth_headers,
    build_default_headers,
    connect,
    open_session,
    reauthenticate,
)
from ingressctl.cluster.client.kubeconfig.errors import KubeconfigError
from ingressctl.core.kinds import Resource

PAGE_SIZE = 250
"""All kinds are listed at once, and the memory of their pages stays with the process."""
APPLY_PATCH = "application/apply-patch+yaml"
MERGE_PATCH = "application/merge-patch+json"
JSON = "application/json"
RELOAD_EVERY = 10.0
"""Minimum seconds between credential reloads after a 401 response."""

CLOCK_SYNC_SECONDS = 30.0
"""Interval between measurements of the API server's clock offset."""
_DATE_ERROR = timedelta(seconds=2)
"""The largest lag of a Date header, which is truncated to seconds and takes time to arrive."""


_log = logging.getLogger(__name__)

RequestObserver = Callable[[str, str, int], None]
"""Called for every request with the verb, path and status (0 if there was no response)."""

Retry = Callable[[Callable[[], Awaitable[bytes]]], Awaitable[bytes]]
"""Sends a request until it succeeds or is given up, as `retries.send` does."""


class Response(NamedTuple):
    """The body of a successful response, and the values of its Warning headers."""

    body: bytes
    warnings: list[str]


class TransportError(Exception):
    """The connection was refused, dropped or timed out. The message is user-facing."""


_TRANSPORT_ERRORS = (aiohttp.ClientError, TimeoutError, OSError, RuntimeError)
"""Errors that end a request without a response. aiohttp raises RuntimeError when the connection
closes between two reads of a body.
"""


class RestClient:
    """A session with one API server, used as an async context manager.

    `seconds` is the timeout of each request except watches, or 0 for none. `observe` is called for
    every request. Without a `connection`, the client loads the kubeconfig itself.
    """

    def __init__(
        self,
        kube_options: KubeOptions,
        *,
        seconds: float = 30.0,
        observe: RequestObserver | None = None,
        connection: Connection | None = None,
    ) -> None:
        self._kube_options = kube_options
        self._connection = connection
        self._timeout = aiohttp.ClientTimeout(total=seconds)
        self.observe: RequestObserver = observe or (lambda *_: None)
        self._reloaded_at = -RELOAD_EVERY
        self._reload_lock = asyncio.Lock()
        self._clock_due = 0.0
        self._clock_origin = datetime.now(UTC) - timedelta(seconds=time.monotonic())
        self.host = ""
        self.namespace = ""

    async def __aenter__(self) -> RestClient:
        connection = self._connection or await connect(self._kube_options, self._timeout.total)
        self.namespace = connection.namespace
        return self.attach(ApiClient(configuration=connection.configuration))

    def attach(self, api: ApiClient) -> RestClient:
        """Send the requests over an official client's session, and return this client."""
        configuration = api.configuration
        self.host = str(configuration.host)
        self._default_headers = build_default_headers(configuration.context, self._kube_options)
        self._request_options = configuration.request_options
        self._api = api
        self._session = open_session(self._api)
        return self

    async def __aexit__(self, *_: object) -> None:
        await self._api.close()

    def now(self) -> datetime:
        """Return the API server's time, for comparison with timestamps in objects.

        The Date header has whole seconds, so the result may lag by a second but is never ahead.
        It advances with the monotonic clock, so setting the node's clock does not affect it.
        """
        return self._clock_origin + timedelta(seconds=time.monotonic())

    async def get(self, path: str, query: Mapping[str, str] | None = None) -> Raw:
        """Get one object. Raises ApiStatusError or TransportError."""
        return await self.send("GET", path, query)

    async def list_objects(
        self,
        resource: Resource,
        version: str,
        namespace: str,
        query: Mapping[str, str] | None = None,
        *,
        retry: Retry,
    ) -> tuple[list[Raw], str]:
        """Return the objects of a namespace ("" for all), and the resourceVersion to watch from.

        Each has its apiVersion and kind, which the items in a list of a built-in kind lack.
        """
        type_meta = {"apiVersion": resource.api_version(version), "kind": resource.kind}
        path = resource.path(version, namespace)
        pages = [
            page async for page in self.list_pages(path, codec.decode_interned, query, retry=retry)
        ]
        return [{**type_meta, **item} for items, _ in pages for item in items], pages[-1][1]

    async def list_pages[T](
        self,
        path: str,
        read: Callable[[bytes], T],
        query: Mapping[str, str] | None = None,
        *,
        retry: Retry | None = None,
    ) -> AsyncIterator[tuple[list[T], str]]:
        """Yield each page's items, decoded by `read`, and the list's resourceVersion.

        `retry` applies to every page. By default, only those after the first are retried.
        """
        params = {**(query or {}), "limit": str(PAGE_SIZE)}
        get_page = partial(self.send_raw, "GET", path, params)
        body = await (retry(get_page) if retry else get_page())
        while True:
            page = decode_response(body, codec.decode_page)
            items = [decode_response(bytes(text), read) for text in page.items or ()]
            yield items, page.metadata.resourceVersion or ""
            if not page.metadata.more:
                return
            params["continue"] = page.metadata.more
            # Starting over would only add to the load of a server that is throttling.
            body = await (retry or retries.send)(get_page)

    async def send(
        self,
        method: str,
        path: str,
        query: Mapping[str, str] | None = None,
        body: Any = None,
        content_type: str = JSON,
    ) -> dict[str, Any]:
        """Send a request and decode the response. Raises ApiStatusError or TransportError."""
        return decode_response(
            await self.send_raw(method, path, query, body, content_type), codec.decode_object
        )

    async def send_raw(
        self,
        method: str,
        path: str,
        query: Mapping[str, str] | None = None,
        body: Any = None,
        content_type: str = JSON,
    ) -> bytes:
        """Send a request and return the raw body. Raises ApiStatusError or TransportError."""
        return (await self.request(method, path, query, body, content_type)).body

    async def request(
        self, method: str, path: str, query: Mapping[str, str] | None, body: Any, content_type: str
    ) -> Response:
        """Send a request, renewing rejected credentials. Raises as `send` does."""
        data = None if body is None else orjson.dumps(body)
        sent_at = time.monotonic()
        try:
            return await self._send(method, path, query, data, content_type)
        except ApiStatusError as error:
            is_unauthorized = error.status == api_errors.UNAUTHORIZED
            if not is_unauthorized or not await self._reload_credentials(sent_at):
                raise
        return await self._send(method, path, query, data, content_type)

    async def watch(
        self,
        path: str,
        query: Mapping[str, str],
        *,
        idle_timeout: float,
        on_open: Callable[[], None] = lambda: None,
    ) -> AsyncGenerator[bytes]:
        """Yield watch lines until the server closes the stream.

        `on_open` is called once the server accepts the watch. A truncated last line is dropped.
        Raises ApiStatusError, or TransportError if the connection fails or is idle for
        `idle_timeout` seconds.
        """
        async with self.open_stream(path, {**query, "watch": "true"}, idle_timeout) as response:
            on_open()
            async for line in codec.read_lines(response.content):
                yield line

    @contextlib.asynccontextmanager
    async def open_stream(
        self, path: str, query: Mapping[str, str], idle_timeout: float | None
    ) -> AsyncIterator[aiohttp.ClientResponse]:
        """Send a GET whose body the caller reads. Raises as `watch` does."""
        timeout = aiohttp.ClientTimeout(total=None, sock_connect=10.0, sock_read=idle_timeout)
        url = self._build_url(path, query)
        started = time.monotonic()
        headers = await self._build_headers("GET", path, "")
        try:
            async with self._session.get(
                url, headers=headers, timeout=timeout, **self._request_options
            ) as response:
                self.observe("watch", path, response.status)
                if response.status != 200:
                    data = await response.read()
                    if response.status == api_errors.UNAUTHORIZED:
                        await self._reload_credentials(started)
                    raise api_errors.parse_response(
                        response.status, response.headers, data, response.reason or ""
                    )
                yield response
        except _TRANSPORT_ERRORS as error:
            raise TransportError(api_errors.describe_failure(error)) from None

    @contextlib.asynccontextmanager
    async def open_proxied(
        self, method: str, target: str, headers: Mapping[str, str], **options: Any
    ) -> AsyncIterator[aiohttp.ClientResponse]:
        """Send a request to an encoded path, and yield any response. Raises aiohttp's errors."""
        try:
            own = await self._build_headers(method, target, "")
        except TransportError as error:
            raise ClusterAccessError(str(error)) from None
        async with self._session.request(
            method,
            URL(self.host + target, encoded=True),
            headers=[*(item for item in own if item[0].lower() not in headers), *headers.items()],
            allow_redirects=False,
            **options,
            **self._request_options,
        ) as response:
            yield response

    async def _send(
        self,
        method: str,
        path: str,
        query: Mapping[str, str] | None,
        data: bytes | None,
        content_type: str,
    ) -> Response:
        url = self._build_url(path, query)
        headers = await self._build_headers(method, path, content_type if data is not None else "")
        try:
            async with self._session.request(
                method,
                url,
                headers=headers,
                data=data,
                timeout=self._timeout,
                **self._request_options,
            ) as response:
                raw = await response.read()
                self.observe(method, path, response.status)
                self._sync_clock(response.headers.get("Date"))
                if response.status >= 300:
                    raise api_errors.parse_response(
                        response.status, response.headers, raw, response.reason or ""
                    )
                return Response(raw, response.headers.getall("Warning", []))
        except _TRANSPORT_ERRORS as error:
            self.observe(method, path, 0)
            raise TransportError(api_errors.describe_failure(error)) from None

    def _build_url(self, path: str, query: Mapping[str, str] | None) -> str:
        suffix = f"?{_encode_query(tuple(query.items()))}" if query else ""
        return f"{self.host}{quote(path)}{suffix}"

    def _sync_clock(self, date: str | None) -> None:
        """Update the offset of the server's clock from a Date header, if an update is due."""
        if date is None or time.monotonic() < self._clock_due:
            return
        is_first, self._clock_due = not self._clock_due, time.monotonic() + CLOCK_SYNC_SECONDS
        with contextlib.suppress(ValueError):
            step = parsedate_to_datetime(date) - self.now()
            # A step back by the header's rounding would bring back a deadline that has passed.
            if is_first or not -_DATE_ERROR < step < timedelta():
                self._clock_origin += step

    async def _build_headers(
        self, method: str, path: str, content_type: str
    ) -> list[tuple[str, str]]:
        try:
            headers = await build_auth_headers(self._api, method, path)
        except OSError as error:
            raise TransportError(str(error)) from None
        if content_type:
            headers["Content-Type"] = content_type
        return [*headers.items(), *self._default_headers]

    async def _reload_credentials(self, sent_at: float) -> bool:
        """Reload credentials that may have been rotated, and return whether to retry.

        Reloads are rate-limited. A request sent before the latest reload is simply retried.
        """
        async with self._reload_lock:
            if self._reloaded_at > sent_at:
                return True
            if time.monotonic() - self._reloaded_at < RELOAD_EVERY:
                return False
            try:
                await reauthenticate(self._api.configuration, self._kube_options)
            except KubeconfigError as error:
                _log.warning("Cannot reload the credentials after a 401 response: %s", error)
                return False
            finally:
                self._reloaded_at = time.monotonic()
            return True


async def get_if_exists(client: RestClient, path: str) -> Raw | None:
    """Get one object, or None after a 404 response. Raises ApiStatusError or TransportError."""
    try:
        return await client.get(path)
    except ApiStatusError as error:
        if error.status != api_errors.NOT_FOUND:
            raise
        return None


async def sleep_unless_stopped(seconds: float, stop: asyncio.Event) -> None:
    """Sleep for `seconds`, or until `stop` is set."""
    with contextlib.suppress(TimeoutError):
        async with asyncio.timeout(seconds):
            await stop.wait()


@lru_cache(maxsize=64)
def _encode_query(query: tuple[tuple[str, str], ...]) -> str:
    """Encode a query. Cached because writes repeat it and encoding is 10% of their CPU."""
    return urlencode(query)


def decode_response[T](raw: bytes, read: Callable[[bytes], T]) -> T:
    """Decode a response body with `read`. Raises TransportError if it is malformed."""
    try:
        return read(raw)
    except ValueError:
        raise TransportError(
            "the response is truncated or not from an API server; check the server URL"
        ) from None
