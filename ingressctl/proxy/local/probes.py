"""Run a container's startup and readiness probes against a local command."""

from collections.abc import Iterator
from http import HTTPStatus

import aiohttp
import grpc
import msgspec

from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw

TIMEOUT_SECONDS = 10.0
"""Longer than a kubelet's default, because a machine that loads a model is busy."""

_HEALTH_CHECK = "/grpc.health.v1.Health/Check"
_SERVING = b"\x08\x01"
"""A HealthCheckResponse with the status SERVING."""

_MAX_SERVICE_BYTES = 127
"""The longest name whose length is one byte in a HealthCheckRequest."""


class HttpProbe(Record):
    """Succeeds on a status from 200 to 399. Like a kubelet, it does not verify certificates."""

    scheme: str
    path: str
    headers: tuple[tuple[str, str], ...]

    async def find_problem(self, address: str) -> str:
        """Return why the probe fails, or "" if it succeeds."""
        url = f"{self.scheme}://{address}{self.path}"
        timeout = aiohttp.ClientTimeout(TIMEOUT_SECONDS)
        try:
            async with (
                aiohttp.ClientSession(timeout=timeout, headers=self.headers) as session,
                session.get(url, allow_redirects=False, ssl=False) as response,
            ):
                status = response.status
        except aiohttp.ClientError, OSError, ValueError:
            return f"GET {self.path!r} got no response"
        is_ready = HTTPStatus.OK <= status < HTTPStatus.BAD_REQUEST
        return "" if is_ready else f"GET {self.path!r} returned {status}"


class GrpcProbe(Record):
    """Succeeds if the gRPC health service reports SERVING."""

    service: str

    async def find_problem(self, address: str) -> str:
        """Return why the probe fails, or "" if it succeeds."""
        name = self.service.encode()
        request = b"\x0a%c%b" % (len(name), name)
        options = [("grpc.enable_http_proxy", 0)]
        try:
            async with grpc.aio.insecure_channel(address, options) as channel:
                reply = await channel.unary_unary(_HEALTH_CHECK)(request, timeout=TIMEOUT_SECONDS)
        except grpc.aio.AioRpcError as error:
            return f"the gRPC health check failed with {error.code().name}"
        return "" if reply == _SERVING else "the gRPC health check did not report SERVING"


Probe = HttpProbe | GrpcProbe


class _Header(msgspec.Struct):
    name: str
    value: str | None = None


class _Action(msgspec.Struct):
    port: int | str | None = None
    path: str | None = None
    scheme: str | None = None
    httpHeaders: list[_Header] | None = None
    service: str | None = None


class _Handlers(msgspec.Struct):
    httpGet: _Action | None = None
    grpc: _Action | None = None


class _Port(msgspec.Struct):
    containerPort: int | None = None
    name: str | None = None


class _Container(msgspec.Struct):
    ports: list[_Port] | None = None
    startupProbe: _Handlers | None = None
    readinessProbe: _Handlers | None = None


def read_probes(container: Raw) -> tuple[Probe, ...]:
    """Return the probes that can run against $PORT, in order. Raises ConfigError.

    A probe's host is ignored and its command is never run, so a manifest can reach nothing else.
    """
    try:
        return tuple(_iter_probes(msgspec.convert(container, _Container)))
    except msgspec.ValidationError as error:
        raise ConfigError(f"the container has an invalid probe or port: {error}") from None


def _iter_probes(container: _Container) -> Iterator[Probe]:
    def is_on_serving_port(action: _Action) -> bool:
        if not container.ports or not action.port:
            return True
        return action.port in (container.ports[0].containerPort, container.ports[0].name)

    for handlers in filter(None, (container.startupProbe, container.readinessProbe)):
        if handlers.httpGet and is_on_serving_port(handlers.httpGet):
            yield _build_http_probe(handlers.httpGet)
        elif handlers.grpc and is_on_serving_port(handlers.grpc):
            service = handlers.grpc.service or ""
            if len(service.encode()) > _MAX_SERVICE_BYTES:
                raise ConfigError(f"grpc.service of a probe exceeds {_MAX_SERVICE_BYTES} bytes")
            yield GrpcProbe(service)


def _build_http_probe(action: _Action) -> HttpProbe:
    return HttpProbe(
        "https" if action.scheme == "HTTPS" else "http",
        "/" + (action.path or "").removeprefix("/"),
        tuple((header.name, header.value or "") for header in action.httpHeaders or ()),
    )
