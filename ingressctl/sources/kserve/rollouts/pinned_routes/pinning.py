"""Turn a rollout's progress into the traffic of each Route, and into the patches that pin it.

The Route names these revisions in each state:

- At rest, or after a rollback: the *stable* revision alone, which has the last accepted model.
- A new model loads or is compared: the stable revision, and the new one at 0%.
- A step: both, with the step's weights.
- A rollback after the stable revision has shrunk: both, until its pods are back.
- The canary cannot serve: the stable revision alone. Once the traffic has left, the canary returns
  at 0%, so that it can recover.
- Promoted: the new revision alone.

An edit that keeps the model, such as `minReplicas`, gets a revision that is promoted without steps.
During a rollout, it returns the canary to 0% until the new revision is ready, and then the step
starts over. The Routes of a transformer and an explainer are pinned too, so that they change
together with the model. A pinned Route ignores Knative's `rollout-duration`.
"""

from collections.abc import Collection, Iterable, Iterator

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.kserve import rollout_holds, rollouts
from ingressctl.api.kserve.inferenceservices import PREVIOUS_TAG
from ingressctl.api.kserve.pins import rollout_pins, route_pins
from ingressctl.api.kserve.pins.route_pins import Target
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.observed_generation import is_observed
from ingressctl.api.refs import Raw, ref_of, version_of
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.results.outcome import Patch
from ingressctl.core.status import conditions
from ingressctl.core.values import Value
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status.revisions import (
    get_latest_percent,
    get_percent,
)
from ingressctl.sources.kserve.inferenceservice.workloads.builders.knative_traffic import LATEST
from ingressctl.sources.kserve.rollouts.knative import revision_state, revision_traffic
from ingressctl.sources.kserve.rollouts.knative.revision_state import Revision
from ingressctl.sources.kserve.rollouts.pinned_routes import revisions
from ingressctl.sources.kserve.rollouts.pinned_routes.revisions import Component


class Traffic(Value, frozen=True):
    """The stable revision and the targets that a Route must have."""

    stable: str
    targets: list[Target]


def split(progress: Progress, stable: str, canary: str, requested: Collection[str]) -> list[Target]:
    """Return the targets of a progress. `canary` is "" unless it can serve.

    `requested` are the tags that KServe asks for. An accepted model that has taken no steps gets
    all traffic only by becoming the stable one.
    """
    has_tags = LATEST in requested
    has_prev = has_tags or bool(progress.kserve and progress.kserve.keeps_prev)
    tags = [PREVIOUS_TAG] * has_prev + [LATEST] * has_tags
    if progress.phase == "RolledBack" and not (has_tags or progress.weight):
        canary = ""  # Knative then scales it to zero, which makes room for the next model
    is_promoted = progress.shortcut and progress.weight == FULL_PERCENT
    return revision_traffic.split(stable, canary, 0 if is_promoted else progress.weight, tags)


def route_canary(
    scope: ServiceScope, component: Component, progress: Progress, stable: Revision
) -> Traffic:
    """Return the traffic of the component that the plan rolls out."""
    latest = component.latest
    serving = latest.name if latest.can_serve(progress) else ""
    has_all = bool(serving) and progress.weight == FULL_PERCENT and not progress.shortcut
    # Even at 0%, a stable revision that has failed would freeze the Route.
    other = serving if has_all and not stable.is_routable else stable.name
    targets = split(progress, other, serving, route_pins.list_tags(component.service))
    starting = [revision_state.read(scope, progress.next_stable)]
    if progress.phase != "RolledBack":
        starting.append(_find_starting(scope, component))
    return Traffic(
        stable.name, revision_traffic.add_standby(component.routing, targets, stable, starting)
    )


def route_follower(
    scope: ServiceScope, component: Component, progress: Progress, *, is_released: bool
) -> Traffic:
    """Return the traffic of a transformer or explainer. Once released, it has the spec's share."""
    stable, latest = component.stable, component.latest
    tags = route_pins.list_tags(component.service)
    is_held = component.has_new_model and not is_released
    if is_held and progress.phase == "RolledBack":
        return route_alone(component)
    serving = latest.name if latest.is_available else ""
    percent = get_percent(scope.service.raw, component.name) if serving and not is_held else 0
    if percent == FULL_PERCENT or (serving and not stable.raw):
        stable = latest
    targets = revision_traffic.split(stable.name, serving, percent, tags)
    return Traffic(
        stable.name,
        revision_traffic.add_standby(
            component.routing, targets, stable, [_find_starting(scope, component)]
        ),
    )


