"""Announce what `maxSurge: 0` costs: an outage, or one pod less, while a model loads."""

from collections.abc import Iterator

from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.kserve.rollouts import PLAN_PATH, Progress
from ingressctl.api.refs import Raw
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts import outage_consent, pod_pools, scopes, target

_DOWN, _SHORT = "down", "one pod short"
_EITHER = "down if it has one pod, and otherwise one pod short,"


def check_edit(before: ServiceScope, after: ServiceScope, plan: Plan) -> Iterator[Finding]:
    """Report an edit after which a stable pod stops before a new one is ready."""
    if not pod_pools.has_no_spare(after):
        return
    stored, earlier = (
        rollouts.read_progress(before.service.raw),
        rollouts.read_plan(before.service.raw),
    )
    if canary := target.select_canary(after.service, after.mode, plan):
        edits = [
            outage_consent.hash_edit(scope, item, canary)
            for scope, item in ((before, earlier or plan), (after, plan))
        ]
        is_waiting = bool(stored and stored.is_open) and not pod_pools.has_no_spare(before)
        is_kept = bool(stored and stored.edits and stored.edits.stable == edits[1])
        is_kept = is_kept and _describe_cost(after, plan) == _DOWN and not _is_stopped(stored)
        is_due = (edits[0] != edits[1] and not is_kept) or is_waiting
        is_due = is_due or bool(
            _is_stopped(stored) and stored and stored.share and not plan.steps[-1].weight
        )
    else:  # the predictor takes the only pod back, unless it adopts the canary's
        is_adopted = stored and stored.canary == after.service.spec.predictor.name
        is_skipped = bool(plan.skip) and plan.skip != (earlier or plan).skip
        is_due = (_is_stopped(stored) or is_skipped) and not is_adopted
    if is_due:
        yield _report(after, _describe_cost(after, plan))


def _is_stopped(progress: Progress | None) -> bool:
    return bool(progress and progress.size and progress.size.is_stable_stopped)


def check_plan(obj: Raw, progress: Progress | None, reader: Reader) -> Iterator[Finding]:
    """Report steps that cannot split, and a runtime's edit that costs a pod.

    `progress` is the one after the change.
    """
    plan = rollouts.read_plan(obj)
    scope = scopes.build(obj, reader) if plan and plan.max_surge else None
    if not (plan and scope and pod_pools.has_no_spare(scope)):
        return
    cost, stored = _describe_cost(scope, plan), rollouts.read_progress(obj)
    weights = [f"{step.weight}%" for step in plan.steps if step.weight < FULL_PERCENT]
    if weights and cost != _SHORT:
        finding = Finding.of(
            codes.STEPS_CANNOT_SPLIT, scope.service.ref, path=PLAN_PATH, weights=", ".join(weights)
        )
        yield finding.lower_if(cost == _EITHER)
    is_new = progress and progress.is_open and not (stored and stored.has_same_model(progress))
    if is_new and progress and progress.changed_runtime and cost != _DOWN:
        yield _report(scope, f"{_SHORT}, if it has several,")


def _describe_cost(scope: ServiceScope, plan: Plan) -> str:
    spec = scope.get_component_spec("predictor" if scope.is_standard else plan.component)
    if spec.get("minReplicas", 1) > 1:
        return _SHORT
    maximum = spec.get("maxReplicas") or int(scope.is_standard)
    return _DOWN if maximum == 1 else _EITHER


def _report(scope: ServiceScope, cost: str) -> Finding:
    return Finding.of(codes.ROLLOUT_OUTAGE, scope.service.ref, path=PLAN_PATH, cost=cost)
