"""Play Knative's webhook for the Services that KServe's kinds generate."""

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.knative import serving_config
from ingressctl.api.knative.admission import fields
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, controller_ref, kind_of, ref_of, uid_of
from ingressctl.api.refusals import FieldError
from ingressctl.core.kinds import CONFIG_MAP, KNATIVE_SERVICE
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.sources import registry

MISSING_IMAGE = fields.format_absence("image")
"""The refusal of a predictor whose runtime is not in the input, among others."""


def rejects_update(obj: Raw, snapshot: Snapshot, settings: Settings) -> bool:
    """Return whether a running Knative Service keeps its template, as the new one is refused."""
    stored = snapshot.get(ref_of(obj)) if kind_of(obj) == KNATIVE_SERVICE else None
    return stored is not None and rejects_change(stored, obj, snapshot, settings)


def rejects_change(stored: Raw, obj: Raw, snapshot: Snapshot, settings: Settings) -> bool:
    """Return whether Knative's webhook would reject the change from `stored` to `obj`.

    Unlike in `rejects_update`, the snapshot need not have the earlier version.
    """
    if controller_ref(stored) is None:
        return False
    if get_mapping(obj, "spec", "template") == get_mapping(stored, "spec", "template"):
        return False
    if not _is_refused(obj, snapshot, settings):
        return False
    # The Service of a baseline of manifests runs only if the webhook accepts it.
    return bool(uid_of(stored)) or not _is_refused(stored, snapshot, settings)


def _is_refused(obj: Raw, snapshot: Snapshot, settings: Settings) -> bool:
    return any(refusal.message != MISSING_IMAGE for refusal in review(obj, snapshot, settings))


def review(obj: Raw, snapshot: Snapshot, settings: Settings) -> tuple[FieldError, ...]:
    """Return the reasons for which the webhook refuses a generated Service."""
    refusals = _admit(obj, snapshot, settings)
    stored = snapshot.get(ref_of(obj))
    if refusals or stored is None or not _lacks_only_features(snapshot, settings):
        return refusals
    # Assume the default flags, except for the fields that the cluster has already accepted.
    metadata = {"name": serving_config.FEATURES, "namespace": settings.knative_namespace}
    assumed = snapshot.overlay([{"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata}])
    accepted = _admit(stored, assumed, settings)
    note = f"assuming Knative's defaults, because the dump lacks {serving_config.FEATURES}"
    return tuple(
        replace(refusal, message=f"{refusal.message} ({note})")
        for refusal in _admit(obj, assumed, settings)
        if refusal not in accepted
    )


def _lacks_only_features(snapshot: Snapshot, settings: Settings) -> bool:
    """Return whether the input has a cluster's Knative configuration, but not its feature flags."""
    network, features = (
        snapshot.get(Ref(*CONFIG_MAP, settings.knative_namespace, name))
        for name in ("config-network", serving_config.FEATURES)
    )
    return features is None and network is not None and bool(uid_of(network))


def _admit(obj: Raw, snapshot: Snapshot, settings: Settings) -> tuple[FieldError, ...]:
    # Admission skips the objects that a controller owns or a cluster has stored.
    metadata = {**obj["metadata"], "ownerReferences": [], "uid": ""}
    manifest = {**obj, "metadata": metadata, "status": {}}
    admit = registry.ADMISSION[KNATIVE_SERVICE]
    result = admit(manifest, old=None, snapshot=snapshot, settings=settings)
    return tuple(result.refusals) if result else ()
