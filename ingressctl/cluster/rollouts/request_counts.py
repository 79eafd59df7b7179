"""Measure the recent requests to backends, from Prometheus or from Envoy."""

import asyncio
import math
import re
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence

import aiohttp
from prometheus_client.parser import text_string_to_metric_families
from yarl import URL

from ingressctl.api.formats import request_metrics
from ingressctl.api.formats.request_metrics import Series, Usage
from ingressctl.cluster.client import api_errors
from ingressctl.cluster.rollouts import prometheus

TIMEOUT_SECONDS = 10.0
PERCENTILE = 99
_ENVOY_METRIC, _ENVOY_LABEL = "envoy_cluster_upstream_rq_total", "envoy_cluster_name"
_CLUSTER_NAME = re.compile(r"([^/]+)/([^:_]+)[:_]")
"""``NAMESPACE/SERVICE:PORT``. Envoy may replace the colon in the names of statistics."""

Counts = Mapping[str, float]


class MetricsError(Exception):
    """The metrics cannot be read. The message is user-facing."""


async def query_usage(
    url: str, backends: Mapping[str, Sequence[Series]], seconds: float
) -> dict[str, Usage]:
    """Return what built-in rollout gates would measure for each backend. Raises MetricsError."""
    return {name: await _query_backend(url, series, seconds) for name, series in backends.items()}


async def _query_backend(url: str, series: Sequence[Series], seconds: float) -> Usage:
    count = await _query_value(url, request_metrics.build_count(series, seconds))
    if not count:
        return Usage(0)
    return Usage(
        count,
        await _query_value(url, request_metrics.build_error_rate(series, seconds)),
        await _query_value(url, request_metrics.build_latency(series, seconds, PERCENTILE)),
        await _query_value(url, request_metrics.build_client_error_rate(series, seconds)),
    )


async def _query_value(url: str, expression: str) -> float | None:
    try:
        samples = await prometheus.query(url, expression, timeout=TIMEOUT_SECONDS)
    except prometheus.PrometheusError as error:
        raise MetricsError(str(error)) from None
    return next((item.value for item in samples if math.isfinite(item.value)), None)


async def sample_envoys(urls: Sequence[str], namespace: str, seconds: float) -> Counts:
    """Return the requests that these Envoys forward in the next `seconds`. Raises MetricsError."""
    async with aiohttp.ClientSession(timeout=aiohttp.ClientTimeout(TIMEOUT_SECONDS)) as session:
        before = [await _scrape(session, url) for url in urls]
        await asyncio.sleep(seconds)
        after = [await _scrape(session, url) for url in urls]
    increases = (
        (name, count - old.get(name, 0) if count >= old.get(name, 0) else count)  # or it restarted
        for old, new in zip(before, after, strict=True)
        for name, count in new.items()
    )
    return _sum_by_service(increases, namespace)


async def _scrape(session: aiohttp.ClientSession, url: str) -> Counts:
    base = URL(url)
    endpoint = base if base.path.strip("/") else base.with_path("/stats/prometheus")
    try:
        async with session.get(endpoint, params={"filter": "upstream_rq_total$"}) as response:
            response.raise_for_status()
            families = text_string_to_metric_families(await response.text())
        return {
            sample.labels.get(_ENVOY_LABEL, ""): sample.value
            for family in families
            for sample in family.samples
            if sample.name == _ENVOY_METRIC
        }
    except (aiohttp.ClientError, TimeoutError) as error:
        reason = api_errors.describe_failure(error)
    except ValueError:
        reason = "the response is not in the Prometheus text format"
    raise MetricsError(f"cannot read Envoy's statistics at {base.origin()}: {reason}")


def _sum_by_service(clusters: Iterable[tuple[str, float]], namespace: str) -> Counts:
    counts: dict[str, float] = defaultdict(float)
    for name, count in clusters:
        match = _CLUSTER_NAME.match(name)
        if match and match[1] == namespace:
            counts[match[2]] += count
    return dict(counts)
