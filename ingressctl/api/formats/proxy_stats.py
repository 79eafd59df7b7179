"""Ask a gateway's proxy for the counters of some backends, and parse its Prometheus text.

These are the series that `request_metrics` selects, and they have the same meaning.
"""

from __future__ import annotations

import math
import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from functools import cache
from typing import NamedTuple

from ingressctl.api.formats.request_metrics import Proxy, escape

Stats = Mapping[str | float, int]
"""A backend's counters by name, and its cumulative buckets by their bound in milliseconds.

The names are `answered`, `errors`, `client_errors` and `timeouts`. Envoy also has `sent`,
`retried`, and the gauge `active`. A name that is missing counts as 0.
"""

PATH = "/stats/prometheus"
PORTS: Mapping[Proxy, int] = {"istio": 15090, "kourier": 9000, "built-in": 8081}

_ISTIO_REQUESTS, _ISTIO_DURATIONS = "istio_requests_total", "istio_request_duration_milliseconds"
_ENVOY_PREFIX = "envoy_cluster_upstream_rq_"
_ENVOY_COUNTERS = {
    "total": "sent",
    "retry": "retried",
    "active": "active",
    "timeout": "timeouts",
    "per_try_timeout": "timeouts",
}
_ERRORS_BY_CLASS = {"5": "errors", "0": "errors", "4": "client_errors"}
_SAMPLE = re.compile(r"([\w:]+)(\{.*\})? +(\S+)(?: +\d+)?")
_LABEL = re.compile(
    r"[{,](le|reporter|destination_service|response_code|response_flags|envoy_cluster_name"
    r'|envoy_response_code_class)="([^"]*)"'
)
_ISTIO_HOST = re.compile(r"([^.]+)\.([^.]+)\.svc\.")


class Gateway(NamedTuple):
    """A Service that selects the pods of a gateway."""

    proxy: Proxy
    namespace: str
    name: str

    def __str__(self) -> str:
        return f"{self.namespace}/{self.name}"


def build_filter(proxy: Proxy, backends: Iterable[str], *, has_durations: bool) -> str:
    """Return Envoy's `filter` for backends, each written as ``NAMESPACE/NAME``.

    It matches the names of statistics, which contain the values of their labels.
    """
    if proxy == "istio":
        metrics = f"{_ISTIO_REQUESTS}|{_ISTIO_DURATIONS}" if has_durations else _ISTIO_REQUESTS
        parts = (backend.partition("/") for backend in backends)
        hosts = "|".join(escape(f"{name}.{namespace}.svc.") for namespace, _, name in parts)
        return f"({metrics}).*({hosts})"
    suffixes = "|".join(("[0-9]xx", *_ENVOY_COUNTERS, *(["time"] if has_durations else [])))
    clusters = "|".join(map(escape, backends))
    return rf"^cluster\.({clusters})([:_][^.]*)?\.upstream_rq_({suffixes})$"


def parse(text: str) -> dict[str, Stats]:
    """Return each backend's counters, by ``NAMESPACE/NAME`` or else by host. Raises ValueError."""
    backends: dict[str, dict[str | float, int]] = defaultdict(lambda: defaultdict(int))
    find_labels = cache(_LABEL.findall)
    for line in text.splitlines():
        if not line or line.startswith("#"):
            continue
        sample = _SAMPLE.fullmatch(line)
        if sample is None:
            raise ValueError("not the Prometheus text format")
        # A histogram repeats Istio's 25 labels for each bucket, so they are searched only once.
        shared, separator, rest = (sample[2] or "").partition(',le="')
        metric, labels = sample[1], dict(find_labels(shared) + _LABEL.findall(separator + rest))
        list_keys = _list_istio_keys if metric.startswith("istio_") else _list_envoy_keys
        for backend, key in list_keys(metric, labels):
            backends[backend][key] += _parse_count(sample[3])
    return {backend: dict(stats) for backend, stats in backends.items()}


def _parse_count(text: str) -> int:
    count = float(text)
    if not math.isfinite(count):
        raise ValueError("a counter is not a number")
    return round(count)


def _list_istio_keys(metric: str, labels: Mapping[str, str]) -> Iterator[tuple[str, str | float]]:
    if labels.get("reporter") != "source":
        return
    host = labels.get("destination_service", "")
    service = _ISTIO_HOST.match(host)
    backend = f"{service[2]}/{service[1]}" if service else host.replace("/", "")
    is_timeout = "UT" in labels.get("response_flags", "")
    if metric == _ISTIO_REQUESTS:
        yield from _list_response_keys(backend, labels.get("response_code", ""))
        if is_timeout:
            yield backend, "timeouts"
    elif metric == f"{_ISTIO_DURATIONS}_bucket" and not is_timeout:
        yield backend, float(labels.get("le", ""))


def _list_envoy_keys(metric: str, labels: Mapping[str, str]) -> Iterator[tuple[str, str | float]]:
    backend = re.split("[:_]", labels.get("envoy_cluster_name", ""))[0]
    if not (backend and metric.startswith(_ENVOY_PREFIX)):
        return
    suffix = metric.removeprefix(_ENVOY_PREFIX)
    if suffix == "xx":
        yield from _list_response_keys(backend, labels.get("envoy_response_code_class", ""))
    elif suffix == "time_bucket":
        yield backend, float(labels.get("le", ""))
    elif suffix in _ENVOY_COUNTERS:
        yield backend, _ENVOY_COUNTERS[suffix]


def _list_response_keys(backend: str, code: str) -> Iterator[tuple[str, str]]:
    yield backend, "answered"
    if errors := _ERRORS_BY_CLASS.get(code[:1]):
        yield backend, errors
