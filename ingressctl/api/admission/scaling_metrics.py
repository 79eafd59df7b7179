"""Validation of the entries of `autoScaling.metrics`, as KServe's webhook does it."""

from collections.abc import Iterator

from ingressctl.api.formats import quantities
from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.kserve.models.inferenceservices import Component
from ingressctl.api.kserve.releases import Feature, Features
from ingressctl.api.refs import Raw
from ingressctl.api.refusals import FieldError

_SOURCES = {
    "Resource": ("resource", "resource metric"),
    "External": ("external", "external metric"),
    "PodMetric": ("podmetric", "pod metric"),
}
"""The field of each type of metric, and its name in KServe's messages."""
_TARGET_FIELDS = {
    "Utilization": "averageUtilization",
    "AverageValue": "averageValue",
    "Value": "value",
}
_NO_THRESHOLD = "the target threshold value should not be empty"
_MEBIBYTE = 2**20

_Problem = tuple[str, str]
"""KServe's message, and the remedy."""


def validate(
    component: Component, path: str, *, is_keda: bool, lacking: Features
) -> Iterator[FieldError]:
    """Reject the metrics that the autoscaler, KEDA or else an HPA, cannot use."""
    for index, metric in enumerate(list_items(component.autoScaling, "metrics")):
        if Feature.LENIENT_METRICS in lacking:
            problems = _check_metric(metric, is_keda, lacking)
        else:
            problems = _check_threshold(metric) if is_keda else iter(())
        if problem := next(problems, None):
            yield FieldError(problem[0], f"{path}.autoScaling.metrics[{index}]", problem[1])


def _check_threshold(metric: Raw) -> Iterator[_Problem]:
    """Reject only what no trigger can be built from."""
    if source := get_mapping(metric, "external") or get_mapping(metric, "podmetric"):
        target = get_mapping(source, "target")
        if target.get("value") is None and target.get("averageValue") is None:
            yield _NO_THRESHOLD, "set target.value or target.averageValue"


def _check_metric(metric: Raw, is_keda: bool, lacking: Features) -> Iterator[_Problem]:
    kind = get_text(metric, "type")
    if not is_keda and kind != "Resource":
        text = f"invalid HPA metric source type with value [{kind}],valid metric source types are"
        yield f"{text} Resource", "use the type Resource, or the autoscaler class keda"
    elif kind not in _SOURCES:
        yield (
            f"unknown KEDA metric type with value [{kind}].Valid types are {','.join(_SOURCES)}",
            "set type to one of these",
        )
    elif metric.get(_SOURCES[kind][0]) is None:
        field, title = _SOURCES[kind]
        yield f"metricSpec.{kind} is not set for {title} source type", f"set {field}"
    elif is_keda and kind == "Resource":
        yield from _check_resource(get_mapping(metric, "resource"))
    elif is_keda:
        yield from _check_query(get_mapping(metric, _SOURCES[kind][0]), lacking)


def _check_resource(resource: Raw) -> Iterator[_Problem]:
    name, target = get_text(resource, "name"), get_mapping(resource, "target")
    kind = get_text(target, "type")
    if name not in ("cpu", "memory"):
        yield f"resource type {name} is not supported", "use cpu or memory"
    if name == "cpu" and kind != "Utilization":
        yield "the cpu target value type should be Utilization", "set target.type to Utilization"
    if kind not in ("AverageValue", "Utilization"):
        text = "the memory target value type should be AverageValue or Utilization"
        yield text, "set target.type to one of these"
    amount = quantities.parse_quantity(target.get("averageValue")) or 0
    if kind == "AverageValue" and amount < _MEBIBYTE:
        yield "the memory target value should be greater than 1 MiB", "use 1Mi or more"
    yield from _check_target(target)


def _check_query(source: Raw, lacking: Features) -> Iterator[_Problem]:
    target = get_mapping(source, "target")
    if not get_text(source, "metric", "query"):
        yield "the query should not be empty", "set metric.query"
    has_types = Feature.KEDA_TARGET_TYPES not in lacking
    if has_types and target.get("type") == "Utilization":
        text = "the target type Utilization is not supported for KEDA external or pod metrics"
        yield text, "use the type Value or AverageValue"
    if target.get("value") is None and not (has_types and target.get("type")):
        yield _NO_THRESHOLD, "set target.value"
    yield from _check_target(target)


def _check_target(target: Raw) -> Iterator[_Problem]:
    kind = get_text(target, "type")
    field = _TARGET_FIELDS.get(kind, "")
    value = target.get(field)
    if field and value is None:
        yield f"the {field[0].upper()}{field[1:]} type should be set", f"set target.{field}"
    if kind == "Utilization" and isinstance(value, int) and not 1 <= value <= 100:
        text = "the target utilization percentage should be a [1-100] integer"
        yield text, "use a percentage from 1 to 100"
