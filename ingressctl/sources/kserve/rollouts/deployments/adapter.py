"""Run a canary as a second Deployment, whose share is a weight in the service's routes."""

from collections.abc import Callable

from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.kserve.rollouts import Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.results.outcome import Outcome
from ingressctl.rollouts.pools import Sizing
from ingressctl.rollouts.verdicts import History
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import promotions
from ingressctl.sources.kserve.rollouts import (
    decision,
    obstacles,
    target,
)
from ingressctl.sources.kserve.rollouts.deployments import observation, sizes


class DeploymentAdapter:
    """One reconcile of a rollout in Standard mode. `phase.Adapter` describes the methods."""

    def __init__(self, scope: ServiceScope, build: Callable[[ServiceScope], Outcome]) -> None:
        self._scope, self._build = scope, build

    def decide(self, plan: Plan, canary: str, history: History) -> tuple[Progress, History]:
        """Decide the canary's progress.

        The history is returned unchanged, since the pods add nothing to it.
        """
        return decision.decide_canary(self._scope, plan, canary, history), history

    def size(self, progress: Progress, stored: Progress | None) -> tuple[Progress, Sizing]:
        """Decide the sizes, and store them in the draft, from which Deployments are built."""
        sizing = sizes.decide(self._scope, progress, stored)
        sizes.apply(self._scope, progress, sizing)
        return replace(progress, fixed_pods=sizes.count_fixed_pods(self._scope, progress)), sizing

    def route(
        self, plan: Plan, progress: Progress, _sizing: Sizing
    ) -> tuple[Outcome, RolloutState]:
        """Build the service with the share in place of `trafficPercent`, and observe its pods."""
        scope = target.apply_weight(self._scope, progress)
        outcome = self._build(scope)
        return outcome, observation.observe(scope, plan, progress, outcome)

    def complete(self, outcome: Outcome, state: RolloutState, _sizing: Sizing) -> Outcome:
        """Add the rollout's state to the outcome, and keep a demoted predictor.

        A blocked rollout moves no traffic, so it has no predictor to keep.
        """
        if not obstacles.check_transformer(self._scope):
            outcome = _keep_demoted_predictor(self._scope, state, outcome)
        return replace(outcome, rollout=state)


def _keep_demoted_predictor(scope: ServiceScope, state: RolloutState, outcome: Outcome) -> Outcome:
    """Leave the predictor's pods alone until the canary has taken over their model and traffic.

    Reverting a promotion gives the predictor an older model, which is not meant to serve.
    """
    is_returning = state.progress.shortcut == "Accepted" and state.progress.phase == "Progressing"
    if not (is_returning and state.plan.steps[-1].weight == FULL_PERCENT):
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
