"""Turn a reconcile result into an ordered plan of API writes.

Backends are created before the routes that use them, and old backends are deleted last, once no
gateway routes to them. The controller executes the plan without further decisions. The plan is
empty if nothing differs.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import datetime
from functools import partial

from ingressctl.api.refs import Kind, Raw, Ref, ref_of, uid_of, version_of
from ingressctl.core import control_annotations, waits
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.finding_codes import codes
from ingressctl.core.results.outcome import Finding, Outcome, ReportRejection
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.status import conditions, route_record, route_status
from ingressctl.core.values import replace
from ingressctl.reconcile.admission import annotation_checks, visibility
from ingressctl.reconcile.diff import sync_and_prune
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes import (
    closing_writes,
    event_selection,
    exact_writes,
    progress,
    propagation,
    safe_pruning,
    scale_downs,
    shared_status,
    shared_writes,
    status_writes,
)
from ingressctl.reconcile.writes.propagation import ApplyContext as ApplyContext  # noqa: PLC0414 - re-export
from ingressctl.reconcile.writes.safe_pruning import PruneSet
from ingressctl.reconcile.writes.usage import Usage
from ingressctl.reconcile.writes.write_plan import Apply as Apply  # noqa: PLC0414 - re-export
from ingressctl.reconcile.writes.write_plan import WritePlan as WritePlan  # noqa: PLC0414 - re-export

SETTLED = conditions.TRAFFIC_SETTLED


def build_plan(
    obj: Raw,
    step: ReconcileResult,
    snapshot: Snapshot,
    settings: Settings,
    *,
    kinds: tuple[Kind, ...],
    context: ApplyContext,
    now: datetime,
) -> WritePlan:
    """Build the write plan for one object. `kinds` are the providers' routing kinds."""
    if step.policy.is_foreign:
        plan = WritePlan(findings=step.findings, events=tuple(annotation_checks.build_events(obj)))
        return shared_writes.add_to_plan(plan, obj, step, snapshot, context)
    if is_paused(obj):
        plan = build_closing_plan(step, snapshot, settings)
        return _add_route_record(replace(plan, findings=(_report_paused(step.ref),)), obj, step)
    if step.policy.requires_all_inputs and shared_writes.lacks_input(step, context):
        # A ConfigMap that cannot be read is not one with default values.
        return build_closing_plan(step, snapshot, settings)
    if step.policy.translates_routes:
        plan = _plan_translated(obj, step, snapshot, settings, context=context, now=now)
    elif settings.beside_kserve:
        plan = _plan_beside_kserve(
            obj, step, snapshot, settings, kinds=kinds, context=context, now=now
        )
    else:
        plan = _plan(obj, step, snapshot, settings, kinds=kinds, context=context, now=now)
    if step.requeue_after:
        delay = waits.select_earliest(plan.requeue_after, step.requeue_after)
        plan = replace(plan, requeue_after=delay)
    plan = closing_writes.add_to_plan(plan, step, snapshot)
    if warnings := (
        *visibility.build_events(obj, snapshot, settings),
        *annotation_checks.build_events(obj),
    ):
        plan = replace(plan, events=(*plan.events, *warnings))
    return _add_route_record(
        shared_writes.add_to_plan(plan, obj, step, snapshot, context), obj, step
    )


def build_closing_plan(step: ReconcileResult, snapshot: Snapshot, settings: Settings) -> WritePlan:
    """Plan only the writes that close hosts, for an owner whose other writes must wait."""
    rewritten = step.closing - {patch.ref for patch in step.outcome.withdrawals}
    desired = {ref: obj for ref, obj in _list_desired(step, settings) if ref in rewritten}
    applies = tuple(_list_applies(step, desired, snapshot, has_external_weights=False))
    plan = WritePlan(
        stages=(applies,) if applies else (),
        deletes=safe_pruning.list_exposing_routes(step, snapshot) if step.closing else (),
        beside_kserve=settings.beside_kserve,
    )
    return closing_writes.add_to_plan(plan, step, snapshot)


