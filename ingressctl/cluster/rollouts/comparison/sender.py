"""Send one request over HTTP, with limits on its time and on the size of its response."""

import asyncio
import io
import os
import ssl
from collections.abc import Mapping, Sequence
from contextlib import AbstractAsyncContextManager
from typing import Self
from urllib.parse import quote, urlsplit

import aiohttp
import msgspec
from yarl import URL

from ingressctl.api.comparison.json_stream import format_size
from ingressctl.api.comparison.requests import MAX_BODY_BYTES, Request
from ingressctl.api.comparison.responses import HEADER_LENGTH, Response
from ingressctl.api.records import Record, replace

KEEP_ALIVE_SECONDS = 1.0
"""Less than any model server's, or a connection that it closes as idle would fail a request."""


class Endpoint(Record):
    """A version's address. `paths` has a path for each request format, and a default at "".

    At "/", it has the prefix for the URL of a batch line whose format is unknown.
    """

    origin: URL
    host: str
    paths: Mapping[str, str]
    headers: Mapping[str, str] = msgspec.field(default_factory=dict)
    tls: ssl.SSLContext | bool = True

    def get_path(self, request: Request) -> str:
        """Return the path to which a request is sent."""
        if request.url and not request.api and "/" in self.paths:
            return self.paths["/"] + request.url
        return self.paths.get(request.api, self.paths[""])


class Sender:
    """Calls only the given endpoints: it follows no redirect, and uses no proxy.

    It keeps no cookies either, since a sticky one would select a variant.
    """

    def __init__(
        self,
        endpoints: Sequence[Endpoint],
        response_seconds: float | None = 60,
        max_bytes: int = MAX_BODY_BYTES,
        *,
        reuses_connections: bool = True,
        connect_seconds: float | None = None,
    ) -> None:
        self.endpoints = endpoints
        self._response_seconds, self._max_bytes = response_seconds, max_bytes
        # The caller limits the concurrency. A wait for a connection would count as latency.
        if reuses_connections:
            connector = aiohttp.TCPConnector(limit=0, keepalive_timeout=KEEP_ALIVE_SECONDS)
        else:
            connector = aiohttp.TCPConnector(limit=0, force_close=True)
        self._session = aiohttp.ClientSession(
            connector=connector,
            cookie_jar=aiohttp.DummyCookieJar(),
            timeout=aiohttp.ClientTimeout(total=response_seconds, sock_connect=connect_seconds),
        )
        # aiohttp silently repeats a GET whose connection is dropped, and has no public option for
        # that. Only a reused connection needs it, because the server may have closed it as idle.
        self._session._retry_connection = reuses_connections

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self._session.close()

    async def send(self, side: int, request: Request, *, host: str = "") -> Response:
        """Post a request to one of the endpoints. `host` replaces its Host header."""
        endpoint = self.endpoints[side]
        headers = {**_describe_content(request), **endpoint.headers, "Host": host or endpoint.host}
        path = endpoint.get_path(request)
        return await self.fetch(replace(endpoint, headers=headers), "POST", path, request.content)

    async def fetch(
        self, endpoint: Endpoint, method: str, path: str, content: bytes | None = None
    ) -> Response:
        """Send a request once, and return the response or the reason that there is none."""
        try:
            return await self._exchange(endpoint, method, path, content)
        except aiohttp.ConnectionTimeoutError:
            return Response(0, failure="connection timed out", is_unreachable=True)
        except TimeoutError:
            failure = f"no response within {self._response_seconds or 0:g}s"
            return Response(0, failure=failure, is_timeout=True)
        except aiohttp.ClientConnectorError as error:
            return _describe_connection_error(error.__cause__ or error)
        except (aiohttp.ClientError, ValueError) as error:  # its text may quote headers or the URL
            if isinstance(error.__cause__, ssl.SSLError):  # TLS 1.3 rejects a client only now
                return _describe_connection_error(error.__cause__)
            return Response(0, failure=type(error).__name__)

    async def _exchange(
        self, endpoint: Endpoint, method: str, path: str, body: bytes | None
    ) -> Response:
        clock = asyncio.get_running_loop().time
        started = clock()
        target = quote(path.removeprefix("/"), safe="/?%:@!$&'()*+,;=")
        data = None if body is None else io.BytesIO(body)
        async with self._open(endpoint, method, target, data) as response:
            headers = {name.lower(): value for name, value in response.headers.items()}
            content = bytearray()
            async for chunk in response.content.iter_any():
                content += chunk
                if len(content) > self._max_bytes:
                    failure = f"the response is larger than {format_size(self._max_bytes)}"
                    return Response(response.status, b"", clock() - started, headers, failure)
        return Response(response.status, bytes(content), clock() - started, headers)

    def _open(
        self, endpoint: Endpoint, method: str, target: str, body: io.BytesIO | None
    ) -> AbstractAsyncContextManager[aiohttp.ClientResponse]:
        is_tls = endpoint.origin.scheme == "https"
        return self._session.request(
            method,
            URL(f"{endpoint.origin}/{target}", encoded=True),
            data=body,
            headers={"Host": endpoint.host, **endpoint.headers},
            ssl=endpoint.tls,
            server_hostname=urlsplit(f"//{endpoint.host}").hostname if is_tls else None,
            allow_redirects=False,
        )


def _describe_connection_error(error: BaseException) -> Response:
    if isinstance(error, ssl.SSLCertVerificationError):
        failure = f"certificate verify failed: {error.verify_message}"
        return Response(0, failure=failure, is_untrusted=True)
    if isinstance(error, ssl.SSLError | ConnectionResetError):
        reason = getattr(error, "reason", None) or "connection reset"
        return Response(0, failure=f"TLS handshake failed: {reason}")
    number = getattr(error, "errno", None) or 0
    failure = os.strerror(number).lower() if number > 0 else str(error)
    return Response(0, failure=failure, is_unreachable=True)


def _describe_content(request: Request) -> dict[str, str]:
    if request.json_bytes:
        return {"content-type": "application/octet-stream", HEADER_LENGTH: str(request.json_bytes)}
    return {"content-type": "application/json"}
