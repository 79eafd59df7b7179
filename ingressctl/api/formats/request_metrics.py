"""Build PromQL for the requests that gateways send to one backend.

Built-in rollout gates and `canary status` share these queries, so they judge the same numbers.
"""

from __future__ import annotations

import json
import math
import re
from collections.abc import Sequence
from typing import Literal

import msgspec

_REGEX_SYNTAX = re.compile(r"[\\.+*?()|\[\]{}^$]")
_Part = Literal["requests", "errors", "durations"]


class Attempts(msgspec.Struct, frozen=True):
    """Selectors for the requests that Envoy has sent, has retried, and has in progress."""

    sent: str
    retried: str
    active: str


class Series(msgspec.Struct, frozen=True):
    """Selectors for a backend's responses, the failed ones and their durations in ms.

    `attempts` is set if those leave out the requests that ended without a response.
    """

    requests: str
    errors: str
    durations: str
    attempts: Attempts | None = None


def escape(text: str) -> str:
    """Return an RE2 expression that matches exactly this text."""
    return _REGEX_SYNTAX.sub(r"\\\g<0>", text)


def select_envoy_clusters(pattern: str, infix: str = "") -> Series:
    """Return the series of the Envoy clusters whose name matches an expression without dots."""
    prefix, name = f"envoy_cluster_{infix}upstream_rq", f"envoy_cluster_name=~{json.dumps(pattern)}"
    return Series(
        f"{prefix}_xx{{{name}}}",
        f'{prefix}_xx{{{name},envoy_response_code_class="5"}}',
        f"{prefix}_time_bucket{{{name}}}",
        Attempts(*(f"{prefix}_{suffix}{{{name}}}" for suffix in ("total", "retry", "active"))),
    )


def select_envoy_cluster(name: str) -> Series:
    """Return the series of one Envoy cluster.

    Envoy ends the label at the first dot of the name, and puts the rest in the metric's name.
    """
    label, _, rest = name.partition(".")
    return select_envoy_clusters(escape(label), rest and re.sub(r"\W", "_", rest) + "_")


def select_istio_service(namespace: str, name: str) -> Series:
    """Return the series of Istio's gateways, sidecars and waypoints as clients of a Service.

    The Service is selected by its host. The pod behind it may be Knative's activator. A request
    whose client left before the response began has the code 0.
    """
    host = json.dumps(escape(f"{name}.{namespace}.svc.") + ".*")
    labels = f'reporter=~"source|waypoint",destination_service=~{host}'
    return Series(
        f"istio_requests_total{{{labels}}}",
        f'istio_requests_total{{{labels},response_code=~"5..|0"}}',
        f"istio_request_duration_milliseconds_bucket{{{labels}}}",
    )


def build_count(series: Sequence[Series], seconds: float) -> str:
    """Return a query for the number of answered or abandoned requests in the last `seconds`."""
    return f"sum({_build_terms(series, 'requests', seconds)})"


def build_error_rate(series: Sequence[Series], seconds: float) -> str:
    """Return a query for the fraction of requests that got a 5xx response, or none.

    The series of 5xx responses starts with the first one.
    """
    errors = _build_terms(series, "errors", seconds)
    return f"(sum({errors}) or vector(0)) / {build_count(series, seconds)}"


def build_latency(series: Sequence[Series], seconds: float, percentile: float) -> str:
    """Return a query for a percentile of the response time, in seconds."""
    buckets = _build_terms(series, "durations", seconds)
    return f"histogram_quantile({percentile / 100:g}, sum by (le) ({buckets})) / 1000"


def _build_terms(series: Sequence[Series], part: _Part, seconds: float) -> str:
    """Return the increase of each series, and the abandoned requests that they leave out."""
    window = max(1, math.floor(seconds))
    terms = [f"increase({getattr(selector, part)}[{window}s])" for selector in series]
    for selector in series:
        if selector.attempts is None:
            continue
        abandoned = _build_abandoned(selector.attempts, selector.requests, window)
        if part == "durations":  # a response that never came is slower than any other
            abandoned = f'label_replace({abandoned}, "le", "+Inf", "", "")'
        terms.append(abandoned)
    # Number the terms, because `or` drops series that differ only in the metric's name.
    return " or ".join(
        f'label_replace({term}, "term", "{index}", "", "")' for index, term in enumerate(terms)
    )


def _build_abandoned(attempts: Attempts, responses: str, window: int) -> str:
    """Return a cautious estimate of the requests that ended before their response began.

    Envoy has no counter for them, so they are the sent requests that were not answered, were not
    retried and are not in progress. A stream counts as answered from its headers on, however long
    it lasts and whoever ends it. The terms are exact differences between two scrapes, because
    `increase` extrapolates each series differently, and the remainder would look like errors.

    Envoy reads its counters before its gauges. A request that is answered between the two is
    neither answered nor in progress in that scrape, and counts until the next one.
    """
    sent = f"{attempts.sent}[{window}s]"
    terms = [f"sum(last_over_time({sent}) - min_over_time({sent}))"]
    for selector in (responses, attempts.retried):
        counter = f"{selector}[{window}s]"
        # A counter appears with its first event. If it has fewer samples, it started at 0.
        is_complete = (
            f"count_over_time({counter}) == ignoring (envoy_response_code_class) group_left ()"
            f" count_over_time({sent})"
        )
        terms.append(f"- (sum(last_over_time({counter})) or vector(0))")
        terms.append(f"+ (sum(min_over_time({counter}) and ({is_complete})) or vector(0))")
    terms.append(f"- (sum(last_over_time({attempts.active}[{window}s])) or vector(0))")
    return f"clamp_min({' '.join(terms)}, 0)"
