"""Report a component or canary that cannot be built, with the fix."""

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.switches import Switch
from ingressctl.core.results.outcome import Event, Finding, ReconcileFailure
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice import readiness
from ingressctl.sources.kserve.inferenceservice.errors import (
    ComponentError,
    InvalidObjectError,
    KServePanicError,
    ModelError,
    TwoLocationsError,
)
from ingressctl.sources.kserve.inferenceservice.phase_result import ComponentsResult
from ingressctl.sources.kserve.inferenceservice.podspec import (
    runtime_selection,
)
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope


def record(scope: ServiceScope, result: ComponentsResult, error: ComponentError) -> None:
    """Report the error in the status, an Event, a finding and the result."""
    draft, text, reason = scope.draft, str(error), "ReconcileFailed"
    if isinstance(error, ModelError):
        stored = draft.fields.get("modelStatus") or {}
        draft.fields["modelStatus"] = error.build_model_status(stored)
        reason = error.reason
    if isinstance(error, InvalidObjectError) or scope.reader.is_enabled(
        Switch.REPORT_MISSING_RUNTIME
    ):
        draft.conditions.set(readiness.READY[error.component], "False", reason, text)
    result.writes_status = not isinstance(error, KServePanicError)
    result.events.append(Event("Warning", "InternalError", text))
    remedy = _suggest_fix(scope, error)
    result.findings.append(
        Finding.of(
            codes.NO_USABLE_RUNTIME,
            scope.service.ref,
            text=text,
            remedy=remedy,
            is_runtime_missing=_is_runtime_missing(error),
        )
    )
    message = f"fails to reconcile component: {text}"
    result.errors = (ReconcileFailure(message, "components", remedy=remedy),)


def record_canary(
    scope: ServiceScope, result: ComponentsResult, index: int, error: ComponentError
) -> None:
    """Report one canary's error as a finding, which does not stop the other components."""
    finding = Finding.of(
        codes.NO_USABLE_RUNTIME,
        scope.service.ref,
        path=f"spec.canary[{index}].predictor",
        difference=Switch.SELECT_CANARY_RUNTIME,
        text=f"canary {scope.service.canaries[index].predictor.name}: {error}",
        remedy=_suggest_fix(scope, error),
        is_runtime_missing=_is_runtime_missing(error),
    )
    result.findings.append(finding)


def wrap_canary_error(name: str | None, error: ComponentError) -> ComponentError:
    """Wrap a canary's error so it stays out of modelStatus, which covers only the stable."""
    if isinstance(error, InvalidObjectError):
        refusal = f"fails to reconcile canary {name}: {error.refusal}"
        return InvalidObjectError(refusal, of="canary deployments", remedy=error.remedy)
    built = f"fails to build resources for canary {name}: {error}"
    return ComponentError(f"fails to reconcile canary deployments: {built}")


def _unwrap(error: ComponentError) -> ComponentError:
    return error.__cause__ if isinstance(error.__cause__, ComponentError) else error


def _is_runtime_missing(error: ComponentError) -> bool:
    """Return whether a runtime that the snapshot lacks could serve the model."""
    cause = _unwrap(error)
    reasons = ("NoSupportingRuntime", "RuntimeNotRecognized", "RuntimeDisabled")
    return isinstance(cause, ModelError) and cause.reason in reasons


def _suggest_fix(scope: ServiceScope, error: ComponentError) -> str:
    """Return help text. If there are no runtimes at all, the input may be incomplete."""
    if isinstance(_unwrap(error), TwoLocationsError):
        if scope.service.canaries and not scope.reader.is_enabled(Switch.SELECT_CANARY_RUNTIME):
            return "a canary inherits both fields from spec.predictor, so use the same one in each"
        return "remove storageUri or storage.path"
    if error.remedy or not isinstance(error, ModelError):
        return error.remedy or "correct the component"
    model = get_mapping(scope.get_component_spec("predictor"), "model")
    is_vllm = get_text(model, "modelFormat", "name") == "vLLM"
    if is_vllm and not scope.reader.settings.controller.has(Feature.VLLM_RUNTIME):
        return f"install a runtime for vLLM; KServe ships one since {Feature.VLLM_RUNTIME.since}"
    if runtime_selection.has_any_runtime(scope.service.namespace, scope.reader):
        return "set model.runtime to a runtime that supports the model, or install one"
    if scope.reader.assumes_ready(scope.service.ref):
        return "install a runtime, or add the cluster's ServingRuntimes to the input"
    return (
        "install a runtime, add the cluster's ServingRuntimes to the input, or use --assume ready"
    )
