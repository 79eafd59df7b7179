"""Run cases of the graph-validation and graph-render suites."""

import json
from collections.abc import Iterable, Iterator
from dataclasses import replace
from datetime import UTC, datetime
from typing import Any

from ingressctl.api import admission
from ingressctl.api.admission import Operation, schema
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve import inferencegraphs
from ingressctl.api.kserve.models.inferencegraphs import InferenceGraph
from ingressctl.api.refs import Raw, Ref, owner_of, ref_of
from ingressctl.core.compat.differences import Compat
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import engine
from ingressctl.reconcile import pipeline
from ingressctl.sources.kserve.inferencegraph import reconcile as graph
from tests.cases import comparison
from tests.cases.admission_stage import get_switch_predicate
from tests.cases.case_loader import DEFAULT_COMPAT, CaseRun
from tests.cases.results import Result

NOW = datetime(2026, 1, 1, tzinfo=UTC)
OPERATIONS: dict[str, Operation] = {"CREATE": "create", "UPDATE": "update", "DELETE": "delete"}
KINDS = (
    ("serving.knative.dev", "Service"),
    ("apps", "Deployment"),
    ("", "Service"),
    ("autoscaling", "HorizontalPodAutoscaler"),
    ("keda.sh", "ScaledObject"),
)
"""The kinds that graph-render cases compare."""


def validate(run: CaseRun) -> Result:
    """Validate with either the webhook or the CRD schema, as the case selects."""
    (obj,) = comparison.parse_documents(run.case["input"])
    if run.case["level"] == "schema":
        refused = schema.parse(InferenceGraph, obj)[1]
        return Result(Snapshot.of([]), [refusal.message for refusal in refused])
    differs, operation = get_switch_predicate(run), OPERATIONS[run.case["operation"]]
    refused = admission.validate(obj, operation=operation, config={}, differs=differs)
    admitted = admission.admit(obj, operation=operation, config={}, differs=differs)
    warnings = [warning.message for warning in admitted.warnings]
    return Result(Snapshot.of([]), [refusal.message for refusal in refused], warnings=warnings)


def render(run: CaseRun) -> Result:
    """Reconcile the last document and check that a second pass writes nothing."""
    objects = comparison.parse_documents(run.case["input"])
    settings = _build_settings(run)
    world = Snapshot.of(objects)
    steps: dict[Ref, pipeline.ReconcileResult] = {}
    sources = {inferencegraphs.KIND: graph.reconcile}
    after = engine.run_one_pass(world, settings, now=NOW, sources=sources, steps=steps)
    again: dict[Ref, pipeline.ReconcileResult] = {}
    as_before = after.overlay([objects[-1]])
    engine.run_one_pass(as_before, settings, now=NOW, sources=sources, steps=again)
    rewritten = [str(ref) for ref, step in again.items() if not step.changes.is_empty]
    assert not rewritten, f"a second reconcile is not a no-op for {rewritten}"
    return Result(
        after,
        [error.message for step in steps.values() for error in step.errors],
        tuple(steps.values()),
        objects=[
            _normalize(obj) for kind in KINDS for obj in after.list(kind) if not _is_route(obj)
        ],
        stored=after.get(ref_of(objects[-1])),
    )


def _build_settings(run: CaseRun) -> Settings:
    installed = (run.case.get("cluster") or {}).get("knativeServing", True)
    absent = frozenset() if installed else frozenset({("serving.knative.dev", "Service")})
    return replace(
        Settings(compat=Compat.parse(run.compat), absent=absent),
        write=frozenset({"routes", "workloads"}),
    )


def _is_route(obj: Raw) -> bool:
    return (obj.get("spec") or {}).get("type") == "ExternalName"


def _normalize(obj: Raw) -> Raw:
    """Parse the --graph-json argument so that it is compared structurally."""
    template = (obj.get("spec") or {}).get("template") or {}
    containers = (template.get("spec") or {}).get("containers")
    if not containers:
        return obj
    read = [{**item, "args": _parse_args(item.get("args") or [])} for item in containers]
    pod = {**template["spec"], "containers": read}
    return {**obj, "spec": {**obj["spec"], "template": {**template, "spec": pod}}}


def _parse_args(args: list[str]) -> list[Any]:
    return [args[0], json.loads(args[1])] if args[:1] == ["--graph-json"] else list(args)


def adopt(objects: Iterable[dict[str, Any]]) -> list[dict[str, Any]]:
    """Make each graph the owner of the unowned workloads with its name."""
    objects = list(objects)
    graphs = {
        ref_of(obj)[2:]: owner_of(obj).reference()
        for obj in objects
        if ref_of(obj)[:2] == inferencegraphs.KIND
    }
    for obj in objects:
        owner = graphs.get(ref_of(obj)[2:])
        if owner and ref_of(obj)[:2] in KINDS:
            obj["metadata"].setdefault("ownerReferences", [owner])
    return objects


def router_configs(ran: engine.Simulation) -> Iterator[tuple[Ref, Any]]:
    """Yield the configuration passed to each graph's router."""
    for step in ran.steps:
        for child in step.outcome.children:
            template = (child.body.get("spec") or {}).get("template") or {}
            for item in (template.get("spec") or {}).get("containers") or ():
                if item.get("args", [""])[0] == "--graph-json":
                    yield step.ref, json.loads(item["args"][1])


def _extend_grace_period(obj: Raw, graph: Raw) -> Raw:
    """Under `better`, a router also has the time to finish the last request that it accepts."""
    if obj["kind"] != "Deployment":
        return obj
    pod = {"terminationGracePeriodSeconds": 30 + graph["spec"].get("timeout", 60)}
    return apply_merge_patch(obj, {"spec": {"template": {"spec": pod}}})


def evaluate(run: CaseRun, result: Result) -> list[str]:
    """Check the objects, status, Event and requeue request; return the failures."""
    failures: list[str] = []
    if "expected" in run.expect:
        expected = [_normalize(obj) for obj in comparison.parse_documents(run.expect["expected"])]
        if run.compat.startswith(DEFAULT_COMPAT):
            expected = [_extend_grace_period(obj, result.stored) for obj in expected]
        labeled = comparison.add_route_labels(run.compat, expected, result.snapshot)
        failures += comparison.compare_objects(result.objects or (), labeled)
    stored = (result.stored or {}).get("status") or {}
    if "status" in run.expect:
        expected = comparison.parse_documents(run.expect["status"])[0]
        failures += comparison.check_subset(stored, expected, "status")
    absent = (field for field in run.expect.get("statusAbsent") or () if stored.get(field))
    failures += [f"status.{field} must be absent: {stored[field]!r}" for field in absent]
    if "event" in run.expect:
        events = [event for step in result.steps for event in step.outcome.events]
        expected = run.expect["event"]
        found = [event for event in events if event.reason == expected["reason"]]
        if not found or found[0].type != expected["type"]:
            failures.append(f"no event {expected}; got {events}")
    if run.expect.get("retry") and "error" not in run.expect:
        waits = any(step.outcome.requeue_after is not None for step in result.steps)
        failures += [] if waits else ["the reconcile is not retried"]
    return failures
