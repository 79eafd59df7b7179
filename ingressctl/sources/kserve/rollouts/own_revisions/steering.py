"""Withhold traffic from the revisions of the Knative Services that ingressctl itself writes.

A step is an ordinary `canaryTrafficPercent`. That gives its share to the latest *ready* revision,
whatever has become of its pods, so a canary that cannot serve needs other targets. So does a
transformer or explainer that changes together with the model, and a step of 100 that can still
fail, since a latest revision with all traffic counts as the stable one.
"""

from collections.abc import Sequence

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.kserve.inferenceservices import PREVIOUS_TAG
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.kserve.pins.rollout_pins import PREVIOUS_FIELD, STABLE_FIELD
from ingressctl.api.kserve.pins.route_pins import Target
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.kserve.rollout_waits import Wait
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.results.outcome import Child
from ingressctl.core.values import Value
from ingressctl.rollouts.pools import Sizing
from ingressctl.sources.kserve.common import visibility
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import (
    restored_revisions,
    saved_revisions,
    workload_status,
)
from ingressctl.sources.kserve.inferenceservice.workloads.builders import knative_traffic
from ingressctl.sources.kserve.rollouts import model_identity, target
from ingressctl.sources.kserve.rollouts.knative import (
    frozen_routes,
    revision_sizes,
    revision_state,
    revision_traffic,
)
from ingressctl.sources.kserve.rollouts.knative.revision_sizes import Versions
from ingressctl.sources.kserve.rollouts.own_revisions import observation


class Steering(Value, frozen=True):
    """The scope in which to build the service, and the state of the components that follow."""

    scope: ServiceScope
    has_changed_followers: bool = False
    wait: Wait | None = None
    is_follower_down: bool = False


class Component(Versions, frozen=True):
    """A component whose `routing` is its stored Knative Service."""

    desired: Raw


def record_promotion(scope: ServiceScope, stored: Progress | None) -> None:
    """Record a revision as stable if it has passed its last step with all traffic.

    The Route names that revision, so this works even if another commit follows.
    """
    if not (stored and stored.is_complete and stored.started):
        return
    ref = scope.build_ref(KNATIVE_SERVICE, scope.service.object_name(stored.canary))
    targets = route_pins.list_targets(scope.reader.get(ref) or {})
    serving = [item.get("revisionName") for item in targets if item.get("percent")]
    stable = restored_revisions.get_stable(scope, stored.canary)
    if serving == [stored.started] and stable not in ("", stored.started):
        status = scope.get_component_status(stored.canary)
        revisions = {STABLE_FIELD: stored.started, PREVIOUS_FIELD: stable}
        scope.draft.set_component(stored.canary, {**status, **revisions})


def observe(scope: ServiceScope, progress: Progress, children: Sequence[Child]) -> list[Component]:
    """Return the planned component and its followers. `children` have the spec's templates."""
    names = (progress.canary, *target.list_followers(scope.service, progress.canary))
    return [_observe(scope, name, children) for name in names]


def steer(
    scope: ServiceScope,
    plan: Plan,
    progress: Progress,
    components: Sequence[Component],
    sizing: Sizing,
) -> Steering:
    """Override the traffic targets of each component whose latest revision must not serve yet.

    `scope` and `progress` have the share that the canary can get for now.
    """
    if progress.is_complete:
        return Steering(scope)
    if not progress.is_accepted:
        scope = _resume_followers(scope, progress.canary)
    canary, *followers = components
    if not (canary.stable.name and canary.desired):
        return Steering(scope)
    changed = [item for item in followers if item.has_new_model]
    if scope.reader.snapshot.is_live:
        wait = _wait_for_followers(scope, progress, changed)
        is_ready = canary.latest.can_serve(progress) and not wait
        is_released = progress.is_accepted and is_ready and progress.weight == FULL_PERCENT
        tags = route_pins.list_tags(canary.routing)
        targets = revision_sizes.route_leaving(sizing, canary.stable.name, tags)
        targets = targets or _build_canary_targets(
            scope, plan, progress, canary, is_ready=is_ready, is_alone=not changed
        )
    else:
        wait, is_released = None, progress.is_accepted
        targets = _list_withheld_targets(canary, progress)
    traffic = {canary.name: targets} if targets else {}
    if not is_released:
        traffic |= {item.name: _withhold(scope, item, progress, ()) for item in changed}
    service = scope.service.with_raw(knative_traffic.override(scope.service.raw, traffic))
    is_down = not progress.is_accepted and _is_any_stable_down(changed)
    return Steering(replace(scope, service=service), bool(changed), wait, is_down)


def _wait_for_followers(
    scope: ServiceScope, progress: Progress, changed: Sequence[Component]
) -> Wait | None:
    """Return the wait for the first changed transformer or explainer that is not ready."""
    for follower in changed:
        if revision_sizes.is_late(scope, follower, progress):
            return target.wait_for_follower(follower.name, follower.latest.shortage)
    return None


