"""Turn a reconcile result into an ordered plan of API writes.

Backends are created before the routes that use them, and old backends are deleted last, once no
gateway routes to them. The controller executes the plan without further decisions. The plan is
empty if nothing differs.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import datetime
from functools import partial
from typing import Any

from ingressctl.api.refs import Kind, Raw, Ref, ref_of, uid_of, version_of
from ingressctl.api.switches import Switch
from ingressctl.core import conditions, control_annotations, route_status
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.drift import spec_comparison
from ingressctl.core.outcome import Event, Finding, Outcome, ReportRejection
from ingressctl.core.settings import Settings
from ingressctl.core.source import scaling
from ingressctl.core.values import replace
from ingressctl.core.world import World
from ingressctl.plan.apply import exact_writes, propagation, safe_pruning, shared_writes
from ingressctl.plan.apply.propagation import ApplyContext as ApplyContext  # noqa: PLC0414 - re-export
from ingressctl.plan.apply.safe_pruning import PruneSet
from ingressctl.plan.apply.write_plan import Apply as Apply  # noqa: PLC0414 - re-export
from ingressctl.plan.apply.write_plan import WritePlan as WritePlan  # noqa: PLC0414 - re-export
from ingressctl.plan.simulate.engine import ReconcileResult
from ingressctl.sources import registry

_REASON = re.compile(r"[A-Z][A-Za-z0-9]{0,127}")
"""The format of a valid Event reason. Some KServe condition reasons are sentences."""

SETTLED = conditions.TRAFFIC_SETTLED

HANDOVER_REQUEUE_SECONDS = 10.0
"""The requeue interval during a traffic handover, which may end by timeout alone."""


def build_plan(
    obj: Raw,
    step: ReconcileResult,
    world: World,
    settings: Settings,
    *,
    kinds: tuple[Kind, ...],
    context: ApplyContext,
    now: datetime,
) -> WritePlan:
    """Build the write plan for one object. `kinds` are the providers' routing kinds."""
    if is_paused(obj):
        return WritePlan(findings=(_report_paused(step.ref),), beside_kserve=settings.beside_kserve)
    if registry.is_serving(step.ref[:2], settings) and shared_writes.lacks_input(step, context):
        # A ConfigMap that cannot be read is not one with default values.
        patches = (one for one in step.outcome.withdrawals if not is_paused(world.get(one.ref)))
        return WritePlan(patches=tuple(patches))
    if step.outcome.objects is not None:
        plan = _plan_translated(obj, step, world, settings, context=context, now=now)
    elif settings.beside_kserve:
        plan = _plan_beside_kserve(
            obj, step, world, settings, kinds=kinds, context=context, now=now
        )
    else:
        plan = _plan(obj, step, world, settings, kinds=kinds, context=context, now=now)
    return shared_writes.add_to_plan(plan, obj, step, world, context)


def _plan_translated(
    obj: Raw,
    result: ReconcileResult,
    world: World,
    settings: Settings,
    *,
    context: ApplyContext,
    now: datetime,
) -> WritePlan:
    """Plan for a source that waits for no settle time: a KIngress or a kind of Knative Serving."""
    desired = dict(_list_desired(result, settings))
    paused = frozenset(ref for ref in desired if is_paused(world.get(ref)))
    changes = _list_applies(result, desired, world, has_external_weights=False)
    applies = [
        apply
        for apply in exact_writes.convert_applies(changes, result)
        if apply.ref not in paused and not apply.is_unsafe_create(context)
    ]
    status = _build_status(
        obj, result.status, (), context, now, is_pruning=False, restart_wait=False
    )
    # Without `answers_for`, a False condition can be routine, such as Active at zero replicas.
    warns = bool(result.outcome.answers_for) and not result.errors
    return WritePlan(
        stages=_order_creates_first(applies, result),
        patches=result.patches,
        status=status,
        deletes=safe_pruning.list_stale_routes(result, world, context, settings.cluster_domain),
        events=(
            *result.outcome.events,
            *_build_warning_events(obj, result, status if warns else None),
        ),
        findings=(*result.findings, *map(_report_paused, sorted(paused))),
        again=result.outcome.again,
        answers_for=result.outcome.answers_for,
        routed=any(apply.method == "apply" for apply in applies),
        report_rejection=_select_rejection_report(obj, result.outcome),
    )


