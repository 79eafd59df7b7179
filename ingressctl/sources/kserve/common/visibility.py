"""Decide whether a service or graph is cluster-local."""

from __future__ import annotations

from collections.abc import Mapping

from ingressctl.api.kserve.configmaps import IngressConfig
from ingressctl.api.kserve.inferenceservices import (
    CLUSTER_LOCAL,
    KNATIVE_VISIBILITY,
    KSERVE_VISIBILITY,
)
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core.outcome import Keep
from ingressctl.core.world import Reads
from ingressctl.sources.kserve.common.routable import RoutableObject


def has_local_label(service: RoutableObject, mode: str, reads: Reads) -> bool:
    """Check the mode's visibility label, or either mode's if the switch is on."""
    if reads.differs(Switch.BOTH_VISIBILITY_LABELS):
        return has_any_local_label(service.labels)
    label = KSERVE_VISIBILITY if mode == "Standard" else KNATIVE_VISIBILITY
    return service.labels.get(label) == CLUSTER_LOCAL


def has_any_local_label(labels: Mapping[str, str]) -> bool:
    """Return whether the Knative or the KServe visibility label is cluster-local."""
    return CLUSTER_LOCAL in (labels.get(KNATIVE_VISIBILITY), labels.get(KSERVE_VISIBILITY))


def is_marked_private(obj: Raw) -> bool:
    """Check both visibility labels on a raw object, which may be malformed."""
    metadata = obj.get("metadata")
    labels = metadata.get("labels") if isinstance(metadata, Mapping) else None
    return isinstance(labels, Mapping) and has_any_local_label(labels)


def keep_after_failure(obj: Raw, *, hides: bool) -> Keep:
    """Return the retention policy for a failed reconcile.

    Existing objects are kept. If `hides` is set, public routes of an owner labelled cluster-local
    are removed anyway. Both visibility labels count because the mode may be unknown.
    """
    return Keep(everything=True, hidden=hides and is_marked_private(obj))


def is_local_in_standard_mode(
    service: RoutableObject, ingress: IngressConfig, reads: Reads
) -> bool:
    """Return whether the label or the ingress domain makes the service cluster-local."""
    private = (
        f"svc.{reads.settings.cluster_domain}"
        if reads.differs(Switch.CUSTOM_CLUSTER_DOMAIN)
        else ""
    )
    return has_local_label(service, "Standard", reads) or ingress.ingressDomain in (
        "svc.cluster.local",
        private,
    )
