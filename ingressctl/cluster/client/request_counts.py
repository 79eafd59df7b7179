"""Count the recent requests to each Service of a namespace, from Prometheus or from Envoy."""

from __future__ import annotations

import asyncio
import json
import math
import re
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence

import aiohttp
from prometheus_client.parser import text_string_to_metric_families
from yarl import URL

from ingressctl.cluster.client import api_errors, prometheus

TIMEOUT_SECONDS = 10.0
_ENVOY_METRIC, _ENVOY_LABEL = "envoy_cluster_upstream_rq_total", "envoy_cluster_name"
_ISTIO_LABEL = "destination_service_name"
_CLUSTER_NAME = re.compile(r"([^/]+)/([^:_]+)[:_]")
"""``NAMESPACE/SERVICE:PORT``. Envoy may replace the colon in the names of statistics."""

Counts = Mapping[str, float]


class MetricsError(Exception):
    """The metrics cannot be read. The message is user-facing."""


async def query_prometheus(url: str, namespace: str, seconds: float) -> Counts:
    """Return the counts of ingressctl's Envoy, or else of Istio. Raises MetricsError."""
    window = f"[{math.ceil(seconds)}s]"
    envoy = f"{_ENVOY_METRIC}{{{_ENVOY_LABEL}=~{json.dumps(re.escape(namespace) + '/.*')}}}"
    labels = f'reporter="source",destination_service_namespace={json.dumps(namespace)}'
    clusters = await _sum_increase(url, envoy + window, _ENVOY_LABEL)
    istio = await _sum_increase(url, f"istio_requests_total{{{labels}}}{window}", _ISTIO_LABEL)
    return {**istio, **_sum_by_service(clusters.items(), namespace)}


async def _sum_increase(url: str, series: str, label: str) -> Counts:
    expression = f"sum by ({label}) (increase({series})) > 0"
    try:
        samples = await prometheus.query(url, expression, timeout=TIMEOUT_SECONDS)
    except prometheus.PrometheusError as error:
        raise MetricsError(str(error)) from None
    return {item.labels.get(label, ""): item.value for item in samples if math.isfinite(item.value)}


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
