"""Size the revisions of a rollout in Knative mode, whoever writes their Knative Services.

The planned component is sized by `sizing`. A transformer or explainer that changes with it gets all
traffic at once, so its new revision is scaled to the size of the stable one before the steps begin.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.kserve import route_pins
from ingressctl.api.kserve.rollout_waits import Reason, Wait
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.core.results.outcome import Patch
from ingressctl.core.values import Value
from ingressctl.rollouts import verdicts
from ingressctl.rollouts.sizing import Sizing
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts.knative import (
    frozen_routes,
    revision_pools,
    revision_traffic,
    revision_upkeep,
)
from ingressctl.sources.kserve.rollouts.knative.revision_state import Revision
from ingressctl.sources.kserve.rollouts.knative.revision_upkeep import Upkeep


class Versions(Value, frozen=True):
    """A component's stable revision and that of its current spec."""

    name: str
    route: Raw
    """Its Route, or the Knative Service whose traffic ingressctl writes."""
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
    serving = (item.latest if item.has_new_model else item.stable for item in followers)
    is_scaled = any(revision_upkeep.get_minimum(scope, item.name) for item in serving)
    sizing = revision_pools.size_revisions(
        scope, progress, stored, (canary.stable, canary.latest), has_scaled_followers=is_scaled
    )
    if not (progress.shortcut and sizing.wait and any(item.has_new_model for item in followers)):
        return sizing
    # An accepted pair must switch at one moment, even if there is no room for all of its pods.
    if sizing.size and sizing.size.full_at:
        return replace(sizing, share=progress.weight, wait=None)
    return replace(sizing, share=0)


def is_late(scope: ServiceScope, follower: Versions, progress: Progress) -> bool:
    """Return whether the model must wait for a changed transformer or explainer."""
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
    is_rejected = progress.phase == "RolledBack"
    needed = [item.stable for item in versions]
    if not is_rejected:
        needed += (item.latest for item in versions)
    is_draining = wait is not None and wait.reason == Reason.DRAINING
    needs_room = is_quota_full or is_draining or any(revision.shortage for revision in needed)
    for item in versions:
        upkeep = _describe_use(item, progress, needs_room=needs_room)
        if item.name == progress.canary:
            upkeep = replace(upkeep, minima=_list_minima(scope, item, progress, sizing))
        elif item.has_new_model and not is_rejected:
            pods = _size_follower(scope, item)
            upkeep = replace(upkeep, minima={item.latest.name: pods} if pods else {})
        elif sizing.size and upkeep.unchanged is not None and not item.has_new_model:
            upkeep = replace(upkeep, unchanged=(item.stable.name,))
        yield from revision_upkeep.build_patches(scope, item.name, upkeep)
        if item.stable.has_ready_pod and scope.reader.snapshot.is_live:
            yield from frozen_routes.lower_shares(scope, item.route, item.stable.name)


def _describe_use(versions: Versions, progress: Progress, *, needs_room: bool) -> Upkeep:
    """Return which revisions must survive, and which may have pods."""
    stable, route = versions.stable.name, versions.route
    latest_ready = get_text(route, "status", "latestReadyRevisionName")
    desired = (
        item for item in route_pins.list_targets(route) if item.get("percent") or item.get("tag")
    )
    served = (item for item in route_pins.list_targets(route, "status") if item.get("percent"))
    used = {item.get("revisionName") or latest_ready for item in (*desired, *served)}
    used |= {stable, progress.next_stable}
    if progress.phase != "RolledBack":
        used.add(versions.latest.name)
    is_finished = stable in ("", versions.created)
    is_overtaken = progress.next_stable not in (stable, versions.latest.name)
    overtaken = (progress.next_stable,) if is_overtaken else ()
    is_settled = revision_traffic.is_settled(route)  # until then, any revision may have traffic
    return Upkeep(
        unchanged=overtaken if is_settled else None,
        protected=() if is_finished else (stable, versions.created, progress.next_stable),
        used=used,
        needs_room=needs_room and is_settled,
    )


def _list_minima(
    scope: ServiceScope, canary: Versions, progress: Progress, sizing: Sizing
) -> dict[str, int]:
    """Return the minima that differ from the user's."""
    if progress.is_complete or canary.latest.name == canary.stable.name:
        sizes = [(canary.latest if canary.latest.raw else canary.stable, sizing.stable)]
    else:
        sizes = [(canary.stable, sizing.stable), (canary.latest, sizing.canary)]
    if progress.stage == "RolledBack" and _has_tag(canary.route, canary.latest.name):
        # The tag is for debugging, and the stable revision may need the room.
        own = revision_pools.read_revision(scope, canary.latest).minimum
        sizes.append((canary.latest, min(own, 1)))
    return {
        revision.name: pods
        for revision, pods in sizes
        if pods is not None and pods != revision_pools.read_revision(scope, revision).minimum
    }


def _has_tag(route: Raw, revision: str) -> bool:
    targets = route_pins.list_targets(route, "status")
    return any(item.get("tag") and item.get("revisionName") == revision for item in targets)


def _size_follower(scope: ServiceScope, follower: Versions) -> int | None:
    """Return the minimum of a follower's new revision. Once it is set, it can only fall."""
    stable, latest = (
        revision_pools.read_revision(scope, item) for item in (follower.stable, follower.latest)
    )
    current = revision_upkeep.get_minimum(scope, follower.latest.name)
    if latest.shortage and (current or latest.minimum) > 1:
        return max(latest.placed, 1)
    pods = min(stable.desired, latest.maximum or stable.desired)
    return current or (pods if pods > max(latest.minimum, 1) else None)
