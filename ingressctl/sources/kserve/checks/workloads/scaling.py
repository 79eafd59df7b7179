"""Check for scaling settings that the deployment mode or the autoscaler class ignores."""

from collections.abc import Container, Iterator, Mapping
from typing import NamedTuple

from ingressctl.api.admission import FieldError
from ingressctl.api.formats.mappings import list_items
from ingressctl.api.knative import autoscaler_config, autoscaling, autoscaling_hints
from ingressctl.api.kserve import inferencegraphs, modes
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION, InferenceService
from ingressctl.api.refs import Raw, Ref, annotations_of, uid_of
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.checks import get_spec
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.common import configuration
from ingressctl.sources.kserve.common.autoscaling import CLASS_ANNOTATION

_FIELDS = {
    "min-scale": "minReplicas",
    "max-scale": "maxReplicas",
    "target": "scaleTarget",
    "metric": "scaleMetric",
}
"""The Knative annotations that KServe sets from fields."""


class _Scaled(NamedTuple):
    """A component, a canary or a graph's router."""

    path: str
    spec: Raw
    annotations: Mapping[str, str]
    """The object's annotations, overridden by the component's."""
    own_keys: Container[str] = ()
    """The annotations that the component sets."""

    def locate(self, key: str) -> str:
        """Return the path of an annotation."""
        holder = self.path if key in self.own_keys else "metadata"
        return f'{holder}.annotations["{key}"]'

    def report_fields(self, names: str, where: str, remedy: str) -> Iterator[FieldError]:
        """Yield an error for each of the space-separated fields that is set."""
        for name in filter(self.spec.get, names.split()):
            yield FieldError(f"{name} has no effect {where}", f"{self.path}.{name}", remedy)

    def report_zero(self, why: str, remedy: str) -> Iterator[FieldError]:
        """Yield an error if the workload is meant to scale to zero."""
        if self.spec.get("minReplicas") == 0:
            message = f"minReplicas: 0 does not scale to zero, because {why}"
            yield FieldError(message, f"{self.path}.minReplicas", remedy)


def check(context: KServeContext) -> Iterator[Finding]:
    """Report the ignored scaling settings of InferenceServices and InferenceGraphs."""
    try:
        dropped = configuration.load(context.reader).disallowed_annotations
    except configmaps.ConfigError:  # reported by the configuration check
        return
    for service in context.services:
        for scaled in _list_components(service):
            yield from _check(service.ref, scaled, dropped, context)
    for ref, obj in context.list_objects(inferencegraphs.KIND):
        yield from _check(
            ref, _Scaled("spec", get_spec(obj), annotations_of(obj)), dropped, context
        )


def _list_components(service: InferenceService) -> Iterator[_Scaled]:
    for path, part in service.get_component_specs().items():
        own = part.get("annotations") or {}
        yield _Scaled(path, part, {**service.annotations, **own}, own)


def _check(
    ref: Ref, scaled: _Scaled, dropped: frozenset[str], context: KServeContext
) -> Iterator[Finding]:
    step = context.steps.get(ref)
    mode = modes.read_recorded(step.outcome.status) if step else ""
    if mode == "Standard":
        # Knative mode has no spec.canary.
        has_canary = get_spec(context.snapshot.get(ref) or {}).get("canary")
        or_knative = "" if has_canary else _offer_mode("Knative", ref, context)
        yield from _check_knative_annotations(ref, scaled, or_knative)
        errors = _check_standard(scaled, or_knative)
    elif mode == "Knative" and not scaled.path.startswith("spec.canary"):
        errors = _check_knative(ref, scaled, dropped, context)
    else:
        return
    yield from (_to_finding(ref, error) for error in errors)


def _offer_mode(mode: str, ref: Ref, context: KServeContext) -> str:
    """Return the alternative of another mode, which only an object that is not deployed has."""
    earlier = context.base.previous
    if uid_of(context.base.get(ref) or {}) or (earlier and earlier.get(ref)):
        return ""
    return f", or set the annotation {MODE_ANNOTATION} to {mode}"


def _to_finding(ref: Ref, error: FieldError) -> Finding:
    return Finding.of_error(codes.WORKLOAD_SETTING_HAS_NO_EFFECT, ref, error)