def _find_paused(desired: Iterable[Ref], result: ReconcileResult, snapshot: Snapshot) -> list[Ref]:
    return [ref for ref in desired if is_paused(snapshot.get(ref)) and ref not in result.closing]


def _add_route_record(plan: WritePlan, obj: Raw, step: ReconcileResult) -> WritePlan:
    """Write changed xDS routes with the status, and so before their old backends are deleted."""
    record = route_record.build_update(obj, step.output.routes) if step.records_routes else None
    if record is None:
        return plan
    stored = route_status.decode(obj, beside_kserve=True) if plan.beside_kserve else obj
    status = (stored.get("status") or {}) if plan.status is None else plan.status
    return replace(plan, status=route_record.with_text(status, record), is_transient=False)


def _plan_translated(
    obj: Raw,
    result: ReconcileResult,
    snapshot: Snapshot,
    settings: Settings,
    *,
    context: ApplyContext,
    now: datetime,
) -> WritePlan:
    """Plan for a source that translates and probes its own routes, and needs no settle time."""
    desired = dict(_list_desired(result, settings))
    paused = frozenset(_find_paused(desired, result, snapshot))
    changes = _list_applies(result, desired, snapshot, has_external_weights=False)
    applies = [
        apply
        for apply in exact_writes.convert_applies(changes, result)
        if apply.ref not in paused and not apply.is_unsafe_create(context)
    ]
    status = status_writes.build_status(
        obj, result.status, (), context, now, is_pruning=False, restart_wait=False
    )
    # Without `answers_for`, a False condition can be routine, such as Active at zero replicas.
    warns = bool(result.outcome.ready_condition) and not result.errors
    return WritePlan(
        stages=_order_creates_first(applies, result),
        patches=result.patches,
        status=status,
        deletes=safe_pruning.list_stale_routes(result, snapshot, context),
        events=(
            *result.outcome.events,
            *event_selection.build_warning_events(obj, result, status if warns else None),
        ),
        findings=(*result.findings, *map(_report_paused, sorted(paused))),
        requeue_after=result.outcome.requeue_after,
        ready_condition=result.outcome.ready_condition,
        writes_routes=any(apply.method == "apply" for apply in applies),
        report_rejection=_select_rejection_report(obj, result.outcome),
    )


def _select_rejection_report(obj: Raw, outcome: Outcome) -> ReportRejection | None:
    if outcome.report_rejection or outcome.ready_condition or outcome.status is None:
        return outcome.report_rejection
    return partial(exact_writes.report_rejection, obj, outcome.status)


def _removes_public_routes(result: ReconcileResult) -> bool:
    return result.outcome.keep.remove_public or bool(result.exposing)


def _order_creates_first(
    applies: Sequence[Apply], result: ReconcileResult
) -> tuple[tuple[Apply, ...], ...]:
    """Group the applies into stages, with creates before updates, which may refer to them.

    While public routes are removed there is one stage, so that a rejected create cannot keep a
    route public.
    """
    updates = () if _removes_public_routes(result) else applies
    second = tuple(apply for apply in updates if apply.uid and apply.method == "apply")
    first = tuple(apply for apply in applies if apply not in second)
    return tuple(filter(None, (first, second)))


def _plan_beside_kserve(
    obj: Raw,
    step: ReconcileResult,
    snapshot: Snapshot,
    settings: Settings,
    *,
    kinds: tuple[Kind, ...],
    context: ApplyContext,
    now: datetime,
) -> WritePlan:
    decoded = route_status.decode(obj, beside_kserve=True)
    result = _plan(decoded, step, snapshot, settings, kinds=kinds, context=context, now=now)
    status = result.status
    if status is not None and route_status.encode(obj, status) == (obj.get("status") or {}):
        status = None
    warnings = (event for event in step.outcome.events if event.topic != "Ready")  # KServe's topic
    plan = replace(
        result,
        status=status,
        events=(*warnings, *event_selection.build_warning_events(decoded, step, status)),
        is_transient=result.is_transient and status is not None,
        beside_kserve=True,
    )
    return shared_status.defer_progress(plan, obj, step, snapshot, now)


