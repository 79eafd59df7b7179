"""Turn the result of one reconcile into an ordered plan of API writes.

A reconciler describes the final state. Writing that state at once would fail requests, because a
gateway needs seconds to load a route and keeps using the old one meanwhile. This module selects the
writes that are safe now. The controller executes the `WritePlan` without further decisions, and
reconciles again after `requeue_after`. Nothing is kept between two plans: a write that was held
back is found again as a difference. The plan is empty if nothing differs.

The *owner* is the reconciled object, such as an InferenceService. Its *routes* are the objects for
a gateway, and its *children* the others, such as Deployments and Services. A *stage* is a group of
writes that do not depend on each other. The *delay* is the time for which a gateway may still serve
older routes (`propagation`). If an edit replaces a predictor's Service, for example, the plans are:

    1. Create the new Service, and in the next stage update the route. This starts the delay.
    2. During the delay, keep the old Service and the replicas behind it. The status reports only
       what the gateway serves, and TrafficSettled is False.
    3. After the delay, delete the old Service, unless a caller still uses it (`usage`).

*Closing writes* take a host from the public gateways, because its owner became private or must
now demand credentials. They are the exception to all of the above: they wait for nothing and depend
on no other write, since the host is exposed until they succeed. They are updates or deletions of
routes, and *withdrawals*, which are patches of a KIngress or of a tag's Kubernetes Service. If an
update is rejected, its `Fallback` tries a smaller patch and then deletes the route.

`build_plan` takes the first of these cases that applies:

    another controller handles the owner     only shared objects and finalizers (`shared_writes`)
    the owner is paused                      only the closing writes, and the record of xDS routes
    the controller runs only rollouts        `_plan_rollout`, without a delay
    a ConfigMap that it needs is unreadable  only the closing writes
    the source translates its own routes     `_plan_translated`, without a delay
    any other owner                          `_plan_with_delay`, as in the example
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import datetime
from functools import partial
from typing import NamedTuple

from ingressctl.api.records import replace
from ingressctl.api.refs import Kind, Raw, Ref, ref_of, uid_of, version_of
from ingressctl.core import control_annotations, waits
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.results.outcome import Finding, Outcome, ReportRejection
from ingressctl.core.routing import alias_service
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.source.write_policy import Translator
from ingressctl.core.status import conditions, route_record, route_status
from ingressctl.finding_codes import codes
from ingressctl.reconcile.admission import annotation_checks, visibility
from ingressctl.reconcile.diff import sync_and_prune
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes import (
    additional_routes,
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
from ingressctl.reconcile.writes.safe_pruning import Delete, PruneSet
from ingressctl.reconcile.writes.usage import Usage
from ingressctl.reconcile.writes.write_plan import Apply as Apply  # noqa: PLC0414 - re-export
from ingressctl.reconcile.writes.write_plan import Fallback
from ingressctl.reconcile.writes.write_plan import WritePlan as WritePlan  # noqa: PLC0414 - re-export

SETTLED = conditions.TRAFFIC_SETTLED


class _ObjectWrites(NamedTuple):
    """The writes to an owner's routes and children that are safe now, and what has to wait."""

    applies: list[Apply]
    deletes: tuple[Delete, ...]
    deferred_deletes: tuple[Ref, ...]
    defers_updates: bool
    writes_routes: bool
    """Whether a route is created or updated now, or its update needs further writes."""
    deletes_routes: bool
    is_pruning: bool
    """Whether stale objects are deleted now, or may exist among those that cannot be listed."""
    delay: float
    """The seconds until the gateways serve the routes, or 0 if they do."""
    ready_delay: float
    """The part of `delay` that holds back Ready, which additional providers usually do not."""
    is_report_due: bool
    """Whether the gateways have had the settle time to report on the routes."""
    report_wait: float
    """The seconds until a route without a report counts as a failure, or 0 if none is awaited."""


