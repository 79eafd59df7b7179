"""Reconcile the input, variants and steps of a field case until they converge.

A state holds the snapshot after `apply`, `observe` and `delete`, and the result of reconciling it.
Routing takes readiness and URLs from the stored status. Workloads are rendered with KServe's
default serving runtimes, which every KServe cluster has.
"""

import copy
import functools
import time
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path
from typing import Any

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.kinds import KNATIVE_INGRESS
from ingressctl.core.passes import weights
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Kind, Reader, Snapshot
from ingressctl.core.table import Table
from ingressctl.plan.routing import proxy_routes
from ingressctl.plan.simulate import engine
from ingressctl.reconcile import pipeline, registry
from ingressctl.sources.kserve.inferencegraph import reconcile as graph
from ingressctl.sources.kserve.inferenceservice import reconcile as kserve
from tests import phases
from tests.cases import comparison, select_stage
from tests.cases.knative import field as knative_field
from tests.cases.knative.field import Excerpt

ISVC: Kind = ("serving.kserve.io", "InferenceService")
GRAPH: Kind = ("serving.kserve.io", "InferenceGraph")
RUNTIMES = Path(__file__).parent / "suites" / "runtime-selection" / "shipped-runtimes.yaml"
MAX_PASSES = 10
NOT_CONVERGED = "reconciliation does not converge"
FIELDS = frozenset(
    "name apply observe delete missingGroups clusterDomain probes reconcile restart within "
    "checks preview traffic".split()
)
GROUP_KINDS: Mapping[str, tuple[str, ...]] = {
    "networking.istio.io": ("VirtualService", "Gateway", "DestinationRule", "Sidecar"),
    "gateway.networking.k8s.io": ("HTTPRoute", "Gateway", "GRPCRoute", "ReferenceGrant"),
    "networking.k8s.io": ("Ingress", "IngressClass"),
    "serving.knative.dev": ("Service", "Route", "Configuration", "Revision"),
    "networking.internal.knative.dev": ("Ingress", "Certificate", "ServerlessService"),
    "keda.sh": ("ScaledObject",),
}


@dataclass
class State:
    """The snapshots before and after convergence, with writes, Events and errors."""

    name: str
    settings: Settings
    before: Snapshot
    after: Snapshot
    cascade: engine.Simulation
    faults: list[str] = field(default_factory=list)
    events: list[str] = field(default_factory=list)
    writes: list[Ref] = field(default_factory=list)
    seconds: float = 0.0
    excerpt: Excerpt | None = None
    """Set if Knative Serving's reconcilers ran."""

    def list_subjects(self, *kinds: Kind) -> list[Ref]:
        """Return the input's objects of the first kind that it has, or else Knative's."""
        found = next(filter(None, map(self.before.list, kinds)), ())
        if not found and self.excerpt:
            found = self.excerpt.list_subjects(self.before)
        return [ref_of(obj) for obj in found]

    @property
    def generated(self) -> tuple[Raw, ...]:
        """The stored form of every object that the last reconciles produced."""
        desired = {
            ref_of(obj)
            for step in self.cascade.steps
            for obj in (
                *step.output.objects,
                *(child.body for child in step.outcome.children),
            )
        }
        return tuple(obj for obj in self.after if ref_of(obj) in desired)

    def list_proxy_tables(self) -> tuple[Table, ...]:
        """Return the route tables of KIngresses that only a proxy serves."""
        if not self.after.has_any(KNATIVE_INGRESS):
            return ()
        return proxy_routes.build_tables(self.cascade, self.settings, registry.load_providers())

    def count_rejections(self) -> int:
        """Count the rules whose weights are all zero, for which Envoy rejects all routes."""
        routes = (route for step in self.cascade.steps for route in step.output.routes)
        rules = (rule for route in routes for group in route.groups for rule in group.rules)
        return sum(weights.total_weight(rule) == 0 for rule in rules)

    def measure(self, word: str, of: str) -> Any:
        """Return a measurement by name. Raise LookupError if it is unsupported."""
        if of and word != "writes":
            raise LookupError(f"`of` cannot be used with measure {word}")
        measures: dict[str, Any] = {
            "writes": sum(1 for ref in self.writes if not of or str(ref) == of),
            "errors": len(self.faults),
            "events": self.events,
            "seconds": self.seconds,
            "rejections": self.count_rejections(),
        }
        if word not in measures:
            raise LookupError(f"measure {word} is not supported")
        return measures[word]


