"""Size the predictor's revisions for a `canaryTrafficPercent` in the spec, as for a plan's step.

Knative gives each revision the whole of `minReplicas`. So there is nothing to do until the load
takes more than that, or a revision lacks room.
"""

from collections.abc import Callable

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import replace
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.results.outcome import Outcome
from ingressctl.rollouts.pools import RolloutCapacity, Sizing
from ingressctl.sources.kserve.inferenceservice.reconcile_state import StatusDraft
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workloads import canaries
from ingressctl.sources.kserve.inferenceservice.workloads.builders import knative_traffic
from ingressctl.sources.kserve.rollouts import manual_steps, target
from ingressctl.sources.kserve.rollouts.knative import (
    revision_pools,
    revision_sizes,
    revision_state,
    revision_traffic,
)
from ingressctl.sources.kserve.rollouts.knative.revision_sizes import Versions
from ingressctl.sources.kserve.rollouts.knative.revision_state import Revision
from ingressctl.sources.kserve.rollouts.own_revisions import steering

Build = Callable[[ServiceScope], Outcome]

_NAME = "predictor"
_RUNNING = Progress(_NAME, "Progressing", 1, 1, 0)


def reconcile(
    scope: ServiceScope, build: Build, stored: Progress | None
) -> tuple[Outcome, Progress | None] | None:
    """Return the outcome and the progress to store, or None if no revision needs a size."""
    service, own = scope.service, stored if stored and stored.canary == _NAME else None
    size, percent = own.size if own else None, service.spec.predictor.canaryTrafficPercent
    weight = FULL_PERCENT if percent is None else percent
    if not (scope.reader.snapshot.is_live and canaries.is_sized(service, scope.reader)):
        return None
    if service.stopped or (size.needed == 1 if size else weight == FULL_PERCENT):
        return None
    trial = replace(scope, draft=StatusDraft.of(service, scope.reader))
    versions, *_ = steering.observe(trial, manual_steps.build_idle(_NAME), build(trial).children)
    stable, latest = versions.stable, versions.latest
    if not stable.raw:
        return None
    if own and (drained := _drain(scope, build, own, versions)):
        return drained
    served = route_pins.sum_share(versions.routing, latest.name)
    if latest.name == stable.name or not (weight or served):
        return None
    return _size(scope, build, own if size else None, versions, weight)


def _size(
    scope: ServiceScope, build: Build, stored: Progress | None, versions: Versions, weight: int
) -> tuple[Outcome, Progress | None] | None:
    """Size the revisions for a weight, and return the outcome and the progress to store.

    A revision that replaces a sized canary inherits its need, even before it has a pod.
    """
    stable, latest, routing = versions.stable, versions.latest, versions.routing
    # A revision whose minimum does not fit becomes ready only once it has been sized.
    ready = get_text(routing, "status", "latestReadyRevisionName")
    has_started = latest.has_ready_pod and ready in (stable.name, latest.name)
    if not has_started and (stored is None or route_pins.sum_share(routing, latest.name)):
        return None
    split, sizing = _decide(scope, stored, versions, latest, weight)
    if sizing.size is None:
        return None
    if not (stored or sizing.has_shortage or sizing.size.needed > split.stable.minimum):
        return None
    service = scope.service
    if sizing.share != weight:
        service = target.with_weight(service, scope.mode, _NAME, sizing.share)
    outcome = _add_sizes(scope, build(replace(scope, service=service)), versions, sizing)
    return outcome, manual_steps.record(_NAME, split, sizing)


def _drain(
    scope: ServiceScope, build: Build, stored: Progress, versions: Versions
) -> tuple[Outcome, Progress] | None:
    """Let a reverted or replaced canary keep the traffic that the stable one cannot carry yet."""
    stable, routing, size = versions.stable.name, versions.routing, stored.size
    if not (size and size.missing) or (stored.is_complete and not stored.is_idle):
        return None
    if route_pins.sum_share(routing, stable, "spec") == FULL_PERCENT:
        return None  # the traffic is already on its way back
    serving = (item for item in route_pins.list_targets(routing, "status") if item.get("percent"))
    names = {item.get("revisionName") or "" for item in serving} - {stable, versions.latest.name}
    leaving = revision_state.read(scope, max(names, default=""))
    if not leaving.has_ready_pod:
        return None
    _, sizing = _decide(scope, stored, versions, leaving, 0)
    if not (sizing.share and sizing.size):
        return None
    size = replace(sizing.size, leaving=leaving.name)
    sizing = replace(sizing, share=0, size=size, leaving_share=sizing.share)
    targets = revision_sizes.route_leaving(sizing, stable, route_pins.list_tags(routing))
    service = scope.service.with_raw(knative_traffic.override(scope.service.raw, {_NAME: targets}))
    outcome = _add_sizes(scope, build(replace(scope, service=service)), versions, sizing)
    return outcome, replace(manual_steps.build_idle(_NAME), size=size)


def _decide(
    scope: ServiceScope, stored: Progress | None, versions: Versions, canary: Revision, weight: int
) -> tuple[RolloutCapacity, Sizing]:
    served = route_pins.sum_share(versions.routing, canary.name)
    is_moving = not revision_traffic.is_final(scope, versions.routing)
    step, before = manual_steps.build(scope, stored, weight, served, is_moving=is_moving)
    split = revision_pools.build_split(scope, step, before, versions.stable, canary)
    return split, manual_steps.decide(scope, split, step, before)


def _add_sizes(
    scope: ServiceScope, outcome: Outcome, versions: Versions, sizing: Sizing
) -> Outcome:
    patches = revision_sizes.build_patches(scope, _RUNNING, sizing.wait, sizing, [versions])
    return replace(outcome, patches=(*outcome.patches, *patches))
