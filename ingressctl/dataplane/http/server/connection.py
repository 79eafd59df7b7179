"""A server connection, which handles one request at a time and responds in order."""

import asyncio
import logging
from math import inf
from time import perf_counter
from typing import Protocol, cast

from ingressctl.dataplane.http import wire
from ingressctl.dataplane.http.deadlines import DeadlineTracker
from ingressctl.dataplane.http.head_cache import HeadCache
from ingressctl.dataplane.http.interfaces import (
    DropConnectionError,
    Headers,
    Request,
    RequestHandler,
    RequestObserver,
    Response,
    UpstreamError,
)
from ingressctl.dataplane.http.server import builtin_routes
from ingressctl.dataplane.http.server.request_parser import (
    ParsedRequest,
    RejectedRequest,
    RequestHead,
    RequestParser,
)
from ingressctl.dataplane.http.server.request_queue import RequestQueue
from ingressctl.dataplane.http.server.response_writer import ResponseWriter
from ingressctl.dataplane.http.server.settings import ServerSettings

LOG = logging.getLogger("ingressctl.router")

CONTINUE = b"HTTP/1.1 100 Continue\r\n\r\n"
LINGER_SECONDS = 2.0
"""Time for a client that is still sending to read the error response."""


class _Server(Protocol):
    """The server state that all connections share."""

    loop: asyncio.AbstractEventLoop
    deadlines: DeadlineTracker
    engine: RequestHandler
    settings: ServerSettings
    admission: RequestQueue
    observer: RequestObserver
    heads: HeadCache[RequestHead]
    connections: set[ServerConnection]
    unready: bool
    draining: bool

    @property
    def date(self) -> bytes:
        """The Date header line."""
        ...

    def log_interrupted_stream(self, reason: str) -> None:
        """Report a response that ended early."""
        ...

    def remove_connection(self, connection: ServerConnection) -> None:
        """Stop tracking a closed connection."""
        ...


