"""Prometheus metrics, named as in controller-runtime so that its dashboards work."""

from collections import Counter as TallyCounter
from collections.abc import Callable, Iterable, Mapping
from functools import partial
from typing import NamedTuple

from prometheus_client import CollectorRegistry, Counter, Gauge, Histogram, generate_latest
from prometheus_client.core import GaugeMetricFamily, Metric
from prometheus_client.process_collector import ProcessCollector
from prometheus_client.registry import Collector

from ingressctl.api.refs import Ref
from ingressctl.cluster.telemetry.rollout_metrics import RolloutCollector
from ingressctl.cluster.telemetry.service_metrics import ServiceCollector
from ingressctl.cluster.workqueue import WorkQueue
from ingressctl.core import findings
from ingressctl.core.model import Route, Service
from ingressctl.core.results.outcome import Finding

_DURATION_BUCKETS = (
    0.0005,
    0.001,
    0.0025,
    0.005,
    0.01,
    0.025,
    0.05,
    0.1,
    0.25,
    0.5,
    1.0,
    2.5,
    5.0,
    10.0,
)


class Metrics:
    """The controller's metrics and their registry."""

    def __init__(self) -> None:
        self.registry = CollectorRegistry()
        ProcessCollector(registry=self.registry)
        counter = partial(Counter, registry=self.registry)
        gauge = partial(Gauge, registry=self.registry)
        histogram = partial(Histogram, registry=self.registry, buckets=_DURATION_BUCKETS)
        name = ("controller",)
        self.reconciles = counter(
            "controller_runtime_reconcile", "Reconciles by result.", (*name, "result")
        )
        self.errors = counter(
            "controller_runtime_reconcile_errors", "Reconciles that failed.", name
        )
        self.panics = counter(
            "controller_runtime_reconcile_panics", "Reconciles with an internal error.", name
        )
        self.reconcile_duration = histogram(
            "controller_runtime_reconcile_time_seconds",
            "Reconcile duration, including writes.",
            name,
        )
        self.workers = gauge(
            "controller_runtime_max_concurrent_reconciles", "Maximum concurrent reconciles.", name
        )
        self.terminal = counter(
            "controller_runtime_terminal_reconcile_errors",
            "Reconciles that failed and are not retried.",
            name,
        )
        self.timeouts = counter(
            "controller_runtime_reconcile_timeouts", "Reconciles that timed out.", name
        )
        self.adds = counter("workqueue_adds", "Objects added to the work queue.", ("name",))
        self.retries = counter("workqueue_retries", "Retries after a failure.", ("name",))
        self.queue_duration = histogram(
            "workqueue_queue_duration_seconds", "Time an object waits in the queue.", ("name",)
        )
        self.work_duration = histogram(
            "workqueue_work_duration_seconds", "Time spent processing one object.", ("name",)
        )
        self.requests = counter(
            "rest_client_requests", "Requests to the API server.", ("code", "method", "host")
        )
        self.leading = gauge(
            "leader_election_master_status", "1 if this replica is the leader.", ("name",)
        )
        self.emit_duration = histogram(
            "ingressctl_provider_emit_seconds", "Time taken to render routes.", ("provider",)
        )
        self.writes = counter("ingressctl_writes", "Objects and statuses written.", name)
        self.list_complete = gauge(
            "ingressctl_list_complete", "1 if the kind's cache is synced.", ("group", "kind")
        )
        self.list_failing = gauge(
            "ingressctl_list_failing", "1 if listing the kind fails.", ("group", "kind")
        )
        self.namespace_unreadable = gauge(
            "ingressctl_namespace_unreadable",
            "1 for each kind that cannot be listed in a tenant's namespace.",
            ("namespace", "group", "kind"),
        )
        self.held_services = gauge(
            "ingressctl_mass_change_held_services",
            "Services that would lose hosts by a change that awaits approval.",
            (),
        )
        self.routes = _RouteCollector()
        self.registry.register(self.routes)
        self.rollouts = RolloutCollector()
        self.registry.register(self.rollouts)
        self.services = ServiceCollector()
        self.registry.register(self.services)

    def register_controller(self, controller: str, workers: int) -> None:
        """Set a controller's worker count and initialize its counters to 0."""
        self.workers.labels(controller).set(workers)
        counters = (self.errors, self.panics, self.terminal, self.timeouts)
        for family in (*counters, self.retries, self.adds, self.writes):
            family.labels(controller)

    def register_queue(self, queue: WorkQueue, controllers: tuple[str, ...]) -> None:
        """Export the state of the work queue on every scrape."""
        self.registry.register(_QueueCollector(queue, controllers))

    def register_xds_server(self, is_serving: Callable[[], bool]) -> None:
        """Export the state of the xDS server on every scrape."""
        text = "1 if this replica sends configuration to the built-in gateway."
        Gauge("ingressctl_xds_serving", text, registry=self.registry).set_function(is_serving)

    def register_certificates(self, list_expiries: Callable[[], Mapping[Ref, float]]) -> None:
        """Export the expiry of the built-in gateway's certificates on every scrape."""
        self.registry.register(_CertificateCollector(list_expiries))

    def render(self) -> bytes:
        """Return all metrics in the Prometheus text format."""
        return generate_latest(self.registry)


