"""Default and validate PodAutoscalers and Metrics."""

from collections.abc import Iterator

from ingressctl.api.knative.admission import fields, metadata
from ingressctl.api.knative.admission.fields import Node
from ingressctl.api.knative.autoscaler_config import HPA, KPA, AutoscalerConfig
from ingressctl.api.knative.autoscaling import CONCURRENCY, PREFIX
from ingressctl.api.knative.serving_config import Defaults
from ingressctl.api.refs import Raw
from ingressctl.api.refusals import FieldError

_DEFAULT_METRICS = {KPA: CONCURRENCY, HPA: "cpu"}
_REFERENCE_FIELDS = ("apiVersion", "kind", "name")


def default_pod_autoscaler(obj: Raw, config: AutoscalerConfig) -> Raw:
    """Return the object with its class and metric annotations. Raises WrongTypeError."""
    meta = Node(dict(obj)).get_child("metadata")
    annotations = meta.get_strings("annotations")
    name = annotations.setdefault(PREFIX + "class", config.pod_autoscaler_class)
    annotations.setdefault(PREFIX + "metric", _DEFAULT_METRICS.get(name, ""))
    return {**obj, "metadata": {**meta.data, "annotations": annotations}}


def validate_pod_autoscaler(
    root: Node, config: AutoscalerConfig, defaults: Defaults
) -> Iterator[FieldError]:
    """Validate a PodAutoscaler."""
    yield from validate_metric(root, config)
    spec = root.get_child("spec")
    if not any(spec.data.values()):
        return
    low, high = defaults.min_concurrency, defaults.max_concurrency
    yield from fields.check_range(spec, "containerConcurrency", low, high)
    yield from fields.require(spec, "protocolType")
    yield from fields.check_choice(spec, "protocolType", "http1", "h2c")
    target = spec.get_child("scaleTargetRef")
    yield from fields.require(target, *_REFERENCE_FIELDS)
    yield from fields.check_fields(target, _REFERENCE_FIELDS)


def validate_metric(root: Node, config: AutoscalerConfig) -> Iterator[FieldError]:
    """Validate a Metric. Its rules also apply to a PodAutoscaler."""
    meta = root.get_child("metadata")
    yield from metadata.validate_name(meta)
    yield from metadata.validate_autoscaling_annotations(meta, config)
    if not any(root.get_child("spec").data.values()):
        yield root.refuse_absence("spec")
