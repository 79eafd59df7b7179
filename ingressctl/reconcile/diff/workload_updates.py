"""Decide whether a stored workload needs an update, and build the update.

The API server defaults many workload fields, so the desired spec only has to be a subset of the
stored one. Removed fields are detected through `managedFields`.
"""

from collections.abc import Mapping
from typing import Any

from ingressctl.api.kserve.inferenceservices import STOP_ANNOTATION
from ingressctl.api.kserve.rollouts import EARLIER_PODS_ANNOTATION, STATE_ANNOTATIONS
from ingressctl.api.refs import Raw, annotations_of, group_of, is_alias, labels_of
from ingressctl.api.switches import Switch
from ingressctl.core.drift import spec_comparison, workloads
from ingressctl.core.snapshot import Reader

MANAGED_ANNOTATIONS = (
    "serving.knative.dev/rollout-duration",
    "serving.knative.openshift.io/enablePassthrough",
    *STATE_ANNOTATIONS,
)
"""The Knative Service annotations that ingressctl manages. All others are preserved."""


AUTOSCALER_KINDS = frozenset({"HorizontalPodAutoscaler", "ScaledObject", "OpenTelemetryCollector"})
"""The kinds used for autoscaling, whose specs are largely filled in by defaulting."""


AUTOSCALER_ANNOTATIONS = (STOP_ANNOTATION, "serving.kserve.io/autoscalerClass")
"""Annotations whose change triggers an autoscaler update."""


def is_workload(obj: Raw) -> bool:
    """Return whether the object belongs to a workload rather than to routing."""
    kind = obj.get("kind")
    if kind in AUTOSCALER_KINDS or kind in ("Deployment", "ConfigMap"):
        return True
    return kind == "Service" and not is_alias(obj)


def changes_ports(stored: Raw, desired: Raw) -> bool:
    """Return whether a Service update adds a port or points one at another container port."""
    if (desired.get("apiVersion"), desired.get("kind")) != ("v1", "Service"):
        return False
    return not _port_targets(desired) <= _port_targets(stored)


def _port_targets(service: Raw) -> set[tuple[Any, Any]]:
    ports = (service.get("spec") or {}).get("ports") or ()
    return {(port.get("port"), port.get("targetPort")) for port in ports}


def compute_update(stored: Raw, desired: Raw, reader: Reader) -> Raw | None:
    """Return the object that should replace `stored`, or None if it is up to date."""
    if desired.get("kind") == "Deployment":
        return _update_deployment(stored, desired)
    if desired.get("kind") == "ConfigMap":
        return _update_config_map(stored, desired)
    if desired.get("kind") in AUTOSCALER_KINDS:
        is_hpa = desired["kind"] == "HorizontalPodAutoscaler"  # KServe always rewrites an HPA
        sync_metadata = is_hpa or reader.is_enabled(Switch.SYNC_SERVICE_METADATA)
        return _update_autoscaler(stored, desired, sync_metadata=sync_metadata)
    if group_of(str(desired.get("apiVersion") or "")):
        return _update_knative_service(stored, desired)
    return _update_service(
        stored, desired, sync_metadata=reader.is_enabled(Switch.SYNC_SERVICE_METADATA)
    )


def _update_service(stored: Raw, desired: Raw, *, sync_metadata: bool) -> Raw | None:
    """Compare ports and selector, and labels and annotations if `sync_metadata` is set."""
    desired_spec, stored_spec = desired["spec"], stored.get("spec") or {}
    same = all(desired_spec.get(key) == stored_spec.get(key) for key in ("ports", "selector"))
    if same and not (sync_metadata and spec_comparison.has_different_metadata(stored, desired)):
        return None
    return _build_update(stored, desired, {**stored_spec, **desired_spec})


def _update_autoscaler(stored: Raw, desired: Raw, *, sync_metadata: bool) -> Raw | None:
    """Compare the spec and key annotations, and all metadata if `sync_metadata` is set."""
    desired_spec, stored_spec = desired["spec"], stored.get("spec") or {}
    new, old = annotations_of(desired), annotations_of(stored)
    same = (
        all(new.get(key) == old.get(key) for key in AUTOSCALER_ANNOTATIONS)
        and spec_comparison.is_subset(desired_spec, stored_spec)
        and not workloads.has_unwanted_fields(stored, desired)
    )
    if same and not (sync_metadata and spec_comparison.has_different_metadata(stored, desired)):
        return None
    return _build_update(stored, desired, desired_spec)


def _update_config_map(stored: Raw, desired: Raw) -> Raw | None:
    """Compare labels and data. Data keys added by others are removed."""
    has_labels = labels_of(desired).items() <= labels_of(stored).items()
    if has_labels and stored.get("data") == desired["data"]:
        return None
    return {**merge_metadata(stored, desired), "data": desired["data"]}


def _update_deployment(stored: Raw, desired: Raw) -> Raw | None:
    """Replace the spec, keeping the immutable selector and any autoscaled replicas."""
    before, after = (annotations_of(obj).get(EARLIER_PODS_ANNOTATION) for obj in (stored, desired))
    if before == after and workloads.has_desired_spec(stored, desired):
        return None
    stored_spec = stored.get("spec") or {}
    kept = {key: stored_spec[key] for key in ("selector", "replicas") if key in stored_spec}
    return _build_update(
        stored, desired, workloads.keep_foreign_fields(stored, kept | desired["spec"])
    )


def _update_knative_service(stored: Raw, desired: Raw) -> Raw | None:
    """Compare labels, traffic, template and managed annotations, keeping other ones."""
    desired_annotations = annotations_of(desired)
    foreign = {
        key: text for key, text in annotations_of(stored).items() if key not in MANAGED_ANNOTATIONS
    }
    annotations = {**foreign, **desired_annotations}
    desired_spec, stored_spec = desired["spec"], stored.get("spec") or {}
    if (
        labels_of(stored) == labels_of(desired)
        and annotations_of(stored) == annotations
        and _get_traffic(desired_spec) == _get_traffic(stored_spec)
        and workloads.has_desired_spec(stored, desired)
    ):
        return None
    template = workloads.keep_foreign_fields(stored, desired_spec)["template"]
    updated = _build_update(stored, desired, {**desired_spec, "template": template})
    return {**updated, "metadata": {**updated["metadata"], "annotations": annotations}}


def _get_traffic(spec: Mapping[str, Any]) -> Any:
    """Return `spec.traffic`, defaulting to 100% for the latest ready revision."""
    return spec.get("traffic") or [{"latestRevision": True, "percent": 100}]


def _build_update(stored: Raw, desired: Raw, spec: Mapping[str, Any]) -> dict[str, Any]:
    """Return the desired object with `spec` and the server-managed metadata."""
    return {**merge_metadata(stored, desired), "spec": dict(spec)}


def merge_metadata(stored: Raw, desired: Raw) -> dict[str, Any]:
    """Return the desired object with the stored one's server-managed metadata."""
    meta = dict(stored.get("metadata") or {})
    for key in ("labels", "annotations", "ownerReferences"):
        meta.pop(key, None)
    meta.update(desired.get("metadata") or {})
    return {**stored, **desired, "metadata": meta}
