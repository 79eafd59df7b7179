"""Report reconcile results as logs, Events and metrics.

Changes are logged at info level and no-ops at debug level. An error is logged once, where it is
handled.
"""

import logging
import secrets
from contextvars import ContextVar
from functools import cache
from itertools import count
from typing import Any, NamedTuple

from prometheus_client import Counter, Histogram

from ingressctl.api.refs import Raw, Ref
from ingressctl.cluster.controller.writes.writer import (
    REJECTION_REASONS,
    StaleWriteError,
    WriteResult,
)
from ingressctl.cluster.telemetry.events import EventRecorder
from ingressctl.cluster.telemetry.metrics import Metrics
from ingressctl.core import findings
from ingressctl.core.kinds import LLM_INFERENCE_SERVICE
from ingressctl.core.results.outcome import Event, Finding
from ingressctl.reconcile.writes.planner import WritePlan
from ingressctl.reconcile.writes.write_conflicts import digest

LOG = logging.getLogger("ingressctl.controller")

_PROCESS_ID, _RECONCILE_NUMBERS = secrets.token_hex(4), count(1)
_CURRENT_RECONCILE = ContextVar("reconcile", default=0)
"""The sequence number of the reconcile that the current worker is running."""


class _Series(NamedTuple):
    queue_duration: Histogram
    work_duration: Histogram
    reconcile_duration: Histogram
    adds: Counter


