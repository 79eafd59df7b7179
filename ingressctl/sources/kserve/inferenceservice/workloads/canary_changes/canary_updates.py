"""Order a canary's new model and its new weight, when one edit changes both.

The old model must not get the higher weight, nor the new model the higher old one. So a lower
weight reaches the gateway before the pods change, and a higher one waits for the new pods.
"""

from collections.abc import Iterable, Mapping
from datetime import datetime

from ingressctl.api.kserve.inferenceservices import Canary
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core import waits
from ingressctl.core.drift import workloads
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.status import stored_routes, workload_progress
from ingressctl.sources.kserve.common import claim_priority
from ingressctl.sources.kserve.inferenceservice.phase_result import ComponentsResult
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope


def order(scope: ServiceScope, result: ComponentsResult, now: datetime) -> None:
    """Hold back the weight or the template of each canary that is being updated."""
    limits: dict[str, int] = {}
    for canary in scope.service.canaries:
        ref = scope.build_ref(DEPLOYMENT, scope.service.canary_name(canary))
        stored, desired = scope.reader.get(ref), result.find_body(ref)
        if not (stored and desired and workload_progress.count_pods(stored)):
            continue
        is_written = workloads.has_desired_template(stored, desired)
        if is_written and workload_progress.is_rolled_out(stored):
            continue
        # Until the update has finished, the canary gets the lower of its two weights.
        current = get_current_weight(scope, canary)
        limits[str(canary.predictor.name)] = min(current, canary.trafficPercent)
        # The pods keep their template until the gateways serve that weight.
        is_weight_falling = current > canary.trafficPercent
        if not is_written and (is_weight_falling or _are_routes_new(scope, now)):
            result.keep_stored(ref.name, scope.reader)
    _set_limits(scope, limits)


def keep(scope: ServiceScope, result: ComponentsResult, canary: Canary, weight: int) -> None:
    """Leave a canary's pods as they are, with as much of `weight` as the other canaries allow."""
    limits, name = scope.draft.weight_limits, str(canary.predictor.name)
    others = (other for other in scope.service.canaries if other is not canary)
    free = FULL_PERCENT - sum(other.trafficPercent for other in apply_limits(others, limits))
    result.keep_stored(scope.service.canary_name(canary), scope.reader)
    _set_limits(scope, {**limits, name: min(weight, free)})


def hold_weights(scope: ServiceScope) -> None:
    """Leave each canary the weight that it has in the stored routes."""
    if canaries := scope.service.canaries:
        _set_limits(
            scope, {str(item.predictor.name): get_current_weight(scope, item) for item in canaries}
        )


def _set_limits(scope: ServiceScope, limits: dict[str, int]) -> None:
    scope.draft.weight_limits = limits
    scope.draft.fields["canaryStatuses"] = [
        _limit_status(status, limits) for status in scope.draft.fields["canaryStatuses"]
    ]


def apply_limits(canaries: Iterable[Canary], limits: Mapping[str, int]) -> list[Canary]:
    """Return the canaries with the weights that `order` allows for now."""
    limited = []
    for canary in canaries:
        weight = limits.get(str(canary.predictor.name), canary.trafficPercent)
        limited.append(replace(canary, trafficPercent=weight))
    return limited


def get_current_weight(scope: ServiceScope, canary: Canary) -> int:
    """Return the weight in the stored routes. If they cannot be read, the status has it."""
    service, name = scope.service, scope.service.canary_name(canary)
    if backends := list(stored_routes.iter_backends(service.raw, scope.reader)):
        return max((item.weight or 0 for item in backends if item.service.name == name), default=0)
    if not claim_priority.has_public_url(service.raw, scope.reader):
        return 0  # no route splits a private service, whatever its status lists
    statuses = (item for item in service.status.get("canaryStatuses") or () if item.get("ready"))
    weights = {item.get("name"): int(item.get("trafficPercent") or 0) for item in statuses}
    return weights.get(canary.predictor.name, 0)


def _are_routes_new(scope: ServiceScope, now: datetime) -> bool:
    routes = stored_routes.list_objects(scope.service.owner, scope.reader)
    return waits.wait_for_gateways(routes, scope.reader, now)


def _limit_status(status: Raw, limits: dict[str, int]) -> Raw:
    return {**status, "trafficPercent": limits.get(status["name"], status["trafficPercent"])}
