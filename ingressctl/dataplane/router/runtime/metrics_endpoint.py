"""The router's Prometheus endpoint.

prometheus-client is imported on the first scrape, to save memory when metrics are unused.
"""

from collections.abc import Callable, Iterable, Iterator
from itertools import accumulate
from typing import TYPE_CHECKING

from ingressctl.dataplane.http.interfaces import Request, Response
from ingressctl.dataplane.http.server.request_parser import RequestLimits
from ingressctl.dataplane.http.server.settings import ServerBehavior, ServerSettings, Timeouts
from ingressctl.dataplane.router.runtime.counters import BUCKET_SECONDS, MetricsRow, MetricsSnapshot

if TYPE_CHECKING:
    from prometheus_client.core import Metric

CONTENT_TYPE = (b"content-type", b"text/plain; version=0.0.4; charset=utf-8")


class MetricsHandler:
    """A RequestHandler that serves /metrics."""

    def __init__(self, snapshot: Callable[[], MetricsSnapshot]) -> None:
        self._get_snapshot = snapshot

    async def run(self, request: Request) -> Response:
        """Return the metrics for /metrics and 404 for any other path."""
        if request.target.partition(b"?")[0] != b"/metrics":
            return Response(404, (), b"")
        return Response(200, (CONTENT_TYPE,), render(self._get_snapshot()))


SETTINGS = ServerSettings(
    RequestLimits(body_bytes=0), Timeouts(read=10, idle=300), ServerBehavior(only_post=False)
)
"""Settings for the metrics server."""


def render(snapshot: MetricsSnapshot) -> bytes:
    """Render the metrics in the Prometheus text format."""
    from prometheus_client import CollectorRegistry, generate_latest  # noqa: PLC0415
    from prometheus_client.process_collector import ProcessCollector  # noqa: PLC0415
    from prometheus_client.registry import Collector  # noqa: PLC0415

    class Families(Collector):
        def collect(self) -> Iterable[Metric]:
            return build_families(snapshot)

    registry = CollectorRegistry()
    ProcessCollector(registry=registry)
    registry.register(Families())
    return generate_latest(registry)


def build_families(snapshot: MetricsSnapshot) -> Iterator[Metric]:
    """Yield the metric families of the graph, then those of its steps."""
    from prometheus_client.core import CounterMetricFamily, GaugeMetricFamily  # noqa: PLC0415

    graph = [row for row in snapshot.rows if not row.node]
    steps = [row for row in snapshot.rows if row.node]
    yield from _build_call_families("ingressctl_router", "Graph requests", graph, ())
    yield GaugeMetricFamily(
        "ingressctl_router_waiting", "Requests waiting in the queue.", snapshot.waiting
    )
    reloads = CounterMetricFamily(
        "ingressctl_router_reloads", "Graph reloads by result.", labels=("result",)
    )
    for result, count in snapshot.reloads.items():
        reloads.add_metric((result,), count)
    yield reloads
    yield from _build_call_families("ingressctl_router_step", "Step calls", steps, ("node", "step"))
    for name, help_text in (
        ("retries", "Step calls that were retried."),
        ("fallbacks", "Calls to a step's fallback."),
    ):
        family = CounterMetricFamily(
            f"ingressctl_router_step_{name}", help_text, labels=("node", "step")
        )
        for row in steps:
            family.add_metric((row.node, row.step), getattr(row, name))
        yield family


def _build_call_families(
    name: str, subject: str, rows: list[MetricsRow], labels: tuple[str, ...]
) -> Iterator[Metric]:
    """Yield the in-flight gauge, the request counter and the latency histogram."""
    from prometheus_client.core import CounterMetricFamily, GaugeMetricFamily, HistogramMetricFamily  # noqa: PLC0415

    in_flight = GaugeMetricFamily(f"{name}_in_flight", f"{subject} in flight.", labels=labels)
    codes = CounterMetricFamily(
        f"{name}_requests", f"{subject} by status or failure.", labels=(*labels, "code")
    )
    durations = HistogramMetricFamily(f"{name}_seconds", f"{subject}: duration.", labels=labels)
    bounds = [*(str(bound) for bound in BUCKET_SECONDS), "+Inf"]
    for row in rows:
        values = (row.node, row.step) if labels else ()
        in_flight.add_metric(values, row.in_flight)
        for code, count in sorted(row.codes.items()):
            codes.add_metric((*values, code), count)
        counts = list(zip(bounds, map(float, accumulate(row.buckets)), strict=True))
        durations.add_metric(values, counts, row.total)
    yield from (in_flight, codes, durations)
