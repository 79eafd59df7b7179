"""HTTP requests that check whether the test cluster's components are ready."""

import http.client
import socket
import ssl
import urllib.error
import urllib.request
from pathlib import Path

from e2e.bed.certificates import ClusterKeys

TIMEOUT_SECONDS = 5


def create_admin_context(keys: ClusterKeys) -> ssl.SSLContext:
    """Return an SSL context that authenticates to the API server as its administrator."""
    context = ssl.create_default_context(cafile=str(keys.ca))
    context.load_cert_chain(keys.admin.certificate, keys.admin.key)
    return context


def is_ok(url: str, context: ssl.SSLContext | None = None) -> bool:
    """Return whether a GET of `url` responds with 200."""
    # Ignore any proxy configured in the environment.
    handlers: list[urllib.request.BaseHandler] = [urllib.request.ProxyHandler({})]
    if context is not None:
        handlers.append(urllib.request.HTTPSHandler(context=context))
    try:
        with urllib.request.build_opener(*handlers).open(url, timeout=TIMEOUT_SECONDS) as response:
            return bool(response.status == 200)
    except urllib.error.HTTPError as error:
        error.close()
        return False
    except OSError:
        return False


def get_from_socket(path: Path, url_path: str) -> tuple[int, str]:
    """GET a path from a Unix socket and return the status (0 if unreachable) and body."""
    connection = http.client.HTTPConnection("localhost", timeout=TIMEOUT_SECONDS)
    try:
        connection.sock = socket.socket(socket.AF_UNIX)
        connection.sock.settimeout(TIMEOUT_SECONDS)
        connection.sock.connect(str(path))
        connection.request("GET", url_path)
        response = connection.getresponse()
        return response.status, response.read().decode(errors="replace")
    except OSError:
        return 0, ""
    finally:
        connection.close()
