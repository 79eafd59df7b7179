"""The counters in a gateway's Prometheus text. A test with the real Envoy covers its filter."""

import math
import re

import pytest

from ingressctl.api.formats import proxy_stats
from tests.unit.api.formats.istio_stats import OUTCOMES, istio


def test_istio_counts_by_host_as_the_client_reports_it():
    bucket = "request_duration_milliseconds_bucket"
    lines = (
        "# TYPE istio_requests_total counter\n\n",
        istio("requests_total", 90.0),
        istio("requests_total", 4, code=404),
        istio("requests_total", 3, code=503),
        istio("requests_total", 2, code=0, flags="DC"),
        istio("requests_total", 1, code=504, flags="UT,URX"),
        istio("requests_total", 1000, reporter="destination"),
        istio("requests_total", 1000, host="example.com"),
        istio("requests_total", 7, host="a.other.svc.corp"),
        istio(bucket, 80, le="0.5"),
        istio(bucket, 90, le="+Inf"),
        istio(bucket, 3, code=503, le="+Inf"),
        istio(bucket, 1, code=504, flags="UT,URX", le="+Inf"),
        istio("request_duration_milliseconds_sum", 12.5),
        istio("request_bytes_bucket", 1000, le="+Inf"),
        "envoy_server_live{} 1\n",
    )
    counters = {"answered": 100, "client_errors": 4, "errors": 6, "timeouts": 1}
    assert proxy_stats.parse("".join(lines)) == {
        "ns/a": {**counters, "buckets": {0.5: 80, math.inf: 93}},
        "example.com": {"answered": 1000},
        "other/a": {"answered": 7},
    }


@pytest.mark.parametrize(("labels", "outcome"), OUTCOMES)
def test_istio_shows_a_grpc_failure_or_that_it_cannot(labels, outcome):
    expected = {"answered": 3, outcome: 3} if outcome else {"answered": 3}
    assert proxy_stats.parse(istio("requests_total", 3, **labels)) == {"ns/a": expected}


def test_envoy_adds_up_the_clusters_of_a_service():
    text = """
envoy_cluster_upstream_rq_xx{envoy_response_code_class="2",envoy_cluster_name="ns/a_80"} 5
envoy_cluster_upstream_rq_xx{envoy_response_code_class="5",envoy_cluster_name="ns/a_9000"} 2
envoy_cluster_upstream_rq_total{envoy_cluster_name="ns/a"} 9
envoy_cluster_upstream_rq_active{envoy_cluster_name="ns/a"} 1
envoy_cluster_upstream_rq_timeout{envoy_cluster_name="ns/a"} 1
envoy_cluster_upstream_rq_per_try_timeout{envoy_cluster_name="ns/a"} 1
envoy_cluster_upstream_rq_time_bucket{envoy_cluster_name="ns/a",le="250"} 4
envoy_cluster_external_upstream_rq_xx{envoy_response_code_class="2",envoy_cluster_name="ns/a"} 5
envoy_cluster_upstream_rq_retry{envoy_cluster_name="ns/a-b"} 3
"""
    assert proxy_stats.parse(text) == {
        "ns/a": {
            "answered": 7,
            "errors": 2,
            "sent": 9,
            "active": 1,
            "timeouts": 2,
            "buckets": {250: 4},
        },
        "ns/a-b": {"retried": 3},
    }


@pytest.mark.parametrize(
    "text",
    ["<html>Sign in</html>", istio("requests_total", "NaN"), istio("requests_total", 1)[:60]],
)
def test_other_text_is_an_error(text):
    with pytest.raises(ValueError, match=r"format|number"):
        proxy_stats.parse(text)


@pytest.mark.parametrize(
    ("metric", "host", "has_durations", "is_selected"),
    [
        ("requests_total", "a.ns", False, True),
        ("requests_total", "a-2.ns", False, False),
        ("requests_total", "a.ns2", False, False),
        ("request_duration_milliseconds", "b.ns", False, False),
        ("request_duration_milliseconds", "b.ns", True, True),
        ("request_bytes", "a.ns", True, False),
    ],
)
def test_the_filter_selects_only_what_the_gates_need(metric, host, has_durations, is_selected):
    pattern = proxy_stats.build_filter("istio", ["ns/a", "ns/b"], has_durations=has_durations)
    name = (
        f"istiocustom.istio_{metric}.reporter.source.destination_service.{host}.svc.cluster.local"
    )
    assert bool(re.search(pattern, name)) == is_selected
