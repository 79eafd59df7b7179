"""Run a canary as a revision of a Knative Service that ingressctl writes."""

from collections.abc import Callable, Sequence

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.kserve.rollouts import Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.core.kinds import KNATIVE_REVISION, KNATIVE_SERVICE
from ingressctl.core.results.outcome import Child, Outcome
from ingressctl.rollouts import verdicts
from ingressctl.rollouts.pools import Sizing
from ingressctl.rollouts.verdicts import History
from ingressctl.sources.kserve.inferenceservice.reconcile_state import StatusDraft
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import restored_revisions, saved_revisions
from ingressctl.sources.kserve.rollouts import (
    decision,
    model_identity,
    outage_consent,
    target,
)
from ingressctl.sources.kserve.rollouts.knative import next_stable, quick_returns, revision_sizes
from ingressctl.sources.kserve.rollouts.own_revisions import observation, steering
from ingressctl.sources.kserve.rollouts.own_revisions.steering import Component, Steering


class RevisionAdapter:
    """One reconcile of a rollout in Knative mode. `phase.Adapter` describes the methods."""

    def __init__(self, scope: ServiceScope, build: Callable[[ServiceScope], Outcome]) -> None:
        self._scope, self._build = scope, build
        self._children: Sequence[Child] = ()
        self._components: Sequence[Component] = ()
        self._steering = Steering(scope)

    def decide(self, plan: Plan, canary: str, history: History) -> tuple[Progress, History]:
        """Decide the canary's progress, and add its revision's image digests to the history."""
        scope = self._scope
        steering.record_promotion(scope, history.progress)
        trial = replace(scope, draft=StatusDraft.of(scope.service, scope.reader))
        self._children = children = self._build(trial).children
        model = model_identity.identify_component(scope, canary)
        digest = model_identity.hash_images(observation.find_revision(scope, canary, children).raw)
        # After a stop, the first revision has the stable model instead of the manifest's.
        if model and digest and canary not in saved_revisions.read(scope.service.status):
            model += digest
            history = replace(history, record=history.record.add_digest(model))
        else:
            model = history.record.assume_digest(model, history.progress)
        return decide_revision(scope, plan, canary, history, model, children), history

    def size(self, progress: Progress, stored: Progress | None) -> tuple[Progress, Sizing]:
        """Observe the revisions and decide their sizes, which `complete` turns into patches."""
        scope, weighted = self._scope, target.apply_weight(self._scope, progress)
        self._components = steering.observe(weighted, progress, self._children)
        if scope.reader.snapshot.is_live and progress.stage == "Promoting":
            self._components = quick_returns.resume(scope, self._components)
        canary, *followers = self._components
        if scope.reader.snapshot.is_live:  # a command may not have read the Revisions
            progress = canary.replace_lost_stable(progress)
        return progress, revision_sizes.decide(scope, progress, stored, canary, followers)

    def route(self, plan: Plan, progress: Progress, sizing: Sizing) -> tuple[Outcome, RolloutState]:
        """Build the service with the canary's share, and observe its revisions.

        The share replaces `canaryTrafficPercent`, unless `steering` names the revisions.
        """
        weighted = target.apply_weight(self._scope, progress)
        self._steering = steering.steer(weighted, plan, progress, self._components, sizing)
        outcome = self._build(self._steering.scope)
        return outcome, observation.observe(self._steering.scope, plan, progress, outcome)

    def complete(self, outcome: Outcome, state: RolloutState, sizing: Sizing) -> Outcome:
        """Add the patches of the revisions and the rollout's state to the outcome.

        A transformer or explainer that is not ready blocks the model's rollout.
        """
        steered, scope = self._steering, self._steering.scope
        patches = revision_sizes.build_patches(
            scope, state.progress, state.wait, sizing, self._components
        )
        outcome = replace(outcome, patches=(*outcome.patches, *patches))
        if not steered.has_changed_followers:
            state = next_stable.record(scope, state)
        if steered.is_follower_down:
            state = replace(state, is_stable_down=True)
        if steered.wait and state.may_start:
            state = state.block(steered.wait)
        return replace(outcome, rollout=state)


def decide_revision(
    scope: ServiceScope,
    plan: Plan,
    component: str,
    history: History,
    model: str,
    children: Sequence[Child],
) -> Progress:
    """Return the progress of a component in Knative mode. `children` have its desired template."""
    is_saved = component in saved_revisions.read(scope.service.status)
    # After a stop, the children have the stable revision's template instead of the manifest's.
    children = () if is_saved else children
    return verdicts.decide_revision(
        decision.describe(scope, plan, component, model),
        history,
        has_stable=is_saved or bool(restored_revisions.get_stable(scope, component)),
        is_stable=observation.is_rolled_out(scope, component, children),
        was_stable=_was_rolled_out(scope, component, model, children),
        needs_pod=outage_consent.may_stop_stable(scope, component),
    )


def _was_rolled_out(
    scope: ServiceScope, component: str, model: str, children: Sequence[Child]
) -> bool:
    """Recognize the models of the last two stable revisions, which may predate the record."""
    ref = scope.build_ref(KNATIVE_SERVICE, scope.service.object_name(component))
    desired = next((child.body for child in children if child.ref == ref), None)
    if desired is None:
        return False
    status = scope.get_component_status(component)
    template = get_mapping(desired, "spec", "template")
    names = filter(None, map(status.get, ("latestRolledoutRevision", "previousRolledoutRevision")))
    revisions = (scope.reader.get(scope.build_ref(KNATIVE_REVISION, name)) for name in names)
    _, digest = rollouts.split_digest(model)
    return any(
        model_identity.has_model(revision, template)
        and digest in ("", model_identity.hash_images(revision))
        for revision in filter(None, revisions)
    )
