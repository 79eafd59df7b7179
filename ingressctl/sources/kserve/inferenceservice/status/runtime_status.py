"""Select the predictor's runtime and record it in the status."""

from ingressctl.api.kserve import inferenceservices
from ingressctl.api.switches import Switch
from ingressctl.core.results.outcome import Event, Finding
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice.phase_result import ComponentsResult
from ingressctl.sources.kserve.inferenceservice.podspec import predictor_pod, runtime_selection
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope

NAME_FIELDS = {
    runtime_selection.NAMESPACED[1]: "servingRuntimeName",
    runtime_selection.CLUSTER[1]: "clusterServingRuntimeName",
}


def select_and_record(
    scope: ServiceScope, result: ComponentsResult
) -> predictor_pod.ResolvedPredictor:
    """Return the normalized predictor with its runtime. Raises ComponentError."""
    spec = predictor_pod.normalize(scope.get_component_spec("predictor"))
    serving = inferenceservices.get_recorded_runtime(scope.service.status, scope.service.namespace)
    selected = predictor_pod.select_runtime(
        spec, scope.service, reader=scope.reader, serving=serving
    )
    if selected.choice is not None:
        _record_choice(scope, result, selected.choice)
    elif scope.reader.is_enabled(Switch.PRUNE_COMPONENT_STATUS):
        _clear_runtime_names(scope)  # KServe leaves the last runtime's name in the status
    return selected


def _record_choice(
    scope: ServiceScope, result: ComponentsResult, choice: runtime_selection.RuntimeChoice
) -> None:
    named = choice.named.ref
    _clear_runtime_names(scope)
    scope.draft.fields[NAME_FIELDS[named.kind]] = named.name
    if choice.named.assumed:
        result.findings.append(
            Finding.of(codes.DEFAULT_RUNTIME_ASSUMED, scope.service.ref, runtime=named.name)
        )
    if choice.better is not None:
        text = (
            f"runtime {choice.better.ref.name} is now the preferred match, but the service stays "
            f"on {named.name}; set model.runtime to switch"
        )
        result.events.append(Event("Normal", "BetterRuntimeAvailable", text))


def _clear_runtime_names(scope: ServiceScope) -> None:
    for name in NAME_FIELDS.values():
        scope.draft.fields.pop(name, None)
