"""Complete the snapshots before and after a preview so that they can be compared.

A base may lack what the simulation adds: workloads, Knative's routes and routes that only exist in
a proxy. These are derived from the base's own specs, or they would all appear to be new.
"""

from collections.abc import Collection, Container, Iterator
from datetime import datetime

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, annotations_of, controller_ref, labels_of, ref_of
from ingressctl.core.kinds import KNATIVE_INGRESS, KNATIVE_SERVICE
from ingressctl.core.missing_objects import presence
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.source.checks import get_spec
from ingressctl.core.status.route_status import is_kserve_kind
from ingressctl.core.table import Table
from ingressctl.plan.manifests import overlay
from ingressctl.plan.preview.builder import ObjectChanges
from ingressctl.plan.routing import host_tables, predicted_routes
from ingressctl.plan.simulate import engine, knative_webhook
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.plan.traffic.routing_state import RoutingState
from ingressctl.reconcile import pipeline
from ingressctl.reconcile.admission import admission_review
from ingressctl.reconcile.diff import workload_updates
from ingressctl.reconcile.pipeline import ReconcileResult


def read_state(
    reader: Reader, proxy_tables: tuple[Table, ...], followed: Container[Ref] | None = None
) -> RoutingState:
    """Read all route tables, including the routes that Knative would create.

    Only the KIngresses in `followed` are taken as they are stored.
    """
    reader = predicted_routes.complete(reader, followed=followed).reader
    return RoutingState((*proxy_tables, *host_tables.read_all(reader)), reader)


def simulate_base(preview: ObjectChanges, reader: Reader, now: datetime) -> Simulation:
    """Return the state before the change. Stored routes are taken as they are.

    Only the owners that the change affects are reconciled. The others share the preview's result.
    """
    base, after = preview.overlay.base, preview.simulation
    removed = {ref for ref in map(ref_of, base) if after.snapshot.get(ref) is None}
    shared = _find_shared_steps(preview, removed, reader.settings)
    owners = {
        ref: obj
        for ref in sorted((*removed, *(step.ref for step in after.steps)))
        if ref.group_kind in pipeline.SOURCES and ref not in shared and (obj := base.get(ref))
    }
    base = base.overlay(_iter_missing_configuration(preview))
    result = _reconcile(base, owners, preview.overlay, reader, now)
    bare = {ref for ref in reader.settings.exported if presence.is_bare_export(ref, reader)}
    missing = (
        *_iter_missing_children(base, result.snapshot, owners, bare),
        *_iter_missing_children(base, after.snapshot, shared, bare),
    )
    return replace(result, snapshot=base.overlay(missing), steps=(*result.steps, *shared.values()))


def _find_shared_steps(
    preview: ObjectChanges, removed: Collection[Ref], settings: Settings
) -> dict[Ref, ReconcileResult]:
    """Return the results that apply to both states, because their owners read nothing changed."""
    if preview.overlay.base_platform:
        return {}
    changes = _collect_changes(preview, removed, settings)
    return {step.ref: step for step in preview.simulation.steps if not changes.affects(step)}


def _collect_changes(
    preview: ObjectChanges, removed: Collection[Ref], settings: Settings
) -> engine.ChangeSet:
    """Collect the objects that the change removes or edits, and the hosts that it moves."""
    base, after = preview.overlay.base, preview.simulation
    edited = [item.ref for item in preview.sections if item.own]
    if settings.replaces_serving:  # Serving changes objects that are sources themselves
        edited += (change.ref for change in preview.iter_changes())
    changes = engine.ChangeSet((*removed, *edited))
    # Host claims decide routes, which are taken from the base unless only a proxy has them.
    changes.sources &= any(step.output.routes for step in after.steps)
    if changes.sources and all(ref.group_kind in pipeline.SOURCES for ref in preview.changed):
        changes.hosts = engine.list_moved_hosts(changes.refs, base, after.snapshot, settings)
    return changes


def _iter_missing_children(
    base: Snapshot, generated: Snapshot, owners: Collection[Ref], bare: Collection[Ref]
) -> Iterator[Raw]:
    """Yield the generated workloads of `owners` that the base lacks.

    An owner in `bare` was exported without any of its objects. That does not show that it has no
    routes, so it gets those too.
    """
    if not owners:
        return
    for obj in generated:
        is_needed = workload_updates.is_workload(obj) or (bare and controller_ref(obj) in bare)
        if is_needed and controller_ref(obj) in owners and base.get(ref_of(obj)) is None:
            yield obj