def _build_canary_targets(
    scope: ServiceScope,
    plan: Plan,
    progress: Progress,
    canary: Component,
    *,
    is_ready: bool,
    is_alone: bool,
) -> list[Target]:
    """Return the targets that replace the step's `canaryTrafficPercent`, or [] if it can apply."""
    if is_ready:
        is_new = canary.latest.name != canary.stable.name
        return _give_all(canary) if is_new and _is_checked_with_all_traffic(plan, progress) else []
    # A lone accepted model takes over once it is ready, even if the controller is down then.
    is_automatic = progress.is_accepted and is_alone and _is_latest_harmless(canary)
    if is_automatic or not canary.stable.raw:
        return []
    return _withhold_canary(scope, canary, progress)


def _list_withheld_targets(canary: Component, progress: Progress) -> list[Target]:
    """Return the stored targets if the controller has withheld traffic with them, or else [].

    A preview keeps those, although it otherwise shows the state after the pods have started.
    """
    stored = [dict(item) for item in route_pins.list_targets(canary.routing)]
    is_withheld = progress.served == 0 or not any(item.get("latestRevision") for item in stored)
    return stored if is_withheld and canary.latest.name else []


def _is_any_stable_down(components: Sequence[Component]) -> bool:
    return any(item.stable.raw and item.stable.is_down for item in components)


def _resume_followers(scope: ServiceScope, canary: str) -> ServiceScope:
    """Give the saved transformer and explainer a split at 0%, when a service resumes.

    After a stop, only a component with a split gets its stable revision back.
    """
    service, saved = scope.service, saved_revisions.read(scope.service.status)
    for name in target.list_followers(service, canary):
        if name in saved:
            service = target.with_weight(service, scope.mode, name, 0)
    return replace(scope, service=service)


def _observe(scope: ServiceScope, name: str, children: Sequence[Child]) -> Component:
    ref = scope.build_ref(KNATIVE_SERVICE, scope.service.object_name(name))
    stored = scope.reader.get(ref)
    if scope.reader.snapshot.is_live:  # a revision may have been rolled out since the last status
        workload_status.track_rollout(scope, name, stored)
    desired = next((child.body for child in children if child.ref == ref), {})
    stable = revision_state.read(scope, restored_revisions.get_stable(scope, name))
    latest = observation.find_revision(scope, name, children)
    is_replaced = bool(stored and desired) and stable.name not in ("", latest.name)
    template = get_mapping(desired, "spec", "template")
    return Component(
        name=name,
        routing=frozen_routes.with_served_shares(scope, stored or {}),
        created=get_text(stored, "status", "latestCreatedRevisionName"),
        stable=stable,
        latest=latest,
        has_new_model=is_replaced and not model_identity.has_model(stable.raw, template),
        desired=desired,
    )


def _is_latest_harmless(component: Component) -> bool:
    """Return whether `latestRevision` neither freezes the Route nor keeps a retired revision."""
    ready = get_text(component.routing, "status", "latestReadyRevisionName")
    if ready == component.latest.name:
        return component.latest.is_available
    return ready == component.stable.name


def _is_checked_with_all_traffic(plan: Plan, progress: Progress) -> bool:
    """Return whether a canary at 100% still has steps, gates or a pause to pass.

    A canary that has the service's only pod has all traffic from its first step on.
    """
    last = plan.steps[-1]
    is_unfinished = progress.step < progress.steps or last.weight < FULL_PERCENT
    has_checks = is_unfinished or plan.gates or last.pause
    return progress.weight == FULL_PERCENT and bool(has_checks)


def _give_all(canary: Component) -> list[Target]:
    """Return targets that give the canary all traffic, and the stable revision 0%.

    The stable revision keeps its pods for a rollback, unless it would freeze the Route.
    """
    stable = canary.stable if canary.stable.is_routable else canary.latest
    tags = route_pins.list_tags(canary.desired)
    return revision_traffic.split(stable.name, canary.latest.name, FULL_PERCENT, tags)


def _withhold_canary(scope: ServiceScope, canary: Component, progress: Progress) -> list[Target]:
    previous = get_text(scope.get_component_status(canary.name), PREVIOUS_FIELD)
    if previous and canary.stable.name == canary.latest.name and not progress.is_accepted:
        # At a step of 100 without a pause, the canary already counts as rolled out.
        canary = replace(canary, stable=revision_state.read(scope, previous))
        restored_revisions.set_stable(scope, canary.name, previous)
    tags = (PREVIOUS_TAG,) if progress.weight < FULL_PERCENT else ()
    return _withhold(scope, canary, progress, tags)


def _withhold(
    scope: ServiceScope, component: Component, progress: Progress, tags: Sequence[str]
) -> list[Target]:
    """Return targets that give the stable revision all traffic, and keep the component's tags."""
    tags = list(dict.fromkeys((*tags, *route_pins.list_tags(component.desired))))
    if _is_latest_harmless(component) or not component.stable.raw:
        latest, *_ = route_pins.list_targets(component.desired)
        others = [tag for tag in tags if tag != latest.get("tag")]
        stable = route_pins.build_targets(component.stable.name, FULL_PERCENT, others)
        return [{**latest, "percent": 0}, *stable]
    targets = revision_traffic.split(component.stable.name, "", 0, tags)
    # A frozen Route would keep the public hosts of a service that has just become private.
    is_over = progress.phase == "RolledBack" or progress.is_reverted
    if is_over or visibility.has_local_workloads(scope.service, scope.reader):
        return targets
    return revision_traffic.add_standby(
        component.routing, targets, component.stable, [component.latest]
    )
