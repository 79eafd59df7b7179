"""Build PromQL for the requests that gateways send to one backend.

Built-in rollout gates and `canary status` share these queries, so they judge the same numbers.
"""

import json
import math
import re
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from typing import Literal, NamedTuple

import msgspec

from ingressctl.api.records import replace

_REGEX_SYNTAX = re.compile(r"[\\.+*?()|\[\]{}^$]")
Part = Literal["requests", "errors", "client_errors", "durations"]
Gap = Literal["codes", "buckets"]
"""A missing part of a backend's series: the response codes, or the histogram of durations."""
Proxy = Literal["istio", "kourier", "built-in"]
"""The gateways whose pods the controller can read without Prometheus."""

GRPC_CLIENT_STATUSES = ("1", "3", "5", "6", "7", "8", "9", "10", "11", "16")
"""The gRPC statuses that correspond to a 4xx response. Any other one but 0 is an error."""
CLIENT_LEFT = ("DC", "DR")
"""The response flags of a stream that its client ended. Istio gives it the gRPC status 2."""

BASELINE_SECONDS = 3600
"""The window for the stable version's metrics if it currently gets no requests."""
_ABSENCE_SECONDS = 600
"""A series is new if it had no sample for this long, so that a failed scrape does not renew it."""
_LAST_BOUND_MS = 3_600_000
"""The bound of the last finite bucket in Envoy and Istio."""
UNANSWERED_SECONDS = _LAST_BOUND_MS / 1000
"""The result of `build_latency` if the percentile falls among requests without a response."""
_ENVOY_BOUNDS = (
    *(0.0005, 0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60),
    *(300, 600, 1800, UNANSWERED_SECONDS),
)
_SCRAPE_MEMORY = "7d"
"""The range in which to look for a gateway's scrape job, even in the series of deleted pods."""


class Usage(NamedTuple):
    """The recent responses of a backend. `latency` is their 99th percentile, in seconds."""

    requests: float
    error_rate: float | None = None
    latency: float | None = None
    client_error_rate: float | None = None


class Attempts(msgspec.Struct, frozen=True):
    """Selectors for the requests that Envoy has sent, has retried, and has in progress."""

    sent: str
    retried: str
    active: str


class Series(msgspec.Struct, frozen=True):
    """Selectors for a backend's responses, the failed ones and their durations.

    `attempts` is set if those leave out the requests that ended without a response.
    """

    requests: str
    errors: str
    durations: str
    attempts: Attempts | None = None
    client_errors: str = ""
    grpc_errors: str = ""
    grpc_client_errors: str = ""
    """The responses that are a success in HTTP but not in gRPC, if the gateway shows that."""
    uncoded: tuple[str, ...] = ()
    """The responses whose series lacks the label that would show a failure."""
    timeouts: tuple[str, ...] = ()
    """The requests that the route's timeout ended, which `durations` leaves out."""
    counts_mirrors: bool = False
    """Whether the gateway also reports the copies that it sends as shadow traffic."""
    units_per_second: int = 1000
    """The unit of `durations`. The series of one query must share it."""
    bounds: tuple[float, ...] = ()
    """The default bounds of the buckets in `durations`, in seconds, if they are known."""
    proxy: Proxy | None = None
    backend: str = ""
    """The gateway whose pods have these series, and their backend as ``NAMESPACE/NAME``."""

    def select(self, part: Part) -> list[str]:
        """Return the selectors of one part, which have no series in common."""
        grpc = {"errors": self.grpc_errors, "client_errors": self.grpc_client_errors}
        return [getattr(self, part), *filter(None, [grpc.get(part)])]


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
        client_errors=f'{prefix}_xx{{{name},envoy_response_code_class="4"}}',
        uncoded=(f'{prefix}_xx{{{name},envoy_response_code_class=""}}',),
        timeouts=(f"{prefix}_timeout{{{name}}}", f"{prefix}_per_try_timeout{{{name}}}"),
        counts_mirrors=True,
        bounds=_ENVOY_BOUNDS,
    )


def select_envoy_cluster(name: str) -> Series:
    """Return the series of one Envoy cluster.

    Envoy ends the label at the first dot of the name, and puts the rest in the metric's name.
    """
    label, _, rest = name.partition(".")
    return select_envoy_clusters(escape(label), rest and re.sub(r"\W", "_", rest) + "_")


