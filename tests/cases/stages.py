"""Build the snapshot and settings of a case and run the stage that it names."""

import random
from collections.abc import Callable, Iterable, Mapping
from dataclasses import replace
from datetime import UTC, datetime
from typing import Any

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.compat.differences import Compat
from ingressctl.core.settings import Part, Settings
from ingressctl.core.snapshot import Kind, Snapshot
from ingressctl.plan.simulate import engine
from ingressctl.reconcile import pipeline
from ingressctl.sources.kserve.inferenceservice import reconcile as kserve
from tests import phases
from tests.cases import admission_stage, comparison, graph_stage, render_stage, select_stage
from tests.cases.case_loader import CaseRun
from tests.cases.results import Result

NOW = datetime(2026, 1, 1, tzinfo=UTC)
ISVC: Kind = ("serving.kserve.io", "InferenceService")

EVERYTHING = frozenset[Part](("routes", "workloads"))

ROUTING: frozenset[Kind] = frozenset(
    {
        ("networking.istio.io", "VirtualService"),
        ("gateway.networking.k8s.io", "HTTPRoute"),
        ("networking.k8s.io", "Ingress"),
    }
)

RECORDED_RELEASE = "0.20"
"""The cases were recorded before KServe adopted any switch."""


def settings_of(run: CaseRun) -> Settings:
    absent = frozenset(_crd_kind(name) for name in run.case.get("absent_crds") or ())
    return Settings(compat=Compat.parse(run.compat), absent=absent, kserve_release=RECORDED_RELEASE)


def _crd_kind(name: str) -> Kind:
    plural, _, group = name.partition(".")
    kinds = {"virtualservices": "VirtualService", "services": "Service"}
    return (group, kinds[plural])


def adopt(objects: Iterable[dict[str, Any]]) -> list[dict[str, Any]]:
    """Make the InferenceService the owner of routing objects that have none."""
    objects = list(objects)
    owners = [obj for obj in objects if ref_of(obj)[:2] == ISVC]
    for obj in objects:
        meta = obj["metadata"]
        if ref_of(obj)[:2] not in ROUTING or "ownerReferences" in meta or not owners:
            continue
        owner = _nearest_owner(obj, owners)
        meta["ownerReferences"] = [
            {
                "apiVersion": owner["apiVersion"],
                "kind": owner["kind"],
                "name": owner["metadata"]["name"],
                "uid": owner["metadata"].get("uid", ""),
                "controller": True,
                "blockOwnerDeletion": True,
            }
        ]
    return objects


def _nearest_owner(obj: Raw, owners: list[dict[str, Any]]) -> Raw:
    name = obj["metadata"]["name"]
    candidates = [owner for owner in owners if name.startswith(owner["metadata"]["name"])]
    return max(candidates or owners, key=lambda owner: len(owner["metadata"]["name"]))


def shuffle_objects(objects: list[dict[str, Any]], run: CaseRun) -> list[dict[str, Any]]:
    """Assign creation times in order, then shuffle to expose order dependence."""
    for index, obj in enumerate(objects):
        obj["metadata"].setdefault("creationTimestamp", f"2026-01-01T00:00:{index:02d}Z")
    random.Random(run.id).shuffle(objects)
    return objects


def run_case(run: CaseRun) -> Result:
    return STAGES[run.case["stage"]](run)


def run_routes(run: CaseRun) -> Result:
    """Reconcile routes only, and check that a second pass changes nothing."""
    settings = settings_of(run)
    objects = shuffle_objects(adopt(comparison.parse_documents(run.case["input"])), run)
    world = Snapshot.of(objects)
    sources = {ISVC: phases.reconcile_routes}
    steps: dict[Ref, pipeline.ReconcileResult] = {}
    after = engine.run_one_pass(world, settings, now=NOW, sources=sources, steps=steps)
    result = Result(after, [error.message for step in steps.values() for error in step.errors])
    result.steps = tuple(steps.values())
    again: dict[Ref, pipeline.ReconcileResult] = {}
    engine.run_one_pass(after, settings, now=NOW, sources=sources, steps=again)
    rewritten = [str(ref) for ref, step in again.items() if not step.changes.is_empty]
    assert not rewritten, f"a second reconcile is not a no-op for {rewritten}"
    return result


def run_validate(run: CaseRun) -> Result:
    return Result(Snapshot.of([]), admission_stage.validate(run))


def run_default(run: CaseRun) -> Result:
    return Result(Snapshot.of([]), objects=admission_stage.default(run))


def run_admit_runtime(run: CaseRun) -> Result:
    after = admission_stage.admit(comparison.parse_documents(run.case["input"]), run=run)
    return Result(Snapshot.of(list(after.stored.values())), after.messages)


def run_select(run: CaseRun) -> Result:
    return select_stage.run_case(run, replace(settings_of(run), write=EVERYTHING))


def run_render(run: CaseRun) -> Result:
    return render_stage.run_case(run, replace(settings_of(run), write=EVERYTHING))


def run_reconcile(run: CaseRun) -> Result:
    """Reconcile routes and workloads, and check that a second pass writes nothing."""
    objects = shuffle_objects(adopt(comparison.parse_documents(run.case["input"])), run)
    return _run_pass(run, objects, kserve.reconcile)


def run_status(run: CaseRun) -> Result:
    """Compute only the status, from the workloads in the input."""
    objects = shuffle_objects(comparison.parse_documents(run.case["input"]), run)
    return _run_pass(run, objects, phases.reconcile_status)


def _run_pass(run: CaseRun, objects: list[dict[str, Any]], source: engine.Reconcile) -> Result:
    settings = replace(settings_of(run), write=EVERYTHING)
    world = Snapshot.of(objects)
    steps: dict[Ref, pipeline.ReconcileResult] = {}
    after = engine.run_one_pass(world, settings, now=NOW, sources={ISVC: source}, steps=steps)
    result = Result(after, [error.message for step in steps.values() for error in step.errors])
    result.steps = tuple(steps.values())
    again: dict[Ref, pipeline.ReconcileResult] = {}
    as_before = after.overlay(world.list(ISVC))
    engine.run_one_pass(as_before, settings, now=NOW, sources={ISVC: source}, steps=again)
    rewritten = [str(ref) for ref, step in again.items() if not step.changes.is_empty]
    assert not rewritten, f"a second reconcile is not a no-op for {rewritten}"
    return result


STAGES: Mapping[str, Callable[[CaseRun], Result]] = {
    "routes": run_routes,
    "reconcile": run_reconcile,
    "status": run_status,
    "select": run_select,
    "render": run_render,
    "validate": run_validate,
    "default": run_default,
    "admit-runtime": run_admit_runtime,
    "graph-validation": graph_stage.validate,
    "graph-render": graph_stage.render,
}


def routing_objects(world: Snapshot) -> list[Raw]:
    """VirtualServices, Ingresses, HTTPRoutes and ExternalName Services."""
    return [
        obj
        for obj in world
        if ref_of(obj)[:2] in ROUTING
        or (
            ref_of(obj)[:2] == ("", "Service")
            and (obj.get("spec") or {}).get("type") == "ExternalName"
        )
    ]


def services(world: Snapshot) -> list[Raw]:
    return list(world.list(ISVC))


__all__ = ["Result", "replace", "routing_objects", "run_case", "services", "settings_of"]