def build_plan(
    obj: Raw,
    result: ReconcileResult,
    snapshot: Snapshot,
    settings: Settings,
    *,
    kinds: tuple[Kind, ...],
    context: ApplyContext,
    now: datetime,
) -> WritePlan:
    """Build the write plan for one owner. `kinds` are the kinds of the providers' routes."""
    if result.policy.is_foreign:
        plan = WritePlan(
            findings=result.findings, events=tuple(annotation_checks.build_events(obj))
        )
        return shared_writes.add_to_plan(plan, obj, result, snapshot, context)
    if is_paused(obj):
        plan = build_closing_plan(result, snapshot, settings)
        # The route of an alias closes only after a wait.
        plan = replace(
            plan, findings=(_report_paused(result.ref),), requeue_after=result.requeue_after
        )
        return _add_route_record(plan, obj, result)
    if settings.has_only_rollouts:
        return _plan_rollout(obj, result, snapshot, settings, context)
    if result.policy.requires_all_inputs and shared_writes.lacks_input(result, context):
        # A ConfigMap that cannot be read is not one with default values.
        return build_closing_plan(result, snapshot, settings)
    if result.policy.translator is Translator.SOURCE:
        plan = _plan_translated(obj, result, snapshot, settings, context=context, now=now)
    elif settings.controller.shares_status:
        decoded = route_status.decode(obj, is_shared=True)
        plan = _plan_with_delay(
            decoded, result, snapshot, settings, kinds=kinds, context=context, now=now
        )
        plan = _share_status(plan, obj, decoded, result)
        plan = shared_status.defer_progress(plan, obj, result, snapshot, now)
    else:
        plan = _plan_with_delay(
            obj, result, snapshot, settings, kinds=kinds, context=context, now=now
        )
    if result.requeue_after:
        delay = waits.select_earliest(plan.requeue_after, result.requeue_after)
        plan = replace(plan, requeue_after=delay)
    plan = _add_closing_writes(plan, result, snapshot)
    if warnings := (
        *visibility.build_events(obj, snapshot, settings),
        *annotation_checks.build_events(obj),
    ):
        plan = replace(plan, events=(*plan.events, *warnings))
    return _add_route_record(
        shared_writes.add_to_plan(plan, obj, result, snapshot, context), obj, result
    )


def build_closing_plan(
    result: ReconcileResult, snapshot: Snapshot, settings: Settings
) -> WritePlan:
    """Plan only the writes that close hosts, for an owner whose other writes must wait."""
    rewritten = result.closing - {patch.ref for patch in result.outcome.withdrawals}
    desired = {ref: obj for ref, obj in _list_desired(result, settings) if ref in rewritten}
    applies = tuple(_list_applies(result, desired, snapshot, has_external_weights=False))
    plan = WritePlan(
        stages=(applies,) if applies else (),
        deletes=safe_pruning.list_exposing_routes(result, snapshot) if result.closing else (),
        shares_status=settings.controller.shares_status,
    )
    return _add_closing_writes(plan, result, snapshot)


def _add_closing_writes(plan: WritePlan, result: ReconcileResult, snapshot: Snapshot) -> WritePlan:
    """Add the withdrawals, and a fallback for each route that is closed by an update.

    These writes close hosts, so they must depend on no other write.
    """
    withdrawals = result.outcome.withdrawals
    if not (withdrawals or result.closing):
        return plan
    patched = {patch.ref for patch in plan.patches}
    patches = (*(patch for patch in withdrawals if patch.ref not in patched), *plan.patches)
    updated = {patch.ref for patch in patches}
    updated.update(apply.ref for stage in plan.stages for apply in stage)
    fallbacks = tuple(
        Fallback(patch, Delete(ref, uid_of(snapshot.get(ref) or {})))
        for ref, patch in result.served.exposing.items()
        if ref in updated and ref in result.closing
    )
    return replace(plan, patches=patches, fallbacks=fallbacks, revokes_access=True)


def _find_paused(desired: Iterable[Ref], result: ReconcileResult, snapshot: Snapshot) -> list[Ref]:
    return [ref for ref in desired if is_paused(snapshot.get(ref)) and ref not in result.closing]


