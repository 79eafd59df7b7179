"""Move the traffic off the canaries that the webhook holds beside KServe, and then remove them.

A promoted canary keeps its weight until the predictor's pods have its model. Any other one loses
its weight at once. `api.kserve.held_canaries` describes the hold.

The entry is removed when the gateways have the new route. One that was not promoted waits at most
`MAX_DRAIN_SECONDS` beyond the settle time. KServe subtracts a canary's pods from the predictor's
`minReplicas`, and gives them back only when the entry is gone.
"""

from datetime import datetime

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import held_canaries
from ingressctl.api.kserve.inferenceservices import (
    Canary,
    Component,
    InferenceService,
    parse_lenient,
)
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, version_of
from ingressctl.api.switches import Switch
from ingressctl.core import waits
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.results.outcome import Outcome, Patch
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import stored_routes, workload_progress
from ingressctl.sources.kserve.inferenceservice.phase_result import ComponentsResult
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import workload_status
from ingressctl.sources.kserve.inferenceservice.workload import Workload
from ingressctl.sources.kserve.inferenceservice.workloads.builders import deployments
from ingressctl.sources.kserve.inferenceservice.workloads.callers import used_backends
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import (
    canary_updates,
    promotions,
)

MAX_DRAIN_SECONDS = 10.0
"""A withdrawn model must stop even if no route can move: this long after the settle time."""


def is_enabled(reader: Reader) -> bool:
    """Return whether the webhook holds removed canaries in this set-up."""
    is_beside = reader.settings.controller.follows_workloads
    return is_beside and reader.is_enabled(Switch.GRACEFUL_PROMOTION)


def can_hold(scope: ServiceScope) -> bool:
    """Return whether the controller would move a removed canary's traffic."""
    is_running = not (scope.service.stopped or is_paused(scope.service.raw))
    return scope.is_standard and is_running and is_enabled(scope.reader.for_aliases())


def _is_routed(service: InferenceService, canary: str, reader: Reader) -> bool:
    """Return whether a stored route leads to a canary, even if only for its tag."""
    backends = stored_routes.iter_backends(service.raw, reader)
    return any(item.service.name == service.build_predictor_name(canary) for item in backends)


def keep_promoted(scope: ServiceScope, result: ComponentsResult, work: Workload) -> None:
    """Leave a promoted canary its weight while the predictor's pods have an earlier model.

    A predictor that lacks room gets the canary's instead, as it would without the hold.
    """
    service = scope.service
    held = held_canaries.map_held(scope.reader.get(service.ref) or {})
    if not held:
        return
    predictor = scope.get_deployment(work.name)
    desired = deployments.build_deployment(work, {}, replicas=None)
    if _runs_model(predictor, desired) and _has_replaced_pods(predictor):
        return
    if predictor and used_backends.lacks_room(scope, [predictor]):
        return
    for name, entry in held.items():
        canary = Canary(predictor=Component(name=name))
        canary = replace(canary, trafficPercent=canary_updates.get_current_weight(scope, canary))
        deployment = scope.get_deployment(service.canary_name(canary))
        is_serving = canary.trafficPercent and workload_progress.count_pods(deployment)
        if is_serving and entry.get("trafficPercent") and _runs_model(deployment, desired):
            statuses = scope.draft.fields.get("canaryStatuses") or ()
            status = workload_status.build_canary_status(canary, ready=True)
            scope.draft.fields["canaryStatuses"] = [*statuses, status]
            scope.draft.leaving += (canary,)
            result.serving += (service.canary_name(canary),)


def keep_called(scope: ServiceScope, result: ComponentsResult, now: datetime) -> None:
    """Keep the held canaries that a graph or a transformer still calls at their own Services."""
    held = held_canaries.map_held(scope.reader.get(scope.service.ref) or {})
    names = set(map(scope.service.build_predictor_name, held))
    result.serving += tuple(sorted(used_backends.list_called_canaries(scope, names, now)))


def _runs_model(stored: Raw, desired: Raw) -> bool:
    templates = (get_mapping(obj, "spec", "template") for obj in (stored, desired))
    return bool(stored) and promotions.runs_model(*templates)


def _has_replaced_pods(deployment: Raw) -> bool:
    has_pods = workload_progress.count_pods(deployment) or deployment["spec"].get("replicas") == 0
    return bool(has_pods) and workload_progress.is_rolled_out(deployment)


def release(obj: Raw, outcome: Outcome, reader: Reader, now: datetime) -> Outcome:
    """Add the patch that removes the held entries whose traffic has left."""
    held = held_canaries.map_held(obj)
    service = parse_lenient(obj) if held and reader.snapshot.is_live else None
    if service is None:
        return outcome
    released = [
        name
        for name, entry in held.items()
        if service.build_predictor_name(name) not in outcome.serving
        and _is_drained(service, name, entry, reader, now)
    ]
    if not released:
        return outcome
    body: Raw = {"spec": {"canary": None}}
    if released != list(held_canaries.map_entries(obj)):
        # The list is atomic. Writing it would take it from the deployer, which could then never
        # remove the other canaries. A webhook's changes have no owner, and this status is dropped.
        body = {"status": {"annotations": {held_canaries.RELEASE_ANNOTATION: ",".join(released)}}}
        reader.requeue_after(MAX_DRAIN_SECONDS)
    patch = Patch(service.ref, body, version=version_of(obj))
    return replace(outcome, patches=(*outcome.patches, patch))


def _is_drained(
    service: InferenceService, name: str, entry: Raw, reader: Reader, now: datetime
) -> bool:
    """Return whether no gateway routes to a held canary, or whether it must not wait for that."""
    routes = stored_routes.list_objects(service.owner, reader)
    if not (_is_routed(service, name, reader) or waits.wait_for_gateways(routes, reader, now)):
        return True
    predictor = reader.get(Ref(*DEPLOYMENT, service.namespace, service.object_name("predictor")))
    canary = reader.get(Ref(*DEPLOYMENT, service.namespace, service.build_predictor_name(name)))
    if entry.get("trafficPercent") and canary and predictor and _runs_model(canary, predictor):
        return False  # it has the desired model
    seconds = reader.snapshot.settle + MAX_DRAIN_SECONDS
    return not waits.wait(seconds, held_canaries.read_time(entry), reader, now)
