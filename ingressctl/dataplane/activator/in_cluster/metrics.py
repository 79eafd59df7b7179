"""The activator's Prometheus metrics. A revision appears with its first request."""

from collections.abc import Callable, Mapping

from prometheus_client import (
    CollectorRegistry,
    Counter,
    Gauge,
    Histogram,
    ProcessCollector,
    generate_latest,
)

from ingressctl.dataplane.activator.in_cluster.memory_budget import MemoryBudget
from ingressctl.dataplane.activator.in_cluster.revision_pods import RevisionPods
from ingressctl.extensions.serving.activator.state import RevisionKey

_PREFIX = "ingressctl_activator"
_REVISION = ("namespace", "revision")
_HOLD_BUCKETS = (0.001, 0.01, 0.1, 0.5, 1, 2.5, 5, 10, 30, 60, 120, 300, 600)
_START_BUCKETS = (0.5, 1, 2, 3, 5, 7.5, 10, 15, 20, 30, 45, 60, 90, 120, 180, 300, 600)


class ActivatorMetrics:
    """The metrics of one activator."""

    def __init__(self, count_stats_clients: Callable[[], int]) -> None:
        self._registry = CollectorRegistry()
        ProcessCollector(registry=self._registry)
        self._results: dict[RevisionKey, dict[str, Counter]] = {}
        self._requests = self._add_counter("requests", "Finished requests.", (*_REVISION, "result"))
        self._warm = self._add_counter(
            "warm_requests", "Finished requests that Envoy handled by itself.", _REVISION
        )
        self.retries = self._add_counter(
            "retries", "Requests that could not connect to their pod.", _REVISION
        )
        self.unrouted = self._add_counter(
            "unrouted_requests", "Requests for an unknown or ambiguous revision.", ()
        )
        self.hold_seconds = Histogram(
            f"{_PREFIX}_hold_seconds",
            "Time from a request's arrival until it was forwarded.",
            buckets=_HOLD_BUCKETS,
            registry=self._registry,
        )
        self._starts = Histogram(
            f"{_PREFIX}_cold_start_seconds",
            "Time from the first request for a revision without pods until one served it.",
            buckets=_START_BUCKETS,
            registry=self._registry,
        )
        self._last_start = self._add_gauge(
            "last_cold_start_seconds", "Duration of the latest start from zero.", _REVISION
        )
        self._held = self._add_gauge("held_requests", "Requests that wait for a pod.", _REVISION)
        self._running = self._add_gauge("running_requests", "Requests at a pod.", _REVISION)
        self._pods = self._add_gauge("pods", "Healthy pods assigned to this activator.", _REVISION)
        self._reserved = self._add_gauge(
            "reserved_bytes", "Envoy's memory that is set aside for requests.", _REVISION
        )
        clients = self._add_gauge("stats_clients", "Autoscalers that read the load.", ())
        clients.set_function(count_stats_clients)

    def add_revision(self, key: RevisionKey, pods: RevisionPods, budget: MemoryBudget) -> None:
        """Export the gauges of a revision."""
        throttler = pods.throttler
        self._held.labels(*key).set_function(lambda: throttler.waiting)
        self._running.labels(*key).set_function(lambda: pods.running)
        self._pods.labels(*key).set_function(lambda: len(throttler.endpoints))
        self._reserved.labels(*key).set_function(lambda: budget.get_usage(key))

    def count_requests(self, key: RevisionKey, result: str, count: int = 1) -> None:
        """Count finished requests. Series are cached, because finding one costs more than that."""
        series = self._results.setdefault(key, {})
        if result not in series:
            series[result] = self._requests.labels(*key, result)
        series[result].inc(count)

    def count_warm_requests(self, key: RevisionKey, results: Mapping[str, int]) -> None:
        """Count finished warm requests by result."""
        for result, count in results.items():
            self.count_requests(key, result, count)
            self._warm.labels(*key).inc(count)
            for _ in range(0 if result == "unavailable" else count):
                self.hold_seconds.observe(0)

    def record_cold_start(self, key: RevisionKey, seconds: float) -> None:
        """Record how long a revision took to start from zero."""
        self._starts.observe(seconds)
        self._last_start.labels(*key).set(seconds)

    def remove_revision(self, key: RevisionKey) -> None:
        """Drop all series of a revision."""
        self._results.pop(key, None)
        gauges = (self._held, self._running, self._pods, self._reserved, self._last_start)
        for metric in (self._requests, self._warm, self.retries, *gauges):
            metric.remove_by_labels(dict(zip(_REVISION, key, strict=True)))

    def render(self) -> bytes:
        """Return the metrics in Prometheus's text format."""
        return generate_latest(self._registry)

    def _add_counter(self, name: str, text: str, labels: tuple[str, ...]) -> Counter:
        return Counter(f"{_PREFIX}_{name}", text, labels, registry=self._registry)

    def _add_gauge(self, name: str, text: str, labels: tuple[str, ...]) -> Gauge:
        return Gauge(f"{_PREFIX}_{name}", text, labels, registry=self._registry)
