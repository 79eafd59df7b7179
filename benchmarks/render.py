"""Measure rendering of routes from InferenceServices, JSON bytes to JSON bytes.

As in the controller, lists arrive in pages, `managedFields` are dropped on arrival and each service
is reconciled separately. Each provider runs in its own process to isolate memory use. Prints CPU
seconds and peak resident memory.
"""

import gc
import resource
import sys
import time
from collections.abc import Iterator
from datetime import UTC, datetime
from typing import Any

import msgspec
import orjson

from ingressctl.api.refs import Raw
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.reconcile import pipeline
from tests import builders

NOW = datetime(2026, 1, 1, tzinfo=UTC)
KIND = ("serving.kserve.io", "InferenceService")
PAGE = 500


def decode_pages(pages: list[bytes]) -> Iterator[Raw]:
    """Yield the objects of a list, freeing each page once it is decoded."""
    while pages:
        for item in orjson.loads(pages.pop(0))["items"]:
            item["metadata"].pop("managedFields", None)
            yield item


def run(mode: str, provider: str, count: int) -> dict[str, float]:
    """Return CPU seconds, the number of rendered objects and peak memory in MB."""
    pages = [
        builders.encode_list_page(start, min(PAGE, count - start))
        for start in range(0, count, PAGE)
    ]
    size = sum(map(len, pages))
    gc.set_threshold(50_000, 50, 1000)
    start = time.process_time()
    base = [builders.config(mode), builders.autoscaler(), builders.runtime()]
    world = Snapshot.of([*base, *decode_pages(pages)])
    settings = Settings(provider=provider, assume="ready")
    out: list[bytes] = []
    reconcile: Any = pipeline.SOURCES[KIND]
    for obj in world.list(KIND):
        step = pipeline.reconcile_one(obj, reconcile, world, settings, now=NOW)
        out += map(orjson.dumps, step.output.objects)
    spent = time.process_time() - start
    peak = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024
    return {"cpu": spent, "objects": len(out), "mb": peak, "input_mb": size / 1e6}


if __name__ == "__main__":
    sys.stdout.buffer.write(msgspec.json.encode(run(sys.argv[1], sys.argv[2], int(sys.argv[3]))))
