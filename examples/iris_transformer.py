"""A stand-in transformer, which names the species that `iris_server.py` predicts."""

import argparse
import json
import os
import signal
import sys
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

SPECIES = ("setosa", "versicolor", "virginica")

parser = argparse.ArgumentParser()
parser.add_argument("--predictor_host", required=True, help="KServe passes this flag")
PREDICTOR = parser.parse_known_args()[0].predictor_host


class Handler(BaseHTTPRequestHandler):
    """Serves KServe's V1 protocol."""

    def do_GET(self) -> None:
        """Report that the transformer is ready."""
        self._respond({"name": self.path.rpartition("/")[2], "ready": True})

    def do_POST(self) -> None:
        """Call the predictor, and replace each class with its name."""
        body = self.rfile.read(int(self.headers["Content-Length"]))
        url = f"http://{PREDICTOR}{self.path}"
        request = urllib.request.Request(url, body, {"Content-Type": "application/json"})
        with urllib.request.urlopen(request, timeout=60) as response:
            classes = json.load(response)["predictions"]
        self._respond({"predictions": [SPECIES[number] for number in classes]})

    def _respond(self, body: object) -> None:
        data = json.dumps(body).encode() + b"\n"
        self.send_response_only(200)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)


signal.signal(signal.SIGTERM, lambda *_: sys.exit())  # a container's first process ignores it
ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
