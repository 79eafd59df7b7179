"""Run instant queries against the Prometheus HTTP API."""

import ssl
from collections.abc import Mapping
from http import HTTPStatus
from pathlib import Path
from typing import Any, NamedTuple

import aiohttp
import msgspec
from yarl import URL

MAX_RESPONSE_BYTES = 4 << 20


class PrometheusError(Exception):
    """A query failed. The message never contains the URL's credentials."""


class Sample(NamedTuple):
    """One series of an instant query. `value` can be NaN or infinite."""

    labels: Mapping[str, str]
    value: float


class Credentials(NamedTuple):
    """Files with a bearer token and the server's CA certificates. Either may be ""."""

    token_file: str = ""
    ca_file: str = ""

    def load(self) -> tuple[dict[str, str], ssl.SSLContext | bool]:
        """Return the headers and TLS settings. Raises PrometheusError.

        The files are read for each query, because the kubelet rotates them.
        """
        headers: dict[str, str] = {}
        path = self.token_file
        try:
            if path:
                headers["Authorization"] = f"Bearer {Path(path).read_text('ascii').strip()}"
            path = self.ca_file
            return headers, ssl.create_default_context(cafile=path) if path else True
        except (OSError, UnicodeError) as error:
            reason = getattr(error, "strerror", None) or "not a token"
            raise PrometheusError(f"cannot read {path}: {reason}") from None


NO_CREDENTIALS = Credentials()


class _Series(msgspec.Struct):
    metric: dict[str, str]
    value: tuple[float, str]


class _Data(msgspec.Struct, rename="camel"):
    result_type: str = ""
    result: Any = None


class _Response(msgspec.Struct):
    status: str
    data: _Data | None = None
    error: str = ""


def parse_url(url: str) -> URL:
    """Parse the base URL of a Prometheus server. Raises PrometheusError."""
    try:
        parsed = URL(url)
    except ValueError:
        parsed = URL()
    if parsed.scheme not in ("http", "https") or not parsed.host:
        raise PrometheusError(
            "the Prometheus address must be an HTTP URL, such as http://prometheus.monitoring:9090"
        )
    return parsed


async def query(
    url: str, expression: str, *, timeout: float, credentials: Credentials = NO_CREDENTIALS
) -> list[Sample]:
    """Evaluate PromQL at the server `url` within `timeout` seconds. Raises PrometheusError."""
    base = parse_url(url)
    endpoint = (base / "api/v1/query").with_query(base.query)
    form = {"query": expression, "timeout": f"{timeout:g}"}
    headers, tls = credentials.load()
    try:
        async with (
            aiohttp.ClientSession(timeout=aiohttp.ClientTimeout(total=timeout)) as session,
            session.post(
                endpoint, data=form, headers=headers, ssl=tls, allow_redirects=False
            ) as response,
        ):
            return _decode(response.status, await _read_body(response))
    except TimeoutError:
        raise PrometheusError(f"Prometheus did not respond within {timeout:g} s") from None
    except (aiohttp.ClientError, ValueError) as error:
        # Other errors quote the full URL.
        reason = error if isinstance(error, aiohttp.ClientOSError) else type(error).__name__
        raise PrometheusError(f"cannot query Prometheus at {base.origin()}: {reason}") from None


async def _read_body(response: aiohttp.ClientResponse) -> bytes:
    body = bytearray()
    async for chunk in response.content.iter_any():
        body += chunk
        if len(body) > MAX_RESPONSE_BYTES:
            raise PrometheusError("the query returns too many series; aggregate them with sum()")
    return bytes(body)


def _decode(status: int, body: bytes) -> list[Sample]:
    if status in (HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN):
        raise PrometheusError(f"Prometheus refused the credentials (HTTP {status})")
    try:
        response = msgspec.json.decode(body, type=_Response)
        if status != HTTPStatus.OK or response.status != "success" or response.data is None:
            reason = response.error or f"HTTP {status}"
            raise PrometheusError(f"Prometheus rejected the query: {reason}")
        return _list_samples(response.data)
    except ValueError, RecursionError:
        raise PrometheusError(
            f"the response (HTTP {status}) is not a numeric Prometheus query result"
        ) from None


def _list_samples(data: _Data) -> list[Sample]:
    if data.result_type == "scalar":
        return [Sample({}, float(msgspec.convert(data.result, tuple[float, str])[1]))]
    if data.result_type != "vector":
        raise PrometheusError(
            f"the query returns a {data.result_type}; it must return an instant vector or a scalar"
        )
    series = msgspec.convert(data.result or [], list[_Series])
    return [Sample(item.metric, float(item.value[1])) for item in series]
