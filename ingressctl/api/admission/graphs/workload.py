"""Validation of a graph's workload settings: name length, timeouts and scaling."""

from collections.abc import Iterator, Mapping

from ingressctl.api import dns
from ingressctl.api.admission import names
from ingressctl.api.admission.scaling import CLASS_ANNOTATION, KNATIVE_CLASS_ANNOTATION
from ingressctl.api.kserve.derived_names import APP_PREFIX, list_for_workload
from ingressctl.api.kserve.inferencegraphs import Spec
from ingressctl.api.refusals import Differs, FieldError
from ingressctl.api.switches import Switch

MAX_NAME_LENGTH = dns.LABEL_LIMIT - len(APP_PREFIX)
KPA = "kpa.autoscaling.knative.dev"

_CLASSES = ("hpa", "keda", "none", "external")
_TIMEOUTS = ("serverRead", "serverWrite", "serverIdle", "serviceClient")


def validate(
    name: str, spec: Spec, annotations: Mapping[str, str], mode: str, *, differs: Differs
) -> Iterator[FieldError]:
    """Reject settings that cannot be deployed in the graph's mode."""
    if differs(Switch.GRAPH_VALIDATE_NAME) and len(name) > MAX_NAME_LENGTH:
        yield FieldError(
            f"the name has {len(name)} characters; the limit is {MAX_NAME_LENGTH}, because it must "
            f"fit in a label value with the prefix {APP_PREFIX}",
            "metadata.name",
            "choose a shorter name",
            Switch.GRAPH_VALIDATE_NAME,
        )
    elif differs(Switch.GRAPH_VALIDATE_NAME):
        derived = list_for_workload(name, mode, annotations)
        yield from names.validate_lengths(derived, Switch.GRAPH_VALIDATE_NAME)
    if differs(Switch.GRAPH_VALIDATE_NUMBERS):
        yield from _validate_timeouts(spec)
        yield from _validate_replicas(spec)
    if differs(Switch.GRAPH_AUTOSCALING):
        yield from _validate_metric(spec, annotations, mode)


def _validate_timeouts(spec: Spec) -> Iterator[FieldError]:
    timeouts = {"spec.timeout": spec.timeout}
    if spec.routerTimeouts is not None:
        timeouts |= {
            f"spec.routerTimeouts.{field}": getattr(spec.routerTimeouts, field)
            for field in _TIMEOUTS
        }
    for path, seconds in timeouts.items():
        if seconds is not None and seconds < 0:
            yield FieldError(
                f"{path} must not be negative, got {seconds}",
                path,
                "use a number of seconds; 0 means no limit",
                Switch.GRAPH_VALIDATE_NUMBERS,
            )


def _validate_replicas(spec: Spec) -> Iterator[FieldError]:
    minimum = 1 if spec.minReplicas is None else spec.minReplicas
    maximum = spec.maxReplicas or 0
    for field, number in (("minReplicas", minimum), ("maxReplicas", maximum)):
        if number < 0:
            text = f"spec.{field} must not be negative, got {number}"
            yield FieldError(text, f"spec.{field}", "use 0 or more", Switch.GRAPH_VALIDATE_NUMBERS)
    if 0 < maximum < minimum:
        yield FieldError(
            f"spec.maxReplicas is {maximum}, less than minReplicas, which is {minimum}",
            "spec.maxReplicas",
            f"use {minimum} or more, or 0 for no limit",
            Switch.GRAPH_VALIDATE_NUMBERS,
        )
    if spec.scaleTarget is not None and spec.scaleTarget < 1:
        text = f"spec.scaleTarget must be 1 or more, got {spec.scaleTarget}"
        yield FieldError(text, "spec.scaleTarget", "use 1 or more", Switch.GRAPH_VALIDATE_NUMBERS)


def _validate_metric(spec: Spec, annotations: Mapping[str, str], mode: str) -> Iterator[FieldError]:
    if mode == "Standard":
        yield from _validate_standard_autoscaler(spec, annotations.get(CLASS_ANNOTATION, "hpa"))
    elif spec.scaleMetric in ("cpu", "memory") and annotations.get(KNATIVE_CLASS_ANNOTATION) == KPA:
        yield FieldError(
            f"the autoscaler {KPA} cannot scale by {spec.scaleMetric}",
            "spec.scaleMetric",
            f"use concurrency or rps, or remove the annotation {KNATIVE_CLASS_ANNOTATION}",
            Switch.GRAPH_AUTOSCALING,
        )


def _validate_standard_autoscaler(spec: Spec, autoscaler: str) -> Iterator[FieldError]:
    if autoscaler not in _CLASSES:
        yield FieldError(
            f"{autoscaler!r} is not a supported autoscaler class",
            f"metadata.annotations[{CLASS_ANNOTATION}]",
            f"use one of {', '.join(_CLASSES)}",
            Switch.GRAPH_AUTOSCALING,
        )
    if autoscaler not in ("hpa", "keda"):
        return
    if spec.scaleMetric in ("concurrency", "rps"):
        yield FieldError(
            f"scaleMetric {spec.scaleMetric} is not supported in Standard mode",
            "spec.scaleMetric",
            "use cpu or memory, or choose Knative mode",
            Switch.GRAPH_AUTOSCALING,
        )
    if spec.scaleMetric == "memory" and spec.scaleTarget is None:
        yield FieldError(
            "scaling by memory needs a target",
            "spec.scaleTarget",
            "set scaleTarget to a percentage of the requested memory",
            Switch.GRAPH_AUTOSCALING,
        )