def _plan(
    obj: Raw,
    result: ReconcileResult,
    snapshot: Snapshot,
    settings: Settings,
    *,
    kinds: tuple[Kind, ...],
    context: ApplyContext,
    now: datetime,
) -> WritePlan:
    """Plan for an owner whose deletions and status wait for its routes to reach the gateways."""
    desired = dict(_list_desired(result, settings))
    paused = _find_paused(desired, result, snapshot)
    findings = (*result.findings, *map(_report_paused, paused))
    if _is_up_to_date(obj, result):
        events = event_selection.select_events(obj, result, None)
        return WritePlan(
            events=events, findings=findings, ready_condition=result.outcome.ready_condition
        )

    # Find the objects to create or update.
    paused_refs = frozenset(paused)
    applies = [
        apply
        for apply in _list_applies(
            result, desired, snapshot, has_external_weights=control_annotations.is_external(obj)
        )
        if apply.ref not in paused_refs and not apply.is_unsafe_create(context)
    ]
    routed = result.has_more_stages or _has_route_writes(result, applies)

    # Select the stale routes to delete. Deleting one also restarts the wait for the gateways.
    reader = Reader(snapshot, settings, providers=result.providers)
    prune_set = PruneSet(result, reader, kinds)
    timer = propagation.RouteTimer(obj, result, snapshot, context, now)
    pruned_routes = prune_set.select_routes(
        paused_refs, context, timer.compute_delay(routed=routed)
    )
    delay = timer.compute_delay(routed=routed or bool(pruned_routes))

    # Hold back the updates and deletions of backends that may still receive requests.
    usage = Usage(obj, result, reader, kinds, context, is_propagating=delay > 0)
    allowed = list(_substitute_interim(applies, result, usage, reader))
    traffic_pending = routed or delay or paused or result.errors or result.outcome.keep.names
    if traffic_pending:
        allowed = list(scale_downs.defer(obj, allowed, settings))
    deletes, waiting = prune_set.partition(pruned_routes, paused_refs, context, usage)

    # Build the status, which reports only what the gateways already serve.
    is_due = not (routed or timer.is_within_settle_time())
    reported = status_writes.adjust_for_propagation(
        obj, result, settings, context, delay, routed=routed, is_report_due=is_due
    )
    if not settings.beside_kserve and "generation" in obj["metadata"]:
        pending = routed or bool(delay)
        reported = _add_progress(obj, reported, result, snapshot, are_routes_pending=pending)
    is_waiting = reported.is_waiting or waiting or allowed != applies
    is_pruning = bool(deletes) or prune_set.has_incomplete_input(context)
    status = status_writes.build_status(
        obj,
        reported.status,
        waiting,
        context,
        now,
        is_pruning=is_pruning,
        restart_wait=bool(pruned_routes),
    )
    is_starting = status_writes.is_starting(obj, status, result)
    is_transient = is_starting or status_writes.is_transient(obj, status, result)
    return WritePlan(
        stages=tuple(_order_stages(result, allowed)),
        patches=result.patches,
        status=status,
        deletes=deletes,
        events=event_selection.select_events(obj, result, status),
        findings=findings,
        waiting=waiting,
        requeue_after=delay if is_waiting and delay else None,
        ready_condition=result.outcome.ready_condition,
        delays_ready=reported.delays_ready,
        writes_routes=routed,
        is_transient=is_transient and not (deletes or waiting),
        is_starting=is_starting,
    )


def _add_progress(
    obj: Raw,
    reported: status_writes.PropagatedStatus,
    result: ReconcileResult,
    snapshot: Snapshot,
    *,
    are_routes_pending: bool,
) -> status_writes.PropagatedStatus:
    """Report an unfinished update in the status. The owner must then be reconciled again."""
    status = progress.report(
        obj, reported.status, result, snapshot, are_routes_pending=are_routes_pending
    )
    is_updating = bool(conditions.get_status(status or {}, progress.CONDITION))
    return status_writes.PropagatedStatus(
        status, delays_ready=reported.delays_ready, is_waiting=reported.is_waiting or is_updating
    )


