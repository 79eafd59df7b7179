"""Prometheus evaluates the queries against series that have each gateway's documented labels."""

import shutil
import subprocess

import pytest
import yaml

from ingressctl.api.formats import request_metrics
from ingressctl.cli import plugins
from ingressctl.core.model import Service

pytestmark = pytest.mark.skipif(not shutil.which("promtool"), reason="promtool is missing")


def list_envoy_series(cluster):
    name = f'envoy_cluster_name="{cluster}"'
    return (
        f'envoy_cluster_upstream_rq_xx{{{name},envoy_response_code_class="2"}}',
        f'envoy_cluster_upstream_rq_xx{{{name},envoy_response_code_class="5"}}',
        f'envoy_cluster_upstream_rq_time_bucket{{{name},le="LE"}}',
    )


def list_istio_series(service, reporter="source"):
    labels = f'reporter="{reporter}",destination_service="{service}.ns.svc.cluster.local"'
    return (
        f'istio_requests_total{{{labels},response_code="200"}}',
        f'istio_requests_total{{{labels},response_code="503"}}',
        f'istio_request_duration_milliseconds_bucket{{{labels},le="LE"}}',
    )


def build_input(series, good, bad, fast):
    successes, errors, buckets = series
    steps = {successes: good, errors: bad}
    for bound, count in (("100", fast), ("500", good + bad), ("+Inf", good + bad)):
        steps[buckets.replace("LE", bound)] = count
    return [{"series": name, "values": f"0+{step}x20"} for name, step in steps.items()]


@pytest.mark.parametrize(
    ("provider", "canary", "other"),
    [
        ("envoy", list_envoy_series("ns/a_80/h2"), list_envoy_series("ns/a-b_80")),
        ("contour", list_envoy_series("ns_a_80"), list_envoy_series("ns_a-b_80")),
        ("istio", list_istio_series("a"), list_istio_series("a-b")),
        ("istio", list_istio_series("a", "waypoint"), list_istio_series("a", "destination")),
    ],
)
def test_queries_measure_only_the_backend(tmp_path, provider, canary, other):
    series = plugins.load_providers()[provider].meter.locate(Service("ns", "a"), (), None).series
    expected = {
        request_metrics.build_error_rate(series, 60): 250,
        request_metrics.build_latency(series, 60, 75): 300,
    }
    check(tmp_path, [*build_input(canary, 3, 1, fast=2), *build_input(other, 1, 50, 51)], expected)


