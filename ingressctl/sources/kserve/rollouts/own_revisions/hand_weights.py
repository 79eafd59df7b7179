"""Size the predictor's revisions for a `canaryTrafficPercent` in the spec, as for a plan's step.

Knative gives each revision the whole of `minReplicas`. So there is nothing to do until the load
takes more than that, or a revision lacks room.
"""

from __future__ import annotations

from collections.abc import Callable

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.kserve import route_pins
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import replace
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.results.outcome import Outcome
from ingressctl.sources.kserve.inferenceservice.reconcile_state import StatusDraft
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workloads import canaries
from ingressctl.sources.kserve.rollouts import hand_steps, target
from ingressctl.sources.kserve.rollouts.knative import (
    revision_pools,
    revision_sizes,
    revision_traffic,
)
from ingressctl.sources.kserve.rollouts.own_revisions import steering

_NAME = "predictor"


def reconcile(
    scope: ServiceScope, build: Callable[[ServiceScope], Outcome], stored: Progress | None
) -> tuple[Outcome, Progress | None] | None:
    """Return the outcome and the progress to store, or None if no revision needs a size."""
    service, size = scope.service, stored.size if stored and stored.canary == _NAME else None
    percent = service.spec.predictor.canaryTrafficPercent
    weight = FULL_PERCENT if percent is None else percent
    if not (scope.reader.snapshot.is_live and canaries.is_sized(service, scope.reader)):
        return None
    if service.stopped or (size.needed == 1 if size else weight == FULL_PERCENT):
        return None
    trial = replace(scope, draft=StatusDraft.of(service, scope.reader))
    versions, *_ = steering.observe(trial, hand_steps.build_idle(_NAME), build(trial).children)
    stable, latest, routing = versions.stable, versions.latest, versions.routing
    # A revision whose minimum does not fit becomes ready only once it has been sized.
    has_no_other = get_text(routing, "status", "latestReadyRevisionName") in (
        stable.name,
        latest.name,
    )
    served = route_pins.sum_share(routing, latest.name)
    if not (stable.raw and has_no_other and (weight or served)) or latest.name == stable.name:
        return None

    is_moving = not revision_traffic.is_final(scope, routing)
    step, before = hand_steps.build(
        scope, stored if size else None, weight, served, is_moving=is_moving
    )
    split = revision_pools.build_split(scope, step, before, stable, latest)
    sizing = hand_steps.decide(scope, split, step, before)
    if sizing.size is None or not latest.has_ready_pod:
        return None
    if not (size or sizing.has_shortage or sizing.size.needed > split.stable.minimum):
        return None
    if sizing.share != weight:
        service = target.with_weight(service, scope.mode, _NAME, sizing.share)
    outcome = build(replace(scope, service=service))
    running = replace(step, canary=_NAME, phase="Progressing")
    patches = revision_sizes.build_patches(scope, running, sizing.wait, sizing, [versions])
    outcome = replace(outcome, patches=(*outcome.patches, *patches))
    return outcome, hand_steps.record(_NAME, split, sizing)