class _QueueCollector(Collector):
    """Collects queue depth and in-progress work for each controller."""

    def __init__(self, queue: WorkQueue, controllers: tuple[str, ...]) -> None:
        self._queue = queue
        self._controllers = controllers

    def collect(self) -> Iterable[Metric]:
        """Yield the work queue metrics."""
        waiting = TallyCounter(ref.kind.lower() for ref in self._queue.waiting)
        ages: dict[str, list[float]] = {name: [] for name in self._controllers}
        for ref, seconds in self._queue.list_active():
            ages.setdefault(ref.kind.lower(), []).append(seconds)
        busy = {name: float(len(durations)) for name, durations in ages.items()}
        total = {name: sum(durations) for name, durations in ages.items()}
        longest = {name: max(durations, default=0.0) for name, durations in ages.items()}
        depth = {name: float(waiting[name]) for name in ages}
        yield _build_gauge_family(
            "controller_runtime_active_workers", "Busy workers.", "controller", busy
        )
        yield _build_gauge_family("workqueue_depth", "Objects waiting in the queue.", "name", depth)
        yield _build_gauge_family(
            "workqueue_unfinished_work_seconds", "Total age of running reconciles.", "name", total
        )
        yield _build_gauge_family(
            "workqueue_longest_running_processor_seconds",
            "Age of the longest-running reconcile.",
            "name",
            longest,
        )


class _CertificateCollector(Collector):
    """Collects the expiry of each TLS Secret in use."""

    def __init__(self, list_expiries: Callable[[], Mapping[Ref, float]]) -> None:
        self._list_expiries = list_expiries

    def collect(self) -> Iterable[Metric]:
        """Yield the metric family."""
        family = GaugeMetricFamily(
            "ingressctl_gateway_certificate_expiry_timestamp_seconds",
            "Expiry of a certificate of the built-in gateway; 0 if it is missing or unusable.",
            labels=("namespace", "secret"),
        )
        for ref, expiry in self._list_expiries().items():
            family.add_metric((ref.namespace, ref.name), expiry)
        yield family


def _build_gauge_family(name: str, text: str, label: str, values: Mapping[str, float]) -> Metric:
    family = GaugeMetricFamily(name, text, labels=(label,))
    for key, value in values.items():
        family.add_metric((key,), value)
    return family


class _ObjectSample(NamedTuple):
    """The exported state of one object. Each weight is (route, target, percent)."""

    weights: tuple[tuple[str, str, int], ...]
    ready: bool | None
    findings: tuple[Finding, ...]


class _RouteCollector(Collector):
    """Collects the route weights, readiness and findings of every object."""

    def __init__(self) -> None:
        self._samples: dict[Ref, _ObjectSample] = {}

    def record(
        self, ref: Ref, routes: Iterable[Route], ready: bool | None, found: tuple[Finding, ...]
    ) -> None:
        """Record an object's current state. `ready` is None if it should have no routes."""
        weights = tuple(
            (route.ref.name, target, weight)
            for route in routes
            for target, weight in _compute_target_weights(route).items()
        )
        self._samples[ref] = _ObjectSample(weights, ready, found)

    def forget(self, ref: Ref) -> None:
        """Stop exporting a deleted object."""
        self._samples.pop(ref, None)

    def collect(self) -> Iterable[Metric]:
        """Yield the metric families, sorted by name."""
        yield self._collect_findings()
        yield self._collect_object_findings()
        yield self._collect_readiness()
        yield self._collect_weights()

    def _collect_findings(self) -> Metric:
        family = GaugeMetricFamily(
            "ingressctl_findings", "Findings by code.", labels=("code", "level")
        )
        counts = TallyCounter(
            (finding.code, findings.get_level(finding))
            for sample in tuple(self._samples.values())
            for finding in sample.findings
        )
        for labels, number in sorted(counts.items()):
            family.add_metric(labels, number)
        return family

    def _collect_object_findings(self) -> Metric:
        family = GaugeMetricFamily(
            "ingressctl_object_findings",
            "The errors and warnings of an object.",
            labels=("namespace", "name", "kind", "code", "level", "title"),
        )
        for ref, sample in tuple(self._samples.items()):
            counts = TallyCounter(
                (finding.code, findings.get_level(finding), findings.get_definition(finding).title)
                for finding in sample.findings
                if findings.is_warning_or_error(finding)
            )
            for labels, number in counts.items():
                family.add_metric((ref.namespace, ref.name, ref.kind, *labels), number)
        return family

    def _collect_readiness(self) -> Metric:
        family = GaugeMetricFamily(
            "ingressctl_route_ready", "1 if the routes are ready.", labels=("namespace", "route")
        )
        for ref, sample in tuple(self._samples.items()):
            if sample.ready is not None:
                family.add_metric((ref.namespace, ref.name), float(sample.ready))
        return family

    def _collect_weights(self) -> Metric:
        family = GaugeMetricFamily(
            "ingressctl_route_weight",
            "Percentage of a route's traffic assigned to a target.",
            labels=("namespace", "route", "target"),
        )
        for ref, sample in tuple(self._samples.items()):
            for route, target, weight in sample.weights:
                family.add_metric((ref.namespace, route, target), weight)
        return family


def _compute_target_weights(route: Route) -> Mapping[str, int]:
    """Return each target's highest weight across the rules of a route."""
    weights: dict[str, int] = {}
    for group in route.groups:
        for rule in group.rules:
            for split in () if rule.pinned else rule.splits:
                target = split.target
                name = target.name if isinstance(target, Service) else target.host
                weight = 100 if split.weight is None else split.weight
                weights[name] = max(weights.get(name, 0), weight)
    return weights
