"""A minimal JSON client for the requests that the test kubelet makes.

A watch yields the whole list after every change. Consumers compare it with their own state, so lost
or duplicate events are harmless.
"""

import asyncio
import contextlib
import json
import ssl
from collections.abc import AsyncIterator, Mapping
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import aiohttp

from ingressctl.cluster.client import connection

TIMEOUT_SECONDS = 10
WATCH_SECONDS = 300
RETRY_INTERVAL = 0.2
LINE_BYTES = 16 * 1024 * 1024

Object = dict[str, Any]
Objects = dict[tuple[str, str], Object]


class ApiError(Exception):
    """The API server responded with an error status."""

    def __init__(self, status: int, reason: str) -> None:
        super().__init__(f"{status}: {reason}")
        self.status = status


# Errors that any request may raise; callers retry where they can.
REQUEST_ERRORS = (ApiError, aiohttp.ClientError, TimeoutError)


class Client:
    """An open session with the API server, whose host and port are `address`."""

    def __init__(self, session: aiohttp.ClientSession, url: str) -> None:
        self._session = session
        parts = urlsplit(url)
        self.address = parts.hostname, parts.port

    async def get(self, path: str) -> Object:
        """Get an object. Raises ApiError."""
        return await self._request("GET", path)

    async def create(self, path: str, body: Object) -> Object:
        """Create an object. Raises ApiError."""
        return await self._request("POST", path, body)

    async def patch(self, path: str, body: Object) -> Object:
        """Send a strategic merge patch. Raises ApiError."""
        return await self._request("PATCH", path, body, "application/strategic-merge-patch+json")

    async def merge(self, path: str, body: Object) -> Object:
        """Send a JSON merge patch, as custom resources require. Raises ApiError."""
        return await self._request("PATCH", path, body, "application/merge-patch+json")

    async def delete(self, path: str, body: Object) -> Object:
        """Delete an object with the given DeleteOptions. Raises ApiError."""
        return await self._request("DELETE", path, body)

    async def follow(self, path: str) -> AsyncIterator[Objects]:
        """Yield the full list initially and after each change, indefinitely."""
        while True:
            with contextlib.suppress(*REQUEST_ERRORS):
                listed = await self.get(path)
                objects = {_get_key(obj): obj for obj in listed.get("items") or ()}
                yield objects
                async for event in self._watch(path, listed["metadata"]["resourceVersion"]):
                    _apply(objects, event)
                    yield objects
            await asyncio.sleep(RETRY_INTERVAL)

    async def _watch(self, path: str, version: str) -> AsyncIterator[Object]:
        """Yield the events after a resourceVersion, until a new list is needed."""
        query = {"watch": "1", "timeoutSeconds": str(WATCH_SECONDS), "resourceVersion": version}
        timeout = aiohttp.ClientTimeout(total=WATCH_SECONDS + TIMEOUT_SECONDS)
        async with self._session.get(path, params=query, timeout=timeout) as response:
            if response.status >= 400:
                return
            async for line in response.content:
                event = json.loads(line)
                if event["type"] == "ERROR":
                    return  # most often 410: the version is too old
                yield event

    async def _request(
        self, method: str, path: str, body: Object | None = None, kind: str = "application/json"
    ) -> Object:
        data = None if body is None else json.dumps(body).encode()
        headers = {"Content-Type": kind}
        async with self._session.request(method, path, data=data, headers=headers) as response:
            result = await response.json(content_type=None)
            if response.status >= 400:
                raise ApiError(response.status, str((result or {}).get("message", "")))
            return dict(result)


@contextlib.asynccontextmanager
async def connect(config_path: Path) -> AsyncIterator[Client]:
    """Open a session for a kubeconfig. Raises ClusterAccessError."""
    loaded = await connection.connect(connection.KubeOptions(kubeconfig=str(config_path)))
    settings = loaded.configuration
    ssl_context = ssl.create_default_context(cafile=settings.ssl_ca_cert)
    if settings.cert_file:
        ssl_context.load_cert_chain(settings.cert_file, settings.key_file)
    async with aiohttp.ClientSession(
        settings.host,
        connector=aiohttp.TCPConnector(ssl=ssl_context, limit=0),
        timeout=aiohttp.ClientTimeout(total=TIMEOUT_SECONDS),
        read_bufsize=LINE_BYTES,
    ) as session:
        yield Client(session, settings.host)


def _get_key(obj: Mapping[str, Any]) -> tuple[str, str]:
    meta = obj["metadata"]
    return meta.get("namespace", ""), meta["name"]


def _apply(objects: Objects, event: Mapping[str, Any]) -> None:
    key = _get_key(event["object"])
    if event["type"] == "DELETED":
        objects.pop(key, None)
    else:
        objects[key] = event["object"]
