"""Reconcile a service at its rollout's current weight.

The weight depends only on stored objects, so every replica and every preview computes the same one.
"""

from collections.abc import Callable
from typing import Protocol

from ingressctl.api.kserve import rollout_plans, rollouts
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.kserve.rollout_waits import Reason, Wait
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION, Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.core.results.outcome import Finding, Outcome
from ingressctl.finding_codes import codes
from ingressctl.rollouts import verdicts
from ingressctl.rollouts.pools import Sizing
from ingressctl.rollouts.verdicts import History
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts import (
    aborts,
    acceptance,
    comparison,
    decision,
    gate_metrics,
    model_identity,
    obstacles,
    pod_pools,
    storage,
    target,
    wind_down,
)
from ingressctl.sources.kserve.rollouts.deployments import in_place, manual_weights
from ingressctl.sources.kserve.rollouts.deployments.adapter import DeploymentAdapter
from ingressctl.sources.kserve.rollouts.knative import next_stable
from ingressctl.sources.kserve.rollouts.own_revisions import manual_weights as revision_weights
from ingressctl.sources.kserve.rollouts.own_revisions.adapter import RevisionAdapter

Build = Callable[[ServiceScope], Outcome]

_TRANSFORMER_SPLIT = Wait(
    Reason.CONFIGURATION, f"the transformer's requests to be split ({codes.ROLLOUT_BLOCKED})"
)


class Adapter(Protocol):
    """A way to run a canary whose share is part of the service's own objects."""

    def decide(self, plan: Plan, canary: str, history: History) -> tuple[Progress, History]:
        """Identify the manifest's model, and return the state of its rollout."""

    def size(self, progress: Progress, stored: Progress | None) -> tuple[Progress, Sizing]:
        """Observe the pods, and return the sizes and the share that they can carry."""

    def route(
        self, plan: Plan, progress: Progress, sizing: Sizing, /
    ) -> tuple[Outcome, RolloutState]:
        """Build the service with the weight of `progress`, and observe whether that is served."""

    def complete(self, outcome: Outcome, state: RolloutState, sizing: Sizing, /) -> Outcome:
        """Return the outcome with the state, and with what else the pods need."""


def reconcile(scope: ServiceScope, build: Build) -> Outcome:
    """Call `build` with the rollout's weight and record the progress. The plan must be valid."""
    service = scope.service
    if scope.mode == "Knative" and scope.reader.settings.controller.drives_revisions:
        return build(scope)  # `pinned_routes` adds the rollout afterwards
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
    if drained := manual_weights.drain(scope, build, history.progress, canary):
        return storage.write(scope, _add_findings(drained[0], *found), drained[1], history.record)
    handover = None
    if canary:
        adapter = (DeploymentAdapter if scope.is_standard else RevisionAdapter)(scope, build)
        decided, history = adapter.decide(plan, canary, history)
        decided = decision.apply_checks(scope, plan, decided, obstacle)
        outcome = _roll_out(scope, adapter, plan, decided, history.progress)
    else:
        handover = wind_down.size_predictor(scope, history.progress)
        outcome, undone = in_place.watch(scope, plan, build(in_place.set_strategy(scope, history)))
        handover = undone or handover
        outcome = wind_down.report(scope, outcome, handover)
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
    """Build a service without a plan. Its record of models stays only after an abort."""
    stored = None if scope.service.stopped else rollouts.read_progress(scope.service.raw)
    record = aborts.remember(scope)
    aborted = record.aborted if record and not scope.service.stopped else None
    if scope.mode == "Knative":
        sized = revision_weights.reconcile(scope, build, stored)
        outcome, kept = sized or wind_down.release_revisions(scope, build(scope), stored or aborted)
    elif sized := manual_weights.reconcile(scope, build, stored, aborted):
        outcome, kept = sized
    else:
        kept = wind_down.size_predictor(scope, stored)
        outcome = build(scope)
    outcome = wind_down.report(scope, outcome, kept) if stored else outcome
    return storage.write(scope, outcome, kept, record)


def _roll_out(
    scope: ServiceScope, adapter: Adapter, plan: Plan, progress: Progress, stored: Progress | None
) -> Outcome:
    """Build the service with the canary's weight, and observe the rollout."""
    is_new = not (stored and stored.has_same_model(progress))
    progress = next_stable.inherit(scope, progress, stored)
    blocked = obstacles.check_transformer(scope)
    if blocked and is_new and progress.phase == "Progressing":
        progress = rollouts.hold(progress)

    progress, sizing = adapter.size(progress, stored)
    plan = verdicts.select_plan(plan, progress, is_standard=scope.is_standard)
    outcome, state = adapter.route(plan, pod_pools.apply_share(progress, sizing), sizing)
    if outcome.errors and is_new:
        return outcome  # a spec that cannot be built starts no rollout
    outcome = adapter.complete(outcome, pod_pools.add_size(scope, state, progress, sizing), sizing)
    wait = _TRANSFORMER_SPLIT if blocked else next_stable.find_wait(progress)
    if not (wait and outcome.rollout) or progress.phase == "RolledBack":
        return outcome
    message = f"waiting for {wait.subject}"  # keep the weight, but claim no success
    waiting = replace(progress, size=sizing.size, phase="Progressing", message=message)
    outcome = replace(outcome, rollout=replace(outcome.rollout.block(wait), progress=waiting))
    return _add_findings(outcome, blocked) if blocked else outcome


def _add_findings(outcome: Outcome, *found: Finding) -> Outcome:
    return replace(outcome, findings=(*outcome.findings, *found))