def check(tmp_path, inputs, expected):
    """Assert the value of each query in thousandths, two minutes into series of 10 s steps."""
    checks = [
        {
            "expr": f"round(1000 * ({query}))",
            "eval_time": "2m",
            "exp_samples": [{"labels": "{}", "value": value}],
        }
        for query, value in expected.items()
    ]
    case = {"interval": "10s", "input_series": inputs, "promql_expr_test": checks}
    (tmp_path / "test.yaml").write_text(yaml.safe_dump({"tests": [case]}))
    command = ["promtool", "test", "rules", tmp_path / "test.yaml"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def build_counters(**values):
    name = 'envoy_cluster_name="a"'
    labels = {"xx": f'{name},envoy_response_code_class="2"'}
    return [
        {"series": f"envoy_cluster_upstream_rq_{key}{{{labels.get(key, name)}}}", "values": text}
        for key, text in values.items()
    ]


COUNTERS = {
    "half of the requests hang": ({"total": "0+20x20", "xx": "0+10x20", "active": "0x20"}, 500),
    "every request hangs": ({"total": "0+20x20", "active": "5x20"}, 1000),
    "streams stay open": ({"total": "0+10x20", "xx": "0+10x20", "active": "0+10x20"}, 0),
    "slow responses pile up": ({"total": "0+10x20", "xx": "0+1x20", "active": "0+9x20"}, 0),
    "retries succeed": ({"total": "0+12x20", "xx": "0+10x20", "retry": "0+2x20"}, 0),
    "the first response is late": ({"total": "0x8 90+10x9", "xx": "_x9 90+10x9"}, 0),
    "an earlier model hung": ({"total": "0+50x4 210+10x15", "xx": "0x4 10+10x15"}, 0),
    "Envoy restarted": ({"total": "900+10x8 5+10x9", "xx": "400+10x8 5+10x9"}, 0),
}


@pytest.mark.parametrize("name", COUNTERS)
def test_only_requests_that_end_without_a_response_are_errors(tmp_path, name):
    values, rate = COUNTERS[name]
    query = request_metrics.build_error_rate([request_metrics.select_envoy_cluster("a")], 60)
    check(tmp_path, build_counters(**values), {f"round({query}, 0.1)": rate})


def test_abandoned_requests_are_slower_than_every_bucket(tmp_path):
    inputs = [*build_input(list_envoy_series("a"), 10, 0, 10), *build_counters(total="0+20x20")]
    query = request_metrics.build_latency([request_metrics.select_envoy_cluster("a")], 60, 75)
    check(tmp_path, inputs, {query: 500})


def test_istio_reports_abandoned_requests_with_the_code_0(tmp_path):
    series = [item.replace("503", "0") for item in list_istio_series("a")]
    query = request_metrics.build_error_rate([request_metrics.select_istio_service("ns", "a")], 60)
    check(tmp_path, build_input(series, 1, 1, 1), {query: 500})


def build_responses(cluster, **classes):
    """Return a cluster's counters, given as ``c2="0+10x20"`` for the class 2xx."""
    successes = list_envoy_series(cluster)[0]
    return [
        {"series": successes.replace('"2"', f'"{key[1]}"'), "values": values}
        for key, values in classes.items()
    ]


@pytest.mark.parametrize(
    ("errors", "scrapes", "rate"),
    [
        ("_x9 60x9", "1x20", 500),
        ("_x12 60x8", "1x20", 500),
        ("_x2 60x18", "1x20", 0),
        ("60x4 stale _x2 60x9", "1x20", 0),
        ("_x9 60x9", "_x9 1x9", 0),
    ],
    ids=["new", "one sample", "before the window", "gap", "newly scraped"],
)
def test_a_first_burst_of_errors_counts(tmp_path, errors, scrapes, rate):
    inputs = [*build_responses("a", c2="0+10x20", c5=errors), {"series": "up", "values": scrapes}]
    query = request_metrics.build_error_rate([request_metrics.select_envoy_cluster("a")], 60)
    check(tmp_path, inputs, {query: rate})


@pytest.mark.parametrize(
    ("stable", "excess"),
    [
        ({"c2": "0+10x20"}, 300),
        ({"c2": "0+80x20", "c4": "0+20x20"}, 100),
        ({"c4": "0+10x20"}, 0),
        ({"c2": "0+7x4 28x15", "c4": "0+3x4 12x15"}, 0),
        ({}, 300),
    ],
    ids=["none", "fewer", "more", "as many until it lost its traffic", "no series"],
)
def test_client_errors_are_relative_to_the_stable_version(tmp_path, stable, excess):
    inputs = [*build_responses("a", c2="0+7x20", c4="0+3x20"), *build_responses("b", **stable)]
    new, old = ([request_metrics.select_envoy_cluster(name)] for name in "ab")
    expected = {
        request_metrics.build_client_error_excess(new, old, 60): excess,
        request_metrics.build_error_rate(new, 60): 0,
    }
    check(tmp_path, inputs, expected)


@pytest.mark.parametrize("counter", ["timeout", "per_try_timeout"])
def test_timeouts_are_slow_even_if_nothing_was_answered(tmp_path, counter):
    inputs = build_counters(total="0+10x20", **{counter: "0+10x20"})
    query = request_metrics.build_latency([request_metrics.select_envoy_cluster("a")], 60, 50)
    check(tmp_path, [*inputs, *build_responses("a", c5="0+10x20")], {query: 3_600_000})


def test_a_short_istio_timeout_is_slow(tmp_path):
    answered = list_istio_series("a")
    timed_out = [name.replace("{", '{response_flags="UT",') for name in answered]
    inputs = [*build_input(answered, 1, 0, fast=1), *build_input(timed_out, 0, 1, fast=1)]
    query = request_metrics.build_latency([request_metrics.select_istio_service("ns", "a")], 60, 75)
    check(tmp_path, inputs, {query: 500})
