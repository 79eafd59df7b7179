"""Find why the new pods of a Deployment fail while its old pods keep the owner Ready."""

from collections.abc import Iterable, Iterator

from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.plan.describe.owner_chain import OwnerNode
from ingressctl.plan.describe.traffic_splits import TrafficSplit, is_failing


def list_failures(
    node: OwnerNode, splits: Iterable[TrafficSplit]
) -> Iterator[tuple[OwnerNode, OwnerNode]]:
    """Yield each updating Deployment with each of its failing new pods or ReplicaSets.

    Deployments that should get no traffic are skipped, because a rollout does not wait for them.
    """
    idle = {share.backend for split in splits for share in split.shares if share.desired == 0}
    for child in node.children:
        is_awaited = child.ref.group_kind == DEPLOYMENT and child.ref.name not in idle
        if is_awaited and has_old_pods(child):
            yield from ((child, item) for item in _walk_current(child) if is_failing(item))


def has_failing_pods(deployment: OwnerNode) -> bool:
    """Return whether a pod of the current template fails."""
    return any(map(is_failing, _walk_current(deployment)))


def find_crash(deployment: OwnerNode) -> OwnerNode | None:
    """Return a pod of the current template that is in CrashLoopBackOff, or None."""
    nodes = _walk_current(deployment)
    return next((item for item in nodes if item.state.reason == "CrashLoopBackOff"), None)


def has_old_pods(deployment: OwnerNode) -> bool:
    """Return whether pods of an earlier template remain."""
    status = (deployment.obj or {}).get("status") or {}
    return bool((status.get("replicas") or 0) > (status.get("updatedReplicas") or 0))


def _walk_current(deployment: OwnerNode) -> Iterator[OwnerNode]:
    """Yield the current ReplicaSet and its pods, unless the template has just changed again."""
    if deployment.state.reason != "StatusOutdated":
        for replica_set in deployment.list_current_replica_sets():
            yield from replica_set.walk()
