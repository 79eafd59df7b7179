"""Build the predictor, and in Standard mode the canaries that share its traffic.

The canaries come first, because those that take traffic decide how many pods the predictor needs.
"""

from collections.abc import Container, Sequence
from datetime import datetime

from ingressctl.api.kserve.inferenceservices import Canary
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.switches import Switch
from ingressctl.extensions.second_hop import hop_usage
from ingressctl.sources.kserve.inferenceservice.errors import (
    ComponentError,
)
from ingressctl.sources.kserve.inferenceservice.phase_result import ComponentsResult
from ingressctl.sources.kserve.inferenceservice.podspec import (
    predictor_pod,
    storage_uris,
)
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import (
    component_failures,
    model_status,
    runtime_status,
    workload_status,
)
from ingressctl.sources.kserve.inferenceservice.workload import Workload
from ingressctl.sources.kserve.inferenceservice.workloads import canaries, component_objects
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import (
    canary_updates,
    handover,
    held_handover,
    kserve_backends,
)


def add(scope: ServiceScope, result: ComponentsResult, now: datetime) -> None:
    """Add the objects and the status of the predictor and its canaries. Raises ComponentError."""
    selected = runtime_status.select_and_record(scope, result)
    storage_uris.check(scope, result, "predictor", selected.written)
    result.labels = selected.labels
    pod = component_objects.build_predictor_pod(scope, selected)

    serving = _add_canaries(scope, result, selected, now) if scope.is_standard else ()
    replicas: int | None
    if scale := scope.draft.stable_scale:
        replicas, raw = scale.pods, scale.apply_maximum(selected.written)
    else:
        replicas = canaries.compute_stable_replicas(scope.service, serving, reader=scope.reader)
        raw = selected.written
    runtime = selected.choice.serves.spec if selected.choice else None
    work = component_objects.add_component(
        scope, result, "predictor", pod, raw, replicas=replicas, runtime=runtime
    )
    _keep_former_predictor(scope, result, now)
    if kserve_backends.is_enabled(scope):
        held_handover.keep_promoted(scope, result, work)
        held_handover.keep_called(scope, result, now)


def list_ready_canaries(scope: ServiceScope, unbuilt: Container[str] = ()) -> tuple[Canary, ...]:
    """Return the canaries that have an available pod. Those in `unbuilt` cannot be created."""
    return tuple(
        canary
        for canary in scope.service.canaries
        if workload_status.is_canary_ready(scope, canary, unbuilt)
    )


def _add_canaries(
    scope: ServiceScope,
    result: ComponentsResult,
    stable: predictor_pod.ResolvedPredictor,
    now: datetime,
) -> Sequence[Canary]:
    """Add the canaries, and return those that take load off the predictor, with their weights."""
    built = _build_canaries(scope, result, stable)
    available = list_ready_canaries(scope, unbuilt=result.kept)
    ready = tuple(canary for canary in available if not _is_warming(scope, canary, now))
    workload_status.update_canary_statuses(scope, ready)
    if ready:
        _limit_weights_during_updates(scope, result, built, now)
    model_status.update_canaries(scope, built)

    if not scope.reader.settings.controller.has(Feature.READY_CANARY_REPLICAS):
        return scope.service.canaries  # older releases of KServe also count unready ones
    return canary_updates.apply_limits(ready, scope.draft.weight_limits)


def _build_canaries(
    scope: ServiceScope, result: ComponentsResult, stable: predictor_pod.ResolvedPredictor
) -> list[Workload]:
    """Build each canary. With the switch on, one canary's error does not stop the rest."""
    built = []
    for index, canary in enumerate(scope.service.canaries):
        raw = scope.service.raw["spec"]["canary"][index].get("predictor") or {}
        try:
            built.append(component_objects.add_canary(scope, result, canary, raw, stable))
        except ComponentError as error:
            if not scope.reader.is_enabled(Switch.SELECT_CANARY_RUNTIME):
                raise component_failures.wrap_canary_error(canary.predictor.name, error) from error
            result.kept.add(scope.service.canary_name(canary))
            component_failures.record_canary(scope, result, index, error)
    return built


def _is_warming(scope: ServiceScope, canary: Canary, now: datetime) -> bool:
    """Return whether a canary has only just got pods, which the second hop may not know yet."""
    if scope.stored_canaries.get(canary.predictor.name or ""):
        return False
    deployment = scope.get_deployment(scope.service.canary_name(canary))
    return hop_usage.is_warming(scope.service.raw, deployment, scope.reader, now)


def _limit_weights_during_updates(
    scope: ServiceScope, result: ComponentsResult, built: Sequence[Workload], now: datetime
) -> None:
    """Keep a canary's old model from getting the weight that is meant for its new one.

    Only a running controller does so. A preview shows the state in which the update ends.
    """
    if kserve_backends.is_enabled(scope):  # KServe replaces the pods, so only the weight can wait
        kserve_backends.limit_weights(scope, built, now)
    elif scope.reader.snapshot.is_live and handover.is_graceful(scope):
        canary_updates.order(scope, result, now)


def _keep_former_predictor(scope: ServiceScope, result: ComponentsResult, now: datetime) -> None:
    """Record a renamed predictor's previous name, if it must serve until the new one can."""
    if kserve_backends.is_enabled(scope):
        scope.draft.former = kserve_backends.find_former_predictor(scope)
    else:
        scope.draft.former = handover.find_former_predictor(scope, result, now)
    if scope.draft.former:  # if it is a canary now, it must not change while it has all traffic
        result.keep_stored(scope.draft.former, scope.reader)