def _select_rejection_report(obj: Raw, outcome: Outcome) -> ReportRejection | None:
    if outcome.report_rejection or outcome.answers_for or outcome.status is None:
        return outcome.report_rejection
    return partial(exact_writes.report_rejection, obj, outcome.status)


def _order_creates_first(
    applies: Sequence[Apply], result: ReconcileResult
) -> tuple[tuple[Apply, ...], ...]:
    """An update may refer to a new object, but a rejected create must not keep a route public."""
    is_private = result.outcome.keep.hidden
    second = tuple(one for one in applies if one.uid and one.method == "apply" and not is_private)
    first = tuple(one for one in applies if one not in second)
    return tuple(filter(None, (first, second)))


def _plan_beside_kserve(
    obj: Raw,
    step: ReconcileResult,
    world: World,
    settings: Settings,
    *,
    kinds: tuple[Kind, ...],
    context: ApplyContext,
    now: datetime,
) -> WritePlan:
    decoded = route_status.decode(obj, beside_kserve=True)
    result = _plan(decoded, step, world, settings, kinds=kinds, context=context, now=now)
    status = result.status
    if status is not None and route_status.encode(obj, status) == (obj.get("status") or {}):
        status = None
    warnings = (event for event in step.outcome.events if event.topic != "Ready")  # KServe's topic
    return replace(
        result,
        status=status,
        events=(*warnings, *_build_warning_events(decoded, step, status)),
        passing=result.passing and status is not None,
        beside_kserve=True,
    )


def _plan(
    obj: Raw,
    result: ReconcileResult,
    world: World,
    settings: Settings,
    *,
    kinds: tuple[Kind, ...],
    context: ApplyContext,
    now: datetime,
) -> WritePlan:
    desired = dict(_list_desired(result, settings))
    paused = [ref for ref in desired if is_paused(world.get(ref))]
    findings = (*result.findings, *map(_report_paused, paused))
    if _is_up_to_date(obj, result):
        events = (
            *_select_source_events(obj, result, None),
            *_build_warning_events(obj, result, None),
        )
        return WritePlan(events=events, findings=findings, answers_for=result.outcome.answers_for)
    paused_refs = frozenset(paused)
    applies = [
        apply
        for apply in _list_applies(
            result, desired, world, has_external_weights=control_annotations.is_external(obj)
        )
        if apply.ref not in paused_refs and not apply.is_unsafe_create(context)
    ]
    routed = _has_route_writes(result, applies)
    prune_set = PruneSet(obj, result, world, settings, kinds)
    get_delay = partial(propagation.compute_delay, obj, result, world, context, now)
    pruned_routes = prune_set.select_routes(paused_refs, context, get_delay(routed=routed))
    delay = get_delay(routed=routed or bool(pruned_routes))
    traffic_pending = routed or delay or paused or result.errors or result.outcome.keep.names
    allowed = list(_defer_scale_downs(obj, applies, settings)) if traffic_pending else applies
    deletes, waiting = prune_set.partition(pruned_routes, paused_refs, context, delay)
    delay_ready = propagation.should_delay_ready(
        obj, result, settings, context, delay, routed=routed
    )
    stay_ready = propagation.should_stay_ready(obj, result, delay)
    host_pending = propagation.has_pending_host(obj, result, settings, delay)
    reported = _adjust_for_propagation(
        obj,
        result,
        context,
        delay_ready=delay_ready,
        stay_ready=stay_ready,
        host_pending=host_pending,
    )
    is_pruning = bool(deletes) or prune_set.has_incomplete_input(context)
    status = _build_status(
        obj,
        reported,
        waiting,
        context,
        now,
        is_pruning=is_pruning,
        restart_wait=bool(pruned_routes),
    )
    return WritePlan(
        stages=tuple(_order_stages(result, allowed)),
        status=status,
        deletes=deletes,
        events=(
            *_select_source_events(obj, result, status),
            *_build_warning_events(obj, result, status),
        ),
        findings=findings,
        waiting=waiting,
        again=_compute_requeue_delay(
            result,
            delay
            if delay_ready or stay_ready or host_pending or waiting or allowed != applies
            else 0.0,
        ),
        answers_for=result.outcome.answers_for,
        held=delay_ready,
        routed=routed,
        passing=not (deletes or waiting) and _is_transient(obj, status, result),
    )