def select_kourier_service(namespace: str, name: str) -> Series:
    """Return the series of Kourier."""
    backend = f"{namespace}/{name}"
    series = select_envoy_clusters(escape(backend) + "([:_].*)?")
    return replace(series, proxy="kourier", backend=backend)


def select_built_in_service(namespace: str, name: str) -> Series:
    """Return the series of the built-in gateway, which appends a port to Kourier's names."""
    return replace(select_kourier_service(namespace, name), proxy="built-in")


def select_contour_service(namespace: str, name: str) -> Series:
    """Return the series of Contour, which names a cluster ``NAMESPACE_SERVICE_PORT``."""
    return select_envoy_clusters(escape(f"{namespace}_{name}_") + "[0-9]+")


def select_istio_service(namespace: str, name: str) -> Series:
    """Return the series of Istio's gateways, sidecars and waypoints as clients of a Service.

    The Service is selected by its host. The pod behind it may be Knative's activator. A request
    whose client left before the response began has the code 0, and one that timed out has the
    flag UT.
    """
    host = json.dumps(escape(f"{name}.{namespace}.svc.") + ".*")
    labels = f'reporter=~"source|waypoint",destination_service=~{host}'
    succeeded = f'{labels},response_code=~"2..",response_flags!~".*({"|".join(CLIENT_LEFT)}).*"'
    refusals = "|".join(GRPC_CLIENT_STATUSES)
    return Series(
        f"istio_requests_total{{{labels}}}",
        f'istio_requests_total{{{labels},response_code=~"5..|0"}}',
        f'istio_request_duration_milliseconds_bucket{{{labels},response_flags!~".*UT.*"}}',
        client_errors=f'istio_requests_total{{{labels},response_code=~"4.."}}',
        grpc_errors=f'istio_requests_total{{{succeeded},grpc_response_status!~"|0|{refusals}"}}',
        grpc_client_errors=f'istio_requests_total{{{succeeded},grpc_response_status=~"{refusals}"}}',
        uncoded=(
            f'istio_requests_total{{{labels},response_code!~"[0-5].*"}}',
            f'istio_requests_total{{{succeeded},request_protocol="grpc",grpc_response_status=""}}',
        ),
        timeouts=(f'istio_requests_total{{{labels},response_flags=~".*UT.*"}}',),
        bounds=_ENVOY_BOUNDS,
        proxy="istio",
        backend=f"{namespace}/{name}",
    )


def build_count(series: Sequence[Series], seconds: float) -> str:
    """Return a query for the number of answered or abandoned requests in the last `seconds`."""
    return f"sum({_build_terms(series, 'requests', seconds)})"


def build_error_rate(series: Sequence[Series], seconds: float) -> str:
    """Return a query for the fraction of requests that got a 5xx response, a gRPC error or none.

    The series of 5xx responses starts with the first one.
    """
    errors = _build_terms(series, "errors", seconds)
    return f"(sum({errors}) or vector(0)) / {build_count(series, seconds)}"


def build_client_error_rate(series: Sequence[Series], seconds: float) -> str:
    """Return a query for the fraction of requests that got a 4xx response."""
    errors = _build_terms(series, "client_errors", seconds)
    return f"(sum({errors}) or vector(0)) / {build_count(series, seconds)}"


def build_client_error_excess(
    canary: Sequence[Series], stable: Sequence[Series], seconds: float, *, default: float = 0
) -> str:
    """Return a query for how far the canary's 4xx rate exceeds the stable version's.

    A stable version without traffic is judged by its earlier requests, or else has the `default`.
    """
    windows = (seconds, seconds + BASELINE_SECONDS) if stable else ()
    # Without requests the rate is NaN, which the comparison drops.
    rates = [f"({build_client_error_rate(stable, window)}) >= 0" for window in windows]
    baseline = " or ".join((*rates, f"vector({default:g})"))
    return f"clamp_min({build_client_error_rate(canary, seconds)} - ({baseline}), 0)"


def build_open_requests(series: Sequence[Series]) -> str:
    """Return a query for the requests in progress, or "" if a gateway does not report them."""
    gauges = [selector.attempts.active for selector in series if selector.attempts]
    return f"sum({_join(gauges)})" if gauges and len(gauges) == len(series) else ""


