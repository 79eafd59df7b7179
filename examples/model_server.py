"""A stand-in model server for `ingressctl up --run`. Each prediction takes half a second."""

import json
import os
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Handler(BaseHTTPRequestHandler):
    """Answers with the process ID, which shows the replica that served a request."""

    def do_GET(self) -> None:
        """Return a prediction."""
        time.sleep(0.5)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({"predictions": [1], "pid": os.getpid()}).encode() + b"\n")


ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
