"""Select the Events to record with a write plan."""

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ingressctl.api.refs import Raw
from ingressctl.core.results.outcome import Event
from ingressctl.core.status import conditions
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.sources import registry

_REASON = re.compile(r"[A-Z][A-Za-z0-9]{0,127}")
"""The format of a valid Event reason. Some KServe condition reasons are sentences."""


def select_events(
    obj: Raw, result: ReconcileResult, status: Mapping[str, Any] | None
) -> tuple[Event, ...]:
    """Return the source's Events and the Warnings. `status` is None if it is unchanged."""
    return (*_select_source_events(obj, result, status), *build_warning_events(obj, result, status))


def _select_source_events(
    obj: Raw, result: ReconcileResult, status: Mapping[str, Any] | None
) -> tuple[Event, ...]:
    """Return the source's Events, withholding routine ones until Ready is as it reported."""
    if not result.outcome.events:
        return ()
    desired_ready = conditions.get_status(result.outcome.status or {}, "Ready")
    reported = obj.get("status") or {} if status is None else status
    if result.outcome.status is None or conditions.get_status(reported, "Ready") == desired_ready:
        return result.outcome.events
    warnings = (event for event in result.outcome.events if event.type == "Warning")
    has_failed = conditions.get_status(reported, "Ready") == "False"
    return tuple(event for event in warnings if has_failed or event.topic != "Ready")


def build_warning_events(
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
        is_routine = item.get("severity") or registry.is_transient(result.ref.group_kind, reason)
        if _REASON.fullmatch(reason) and not is_routine:
            yield Event("Warning", reason, str(item.get("message") or ""))
