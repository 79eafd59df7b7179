"""Size the revisions of a rollout in Knative mode, whoever writes their Knative Services.

The component with the plan is sized by `sizing`. The service's other components, such as its
transformer, are *followers*. A follower that changes with the model gets all traffic at once, so
its new revision is scaled to the size of its stable one before the steps begin.

An edit that keeps a follower's model, such as its `minReplicas`, is not held back.
"""

from collections.abc import Collection, Iterable, Iterator, Sequence

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.knative import keys
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.kserve.pins.route_pins import Target
from ingressctl.api.kserve.rollout_sizes import STOPPED, Scale
from ingressctl.api.kserve.rollout_waits import Reason, Wait
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, labels_of
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.results.outcome import Patch
from ingressctl.core.values import Value
from ingressctl.rollouts import room, verdicts
from ingressctl.rollouts.pools import Pool, RolloutCapacity, Sizing
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import restored_revisions
from ingressctl.sources.kserve.rollouts import pod_pools
from ingressctl.sources.kserve.rollouts.knative import (
    frozen_routes,
    revision_bounds,
    revision_pools,
    revision_state,
    revision_traffic,
    revision_upkeep,
)
from ingressctl.sources.kserve.rollouts.knative.revision_state import Revision
from ingressctl.sources.kserve.rollouts.knative.revision_upkeep import Upkeep


class Versions(Value, frozen=True):
    """A component's stable revision and that of its current spec."""

    name: str
    routing: Raw
    """The object with its traffic targets: the Route beside KServe, else the Knative Service."""
    created: str
    """The name of the revision that Knative has created last, whichever spec it has."""
    stable: Revision
    latest: Revision
    has_new_model: bool

    def replace_lost_stable(self, progress: Progress) -> Progress:
        """Let the latest revision serve if the stable one no longer exists."""
        is_lost, can_serve = self.stable.is_lost, self.latest.is_available
        return verdicts.replace_lost_stable(progress, is_lost=is_lost, can_serve=can_serve)


def decide(
    scope: ServiceScope,
    progress: Progress,
    stored: Progress | None,
    canary: Versions,
    followers: Sequence[Versions],
) -> Sizing:
    """Return the canary's share for now, and the sizes of the planned component."""
    if stored and (draining := _drain(scope, stored, canary)):
        return draining
    if stored and stored.has_same_model(progress) and not canary.has_new_model:
        stored = _count_only_latest(scope, stored, canary)
    serving = (item.latest if item.has_new_model else item.stable for item in followers)
    return revision_pools.size_revisions(
        scope,
        progress,
        stored,
        (canary.stable, canary.latest),
        has_scaled_followers=any(revision_upkeep.get_minimum(scope, item.name) for item in serving),
        is_atomic=bool(progress.shortcut) and any(item.has_new_model for item in followers),
    )


def _count_only_latest(scope: ServiceScope, stored: Progress, canary: Versions) -> Progress:
    """Return the progress with the share of the latest revision alone.

    The stored share is that of the model, which is 100 if the stable revision has that model too.
    """
    if stored.is_complete or canary.latest.name in ("", canary.stable.name):
        return stored
    share, size = route_pins.sum_share(canary.routing, canary.latest.name), stored.size
    if size and size.basis and not revision_traffic.is_final(scope, canary.routing):
        share = size.basis.served
    return replace(stored, served=share, size=size and replace(size, settled_share=share))


def _drain(scope: ServiceScope, stored: Progress, canary: Versions) -> Sizing | None:
    """Let a replaced canary keep the traffic that the stable revision cannot carry yet.

    Any edit of the service can replace its revision, even a revert or an approval.
    """
    if not (stored.size and scope.reader.snapshot.is_live):
        return None
    stable = revision_state.read(scope, restored_revisions.get_stable(scope, canary.name))
    name = stored.size.leaving
    if not name and stored.size.missing and (stored.is_open or stored.is_gradual):
        name = stored.next_stable or stored.started
    leaving = revision_state.read(scope, "" if name in (stable.name, canary.latest.name) else name)
    if not (stable.raw and leaving.has_ready_pod):
        return None
    served = route_pins.sum_share(canary.routing, name)
    if revision_traffic.is_final(scope, canary.routing):
        stored = replace(stored, size=replace(stored.size, settled_share=served))
    sizing = revision_pools.size_leaving(scope, stored, stable, leaving, served)
    if not (sizing.share and sizing.size and sizing.wait):
        return None
    subject = f"the {served}% of revision {name} to return, which waits for {sizing.wait.subject}"
    return replace(
        sizing,
        share=0,
        size=replace(sizing.size, ready=0, leaving=name, waiting_for=subject),
        wait=Wait(Reason.DRAINING, subject),
        leaving_share=sizing.share,
    )


