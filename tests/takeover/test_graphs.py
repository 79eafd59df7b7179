"""Under `kserve`, taking over the objects that KServe created for a graph writes nothing.

The objects are those that its own controller rendered in the recorded cases.
"""

from datetime import UTC, datetime

import pytest

from ingressctl.api.kserve import inferencegraphs
from ingressctl.api.refs import owner_of, ref_of
from ingressctl.core.compat.differences import KSERVE
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import engine
from ingressctl.reconcile import pipeline
from ingressctl.sources.kserve.inferencegraph import reconcile as graph
from tests.cases import case_loader, comparison, graph_stage

NOW = datetime(2026, 1, 1, tzinfo=UTC)
RUNS = [
    run
    for run in case_loader.load_runs()
    if run.suite == "graph-render" and run.compat == "kserve" and run.expect.get("expected")
]


@pytest.mark.parametrize("run", RUNS, ids=[run.case["name"] for run in RUNS])
def test_takeover_leaves_kserve_objects_unchanged(run: case_loader.CaseRun) -> None:
    given = comparison.parse_documents(run.case["input"])
    objects = [obj for obj in given if ref_of(obj)[:2] not in graph_stage.KINDS]
    owner = owner_of(objects[-1]).reference()
    made = comparison.parse_documents(run.expect["expected"])
    for obj in made:
        obj["metadata"]["ownerReferences"] = [owner]
    settings = Settings(compat=KSERVE, write=frozenset({"routes", "workloads"}))
    steps: dict[object, pipeline.ReconcileResult] = {}
    engine.run_one_pass(
        Snapshot.of([*objects, *made]),
        settings,
        now=NOW,
        sources={inferencegraphs.KIND: graph.reconcile},
        steps=steps,  # type: ignore[arg-type]
    )
    (step,) = steps.values()
    assert step.changes.is_empty, step.changes
