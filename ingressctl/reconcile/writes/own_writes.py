"""Recognize the writes after which an InferenceService need not be reconciled at once.

Each write normally causes a reconcile, because the next step may follow from it, as from a
rollout's progress. These frequent ones do not:

- A new service creates a Deployment or an HTTPRoute. That object's controller will write its
  status, which causes the reconcile.
- A new service reports its first URLs, and waits for the gateway. A timer ends that wait.
- The routes have settled, so that the service becomes Ready, or its update is over.
"""

from collections.abc import Mapping
from typing import Any

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import rollouts
from ingressctl.api.refs import Raw, kind_of
from ingressctl.core.kinds import DEPLOYMENT, HTTP_ROUTE, INFERENCE_SERVICE
from ingressctl.core.status import conditions, route_status
from ingressctl.reconcile.writes import progress
from ingressctl.reconcile.writes.write_plan import WritePlan

CHILD_STATUS_TIMEOUT_SECONDS = 30.0
"""The time after which a service is reconciled although its new objects have no status."""


def waits_for_child_status(obj: Raw, plan: WritePlan) -> bool:
    """Return whether the plan only creates a new service's objects, one of which gets a status."""
    applies = [apply for stage in plan.stages for apply in stage]
    if not _is_eligible(obj) or "url" in get_mapping(obj, "status") or plan.revokes_access:
        return False
    if plan.patches or plan.deletes or plan.edits or any(apply.uid for apply in applies):
        return False
    reported = (apply for apply in applies if apply.ref.group_kind in (DEPLOYMENT, HTTP_ROUTE))
    return any(not apply.is_optional for apply in reported)


def is_readiness_update(obj: Raw, plan: WritePlan) -> bool:
    """Return whether the plan only writes the first URLs, or the end of a change."""
    if plan.status is None or not plan.without_status().is_empty or not _is_eligible(obj):
        return False
    status = route_status.encode(obj, plan.status) if plan.shares_status else plan.status
    before, after = (
        get_mapping(route_status.decode(item, is_shared=plan.shares_status), "status")
        for item in (obj, {**obj, "status": status})
    )
    if plan.delays_ready and plan.requeue_after and "url" not in before:
        return before.get("annotations") == after.get("annotations")
    is_ready = conditions.get_status(after, "Ready") == "True"
    return is_ready and _omit_readiness(before, plan) == _omit_readiness(after, plan)


def _is_eligible(obj: Raw) -> bool:
    return kind_of(obj) == INFERENCE_SERVICE and not rollouts.has_plan_or_state(obj)


def _omit_readiness(status: Mapping[str, Any], plan: WritePlan) -> Mapping[str, Any]:
    """Also omit the history of served specs, which only plans and admission read."""
    types = ("Ready", plan.ready_condition, progress.CONDITION)
    status = route_status.annotate(status, route_status.SERVED_ANNOTATION, "")
    return conditions.omit_conditions(status, types)
