"""Read from a stored object how Argo CD or Flux departs from a plain apply."""

from ingressctl.api.refs import Raw, annotations_of, labels_of
from ingressctl.core.drift import managed_fields

INSTANCE_LABEL = "app.kubernetes.io/instance"
_TRACKING_ID = "argocd.argoproj.io/tracking-id"
_FLUX_PREFIX = "kustomize.toolkit.fluxcd.io/"
FLUX_POLICY = f"{_FLUX_PREFIX}ssa"


def has_tracking_label(live: Raw) -> bool | None:
    """Return whether Argo CD sets the object's instance label, or None if nothing shows that.

    It did so by default before 3.0, and overwrites the manifest's value with its application's.
    """
    label, annotations = labels_of(live).get(INSTANCE_LABEL), annotations_of(live)
    if not label or "argocd.argoproj.io/instance" in labels_of(live):
        return False
    if tracking_id := annotations.get(_TRACKING_ID):  # Argo CD can be configured to set both
        return tracking_id.partition(":")[0] == label
    if managers := [str(entry.get("manager")) for entry in managed_fields.list_entries(live)]:
        return any(manager.startswith("argocd") for manager in managers)
    keys = (*labels_of(live), *annotations)
    return False if any(".fluxcd.io/" in key or "helm.sh/release" in key for key in keys) else None


def is_merged_by_flux(live: Raw, manifest: Raw) -> bool:
    """Return whether Flux is configured to leave the fields of other writers alone."""
    return "merge" in (_get_flux_policy(live), _get_flux_policy(manifest))


def is_skipped_by_flux(live: Raw, manifest: Raw) -> bool:
    """Return whether Flux has applied an object, and is configured not to update it."""
    if f"{_FLUX_PREFIX}name" not in labels_of(live):
        return False
    return _get_flux_policy(manifest) in ("ifnotpresent", "ignore")


def _get_flux_policy(obj: Raw) -> str:
    return str(annotations_of(obj).get(FLUX_POLICY) or labels_of(obj).get(FLUX_POLICY)).lower()