def _iter_missing_configuration(preview: ObjectChanges) -> Iterator[Raw]:
    """Yield the inputs that the routes of a directory base were generated with."""
    for ref, obj in preview.overlay.borrowed.items():
        if ref.kind.endswith(("ConfigMap", "ServingRuntime")):
            yield obj


def _reconcile(
    base: Snapshot, owners: dict[Ref, Raw], overlaid: overlay.Overlay, reader: Reader, now: datetime
) -> Simulation:
    admitted = base.overlay(
        overlaid.get_deployed(obj)
        or admission_review.review(obj, old=None, snapshot=base, settings=reader.settings).stored
        for ref, obj in owners.items()
        if not overlay.is_live(obj) or (ref in overlaid.simulated and is_kserve_kind(obj))
    )
    return engine.run(
        admitted, reader.settings, now=now, providers=reader.providers, only=frozenset(owners)
    )


def restore_unreconciled(preview: ObjectChanges) -> Simulation:
    """Return the preview's result with the workloads of the owners that it did not reconcile."""
    after = preview.simulation
    reconciled = {step.ref for step in after.steps if not step.errors}
    kept = [
        obj
        for ref in preview.overlay.outdated
        if after.snapshot.get(ref) is None
        and (obj := preview.overlay.base.get(ref))
        and (owner := controller_ref(obj))
        and owner not in reconciled
        and after.snapshot.get(owner)
    ]
    return replace(after, snapshot=after.snapshot.overlay(kept)) if kept else after


def _collect_workloads(simulation: Simulation) -> dict[Ref, Raw]:
    """Return the desired children of all reconciled owners."""
    return {child.ref: child.body for step in simulation.steps for child in step.outcome.children}


def apply_knative_changes(before: Simulation, after: Simulation, settings: Settings) -> Simulation:
    """Update Knative Services as KServe and Knative would. The simulation leaves that to them.

    If ingressctl replaces Serving, a Service that the simulation has changed is up to date.
    """
    if not before.snapshot.has_any(KNATIVE_SERVICE):
        return after
    old, new = _collect_workloads(before), _collect_workloads(after)
    updated = []
    for stored in after.snapshot.list(KNATIVE_SERVICE):
        ref, obj = ref_of(stored), stored
        previous = before.snapshot.get(ref) or obj
        is_simulated = settings.replaces_serving and not settings.is_predicted(stored)
        if is_simulated and previous.get("spec") != stored.get("spec"):
            continue
        # KServe writes the desired Service if that has changed.
        is_edited = ref in old and ref in new and old[ref] != new[ref]
        if is_edited and not knative_webhook.rejects_update(new[ref], after.snapshot, settings):
            desired = {"labels": labels_of(new[ref]), "annotations": annotations_of(new[ref])}
            metadata = {**obj["metadata"], **desired}
            spec = new[ref]["spec"]
            if spec.get("template") == old[ref]["spec"].get("template"):
                spec = {**spec, "template": get_spec(stored).get("template")}
            obj = {**obj, "metadata": metadata, "spec": spec}
        # Knative then replaces the traffic in the status, so the spec must be used instead.
        if _get_traffic(previous) != _get_traffic(obj):
            obj = {**obj, "status": {**(obj.get("status") or {}), "traffic": []}}
        if obj is not stored:
            updated.append(obj)
    return replace(after, snapshot=after.snapshot.overlay(updated))


def list_followed(preview: ObjectChanges, after: Simulation, settings: Settings) -> frozenset[Ref]:
    """Return the KIngresses that show their traffic after the change.

    The others would be rewritten, which only the prediction from their Services shows.
    """
    if not settings.replaces_serving:
        return frozenset(section.ref for section in preview.sections if section.own)
    simulated = preview.simulation.snapshot
    pending = {
        ref_of(obj)[2:]
        for obj in after.snapshot.list(KNATIVE_SERVICE)
        if obj is not simulated.get(ref_of(obj)) or settings.is_predicted(obj)
    }
    ingresses = (*preview.overlay.base.list(KNATIVE_INGRESS), *simulated.list(KNATIVE_INGRESS))
    return frozenset(ref for ref in map(ref_of, ingresses) if ref[2:] not in pending)


def _get_traffic(service: Raw) -> object:
    return (service.get("spec") or {}).get("traffic")
