"""Observe the pods of the stable revision and the canary's, and apply `sizing` to them."""

from datetime import timedelta

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.knative import keys
from ingressctl.api.knative.autoscaling import Annotations
from ingressctl.api.kserve.rollout_waits import Lack
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import replace
from ingressctl.api.refs import annotations_of, labels_of, uid_of
from ingressctl.core.kinds import POD
from ingressctl.rollouts.pools import Pool, RolloutCapacity, Sizing
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.pods import pod_health
from ingressctl.sources.kserve.rollouts import pod_pools
from ingressctl.sources.kserve.rollouts.knative import revision_bounds, revision_upkeep
from ingressctl.sources.kserve.rollouts.knative.revision_state import Revision

_METRICS_OF_REQUESTS = (None, "", "concurrency", "rps", "cpu")


def size_revisions(
    scope: ServiceScope,
    progress: Progress,
    stored: Progress | None,
    revisions: tuple[Revision, Revision],
    *,
    has_scaled_followers: bool = False,
    is_atomic: bool = False,
) -> Sizing:
    """Size the stable revision and the canary's, which need not exist yet."""
    stable, canary = revisions
    is_promoted = progress.is_complete or canary.name == stable.name
    if is_promoted:
        stable = canary if canary.raw else stable
    if not (stable.raw and (scope.reader.snapshot.is_live or uid_of(canary.raw))):
        return Sizing(progress.weight)
    split = replace(
        build_split(scope, progress, stored, stable, canary),
        has_scaled_followers=has_scaled_followers,
        is_atomic=is_atomic,
        is_promoting=progress.is_accepted,
        has_started=canary.has_started(progress),
    )
    if is_promoted:
        split = pod_pools.promote(split, split.stable, Pool())
    result = pod_pools.decide(scope, split, progress, stored)
    return replace(result, share=progress.weight) if is_promoted else result


def size_leaving(
    scope: ServiceScope, stored: Progress, stable: Revision, leaving: Revision, served: int
) -> Sizing:
    """Size a replaced canary as in a rollback. The new one is parked, and so uses no capacity."""
    split = build_split(scope, stored, stored, stable, leaving)
    split = replace(split, weight=0, served=served, is_gradual=True)
    split = replace(split, settled=stored.size.settled_share if stored.size else None)
    return pod_pools.decide(scope, split, stored, stored)


def build_split(
    scope: ServiceScope,
    progress: Progress,
    stored: Progress | None,
    stable: Revision,
    canary: Revision,
) -> RolloutCapacity:
    """Return the pods of both revisions, and the shares of a progress."""
    new = read_revision(scope, canary)
    # The canary's own minimum replaces the owner's, so each pod above it shows load.
    new = replace(new, floor=revision_upkeep.get_minimum(scope, canary.name) or new.floor)
    pools = read_revision(scope, stable), new
    labels = {keys.SERVICE: labels_of(stable.raw).get(keys.SERVICE, "")}
    is_over = progress.is_complete and not (stored and stored.size)
    pods = () if is_over else scope.reader.list(POD, scope.service.namespace, labels)
    names = (stable.name, canary.name)
    others = (pod for pod in pods if labels_of(pod).get(keys.REVISION) not in names)
    default = revision_upkeep.load_config(scope).stable_window
    own = Annotations(annotations_of(stable.raw))
    return replace(
        pod_pools.build_split(
            scope, pools, get_mapping(canary.raw or stable.raw, "spec"), progress, stored
        ),
        retired=pod_health.count_room(others, scope.reader, scope.now)[0],
        follows_share=own.get("metric") in _METRICS_OF_REQUESTS,
        window=timedelta(seconds=own.get_seconds("window", default)),
    )


def read_revision(scope: ServiceScope, revision: Revision) -> Pool:
    """Return the pods of a revision."""
    if not revision.raw:
        return Pool()
    own = Annotations(annotations_of(revision.raw))
    minimum, maximum = revision_bounds.read_current(scope, revision.raw)
    pods = scope.reader.list(POD, scope.service.namespace, {keys.REVISION: revision.name})
    ready, shortage = revision.ready_pods, revision.shortage
    placed, overdue = pod_health.count_room(pods, scope.reader, scope.now)
    placed = max(placed, ready)
    # One refused pod makes a revision unready, and a new one stays so below its minimum.
    is_refused = shortage and shortage.lack in (Lack.QUOTA, Lack.ADMISSION)
    is_unready = bool(ready and shortage) and not revision.is_routable
    floors = (own.get_int("activation-scale", 0), revision_upkeep.get_minimum(scope, revision.name))
    is_parked = revision_upkeep.is_parked(scope, revision.name)  # its status is stale then
    return Pool(
        ready=ready,
        placed=placed,
        desired=0 if is_parked else revision_upkeep.count_desired(revision.raw),
        minimum=minimum,
        maximum=maximum,
        floor=max(minimum, *floors),
        shortage=shortage,
        is_blocking=is_unready and (bool(is_refused) or ready == placed),
        terminating=overdue,
        failure=pod_health.find_start_failure(pods),
        is_stopped=is_parked,
    )
