"""Decide whether a service or graph is cluster-local."""

from ingressctl.api.kserve.config.configmaps import IngressConfig
from ingressctl.api.kserve.inferenceservices import (
    CLUSTER_LOCAL,
    KNATIVE_VISIBILITY,
    KSERVE_VISIBILITY,
)
from ingressctl.api.switches import Switch
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import privacy_signs
from ingressctl.core.source.cluster_local import (
    has_any_local_label,
)
from ingressctl.sources.kserve.common.routable import RoutableObject


def has_local_label(service: RoutableObject, mode: str, reader: Reader) -> bool:
    """Check the mode's label, or either mode's if the switch is on, and the signs."""
    if privacy_signs.find_unenforced_privacy_setting(service.raw, reader):
        return True
    if reader.is_enabled(Switch.BOTH_VISIBILITY_LABELS):
        return has_any_local_label(service.labels)
    label = KSERVE_VISIBILITY if mode == "Standard" else KNATIVE_VISIBILITY
    return service.labels.get(label) == CLUSTER_LOCAL


def has_local_workloads(service: RoutableObject, reader: Reader) -> bool:
    """Return whether the Knative Services get Knative's label. KServe passes on only that one."""
    if not reader.settings.controller.workloads.closes_private_hosts:
        return service.labels.get(KNATIVE_VISIBILITY) == CLUSTER_LOCAL
    return has_local_label(service, "Knative", reader)


def is_local_in_standard_mode(
    service: RoutableObject, ingress: IngressConfig, reader: Reader
) -> bool:
    """Return whether the label or the ingress domain makes the service cluster-local."""
    private = ""
    if reader.is_enabled(Switch.CUSTOM_CLUSTER_DOMAIN):
        private = f"svc.{reader.settings.cluster_domain}"
    has_local_domain = ingress.ingressDomain in ("svc.cluster.local", private)
    return has_local_label(service, "Standard", reader) or has_local_domain


def is_unexposed(service: RoutableObject, ingress: IngressConfig, reader: Reader) -> bool:
    """Return whether a Standard-mode service or graph gets no route at a public gateway."""
    return ingress.disableIngressCreation or is_local_in_standard_mode(service, ingress, reader)
