"""A stand-in model, for `ingressctl up --run` or a pod. Its argument is the version, 1 to 3."""

import json
import os
import signal
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

PETAL_LENGTHS = {1: (2.5, 4.75), 2: (2.5, 4.95), 3: (2.45, 4.75)}[int(sys.argv[1])]
"""The lengths at which the second and the third species begin."""
STARTED = time.time()
COUNTS = {"predictions": 0}


class Handler(BaseHTTPRequestHandler):
    """Serves KServe's V1 protocol."""

    def do_GET(self) -> None:
        """Report that the model is ready, or the metrics that `canary status --measure` reads."""
        if self.path == "/metrics":
            count = f"request_predict_seconds_count {COUNTS['predictions']}"
            self._send(f"{count}\nprocess_start_time_seconds {STARTED}", 200)
        else:
            self._respond({"name": self.path.rpartition("/")[2], "ready": True})

    def do_POST(self) -> None:
        """Classify each flower by the length of its petals."""
        body = self.rfile.read(int(self.headers["Content-Length"] or 0))
        try:
            rows = json.loads(body)["instances"]
            species = [sum(row[2] > length for length in PETAL_LENGTHS) for row in rows]
        except ValueError, LookupError, TypeError:
            self._respond({"error": "instances must be a list of rows with four numbers"}, 400)
        else:
            COUNTS["predictions"] += 1
            self._respond({"predictions": species})

    def _respond(self, body: object, status: int = 200) -> None:
        self._send(json.dumps(body), status)

    def _send(self, text: str, status: int) -> None:
        data = text.encode() + b"\n"
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)


signal.signal(signal.SIGTERM, lambda *_: sys.exit())  # a container's first process ignores it
ADDRESS = (os.environ.get("LISTEN_ADDRESS", "127.0.0.1"), int(os.environ["PORT"]))
ThreadingHTTPServer(ADDRESS, Handler).serve_forever()
