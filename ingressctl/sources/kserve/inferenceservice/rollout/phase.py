"""Reconcile a service at its rollout's current weight.

The weight depends only on stored objects, so every replica and every preview computes the same one.
"""

from __future__ import annotations

from collections.abc import Callable

from ingressctl.api.kserve import rollout_plans
from ingressctl.api.kserve.rollout_plans import Duration, Plan
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION, Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.results.outcome import Finding, Outcome
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice.reconcile_state import StatusDraft
from ingressctl.sources.kserve.inferenceservice.rollout import (
    acceptance,
    comparison,
    decision,
    gate_metrics,
    next_stable,
    observation,
    obstacles,
    storage,
    target,
)
from ingressctl.sources.kserve.inferenceservice.rollout.acceptance import History
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workloads import promotions

Build = Callable[[ServiceScope], Outcome]

_TRANSFORMER_SPLIT = f"the transformer's requests to be split ({codes.ROLLOUT_BLOCKED})"


def reconcile(scope: ServiceScope, build: Build) -> Outcome:
    """Call `build` with the rollout's weight and record the progress. The plan must be valid."""
    service = scope.service
    if scope.mode == "Knative" and scope.reader.settings.controller.drives_revisions:
        return build(scope)  # `beside_kserve` adds the rollout afterwards
    if PLAN_ANNOTATION not in service.annotations:
        return storage.write(scope, build(scope), None, None)
    if service.stopped:  # stopping clears the status, but must not undo a rollback
        stored, record = storage.read(scope)
        kept = stored and replace(stored, serving_since=None, waiting_since=None, next_stable="")
        return storage.write(scope, build(scope), kept, record)
    if ignored := obstacles.check_controller(scope):
        return storage.write(scope, _add_findings(build(scope), ignored), None, None)

    plan = rollout_plans.parse(service.annotations[PLAN_ANNOTATION])
    canary = target.select_canary(service, scope.mode, plan)
    history = acceptance.load_history(scope, plan)
    found, obstacle = gate_metrics.check(scope, plan, canary)
    gate_metrics.requeue_until_routed(scope, plan, canary)
    outcome = _roll_out(scope, plan, canary, history, build, obstacle) if canary else build(scope)
    progress = outcome.rollout.progress if outcome.rollout else None
    outcome = _add_findings(outcome, *found, *acceptance.check(scope, history, progress))
    outcome = gate_metrics.mark_routes(outcome, plan)
    if canary and progress is None:
        progress = history.progress
    return storage.write(scope, outcome, progress, history.record.add_result(progress))


def _roll_out(
    scope: ServiceScope, plan: Plan, canary: str, history: History, build: Build, obstacle: str
) -> Outcome:
    """Build the service with the canary's weight. `obstacle` is why the gates have no metrics."""
    progress = _decide(scope, plan, canary, history, build)
    is_new = not (history.progress and history.progress.has_same_model(progress))
    plan = decision.select_plan(scope, plan, progress)
    progress = next_stable.inherit(scope, comparison.hold(plan, progress), history.progress)
    blocked = obstacles.check_transformer(scope)
    excuse = _TRANSFORMER_SPLIT if blocked else next_stable.describe_wait(progress)
    if not blocked and progress.message.endswith(_TRANSFORMER_SPLIT):
        # 0.7.0 stored the start of that wait, which must not count toward readyTimeout.
        progress = replace(progress, waiting_since=None, message="")
    is_first_step = progress.phase == "Progressing" and progress.step == 1
    must_wait = (obstacle and plan.gates) or (blocked and is_new)
    if must_wait and is_first_step and progress.checked_at is None:
        progress = replace(progress, weight=0, held=True)

    weighted = target.with_weight(scope.service, scope.mode, canary, progress.weight)
    scope = replace(scope, service=weighted)
    outcome = build(scope)
    if outcome.errors and is_new:
        return outcome  # a spec that cannot be built starts no rollout
    state = observation.observe(scope, plan, progress, outcome)
    state = gate_metrics.add_series(scope, state, outcome, obstacle)
    state = comparison.add_job(scope, state)
    state = next_stable.record(scope, state)
    if excuse and progress.phase != "RolledBack":
        outcome = _add_findings(outcome, blocked) if blocked else outcome
        return replace(outcome, rollout=_wait_without_timeout(state, excuse))
    return replace(_keep_demoted_predictor(scope, state, outcome), rollout=state)


def _decide(
    scope: ServiceScope, plan: Plan, canary: str, history: History, build: Build
) -> Progress:
    if scope.is_standard:
        return decision.decide_canary(scope, plan, canary, history)
    trial = replace(scope, draft=StatusDraft.of(scope.service, scope.reader))
    return decision.decide_revision(scope, plan, canary, history, lambda: build(trial).children)


def _keep_demoted_predictor(scope: ServiceScope, state: RolloutState, outcome: Outcome) -> Outcome:
    """Leave the predictor's pods alone until the canary has taken over their model and traffic.

    Reverting a promotion gives the predictor an older model, which is not meant to serve.
    """
    is_returning = state.progress.shortcut == "Accepted" and state.progress.phase == "Progressing"
    if not (scope.is_standard and is_returning and state.plan.steps[-1].weight == FULL_PERCENT):
        return outcome
    stable, canary = (scope.build_ref(DEPLOYMENT, state.names[key]) for key in ("stable", "canary"))
    stored = scope.reader.get(stable)
    desired = next((child.body for child in outcome.children if child.ref == canary), None)
    if not (stored and desired and promotions.is_promoted(stored, desired, is_updating=True)):
        return outcome
    children = (
        replace(child, interim=stored) if child.ref == stable else child
        for child in outcome.children
    )
    return replace(outcome, children=tuple(children))


def _wait_without_timeout(state: RolloutState, waiting_for: str) -> RolloutState:
    """Keep the weight, but claim no success. The model is not at fault, so nothing times out."""
    message = f"waiting for {waiting_for}"
    return replace(
        state,
        plan=replace(state.plan, ready_timeout=Duration()),
        progress=replace(state.progress, phase="Progressing", message=message),
        is_updated=False,
        waiting_for=waiting_for,
    )


def _add_findings(outcome: Outcome, *found: Finding) -> Outcome:
    return replace(outcome, findings=(*outcome.findings, *found))
