"""The step interface, per-request state, and the step that calls a service.

Optional behavior such as retries is added by the wrappers in `policies`, which keeps a plain call
cheap.
"""

import asyncio
from collections.abc import Callable
from time import perf_counter
from typing import Protocol

from ingressctl.dataplane.http.interfaces import (
    CallMetrics,
    CallOutcome,
    Headers,
    Request,
    Response,
    Target,
    Upstream,
    UpstreamError,
)
from ingressctl.dataplane.router.messages import bodies, compression, errors, trace_context
from ingressctl.dataplane.router.messages.errors import NodeError
from ingressctl.dataplane.router.messages.propagation import Header, HeaderFilter


class RequestContext:
    """The state of one request as it passes through a graph.

    `parent` is the trace context. `picked` caches the forwarded headers
    for each filter. `entered` counts cycle iterations.
    """

    __slots__ = ("deadline", "entered", "parent", "picked", "request")

    def __init__(self, request: Request, parent: trace_context.TraceParent | None) -> None:
        self.request = request
        self.deadline = request.deadline
        self.parent = parent
        self.picked: dict[HeaderFilter, list[Header]] = {}
        self.entered = [0]

    def with_deadline(self, deadline: float) -> RequestContext:
        """Return a context whose deadline is no later than `deadline`."""
        if self.deadline is not None and self.deadline <= deadline:
            return self
        other = RequestContext(self.request, self.parent)
        other.deadline = deadline
        other.picked = self.picked
        other.entered = self.entered
        return other

    def is_expired(self) -> bool:
        """Return whether the deadline has passed."""
        return self.deadline is not None and asyncio.get_running_loop().time() >= self.deadline


class Payload:
    """A step's input body and the entity headers that describe it.

    `max_bytes` limits the decompressed size of a client's body. It is None if the body came from a
    step.
    """

    __slots__ = ("body", "entity", "max_bytes")

    def __init__(self, body: bytes, entity: Headers, max_bytes: int | None = None) -> None:
        self.body = body
        self.entity = entity
        self.max_bytes = max_bytes


class Step(Protocol):
    """An executable part of a graph: a node, a service call or a wrapper."""

    async def run(self, run: RequestContext, payload: Payload, *, stream: bool) -> Response:
        """Return the response, which may be streamed if `stream` is set. Raises NodeError."""
        ...


class BaseCall:
    """A step that makes an HTTP call and can therefore be retried."""

    __slots__ = ()

    label: str

    async def attempt(self, run: RequestContext, payload: Payload, *, stream: bool) -> Response:
        """Make one attempt. Raises UpstreamError."""
        raise NotImplementedError

    async def run(self, run: RequestContext, payload: Payload, *, stream: bool) -> Response:
        """Make one attempt, converting an UpstreamError to a NodeError."""
        try:
            return await self.attempt(run, payload, stream=stream)
        except UpstreamError as error:
            raise errors.from_upstream_error(error, self.label) from None


