"""Recognize the status writes after which an InferenceService needs no reconcile.

A new status normally causes one, because the status also records decisions from which the next step
follows, such as a rollout's progress. Two frequent writes only report a result:

- the routes have settled, so that the service becomes Ready, or its update is over;
- a new service has its first URLs and waits for the gateway, after which it is reconciled anyway.
"""

from collections.abc import Mapping
from typing import Any

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import rollouts
from ingressctl.api.refs import Raw, kind_of
from ingressctl.core.kinds import INFERENCE_SERVICE
from ingressctl.core.status import conditions, route_status
from ingressctl.reconcile.writes import progress
from ingressctl.reconcile.writes.write_plan import WritePlan


def is_report(obj: Raw, plan: WritePlan) -> bool:
    """Return whether the plan is one of those two writes, and nothing else."""
    if plan.status is None or not plan.without_status().is_empty:
        return False
    if kind_of(obj) != INFERENCE_SERVICE or rollouts.has_plan_or_state(obj):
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


def _omit_readiness(status: Mapping[str, Any], plan: WritePlan) -> Mapping[str, Any]:
    """Also omit the history of served specs, which only plans and admission read."""
    types = ("Ready", plan.ready_condition, progress.CONDITION)
    status = route_status.annotate(status, route_status.SERVED_ANNOTATION, "")
    return conditions.omit_conditions(status, types)
