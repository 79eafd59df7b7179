"""The labels and annotations with which Flux and Argo CD track and control an object.

Workloads inherit their owner's metadata. If these keys reached a pod template, suspending a service
or moving it to another Kustomization would restart its pods, or create a new Knative revision.

Argo CD's older tracking label, `app.kubernetes.io/instance`, does reach the pods, because selectors
commonly use it.
"""

from ingressctl.api import backups
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Raw

_DOMAINS = (
    ".fluxcd.io",
    ".argocd.argoproj.io",
    ".argocd-image-updater.argoproj.io",
    ".notifications.argoproj.io",
)


def is_deployer_key(key: str) -> bool:
    """Return whether a label or annotation belongs to Flux or Argo CD."""
    prefix, slash, _ = key.partition("/")
    return bool(slash) and f".{prefix}".endswith(_DOMAINS)


def keep_template_metadata(workload: Raw, stored: Raw | None, owner: Raw) -> Raw:
    """Return a Deployment or Knative Service whose template has the deployers' keys as stored.

    A new template gets none of the owner's. An existing one keeps those that an earlier release
    copied, because removing them would restart the pods too. A key that the user set for the pods
    themselves applies as usual. Velero's labels are treated as `backups` describes.
    """
    workload = backups.keep_template_labels(workload, stored)
    desired, current = _get_template_metadata(workload), _get_template_metadata(stored)
    changed = {}
    for field in ("labels", "annotations"):
        values, inherited = get_mapping(desired, field), get_mapping(owner.get("metadata"), field)
        kept = {k: text for k, text in get_mapping(current, field).items() if is_deployer_key(k)}
        own = {
            key: text
            for key, text in values.items()
            if inherited.get(key) != text or not is_deployer_key(key)
        }
        if (merged := kept | own) != values:
            changed[field] = merged
    if not changed:
        return workload
    metadata = {
        key: text for key, text in {**desired, **changed}.items() if text or key not in changed
    }
    template = {**workload["spec"]["template"], "metadata": metadata}
    return {**workload, "spec": {**workload["spec"], "template": template}}


def _get_template_metadata(workload: Raw | None) -> Raw:
    return get_mapping(workload, "spec", "template", "metadata")
