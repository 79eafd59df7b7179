"""Apply `sizing` to the pods that an adapter has observed."""

from __future__ import annotations

from ingressctl.api.kserve.rollout_waits import Reason
from ingressctl.api.kserve.rollouts import Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.rollouts import sizing
from ingressctl.rollouts.sizing import Pool, Sizing, Split
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope


def build_split(stable: Pool, canary: Pool, progress: Progress, stored: Progress | None) -> Split:
    """Return the two versions with the shares of the progress."""
    served = stored.share if stored and stored.has_same_model(progress) else 0
    return Split(stable, canary, progress.weight, served, is_open=progress.phase != "RolledBack")


def decide(
    scope: ServiceScope, split: Split, progress: Progress, stored: Progress | None
) -> Sizing:
    """Return the sizes and the share, and reconcile again when they are due to change."""
    if scope.now is None:
        return Sizing(progress.weight)
    result = sizing.decide(split, stored.size if stored else None, scope.now)
    if scope.reader.snapshot.is_live:
        if result.due and result.due > scope.now:
            scope.reader.requeue_after((result.due - scope.now).total_seconds())
        return result
    # A preview shows the end of a change, but keeps the limit that the controller has set.
    if stored is None or not (stored.has_same_model(progress) and stored.weight == progress.weight):
        return Sizing(progress.weight)
    if result.size and result.size.release_at and not (stored.size and stored.size.release_at):
        return Sizing(progress.weight)
    is_limited = stored.wait == Reason.PODS
    return replace(result, share=stored.share if is_limited else progress.weight)


def add_size(state: RolloutState, progress: Progress, result: Sizing) -> RolloutState:
    """Complete a state that was observed at the limited share with the step's own weight."""
    state = replace(
        state, progress=replace(state.progress, weight=progress.weight, size=result.size)
    )
    if result.wait and (state.wait is None or state.wait.reason == Reason.GATEWAY):
        return replace(state, wait=result.wait)
    return state
