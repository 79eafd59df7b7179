"""Replace a graph's routers when it is edited, and report whether that has finished.

The kubelet refreshes a mounted ConfigMap only about once a minute, and does not report it. A
checksum in the pod template makes an edit a rollout instead, whose progress is in the workload's
status. A graph gets the checksum with its first edit, so routers that predate it keep running.
"""

from __future__ import annotations

import hashlib
import json
from typing import Any

from ingressctl.api.refs import Raw, annotations_of
from ingressctl.sources.kserve.inferencegraph import graph_json, router_pod, router_status
from ingressctl.sources.kserve.inferencegraph.router_status import ConditionState
from ingressctl.sources.kserve.inferencegraph.scope import CONFIG_MAP, GraphScope

CHECKSUM = "ingressctl.dev/graph-checksum"

UPDATING = ConditionState("Unknown", "RouterUpdating", "routers still serve the previous graph")
_FAILED = "RouterUpdateFailed"
_SCALING_FIELDS = frozenset({"minReplicas", "maxReplicas", "scaleTarget", "scaleMetric"})


def build_annotations(scope: GraphScope) -> dict[str, str]:
    """Return the annotations of the pod template and the ConfigMap.

    The one on the ConfigMap records the edit, in case the workload cannot be written right after.
    """
    if not scope.mounts_graph:
        return {}
    stored = (
        scope.reads.get(scope.build_ref(CONFIG_MAP, router_pod.get_configmap_name(scope))) or {}
    )
    checksum = _compute_checksum(graph_json.serialize(scope.spec, None))
    mounted = (stored.get("data") or {}).get(router_pod.GRAPH_FILE)
    is_edited = (
        CHECKSUM in annotations_of(stored)
        or CHECKSUM in annotations_of(_get_template(router_status.get_workload(scope)))
        or (mounted is not None and _compute_checksum(mounted) != checksum)
    )
    return {CHECKSUM: checksum} if is_edited else {}


def check_progress(
    scope: GraphScope, router: ConditionState, previous_reason: str
) -> ConditionState:
    """Return RouterReady, which is `router` unless an edit has not reached every router.

    Other rollouts, such as a restart, do not change what is served and leave the graph Ready.
    """
    workload = router_status.get_workload(scope)
    if workload is None or router.status == "False" or not scope.writes_workloads:
        return router
    if scope.reads.assumes_ready(scope.graph.ref):
        return router
    if not _has_current_graph(scope, workload):
        return UPDATING
    is_unseen = scope.graph.status.get("observedGeneration") != scope.graph.generation
    may_be_edited = previous_reason in (UPDATING.reason, _FAILED) or (is_unseen and router.ready)
    if not may_be_edited:
        return router
    if _is_unobserved(workload):
        return UPDATING
    return _check_deployment(workload, router) if scope.is_standard else _check_knative(router)


def _check_deployment(deployment: Raw, router: ConditionState) -> ConditionState:
    status = deployment.get("status") or {}
    if (status.get("replicas") or 0) <= (status.get("updatedReplicas") or 0):
        return router
    progress = router_status.get_condition(deployment, "Progressing") or {}
    if progress.get("status") == "False":
        return ConditionState("False", _FAILED, f"{UPDATING.message}: {progress.get('message')}")
    return UPDATING


def _check_knative(router: ConditionState) -> ConditionState:
    """A Knative Service is Ready once its traffic goes to the latest revision."""
    return router if router.ready else UPDATING


def _has_current_graph(scope: GraphScope, workload: Raw) -> bool:
    template = _get_template(workload)
    if scope.mounts_graph:
        return annotations_of(template).get(CHECKSUM) == build_annotations(scope).get(CHECKSUM)
    return graph_json.get_stored_argument(workload) == graph_json.serialize(scope.spec, workload)


def _is_unobserved(workload: Raw) -> bool:
    observed = (workload.get("status") or {}).get("observedGeneration")
    return observed is not None and observed < (workload["metadata"].get("generation") or 0)


def _get_template(workload: Raw | None) -> Raw:
    template: Raw = ((workload or {}).get("spec") or {}).get("template") or {}
    return template


def _compute_checksum(text: str) -> str:
    """Ignore the formatting, and the fields that only the autoscaler reads."""
    try:
        document: Any = json.loads(text)
        fields = {key: value for key, value in document.items() if key not in _SCALING_FIELDS}
    except (ValueError, AttributeError, RecursionError):  # the ConfigMap was edited by hand
        return ""
    return hashlib.sha256(json.dumps(fields, sort_keys=True).encode()).hexdigest()[:16]
