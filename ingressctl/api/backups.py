"""The labels that Velero adds to every object that it restores.

Workloads inherit their owner's labels. If these reached a pod template, a restore would restart
every pod, and create a new revision of every Knative Service.
"""

from collections.abc import Mapping

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Raw, labels_of

RESTORE_LABEL = "velero.io/restore-name"
_LABELS = frozenset({RESTORE_LABEL, "velero.io/backup-name"})


def get_restore_name(obj: Raw) -> str:
    """Return the restore that created the object or the owner whose labels it has, or ""."""
    return str(get_mapping(obj.get("metadata"), "labels").get(RESTORE_LABEL) or "")


def keep_labels(desired: Mapping[str, str], stored: Raw | None) -> dict[str, str]:
    """Return the labels for a workload's template, with Velero's as the stored one has them."""
    current = get_mapping(_get_template(stored).get("metadata"), "labels")
    kept = {key: current[key] for key in _LABELS if key in current and key in desired}
    return {key: text for key, text in desired.items() if key not in _LABELS} | kept


def keep_template_labels(workload: Raw, stored: Raw | None) -> Raw:
    """Apply `keep_labels` to a Deployment or a Knative Service."""
    template = _get_template(workload)
    if _LABELS.isdisjoint(labels_of(template)):
        return workload
    metadata = {**template["metadata"], "labels": keep_labels(labels_of(template), stored)}
    spec = {**workload["spec"], "template": {**template, "metadata": metadata}}
    return {**workload, "spec": spec}


def _get_template(workload: Raw | None) -> Raw:
    return get_mapping(workload, "spec", "template")
