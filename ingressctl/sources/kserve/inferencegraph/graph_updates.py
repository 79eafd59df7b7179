"""Report whether an edit of a graph has reached all its routers.

Release 0.13.0 keeps no record of what a graph's old routers call. After an upgrade during an edit
that is less than two minutes old, the graph therefore refuses all tags until they are replaced.
"""

from ingressctl.api.observed_generation import is_observed, is_outdated
from ingressctl.api.refs import Raw
from ingressctl.core import waits
from ingressctl.core.status import workload_progress
from ingressctl.core.status.conditions import ConditionState
from ingressctl.sources.kserve.inferencegraph import graph_checksum, graph_json, router_status
from ingressctl.sources.kserve.inferencegraph.scope import GraphScope

UPDATING = ConditionState("Unknown", "RouterUpdating", "routers still serve the previous graph")
_FAILED = "RouterUpdateFailed"


def check_progress(
    scope: GraphScope, router: ConditionState, previous_reason: str, *, was_unresolved: bool
) -> ConditionState:
    """Return RouterReady, which is `router` unless an edit has not reached every router.

    Other rollouts, such as a restart, do not change what is served and leave the graph Ready.
    A target that has just been resolved counts as an edit, because its address may have changed.
    """
    workload = router_status.get_workload(scope)
    if workload is None or router.status == "False" or not scope.writes_workloads:
        return router
    if scope.reader.assumes_ready(scope.graph.ref):
        return router
    if not _has_current_graph(scope, workload):
        return UPDATING
    is_unseen = was_unresolved or not is_observed(scope.graph.raw)
    may_be_edited = previous_reason in (UPDATING.reason, _FAILED) or (is_unseen and router.ready)
    if not may_be_edited:
        return router
    if is_outdated(workload):
        return UPDATING
    if not scope.is_standard:  # a Knative Service is Ready once its latest revision has the traffic
        return router if router.ready else UPDATING
    state = _check_deployment(workload, router)
    if state.ready and previous_reason == UPDATING.reason and _is_draining(scope, workload):
        return UPDATING
    return state


def _is_draining(scope: GraphScope, deployment: Raw) -> bool:
    """Return whether the gateways may still send requests to a Deployment's old pods.

    A Deployment stops counting its old pods before the gateways have dropped them.
    """
    finished = workload_progress.get_finish_time(deployment)
    return scope.now is not None and waits.wait_for_settling(finished, scope.reader, scope.now)


def _check_deployment(deployment: Raw, router: ConditionState) -> ConditionState:
    if workload_progress.count_old_pods(deployment) <= 0:
        return router
    progress = router_status.get_condition(deployment, "Progressing") or {}
    if progress.get("status") == "False":
        return ConditionState("False", _FAILED, f"{UPDATING.message}: {progress.get('message')}")
    return UPDATING


def _has_current_graph(scope: GraphScope, workload: Raw) -> bool:
    if scope.mounts_graph:
        desired = graph_checksum.build_annotations(scope).get(graph_checksum.CHECKSUM)
        return graph_checksum.read_checksum(workload) == desired
    return graph_json.get_stored_argument(workload) == graph_json.serialize(scope.spec, workload)
