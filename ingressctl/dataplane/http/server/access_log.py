"""A JSON access log with one line per request.

Lines are buffered and flushed several times a second, because a system call per line would cost
more than formatting it.
"""

import asyncio
import sys
from datetime import UTC, datetime
from typing import BinaryIO

import orjson

from ingressctl.api.formats.timestamps import format_log_time
from ingressctl.dataplane.http.interfaces import Request, RequestObserver

FLUSH_SECONDS = 0.2
FLUSH_BYTES = 65_536
"""Buffer size that triggers an immediate flush."""


class AccessLog:
    """A RequestObserver that logs each request and forwards the events to a delegate."""

    def __init__(self, delegate: RequestObserver, out: BinaryIO | None = None) -> None:
        self._delegate = delegate
        self._out = out or sys.stdout.buffer
        self._loop = asyncio.get_running_loop()
        self._lines: list[bytes] = []
        self._size = 0
        self._timer: asyncio.TimerHandle | None = None

    def record_start(self) -> None:
        """Forward the start of a request."""
        self._delegate.record_start()

    def record_end(
        self, request: Request, status: int, size: int, seconds: float, cause: str = ""
    ) -> None:
        """Log a finished request. Status 0 means that the client disconnected."""
        self._delegate.record_end(request, status, size, seconds, cause)
        sizes = {"bytes_in": len(request.body), "bytes_out": size, "seconds": round(seconds, 6)}
        cause_field = {"cause": cause} if cause else {}
        self._write(request, {"status": status, **cause_field, **sizes})

    def record_rejection(self, status: int, cause: str, request: Request | None = None) -> None:
        """Log a request that was rejected before it reached the handler."""
        self._delegate.record_rejection(status, cause, request)
        self._write(request, {"status": status, "cause": cause})

    def _write(self, request: Request | None, result: dict[str, object]) -> None:
        request_fields = _get_request_fields(request) if request else {}
        header_fields = _get_header_fields(request) if request else {}
        entry = {
            "ts": format_log_time(datetime.now(UTC)),
            **request_fields,
            **result,
            **header_fields,
        }
        line = orjson.dumps(entry, option=orjson.OPT_APPEND_NEWLINE)
        self._lines.append(line)
        self._size += len(line)
        if self._size >= FLUSH_BYTES:
            self.flush()
        elif self._timer is None:
            self._timer = self._loop.call_later(FLUSH_SECONDS, self.flush)

    def flush(self) -> None:
        """Write the buffered lines."""
        if self._timer is not None:
            self._timer.cancel()
            self._timer = None
        if self._lines:
            self._out.write(b"".join(self._lines))
            self._out.flush()
            self._lines = []
            self._size = 0


def _get_request_fields(request: Request) -> dict[str, str]:
    path = request.target.partition(b"?")[0]
    return {"method": request.method.decode("latin-1"), "path": path.decode("latin-1")}


def _get_header_fields(request: Request) -> dict[str, str]:
    """Return the request ID, trace context and user agent, where present."""
    kept = (field for field in request.headers if field[0] in _LOGGED_HEADERS)
    return {_LOGGED_HEADERS[name]: value.decode("latin-1") for name, value in kept}


_LOGGED_HEADERS = {
    b"x-request-id": "request_id",
    b"traceparent": "traceparent",
    b"user-agent": "user_agent",
}
