"""Render objects from stdin to stdout, for the determinism check of field cases.

It is started once per hash seed, so it keeps its imports small.
"""

from __future__ import annotations

import sys
from datetime import UTC, datetime

import orjson

from ingressctl.api.refs import ref_of
from ingressctl.core.differences import Compat
from ingressctl.core.settings import Settings
from ingressctl.core.world import World
from ingressctl.plan.simulate import engine
from ingressctl.sources.kserve.inferenceservice import reconcile as kserve

NOW = datetime(2026, 1, 1, tzinfo=UTC)


def main() -> None:
    payload = orjson.loads(sys.stdin.buffer.read())
    settings = Settings(compat=Compat.parse(payload["compat"]))
    sources = {("serving.kserve.io", "InferenceService"): kserve.reconcile_routes}
    world = World.of(payload["objects"])
    after = engine.run(world, settings, now=NOW, sources=sources)
    desired = {ref_of(obj) for step in after.steps for obj in step.emission.objects}
    rendered = [obj for obj in after.world if ref_of(obj) in desired]
    sys.stdout.buffer.write(orjson.dumps(sorted(rendered, key=ref_of)))


if __name__ == "__main__":
    main()
