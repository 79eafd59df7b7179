"""Send requests to the tag of one version."""

from __future__ import annotations

import io
import ssl
import time
from collections.abc import Mapping
from typing import NamedTuple

import aiohttp
from yarl import URL

from ingressctl.cli.canary.compare import differences
from ingressctl.cli.canary.compare.differences import Response
from ingressctl.cli.canary.compare.flags import CompareFlags
from ingressctl.cli.canary.compare.request_file import MAX_BODY_BYTES, Body
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import cluster_reader
from ingressctl.cli.tracing import request_flags
from ingressctl.core.model import UPSTREAM_HEADER, VARIANT_HEADER
from ingressctl.plan.describe.tag_routes import TagRoute

LOCAL_GATEWAY = "127.0.0.1:8080"
"""Where `ingressctl up` listens by default."""


class Endpoint(NamedTuple):
    """Everything that is needed to call one tag. `paths` has the path of each request format."""

    origin: URL
    host: str
    paths: Mapping[str, str]
    headers: Mapping[str, str]
    tls: ssl.SSLContext | bool


def parse_headers(flags: CompareFlags) -> dict[str, str]:
    """Return the values of -H by their lower-case names. Raises CommandError."""
    headers = dict(map(request_flags.parse_header, flags.header))
    for name, value in headers.items():
        if not value:
            raise CommandError.of(f"the header {name} has no value", "quote it: -H 'name: value'")
    return headers


def build_endpoint(
    route: TagRoute, paths: Mapping[str, str], flags: CompareFlags, *, on_cluster: bool
) -> Endpoint:
    """Combine a tag's route with the connection flags. Raises CommandError."""
    headers = {"content-type": "application/json", **parse_headers(flags)}
    for name in ("host", "content-length", "transfer-encoding", route.header.lower()):
        if name in headers:
            raise CommandError.of(f"compare sets the header {name} itself", "remove it from -H")
    if route.header:
        headers[route.header] = route.tag
    # Without a cluster the host is only a prediction, which must not receive credentials.
    address = flags.gateway or (route.host if on_cluster else LOCAL_GATEWAY)
    is_tls = bool(flags.cacert) or (on_cluster and route.scheme == "https")
    origin = _parse_address(address, "https" if is_tls else "http")
    return Endpoint(origin, route.host, paths, headers, _load_authorities(flags.cacert))


def _parse_address(address: str, scheme: str) -> URL:
    """Errors omit the address, which may contain a password."""
    try:
        url = URL(address if "://" in address else f"{scheme}://{address}")
        if url.scheme in ("http", "https") and url == url.origin():
            return url.origin()
    except ValueError:
        pass
    raise CommandError.of(
        "--gateway is not HOST:PORT, http://HOST:PORT or https://HOST:PORT",
        "pass credentials with -H, and a path with --path",
    )


def _load_authorities(path: str) -> ssl.SSLContext | bool:
    try:
        return ssl.create_default_context(cafile=path) if path else True
    except OSError as error:
        cause = f"cannot be read: {error.strerror}"
        raise CommandError.of(cause, "pass a file of PEM certificates to --cacert", path) from None


def open_session(flags: CompareFlags) -> aiohttp.ClientSession:
    """Return a session that keeps no cookies, since a sticky one would select a variant."""
    seconds = cluster_reader.parse_duration(flags.response_timeout, "--response-timeout")
    return aiohttp.ClientSession(
        connector=aiohttp.TCPConnector(limit=2 * flags.concurrency),
        cookie_jar=aiohttp.DummyCookieJar(),
        timeout=aiohttp.ClientTimeout(total=seconds),
    )


async def send(
    session: aiohttp.ClientSession, endpoint: Endpoint, body: Body, *, host: str = ""
) -> Response:
    """Send a body once, and return the response or the reason that there is none."""
    started = time.monotonic()
    is_tls = endpoint.origin.scheme == "https"
    path = endpoint.paths.get(body.api, endpoint.paths[""])
    try:
        async with session.post(
            f"{endpoint.origin}/{path.removeprefix('/')}",
            data=io.BytesIO(body.content),
            headers={**endpoint.headers, "Host": host or endpoint.host},
            ssl=endpoint.tls,
            server_hostname=endpoint.host if is_tls else None,
            allow_redirects=False,
        ) as response:
            content = bytearray()
            async for chunk in response.content.iter_any():
                content += chunk
                if len(content) > MAX_BODY_BYTES:
                    return Response(0, f"the response is larger than {MAX_BODY_BYTES >> 20} MiB")
    except TimeoutError:
        return Response(0, f"no response within {session.timeout.total or 0:g}s")
    except aiohttp.ClientConnectorError as error:
        return Response(0, str(error.__cause__ or error))
    except aiohttp.ClientError as error:  # its text may quote headers or the URL
        return Response(0, type(error).__name__)
    seconds = time.monotonic() - started
    return Response(
        response.status,
        differences.decode(bytes(content)),
        seconds,
        response.headers.get(VARIANT_HEADER, ""),
        response.headers.get(UPSTREAM_HEADER, ""),
    )