def converge(
    name: str,
    world: Snapshot,
    settings: Settings,
    excerpt: Excerpt | None = None,
    *,
    workloads: bool,
    computes_status: bool = False,
) -> State:
    """Reconcile until a pass writes nothing. Record an error if none does."""
    sources = {
        ISVC: reconcile_with_workloads if workloads else phases.reconcile_routes,
        GRAPH: graph.reconcile,
        KNATIVE_INGRESS: pipeline.SOURCES[KNATIVE_INGRESS],
    }
    if computes_status:
        sources[ISVC] = reconcile_fully
    if workloads:
        settings = replace(settings, write=frozenset({"routes", "workloads"}))
    if excerpt:
        sources.update(excerpt.list_sources())
        world = excerpt.complete(world, settings)
    start = time.process_time()
    before = world
    steps: dict[Ref, pipeline.ReconcileResult] = {}
    state = State(
        name, settings, before, world, engine.Simulation(world, (), 0, world), excerpt=excerpt
    )
    for number in range(1, (engine.MAX_PASSES if excerpt else MAX_PASSES) + 1):
        if excerpt:
            world = knative_field.report_certificates(world)
            state.settings = settings = knative_field.assume_infrastructure(world, settings)
        passed: dict[Ref, pipeline.ReconcileResult] = {}
        after = engine.run_one_pass(
            world, settings, now=_now(number), sources=sources, steps=passed
        )
        steps.update(passed)
        state.writes += _list_writes(world, after)
        state.events += _list_warning_events(passed.values())
        if after is world:
            break
        world = after
    else:
        state.faults.append(NOT_CONVERGED)
    state.after = world
    state.cascade = engine.Simulation(world, tuple(steps.values()), number, before)
    # The errors of a KIngress are its conditions, which cases check in the status.
    others = (step for step in steps.values() if step.ref[:2] != KNATIVE_INGRESS)
    state.faults += [error.message for step in others for error in step.errors]
    state.seconds = time.process_time() - start
    return state


def _now(number: int) -> datetime:
    return datetime.fromisoformat(f"2026-01-01T00:00:{number:02d}+00:00")


def _list_writes(before: Snapshot, after: Snapshot) -> list[Ref]:
    """List the writes of a pass, counting spec and status separately."""
    old = {ref_of(obj): obj for obj in before}
    new = {ref_of(obj): obj for obj in after}
    refs = [ref for ref in old if ref not in new]
    for ref, obj in new.items():
        previous = old.get(ref)
        if previous is None:
            refs.append(ref)
        elif previous != obj:
            refs += [ref] * (_without_status(previous) != _without_status(obj))
            refs += [ref] * (previous.get("status") != obj.get("status"))
    return refs


def _without_status(obj: Raw) -> dict[str, Any]:
    return {key: value for key, value in obj.items() if key != "status"}


def _list_warning_events(steps: Iterable[pipeline.ReconcileResult]) -> list[str]:
    return [
        str(step.ref) for step in steps for event in step.outcome.events if event.type == "Warning"
    ]


def reconcile_fully(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Reconcile a service's workloads, status and routes."""
    return kserve.reconcile(obj, reader=reader.over(_load_runtimes()), now=now)


def reconcile_with_workloads(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Reconcile routes from the stored status and add the service's workloads."""
    routes = phases.reconcile_routes(obj, reader=reader, now=now)
    full = reconcile_fully(obj, reader=reader, now=now)
    return replace(
        routes,
        children=full.children,
        findings=tuple(dict.fromkeys((*routes.findings, *full.findings))),
        errors=tuple(dict.fromkeys((*routes.errors, *full.errors))),
    )


@functools.cache
def _load_runtimes() -> tuple[Raw, ...]:
    return (*comparison.parse_documents(RUNTIMES.read_text()), select_stage.KNATIVE_AUTOSCALER)


def apply_changes(world: Snapshot, entry: Mapping[str, Any], *, keep_status: bool) -> Snapshot:
    """Return the snapshot after `apply`, `observe` and `delete`, in that order."""
    unknown = set(entry) - FIELDS
    if unknown:
        raise ValueError(f"a state has unknown keys: {sorted(unknown)}")
    world = _apply_objects(
        world, comparison.parse_documents(entry.get("apply")), keep_status=keep_status
    )
    world = world.overlay(
        {**(world.get(ref_of(observed)) or observed), "status": observed.get("status") or {}}
        for observed in comparison.parse_documents(entry.get("observe"))
    )
    deleted = [_find_ref(world, text) for text in entry.get("delete") or ()]
    return world.overlay((), without=deleted) if deleted else world


def _apply_objects(world: Snapshot, objects: Iterable[Raw], *, keep_status: bool) -> Snapshot:
    new = []
    for obj in objects:
        stored = world.get(ref_of(obj)) or {}
        body = copy.deepcopy(dict(obj))
        for key in ("uid", "creationTimestamp"):
            if key in (stored.get("metadata") or {}):
                body["metadata"].setdefault(key, stored["metadata"][key])
        if keep_status and "status" not in body and "status" in stored:
            body["status"] = stored["status"]
        new.append(body)
    return world.overlay(new)


def _find_ref(world: Snapshot, text: str) -> Ref:
    found = [ref_of(obj) for obj in world if str(ref_of(obj)) == text]
    if not found:
        raise ValueError(f"no object {text} to delete")
    return found[0]


def override_settings(settings: Settings, entry: Mapping[str, Any]) -> Settings:
    """Return the settings with a state's `missingGroups` and `clusterDomain`."""
    absent = frozenset(
        (group, kind)
        for group in entry.get("missingGroups") or ()
        for kind in GROUP_KINDS.get(group, ())
    )
    return replace(
        settings,
        absent=settings.absent | absent,
        cluster_domain=entry.get("clusterDomain") or settings.cluster_domain,
    )
