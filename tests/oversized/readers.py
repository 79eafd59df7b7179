"""Pass objects to the webhook, the controller and `check`, without a server in between."""

import json
import re
from dataclasses import replace
from datetime import UTC, datetime

from ingressctl.api.kserve.inferenceservices import FieldTypeError, InferenceService
from ingressctl.api.refs import Raw, ref_of
from ingressctl.api.schemas import shapes
from ingressctl.cluster.webhook import json_patch
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.store.object_store import ObjectStore
from ingressctl.plan.simulate import engine
from ingressctl.reconcile import registry
from ingressctl.reconcile.admission import decisions
from ingressctl.reconcile.resources import cache_filter
from ingressctl.sources import registry as source_registry
from tests.cli import cli_runner
from tests.oversized.generator import CONTEXT

NOW = datetime(2026, 1, 1, tzinfo=UTC)
SETTINGS = Settings(write=frozenset({"routes", "workloads", "serving"}), assume="ready")
SOURCES = {source.resource.identity: source.reconcile for source in source_registry.SOURCES}


def admit(objects: list[Raw], old: Raw | None = None) -> decisions.Decision:
    """Run both webhooks on the first object."""
    obj, *others = objects
    world = Snapshot.of((*CONTEXT, *others))
    reads = Reader(world, SETTINGS, providers=registry.load_providers())
    stored = decisions.apply_defaults(obj, old, reads)
    json.dumps(list(json_patch.diff(obj, stored)))
    return decisions.review_object(stored, old, reads)


def reconcile(
    objects: list[Raw], provider: str, world: Snapshot | None = None
) -> engine.Simulation:
    """Cache objects that no webhook has seen, and reconcile them and all their descendants."""
    settings = replace(SETTINGS, provider=provider)
    filtered = (cache_filter.filter_object(obj, None, settings).obj for obj in objects)
    cached = [_as_stored(obj) for obj in filtered if obj is not None]
    ObjectStore(settings).apply_changes((ref_of(obj), obj) for obj in cached)
    world = (world or Snapshot.of(CONTEXT)).overlay(cached)
    return engine.run(world, settings, now=NOW, sources=SOURCES)


def _as_stored(obj: Raw) -> Raw:
    metadata = {"uid": f"{obj['kind']}-{obj['metadata']['name']}", "generation": 1}
    return {**obj, "metadata": metadata | obj["metadata"]}


def to_yaml(objects: list[Raw]) -> bytes:
    documents = (json.dumps(obj, ensure_ascii=False) for obj in (*objects, *CONTEXT))
    stream = "".join(f"---\n{text}\n" for text in documents).replace("\uffff", "\\uffff")
    # YAML wants a question mark before a key of more than 1,024 characters.
    return re.sub(r'(?<=[{ ])"a{1000,}":', r"? \g<0>", stream).encode()


def check(manifests: bytes, provider: str) -> cli_runner.CommandResult:
    flags = ("--against", "none", "--write", "routes,workloads", "--knative-serving")
    return cli_runner.run("check", "-f", "-", "--provider", provider, *flags, stdin=manifests)


def is_malformed(obj: Raw) -> bool:
    """Return whether a field has the wrong type, which the controller reports instead."""
    if obj["kind"] == "InferenceService":
        try:
            InferenceService(obj)
        except FieldTypeError:
            return True
    return shapes.find_type_error(obj) is not None
