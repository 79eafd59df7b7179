"""Keep the record of models up to date from the Revisions, which show what KServe really runs."""

from __future__ import annotations

from ingressctl.api.kserve import rollout_holds
from ingressctl.api.kserve.model_records import ModelRecord
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.kserve.rollouts import Observed
from ingressctl.api.records import replace
from ingressctl.sources.kserve.inferenceservice.rollout import model_identity, storage
from ingressctl.sources.kserve.inferenceservice.rollout.acceptance import History
from ingressctl.sources.kserve.inferenceservice.rollout.beside_kserve import revisions
from ingressctl.sources.kserve.inferenceservice.rollout.beside_kserve.revisions import Revisions
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope


def load(
    scope: ServiceScope, plan: Plan, component: str, seen: Revisions
) -> tuple[History, Observed]:
    """Return the history, and what the next progress is about."""
    progress, stored = storage.read(scope)
    if progress is None or progress.kserve is None or progress.canary != component:
        progress, stored = None, None  # another kind of rollout names its models differently
    record = (stored or ModelRecord()).add_result(progress)
    observed = _update(scope, component, progress.kserve if progress else None, seen)

    if not record.accepted and (first := revisions.identify(scope, seen.stable)):
        record = record.accept(first)
    if progress and (promoted := revisions.identify(scope, progress.next_stable)):
        record = record.accept(promoted)
    if plan.skip and plan.skip not in record.skips:
        record = record.use_skip(plan.skip)
        # Without a record, this value may have been used long ago.
        observed = replace(observed, is_skipping=stored is not None)
    if observed.is_skipping and seen.latest:
        record = record.accept(revisions.identify(scope, seen.latest))
        observed = replace(observed, is_skipping=False)

    # While the next revision does not exist, only an edit that keeps the model keeps the progress.
    is_same = progress and progress.kserve and progress.kserve.source == observed.source
    if progress and not seen.latest and (observed.is_skipping or not is_same):
        progress = replace(progress, revision="", model="")
    return History(progress, record), observed


def _update(
    scope: ServiceScope, component: str, stored: Observed | None, seen: Revisions
) -> Observed:
    """Storing the `source` of an edited runtime also makes KServe before 0.16 apply that edit."""
    stamp = rollout_holds.get_stamp(scope.service.raw, component)
    source = model_identity.identify_component(scope, component)
    if stored and stored.stamp == stamp:
        return replace(stored, revision=seen.latest, source=source)
    return Observed(stamp, seen.latest, source)
