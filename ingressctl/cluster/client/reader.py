"""A read-only API client for CLI commands: discovery, paginated lists and streams."""

from __future__ import annotations

import math
import time
from collections.abc import AsyncGenerator, AsyncIterator, Mapping
from contextlib import asynccontextmanager
from functools import partial
from typing import Any
from urllib.parse import urlencode

import aiohttp
import orjson
from kubernetes.aio.client.api_client import ApiClient

from ingressctl.api.refs import Raw
from ingressctl.cluster.client import api_errors, codec, retries
from ingressctl.cluster.client.api_errors import FORBIDDEN, GONE, ApiStatusError
from ingressctl.cluster.client.connection import (
    KubeOptions,
    build_auth_headers,
    build_default_headers,
    open_session,
)
from ingressctl.cluster.client.rest import PAGE_SIZE, TransportError
from ingressctl.core.kinds import Resource

RETRY_STATUSES = frozenset({429, 502, 503, 504})
"""Statuses returned briefly while the server is overloaded, starting, or registering new CRDs."""


class ApiReader:
    """Sends GET requests over the official client's session and decodes the responses.

    `seconds` is the command's timeout, beyond which no retry waits.
    """

    def __init__(
        self, client: ApiClient, kube_options: KubeOptions, seconds: float | None = None
    ) -> None:
        self._deadline = time.monotonic() + (seconds or math.inf)
        self._client = client
        self._default_headers = build_default_headers(client.configuration.context, kube_options)
        self._session = open_session(client)

    async def discover_versions(self) -> Mapping[str, frozenset[str]] | None:
        """Return the served versions by API group, or None if discovery is forbidden."""
        try:
            body = await self._get("/apis", {})
        except ApiStatusError as error:
            if error.status == FORBIDDEN:
                return None
            raise
        return {
            group["name"]: frozenset(version["version"] for version in group["versions"])
            for group in body.get("groups") or ()
        }

    async def list_objects(
        self,
        resource: Resource,
        version: str,
        namespace: str,
        field_selector: str = "",
        label_selector: str = "",
    ) -> list[Raw]:
        """List a kind in a namespace ("" for all). Raises ApiStatusError."""
        selectors = (field_selector, label_selector)
        return (await self.list_with_version(resource, version, namespace, *selectors))[0]

    async def list_with_version(
        self,
        resource: Resource,
        version: str,
        namespace: str,
        field_selector: str = "",
        label_selector: str = "",
    ) -> tuple[list[Raw], str]:
        """List a kind and return the resourceVersion to watch from. Raises ApiStatusError."""
        selectors = {"fieldSelector": field_selector, "labelSelector": label_selector}
        query = {name: value for name, value in selectors.items() if value}
        items, resource_version = await self._list(resource.path(version, namespace), query)
        type_meta = {"apiVersion": resource.api_version(version), "kind": resource.kind}
        return [{**type_meta, **item} for item in items], resource_version

    async def _list(self, path: str, query: Mapping[str, str]) -> tuple[list[dict[str, Any]], str]:
        """Fetch all pages, restarting once if the continue token expires."""
        try:
            return await self._fetch_pages(path, query)
        except ApiStatusError as error:
            if error.status != GONE:
                raise
            return await self._fetch_pages(path, query)

    async def _fetch_pages(
        self, path: str, selectors: Mapping[str, str]
    ) -> tuple[list[dict[str, Any]], str]:
        items: list[dict[str, Any]] = []
        query = {**selectors, "limit": str(PAGE_SIZE)}
        while True:
            body = await self._get(path, query)
            items.extend(body.get("items") or ())
            metadata = body.get("metadata") or {}
            if not metadata.get("continue"):
                return items, str(metadata.get("resourceVersion") or "")
            query["continue"] = metadata["continue"]

    async def _get(self, path: str, query: Mapping[str, str]) -> dict[str, Any]:
        """Send a GET request, retrying transient errors."""
        request = partial(self._get_once, path, query)
        return await retries.send(request, RETRY_STATUSES, self._deadline)

    async def _get_once(self, path: str, query: Mapping[str, str]) -> dict[str, Any]:
        async with self.open(path, query) as response:
            return _decode_object(await response.read())

    async def watch(
        self, path: str, query: Mapping[str, str], *, idle_timeout: float
    ) -> AsyncGenerator[bytes, None]:
        """Yield the lines of one watch stream. Raises ApiStatusError or TransportError."""
        try:
            async with self.open(
                path, {"watch": "true", **query}, timeout=idle_timeout
            ) as response:
                async for line in codec.read_lines(response.content):
                    yield line
        except (aiohttp.ClientError, OSError, ValueError) as error:
            raise TransportError(api_errors.describe_failure(error)) from None

    @asynccontextmanager
    async def open(
        self, path: str, query: Mapping[str, str], *, timeout: float | None = None
    ) -> AsyncIterator[aiohttp.ClientResponse]:
        """Open a streaming GET; `timeout` applies to each read. Raises ApiStatusError."""
        headers = await build_auth_headers(self._client, "GET", path)
        configuration = self._client.configuration
        url = f"{configuration.host}{path}{'?' if query else ''}{urlencode(query)}"
        pairs = [*headers.items(), *self._default_headers]
        limit = aiohttp.ClientTimeout(total=None, sock_read=timeout)
        async with self._session.get(
            url, headers=pairs, timeout=limit, **configuration.request_options
        ) as response:
            if response.status == api_errors.UNAUTHORIZED:
                configuration.expire_credentials()
            if response.status != 200:
                data = await response.read()
                raise api_errors.parse_response(
                    response.status, response.headers, data, response.reason or ""
                )
            yield response


def _decode_object(data: bytes) -> dict[str, Any]:
    try:
        value = orjson.loads(data)
    except orjson.JSONDecodeError:
        raise ApiStatusError(200, "the response is not JSON; check the server URL") from None
    if not isinstance(value, dict):
        raise ApiStatusError(200, "the response is not a JSON object; check the server URL")
    return value


def select_version(resource: Resource, served: Mapping[str, frozenset[str]] | None) -> str:
    """Return the first supported API version that is served, or "" if there is none."""
    if not resource.group or served is None:
        return resource.versions[0]
    offered = served.get(resource.group, frozenset())
    return next((version for version in resource.versions if version in offered), "")
