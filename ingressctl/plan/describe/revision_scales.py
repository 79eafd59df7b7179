"""Report the size of each Knative revision, and the reason for it."""

from ingressctl.api.knative import keys
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, labels_of
from ingressctl.core.results.scaling import SCALE_REASON
from ingressctl.core.snapshot import Snapshot
from ingressctl.extensions.serving.resources import POD_AUTOSCALER
from ingressctl.plan.describe import ready_state
from ingressctl.plan.describe.owner_chain import OwnerNode
from ingressctl.plan.routing import activator_path


class RevisionScale(Record):
    """A revision's replica counts and activator mode, each None if unknown."""

    revision: str
    desired: int | None
    actual: int | None
    reason: str
    uses_activator: bool | None


def find(node: OwnerNode, snapshot: Snapshot) -> tuple[RevisionScale, ...]:
    """Return the scale of each revision in an object's tree that has a PodAutoscaler."""
    return tuple(
        _read(item, item.obj, snapshot)
        for item in node.walk()
        if item.ref.group_kind == POD_AUTOSCALER.identity and item.obj is not None
    )


def _read(node: OwnerNode, autoscaler: Raw, snapshot: Snapshot) -> RevisionScale:
    status = autoscaler.get("status") or {}
    recorded = (status.get("annotations") or {}).get(SCALE_REASON)
    return RevisionScale(
        labels_of(autoscaler).get(keys.REVISION, node.ref.name),
        _parse_count(status.get("desiredScale")),
        _parse_count(status.get("actualScale")),
        str(recorded or _infer_reason(autoscaler)),
        activator_path.is_in_path(node.ref.namespace, node.ref.name, snapshot),
    )


def _parse_count(value: object) -> int | None:
    """Return a pod count, or None if it is unknown.

    The autoscaler writes -1 until it has made a decision.
    """
    return value if isinstance(value, int) and value >= 0 else None


def _infer_reason(autoscaler: Raw) -> str:
    """Derive the reason for a revision's size from its PodAutoscaler's spec and conditions.

    Knative's own autoscaler records no reason.
    """
    if (autoscaler.get("spec") or {}).get("reachability") == "Unreachable":
        return "no route refers to it"
    return ready_state.get_condition(autoscaler, "Active").message