def _compute_requeue_delay(result: ReconcileResult, seconds: float) -> float | None:
    """Requeue only for time-based waits. Watch events cover everything that was read."""
    return seconds or (HANDOVER_REQUEUE_SECONDS if result.outcome.serving else None)


def _is_up_to_date(obj: Raw, result: ReconcileResult) -> bool:
    """Return whether objects and status match and no deletion is pending."""
    stored = obj.get("status") or {}
    same = result.settlement.is_empty and result.status == stored
    return same and conditions.get_status(stored, SETTLED) != "False"


def _report_paused(ref: Ref) -> Finding:
    return Finding.of("IC7101", ref, object=str(ref))


def _list_desired(result: ReconcileResult, settings: Settings) -> Iterator[tuple[Ref, Raw]]:
    """Yield the managed desired objects: children in order, then routes."""
    for child in result.outcome.children:
        if child.part in settings.write:
            yield child.ref, child.body
    if "routes" in settings.write:
        yield from ((ref_of(obj), obj) for obj in result.emission.objects)


def _list_applies(
    result: ReconcileResult, desired: Mapping[Ref, Raw], world: World, *, has_external_weights: bool
) -> Iterator[Apply]:
    """Yield an apply for each desired object that is missing or differs.

    Routes with external weights are pinned to their resourceVersion, so that the copied weights
    cannot overwrite newer ones.
    """
    pinned = set(map(ref_of, result.emission.objects)) if has_external_weights else ()
    for obj in result.settlement.created:
        ref = ref_of(obj)
        if ref in desired:
            yield Apply(ref, desired[ref])
    for obj in result.settlement.changed:
        ref = ref_of(obj)
        if ref in desired:
            version = version_of(obj) if ref in pinned else ""
            yield Apply(ref, desired[ref], uid_of(obj), world.get(ref), obj, version)


def _defer_scale_downs(obj: Raw, applies: Iterable[Apply], settings: Settings) -> Iterator[Apply]:
    """Hold back scale-downs while gateways may still use the old weights."""
    for apply in applies:
        stored = apply.stored or {}
        should_wait = is_scale_down(apply.body, stored) and obj["spec"].get("canary")
        if not (should_wait and settings.compat.differs(Switch.GRADUAL_STABLE_SCALE_DOWN)):
            yield apply
        elif body := keep_replicas(apply.body, stored):
            yield replace(apply, body=body, whole=keep_replicas(apply.whole or body, stored))


def _order_stages(result: ReconcileResult, applies: Iterable[Apply]) -> Iterator[tuple[Apply, ...]]:
    """Group applies into stages, with dependencies first and routes after new children.

    Nothing waits for an existing object, except for a Service whose ports change. An update is
    therefore usually one stage, with routes sent first because their latency is the most visible.
    """
    after = {child.ref: child.after for child in result.outcome.children}
    remaining = {apply.ref: apply for apply in applies}
    if result.outcome.keep.hidden:  # a rejected new child must not keep a route public
        after |= {ref: () for ref, apply in remaining.items() if apply.uid and ref not in after}
    while remaining:
        new = {
            ref
            for ref, apply in remaining.items()
            if ref in after and (not apply.uid or apply.changes_ports)
        }
        ready = [ref for ref in remaining if not new.intersection(after.get(ref, new))]
        group = sorted(ready or remaining, key=after.__contains__)
        yield tuple(remaining.pop(ref) for ref in group)


def _has_route_writes(result: ReconcileResult, applies: Iterable[Apply]) -> bool:
    routes = {ref_of(obj) for obj in result.emission.objects}
    return any(apply.ref in routes for apply in applies)


def _adjust_for_propagation(
    obj: Raw,
    result: ReconcileResult,
    context: ApplyContext,
    *,
    delay_ready: bool,
    stay_ready: bool,
    host_pending: bool,
) -> Mapping[str, Any] | None:
    """Hold back the status changes that are not yet true at the gateways."""
    status = result.status
    if status is None:
        return None
    if delay_ready:
        status = propagation.mark_waiting(status, result, context)
    elif stay_ready:
        status = propagation.keep_ready(status, result)
    return propagation.keep_old_urls(status, obj, result) if host_pending else status


