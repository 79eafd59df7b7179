"""Read the observed traffic for `canary status`, from the source that its flags select."""

import asyncio
import math
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import Annotated, ClassVar

import typer

from ingressctl.api.formats.request_metrics import Usage
from ingressctl.cli.canary.target import Target
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import cluster_reader
from ingressctl.core import backend_metrics
from ingressctl.plan.describe import backend_series
from ingressctl.plan.describe.inspector import Description


@dataclass(frozen=True, slots=True)
class MetricsFlags:
    """Flags for observed shares."""

    TITLE: ClassVar[str] = "Observed shares"

    measure: Annotated[
        bool,
        typer.Option(
            "--measure", help="Count the served requests without Prometheus, and check the shares."
        ),
    ] = False
    prometheus: Annotated[
        str,
        typer.Option(
            "--prometheus-url", metavar="URL", help="Prometheus to read observed shares from."
        ),
    ] = ""
    envoys: Annotated[
        list[str],
        typer.Option(
            "--envoy-url",
            metavar="URL",
            help="Metrics port of an ingressctl gateway pod to sample instead (repeatable).",
        ),
    ] = field(default_factory=list)
    window: Annotated[
        str,
        typer.Option(
            "--window",
            metavar="DURATION",
            help="Period of the observed shares [default: 10s; Prometheus 2m, Envoy 2s].",
        ),
    ] = ""

    @property
    def urls(self) -> list[str]:
        """The addresses to read, if any."""
        return self.envoys or ([self.prometheus] if self.prometheus else [])

    @property
    def seconds(self) -> float:
        """The length of the window. Raises CommandError."""
        default = 2.0 if self.envoys else 120.0 if self.prometheus else 10.0
        return cluster_reader.parse_duration(self.window or "0", "--window") or default


@dataclass(frozen=True, slots=True)
class Observation:
    """The usage of each backend over `seconds`, or the reason that there is none."""

    seconds: float
    usage: Mapping[str, Usage]
    error: str = ""
    note: str = ""
    """Why the gateway's metrics do not show the backends, although they could be read."""


def observe(flags: MetricsFlags, target: Target, description: Description) -> Observation | None:
    """Measure requests, or return None without a source. Raises CommandError for invalid flags."""
    if not flags.urls:
        return None
    from ingressctl.cluster.rollouts import prometheus, request_counts

    try:
        for url in flags.urls:
            prometheus.parse_url(url)
        if not flags.envoys:
            return _query_prometheus(flags, target, description)
        pending = request_counts.sample_envoys(flags.envoys, target.ref.namespace, flags.seconds)
        usage = {name: Usage(count) for name, count in asyncio.run(pending).items()}
        return Observation(flags.seconds, usage)
    except prometheus.PrometheusError:
        flag = "--envoy-url" if flags.envoys else "--prometheus-url"
        raise CommandError.of(f"{flag} is not an HTTP URL", "use http://HOST:PORT") from None
    except request_counts.MetricsError as error:
        return Observation(flags.seconds, {}, str(error))


def _query_prometheus(flags: MetricsFlags, target: Target, description: Description) -> Observation:
    from ingressctl.cluster.rollouts import request_counts

    found = backend_series.locate(description, target.context.settings, target.context.providers)
    series = {name: measurement.series for name, measurement in found.items()}
    seconds = flags.seconds
    if target.context.on_cluster and (start := backend_series.find_start(description)):
        elapsed = (datetime.now(UTC) - start).total_seconds()
        seconds = min(seconds, max(1, math.floor(elapsed)))
    usage = asyncio.run(request_counts.query_usage(flags.prometheus, series, seconds))
    problem = next((measurement for measurement in found.values() if measurement.problem), None)
    if problem is None or any(counts.requests for counts in usage.values()):
        return Observation(seconds, usage)
    remedy = f"; {problem.remedy}" if problem == backend_metrics.SHARED else ""
    return Observation(seconds, usage, note=problem.problem + remedy)
