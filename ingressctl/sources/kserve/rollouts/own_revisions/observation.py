"""Determine whether the latest revision is up to date, healthy and routed."""

from collections.abc import Iterable

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.kserve.rollouts import Progress, RolloutState
from ingressctl.api.observed_generation import is_outdated
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.results.outcome import Child, Outcome
from ingressctl.core.status import conditions
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts import target, workload_state
from ingressctl.sources.kserve.rollouts.knative import (
    frozen_routes,
    revision_state,
    revision_traffic,
)
from ingressctl.sources.kserve.rollouts.knative.revision_state import Revision


def observe(scope: ServiceScope, plan: Plan, progress: Progress, outcome: Outcome) -> RolloutState:
    """Return the state of the rollout after a reconcile."""
    status = _get_knative_status(scope, progress.canary, outcome.children)
    canary = find_revision(scope, progress.canary, outcome.children)
    is_updated = (
        canary.name == status.get("latestReadyRevisionName")
        and conditions.get_status(status, "ConfigurationsReady") == "True"
    )
    component = scope.get_component_status(progress.canary)
    stable = get_text(component, "latestRolledoutRevision")
    if stable == canary.name:  # at 100%, the canary already counts as rolled out
        stable = get_text(component, "previousRolledoutRevision")
    ref = scope.build_ref(KNATIVE_SERVICE, scope.service.object_name(progress.canary))
    stored = frozen_routes.with_served_shares(scope, scope.reader.get(ref) or {})
    routed = route_pins.sum_share(stored, canary.name) if status else 0
    is_ready = conditions.get_status(status, "Ready") == "True" and not is_outdated(stored)
    is_served = is_ready or frozen_routes.is_frozen(stored)

    wait = None
    if not (is_updated or progress.has_started(canary.name)):
        wait = revision_state.STARTING if canary.name else revision_state.CREATING
    elif routed != progress.weight or not is_served:
        wait = revision_traffic.describe_wait(stored, canary.name, progress.weight)
    state = RolloutState(
        plan, progress, target.build_names(scope.service, canary.name, stable), is_updated, wait
    )
    if progress.is_complete:
        return state
    if not canary.name:
        return replace(state, share=0, is_share_final=False)
    state = revision_traffic.add_share(scope, state, stored, canary.model)
    if not canary.raw:
        return state
    return revision_state.add_health(scope, state, revision_state.read(scope, stable), canary)


def is_rolled_out(scope: ServiceScope, component: str, children: Iterable[Child]) -> bool:
    """Return whether a Knative component's desired template is its rolled-out revision."""
    status = _get_knative_status(scope, component, children)
    rolled_out = scope.get_component_status(component).get("latestRolledoutRevision")
    return (
        status.get("latestCreatedRevisionName", "") == rolled_out
        and conditions.get_status(status, "ConfigurationsReady") != "Unknown"
    )


def find_revision(scope: ServiceScope, component: str, children: Iterable[Child]) -> Revision:
    """Return the revision of a component's desired template. It has no name until it exists."""
    status = _get_knative_status(scope, component, children)
    is_stale = conditions.get_reason(status, "ConfigurationsReady") == "OutOfDate"
    return revision_state.read(
        scope, "" if is_stale else get_text(status, "latestCreatedRevisionName")
    )


def _get_knative_status(scope: ServiceScope, component: str, children: Iterable[Child]) -> Raw:
    ref = scope.build_ref(KNATIVE_SERVICE, scope.service.object_name(component))
    return workload_state.get_current_status(scope, ref, children)
