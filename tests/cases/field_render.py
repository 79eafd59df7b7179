"""Render objects from stdin to stdout, for the determinism check of field cases.

It is started once per hash seed, so it keeps its imports small.
"""

import sys
from collections.abc import Sequence
from dataclasses import replace
from datetime import UTC, datetime

import orjson

from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.compat.differences import Compat
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import engine
from tests import phases

NOW = datetime(2026, 1, 1, tzinfo=UTC)


def main() -> None:
    payload = orjson.loads(sys.stdin.buffer.read())
    settings = Settings(compat=Compat.parse(payload["compat"]))
    world = Snapshot.of(payload["objects"])
    knative = payload["knative"]
    rendered = _render_knative(world, settings, knative) if knative else _render(world, settings)
    sys.stdout.buffer.write(orjson.dumps(sorted(rendered, key=ref_of)))


def _render(world: Snapshot, settings: Settings) -> Sequence[Raw]:
    sources = {("serving.kserve.io", "InferenceService"): phases.reconcile_routes}
    after = engine.run(world, settings, now=NOW, sources=sources)
    desired = {ref_of(obj) for step in after.steps for obj in step.output.objects}
    return [obj for obj in after.snapshot if ref_of(obj) in desired]


def _render_knative(world: Snapshot, settings: Settings, options: Raw) -> Sequence[Raw]:
    from tests.cases import field_state  # noqa: PLC0415
    from tests.cases.knative import field  # noqa: PLC0415

    excerpt = field.Excerpt(field.select_observed(world), options["omitsClaims"])
    settings = replace(settings, provider=options["provider"])
    return field_state.converge("input", world, settings, excerpt, workloads=False).generated


if __name__ == "__main__":
    main()
