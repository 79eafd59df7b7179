"""Reconcile a service at its rollout's current weight.

The weight depends only on stored objects, so every replica and every preview computes the same one.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence

from ingressctl.api.kserve import rollout_plans, rollouts
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.kserve.rollout_waits import Reason, Wait
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION, Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.results.outcome import Child, Finding, Outcome
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice.reconcile_state import StatusDraft
from ingressctl.sources.kserve.inferenceservice.rollout import (
    acceptance,
    comparison,
    decision,
    gate_metrics,
    model_identity,
    next_stable,
    observation,
    obstacles,
    own_revisions,
    pod_pools,
    revision_sizes,
    storage,
    target,
    wind_down,
)
from ingressctl.sources.kserve.inferenceservice.rollout.acceptance import History
from ingressctl.sources.kserve.inferenceservice.rollout.own_revisions import Component
from ingressctl.sources.kserve.inferenceservice.rollout.sizing import Sizing
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import saved_revisions
from ingressctl.sources.kserve.inferenceservice.workloads import promotions

Build = Callable[[ServiceScope], Outcome]

_TRANSFORMER_SPLIT = Wait(
    Reason.CONFIGURATION, f"the transformer's requests to be split ({codes.ROLLOUT_BLOCKED})"
)


def reconcile(scope: ServiceScope, build: Build) -> Outcome:
    """Call `build` with the rollout's weight and record the progress. The plan must be valid."""
    service = scope.service
    if scope.mode == "Knative" and scope.reader.settings.controller.drives_revisions:
        return build(scope)  # `beside_kserve` adds the rollout afterwards
    if PLAN_ANNOTATION not in service.annotations:
        return _release(scope, build)
    if service.stopped:  # stopping clears the status, but must not undo a rollback
        stored, record = storage.read(scope)
        kept = stored and replace(
            rollouts.reset_clocks(stored), next_stable="", started="", served=None, size=None
        )
        return storage.write(scope, build(scope), kept, record)
    if ignored := obstacles.check_controller(scope):
        return storage.write(scope, _add_findings(build(scope), ignored), None, None)

    plan = rollout_plans.parse(service.annotations[PLAN_ANNOTATION])
    canary = target.select_canary(service, scope.mode, plan)
    history = acceptance.load_history(scope, plan)
    found, obstacle = gate_metrics.check(scope, plan, canary)
    gate_metrics.requeue_until_routed(scope, plan, canary)
    handover = None
    if canary:
        decided, history, children = _decide(scope, plan, canary, history, build)
        decided = decision.apply_checks(scope, plan, decided, obstacle)
        outcome = _roll_out(scope, plan, decided, history.progress, children, build)
    else:
        handover = wind_down.size_predictor(scope, history.progress)
        outcome = build(scope)
    if state := outcome.rollout:
        state = comparison.add_job(scope, gate_metrics.add_series(scope, state, outcome, obstacle))
        outcome = replace(
            outcome, rollout=replace(state, spec_hash=model_identity.hash_spec(scope, canary))
        )
    progress = outcome.rollout.progress if outcome.rollout else None
    outcome = acceptance.report(scope, history, progress, _add_findings(outcome, *found))
    outcome = gate_metrics.mark_routes(outcome, plan)
    if progress is None:
        progress = history.progress if canary else handover
    return storage.write(scope, outcome, progress, history.record.add_result(progress))


def _release(scope: ServiceScope, build: Build) -> Outcome:
    """Build a service whose plan was removed. The record of models goes at once."""
    stored = None if scope.service.stopped else rollouts.read_progress(scope.service.raw)
    if scope.mode == "Knative":
        outcome, kept = wind_down.release_revisions(scope, build(scope), stored)
    else:
        kept = wind_down.size_predictor(scope, stored)
        outcome = build(scope)
    return storage.write(scope, outcome, kept, None)


