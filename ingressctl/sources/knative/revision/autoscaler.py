"""Declare a Revision's PodAutoscaler."""

from ingressctl.api.formats.mappings import omit_empty
from ingressctl.api.knative import keys
from ingressctl.api.refs import Raw, annotations_of, labels_of
from ingressctl.extensions.serving import resources
from ingressctl.sources.knative.common.reconciliation import Reconciliation
from ingressctl.sources.knative.revision import readiness
from ingressctl.sources.knative.revision.view import AUTOSCALING_GROUP, Revision

_CLASS = f"{AUTOSCALING_GROUP}/class"
_DEFAULTED = (_CLASS, f"{AUTOSCALING_GROUP}/metric")
"""Annotations that are defaulted when the PodAutoscaler is created, and kept afterwards."""
_REACHABILITY = {"active": "Reachable", "reserve": "Unreachable"}


def declare(
    state: Reconciliation,
    revision: Revision,
    stored: Raw | None,
    deployment: Raw | None,
    default_class: str,
) -> None:
    """Add the PodAutoscaler. Call this after the Revision's conditions have been updated."""
    current = annotations_of(stored) if stored else {_CLASS: default_class}
    kept = {
        key: value
        for key, value in current.items()
        if key in _DEFAULTED or not key.startswith(AUTOSCALING_GROUP)
    }
    annotations = {**kept, **revision.autoscaler_annotations}
    labels = labels_of(stored) if stored else revision.child_labels
    target = {"apiVersion": "apps/v1", "kind": "Deployment", "name": revision.deployment_name}
    spec = omit_empty(
        containerConcurrency=revision.spec.get("containerConcurrency"),
        scaleTargetRef=target,
        protocolType=revision.protocol,
        reachability=_get_reachability(state, revision, deployment or {}),
    )
    state.add_child(resources.POD_AUTOSCALER, revision.name, labels, annotations, spec=spec)


def _get_reachability(state: Reconciliation, revision: Revision, deployment: Raw) -> str:
    """Return the PodAutoscaler's `reachability`, from the Revision's routing state.

    If all pods fail, the Revision is unreachable and scales to zero despite min-scale.
    """
    has_replicas = (deployment.get("spec") or {}).get("replicas")
    has_ready = (deployment.get("status") or {}).get("readyReplicas")
    if readiness.has_failed(state) and has_replicas and not has_ready:
        return "Unreachable"
    return _REACHABILITY.get(revision.labels.get(keys.ROUTING_STATE, ""), "")