def route_leaving(sizing: Sizing, stable: str, tags: Collection[str]) -> list[Target]:
    """Return the targets while a replaced canary has traffic, or []. It keeps no tag."""
    if not (sizing.size and sizing.leaving_share):
        return []
    share = sizing.leaving_share
    kept = route_pins.build_targets(stable, FULL_PERCENT - share, tags)
    return [*route_pins.build_targets(sizing.size.leaving, share), *kept]


def is_late(scope: ServiceScope, follower: Versions, progress: Progress) -> bool:
    """Return whether the model must wait for a changed transformer or explainer."""
    if progress.phase == "RolledBack":
        return False
    if not (follower.has_new_model and follower.latest.is_available):
        return follower.has_new_model
    if progress.started and not progress.held and not progress.is_accepted:
        return False  # it has no traffic yet, so losing a pod need not interrupt a step
    return len(follower.latest.pods.ready) < (_size_follower(scope, follower) or 0)


def build_patches(
    scope: ServiceScope,
    progress: Progress,
    wait: Wait | None,
    sizing: Sizing,
    versions: Sequence[Versions],
    *,
    is_quota_full: bool = False,
) -> Iterator[Patch]:
    """Yield the patches of the revisions, and of the KIngress of each frozen Route."""
    has_shortage = _has_shortage(versions, progress)
    is_exchanging = bool(sizing.size and sizing.size.exchange_at)
    is_short = is_exchanging or has_shortage
    if progress.is_complete:
        # A released revision of an HPA gets a pod again. Parking it for the quota that this fills
        # would repeat without end.
        needs_room = has_shortage
    else:
        needs_room = is_quota_full or is_short or _is_draining(wait)
    # A revision that was stopped under load would start again, where no pod is spare.
    needs_room = needs_room or pod_pools.has_no_spare(scope)
    is_over = progress.is_complete and not (sizing.size or needs_room)
    for item in versions:
        # Until the gateways have the latest split, any revision may still get traffic.
        is_settled = revision_traffic.is_final(scope, item.routing)
        upkeep = Upkeep(
            unchanged=_list_unchanged(item, progress),
            keeps_all_sizes=not is_settled,
            protected=_list_protected(item, progress),
            used=_list_used(scope, item, progress),
            needs_room=needs_room and is_settled,
            keeps_parked=not is_over,
        )
        if item.name == progress.canary:
            upkeep = _add_canary_sizes(scope, upkeep, item, progress, sizing, is_short=is_short)
        elif item.has_new_model:
            upkeep = replace(upkeep, scales=_list_follower_scales(scope, item, progress))
        elif sizing.size:
            upkeep = replace(upkeep, unchanged=(item.stable.name,))
        yield from revision_upkeep.build_patches(scope, item.name, upkeep)
        if item.stable.has_ready_pod and scope.reader.snapshot.is_live:
            yield from frozen_routes.lower_shares(scope, item.routing, item.stable.name)


def _has_shortage(versions: Sequence[Versions], progress: Progress) -> bool:
    """Return whether a revision cannot get its pods. A rolled-back one needs none."""
    needed = [item.stable for item in versions]
    if progress.phase != "RolledBack":
        needed += (item.latest for item in versions)
    return any(revision.shortage for revision in needed)


def _is_draining(wait: Wait | None) -> bool:
    return wait is not None and wait.reason == Reason.DRAINING


def _add_canary_sizes(
    scope: ServiceScope,
    upkeep: Upkeep,
    canary: Versions,
    progress: Progress,
    sizing: Sizing,
    *,
    is_short: bool,
) -> Upkeep:
    """Add the sizes of the component with the plan, and the state of its latest revision."""
    latest = canary.latest
    upkeep = replace(
        upkeep,
        scales=_list_scales(scope, canary, progress, sizing),
        loading=latest.name if _is_loading_late(scope, latest, sizing) else "",
        unstarted=latest.name if _is_unstarted(latest, progress) else "",
    )
    is_in_the_way = is_short or revision_upkeep.is_parked(scope, latest.name)
    if sizing.leaving_share and is_in_the_way:  # the new canary would take the freed room
        return replace(upkeep, used={*upkeep.used} - {latest.name})
    return upkeep


def _list_follower_scales(
    scope: ServiceScope, follower: Versions, progress: Progress
) -> dict[str, Scale | None]:
    """Return the sizes of the revisions of a changed transformer or explainer."""
    pods = None if progress.phase == "RolledBack" else _size_follower(scope, follower)
    sizes = ((follower.stable, None), (follower.latest, Scale(pods) if pods else None))
    return _apply_bounds(scope, sizes)


def _is_loading_late(scope: ServiceScope, canary: Revision, sizing: Sizing) -> bool:
    """Return whether a canary that replaces a stopped stable pod has missed Knative's deadline.

    Knative would replace it, and so double the outage. The plan's own timeout still applies.
    """
    is_in_gap = bool(sizing.size and sizing.size.outage_since) and pod_pools.has_no_spare(scope)
    return is_in_gap and canary.is_past_deadline and canary.has_placed_pod