def _decide(
    scope: ServiceScope, plan: Plan, canary: str, history: History, build: Build
) -> tuple[Progress, History, Sequence[Child]]:
    """Return the progress. Knative mode also completes the history, from the desired children."""
    if scope.is_standard:
        return decision.decide_canary(scope, plan, canary, history), history, ()
    own_revisions.record_promotion(scope, history.progress)
    trial = replace(scope, draft=StatusDraft.of(scope.service, scope.reader))
    children = build(trial).children
    model = model_identity.identify_component(scope, canary)
    digest = model_identity.hash_images(observation.find_revision(scope, canary, children).raw)
    # After a stop, the first revision has the stable model instead of the manifest's.
    if model and digest and canary not in saved_revisions.read(scope.service.status):
        model += digest
        history = replace(history, record=history.record.add_digest(model))
    else:
        model = history.record.assume_digest(model, history.progress)
    return (
        decision.decide_revision(scope, plan, canary, history, model, children),
        history,
        children,
    )


def _roll_out(
    scope: ServiceScope,
    plan: Plan,
    progress: Progress,
    stored: Progress | None,
    children: Sequence[Child],
    build: Build,
) -> Outcome:
    """Build the service with the canary's weight, and observe the rollout."""
    is_new = not (stored and stored.has_same_model(progress))
    progress = next_stable.inherit(scope, progress, stored)
    blocked = obstacles.check_transformer(scope)
    if blocked and is_new and progress.phase == "Progressing":
        progress = rollouts.hold(progress)

    progress, sizing, components = _size(scope, progress, stored, children)
    plan = decision.select_plan(scope, plan, progress)
    limited = replace(progress, weight=sizing.share)
    steering = own_revisions.steer(_with_weight(scope, limited), plan, limited, components)
    scope = steering.scope
    outcome = build(scope)
    if outcome.errors and is_new:
        return outcome  # a spec that cannot be built starts no rollout
    state = pod_pools.add_size(observation.observe(scope, plan, limited, outcome), progress, sizing)
    if components:
        patches = revision_sizes.build_patches(
            scope, state.progress, state.wait, sizing, components
        )
        outcome = replace(outcome, patches=(*outcome.patches, *patches))
    if not steering.has_changed_followers:
        state = next_stable.record(scope, state)
    if steering.is_follower_down:
        state = replace(state, is_stable_down=True)
    if steering.wait and state.may_start:
        state = state.block(steering.wait)
    wait = _TRANSFORMER_SPLIT if blocked else next_stable.find_wait(progress)
    if wait and progress.phase != "RolledBack":  # keep the weight, but claim no success
        waiting = replace(
            progress, size=sizing.size, phase="Progressing", message=f"waiting for {wait.subject}"
        )
        outcome = _add_findings(outcome, blocked) if blocked else outcome
        return replace(outcome, rollout=replace(state.block(wait), progress=waiting))
    return replace(_keep_demoted_predictor(scope, state, outcome), rollout=state)


def _size(
    scope: ServiceScope, progress: Progress, stored: Progress | None, children: Sequence[Child]
) -> tuple[Progress, Sizing, list[Component]]:
    """Observe the pods. Standard mode has no components, and gets its sizes in the draft."""
    if scope.is_standard:
        sizing = pod_pools.size_deployments(scope, progress, stored)
        scope.draft.stable_replicas = sizing.stable
        scope.draft.canary_replicas = {progress.canary: sizing.canary} if sizing.canary else {}
        return progress, sizing, []
    canary, *followers = own_revisions.observe(_with_weight(scope, progress), progress, children)
    if scope.reader.snapshot.is_live:  # a command may not have read the Revisions
        progress = decision.replace_lost_stable(progress, canary.stable, canary.latest)
    sizing = revision_sizes.decide(scope, progress, stored, canary, followers)
    return progress, sizing, [canary, *followers]


def _with_weight(scope: ServiceScope, progress: Progress) -> ServiceScope:
    service = target.with_weight(scope.service, scope.mode, progress.canary, progress.weight)
    return replace(scope, service=service)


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


def _add_findings(outcome: Outcome, *found: Finding) -> Outcome:
    return replace(outcome, findings=(*outcome.findings, *found))
