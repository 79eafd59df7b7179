"""Validation of spec.canary, in the same order as KServe."""

from collections.abc import Iterator

from ingressctl.api.admission import containers, implementations, names
from ingressctl.api.kserve import modes
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION
from ingressctl.api.kserve.models.inferenceservices import Canary, InferenceService, Predictor
from ingressctl.api.refusals import Differs, FieldError
from ingressctl.api.switches import Switch

_AUTOSCALING_FIELDS = ("maxReplicas", "scaleTarget", "scaleMetric", "autoScaling")

MODEL_REQUIRED = (
    "canary requires a stable predictor with a model "
    "(multi-model serving is not supported with canary)"
)


def validate(service: InferenceService, *, differs: Differs) -> Iterator[FieldError]:
    """Validate each canary, then the total traffic percentage."""
    canaries = service.spec.canary or []
    if not canaries:
        return
    yield from _validate_mode(service)
    yield from _validate_stable_predictor(service.spec.predictor)
    seen: set[str] = set()
    for index, canary in enumerate(canaries):
        yield from _validate_canary(
            canary, f"spec.canary[{index}]", service.spec.predictor, seen, differs
        )
        seen.add(canary.predictor.name or "")
    yield from _validate_total_percent(canaries)


def _validate_mode(service: InferenceService) -> Iterator[FieldError]:
    if (service.metadata.annotations or {}).get(MODE_ANNOTATION) != "Standard":
        yield FieldError(
            "canary is only supported in Standard deployment mode",
            "spec.canary",
            _suggest_mode(service),
        )


def _suggest_mode(service: InferenceService) -> str:
    """Return the remedy for `spec.canary` outside Standard mode.

    A deployed service cannot change its mode, so only one of the two fixes works for it.
    """
    recorded = (service.status.deploymentMode if service.status else None) or ""
    annotate = f"set the annotation {MODE_ANNOTATION} to Standard"
    if not recorded:
        return f"{annotate}, or use canaryTrafficPercent"
    if modes.normalize(recorded) == "Standard":
        return annotate
    return "remove spec.canary, and use canaryTrafficPercent with the new model in spec.predictor"


def _validate_stable_predictor(stable: Predictor) -> Iterator[FieldError]:
    if implementations.get_model(stable) is None:
        yield FieldError(
            MODEL_REQUIRED,
            "spec.predictor",
            "set spec.predictor.model; put a custom container in a ServingRuntime",
        )


def _validate_canary(
    canary: Canary, path: str, stable: Predictor, seen: set[str], differs: Differs
) -> Iterator[FieldError]:
    predictor = canary.predictor
    yield from _validate_name(predictor.name or "", path, stable, seen)
    if differs(Switch.VALIDATE_PREDICTOR_NAMES):
        yield from names.validate_predictor_name(predictor, f"{path}.predictor")
    if not 0 <= canary.trafficPercent <= 100:
        yield FieldError(
            f"{path}: trafficPercent must be between 0 and 100, got {canary.trafficPercent}",
            f"{path}.trafficPercent",
            "use an integer from 0 to 100",
        )
    if implementations.count(predictor) != 1:
        yield FieldError(
            f"{path}: {implementations.format_exactly_one_error('predictor')}",
            f"{path}.predictor",
            "specify exactly one model or custom container",
        )
    if differs(Switch.REQUIRE_KSERVE_CONTAINER):
        yield from containers.validate_serving_container(predictor, f"{path}.predictor")
    yield from _validate_scaling(predictor, f"{path}.predictor", stable)


def _validate_name(name: str, path: str, stable: Predictor, seen: set[str]) -> Iterator[FieldError]:
    field_path = f"{path}.predictor.name"
    if not name:
        yield FieldError(
            f"{path}: predictor.name is required", field_path, "give the canary a name"
        )
        return
    if name in seen:
        text = f'{path}: predictor.name "{name}" is duplicated'
        yield FieldError(text, field_path, "give each canary its own name")
    if name == stable.name:
        text = f'{path}: predictor.name "{name}" conflicts with stable predictor.name'
        yield FieldError(text, field_path, "use a name that differs from the stable predictor's")


def _validate_scaling(predictor: Predictor, path: str, stable: Predictor) -> Iterator[FieldError]:
    """Require a fixed replica count that does not exceed the stable predictor's."""
    if predictor.workerSpec is not None:
        yield FieldError(
            f"{path}: canary must not set workerSpec", f"{path}.workerSpec", "remove it"
        )
    for field in _AUTOSCALING_FIELDS:
        if getattr(predictor, field) not in (None, 0):
            yield FieldError(
                f"{path}: canary must not set {field}",
                f"{path}.{field}",
                "remove it: a canary has fixed replicas",
            )
    maximum = 1 if stable.minReplicas is None else stable.minReplicas
    if predictor.minReplicas is not None and predictor.minReplicas > maximum:
        yield FieldError(
            f"{path}: canary minReplicas ({predictor.minReplicas}) must not exceed stable "
            f"minReplicas ({maximum})",
            f"{path}.minReplicas",
            f"use {maximum} or less, or raise spec.predictor.minReplicas",
        )


def _validate_total_percent(canaries: list[Canary]) -> Iterator[FieldError]:
    if any(canary.trafficPercent > 100 for canary in canaries):
        return  # that canary has its own error
    total = sum(canary.trafficPercent for canary in canaries)
    if total > 100:
        yield FieldError(
            f"sum of canary trafficPercent values ({total}) must be <= 100",
            "spec.canary",
            "lower the percentages; the stable predictor receives the remainder",
        )
