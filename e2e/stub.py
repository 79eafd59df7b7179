"""A stub model server that responds with its name and the request's path and Host."""

import contextlib
import http.client
import json
import threading
from collections.abc import Iterator, Mapping
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any


@contextlib.contextmanager
def serve(name: str) -> Iterator[int]:
    """Run a stub on 127.0.0.1 and yield its port."""

    class Handler(BaseHTTPRequestHandler):
        """Echoes every GET request."""

        protocol_version = "HTTP/1.1"

        def do_GET(self) -> None:
            payload = {"name": name, "path": self.path, "host": self.headers["Host"]}
            body = json.dumps(payload).encode()
            self.send_response(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_: object) -> None:
            """Suppress the access log."""

    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
    try:
        yield server.server_port
    finally:
        server.shutdown()
        server.server_close()


def fetch(
    address: str, path: str, *, host: str, headers: Mapping[str, str] | None = None
) -> dict[str, Any]:
    """GET a path and return the stub's JSON, or an empty dict if no stub responded."""
    connection = http.client.HTTPConnection(address, timeout=5)
    try:
        connection.request("GET", path, headers={"Host": host, **(headers or {})})
        response = connection.getresponse()
        payload = response.read()
        return dict(json.loads(payload)) if response.status == 200 else {}
    except OSError:
        return {}
    finally:
        connection.close()


def fetch_status(address: str, host: str) -> int:
    """Return the status of a GET of the root path."""
    with contextlib.closing(http.client.HTTPConnection(address, timeout=30)) as connection:
        connection.request("GET", "/", headers={"Host": host})
        return connection.getresponse().status
