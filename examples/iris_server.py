"""A stand-in model, for `ingressctl up --run` or a pod. Its argument is the version, 1 to 3."""

import json
import os
import signal
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

PETAL_LENGTHS = {1: (2.5, 4.75), 2: (2.5, 4.95), 3: (2.45, 4.75)}[int(sys.argv[1])]
"""The lengths at which the second and the third species begin."""


class Handler(BaseHTTPRequestHandler):
    """Serves KServe's V1 protocol."""

    def do_GET(self) -> None:
        """Report that the model is ready."""
        self._respond({"ready": True})

    def do_POST(self) -> None:
        """Classify each flower by the length of its petals."""
        rows = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["instances"]
        species = [sum(row[2] > length for length in PETAL_LENGTHS) for row in rows]
        self._respond({"predictions": species})

    def _respond(self, body: object) -> None:
        data = json.dumps(body).encode()
        self.send_response_only(200)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)


signal.signal(signal.SIGTERM, lambda *_: sys.exit())  # a container's first process ignores it
ADDRESS = (os.environ.get("LISTEN_ADDRESS", "127.0.0.1"), int(os.environ["PORT"]))
ThreadingHTTPServer(ADDRESS, Handler).serve_forever()
