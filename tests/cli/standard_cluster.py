"""A recorded Standard-mode service with a canary at 30%, in a fake API server."""

import functools
import pickle
from pathlib import Path

import yaml
from aiohttp import web

from tests.cli.cli_runner import run

STABLE, BLUE = "iris-predictor", "iris-blue-predictor"


@functools.cache
def _read():
    text = Path(__file__).with_suffix(".yaml").read_text()
    return pickle.dumps(list(yaml.load_all(text, yaml.CSafeLoader)))


class Cluster:
    """The objects in a fake API server, and the commands that a user runs against it."""

    def __init__(self, api, folder):
        self.api = api
        api.manifests, api.page = pickle.loads(_read()), 500
        self._config = api.kubeconfig(folder / "config", namespace="demo")

    def find(self, kind, prefix):
        objects = (obj for obj in self.api.manifests if obj["kind"] == kind)
        return next(obj for obj in objects if obj["metadata"]["name"].startswith(prefix))

    def run(self, *words):
        return run(*words, "--kubeconfig", self._config)


def refuse(code, message):
    """Return an error of the API server itself."""
    body = {"apiVersion": "v1", "kind": "Status", "code": code, "message": message}
    return web.json_response(body, status=code)
