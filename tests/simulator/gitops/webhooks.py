"""The API server's calls of the webhooks, as the chart's own configurations ask for them."""

import json
import subprocess
from functools import cache
from pathlib import Path
from types import SimpleNamespace

import celpy
import yaml
from celpy.celtypes import BoolType

from ingressctl.cluster.webhook import messages
from ingressctl.cluster.webhook.resources import ResourceWebhooks
from ingressctl.core.snapshot import Reader
from ingressctl.sources import registry
from tests.webhook.harness import apply_patch, build_review

CHART = Path(__file__).parents[3] / "templates" / "chart"
UNREACHABLE = "no endpoints available"
_HANDLERS = {
    "/mutate": "mutate",
    "/mutate-canaries": "mutate_canaries",
    "/validate": "validate",
    "/mutate-rollouts": "mutate_rollout",
    "/validate-rollouts": "validate_rollout",
}


class DeniedError(Exception):
    """A webhook has denied a write, or has failed closed."""


@cache
def render(*arguments):
    """Return the chart's objects. The mutating configurations come first."""
    command = ("helm", "template", "ingressctl", CHART, *arguments)
    text = subprocess.run(command, cwd=CHART, capture_output=True, text=True, check=True).stdout
    return sorted(filter(None, yaml.safe_load_all(text)), key=lambda obj: obj["kind"])


def list_called(objects, resource, obj, old, manager="kustomize-controller"):
    """Return the webhooks whose rules and conditions match a write."""
    request = {"userInfo": {"username": "deployer"}, "options": {"fieldManager": manager}}
    values = {"object": obj, "oldObject": old, "request": request}
    variables = {name: celpy.json_to_cel(json.loads(json.dumps(v))) for name, v in values.items()}
    return [
        webhook
        for configuration in objects
        for webhook in configuration.get("webhooks", ())
        if any(resource in rule["resources"] for rule in webhook["rules"])
        and all(
            _compile(condition["expression"]).evaluate(variables)
            for condition in webhook.get("matchConditions", ())
        )
    ]


@cache
def _compile(expression):
    environment = celpy.Environment()
    # Unlike the API server, this library does not compare values of different types.
    equality = {"_==_": _is_equal, "_!=_": lambda *values: BoolType(not _is_equal(*values))}
    return environment.program(environment.compile(expression), functions=equality)


def _is_equal(*values):
    first, second = (json.dumps(value, sort_keys=True) for value in values)
    return BoolType(first == second)


def _build_request(obj, old, manager):
    review = build_review(obj, old, options={"fieldManager": manager})
    return messages.decode_request(json.dumps(review).encode())[1]


class Webhooks(ResourceWebhooks):
    """The real handlers, which read the simulated cluster in place of their cache."""

    def __init__(self, cluster, *arguments):
        installation = cluster.installation
        cache = SimpleNamespace(settings=installation.settings, misconfigured=False)
        super().__init__(cache, installation.providers, registry.SOURCES, (), now=cluster.api.now)
        self._cluster, self._objects = cluster, render(*arguments)
        cluster.api.mutate_service = self._mutate_own_write

    def _mutate_own_write(self, obj, old, manager):
        """Call the webhook for canaries while the loop runs. Its handler never suspends."""
        called = list_called(self._objects, "inferenceservices", obj, old, manager)
        if not any(webhook["name"].startswith("canary-fields") for webhook in called):
            return obj
        try:
            self.mutate_canaries(_build_request(obj, old, manager)).send(None)
        except StopIteration as stop:
            return apply_patch(obj, stop.value.patch)
        raise AssertionError("the handler has suspended")

    def admit(self, obj, manager="kustomize-controller"):
        """Return the InferenceService to store. Raises DeniedError."""
        if old := self._cluster.get(obj):
            metadata = {**old["metadata"], "labels": {}, **obj["metadata"]}
            obj = {**old, **obj, "metadata": metadata}
        for webhook in list_called(self._objects, "inferenceservices", obj, old, manager):
            if not self._cluster.is_down:
                obj = self._call(webhook["clientConfig"]["service"]["path"], obj, old, manager)
            elif webhook["failurePolicy"] == "Fail":
                raise DeniedError(UNREACHABLE)
        return obj

    def _call(self, path, obj, old, manager):
        request = _build_request(obj, old, manager)
        response = self._cluster.loop.run_until_complete(getattr(self, _HANDLERS[path])(request))
        if response.denial:
            raise DeniedError(response.denial)
        return apply_patch(obj, response.patch)

    def _read_cache(self):
        return Reader(self._cluster.snapshot, self._cache.settings, providers=self._providers)
