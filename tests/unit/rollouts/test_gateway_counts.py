"""Readings of gateway pods become the counts of a window, whatever happens to the pods."""

import math
from datetime import timedelta

import pytest

from benchmarks.gate_odds import ERRORS, LATENCY, START, STEPS
from ingressctl.api.kserve.gate_tallies import Counters
from ingressctl.api.records import replace
from ingressctl.rollouts.gateway_counts import RequestLog, Scrape, Versions
from tests.unit.rollouts.gate_states import build_state


def scrape(problem="", **pods):
    """A pod is given by the canary's counters, or by its answered and failed requests."""
    stats = {
        key: pod if isinstance(pod, dict) else {"answered": pod[0], "errors": pod[1]}
        for key, pod in pods.items()
    }
    return Scrape({key: Versions(item, {}) for key, item in stats.items()}, not problem, problem)


def check(baseline, *scrapes, plan=ERRORS, seconds=30):
    """Return the last check."""
    log, state = RequestLog(), build_state(plan)
    log.set_baseline(state, baseline, START)
    times = (START + timedelta(seconds=seconds * number) for number in range(1, len(scrapes) + 1))
    return [log.check(state, item, now) for item, now in zip(scrapes, times, strict=True)][-1]


@pytest.mark.parametrize(
    ("later", "window"),
    [
        pytest.param([{"b": (510, 401)}, {"b": (520, 402)}], (40, 2), id="both serve"),
        pytest.param([{"b": (510, 401)}, {}], (30, 1), id="one is gone"),
        pytest.param([{}, {"b": (520, 402)}], (40, 2), id="one was unreachable"),
        pytest.param([{"b": (5, 5)}, {"b": (15, 5)}], (30, 0), id="its counters were reset"),
        pytest.param([{"c": (900, 900)}, {"c": (910, 900)}], (30, 0), id="one has old errors"),
    ],
)
def test_each_request_counts_at_most_once(later, window):
    scrapes = (scrape(a=(110 + 10 * index, 0), **pods) for index, pods in enumerate(later))
    (result,) = check(scrape(a=(100, 0), b=(500, 400)), *scrapes).results
    assert result.measurement.canary.window == Counters(*window)


def test_earlier_requests_pass_no_gate_while_no_pod_responds():
    (result,) = check(scrape(a=(0, 0)), scrape(a=(50, 0)), scrape("refused")).results
    assert (result.verdict, result.message) == ("unproven", "gate error-rate: refused")


def test_errors_leave_the_window():
    scrapes = [scrape(a=(10 * number, 10)) for number in range(1, 6)]
    values = [check(scrape(a=(0, 0)), *scrapes[:end]).results[0].value for end in (1, 4, 5)]
    assert values == [1, 0.25, 0]


def test_a_pod_that_returns_after_the_window_brings_no_old_errors():
    scrapes = (*(scrape(a=(10 * number, 0)) for number in range(1, 9)), scrape(a=(90, 0), b=(9, 9)))
    assert check(scrape(a=(0, 0), b=(0, 0)), *scrapes).results[0].verdict == "passed"


def envoy(sent, answered, active):
    return scrape(a={"sent": sent, "answered": answered, "active": active})


@pytest.mark.parametrize(
    ("scrapes", "abandoned", "is_idle"),
    [
        pytest.param([envoy(0, 0, 0), envoy(10, 6, 0)], 4, True, id="clients leave"),
        pytest.param([envoy(0, 0, 0), envoy(10, 6, 4)], 0, False, id="they still wait"),
        pytest.param([envoy(5, 5, 5), envoy(9, 9, 9), envoy(10, 10, 0)], 0, True, id="streams end"),
    ],
)
def test_envoy_has_requests_without_a_response(scrapes, abandoned, is_idle):
    last = check(*scrapes)
    assert (last.results[0].measurement.canary.window.abandoned, last.is_idle) == (
        abandoned,
        is_idle,
    )


@pytest.mark.parametrize(
    ("later", "seconds", "verdict"),
    [
        pytest.param(scrape(a=(5, 0)), 30, "quiet", id="no requests"),
        pytest.param(scrape("refused"), 30, "inconclusive", id="no pod responds"),
        pytest.param(scrape("refused", a=(9, 0)), 30, "passed", id="another gateway has requests"),
        pytest.param(scrape(a=(5, 0)), 1, "unproven", id="a new leader has only just read"),
    ],
)
def test_only_a_gateway_that_cannot_be_read_is_inconclusive(later, seconds, verdict):
    assert check(scrape(a=(5, 0)), later, seconds=seconds).results[0].verdict == verdict


@pytest.mark.parametrize(
    ("stats", "value", "verdict"),
    [
        ({1000.0: 0, 2500.0: 100, 5000.0: 100}, 2.485, "passed"),
        ({1000.0: 0, 2500.0: 90, 5000.0: 100}, 4.75, "failed"),
        ({1000.0: 100, 2500.0: 100, 5000.0: 100, "timeouts": 5}, 3600, "failed"),
    ],
)
def test_latency_has_the_value_that_prometheus_would_compute(stats, value, verdict):
    later = scrape(a={**stats, math.inf: 100})
    (result,) = check(scrape(a={}), later, plan=LATENCY).results
    assert (result.value, result.verdict) == (pytest.approx(value), verdict)


def test_a_step_counts_from_its_own_start_but_remembers_the_stable_version():
    def read(canary, stable):
        versions = ({"answered": total, "client_errors": bad} for total, bad in (canary, stable))
        return Scrape({"a": Versions(*versions)})

    log, first = RequestLog(), build_state(STEPS + "gates: [{metric: client-error-rate, max: 0.1}]")
    times = [START + timedelta(seconds=30 * number) for number in range(4)]
    second = replace(first, progress=replace(first.progress, serving_since=times[2]))
    log.set_baseline(first, read((0, 0), (0, 0)), times[0])
    log.check(first, read((10, 10), (100, 50)), times[1])
    assert (log.needs_baseline(first), log.needs_baseline(second)) == (False, True)
    log.set_baseline(second, read((20, 20), (100, 50)), times[2])
    (result,) = log.check(second, read((120, 75), (100, 50)), times[3]).results
    assert (result.value, result.verdict) == (pytest.approx(0.05), "passed")
