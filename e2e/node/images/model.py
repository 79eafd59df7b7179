"""A model server that starts quickly. GET greets, and POST echoes the request.

VERSION is reported in each echo, STATUS is that of every response, and CRASH makes it exit at once.
A request waits for the seconds in its Delay header. On SIGTERM it finishes the requests that it has
accepted. With CRASH_AFTER=N, it exits in its Nth POST.
"""

from __future__ import annotations

import itertools
import json
import os
import signal
import socket
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Handler(BaseHTTPRequestHandler):
    """Handles the requests of one connection."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    timeout = 5
    posts = itertools.count(1)

    def do_GET(self) -> None:
        """Respond as Knative's helloworld sample does."""
        self._respond("Hello World!\n")

    def do_POST(self) -> None:
        """Respond with the request and this pod's identity."""
        if next(self.posts) == int(os.environ.get("CRASH_AFTER", "0")):
            os._exit(1)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        time.sleep(float(self.headers.get("Delay", 0)))
        request = {"host": self.headers["Host"], "path": self.path, "body": body}
        pod = {"pod": socket.gethostname(), "version": os.environ.get("VERSION", "v1")}
        self._respond(json.dumps(request | pod))

    def log_message(self, *_: object) -> None:
        """Log no requests."""

    def _respond(self, text: str) -> None:
        self.send_response(int(os.environ.get("STATUS", "200")))
        self.send_header("Content-Length", str(len(text.encode())))
        self.end_headers()
        self.wfile.write(text.encode())


class Server(ThreadingHTTPServer):
    """Waits for its threads when it closes."""

    daemon_threads = False
    request_queue_size = 2048


def main() -> None:
    """Serve until SIGTERM."""
    if "CRASH" in os.environ:
        sys.exit("the model cannot be loaded")
    with Server(("", int(os.environ.get("PORT", "8080"))), Handler) as server:
        signal.signal(signal.SIGTERM, lambda *_: threading.Thread(target=server.shutdown).start())
        server.serve_forever()


if __name__ == "__main__":
    main()
