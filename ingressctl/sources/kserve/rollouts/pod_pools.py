"""Apply `sizing` to the pods that an adapter has observed."""

from __future__ import annotations

from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.rollout_sizes import Size
from ingressctl.api.kserve.rollout_waits import Reason
from ingressctl.api.kserve.rollouts import Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.rollouts import sizing
from ingressctl.rollouts.pools import Pool, Split
from ingressctl.rollouts.sizing import Sizing
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope


def build_split(
    scope: ServiceScope, stable: Pool, canary: Pool, progress: Progress, stored: Progress | None
) -> Split:
    """Return the two versions with the shares and the clocks of the progress."""
    plan, same = rollouts.read_plan(scope.service.raw), _select_same(progress, stored)
    size = same.size if same else None
    is_rejected = progress.phase == "RolledBack"
    return Split(
        stable,
        canary,
        progress.weight,
        served=same.share if same else 0,
        is_open=not is_rejected,
        settled=size.settled_share if size and not size.leaving else None,
        is_gradual=progress.is_gradual or not is_rejected,
        max_surge=plan.max_surge if plan else None,
        paused_since=progress.serving_since if progress.is_open else None,
        short_since=same.short_since if same else None,
    )


def _select_same(progress: Progress, stored: Progress | None) -> Progress | None:
    return stored if stored and stored.has_same_model(progress) else None


def decide(
    scope: ServiceScope, split: Split, progress: Progress, stored: Progress | None
) -> Sizing:
    """Return the sizes and the share, and reconcile again when they are due to change."""
    if scope.now is None:
        return Sizing(progress.weight)
    size = stored.size if stored else None
    same = _select_same(progress, stored)
    if size and split.is_open and not (same or size.leaving):  # a new rollout has its own exchange
        size = Size(size.needed, size.measured, wanted=size.wanted, release_at=size.release_at)
    result = sizing.decide(split, size, scope.now)
    if scope.reader.snapshot.is_live:
        if result.due and result.due > scope.now:
            scope.reader.requeue_after((result.due - scope.now).total_seconds())
        return result
    # A preview shows the end of a change, but keeps the limit that the controller has set.
    if same is None or same.weight != progress.weight:
        return Sizing(progress.weight)
    if result.size and result.size.release_at and not (same.size and same.size.release_at):
        return Sizing(progress.weight)
    is_limited = same.wait == Reason.PODS
    return replace(result, share=same.share if is_limited else progress.weight)


def add_size(state: RolloutState, progress: Progress, result: Sizing) -> RolloutState:
    """Complete a state that was observed at the limited share with the step's own weight."""
    sized = replace(state.progress, weight=progress.weight, size=result.size)
    state = replace(state, progress=sized, has_shortage=result.has_shortage)
    if result.wait and result.leaving_share:
        return state.block(result.wait)
    if result.wait and (state.wait is None or state.wait.reason == Reason.GATEWAY):
        return replace(state, wait=result.wait)
    return state