class ServiceCall(BaseCall):
    """An HTTP call to a service."""

    __slots__ = (
        "accepts_gzip",
        "default_headers",
        "label",
        "method",
        "request_filter",
        "response_filter",
        "seconds",
        "series",
        "target",
        "upstream",
    )

    def __init__(
        self,
        target: Target,
        upstream: Upstream,
        *,
        label: str,
        request_filter: HeaderFilter,
        response_filter: HeaderFilter,
        default_headers: list[Header],
        seconds: float | None,
        series: CallMetrics | None,
        accepts_gzip: bool,
    ) -> None:
        self.target = target
        self.upstream = upstream
        self.label = label
        self.method = b"POST"
        self.request_filter = request_filter
        self.response_filter = response_filter
        self.default_headers = default_headers
        self.seconds = seconds
        self.series = series
        self.accepts_gzip = accepts_gzip

    async def attempt(self, run: RequestContext, payload: Payload, *, stream: bool) -> Response:
        """Call the service and filter the response headers. Raises UpstreamError."""
        response = await self.send(run, payload, stream=stream)
        headers = self.response_filter.pick(response.headers)
        if 300 <= response.status < 400:
            headers = _restore_location(headers, response.headers)
        response.headers = headers
        return response

    async def send(self, run: RequestContext, payload: Payload, *, stream: bool) -> Response:
        """Call the service without filtering the response headers. Raises UpstreamError."""
        deadline = run.deadline if self.seconds is None else self._limit_deadline(run, self.seconds)
        headers, series = self._build_headers(run, payload), self.series
        outcome: CallOutcome = "cancelled"
        started = perf_counter()  # the loop's clock only has millisecond resolution
        if series is not None:
            series.begin()
        try:
            response = await self.upstream.call(
                self.target,
                headers,
                payload.body,
                deadline=deadline,
                stream=stream,
                method=self.method,
            )
            outcome = response.status
        except UpstreamError as error:
            outcome = error.failure
            raise
        finally:
            if series is not None:
                series.end(outcome, perf_counter() - started)
        return (
            _decompress(response) if self.accepts_gzip and self._is_gzip_implicit(run) else response
        )

    def _is_gzip_implicit(self, run: RequestContext) -> bool:
        """Return whether Accept-Encoding was added by the router rather than forwarded."""
        received = self.request_filter.pick(run.request.headers)
        return all(name != b"accept-encoding" for name, _ in received)

    def _limit_deadline(self, run: RequestContext, seconds: float) -> float:
        step_deadline = asyncio.get_running_loop().time() + seconds
        return step_deadline if run.deadline is None else min(step_deadline, run.deadline)

    def _build_headers(self, run: RequestContext, payload: Payload) -> Headers:
        picked = run.picked.get(self.request_filter)
        if picked is None:
            picked = run.picked[self.request_filter] = self._select_headers(run)
        if self.target.authorization and all(name != b"authorization" for name, _ in picked):
            picked = [*picked, (b"authorization", self.target.authorization)]
        if run.parent is not None:
            return [*payload.entity, *picked, trace_context.make_child_header(run.parent)]
        return [*payload.entity, *picked] if payload.entity else picked

    def _select_headers(self, run: RequestContext) -> list[Header]:
        """Return the forwarded client headers and the defaults that they do not override."""
        picked = self.request_filter.pick(run.request.headers)
        if run.parent is not None:
            picked = [field for field in picked if field[0] != b"traceparent"]
        names = {name for name, _ in picked}
        return [*(field for field in self.default_headers if field[0] not in names), *picked]


def _restore_location(picked: list[Header], received: Headers) -> list[Header]:
    """Keep the Location header, without which a redirect is useless."""
    locations = [field for field in received if field[0] == b"location"]
    return [*(field for field in picked if field[0] != b"location"), *locations]


MAX_DECOMPRESSED_BYTES = 256 * 1024 * 1024
"""Limit for a decompressed response, equal to the limit for an uncompressed one."""


def _decompress(response: Response) -> Response:
    """Decompress a response for which the router requested gzip."""
    encoding = bodies.get_content_encoding(response.headers)
    if not encoding:
        return response
    try:
        body = bodies.decompress(response.body, encoding, MAX_DECOMPRESSED_BYTES)
    except compression.DecompressionError as error:
        raise UpstreamError("unusable", str(error), sent=True) from None
    headers = [field for field in response.headers if field[0] != b"content-encoding"]
    return Response(response.status, headers, body)


class InvalidStep:
    """A step that always fails. Only KServe compatibility allows such a graph to run."""

    __slots__ = ("make_error",)

    def __init__(self, cause: str) -> None:
        self.make_error: Callable[[], NodeError] = lambda: NodeError("graph", 500, cause)

    async def run(self, run: RequestContext, payload: Payload, *, stream: bool) -> Response:
        """Raise the step's error."""
        raise self.make_error()