class ReconcileReporter:
    """Reports the work of one controller."""

    def __init__(self, recorder: EventRecorder, metrics: Metrics) -> None:
        self._recorder = recorder
        self._metrics = metrics
        self._reported: dict[Ref, frozenset[Finding]] = {}
        self._dry_run_plans: dict[Ref, bytes] = {}
        self._results = cache(metrics.reconciles.labels)
        self._series: dict[str, _Series] = {}

    def count_add(self, ref: Ref) -> None:
        """Count an object added to the queue."""
        self._get_series(ref.kind).adds.inc()

    def count_retry(self, ref: Ref) -> None:
        """Count an object requeued after a failure."""
        self._metrics.retries.labels(_get_controller_name(ref)).inc()

    def start_reconcile(self) -> None:
        """Assign a new reconcileID to the current worker's log lines."""
        _CURRENT_RECONCILE.set(next(_RECONCILE_NUMBERS))

    def observe_durations(self, ref: Ref, waited: float, duration: float) -> None:
        """Record the seconds an object spent queued and being processed."""
        series = self._get_series(ref.kind)
        series.queue_duration.observe(waited)
        series.work_duration.observe(duration)
        series.reconcile_duration.observe(duration)

    def _get_series(self, kind: str) -> _Series:
        """Return a controller's series, cached because label lookups cost more than updates."""
        series = self._series.get(kind)
        if series is None:
            name, metrics = kind.lower(), self._metrics
            series = self._series[kind] = _Series(
                metrics.queue_duration.labels(name),
                metrics.work_duration.labels(name),
                metrics.reconcile_duration.labels(name),
                metrics.adds.labels(name),
            )
        return series

    def count_result(self, ref: Ref, result: str) -> None:
        """Count a finished reconcile by its result."""
        self._results(_get_controller_name(ref), result).inc()

    def report_api_error(self, ref: Ref, error: Exception, delay: float) -> None:
        """Report an API request that failed and will be retried. Stale writes are routine."""
        self.count_result(ref, "error")
        self._metrics.errors.labels(_get_controller_name(ref)).inc()
        LOG.log(
            logging.DEBUG if isinstance(error, StaleWriteError) else logging.WARNING,
            "API request failed; requeuing the object",
            extra=_build_log_extra(ref, error=str(error), retry_in_seconds=round(delay, 2)),
        )

    def report_internal_error(self, ref: Ref, error: Exception, delay: float) -> None:
        """Report an unexpected exception, which is a bug in ingressctl."""
        self.count_result(ref, "error")
        self._metrics.errors.labels(_get_controller_name(ref)).inc()
        self._metrics.panics.labels(_get_controller_name(ref)).inc()
        text = f"{type(error).__name__}: {error}"
        LOG.error(
            "internal error while reconciling; please report this bug",
            extra=_build_log_extra(ref, error=text, retry_in_seconds=round(delay, 2)),
        )
        LOG.debug("traceback of the internal error", extra=_build_log_extra(ref), exc_info=error)

    def report_missing_config(self, ref: Ref, config: Ref) -> None:
        """Report that an object is not reconciled until a ConfigMap exists."""
        LOG.warning(
            "waiting for the configuration", extra=_build_log_extra(ref, object=str(config))
        )

    def log_plan(self, ref: Ref, plan: WritePlan, *, dry_run: bool, leading: bool) -> None:
        """Log the planned writes, or those that a dry run or non-leader would make."""
        if dry_run and self._is_repeated(ref, plan):
            return
        if plan.is_empty:
            if LOG.isEnabledFor(logging.DEBUG):
                LOG.debug("no changes needed", extra=_build_log_extra(ref))
            return
        level = logging.INFO if leading or dry_run else logging.DEBUG
        if not LOG.isEnabledFor(level):
            return
        LOG.log(
            level,
            "writing" if leading and not dry_run else "would write",
            extra=_build_log_extra(
                ref,
                apply=[str(apply.ref) for stage in plan.stages for apply in stage],
                patch=[str(patch.ref) for patch in plan.patches],
                delete=[str(delete.ref) for delete in plan.deletes],
                status=plan.status is not None,
                waiting=[str(pending) for pending in plan.waiting],
            ),
        )

    def _is_repeated(self, ref: Ref, plan: WritePlan) -> bool:
        """Record an object's write plan, and return whether it equals the previous one.

        A dry run never applies a plan, so every requeue would log the same writes again.
        """
        summary: dict[str, object] = {
            "apply": [apply.body for stage in plan.stages for apply in stage],
            "patch": [(str(patch.ref), patch.body) for patch in plan.patches],
            "delete": [str(delete.ref) for delete in plan.deletes],
        }
        if not any(summary.values()):
            # Beside other writes, the status comes and goes while it waits for them to take effect.
            summary["status"] = plan.status is not None
        before, now = self._dry_run_plans.get(ref), digest(summary)
        self._dry_run_plans[ref] = now
        return before == now

    def report_completion(
        self,
        ref: Ref,
        obj: Raw,
        plan: WritePlan,
        write_result: WriteResult,
        found: tuple[Finding, ...],
    ) -> None:
        """Report a completed reconcile, its Events and any new findings."""
        self.count_result(ref, "requeue_after" if plan.requeue_after is not None else "success")
        if write_result.writes:
            self._metrics.writes.labels(_get_controller_name(ref)).inc(write_result.writes)
        for event in plan.events:
            if not (event.announces_write and write_result.refused):
                self._recorder.record(obj, event)
        before, now = self._reported.get(ref, frozenset()), frozenset(found)
        for finding in found:
            if finding not in before:
                self._report_finding(ref, obj, finding)
        if now:
            self._reported[ref] = now
        else:
            self._reported.pop(ref, None)

    def forget(self, ref: Ref) -> None:
        """Drop the state of a deleted object."""
        self._dry_run_plans.pop(ref, None)
        self._reported.pop(ref, None)

    def forget_events(self) -> None:
        """Make the next reconcile report again the findings that produce Events."""
        for ref, reported in self._reported.items():
            self._reported[ref] = frozenset(
                item for item in reported if not _get_event_reason(ref, item)
            )

    def _report_finding(self, ref: Ref, obj: Raw, finding: Finding) -> None:
        level, text = findings.get_level(finding), findings.format_message(finding)
        LOG.log(
            logging.INFO if level == "info" else logging.WARNING,
            "finding",
            extra=_build_log_extra(ref, code=finding.code, level=level, text=text),
        )
        if reason := _get_event_reason(ref, finding):
            self._recorder.record(obj, Event("Warning", reason, text))


def _get_event_reason(ref: Ref, finding: Finding) -> str:
    """Return the reason of the Event for a finding, or "" if it gets none.

    An LLMInferenceService gets no condition from ingressctl, so its problems become Events.
    """
    is_unreported = (
        ref.group_kind == LLM_INFERENCE_SERVICE and findings.get_level(finding) != "info"
    )
    return EVENT_REASONS.get(finding.code, "ModelsNotPublished" if is_unreported else "")


EVENT_REASONS = REJECTION_REASONS
"""The Event reason for each finding code that is also recorded as an Event."""


def _get_controller_name(ref: Ref) -> str:
    return ref.kind.lower()


def _build_log_extra(ref: Ref, **fields: Any) -> dict[str, Any]:
    """Return the log fields that identify an object and its current reconcile."""
    return {
        "keys": {
            "controller": _get_controller_name(ref),
            "kind": ref.kind,
            "namespace": ref.namespace,
            "name": ref.name,
            "reconcileID": f"{_PROCESS_ID}-{_CURRENT_RECONCILE.get()}",
            **fields,
        }
    }