def _add_route_record(plan: WritePlan, obj: Raw, result: ReconcileResult) -> WritePlan:
    """Add the record of the owner's xDS routes to the status, if they have changed.

    Such routes are no API objects, so a restarted controller knows them only from this record. The
    status is written before the deletions, so the record never names a deleted backend.
    """
    record = route_record.build_update(obj, result.output.routes) if result.records_routes else None
    if record is None:
        return plan
    status = plan.status
    if status is None:
        routes = result.output.routes
        if result.outcome.defers_record and route_record.differs_only_in_rules(obj, routes):
            return plan
        stored = route_status.decode(obj, is_shared=True) if plan.shares_status else obj
        status = stored.get("status") or {}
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
    # Without `ready_condition`, a False condition can be routine, such as Active at zero replicas.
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


def _plan_rollout(
    obj: Raw, result: ReconcileResult, snapshot: Snapshot, settings: Settings, context: ApplyContext
) -> WritePlan:
    """Plan for a controller whose only routes are aliases, which order their own changes."""
    desired, status = dict(_list_desired(result, settings)), result.status
    paused = _find_paused(desired, result, snapshot)
    changes = _list_applies(
        result, desired, snapshot, has_external_weights=control_annotations.is_external(obj)
    )
    applies = (
        apply
        for apply in changes
        if apply.ref not in paused and not apply.is_unsafe_create(context)
    )
    is_stored = status is None or route_status.encode(obj, status) == (obj.get("status") or {})
    return WritePlan(
        stages=tuple(_order_stages(result, applies)),
        patches=result.patches,
        status=None if is_stored else status,
        deletes=safe_pruning.list_stale_routes(result, snapshot, context),
        events=result.outcome.events,
        findings=(*result.findings, *map(_report_paused, paused)),
        requeue_after=result.requeue_after,
        shares_status=True,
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
    if _removes_public_routes(result):
        return (tuple(applies),) if applies else ()
    updates = tuple(apply for apply in applies if apply.uid and apply.method == "apply")
    others = tuple(apply for apply in applies if apply not in updates)
    return tuple(stage for stage in (others, updates) if stage)


def _share_status(plan: WritePlan, obj: Raw, decoded: Raw, result: ReconcileResult) -> WritePlan:
    """Adapt a plan to a status that KServe writes too, where ingressctl owns only annotations.

    `decoded` is the object with those annotations turned back into status fields.
    """
    status = plan.status
    if status is not None and route_status.encode(obj, status) == (obj.get("status") or {}):
        status = None
    warnings = (
        event for event in result.outcome.events if event.topic != "Ready"
    )  # KServe's topic
    return replace(
        plan,
        status=status,
        events=(*warnings, *event_selection.build_warning_events(decoded, result, status)),
        is_transient=plan.is_transient and status is not None,
        shares_status=True,
    )


def _plan_with_delay(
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

    # Select the writes first, because the status reports those that have to wait.
    reader = Reader(snapshot, settings, providers=result.providers)
    writes = _select_object_writes(
        obj, result, desired, frozenset(paused), reader, kinds=kinds, context=context, now=now
    )
    reported = _limit_status_to_served(obj, result, writes, reader, context)
    status = status_writes.build_status(
        obj,
        reported.status,
        writes.deferred_deletes,
        context,
        now,
        is_pruning=writes.is_pruning,
        restart_wait=writes.deletes_routes,
    )

    # Whatever was held back needs another reconcile once the gateways have the routes.
    is_waiting = reported.is_waiting or writes.deferred_deletes or writes.defers_updates
    requeue_after = writes.delay if is_waiting else None

    is_starting = status_writes.is_starting(obj, status, result)
    reports_only_progress = is_starting or status_writes.is_transient(obj, status, result)
    has_stale_objects = bool(writes.deletes or writes.deferred_deletes)
    return WritePlan(
        stages=tuple(_order_stages(result, writes.applies)),
        patches=result.patches,
        status=status,
        deletes=writes.deletes,
        events=event_selection.select_events(obj, result, status),
        findings=findings,
        waiting=writes.deferred_deletes,
        requeue_after=requeue_after or None,
        report_wait=writes.report_wait,
        ready_condition=result.outcome.ready_condition,
        delays_ready=reported.delays_ready,
        writes_routes=writes.writes_routes,
        is_transient=reports_only_progress and not has_stale_objects,
        is_starting=is_starting,
        additional_kinds=result.additional_kinds,
    )


def _select_object_writes(
    obj: Raw,
    result: ReconcileResult,
    desired: Mapping[Ref, Raw],
    paused: frozenset[Ref],
    reader: Reader,
    *,
    kinds: tuple[Kind, ...],
    context: ApplyContext,
    now: datetime,
) -> _ObjectWrites:
    """Select the creates, updates and deletions that fail no request if they are sent now."""
    # Find the objects to create or update.
    changes = _list_applies(
        result, desired, reader.snapshot, has_external_weights=control_annotations.is_external(obj)
    )
    needed = [
        apply
        for apply in changes
        if apply.ref not in paused and not apply.is_unsafe_create(context)
    ]
    writes_routes = result.has_more_stages or _has_route_writes(result, needed)

    # Select the stale routes to delete. Deleting one also restarts the wait for the gateways.
    prune_set = PruneSet(result, reader, kinds)
    timer = propagation.RouteTimer(obj, result, reader.snapshot, context, now)
    delay = timer.compute_delay(routed=writes_routes)
    stale_routes = prune_set.select_routes(paused, context, delay)
    if stale_routes:
        delay = timer.compute_delay(routed=True)

    # Hold back the updates and deletions of backends that may still receive requests.
    usage = Usage(obj, result, reader, kinds, context, is_propagating=delay > 0)
    applies = list(_substitute_interim(needed, result, usage, reader))
    is_traffic_moving = writes_routes or delay > 0
    may_keep_old_routes = (
        paused or result.errors or result.outcome.keep.names or result.outcome.keep.refs
    )
    if is_traffic_moving or may_keep_old_routes:
        applies = list(scale_downs.defer(obj, applies, reader.settings))
    deletes, deferred_deletes = prune_set.partition(stale_routes, paused, context, usage)

    # Ready also promises that no gateway admits anonymous requests to a protected owner.
    ready_delay = delay
    if (ignored := result.additional_kinds) and not result.served.is_protected:
        own = (apply for apply in needed if apply.ref.group_kind not in ignored)
        primary = propagation.RouteTimer(obj, result, reader.snapshot, context, now, ignored)
        is_routed = result.has_more_stages or _has_route_writes(result, own)
        ready_delay = primary.compute_delay(routed=is_routed or bool(stale_routes))

    is_unreported = propagation.is_unreported(result, reader.settings)
    return _ObjectWrites(
        applies=applies,
        deletes=deletes,
        deferred_deletes=deferred_deletes,
        defers_updates=applies != needed,
        writes_routes=writes_routes,
        deletes_routes=bool(stale_routes),
        is_pruning=bool(deletes) or prune_set.has_incomplete_input(context),
        delay=delay,
        ready_delay=ready_delay,
        is_report_due=not writes_routes and not timer.is_within_settle_time(),
        report_wait=timer.compute_report_wait(routed=writes_routes) if is_unreported else 0.0,
    )


def _limit_status_to_served(
    obj: Raw, result: ReconcileResult, writes: _ObjectWrites, reader: Reader, context: ApplyContext
) -> status_writes.PropagatedStatus:
    """Return a status that reports only what the gateways serve, and any unfinished update."""
    reported = status_writes.adjust_for_propagation(
        obj,
        result,
        reader.settings,
        context,
        writes.ready_delay,
        routed=writes.writes_routes,
        is_report_due=writes.is_report_due,
        is_report_awaited=writes.report_wait > 0,
    )
    if result.additional and reported.status is not None and writes.delay > 0:
        adjusted = additional_routes.adjust_while_propagating(
            obj, reported.status, result, is_report_due=writes.is_report_due
        )
        reported = reported._replace(status=adjusted, is_waiting=True)
    # Progress is tracked by observedGeneration, which KServe copies from a workload.
    if reader.settings.controller.shares_status or "generation" not in obj["metadata"]:
        return reported
    are_routes_pending = writes.writes_routes or writes.delay > 0
    status = progress.report(
        obj, reported.status, result, reader.snapshot, are_routes_pending=are_routes_pending
    )
    is_updating = bool(conditions.get_status(status or {}, progress.CONDITION))
    return reported._replace(status=status, is_waiting=reported.is_waiting or is_updating)


def _substitute_interim(
    applies: Iterable[Apply], result: ReconcileResult, usage: Usage, reader: Reader
) -> Iterator[Apply]:
    """Replace each update that would fail requests now with its interim version, if it has one."""
    interim = {child.ref: child.interim for child in result.outcome.children}
    for apply in applies:
        if apply.stored is None:
            yield apply
            continue
        version = interim.get(apply.ref)
        if version == apply.stored:
            continue
        body = usage.keep_tags(version or apply.body, apply.stored)
        if body is apply.body:
            yield apply
        elif whole := sync_and_prune.compute_update(apply.stored, body, reader):
            yield replace(apply, body=body, whole=whole)


def _is_up_to_date(obj: Raw, result: ReconcileResult) -> bool:
    """Return whether objects and status match and no deletion is pending."""
    stored = obj.get("status") or {}
    if not result.changes.is_empty or result.patches or result.has_more_stages:
        return False
    if result.status != stored or propagation.is_closing_unreported(obj, result):
        return False
    has_deferred_deletes = conditions.get_status(stored, SETTLED) == "False"
    return progress.is_final(stored) and not has_deferred_deletes


def _report_paused(ref: Ref) -> Finding:
    return Finding.of(codes.RECONCILIATION_PAUSED, ref, object=str(ref))


def _list_desired(result: ReconcileResult, settings: Settings) -> Iterator[tuple[Ref, Raw]]:
    """Yield the managed desired objects: children in order, then routes."""
    for child in result.outcome.children:
        if child.part in settings.written_parts:
            yield child.ref, child.body
    if "routes" in settings.written_parts:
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
    routes = set(map(ref_of, result.output.objects))
    # No caller moves to an alias that does not exist, so a quota that refuses it does no harm.
    aliases = {
        route.ref.name for route in result.outcome.routes if alias_service.is_dedicated(route)
    }
    aliases.update(child.ref.name for child in result.outcome.children if child.part == "routes")
    for obj in result.changes.created:
        ref = ref_of(obj)
        if ref in desired:
            yield Apply(ref, desired[ref], is_optional=ref.name in aliases, is_route=ref in routes)
    for obj in result.changes.changed:
        ref = ref_of(obj)
        if ref in desired:
            is_route, stored = ref in routes, snapshot.get(ref)
            version = version_of(obj) if is_route and has_external_weights else ""
            yield Apply(ref, desired[ref], uid_of(obj), stored, obj, version, is_route=is_route)


def _order_stages(result: ReconcileResult, applies: Iterable[Apply]) -> Iterator[tuple[Apply, ...]]:
    """Group applies into stages, with dependencies first and routes after new children.

    Few updates of an existing object block its dependents. An update is therefore usually one
    stage, with routes sent first because their latency is the most visible.
    """
    dependencies = {child.ref: child.after for child in result.outcome.children}
    remaining = {apply.ref: apply for apply in applies}
    if _removes_public_routes(result):
        # A rejected new child must not keep a route public, so an existing route is ordered like
        # a child without dependencies.
        for ref, apply in remaining.items():
            if apply.uid:
                dependencies.setdefault(ref, ())
    while remaining:
        routes = [ref for ref in remaining if ref not in dependencies]
        children = [ref for ref in remaining if ref in dependencies]
        blocking = {ref for ref in children if remaining[ref].blocks_dependents}
        unblocked = [ref for ref in children if blocking.isdisjoint(dependencies[ref])]
        if not blocking or not unblocked:
            # Nothing has to wait, or the children wait for each other in a cycle.
            yield tuple(remaining[ref] for ref in (*routes, *children))
            return
        # A child waits for its own dependencies, and a route for every blocking child.
        yield tuple(remaining.pop(ref) for ref in unblocked)


def _has_route_writes(result: ReconcileResult, applies: Iterable[Apply]) -> bool:
    routes = set(map(ref_of, alias_service.list_routing(result.output.objects)))
    return any(apply.ref in routes and not apply.is_optional for apply in applies)
