"""The result of executing a write plan, and the status that reports its rejected writes."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from ingressctl.api.formats.timestamps import format_timestamp
from ingressctl.api.refs import Raw, Ref
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.core import finding_facts, findings
from ingressctl.core.results.outcome import Finding
from ingressctl.core.status import conditions, route_status
from ingressctl.finding_codes import codes
from ingressctl.reconcile.writes.write_plan import WritePlan

REJECTION_REASONS = {
    codes.OBJECT_NOT_OWNED: "ObjectNotOwned",
    codes.FIELD_MANAGER_CONFLICT: "ObjectContested",
    codes.STORED_OBJECT_DIFFERS: "WriteWithoutEffect",
    codes.WRITE_REJECTED: "WriteRefused",
}
"""The condition reason for each finding code that reports a rejected write."""


@dataclass(slots=True)
class WriteResult:
    """The findings, rejected objects and number of writes from executing a plan."""

    findings: list[Finding] = field(default_factory=list)
    refused: list[Ref] = field(default_factory=list)
    omitted: list[Ref] = field(default_factory=list)
    """The rejected objects that nothing else waits for. They are retried too."""
    contested: list[Ref] = field(default_factory=list)
    """The routes that another writer keeps reverting. They end Ready, but block no other write."""
    writes: int = 0
    skipped_ports: list[Ref] = field(default_factory=list)
    """Services whose ports were not updated because of a conflict with another writer."""
    reports_outages: bool = False
    """Whether a write that is merely to be retried counts as rejected, so that it is reported."""
    has_outage: bool = False
    """Whether such a write has failed."""
    written: set[Ref] = field(default_factory=set)
    """The objects that were applied or patched."""
    new_versions: dict[tuple[Ref, str], str] = field(default_factory=dict)
    """The resourceVersion that each patch produced from the version that it required."""
    needs_trim: bool = False
    """Whether an apply changed nothing, so that no watch event will lead to the next attempt."""

    def should_raise(self, error: ApiStatusError) -> bool:
        """Record a failed request, and return whether it is retried without a report."""
        self.has_outage |= error.is_transient
        return error.is_transient and not self.reports_outages

    def reject(self, ref: Ref, text: str, *, is_optional: bool = False) -> None:
        """Record a write that the API server rejected."""
        if ref in self.refused:  # a fallback has failed too
            return
        (self.omitted if is_optional else self.refused).append(ref)
        self.findings.append(Finding.of(codes.WRITE_REJECTED, ref, object=str(ref), text=text))


def select_status(
    plan: WritePlan, obj: Raw, result: WriteResult, now: datetime
) -> Mapping[str, Any] | None:
    """Return the status to write. Beside KServe, only annotations can differ."""
    if not plan.shares_status:
        return _build_status(plan, obj, result, now)
    status = _build_status(plan, route_status.decode(obj, is_shared=True), result, now)
    return None if status is None else route_status.encode(obj, status)


def _build_status(
    plan: WritePlan, obj: Raw, result: WriteResult, now: datetime
) -> Mapping[str, Any] | None:
    """Return the planned status, marked as not ready if a write was rejected or reverted."""
    status, stored = plan.status, obj.get("status") or {}
    failed = (*result.refused, *result.contested)
    if not (failed and (plan.ready_condition or plan.report_rejection)):
        return status
    causes = [
        finding
        for finding in result.findings
        if finding.code in REJECTION_REASONS and finding.refs[0] in failed
    ]
    causes.sort(key=lambda finding: finding.refs)  # a changing message would cause another write
    rejection = finding_facts.WRITE_REJECTION.read(causes[0])
    if all(ref.group_kind in plan.additional_kinds for ref in failed):
        new_status: Mapping[str, Any] = conditions.set_informational(
            status if status is not None else stored,
            conditions.ADDITIONAL_ROUTES_READY,
            "False",
            reason=REJECTION_REASONS[causes[0].code],
            message="; ".join(map(findings.format_message, causes)),
        )
    elif plan.report_rejection and rejection is not None:
        new_status = plan.report_rejection(causes[0].refs[0], rejection)
    else:
        new_status = conditions.mark_false(
            status if status is not None else stored,
            plan.ready_condition,
            reason=REJECTION_REASONS[causes[0].code],
            message="; ".join(map(findings.format_message, causes)),
        )
    new_status = dict(conditions.restore_transition_times(new_status, stored))
    return conditions.stamp_transition_times(new_status, stored, format_timestamp(now))
