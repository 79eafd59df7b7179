"""Serve a local Git repository over HTTP, for the deployers to fetch from."""

import subprocess
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from tempfile import mkdtemp
from typing import Any

from e2e.bed.bed import Bed

BRANCH = "main"


class Repository:
    """A Git repository, whose files are in `folder`."""

    def __init__(self, folder: Path, url: str) -> None:
        self.folder, self.url = folder, url
        self._git("init", "--quiet", f"--initial-branch={BRANCH}")

    def commit(self) -> str:
        """Commit every file, and return the revision."""
        self._git("add", "--all")
        self._git("commit", "--quiet", "--allow-empty", "--message=Change the files")
        return self._git("rev-parse", "HEAD").strip()

    def _git(self, *arguments: str) -> str:
        identity = ("-c", "user.name=test", "-c", "user.email=test@example.com")
        command = ("git", "-C", self.folder, *identity, *arguments)
        return subprocess.run(command, capture_output=True, text=True, check=True).stdout


@contextmanager
def serve(bed: Bed) -> Iterator[Repository]:
    """Provide a new, empty repository."""
    folder = Path(mkdtemp(prefix="repository-", dir=bed.folder))
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(_Handler, folder)) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield Repository(folder, f"http://127.0.0.1:{server.server_port}/repository.git")
        finally:
            server.shutdown()


class _Handler(BaseHTTPRequestHandler):
    """Passes each request to `git http-backend`, which is a CGI program."""

    def __init__(self, folder: Path, *arguments: Any) -> None:
        self._folder = folder
        super().__init__(*arguments)

    def do_GET(self) -> None:
        path, _, query = self.path.removeprefix("/repository.git").partition("?")
        environment = {
            "GIT_HTTP_EXPORT_ALL": "1",
            "GIT_PROJECT_ROOT": str(self._folder),
            "PATH_INFO": path,
            "QUERY_STRING": query,
            "REQUEST_METHOD": self.command,
            "CONTENT_TYPE": self.headers.get("Content-Type", ""),
            "HTTP_CONTENT_ENCODING": self.headers.get("Content-Encoding", ""),
        }
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        response = subprocess.check_output(("git", "http-backend"), input=body, env=environment)
        self.send_response_only(HTTPStatus.OK)
        self.flush_headers()
        self.wfile.write(response)  # the other headers, and the body

    do_POST = do_GET
