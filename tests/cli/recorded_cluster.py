"""Load a recorded KServe cluster into the fake API server."""

import functools
import pickle
from pathlib import Path

import yaml

from tests.apiserver.threaded import ThreadedApiServer

TAKEOVER = Path(__file__).parents[1] / "takeover" / "kserve-standard-gateway-api"


def load(api: ThreadedApiServer) -> None:
    api.manifests += pickle.loads(_read())


@functools.cache
def _read() -> bytes:
    """Parse the files once. Unpickling gives each test its own copy."""
    texts = (path.read_text() for path in TAKEOVER.glob("*.yaml"))
    objects = (obj for text in texts for obj in yaml.load_all(text, yaml.CSafeLoader))
    return pickle.dumps([obj for obj in objects if obj])