def _check_knative_annotations(ref: Ref, scaled: _Scaled, or_knative: str) -> Iterator[Finding]:
    """Report Knative's autoscaling annotations in Standard mode, where they have no effect.

    Many manifests keep them, so only lost replica bounds are warnings.
    """
    for key in scaled.annotations:
        if key.startswith(autoscaling.PREFIX):
            field = _FIELDS.get(autoscaling_hints.find_name(key))
            remedy = f"set {field} instead" if field else f"remove it{or_knative}"
            message = f"annotation {key} has no effect in Standard mode"
            finding = _to_finding(ref, FieldError(message, scaled.locate(key), remedy))
            yield finding.lower_if(field not in ("minReplicas", "maxReplicas"))


def _check_standard(scaled: _Scaled, or_knative: str) -> Iterator[FieldError]:
    yield from scaled.report_fields(
        "containerConcurrency", "in Standard mode", f"remove it{or_knative}"
    )
    name = scaled.annotations.get(CLASS_ANNOTATION, "hpa")
    metrics = list_items(scaled.spec.get("autoScaling"), "metrics")
    if name in ("none", "external"):
        fields = "scaleTarget scaleMetric autoScaling"
        if (scaled.spec.get("maxReplicas") or 0) > (scaled.spec.get("minReplicas") or 1):
            fields += " maxReplicas"
        remedy = f"remove it, or set the annotation {CLASS_ANNOTATION} to hpa"
        yield from scaled.report_fields(fields, f"with the autoscaler class {name}", remedy)
        return
    if metrics:
        remedy = "remove it, and set the target in autoScaling.metrics"
        yield from scaled.report_fields(
            "scaleTarget scaleMetric", "beside autoScaling.metrics", remedy
        )
    has_own_metric = any(metric.get("external") or metric.get("podmetric") for metric in metrics)
    if name == "hpa":
        why = "the HorizontalPodAutoscaler of Standard mode keeps one replica"
        yield from scaled.report_zero(why, f"use 1{or_knative}")
        if has_own_metric:
            message = "the autoscaler class hpa ignores External and PodMetric metrics"
            remedy = f"set the annotation {CLASS_ANNOTATION} to keda"
            yield FieldError(message, f"{scaled.path}.autoScaling.metrics", remedy)
    elif not has_own_metric:
        why = "KEDA cannot start a pod on CPU or memory use"
        yield from scaled.report_zero(why, "use 1, or add an External metric")


def _check_knative(
    ref: Ref, scaled: _Scaled, dropped: frozenset[str], context: KServeContext
) -> Iterator[FieldError]:
    remedy = f"remove it{_offer_mode('Standard', ref, context)}"
    yield from scaled.report_fields("autoScaling", "in Knative mode", remedy)
    if CLASS_ANNOTATION in scaled.annotations:
        message = f"annotation {CLASS_ANNOTATION} has no effect in Knative mode"
        yield FieldError(message, scaled.locate(CLASS_ANNOTATION), remedy)
    if ref.group_kind != inferencegraphs.KIND:
        yield from _check_replaced_annotations(scaled, dropped)
    for key, message, hint in autoscaling_hints.find_ignored(scaled.annotations):
        if autoscaling_hints.find_name(key) != "min-scale":
            yield FieldError(f"{key}: {message}", scaled.locate(key), hint)
    key = f"{autoscaling.PREFIX}class"
    setting = context.get_knative_setting(autoscaler_config.NAME, "enable-scale-to-zero")
    if scaled.annotations.get(key) == autoscaler_config.HPA:
        why = "the HPA class keeps one replica"
        yield from scaled.report_zero(why, f"use 1, or remove the annotation {key}")
    elif setting.lower() == "false":
        why = f"enable-scale-to-zero is false in {autoscaler_config.NAME}"
        yield from scaled.report_zero(why, "use 1, or change that setting")


def _check_replaced_annotations(scaled: _Scaled, dropped: frozenset[str]) -> Iterator[FieldError]:
    """Report the annotations that KServe removes, or overwrites with another value."""
    values = {"minReplicas": 1} | {
        key: value for key, value in scaled.spec.items() if value is not None
    }
    for key, text in scaled.annotations.items():
        if not (field := _FIELDS.get(autoscaling_hints.find_name(key))):
            continue
        if (key in dropped or field in values) and text != str(values.get(field)):
            message = f"annotation {key} has no effect on an InferenceService; {field} applies"
            yield FieldError(message, scaled.locate(key), f"set {scaled.path}.{field} instead")
