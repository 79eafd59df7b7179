"""Replace a graph's routers when it is edited.

The kubelet refreshes a mounted ConfigMap only about once a minute, and does not report it. A
checksum in the pod template makes an edit a rollout instead, whose progress is in the workload's
status. A graph gets the checksum with its first edit, so routers that predate it keep running.
"""

import hashlib
import json
from typing import Any

from ingressctl.api.annotations import keys
from ingressctl.api.calls import GRAPH_FILE
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve.inferencegraphs import TAG_FILTERS
from ingressctl.api.refs import Raw, annotations_of
from ingressctl.core.kinds import CONFIG_MAP, DEPLOYMENT, KNATIVE_SERVICE
from ingressctl.sources.kserve.inferencegraph import graph_json, router_pod
from ingressctl.sources.kserve.inferencegraph.scope import GraphScope

CHECKSUM = keys.GRAPH_CHECKSUM

_IGNORED_FIELDS = {"minReplicas", "maxReplicas", "scaleTarget", "scaleMetric", TAG_FILTERS}
"""Only the autoscaler reads the first four, and running routers reload the last."""


def build_annotations(scope: GraphScope) -> dict[str, str]:
    """Return the annotations of the pod template and the ConfigMap.

    The one on the ConfigMap records the edit, in case the workload cannot be written right after.
    """
    if not scope.mounts_graph:
        return {}
    stored = (
        scope.reader.get(scope.build_ref(CONFIG_MAP, router_pod.get_configmap_name(scope))) or {}
    )
    workload = scope.reader.get(
        scope.build_ref(DEPLOYMENT if scope.is_standard else KNATIVE_SERVICE)
    )
    checksum = _compute_checksum(graph_json.serialize(scope.spec, None))
    mounted = (stored.get("data") or {}).get(GRAPH_FILE)
    is_edited = (
        CHECKSUM in annotations_of(stored)
        or read_checksum(workload) is not None
        or (mounted is not None and _compute_checksum(mounted) != checksum)
    )
    return {CHECKSUM: checksum} if is_edited else {}


def read_checksum(workload: Raw | None) -> str | None:
    """Return the checksum in the pod template of a Deployment or Knative Service."""
    return annotations_of(get_mapping(workload, "spec", "template")).get(CHECKSUM)


def _compute_checksum(text: str) -> str:
    """Hash a graph, ignoring its formatting and the fields that need no new routers."""
    try:
        document: Any = json.loads(text)
        fields = {key: value for key, value in document.items() if key not in _IGNORED_FIELDS}
    except ValueError, AttributeError, RecursionError:  # the ConfigMap was edited by hand
        return ""
    return hashlib.sha256(json.dumps(fields, sort_keys=True).encode()).hexdigest()[:16]
