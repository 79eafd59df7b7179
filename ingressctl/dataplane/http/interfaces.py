"""Types and protocols shared by the HTTP server, request handlers and the HTTP client.

The server passes a complete `Request` to a `RequestHandler`, which calls backends through an
`Upstream` and returns a `Response`. Header names are lowercase bytes, and hop-by-hop headers are
removed.
"""

from collections.abc import AsyncIterator, Sequence
from typing import Literal, Protocol

Headers = Sequence[tuple[bytes, bytes]]


class Request:
    """A fully received client request.

    `method` and `target` are as sent. `deadline` is a time on the event loop's clock, or None.
    `max_bytes` is the body size limit, which also applies after decompression.
    """

    __slots__ = ("body", "deadline", "headers", "max_bytes", "method", "target")

    def __init__(
        self,
        method: bytes,
        target: bytes,
        headers: Headers,
        body: bytes,
        deadline: float | None = None,
        max_bytes: int | None = None,
    ) -> None:
        self.method = method
        self.target = target
        self.headers = headers
        self.body = body
        self.deadline = deadline
        self.max_bytes = max_bytes


class Response:
    """A response from a backend or a handler.

    If `stream` is set, `body` is empty and the receiver must exhaust the stream or call `aclose` on
    it. `cause` explains a locally generated error and is otherwise empty.
    """

    __slots__ = ("body", "cause", "headers", "status", "stream")

    def __init__(
        self,
        status: int,
        headers: Headers,
        body: bytes,
        stream: AsyncIterator[bytes] | None = None,
        cause: str = "",
    ) -> None:
        self.status = status
        self.headers = headers
        self.body = body
        self.stream = stream
        self.cause = cause


class Target:
    """A parsed backend URL.

    `authority` is the Host header. `h2c` selects cleartext HTTP/2 with prior knowledge.
    `authorization` holds the URL's credentials, used unless the client's are forwarded.
    """

    __slots__ = ("authority", "authorization", "h2c", "host", "path", "port", "tls")

    def __init__(
        self,
        *,
        host: str,
        port: int,
        path: bytes,
        authority: bytes,
        tls: bool,
        h2c: bool = False,
        authorization: bytes = b"",
    ) -> None:
        self.host = host
        self.port = port
        self.path = path
        self.authority = authority
        self.tls = tls
        self.h2c = h2c
        self.authorization = authorization


Failure = Literal["unreachable", "lost", "late", "unusable"]
"""Connection failure, premature close, timeout, or invalid response."""


class UpstreamError(Exception):
    """A call produced no response. `sent` is true if the backend may have seen the request.

    Clients see the message, so it must not contain the backend's IP address. `errno` is set if the
    operating system refused to connect.
    """

    def __init__(
        self, failure: Failure, text: str, *, sent: bool, errno: int | None = None
    ) -> None:
        super().__init__(text)
        self.failure = failure
        self.text = text
        self.sent = sent
        self.errno = errno


class DropConnectionError(Exception):
    """Raised by a handler to close the client's connection without a response.

    This reproduces panics of KServe's router when compatibility requires it.
    """


CallOutcome = int | Failure | Literal["cancelled"]
"""The status code of a call, or the reason it has none."""


class CallMetrics(Protocol):
    """The metrics of one step, bound in advance to avoid lookups on the hot path."""

    def begin(self) -> None:
        """Record the start of a call or retry."""
        ...

    def end(self, outcome: CallOutcome, seconds: float) -> None:
        """Record the end of a call. Every `begin` is matched by one `end`."""
        ...

    def record_retry(self) -> None:
        """Count a retry."""
        ...

    def record_fallback(self) -> None:
        """Count a call to the fallback."""
        ...


class MetricsRegistry(Protocol):
    """Provides the metrics for each step when a handler is built."""

    def step(self, node: str, step: str) -> CallMetrics:
        """Return a step's metrics. Unnamed steps are identified by their index."""
        ...


class Upstream(Protocol):
    """A client for calling backends. Cancelling a call aborts it immediately."""

    async def call(
        self,
        target: Target,
        headers: Headers,
        body: bytes,
        *,
        deadline: float | None,
        stream: bool,
        method: bytes = b"POST",
    ) -> Response:
        """Send a request. `headers` must not include Host or Content-Length.

        With `stream`, return as soon as the headers arrive. If the server had already closed an
        idle connection, retry once on a new one. Raises UpstreamError.
        """
        ...


class RequestHandler(Protocol):
    """Produces responses. Running requests keep their handler when it is replaced."""

    async def run(self, request: Request) -> Response:
        """Handle a request. May raise only CancelledError and DropConnectionError."""
        ...


class RequestObserver(Protocol):
    """Receives an event for every request except health probes."""

    def record_start(self) -> None:
        """Record that a complete request arrived."""
        ...

    def record_end(
        self, request: Request, status: int, size: int, seconds: float, cause: str = ""
    ) -> None:
        """Record a finished request. Status 0 means that the client disconnected."""
        ...

    def record_rejection(self, status: int, cause: str, request: Request | None = None) -> None:
        """Record a rejected request, for which `record_start` was never called.

        Status 0 means that the client disconnected before sending the whole request.
        """
        ...