class ServerConnection(asyncio.Protocol):
    """A client's connection. Implements Expirable, QueuedRequest and PausableReader."""

    __slots__ = (
        "_closing",
        "_idle",
        "_loop",
        "_parser",
        "_queued",
        "_request",
        "_server",
        "_settings",
        "_started_at",
        "_starting",
        "_task",
        "_transport",
        "_used_handler",
        "_writer",
        "deadline",
        "disconnected",
        "size",
    )

    def __init__(self, server: _Server) -> None:
        self._server = server
        self._loop = server.loop
        self._settings = server.settings
        behavior = self._settings.behavior
        self._parser = RequestParser(
            self._settings.limits, keep_hops=not behavior.drops_hop_headers, heads=server.heads
        )
        self._request: Request | None = None
        self._task: asyncio.Task[None] | None = None
        self._queued = self._starting = self._closing = self.disconnected = False
        self._idle = True
        self._used_handler = False  # whether the last request went to the handler
        self._started_at = 0.0
        self.size = 0
        self.deadline = inf

    def reload_settings(self) -> None:
        """Adopt the server's new settings. A running request keeps its current ones."""
        self._parser.set_limits(self._server.settings.limits, self._server.heads)
        if self._request is None:
            self._settings = self._server.settings

    # Event loop callbacks.

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        """Register the connection and start the read timeout."""
        self._transport = cast(asyncio.Transport, transport)
        self._writer = ResponseWriter(self._transport, self._loop)
        self._server.connections.add(self)
        self._server.deadlines.add(self)
        self._set_timeout(self._settings.timeouts.read)

    def data_received(self, data: bytes) -> None:
        """Parse incoming bytes and start the next request if none is running."""
        if self._closing:
            return
        parser = self._parser
        parser.feed(data)
        if self._request is not None:
            if parser.arrived:
                self._transport.pause_reading()
        elif parser.arrived:
            self._process_next()
        else:
            self._await_rest()

    def eof_received(self) -> None:
        """Treat EOF as a disconnect and let the transport close."""

    def connection_lost(self, exc: Exception | None) -> None:
        """Unregister the connection and cancel its queued or running request."""
        self.disconnected = self._writer.disconnected = True
        self._server.deadlines.discard(self)
        self._server.remove_connection(self)
        if self._parser.phase == "body" and not self._parser.stopped:
            self._server.observer.record_rejection(
                0, "client disconnected", self._parser.get_partial_request()
            )
        self._parser.close()
        self._writer.resume()
        if self._queued:
            self._server.admission.abandon(self)
            self._record_result(0, 0)
        elif self._task is not None and self._settings.behavior.cancels_on_disconnect:
            self._task.cancel()
            if self._starting:  # a task cancelled before it starts never runs its cleanup
                self._record_result(0, 0)
                self._server.admission.release(self)

    def pause_writing(self) -> None:
        """Start the write timeout when the client stops reading."""
        self._writer.paused = True
        self._set_timeout(self._settings.timeouts.write)

    def resume_writing(self) -> None:
        """Clear the write timeout and continue."""
        self._writer.resume()
        self.deadline = inf
        if self._request is None and not self.disconnected:
            self._advance()

    # Timeouts.

    def expire(self, now: float) -> None:
        """Handle a write, idle or read timeout."""
        self.deadline = inf
        if self._writer.paused or self._closing:
            self.abort()
        elif self._idle:
            self._transport.close()
        else:
            self._handle_read_timeout()

    def _handle_read_timeout(self) -> None:
        """Respond with 408, or run the truncated request as KServe does."""
        partial = (
            None
            if self._settings.behavior.rejects_truncated_bodies
            else self._parser.get_truncated_request()
        )
        if partial is None:
            cause = "timed out reading the request"
            self._reject(RejectedRequest(408, cause, self._parser.get_partial_request()))
        else:
            self._parser.stopped = True
            self._dispatch(ParsedRequest(partial, keep_alive=False, chunks=True))

    def _set_timeout(self, seconds: float | None) -> None:
        self.deadline = inf if seconds is None else self._loop.time() + seconds

    # Request sequencing.

    def _advance(self) -> None:
        """Move to the next request, or close, once the previous response is written."""
        if self._closing or self._transport.is_closing():
            return
        if not self._writer.keep_alive:
            self._close_after_flush()
        elif self._parser.arrived:
            self._loop.call_soon(self._process_next)
        elif self._server.draining:
            self._transport.close()
        else:
            self._idle = True
            self._wait_for_more()

    def _wait_for_more(self) -> None:
        """Wait for a request. Backpressure exempts partial requests and probe connections."""
        postponed = (
            self._used_handler
            and self._parser.phase == "between"
            and not self._server.unready
            and self._server.admission.backlog.postpone(self)
        )
        if postponed:
            self.deadline = inf
            self._transport.pause_reading()
        else:
            self.resume_reading()

    def resume_reading(self) -> None:
        """Resume reading and restart the timeout."""
        if self._transport.is_closing():
            return
        self._set_timeout(self._settings.timeouts.idle)
        self._await_rest()
        self._transport.resume_reading()

    def _await_rest(self) -> None:
        """Start the read timeout for a partial request, and send 100 Continue if expected."""
        if self._parser.phase == "between":
            return
        if self._idle:
            self._idle = False
            self._set_timeout(self._settings.timeouts.read)
        if self._parser.wants_continue:
            self._transport.write(CONTINUE)

    def _process_next(self) -> None:
        if self.disconnected or self._request is not None or not self._parser.arrived:
            return
        arrived = self._parser.arrived.popleft()
        if isinstance(arrived, RejectedRequest):
            self._reject(arrived)
        else:
            self._dispatch(arrived)

    def _dispatch(self, parsed: ParsedRequest) -> None:
        request, writer, server = parsed.request, self._writer, self._server
        self._request, self._settings = request, server.settings
        writer.keep_alive, writer.supports_chunked = parsed.keep_alive, parsed.chunks
        self._idle = False
        self.deadline = inf
        response = builtin_routes.respond(request, self._settings.behavior, unready=server.unready)
        self._used_handler = response is None
        if response is not None:
            if response.status == 405:  # probes are not logged or counted
                server.observer.record_rejection(response.status, builtin_routes.ONLY_POST, request)
            self._reply(response.status, response.headers, response.body)
            return
        self._started_at = perf_counter()
        timeouts = self._settings.timeouts
        request.max_bytes = self._settings.limits.body_bytes
        if timeouts.response is not None and self._settings.behavior.responds_on_timeout:
            request.deadline = self._loop.time() + timeouts.response
        server.observer.record_start()
        self.size = len(request.body)
        self._queued = True
        if not server.admission.submit(self):
            self._queued = False
            self._send_error(503, "the request queue is full", ((b"retry-after", b"1"),))

    def on_admitted(self) -> None:
        """Start the handler now that the request has a slot."""
        self._queued = False
        self._starting = True
        self._task = self._loop.create_task(self._run(cast(Request, self._request)))

    async def _run(self, request: Request) -> None:
        self._starting = False
        try:
            response = await self._server.engine.run(request)
            if response.stream is None:
                self._send_buffered(response)
            else:
                await self._send_streamed(response)
        except asyncio.CancelledError:
            self._drop()
        except DropConnectionError:
            self._drop()
        except Exception as error:
            _log_internal_error(error)
            self._send_error(500, "internal router error")
        finally:
            self._task = None
            self._server.admission.release(self)

    # Responses.

    def _send_buffered(self, response: Response) -> None:
        """Send a buffered response, unless the client disconnected or it is too late."""
        timeouts = self._settings.timeouts
        late = (
            timeouts.response is not None
            and not self._settings.behavior.responds_on_timeout
            and perf_counter() > self._started_at + timeouts.response
        )
        if late or self.disconnected:
            self._drop()
            return
        self._record_result(response.status, len(response.body), response.cause)
        self._reply(response.status, response.headers, response.body)

    async def _send_streamed(self, response: Response) -> None:
        """Stream a response, aborting the connection if the stream fails."""
        assert response.stream is not None
        self._writer.keep_alive = self._writer.keep_alive and not self._server.unready
        try:
            sent = await self._writer.write_streamed(response, date=self._server.date)
        except UpstreamError as error:
            self._server.log_interrupted_stream(error.text)
            self._drop()
        except Exception as defect:
            _log_internal_error(defect)
            self._drop()
        else:
            self._record_result(0 if self.disconnected else response.status, sent)
            self._finish_request()
        finally:
            await wire.close_stream(response.stream)

    def _reply(self, status: int, headers: Headers, body: bytes) -> None:
        self._writer.keep_alive = self._writer.keep_alive and not self._server.unready
        head = self._request is not None and self._request.method == b"HEAD"
        self._writer.write_buffered(status, headers, body, date=self._server.date, omit_body=head)
        self._finish_request()

    def _send_error(self, status: int, cause: str, headers: Headers = ()) -> None:
        """Record and send an error response for an accepted request."""
        body = wire.encode_error_body(cause)
        self._record_result(status, len(body), cause)
        self._reply(status, (wire.JSON, *headers), body)

    def _reject(self, rejection: RejectedRequest) -> None:
        """Reject the request, then linger so that the client can read the response."""
        self._closing = True
        self._parser.stopped = True
        self._writer.keep_alive = False
        self._server.observer.record_rejection(rejection.status, rejection.cause, rejection.request)
        body = wire.encode_error_body(rejection.cause)
        headers = (wire.JSON, builtin_routes.ALLOW) if rejection.status == 405 else (wire.JSON,)
        self._writer.write_buffered(rejection.status, headers, body, date=self._server.date)
        self._transport.write_eof()
        self._transport.resume_reading()
        self._set_timeout(LINGER_SECONDS)

    def _finish_request(self) -> None:
        self._request = None
        if not self._writer.paused:
            self._advance()

    def _drop(self) -> None:
        """Close the connection without a response."""
        self._record_result(0, 0)
        self._request = None
        self.abort()

    def _record_result(self, status: int, size: int, cause: str = "") -> None:
        if self._request is not None:
            seconds = perf_counter() - self._started_at
            self._server.observer.record_end(self._request, status, size, seconds, cause)

    # Shutdown.

    def close_if_idle(self) -> None:
        """Close the connection if no request is in progress."""
        if self._request is None and self._idle:
            self._transport.close()

    def abort(self) -> None:
        """Close immediately, discarding buffered data."""
        self._transport.abort()

    def _close_after_flush(self) -> None:
        self._closing = True
        self._set_timeout(self._settings.timeouts.write)
        self._transport.close()


def _log_internal_error(error: Exception) -> None:
    LOG.error(
        "request failed with an internal error; please report this bug",
        extra={"keys": {"error": f"{type(error).__name__}: {error}"}},
        exc_info=LOG.isEnabledFor(logging.DEBUG),
    )
