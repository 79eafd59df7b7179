"""Collect the facts about a service's model from which `rollouts.verdicts` decides its state."""

from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.rollouts import verdicts
from ingressctl.rollouts.verdicts import Candidate, History
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import restored_revisions
from ingressctl.sources.kserve.rollouts import comparison, gate_metrics, model_identity, target


def decide_canary(scope: ServiceScope, plan: Plan, canary: str, history: History) -> Progress:
    """Return the progress of a canary in Standard mode."""
    model = model_identity.identify_canary(scope, canary)
    return verdicts.decide_canary(describe(scope, plan, canary, model), history)


def decide_observed(
    scope: ServiceScope, plan: Plan, name: str, history: History, model: str, *, is_stable: bool
) -> Progress:
    """Return the progress for the `model` of a component's Revision that KServe has created."""
    candidate = describe(scope, plan, name, model)
    has_stable = bool(restored_revisions.get_stable(scope, name))
    return verdicts.decide_observed(candidate, history, has_stable=has_stable, is_stable=is_stable)


def apply_checks(scope: ServiceScope, plan: Plan, progress: Progress, obstacle: str) -> Progress:
    """Hold a canary at 0% until its comparison has passed, and while its gates have an obstacle."""
    followed = verdicts.select_plan(plan, progress, is_standard=scope.is_standard)
    return gate_metrics.hold(followed, comparison.hold(followed, progress), obstacle)


def describe(scope: ServiceScope, plan: Plan, canary: str, model: str) -> Candidate:
    """Return a model with what the engine must know about its service."""
    service = scope.service
    runtime = inferenceservices.get_recorded_runtime(service.status, service.namespace)
    return Candidate(
        plan,
        canary,
        model,
        revision=target.compute_revision(service, scope.mode, canary, plan),
        own_spec=model_identity.hash_own_spec(scope, canary),
        spec=model_identity.hash_spec(scope, canary),
        runtime=str(runtime or ""),
        is_standard=scope.is_standard,
        is_live=scope.reader.snapshot.is_live,
        assumes_ready=scope.assumes_ready,
    )