def _substitute_interim(
    applies: Iterable[Apply], result: ReconcileResult, usage: Usage, reader: Reader
) -> Iterator[Apply]:
    """Replace each update that would fail requests now with the step on the way to it, if any."""
    interim = {child.ref: child.interim for child in result.outcome.children}
    for apply in applies:
        if apply.stored is None:
            yield apply
            continue
        step = interim.get(apply.ref)
        if step == apply.stored:
            continue
        body = usage.keep_tags(step or apply.body, apply.stored)
        if body is apply.body:
            yield apply
        elif whole := sync_and_prune.compute_update(apply.stored, body, reader):
            yield replace(apply, body=body, whole=whole)


def _is_up_to_date(obj: Raw, result: ReconcileResult) -> bool:
    """Return whether objects and status match and no deletion is pending."""
    stored = obj.get("status") or {}
    is_written = result.changes.is_empty and not (result.patches or result.has_more_stages)
    is_closing = propagation.is_closing_unreported(obj, result)
    same = is_written and result.status == stored and not is_closing
    is_updating = conditions.get_status(stored, progress.CONDITION)
    return same and not is_updating and conditions.get_status(stored, SETTLED) != "False"


def _report_paused(ref: Ref) -> Finding:
    return Finding.of(codes.RECONCILIATION_PAUSED, ref, object=str(ref))


def _list_desired(result: ReconcileResult, settings: Settings) -> Iterator[tuple[Ref, Raw]]:
    """Yield the managed desired objects: children in order, then routes."""
    for child in result.outcome.children:
        if child.part in settings.write:
            yield child.ref, child.body
    if "routes" in settings.write:
        yield from ((ref_of(obj), obj) for obj in result.output.objects)


def _list_applies(
    result: ReconcileResult,
    desired: Mapping[Ref, Raw],
    snapshot: Snapshot,
    *,
    has_external_weights: bool,
) -> Iterator[Apply]:
    """Yield an apply for each desired object that is missing or differs.

    Routes with external weights are pinned to their resourceVersion, so that the copied weights
    cannot overwrite newer ones.
    """
    pinned = set(map(ref_of, result.output.objects)) if has_external_weights else ()
    for obj in result.changes.created:
        ref = ref_of(obj)
        if ref in desired:
            yield Apply(ref, desired[ref])
    for obj in result.changes.changed:
        ref = ref_of(obj)
        if ref in desired:
            version = version_of(obj) if ref in pinned else ""
            yield Apply(ref, desired[ref], uid_of(obj), snapshot.get(ref), obj, version)


def _order_stages(result: ReconcileResult, applies: Iterable[Apply]) -> Iterator[tuple[Apply, ...]]:
    """Group applies into stages, with dependencies first and routes after new children.

    Few updates of an existing object block its dependents. An update is therefore usually one
    stage, with routes sent first because their latency is the most visible.
    """
    after = {child.ref: child.after for child in result.outcome.children}
    remaining = {apply.ref: apply for apply in applies}
    if _removes_public_routes(result):  # a rejected new child must not keep a route public
        after |= {ref: () for ref, apply in remaining.items() if apply.uid and ref not in after}
    while remaining:
        blocking = {
            ref for ref, apply in remaining.items() if ref in after and apply.blocks_dependents
        }
        # A child waits for its own dependencies, and a route for every child.
        ready = [ref for ref in remaining if not blocking.intersection(after.get(ref, blocking))]
        group = sorted(ready or remaining, key=after.__contains__)
        yield tuple(remaining.pop(ref) for ref in group)


def _has_route_writes(result: ReconcileResult, applies: Iterable[Apply]) -> bool:
    routes = {ref_of(obj) for obj in result.output.objects}
    return any(apply.ref in routes for apply in applies)