def build_scrape_tests(series: Sequence[Series]) -> list[str]:
    """Return queries, of which one has a result if Prometheus scrapes the gateway of some series.

    A restarted gateway has no series until its next request, so the last one asks for its job.
    """
    if not series:
        return []
    current = _join([item.requests for item in series])
    earlier = _join([f"last_over_time({item.requests}[{_SCRAPE_MEMORY}])" for item in series])
    return [f"count({current})", f"count(up == 1 and on (job, namespace) ({earlier}))"]


def build_rise(series: Sequence[Series], seconds: float) -> str:
    """Return a query that has a result if a response came between two scrapes of a period."""
    ranges = [f"{item.requests}[{max(1, math.floor(seconds))}s]" for item in series]
    rises = [f"last_over_time({item}) - min_over_time({item})" for item in ranges]
    return f"sum({_join(rises)}) > 0"


def build_gaps(series: Sequence[Series], seconds: float, needed: Collection[Gap]) -> str:
    """Return a query whose results have the label `gap`, with what the series lack, or "target".

    That is for a pod that had the series within the last hour, and whose scrape now fails.
    """
    window = max(1, math.floor(seconds))
    earlier = _join([f"last_over_time({item.requests}[{BASELINE_SECONDS}s])" for item in series])
    gaps = [_add_label(f"up == 0 and on (job, instance) ({earlier})", "gap", "target")]
    for item in series:
        for counter in item.uncoded if "codes" in needed else ():
            rise = _build_increase(counter, item, window, is_exact=True)
            gaps.append(_add_label(f"sum({rise}) > 0", "gap", "codes"))
        if "buckets" in needed:
            others = [item.errors, *([item.attempts.active] if item.attempts else [])]
            rest = "".join(f" - (sum({other}) or vector(0))" for other in others)
            unmeasured = f"sum({item.requests}){rest} > 0 unless on () {item.durations}"
            gaps.append(_add_label(unmeasured, "gap", "buckets"))
    return " or ".join(gaps)


def build_latency(series: Sequence[Series], seconds: float, percentile: float) -> str:
    """Return a query for a percentile of the response time, in seconds."""
    buckets = _build_terms(series, "durations", seconds)
    units = series[0].units_per_second if series else 1000
    return f"histogram_quantile({percentile / 100:g}, sum by (le) ({buckets})) / {units}"


def build_counters(series: Sequence[Series], part: Part, spans: Mapping[str, float]) -> str:
    """Return a query for counters, and for their exact rise in some named numbers of seconds.

    The label `span` is such a name, or "ever". The label `count` is "answered", "bad" or
    "abandoned". For `durations`, "answered" has the buckets, and "bad" the timeouts.
    The count "age" is the number of seconds since the least recently scraped pod was scraped,
    and "active" is Envoy's number of requests in progress.
    """
    windows = {span: max(1, math.floor(seconds)) for span, seconds in spans.items()}
    terms: dict[tuple[str, str], list[str]] = defaultdict(list)
    for selector in series:
        for name, counter in _list_counters(selector, part):
            terms["ever", name].append(_build_latest(counter))
            for span, window in windows.items():
                terms[span, name].append(_build_increase(counter, selector, window, is_exact=True))
        if (attempts := selector.attempts) and part != "client_errors":
            others = (selector.requests, attempts.retried, attempts.active)
            rest = "".join(f" - (sum({_build_latest(item)}) or vector(0))" for item in others)
            terms["ever", "abandoned"].append(f"sum({_build_latest(attempts.sent)}){rest}")
            terms["ever", "active"].append(_build_latest(attempts.active))
            for span, window in windows.items():
                abandoned = _build_abandoned(attempts, selector.requests, window)
                terms[span, "abandoned"].append(abandoned)
    scrapes = _join([f"timestamp({selector.requests})" for selector in series])
    terms["ever", "age"] = [f"time() - min({scrapes})"]
    return " or ".join(
        _add_label(_add_label(f"sum by (le) ({_join(group)})", "span", span), "count", name)
        for (span, name), group in terms.items()
    )


def _list_counters(series: Series, part: Part) -> list[tuple[str, str]]:
    if part == "durations":
        return [("answered", series.durations), *(("bad", item) for item in series.timeouts)]
    return [("answered", series.requests), *(("bad", item) for item in series.select(part))]


