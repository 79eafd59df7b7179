"""The autoscaler kinds, and the replica count that a workload is guaranteed."""

from ingressctl.api.refs import Raw
from ingressctl.core.kinds import HPA, SCALED_OBJECT

KINDS = (HPA, SCALED_OBJECT)


def get_min_replicas(obj: Raw) -> int | None:
    """Return the minimum replicas of a Deployment or autoscaler, or None if unset."""
    spec = obj.get("spec") or {}
    counts = map(spec.get, ("replicas", "minReplicas", "minReplicaCount"))
    return next((count for count in counts if isinstance(count, int)), None)
