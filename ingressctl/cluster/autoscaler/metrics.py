"""Export why each revision has its size. The series are computed when they are scraped."""

from collections.abc import Callable, Iterable, Iterator, Mapping

from prometheus_client import CollectorRegistry, Histogram
from prometheus_client.core import GaugeMetricFamily, Metric
from prometheus_client.registry import Collector

from ingressctl.api.refs import Ref
from ingressctl.cluster.autoscaler.revision_scaler import RevisionScaler

_PREFIX = "ingressctl_autoscaler_"
_LABELS = ("namespace", "revision")
_GAUGES = {
    "desired_replicas": ("Replicas that the revision should have, after all limits.", ()),
    "ready_replicas": ("Pods that are ready.", ()),
    "stable_load": ("Average load over the stable window.", ("metric",)),
    "panic_load": ("Average load over the panic window.", ("metric",)),
    "target_load": ("Load per replica that the autoscaler aims for.", ("metric",)),
    "excess_burst_capacity": ("Spare capacity. While negative, the activator is in the path.", ()),
    "panic": ("1 if the revision is in panic mode.", ()),
    "limited": ("1 for the rule that overrides the size that the load calls for.", ("limit",)),
}
_LATENESS_BUCKETS = (0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 0.75, 1, 2, 5, 10)


def create_lateness_histogram(registry: CollectorRegistry) -> Histogram:
    """Register the histogram that shows whether one process keeps up with all revisions."""
    text = "Time from when a decision was due until it was made, including its scrape."
    name = f"{_PREFIX}lateness_seconds"
    return Histogram(name, text, buckets=_LATENESS_BUCKETS, registry=registry)


class AutoscalerMetrics(Collector):
    """Collects the state of the revisions that this replica scales."""

    def __init__(
        self, scalers: Mapping[Ref, RevisionScaler], count_streams: Callable[[], Mapping[str, int]]
    ) -> None:
        self._scalers = scalers
        self._count_streams = count_streams

    def collect(self) -> Iterable[Metric]:
        """Yield the metric families."""
        families = {
            name: GaugeMetricFamily(_PREFIX + name, text, labels=(*_LABELS, *labels))
            for name, (text, labels) in _GAUGES.items()
        }
        for ref, scaler in tuple(self._scalers.items()):
            for name, value, label in _iter_samples(scaler):
                labels = (ref.namespace, ref.name, label) if label else (ref.namespace, ref.name)
                families[name].add_metric(labels, value)
        yield from families.values()
        text = "Activators by whether their stats arrive."
        streams = GaugeMetricFamily(f"{_PREFIX}activators", text, labels=("state",))
        for state, count in self._count_streams().items():
            streams.add_metric((state,), count)
        yield streams


def _iter_samples(scaler: RevisionScaler) -> Iterator[tuple[str, float, str]]:
    """Yield each known value with its name and its additional label, if it has one."""
    spec, desired = scaler.request.spec, scaler.request.desired
    yield "desired_replicas", scaler.request.replicas if desired is None else desired.replicas, ""
    yield "ready_replicas", len(scaler.request.pods), ""
    yield "target_load", spec.target, spec.metric
    yield "panic", scaler.decider.history.last_panic is not None, ""
    if scaler.load is not None:
        yield "stable_load", scaler.load.stable, spec.metric
        yield "panic_load", scaler.load.panic, spec.metric
        yield "excess_burst_capacity", scaler.decider.excess_burst_capacity, ""
    if desired is not None and desired.limit:
        yield "limited", 1, desired.limit
