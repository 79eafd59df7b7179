"""Declare a Revision's Deployment, and decide when its pods must be replaced.

A label holds a hash of the inputs of the pod template. While they stay the same, the stored
template is kept as it is, whichever version of Knative or ingressctl rendered it.
"""

import hashlib
import json
from collections.abc import Mapping

from ingressctl.api.knative import deployment_config, keys
from ingressctl.api.knative.autoscaling import Annotations
from ingressctl.api.refs import Raw, annotations_of, labels_of
from ingressctl.extensions.serving import resources
from ingressctl.sources.knative.common.reconciliation import Reconciliation, get_annotated_seconds
from ingressctl.sources.knative.revision import pod_template, queue_proxy
from ingressctl.sources.knative.revision.config import RevisionConfig
from ingressctl.sources.knative.revision.view import Revision

INPUTS_LABEL = "ingressctl.dev/pod-inputs"

_ROLLING_UPDATE = {"type": "RollingUpdate", "rollingUpdate": {"maxUnavailable": 0}}
_UNSET_IMAGE = {
    f"{deployment_config.NAME}/{deployment_config.IMAGE_KEY}": deployment_config.FORMER_CHART_IMAGE
}
"""An upgrade of the chart removes this setting, and a rollback restores it. Neither is an edit."""


def declare(
    state: Reconciliation,
    revision: Revision,
    config: RevisionConfig,
    stored: Raw | None,
    digests: Mapping[str, str],
) -> None:
    """Add the Deployment. An existing one keeps its selector and the autoscaler's replicas."""
    if stored is not None and _is_template_current(stored, revision, config):
        labels, annotations, spec = labels_of(stored), annotations_of(stored), stored["spec"]
    else:
        labels = _keep_foreign(labels_of(stored or {}), revision.child_labels)
        annotations = _keep_foreign(annotations_of(stored or {}), revision.pod_annotations)
        spec = _build_spec(revision, config, (stored or {}).get("spec") or {}, digests)
    state.add_child(
        resources.DEPLOYMENT,
        revision.deployment_name,
        {**labels, INPUTS_LABEL: _hash_inputs(revision, {**_UNSET_IMAGE, **config.pod_settings})},
        annotations,
        is_pinned=True,
        spec={**spec, "progressDeadlineSeconds": _get_progress_deadline(revision, config)},
    )


def _build_spec(
    revision: Revision, config: RevisionConfig, current: Raw, digests: Mapping[str, str]
) -> Raw:
    annotations = Annotations(revision.annotations)
    initial_scale = annotations.get_int("initial-scale", config.autoscaler.initial_scale)
    old, new = current.get("template") or {}, pod_template.build(revision, config, digests)
    metadata = {
        "labels": _keep_foreign(labels_of(old), labels_of(new)),
        "annotations": _keep_foreign(annotations_of(old), annotations_of(new)),
    }
    return {
        "replicas": current.get("replicas", initial_scale),
        "selector": current.get("selector") or {"matchLabels": {keys.REVISION_UID: revision.uid}},
        "revisionHistoryLimit": 0,
        "strategy": _ROLLING_UPDATE,
        "template": {**new, "metadata": metadata},
    }


def _keep_foreign(stored: Mapping[str, str], desired: Mapping[str, str]) -> Mapping[str, str]:
    """Add the labels or annotations of others, such as that of `kubectl rollout restart`."""
    return {**{key: text for key, text in stored.items() if "knative.dev/" not in key}, **desired}


def list_images(deployment: Raw) -> dict[str, str]:
    """Return the image of each container and init container, by name."""
    pod = ((deployment.get("spec") or {}).get("template") or {}).get("spec") or {}
    containers = (*(pod.get("containers") or ()), *(pod.get("initContainers") or ()))
    return {item.get("name") or "": item.get("image") or "" for item in containers}


def _hash_inputs(revision: Revision, settings: Mapping[str, str]) -> str:
    """Hash what users can change. The spec is immutable, and defaults are left out on purpose.

    Changing this function restarts the pods of every Revision on upgrade.
    """
    inputs = (revision.child_labels, revision.pod_annotations, settings)
    return hashlib.sha256(json.dumps(inputs, sort_keys=True).encode()).hexdigest()[:16]


def _is_template_current(stored: Raw, revision: Revision, config: RevisionConfig) -> bool:
    if recorded := labels_of(stored).get(INPUTS_LABEL):
        settings = ({**_UNSET_IMAGE, **config.pod_settings}, config.pod_settings)
        return any(recorded == _hash_inputs(revision, item) for item in settings)
    # Knative rendered it from the same ConfigMaps, unless the sidecar image has changed since.
    image = list_images(stored).get(queue_proxy.NAME)
    return image is not None and config.deployment.queue_image in ("", image)


def _get_progress_deadline(revision: Revision, config: RevisionConfig) -> int:
    seconds = get_annotated_seconds(revision.obj, (keys.PROGRESS_DEADLINE,))
    return seconds if seconds > 0 else config.deployment.progress_deadline
