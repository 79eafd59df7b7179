"""A model server that starts listening after LOAD_SECONDS, and reports when it became ready.

It imports only the standard library, so that its start takes no CPU time from what is measured.
"""

import json
import os
import time
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer


class Handler(BaseHTTPRequestHandler):
    """Responds with the time of readiness and the address that called the queue-proxy."""

    protocol_version = "HTTP/1.1"
    wbufsize = -1
    listening_at = ready_at = 0.0

    def setup(self) -> None:
        """The first connection is the readiness probe. All pods share the machine's clock."""
        Handler.ready_at = Handler.ready_at or time.monotonic()
        super().setup()

    def do_GET(self) -> None:
        """Answer a request."""
        caller = self.headers.get("X-Forwarded-For", "").rpartition(",")[2].strip()
        times = {"listening_at": self.listening_at, "ready_at": self.ready_at}
        body = json.dumps({**times, "caller": caller}).encode()
        self.send_response_only(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


if __name__ == "__main__":
    time.sleep(float(os.environ["LOAD_SECONDS"]))
    ThreadingTCPServer.request_queue_size = 128  # the load test opens its connections at once
    server = ThreadingTCPServer(("", int(os.environ["PORT"])), Handler)
    Handler.listening_at = time.monotonic()
    server.serve_forever()