def _is_unstarted(revision: Revision, progress: Progress) -> bool:
    has_served = revision.has_ready_pod or revision.has_started(progress) or progress.is_complete
    return revision.has_failed and not has_served


def _list_used(scope: ServiceScope, versions: Versions, progress: Progress) -> set[str]:
    """Return the revisions that have traffic or a tag, or that are about to get traffic.

    A stopped revision that only the status still names must not start again.
    """
    routing = versions.routing
    latest_ready = get_text(routing, "status", "latestReadyRevisionName")
    desired = (
        item for item in route_pins.list_targets(routing) if item.get("percent") or item.get("tag")
    )
    served = (
        item
        for item in route_pins.list_targets(routing, "status")
        if item.get("percent")
        and not revision_upkeep.is_parked(scope, item.get("revisionName", ""))
    )
    used = {item.get("revisionName") or latest_ready for item in (*desired, *served)}
    used |= {versions.stable.name, progress.next_stable}
    if progress.phase != "RolledBack":
        used.add(versions.latest.name)
    return used


def _list_protected(versions: Versions, progress: Progress) -> tuple[str, ...]:
    """Return the revisions that Knative must not delete until the newest one is stable."""
    stable = versions.stable.name
    is_finished = stable in ("", versions.created)
    return () if is_finished else (stable, versions.created, progress.next_stable)


def _list_unchanged(versions: Versions, progress: Progress) -> tuple[str, ...]:
    """Return the revision that keeps its size, because it is between two roles.

    That is a stable one whose successor has all traffic, or that of an accepted model which a later
    edit has replaced before it was stable.
    """
    stable, latest = versions.stable.name, versions.latest.name
    if progress.is_complete and latest not in ("", stable):
        return (stable,)
    return () if progress.next_stable in (stable, latest) else (progress.next_stable,)


def _list_scales(
    scope: ServiceScope, canary: Versions, progress: Progress, sizing: Sizing
) -> dict[str, Scale | None]:
    """Return the size of each revision that needs another one than the user has set."""
    sizes: list[tuple[Revision, Scale | None]]
    if sizing.size and sizing.leaving_share:
        leaving = revision_state.read(scope, sizing.size.leaving)
        sizes = [
            (canary.stable, sizing.stable),
            (leaving, sizing.canary),
            (canary.latest, Scale(1)),
        ]
    elif progress.is_complete and not sizing.stable:
        sizes = []  # new bounds come with a new revision, from which they would take the room
    elif progress.is_complete or canary.latest.name == canary.stable.name:
        sizes = [(canary.latest if canary.latest.raw else canary.stable, sizing.stable)]
    elif _has_left(canary, progress) and sizing.canary != STOPPED:
        sizes = [(canary.stable, sizing.stable)]
    else:
        sizes = [(canary.stable, sizing.stable), (canary.latest, sizing.canary)]
    is_succeeded = progress.is_complete and canary.latest.raw and canary.latest != canary.stable
    former = Pool(
        is_stopped=bool(is_succeeded) and revision_upkeep.is_parked(scope, canary.stable.name)
    )
    if room.must_stop(RolloutCapacity(Pool(), former, weight=0, served=0, is_open=False)):
        sizes.append((canary.stable, STOPPED))  # until the status names its successor
    return _apply_bounds(scope, sizes)


def _has_left(canary: Versions, progress: Progress) -> bool:
    """Return whether a rolled-back canary is no longer named by its pinned Route.

    Knative ignores the minimum of such a revision.
    """
    is_unnamed = labels_of(canary.latest.raw).get(keys.ROUTING_STATE) == "reserve"
    return progress.stage == "RolledBack" and is_unnamed and route_pins.is_pinned(canary.routing)


def _apply_bounds(
    scope: ServiceScope, sizes: Iterable[tuple[Revision, Scale | None]]
) -> dict[str, Scale | None]:
    """Complete each size with the owner's bounds. None stands for the one that a revision has."""
    scales: dict[str, Scale | None] = {}
    for revision, given in sizes:
        if not revision.raw:
            continue
        own = revision_bounds.read_own(scope, revision.raw)
        current = revision_bounds.read_current(scope, revision.raw)
        scale = given or Scale(current.minimum)
        if current.maximum != own.maximum and not scale.is_capped:
            scale = scale._replace(maximum=current.maximum)
        if scale != Scale(own.minimum):
            scales[revision.name] = scale
        elif given:
            scales[revision.name] = None
    return scales


def _size_follower(scope: ServiceScope, follower: Versions) -> int | None:
    """Return the minimum of a follower's new revision. Once it is set, it stays."""
    stable, latest = (
        revision_pools.read_revision(scope, item) for item in (follower.stable, follower.latest)
    )
    current = revision_upkeep.get_minimum(scope, follower.latest.name)
    pods = min(stable.desired, latest.maximum or stable.desired)
    return current or (pods if pods > max(latest.minimum, 1) else None)
