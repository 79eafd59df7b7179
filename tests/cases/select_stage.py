"""The `select` stage: admit the input, then reconcile until it converges.

Workloads are marked ready between passes, as when the cases were recorded, so that routes are
created.
"""

from collections.abc import Iterable
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from ingressctl.api.refs import Raw, Ref, is_alias, ref_of
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Kind, Snapshot
from ingressctl.plan.simulate import engine
from ingressctl.reconcile import pipeline
from ingressctl.sources.kserve.inferenceservice import reconcile as kserve
from tests.cases import admission_stage, comparison
from tests.cases.case_loader import CaseRun
from tests.cases.results import Result

NOW = datetime(2026, 1, 1, tzinfo=UTC)
ISVC: Kind = ("serving.kserve.io", "InferenceService")
SHIPPED = Path(__file__).parent / "suites" / "runtime-selection" / "shipped-runtimes.yaml"
MAX_PASSES = 10

KNATIVE_AUTOSCALER = {
    "apiVersion": "v1",
    "kind": "ConfigMap",
    "metadata": {"name": "config-autoscaler", "namespace": "knative-serving"},
    "data": {},
}
"""Installed by Knative, and present when the cases were recorded."""


def run_case(run: CaseRun, settings: Settings) -> Result:
    """Apply the input, the edits by hand and then each update, converging after each."""
    cluster = _Cluster(run, settings, Snapshot.of([KNATIVE_AUTOSCALER]))
    objects = comparison.parse_documents(run.case["input"])
    if run.case.get("shipped"):
        objects[1:1] = comparison.parse_documents(SHIPPED.read_text())
    for step in (objects, *map(comparison.parse_documents, run.case.get("updates") or ())):
        for obj in step:
            cluster.put(obj)
        cluster.settle()
        for edit in run.case.get("hand_edits", ()) if step is objects else ():
            cluster.edit(edit)
            cluster.settle()
    stored = next(iter(cluster.snapshot.list(ISVC)), None)
    return Result(cluster.snapshot, cluster.faults, tuple(cluster.steps.values()), stored=stored)


@dataclass
class _Cluster:
    """The simulated cluster of one case."""

    run: CaseRun
    settings: Settings
    snapshot: Snapshot
    faults: list[str] = field(default_factory=list)
    steps: dict[Ref, pipeline.ReconcileResult] = field(default_factory=dict)
    created: int = 0

    def put(self, obj: dict[str, Any]) -> None:
        """Create, update or delete an object, recording admission errors."""
        ref = ref_of(obj)
        if obj.pop("delete", False):
            self.snapshot = self.snapshot.overlay((), without=[ref])
            return
        stored = {ref_of(other): other for other in self.snapshot}
        after = admission_stage.admit([obj], run=self.run, stored=stored)
        self.faults += after.messages
        if ref not in after.refused:
            self.snapshot = self.snapshot.overlay(
                [self._add_server_fields(after.stored[ref], stored.get(ref))]
            )

    def edit(self, edit: Raw) -> None:
        """Apply a JSON merge patch to a generated object."""
        [stored] = [
            obj
            for obj in self.snapshot
            if (obj["kind"], obj["metadata"]["name"]) == (edit["kind"], edit["name"])
            and not is_alias(obj)
        ]
        self.snapshot = self.snapshot.overlay([_apply_merge_patch(stored, edit["patch"])])

    def _add_server_fields(self, new: Raw, old: Raw | None) -> Raw:
        """Add the creation time and status that an API server preserves."""
        self.created += 1
        second = self.created if self.run.case.get("created_apart") else 0
        created = f"2026-01-01T00:00:{second:02d}Z"
        if old is not None:
            created = old["metadata"].get("creationTimestamp", created)
        kept = {**new, "metadata": {**new["metadata"], "creationTimestamp": created}}
        if old is not None and "status" in old:
            kept["status"] = old["status"]
        return kept

    def settle(self) -> None:
        """Reconcile until nothing changes."""
        sources = {ISVC: kserve.reconcile}
        for _ in range(MAX_PASSES):
            before = self.snapshot
            after = engine.run_one_pass(
                before, self.settings, now=NOW, sources=sources, steps=self.steps
            )
            self.faults += [error.message for step in self.steps.values() for error in step.errors]
            ready = list(mark_ready(after))
            self.snapshot = after.overlay(ready) if ready else after
            if self.snapshot is before:
                return
        raise AssertionError(f"not converged after {MAX_PASSES} passes")


def _apply_merge_patch(target: Any, patch: Any) -> Any:
    if not isinstance(patch, dict):
        return patch
    target = target if isinstance(target, dict) else {}
    merged = {key: _apply_merge_patch(target.get(key), value) for key, value in patch.items()}
    return {key: value for key, value in {**target, **merged}.items() if value is not None}


def mark_ready(world: Snapshot) -> Iterable[Raw]:
    """Yield ready copies of Deployments and Knative Services that have no status."""
    for obj in world.list(("apps", "Deployment")):
        if "status" not in obj:
            yield {**obj, "status": AVAILABLE}
    for obj in world.list(("serving.knative.dev", "Service")):
        if "status" not in obj:
            yield {**obj, "status": _knative_status(obj["metadata"])}


AVAILABLE = {
    "availableReplicas": 1,
    "conditions": [{"type": "Available", "status": "True", "reason": "MinimumReplicasAvailable"}],
}


def _knative_status(meta: Raw) -> Raw:
    name, namespace = meta["name"], meta["namespace"]
    types = ("ConfigurationsReady", "RoutesReady", "Ready")
    return {
        "url": f"http://{name}.{namespace}.example.com",
        "address": {"url": f"http://{name}.{namespace}.svc.cluster.local"},
        "latestCreatedRevisionName": f"{name}-00001",
        "latestReadyRevisionName": f"{name}-00001",
        "conditions": [{"type": kind, "status": "True"} for kind in types],
    }
