"""Move a promoted canary's room to a predictor that cannot get its pods in any other way.

Both run the same model, so the traffic follows the pods. Together they keep three quarters of the
predictor's size, as a default rolling update does. Each round has three steps:

1. The predictor stops the pods of its earlier model that its share does not need.
2. Once those are gone, its new pods get their part of the traffic.
3. Once the gateways serve that, the canary stops the pods that it no longer needs.
"""

from collections.abc import Iterator
from datetime import datetime

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve.inferenceservices import Canary
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core import waits
from ingressctl.core.kinds import DEPLOYMENT, HPA, SCALED_OBJECT
from ingressctl.core.results.outcome import Patch
from ingressctl.core.status import stored_routes, workload_progress
from ingressctl.rollouts.pools import count_part, divide_up
from ingressctl.sources.kserve.inferenceservice.phase_result import ComponentsResult
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workloads.callers import split_bypass
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import canary_updates

_MIN_PERCENT = 75
_SIZE_FIELDS = {
    HPA: ("minReplicas", "maxReplicas"),
    SCALED_OBJECT: ("minReplicaCount", "maxReplicaCount"),
    DEPLOYMENT: ("replicas",),
}
"""The first of these objects that exists decides a Deployment's size."""


def compute_min_available(pods: int) -> int:
    """Return three quarters of `pods`, as in a default rolling update."""
    return max(pods * _MIN_PERCENT // FULL_PERCENT, 1)


def exchange(
    scope: ServiceScope, result: ComponentsResult, canary: Canary, target: int, now: datetime
) -> int:
    """Take the next step toward a predictor of `target` pods, and return the canary's weight."""
    ref = scope.build_ref(DEPLOYMENT, scope.service.object_name("predictor"))
    stored, weight = scope.get_deployment(ref.name), canary.trafficPercent
    if workload_progress.is_rolled_out(stored):
        pods = workload_progress.count_pods(stored)
        size = max(compute_min_available(target) - pods, 1)
        weight = min(weight, divide_up(FULL_PERCENT * size, size + pods))
    else:
        is_bypassed = split_bypass.is_bypassed(scope.service, scope.reader)
        needed = count_part(target, FULL_PERCENT if is_bypassed else FULL_PERCENT - weight)
        _set_unavailable(result, ref, target - count_part(needed, _MIN_PERCENT))
        size = max(count_part(count_part(target, weight), _MIN_PERCENT), 1)
    routes = stored_routes.list_objects(scope.service.owner, scope.reader)
    is_routed = canary_updates.get_current_weight(scope, canary) <= weight
    if is_routed and not waits.wait_for_gateways(routes, scope.reader, now):
        result.patches += _shrink(scope, scope.service.canary_name(canary), size)
    return weight


def _set_unavailable(result: ComponentsResult, ref: Ref, pods: int) -> None:
    """Set the predictor's `maxUnavailable`, whose default would keep its old pods running."""

    def update(body: Raw) -> Raw:
        if not pods or get_text(body, "spec", "strategy", "type") == "Recreate":
            return body
        strategy = {"rollingUpdate": {"maxUnavailable": pods}}
        updated: Raw = apply_merge_patch(body, {"spec": {"strategy": strategy}})
        return updated

    result.children = [
        replace(child, body=update(child.body)) if child.ref == ref else child
        for child in result.children
    ]


def _shrink(scope: ServiceScope, name: str, size: int) -> Iterator[Patch]:
    if workload_progress.count_pods(scope.get_deployment(name), "replicas") <= size:
        return
    for kind, fields in _SIZE_FIELDS.items():
        if stored := scope.reader.get(ref := scope.build_ref(kind, name)):
            if any(stored["spec"].get(field) != size for field in fields):
                yield Patch(ref, {"spec": dict.fromkeys(fields, size)})
            return