def _find_starting(scope: ServiceScope, component: Component) -> Revision:
    """Return the latest revision, even if the garbage collector deletes it before it resolves.

    Knative creates it again under the same name, and keeps it once the Route has that name.
    """
    if component.latest.name or not component.is_written:
        return component.latest
    created = revision_state.read(scope, component.created)
    return component.latest if created.is_resolved else created


def route_alone(component: Component) -> Traffic:
    """Return the traffic with only the stable revision."""
    stable, tags = component.stable.name, route_pins.list_tags(component.service)
    return Traffic(stable, revision_traffic.split(stable, "", 0, tags))


def pin(component: Component, traffic: Traffic, record: str | None = None) -> Iterator[Patch]:
    """Yield the next patch. The Knative Service keeps what a new Route or a restore needs.

    Its patch comes second, so that no failure of it delays a rollback.
    """
    route = component.routing
    if not (route and traffic.stable):
        return
    if (
        route_pins.get_stable(route) != traffic.stable
        or route_pins.list_targets(route) != traffic.targets
    ):
        mark = route_pins.build_mark(traffic.stable)
        yield Patch(ref_of(route), {**mark, "spec": {"traffic": traffic.targets}})
        if not route_pins.is_released(component.service, route):
            return
    is_redundant = _is_redundant(component, traffic.stable)
    copy = rollout_pins.build_copy(traffic.stable, record, is_redundant=is_redundant)
    yield Patch(ref_of(component.service), copy)


def _is_redundant(component: Component, stable: str) -> bool:
    """Return whether the traffic that KServe asks for would all go to the stable revision too.

    The webhook for such pins is missing after an outage. If Knative has replaced one, it gets no
    such mark again, so that the other webhook keeps it. That webhook restores the revision that the
    Route names as stable, so the mark stays until that name is right.
    """
    if component.pin.released == stable:
        return route_pins.get_stable(component.routing) != stable
    is_latest = component.is_written and component.latest.name == stable
    return is_latest and get_latest_percent(component.service) == FULL_PERCENT


def unpin(scope: ServiceScope, names: Iterable[str]) -> Iterator[Patch]:
    """Yield the next patches that hand the traffic of these components back to KServe."""
    obj = scope.service.raw
    for name in names:
        service, route = revisions.read_objects(scope, name)
        stable = route_pins.get_stable(route) or route_pins.get_stable(service)
        if not stable:
            continue
        is_stale = get_text(obj, "status", "components", name, rollout_pins.STABLE_FIELD) != stable
        named = {target.get("revisionName") for target in route_pins.list_targets(service)}
        is_used = bool(scope.get_component_spec(name)) and route_pins.is_pinned(route)
        if is_used and is_stale:
            body = rollout_pins.build_stable_patch(name, stable)
            yield Patch(ref_of(obj), body, "status", version_of(obj))
        elif is_used and not named <= {None, stable}:
            continue  # KServe still asks for a retired revision
        elif route_pins.get_stable(service):
            yield Patch(ref_of(service), rollout_pins.build_copy(None, None))
        else:
            yield Patch(ref_of(route), route_pins.build_mark(None))


def remove_hold(obj: Raw, progress: Progress, service: Raw) -> Iterator[Patch]:
    """Yield the patch that removes the field of a hold, once the pin has replaced it.

    KServe's webhook must admit that write, so it waits until nothing else is left to do.
    `service` is the Knative Service of the planned component.
    """
    observed = progress.kserve
    if not (observed and observed.has_hold and observed.pins[progress.canary].stable):
        return
    is_pinned = progress.stage in ("AwaitingApproval", "RolledBack") and _is_pin_kept(service)
    if (progress.stage == "Succeeded" or is_pinned) and progress == rollouts.read_progress(obj):
        body = {"spec": {progress.canary: {rollout_holds.PERCENT_FIELD: None}}}
        yield Patch(ref_of(obj), body, version=version_of(obj))


def _is_pin_kept(service: Raw) -> bool:
    """Return whether the webhook keeps a Knative Service's Route pinned.

    If it was deleted, Knative replaces the pin before it copies
    the Route's status, so the Service never reports other targets than it asks for.
    """
    asks_for_latest, reports_latest = (
        any(target.get("latestRevision") for target in route_pins.list_targets(service, part))
        for part in ("spec", "status")
    )
    is_current = conditions.get_status(get_mapping(service, "status"), "RoutesReady") == "True"
    return is_current and is_observed(service) and asks_for_latest and not reports_latest
