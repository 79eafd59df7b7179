"""Validation of replicas, concurrency, autoscaler class and scaling metrics."""

from collections.abc import Iterator

from ingressctl.api.admission import implementations, scaling_metrics
from ingressctl.api.kserve import modes
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION
from ingressctl.api.kserve.models.inferenceservices import Component, InferenceService
from ingressctl.api.kserve.releases import NO_FEATURES, Feature, Features
from ingressctl.api.refusals import Differs, FieldError
from ingressctl.api.switches import Switch

CLASS_ANNOTATION = "serving.kserve.io/autoscalerClass"
KNATIVE_CLASS_ANNOTATION = "autoscaling.knative.dev/class"
KNATIVE_HPA = "hpa.autoscaling.knative.dev"

_CLASSES = ("hpa", "external", "keda", "none")
_HPA_METRICS = ("cpu", "memory")
_KPA_METRICS = ("concurrency", "rps")


def validate_autoscaler_class(service: InferenceService) -> Iterator[FieldError]:
    """Reject an unknown autoscaler class."""
    service_class = (service.metadata.annotations or {}).get(CLASS_ANNOTATION)
    if service_class is not None and service_class not in _CLASSES:
        yield FieldError(
            f"[{service_class}] is not a supported autoscaler class type",
            f"metadata.annotations[{CLASS_ANNOTATION}]",
            f"use one of {', '.join(_CLASSES)}",
        )


def validate_keda_is_used(service: InferenceService) -> Iterator[FieldError]:
    """Reject the class keda, in any mode, unless a component has autoScaling."""
    service_class = (service.metadata.annotations or {}).get(CLASS_ANNOTATION)
    if service_class == "keda" and not _has_auto_scaling(service):
        yield FieldError(
            'autoscalerClass "keda" requires at least one component (predictor, transformer, or '
            "explainer) to have an autoScaling spec",
            f"metadata.annotations[{CLASS_ANNOTATION}]",
            "add autoScaling.metrics in Standard mode, or remove the annotation",
        )


def _has_auto_scaling(service: InferenceService) -> bool:
    components = implementations.list_components(service)
    return any(component.autoScaling is not None for _, component in components)


def validate_metric_entries(
    service: InferenceService, component: Component, path: str, lacking: Features
) -> Iterator[FieldError]:
    """Validate autoScaling.metrics, if the service's annotations name its autoscaler."""
    annotations = service.metadata.annotations or {}
    if annotations.get(MODE_ANNOTATION) == modes.spell("Standard", lacking):
        autoscaler = annotations.get(CLASS_ANNOTATION)
    else:
        autoscaler = "hpa" if annotations.get(KNATIVE_CLASS_ANNOTATION) == KNATIVE_HPA else None
    if autoscaler in ("hpa", "keda"):
        is_keda = autoscaler == "keda"
        yield from scaling_metrics.validate(component, path, is_keda=is_keda, lacking=lacking)


def validate_concurrency_and_replicas(component: Component, path: str) -> Iterator[FieldError]:
    """Reject negative values, and a minReplicas above maxReplicas."""
    if (component.containerConcurrency or 0) < 0:
        text = "parallelism cannot be less than 0"
        yield FieldError(text, f"{path}.containerConcurrency", "use 0 or more")
    minimum = 1 if component.minReplicas is None else component.minReplicas
    maximum = component.maxReplicas or 0
    if minimum < 0:
        text = "'MinReplicas' cannot be less than 0"
        yield FieldError(text, f"{path}.minReplicas", "use 0 or more")
    if maximum < 0:
        text = "'MaxReplicas' cannot be less than 0"
        yield FieldError(text, f"{path}.maxReplicas", "use 0 or more; 0 means no limit")
    elif maximum and minimum > maximum:
        text = "'MinReplicas' cannot be greater than MaxReplicas"
        yield FieldError(text, f"{path}.maxReplicas", f"use {minimum} or more")


