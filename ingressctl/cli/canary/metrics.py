"""The flags that select where `canary status` reads observed traffic."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Annotated

import typer

from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import cluster_reader


@dataclass(frozen=True, slots=True)
class MetricsFlags:
    """Flags for observed shares."""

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
            help="Period of the observed shares [default: 2m for Prometheus, 2s for Envoy].",
        ),
    ] = ""

    @property
    def urls(self) -> list[str]:
        """The addresses to read, if any."""
        return self.envoys or ([self.prometheus] if self.prometheus else [])

    @property
    def seconds(self) -> float:
        """The length of the window. Raises CommandError."""
        default = 2.0 if self.envoys else 120.0
        return cluster_reader.parse_duration(self.window or "0", "--window") or default


@dataclass(frozen=True, slots=True)
class Observation:
    """Request counts by Service name over `seconds`, or the reason that there are none."""

    seconds: float
    counts: Mapping[str, float]
    error: str = ""


def observe(flags: MetricsFlags, namespace: str) -> Observation | None:
    """Count requests, or return None without a source. Raises CommandError for invalid flags."""
    if not flags.urls:
        return None
    from ingressctl.cluster.client import prometheus, request_counts

    try:
        for url in flags.urls:
            prometheus.parse_url(url)
        if flags.envoys:
            pending = request_counts.sample_envoys(flags.envoys, namespace, flags.seconds)
        else:
            pending = request_counts.query_prometheus(flags.prometheus, namespace, flags.seconds)
        return Observation(flags.seconds, asyncio.run(pending))
    except prometheus.PrometheusError:
        flag = "--envoy-url" if flags.envoys else "--prometheus-url"
        raise CommandError.of(f"{flag} is not an HTTP URL", "use http://HOST:PORT") from None
    except request_counts.MetricsError as error:
        return Observation(flags.seconds, {}, str(error))
