"""Ask a gateway's proxy for the counters of some backends, and parse its Prometheus text.

These are the series that `request_metrics` selects, and they have the same meaning.
"""

import math
import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from functools import cache
from typing import NamedTuple, TypedDict, cast

from ingressctl.api.formats.request_metrics import CLIENT_LEFT, GRPC_CLIENT_STATUSES, Proxy, escape


class Stats(TypedDict, total=False):
    """A backend's counters at one pod. One that is missing counts as 0."""

    answered: int
    errors: int
    client_errors: int
    timeouts: int
    uncoded: int
    """The responses whose series lacks the label that would show a failure."""
    buckets: dict[float, int]
    """The requests that took at most some milliseconds."""
    sent: int
    retried: int
    active: int
    """Only Envoy's own series have these three. `active` is a gauge."""


MAX_LINES = 10_000
"""This bounds the time for which parsing blocks the event loop, to about 50 ms."""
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
_OUTCOMES = {"0": "errors", "1": "", "2": "", "3": "", "4": "client_errors", "5": "errors"}
"""The counter for the first digit of a response code, or "" for a success."""
_SAMPLE = re.compile(r"([\w:]+)(\{.*\})? +(\S+)(?: +\d+)?")
_LABEL = re.compile(
    r"[{,](le|reporter|destination_service|response_code|response_flags|envoy_cluster_name"
    r'|envoy_response_code_class|request_protocol|grpc_response_status)="([^"]*)"'
)
_ISTIO_HOST = re.compile(r"([^.]+)\.([^.]+)\.svc\.")


class TooLargeError(ValueError):
    """The response has more series than the controller reads."""


class Gateway(NamedTuple):
    """A Service that selects the pods of a gateway."""

    proxy: Proxy
    namespace: str
    name: str
    is_required: bool = False
    """Whether the gateway is known to exist, so that it is unread if this Service does not."""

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
    lines = text.split("\n", MAX_LINES)
    if len(lines) > MAX_LINES:
        raise TooLargeError(f"the response exceeds {MAX_LINES:,} lines")
    counters: dict[str, dict[str, int]] = defaultdict(lambda: defaultdict(int))
    buckets: dict[str, dict[float, int]] = defaultdict(lambda: defaultdict(int))
    find_labels = cache(_LABEL.findall)
    for line in lines:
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
            if isinstance(key, str):
                counters[backend][key] += _parse_count(sample[3])
            else:
                buckets[backend][key] += _parse_count(sample[3])
    backends = {backend: cast(Stats, dict(counts)) for backend, counts in counters.items()}
    for backend, counts in buckets.items():
        backends.setdefault(backend, {})["buckets"] = dict(counts)
    return backends


def _parse_count(text: str) -> int:
    count = float(text)
    if not math.isfinite(count):
        raise ValueError("a counter is not a number")
    return round(count)


def _list_istio_keys(metric: str, labels: Mapping[str, str]) -> Iterator[tuple[str, str | float]]:
    """Yield the backend with each counter's name, or bucket's bound, that a line adds to."""
    if labels.get("reporter") != "source":
        return
    host = labels.get("destination_service", "")
    service = _ISTIO_HOST.match(host)
    backend = f"{service[2]}/{service[1]}" if service else host.replace("/", "")
    is_timeout = "UT" in labels.get("response_flags", "")
    if metric == _ISTIO_REQUESTS:
        yield from _list_response_keys(backend, _classify_istio(labels))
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
        yield from _list_response_keys(backend, _classify(labels.get("envoy_response_code_class")))
    elif suffix == "time_bucket":
        yield backend, float(labels.get("le", ""))
    elif suffix in _ENVOY_COUNTERS:
        yield backend, _ENVOY_COUNTERS[suffix]


def _list_response_keys(backend: str, outcome: str) -> Iterator[tuple[str, str]]:
    yield backend, "answered"
    if outcome:
        yield backend, outcome


def _classify(code: str | None) -> str:
    return _OUTCOMES.get((code or "")[:1], "uncoded")


def _classify_istio(labels: Mapping[str, str]) -> str:
    """Return the outcome of the requests in an Istio series.

    A failed gRPC call has the HTTP code 200, so its gRPC status is read too.
    """
    code, status = labels.get("response_code", ""), labels.get("grpc_response_status", "")
    has_left = any(flag in labels.get("response_flags", "") for flag in CLIENT_LEFT)
    if not code.startswith("2") or has_left or status == "0":
        return _classify(code)
    if not status:
        return "uncoded" if labels.get("request_protocol") == "grpc" else ""
    return "client_errors" if status in GRPC_CLIENT_STATUSES else "errors"
