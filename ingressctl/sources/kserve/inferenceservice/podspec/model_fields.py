"""Reduce a component's spec or a pod to the fields that can select the model.

Only the fields that are known not to matter are listed, so an unknown field makes a new model.
Clusters store hashes of the result, so changing it restarts the rollouts that use such a field.
"""

import re
from collections.abc import Mapping
from typing import Any

import msgspec

from ingressctl.api.formats.mappings import get_mapping, list_items, omit_keys
from ingressctl.api.refs import Raw

_SCALING = """
    minReplicas maxReplicas scaleTarget scaleMetric scaleMetricType autoScaling deploymentStrategy
    resources resourceClaims resizePolicy overhead
"""
_REQUESTS = """
    canaryTrafficPercent containerConcurrency timeout timeoutSeconds responseStartTimeoutSeconds
    idleTimeoutSeconds logger batcher
"""
_SCHEDULING = """
    nodeName nodeSelector affinity tolerations topologySpreadConstraints schedulerName
    schedulingGates priority priorityClassName preemptionPolicy runtimeClassName
"""
_OPERATION = """
    name labels annotations livenessProbe readinessProbe startupProbe readinessGates restartPolicy
    terminationGracePeriodSeconds activeDeadlineSeconds terminationMessagePath
    terminationMessagePolicy imagePullPolicy imagePullSecrets securityContext enableServiceLinks
    automountServiceAccountToken stdin stdinOnce tty
"""
_NOT_THE_MODEL = frozenset(f"{_SCALING} {_REQUESTS} {_SCHEDULING} {_OPERATION}".split())

_METADATA_REFERENCE = re.compile(r'"fieldPath":"metadata\.(labels|annotations)(?:\[\'(.*?)\'\])?"')
_BOOKKEEPING = ("ingressctl.dev/", "kubectl.kubernetes.io/", "serving.knative.dev/")


def describe(part: Raw, *metadata: Raw) -> dict[str, Any]:
    """Return the fields, and the labels and annotations that they read through the downward API.

    Each of `metadata` overrides the earlier ones.
    """
    fields = _select_fields(part)
    referenced = {}
    for kind, key in _METADATA_REFERENCE.findall(msgspec.json.encode(fields).decode()):
        for source in metadata:
            for name, value in get_mapping(source, kind).items():
                if name == key or not (key or name.startswith(_BOOKKEEPING)):
                    referenced[f"{kind}/{name}"] = value
    return {"fields": fields, "metadata": referenced}


def _select_fields(part: Raw) -> Any:
    """Normalize a component, a pod or a container. Order and the defaults of Knative are lost."""
    fields = {key: value for key, value in part.items() if key not in _NOT_THE_MODEL}
    if not fields:
        return {}
    for key in ("containers", "initContainers"):
        fields[key] = [_select_fields(container) for container in list_items(part, key)]
    for key in ("workerSpec", "art"):
        fields[key] = part.get(key) and _select_fields(get_mapping(part, key))
    for key, merge_key in (("env", "name"), ("volumes", "name"), ("volumeMounts", "mountPath")):
        items = list_items(part, key)
        fields[key] = {str(item.get(merge_key)): omit_keys(item, "readOnly") for item in items}
    fields["ports"] = [port.get("containerPort") for port in list_items(part, "ports")]
    fields["lifecycle"] = omit_keys(get_mapping(part, "lifecycle"), "preStop")
    fields["image"] = str(part.get("image") or "").removeprefix("docker.io/")
    return drop_empty(fields)


def drop_empty(value: Any) -> Any:
    """Remove empty fields recursively.

    KServe's webhook adds some empty fields to a manifest, and removes others.
    """
    if isinstance(value, Mapping):
        return {key: kept for key, item in value.items() if item and (kept := drop_empty(item))}
    if isinstance(value, list | tuple):
        return [drop_empty(item) for item in value]
    return value