def _build_status(
    obj: Raw,
    status: Mapping[str, Any] | None,
    waiting: tuple[Ref, ...],
    context: ApplyContext,
    now: datetime,
    *,
    is_pruning: bool,
    restart_wait: bool,
) -> Mapping[str, Any] | None:
    """Return the status to write, or None if it is unchanged.

    `restart_wait` resets the wait for deferred deletions because a route is being deleted now.
    """
    if status is None:
        return None
    stored = obj.get("status") or {}
    status = _set_settled_condition(status, stored, waiting, context, is_pruning=is_pruning)
    status = conditions.restore_transition_times(status, stored)
    restart_wait = restart_wait and bool(waiting)
    if status == stored and not restart_wait:
        return None
    status = conditions.stamp_transition_times(status, stored, _format_rfc3339(now))
    return (
        conditions.set_transition_time(status, SETTLED, _format_rfc3339(now))
        if restart_wait
        else status
    )


def _is_transient(obj: Raw, status: Mapping[str, Any] | None, result: ReconcileResult) -> bool:
    """Return whether only the route condition and Ready change."""
    if status is None or not result.outcome.answers_for:
        return False
    stored = obj.get("status") or {}
    route_conditions = (result.outcome.answers_for, "Ready")
    return conditions.omit_conditions(status, route_conditions) == conditions.omit_conditions(
        stored, route_conditions
    )


def _set_settled_condition(
    status: Mapping[str, Any],
    stored: Mapping[str, Any],
    waiting: tuple[Ref, ...],
    context: ApplyContext,
    *,
    is_pruning: bool,
) -> Mapping[str, Any]:
    """Set the condition that reports deferred deletions, if there are or were any.

    It stays False until the deletions are done. Otherwise, a restart between the status write and
    the deletion would start the wait again.
    """
    if waiting:
        names = ", ".join(map(str, waiting))
        text = (
            f"{names} will be deleted once replaced (settle time {context.settle:g} s) "
            "and no longer referenced by any route"
        )
        return conditions.set_informational(
            status, SETTLED, "False", reason="WaitingForGateway", message=text
        )
    if is_pruning or conditions.get_status(stored, SETTLED) != "False":
        return status
    return conditions.set_informational(status, SETTLED, "True", reason="Settled")


def _select_source_events(
    obj: Raw, result: ReconcileResult, status: Mapping[str, Any] | None
) -> tuple[Event, ...]:
    """Return the source's Events, withholding Normal ones until Ready is as it reported."""
    if not result.outcome.events:
        return ()
    desired_ready = conditions.get_status(result.outcome.status or {}, "Ready")
    reported = obj.get("status") or {} if status is None else status
    if result.outcome.status is None or conditions.get_status(reported, "Ready") == desired_ready:
        return result.outcome.events
    return tuple(event for event in result.outcome.events if event.type == "Warning")


def _build_warning_events(
    obj: Raw, result: ReconcileResult, status: Mapping[str, Any] | None
) -> Iterator[Event]:
    """Yield a Warning for each reconcile error and each condition that turned False."""
    for error in result.errors:
        yield Event("Warning", "ReconcileFailed", str(error.message))
    if status is None:
        return
    stored = {item.get("type"): item for item in (obj.get("status") or {}).get("conditions") or ()}
    for item in status.get("conditions") or ():
        old = stored.get(item.get("type")) or {}
        same = all(old.get(key) == item.get(key) for key in ("status", "reason"))
        if item.get("type") == "Ready" or item.get("status") != "False" or same:
            continue
        reason = str(item.get("reason") or "")
        is_routine = item.get("severity") or registry.is_transient(result.ref[:2], reason)
        if _REASON.fullmatch(reason) and not is_routine:
            yield Event("Warning", reason, str(item.get("message") or ""))


def _format_rfc3339(when: datetime) -> str:
    return when.strftime("%Y-%m-%dT%H:%M:%SZ")


def is_scale_down(desired: Raw, stored: Raw) -> bool:
    """Return whether an update lowers a Deployment's or autoscaler's minimum replicas."""
    new, old = scaling.get_min_replicas(desired), scaling.get_min_replicas(stored)
    return new is not None and old is not None and new < old


def keep_replicas(desired: Raw, stored: Raw) -> Raw | None:
    """Return the update with the current replicas, or None if the template is unchanged."""
    if spec_comparison.is_same_template(desired["spec"], stored["spec"]):
        return None
    return {**desired, "spec": {**desired["spec"], "replicas": stored["spec"]["replicas"]}}
