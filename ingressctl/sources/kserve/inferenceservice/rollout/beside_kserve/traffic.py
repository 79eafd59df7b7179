"""Turn a rollout's progress into the two writes that KServe follows, and watch that it does."""

from __future__ import annotations

from datetime import datetime, timedelta

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import rollout_holds
from ingressctl.api.kserve.rollout_holds import PERCENT_FIELD, PREVIOUS_FIELD, STABLE_FIELD
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.refs import Raw, version_of
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.drift import managed_fields
from ingressctl.core.results.outcome import Patch
from ingressctl.core.status import conditions
from ingressctl.sources.kserve.inferenceservice.rollout.beside_kserve import revisions
from ingressctl.sources.kserve.inferenceservice.rollout.beside_kserve.revisions import Revisions
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import restored_revisions

MAX_PERCENT = FULL_PERCENT - 1
"""The share of a step of 100. The stable revision stays routed, and ready for a rollback."""
RESPONSE_TIME = timedelta(minutes=2)
"""How long a service may go without any write before KServe counts as ignoring it."""


def select_percent(scope: ServiceScope, plan: Plan, progress: Progress, seen: Revisions) -> int:
    """Return the value that the field must have now. It falls at once, and rises only by rule 4."""
    current = rollout_holds.get_percent(scope.service.raw, progress.canary) or 0
    if current > MAX_PERCENT or not seen.is_ready or seen.stable in ("", seen.latest):
        return 0
    if _is_promoted_next(plan, progress):
        return current
    desired = min(progress.weight, MAX_PERCENT)
    return desired if desired < current or seen.is_routed else current


def build_spec_patches(
    scope: ServiceScope, component: str, percent: int, stamp: str = ""
) -> tuple[Patch, ...]:
    """Return the patch that sets the field, and a new stamp if there is one."""
    obj = scope.service.raw
    if rollout_holds.would_return_to_previous(obj, component):
        return ()  # the status patch must come first
    if percent == rollout_holds.get_percent(obj, component) and not stamp:
        return ()
    spec: dict[str, object] = {PERCENT_FIELD: percent}
    if stamp:
        spec["annotations"] = {rollout_holds.STAMP_ANNOTATION: stamp}
    return (Patch(scope.service.ref, {"spec": {component: spec}}, version=version_of(obj)),)


def promote_if_ready(scope: ServiceScope, progress: Progress) -> None:
    """Make the accepted revision the stable one in the status draft.

    Naming a revision that is missing or not ready would freeze the route.
    """
    status = get_mapping(revisions.get_revision(scope, progress.next_stable), "status")
    if conditions.get_status(status, "Ready") == "True":
        restored_revisions.set_stable(scope, progress.canary, progress.next_stable)


def build_status_patch(scope: ServiceScope, component: str) -> Raw:
    """Return the merge patch that leaves KServe's status with only the draft's stable revision."""
    stored = get_mapping(scope.service.status, "components", component)
    stable = restored_revisions.get_stable(scope, component)
    if stored.get(STABLE_FIELD, "") == stable and not stored.get(PREVIOUS_FIELD):
        return {}
    return {"components": {component: {STABLE_FIELD: stable or None, PREVIOUS_FIELD: None}}}


def describe_wait(scope: ServiceScope, plan: Plan, progress: Progress, seen: Revisions) -> str:
    """Return why the latest revision is not serving the step's weight yet, or ""."""
    if not seen.is_ready:
        return "the latest revision to become ready"
    percent = rollout_holds.get_percent(scope.service.raw, progress.canary)
    if progress.next_stable:
        is_applied = seen.stable == seen.latest and percent == 0
    else:
        is_applied = _is_promoted_next(plan, progress) or percent == min(
            progress.weight, MAX_PERCENT
        )
    if is_applied and seen.is_routed:
        return ""
    return f"Knative to route {progress.weight}% to {seen.latest}"


def is_overdue(scope: ServiceScope, now: datetime) -> bool:
    """Return whether KServe has had its time to respond. If not, reconcile again when it has."""
    obj = scope.service.raw
    writes = (
        managed_fields.get_last_write_time(obj),
        managed_fields.get_last_foreign_time(obj),
        managed_fields.get_last_status_time(obj),
    )
    remaining = max(filter(None, writes), default=now) + RESPONSE_TIME - now
    if remaining > timedelta(0):
        scope.reader.requeue_after(remaining.total_seconds())
    return remaining <= timedelta(0)


def _is_promoted_next(plan: Plan, progress: Progress) -> bool:
    """Return whether the canary has nothing left to prove, so that it needs no further share."""
    if progress.phase != "Progressing" or progress.weight != FULL_PERCENT:
        return False
    is_last = progress.step == len(plan.steps)
    return is_last and not (plan.gates or plan.steps[-1].pause)
