"""Export each service once, as its owner knows it: whether it is ready, and its traffic split.

The route metrics describe reconciled objects instead, and a Knative-mode service has several.
"""

from collections.abc import Iterable
from typing import NamedTuple

from prometheus_client.core import GaugeMetricFamily, Metric
from prometheus_client.registry import Collector

from ingressctl.api.refs import Ref
from ingressctl.plan.describe.canary_weights import Weight

_LABELS = ("namespace", "name", "kind")


class ServiceSample(NamedTuple):
    """The exported state of a service."""

    is_ready: bool
    weights: tuple[Weight, ...]
    lacks_endpoints: bool = False


class ServiceCollector(Collector):
    """Collects the services that are not stopped."""

    def __init__(self) -> None:
        self.samples: dict[Ref, ServiceSample] = {}

    def collect(self) -> Iterable[Metric]:
        """Yield the metric families."""
        ready = _build_family("ready", "1 if the service and its routes are ready.")
        desired = _build_family("desired_weight", "The percentage that is asked for.", "variant")
        served = _build_family("served_weight", "The percentage that is routed.", "variant")
        without_endpoints = _build_family(
            "without_endpoints", "1 while Envoy Gateway finds no pod for an unready service."
        )
        for ref, sample in tuple(self.samples.items()):
            labels = (ref.namespace, ref.name, ref.kind)
            ready.add_metric(labels, sample.is_ready)
            if sample.lacks_endpoints:
                without_endpoints.add_metric(labels, 1)
            for variant, weight in _sum_by_variant(sample.weights).items():
                desired.add_metric((*labels, variant), weight.desired)
                served.add_metric((*labels, variant), weight.served)
        return ready, desired, served, without_endpoints


def _sum_by_variant(weights: Iterable[Weight]) -> dict[str, Weight]:
    """Add up the weights of each variant, because Prometheus rejects a repeated series."""
    sums: dict[str, Weight] = {}
    for variant, desired, served in weights:
        before = sums.get(variant, Weight(variant, 0, 0))
        sums[variant] = Weight(variant, before.desired + desired, before.served + served)
    return sums


def _build_family(name: str, text: str, *labels: str) -> GaugeMetricFamily:
    return GaugeMetricFamily(f"ingressctl_service_{name}", text, labels=(*_LABELS, *labels))
