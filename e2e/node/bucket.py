"""A Cloud Storage bucket on the node's network, with the model that the guides use."""

import contextlib
import functools
import json
import subprocess
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import unquote, urlsplit

from e2e.node import configs
from e2e.pods.images import kserve_home

BUCKET = "kfserving-examples"
OBJECT = "models/sklearn/1.0/model/model.joblib"
URI = f"gs://{BUCKET}/{OBJECT.rpartition('/')[0]}"

_TRAIN = """
import pickle, sys
from sklearn import datasets, svm
pickle.dump(svm.SVC().fit(*datasets.load_iris(return_X_y=True)), sys.stdout.buffer)
"""


class _Handler(BaseHTTPRequestHandler):
    """The list and download requests of Google's JSON API."""

    def do_GET(self) -> None:
        path = unquote(urlsplit(self.path).path)
        listing = json.dumps({"items": [{"name": OBJECT}]}).encode()
        body = {
            f"/storage/v1/b/{BUCKET}/o": listing,
            f"/download/storage/v1/b/{BUCKET}/o/{OBJECT}": _train_model(),
        }.get(path)
        self.send_response(404 if body is None else 200)
        self.send_header("Content-Length", str(len(body or b"")))
        self.end_headers()
        self.wfile.write(body or b"")

    def log_message(self, *_: object) -> None:
        pass


@contextlib.contextmanager
def serve() -> Iterator[None]:
    """Serve the bucket during the block. The calling thread must be in the node's network."""
    _train_model()
    with ThreadingHTTPServer((configs.BUCKET_ADDRESS, 80), _Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield
        finally:
            server.shutdown()


@functools.cache
def _train_model() -> bytes:
    command = (kserve_home.ensure_python(), "-c", _TRAIN)
    return subprocess.run(command, capture_output=True, check=True).stdout