def validate_metrics(
    service: InferenceService,
    component: Component,
    path: str,
    *,
    differs: Differs,
    lacking: Features = NO_FEATURES,
) -> Iterator[FieldError]:
    """Require a metric that the component's autoscaler supports.

    The mode counts as Standard only if the annotation is exactly the release's name for it.
    """
    annotations = service.metadata.annotations or {}
    if annotations.get(MODE_ANNOTATION) == modes.spell("Standard", lacking):
        autoscaler = annotations.get(CLASS_ANNOTATION)
        if autoscaler == "hpa":
            yield from _validate_hpa(component, path)
        if autoscaler == "keda" and component.scaleMetric is not None:
            yield FieldError(
                "ScaleMetric is not supported for KEDA",
                f"{path}.scaleMetric",
                "set the metric in autoScaling.metrics",
            )
        elif not (component.autoScaling or {}).get("metrics"):
            may_be_fixed = component.autoScaling is None and _allows_fixed_keda(service, lacking)
            yield from _validate_effective_autoscaler(
                component, path, autoscaler, differs, may_be_fixed=may_be_fixed
            )
    elif annotations.get(KNATIVE_CLASS_ANNOTATION) == KNATIVE_HPA:
        yield from _validate_hpa(component, path)
    else:
        yield from _validate_kpa(component, path)


def _allows_fixed_keda(service: InferenceService, lacking: Features) -> bool:
    """Return whether a KEDA component may do without autoScaling, and so have fixed replicas."""
    is_decided_by_kserve = Feature.UNUSED_KEDA_CLASS in lacking
    return Feature.FIXED_KEDA_REPLICAS not in lacking and (
        is_decided_by_kserve or _has_auto_scaling(service)
    )


def _validate_effective_autoscaler(
    component: Component,
    path: str,
    service_class: str | None,
    differs: Differs,
    *,
    may_be_fixed: bool,
) -> Iterator[FieldError]:
    """Reject settings that KServe accepts but that no autoscaler can act on."""
    effective_class = (component.annotations or {}).get(CLASS_ANNOTATION, service_class or "hpa")
    metric = component.scaleMetric
    if effective_class == "keda" and not may_be_fixed and differs(Switch.REQUIRE_KEDA_METRICS):
        yield FieldError(
            "KEDA cannot scale without metrics",
            f"{path}.autoScaling",
            "add a metric to autoScaling.metrics",
            Switch.REQUIRE_KEDA_METRICS,
        )
    if effective_class != "hpa" or not differs(Switch.VALIDATE_SCALE_METRIC):
        return
    if metric in _KPA_METRICS and service_class != "hpa":
        yield FieldError(
            f"scaleMetric {metric} is not supported in Standard mode",
            f"{path}.scaleMetric",
            "use cpu or memory, or choose Knative mode",
            Switch.VALIDATE_SCALE_METRIC,
        )
    if metric == "memory" and component.scaleTarget is None:
        yield FieldError(
            "scaling by memory needs a target",
            f"{path}.scaleTarget",
            "set scaleTarget to a percentage of the requested memory",
            Switch.VALIDATE_SCALE_METRIC,
        )


def _validate_hpa(component: Component, path: str) -> Iterator[FieldError]:
    metric, target = component.scaleMetric or "cpu", component.scaleTarget
    yield from _validate_metric_supported(metric, _HPA_METRICS, path)
    if target is None:
        return
    if (metric == "cpu" and target < 1) or target > 100:
        text = "the target utilization percentage should be a [1-100] integer"
        yield FieldError(text, f"{path}.scaleTarget", "use a percentage from 1 to 100")
    elif metric == "memory" and target < 1:
        text = "the target memory should be greater than 1 MiB"
        yield FieldError(text, f"{path}.scaleTarget", "use 1 or more")


def _validate_kpa(component: Component, path: str) -> Iterator[FieldError]:
    if component.deploymentStrategy is not None:
        yield FieldError(
            "customizing deploymentStrategy is only supported for raw deployment mode",
            f"{path}.deploymentStrategy",
            f"remove it, or set the annotation {MODE_ANNOTATION} to Standard",
        )
    metric, target = component.scaleMetric or "concurrency", component.scaleTarget
    yield from _validate_metric_supported(metric, _KPA_METRICS, path)
    if metric == "rps" and target is not None and target < 1:
        text = "the target for rps should be greater than 1"
        yield FieldError(text, f"{path}.scaleTarget", "use 1 or more")


def _validate_metric_supported(
    metric: str, known: tuple[str, ...], path: str
) -> Iterator[FieldError]:
    if metric not in known:
        text = f"[{metric}] is not a supported metric"
        yield FieldError(text, f"{path}.scaleMetric", f"use one of {', '.join(known)}")
