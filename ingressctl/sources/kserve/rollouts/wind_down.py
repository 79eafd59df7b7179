"""End a rollout whose plan or canary was removed, where ingressctl writes the workloads.

Such an edit moves the traffic, as an abort or a promotion does. Until it has moved and the
autoscaler has seen it, the service keeps an idle progress, which makes the controller return.
"""

from ingressctl.api.kserve.inferenceservices import COMPONENTS
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.kserve.rollout_sizes import STOPPED
from ingressctl.api.kserve.rollouts import Progress, read_progress
from ingressctl.api.records import replace
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.status import outage_events
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import restored_revisions
from ingressctl.sources.kserve.inferenceservice.workloads import canaries
from ingressctl.sources.kserve.rollouts import manual_steps, target
from ingressctl.sources.kserve.rollouts.deployments import sizes
from ingressctl.sources.kserve.rollouts.knative import (
    revision_pools,
    revision_sizes,
    revision_state,
    revision_upkeep,
)
from ingressctl.sources.kserve.rollouts.own_revisions import steering


def size_predictor(scope: ServiceScope, stored: Progress | None) -> Progress | None:
    """Keep a Standard-mode predictor at the service's size, and return the progress to store."""
    if not (scope.is_standard and stored and stored.size):
        return None
    idle = manual_steps.build_idle(stored.canary)
    sizing = sizes.decide(scope, idle, stored)
    sizes.apply(scope, idle, sizing)
    return replace(idle, size=sizing.size) if sizing.size else None


def release_revisions(
    scope: ServiceScope, outcome: Outcome, stored: Progress | None
) -> tuple[Outcome, Progress | None]:
    """Add the patches that follow the end of a split, and return the progress to store."""
    if stored is None and _is_canary_in_the_way(scope):
        stored = manual_steps.build_idle("predictor")
    if stored is None or not scope.reader.snapshot.is_live:
        return outcome, None
    idle = manual_steps.build_idle(stored.canary)
    ended = replace(idle, phase="RolledBack", weight=0)
    canary, *_ = steering.observe(scope, ended, outcome.children)
    stable, before = canary.stable, replace(stored, weight=0, served=None)
    sizing = revision_pools.size_revisions(scope, ended, before, (stable, canary.latest))
    desired = route_pins.sum_share(canary.desired, stable.name, "spec")
    is_moving = route_pins.sum_share(canary.routing, stable.name) < desired
    if desired < FULL_PERCENT:  # the spec gives the latest revision traffic
        sizing = replace(sizing, canary=None)
    # While the latest revision starts, `desired` withholds the traffic that the owner asks for.
    percent = target.get_spec(scope.service, scope.mode, stored.canary).get("canaryTrafficPercent")
    is_stopped = sizing.canary == STOPPED and canary.latest.name != stable.name and percent == 0
    if sizing.size or is_moving or is_stopped:
        patches = tuple(revision_sizes.build_patches(scope, ended, None, sizing, [canary]))
    elif not (patches := tuple(revision_upkeep.restore(scope, COMPONENTS))):
        return outcome, None
    return replace(outcome, patches=(*outcome.patches, *patches)), replace(idle, size=sizing.size)


def _is_canary_in_the_way(scope: ServiceScope) -> bool:
    """Return whether the spec has a canary at 0%, while the stable revision lacks capacity."""
    service = scope.service
    if service.spec.predictor.canaryTrafficPercent != 0 or service.stopped:
        return False
    if not (scope.reader.snapshot.is_live and canaries.is_sized(service, scope.reader)):
        return False
    stable = revision_state.read(scope, restored_revisions.get_stable(scope, "predictor"))
    return bool(stable.shortage and stable.shortage.lacks_room)


def report(scope: ServiceScope, outcome: Outcome, kept: Progress | None) -> Outcome:
    """Add the end of an outage, which the controller itself reports only for an open rollout."""
    events = outage_events.build(read_progress(scope.service.raw), kept)
    return replace(outcome, events=(*outcome.events, *events))