def _build_latest(counter: str) -> str:
    return f"last_over_time({counter}[{_ABSENCE_SECONDS}s])"


def _build_terms(series: Sequence[Series], part: Part, seconds: float) -> str:
    """Return the increase of each series, and the unanswered requests that they leave out."""
    window = max(1, math.floor(seconds))
    terms: list[str] = []
    for selector in series:
        terms += (_build_increase(counter, selector, window) for counter in selector.select(part))
        if part == "durations":
            terms += _list_unmeasured_buckets(selector, window)
        elif selector.attempts and part != "client_errors":
            terms.append(_build_abandoned(selector.attempts, selector.requests, window))
    return _join(terms)


def _build_increase(counter: str, series: Series, window: int, *, is_exact: bool = False) -> str:
    """Return a counter's increase, including the events with which it first appeared.

    `increase` starts at the first sample, so it would miss a first burst of errors. It also
    extrapolates, and can turn one error into two. The exact form leaves out what precedes a reset.
    """
    new = (
        f"max_over_time({counter}[{window}s])"
        f" unless last_over_time({counter}[{_ABSENCE_SECONDS}s] offset {window}s)"
        # If Prometheus has only just reached the gateway, its old series look new too.
        f" unless on (job, instance) (up unless up offset {window}s == 1)"
        # Until the second scrape the old series have no increase, so one error would be 100%.
        f" and on () increase({series.requests}[{window}s])"
    )
    samples = f"{counter}[{window}s]"
    if is_exact:
        return f"(({new}) or last_over_time({samples}) - min_over_time({samples}))"
    return f"(({new}) or increase({samples}))"


def _list_unmeasured_buckets(series: Series, window: int) -> list[str]:
    """Return buckets in which a response that never came is slower than any other."""
    counts = [_build_increase(counter, series, window) for counter in series.timeouts]
    if series.attempts:
        counts.append(_build_abandoned(series.attempts, series.requests, window))
    buckets = [_add_label(count, "le", "+Inf") for count in counts]
    # If no request was answered there is no histogram, but a quantile needs a finite bucket.
    sent = series.attempts.sent if series.attempts else series.requests
    empty = f"0 * sum({sent}) unless on () {series.durations}"
    return [*buckets, _add_label(empty, "le", _LAST_BOUND_MS)]


def _join(terms: Sequence[str]) -> str:
    # Number the terms, because `or` drops series that differ only in the metric's name.
    return " or ".join(_add_label(term, "term", index) for index, term in enumerate(terms))


def _add_label(query: str, name: str, value: object) -> str:
    return f'label_replace({query}, "{name}", "{value}", "", "")'


def _build_abandoned(attempts: Attempts, responses: str, window: int) -> str:
    """Return a cautious estimate of the requests that ended before their response began.

    Envoy has no counter for them, so they are the sent requests that were not answered, were not
    retried and are not in progress. A stream counts as answered from its headers on, however long
    it lasts and whoever ends it. The terms are exact differences between two scrapes, because
    `increase` extrapolates each series differently, and the remainder would look like errors.

    The requests that were already waiting when the window began are answered but not sent in it.
    They are taken to be as many as were unanswered then, but at most the fewest in progress since.

    Envoy reads its counters before its gauges. A request that is answered between the two is
    neither answered nor in progress in that scrape, and counts until the next one.
    """
    sent, active = (f"{selector}[{window}s]" for selector in (attempts.sent, attempts.active))
    first, last = f"sum(min_over_time({sent}))", f"sum(last_over_time({sent}))"
    for selector in (responses, attempts.retried):
        counter = f"{selector}[{window}s]"
        # A counter appears with its first event. If it has fewer samples, it started at 0.
        is_complete = (
            f"count_over_time({counter}) == ignoring (envoy_response_code_class) group_left ()"
            f" count_over_time({sent})"
        )
        last += f" - (sum(last_over_time({counter})) or vector(0))"
        first += f" - (sum(min_over_time({counter}) and ({is_complete})) or vector(0))"
    earlier = f"clamp_min({first} - (sum(min_over_time({active})) or vector(0)), 0)"
    return f"clamp_min({last} - (sum(last_over_time({active})) or vector(0)) - {earlier}, 0)"
