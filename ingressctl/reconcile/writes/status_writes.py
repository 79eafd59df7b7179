"""Build the status to write, given which changes have reached the gateways."""

from collections.abc import Mapping
from datetime import datetime
from typing import Any, NamedTuple

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.formats.timestamps import format_timestamp
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.settings import Settings
from ingressctl.core.status import conditions, route_status
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes import propagation
from ingressctl.reconcile.writes.propagation import ApplyContext


class PropagatedStatus(NamedTuple):
    """A status without the changes that are not yet true at the gateways."""

    status: Mapping[str, Any] | None
    delays_ready: bool
    """The owner's first Ready is among the changes held back."""
    is_waiting: bool
    """Some change is held back, so the owner must be reconciled again."""


def adjust_for_propagation(
    obj: Raw,
    result: ReconcileResult,
    settings: Settings,
    context: ApplyContext,
    delay: float,
    *,
    routed: bool,
    is_report_due: bool = False,
    is_report_awaited: bool = False,
) -> PropagatedStatus:
    """Hold back status changes for routes that need `delay` more seconds to reach the gateways.

    `is_report_due` means that the gateway has had the settle time to report on the routes.
    `is_report_awaited` means that it has not reported on a new one, which is no failure yet.
    """
    status = result.status
    if status is None:
        return PropagatedStatus(None, delays_ready=False, is_waiting=False)
    delay_ready = propagation.should_delay_ready(
        obj, result, settings, context, delay, routed=routed
    )
    stay_ready = not is_report_due and propagation.should_stay_ready(obj, result, delay)
    host_pending = propagation.has_pending_host(obj, result, settings, delay)
    if delay_ready:
        status = propagation.mark_waiting(status, result, context)
        served = get_text(obj, "status", "annotations", route_status.SERVED_ANNOTATION)
        status = route_status.annotate(status, route_status.SERVED_ANNOTATION, served)
    elif stay_ready:
        status = propagation.keep_ready(status, result)
    elif is_report_awaited:
        status = propagation.mark_unreported(status, result)
    if host_pending:
        status = propagation.keep_old_urls(status, obj, result, settings)
    return PropagatedStatus(status, delay_ready, delay_ready or stay_ready or host_pending)


def build_status(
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
    status = conditions.stamp_transition_times(status, stored, format_timestamp(now))
    if not restart_wait:
        return status
    return conditions.set_transition_time(status, conditions.TRAFFIC_SETTLED, format_timestamp(now))


def is_transient(obj: Raw, status: Mapping[str, Any] | None, result: ReconcileResult) -> bool:
    """Return whether only the route condition and Ready change."""
    if status is None or not result.outcome.ready_condition:
        return False
    stored = obj.get("status") or {}
    route_conditions = (result.outcome.ready_condition, "Ready")
    return conditions.omit_conditions(status, route_conditions) == conditions.omit_conditions(
        stored, route_conditions
    )


def is_starting(obj: Raw, status: Mapping[str, Any] | None, result: ReconcileResult) -> bool:
    """Return whether an owner without a URL only reports progress, and now waits for its routes.

    A restart can lose such a status without effect. That is not true of the first status, which
    pins the deployment mode and the runtime, nor of a URL, which gives a host claim priority.
    """
    stored, kind = obj.get("status") or {}, result.outcome.ready_condition
    if status is None or not stored or "url" in stored or result.errors:
        return False
    pending = {
        item.get("type")
        for item in status.get("conditions") or ()
        if item.get("status") != "True" and item not in (stored.get("conditions") or ())
    }
    return (
        conditions.get_status(status, kind) in ("False", "Unknown")
        and pending <= {kind, "Ready"}
        and stored.get("observedGeneration") in (None, status.get("observedGeneration"))
        and _omit_progress(status) == _omit_progress(stored)
    )


def _omit_progress(status: Mapping[str, Any]) -> Mapping[str, Any]:
    components = get_mapping(status, "components")
    parts = {name: {**get_mapping(components, name), "url": ""} for name in components}
    return {**status, "conditions": (), "observedGeneration": 0, "components": parts}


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
            "and no longer referenced by any route or caller"
        )
        return conditions.set_informational(
            status, conditions.TRAFFIC_SETTLED, "False", reason="WaitingForGateway", message=text
        )
    if is_pruning or conditions.get_status(stored, conditions.TRAFFIC_SETTLED) != "False":
        return status
    return conditions.set_informational(
        status, conditions.TRAFFIC_SETTLED, "True", reason="Settled"
    )
