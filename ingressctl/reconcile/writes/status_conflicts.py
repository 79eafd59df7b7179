"""Avoid rewriting a status that does not keep the value that was written.

If the API server alters a status, for example by pruning fields, it is sent only once. If another
controller reverts it three times in a minute, writes pause until the backoff expires or the desired
status changes.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ingressctl.api.refs import Raw, Ref, ref_of, uid_of
from ingressctl.core.drift import managed_fields
from ingressctl.core.results.outcome import Finding
from ingressctl.reconcile.writes.write_conflicts import (
    BACKOFF_SECONDS,
    RewriteCounter,
    build_conflict_finding,
    digest,
)

Status = Mapping[str, Any]


@dataclass(slots=True)
class _LastStatus:
    uid: str
    desired_digest: bytes
    stored_digest: bytes = b""
    rewrites: RewriteCounter = field(default_factory=RewriteCounter)
    until: float = 0.0
    finding: Finding | None = None


class StatusConflictTracker:
    """Tracks the last status written for each owner. Times are monotonic seconds."""

    def __init__(self) -> None:
        self._last: dict[Ref, _LastStatus] = {}

    def should_write(self, obj: Raw, desired: Status, now: float) -> bool:
        """Return whether to write a status that differs from the stored one."""
        ref, uid, desired_digest = ref_of(obj), uid_of(obj), _digest(desired)
        last = self._last.get(ref)
        if last is None or (last.uid, last.desired_digest) != (uid, desired_digest):
            self._last[ref] = _LastStatus(uid, desired_digest)
            return True
        if now < last.until:
            return False
        last.finding = None
        if last.stored_digest == _digest(obj.get("status") or {}):
            return False
        if last.rewrites.record_rewrite(now):
            last.until = now + BACKOFF_SECONDS
            last.finding = _report_conflict(obj, desired)
            return False
        return True

    def record_write(self, stored: Raw) -> None:
        """Record the status that the API server stored."""
        last = self._last.get(ref_of(stored))
        if last is not None:
            last.stored_digest = _digest(stored.get("status") or {})

    def get_findings(self, ref: Ref) -> tuple[Finding, ...]:
        """Return the findings that explain why a status is not being written."""
        last = self._last.get(ref)
        return () if last is None or last.finding is None else (last.finding,)

    def forget(self, ref: Ref) -> None:
        """Forget an owner that was deleted or whose status write failed."""
        self._last.pop(ref, None)


def _report_conflict(obj: Raw, desired: Status) -> Finding:
    ref, stored = ref_of(obj), obj.get("status") or {}
    fields = sorted(key for key in {*stored, *desired} if stored.get(key) != desired.get(key))
    return build_conflict_finding(
        ref, f"the status of {ref}", managed_fields.list_other_managers(obj, "status"), fields
    )


def _digest(status: Status) -> bytes:
    """Hash a status without its transition times, which change on every revert."""
    conditions = [
        {key: value for key, value in item.items() if key != "lastTransitionTime"}
        for item in status.get("conditions") or ()
    ]
    return digest({**status, "conditions": conditions})
