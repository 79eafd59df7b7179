"""An HTTP/1.1 server built directly on asyncio protocols.

Each connection runs one request at a time. Pipelined requests wait in order while reading is
paused. Every phase has size and time limits.
"""

import asyncio
import logging
import socket
from email.utils import formatdate
from time import time

from ingressctl.dataplane.http.deadlines import DeadlineTracker
from ingressctl.dataplane.http.head_cache import HeadCache
from ingressctl.dataplane.http.interfaces import Request, RequestHandler, RequestObserver
from ingressctl.dataplane.http.server.connection import ServerConnection
from ingressctl.dataplane.http.server.request_parser import RequestHead
from ingressctl.dataplane.http.server.request_queue import RequestQueue
from ingressctl.dataplane.http.server.settings import ServerSettings

LOG = logging.getLogger("ingressctl.router")

DRAIN_GRACE_SECONDS = 0.1
"""Time allowed at shutdown for reading requests from paused connections."""


class NullObserver:
    """A RequestObserver that records nothing."""

    def record_start(self) -> None:
        """Do nothing."""

    def record_end(
        self, request: Request, status: int, size: int, seconds: float, cause: str = ""
    ) -> None:
        """Do nothing."""

    def record_rejection(self, status: int, cause: str, request: Request | None = None) -> None:
        """Do nothing."""


class HttpServer:
    """Serves a replaceable RequestHandler on the running event loop."""

    def __init__(
        self,
        engine: RequestHandler,
        settings: ServerSettings,
        *,
        admission: RequestQueue | None = None,
        observer: RequestObserver | None = None,
    ) -> None:
        self.loop = asyncio.get_running_loop()
        self.engine = engine
        self.settings = settings
        self.admission = admission or RequestQueue(limit=16, queue=1024)
        self.observer: RequestObserver = observer or NullObserver()
        self.deadlines = DeadlineTracker(self.loop, self.admission.adjust_limit)
        self.heads = HeadCache[RequestHead]()
        self.connections: set[ServerConnection] = set()
        self.unready = False
        self.draining = False
        self._logged_at, self._interrupted = 0.0, 0
        self._date_at = 0
        self._date = b""
        self._listeners: list[asyncio.Server] = []
        self._empty = asyncio.Event()

    async def listen(self, sock: socket.socket) -> None:
        """Accept connections on a bound socket."""
        self._listeners.append(
            await self.loop.create_server(lambda: ServerConnection(self), sock=sock, backlog=4096)
        )

    def replace(self, engine: RequestHandler, settings: ServerSettings) -> None:
        """Use a new handler and settings for future requests. Running ones are unaffected."""
        self.engine = engine
        self.settings = settings
        self.heads = HeadCache[RequestHead]()  # cached heads may exceed the new limits
        for connection in self.connections:
            connection.reload_settings()

    @property
    def date(self) -> bytes:
        """The Date header line, cached for one second."""
        now = int(time())
        if now != self._date_at:
            self._date_at = now
            self._date = b"Date: %b\r\n" % formatdate(now, usegmt=True).encode()
        return self._date

    def begin_shutdown(self) -> None:
        """Fail readiness probes and disable keep-alive, but continue to serve requests."""
        self.unready = True
        self.admission.backlog.resume_all()

    async def drain(self, *, within: float | None = None) -> int:
        """Stop accepting and wait for running requests. Return the number that were aborted."""
        postponed = len(self.admission.backlog)
        self.begin_shutdown()
        self.draining = True
        for listener in self._listeners:
            listener.close()
        if postponed:  # paused connections look idle but may have an unread request
            await asyncio.sleep(DRAIN_GRACE_SECONDS)
        for connection in tuple(self.connections):
            connection.close_if_idle()
        if self.connections:
            self._empty.clear()
            try:
                async with asyncio.timeout(within):
                    await self._empty.wait()
            except TimeoutError:
                LOG.warning("drain timed out", extra={"keys": {"n": len(self.connections)}})
        return self.close()

    def close(self) -> int:
        """Abort all connections and return how many there were."""
        aborted = len(self.connections)
        for listener in self._listeners:
            listener.close()
        for connection in tuple(self.connections):
            connection.abort()
        self.deadlines.close()
        return aborted

    def log_interrupted_stream(self, reason: str) -> None:
        """Count an interrupted response, logging at most once a second."""
        self._interrupted += 1
        if time() - self._logged_at >= 1.0:
            keys = {"error": reason, "n": self._interrupted}
            LOG.warning("response streams were interrupted", extra={"keys": keys})
            self._logged_at, self._interrupted = time(), 0

    def remove_connection(self, connection: ServerConnection) -> None:
        """Stop tracking a closed connection."""
        self.connections.discard(connection)
        if not self.connections:
            self._empty.set()
