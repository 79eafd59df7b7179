"""The interface through which a provider names its gateway's request metrics.

A provider declares a `Meter` in its optional `meter` attribute. Where a gateway names its series
after the position of a rule, the meter reads the stored routes, so the series follow any layout.

Gateways that are built on Envoy have `envoy_cluster_upstream_rq_` with the suffixes `xx`, `time`,
`timeout`, `per_try_timeout`, `total`, `retry` and `active`. Contour names the clusters
`NAMESPACE_SERVICE_PORT`, and Kourier `NAMESPACE/REVISION`. Istio has `istio_requests_total` and
`istio_request_duration_milliseconds`, as reported by the client.
"""

from collections.abc import Callable, Iterator, Sequence
from typing import Protocol

from ingressctl.api.formats.request_metrics import Series
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.kserve.rollouts import PLAN_PATH
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.model import Service
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value
from ingressctl.finding_codes import codes

COUNT_BACKENDS = "ingressctl.dev/count-backends"
"""A route annotation that asks the provider to keep the metrics of a rule's backends apart."""

USE_QUERY = "give the gate a query for your gateway's or model server's metrics"


class Measurement(Value, frozen=True):
    """The series of a backend, or the reason why none tells it apart from the other backends.

    With neither, no stored route sends it traffic yet.
    """

    series: tuple[Series, ...] = ()
    problem: str = ""
    remedy: str = ""
    is_certain: bool = True
    """False if the problem may only be that the gateway is unknown."""

    @property
    def is_pending(self) -> bool:
        """Whether the result depends on a route that is not stored yet."""
        return not (self.series or self.problem)


SHARED = Measurement(
    problem="the gateway counts all backends of the route together",
    remedy="add a rollout plan with a built-in gate, which separates them",
)
"""The result for a route that lacks `COUNT_BACKENDS`, or has not been rewritten with it yet."""


def report_missing_prometheus(service: Ref, plan: Plan) -> Iterator[Finding]:
    """Yield a finding for each gate with a query, because the controller has no server to ask."""
    for gate in (gate for gate in plan.gates if gate.query):
        yield Finding.of(
            codes.GATE_WITHOUT_METRICS,
            service,
            path=PLAN_PATH,
            gate=gate.title,
            problem="the controller has no --prometheus-url, so a new model gets no traffic",
            remedy="set the chart value prometheusUrl, or use a built-in gate",
        )


class Meter(Protocol):
    """The request metrics of a provider's gateway."""

    def locate(self, backend: Service, routes: Sequence[Raw], reader: Reader) -> Measurement:
        """Return a backend's series, given the stored route objects of its owner."""
        ...


class NamedMeter(Value, frozen=True):
    """The meter of a gateway that names its series after the backend's namespace and name."""

    select: Callable[[str, str], Series]

    def locate(self, backend: Service, routes: Sequence[Raw], reader: Reader) -> Measurement:
        """Return the backend's series, whatever the routes."""
        return Measurement((self.select(backend.namespace, backend.name),))
