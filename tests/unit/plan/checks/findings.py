"""Run the checks on a set of objects."""

from collections.abc import Iterable
from datetime import UTC, datetime

from ingressctl.api.refs import Raw
from ingressctl.core.compat.differences import Compat
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Part, Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.checks import runner
from ingressctl.plan.simulate import engine
from ingressctl.sources.kserve.inferencegraph import reconcile as graph
from tests import phases

NOW = datetime(2026, 1, 1, tzinfo=UTC)
SOURCES = {
    ("serving.kserve.io", "InferenceService"): phases.reconcile_routes,
    ("serving.kserve.io", "InferenceGraph"): graph.reconcile,
}


def found(
    objects: Iterable[Raw], compat: str, write: frozenset[Part] = frozenset({"routes"})
) -> tuple[Finding, ...]:
    settings = Settings(compat=Compat.parse(compat), write=write)
    world = Snapshot.of(objects)
    after = engine.run(world, settings, now=NOW, sources=SOURCES)
    return runner.collect_findings(after, base=world, settings=settings)
