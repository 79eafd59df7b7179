"""Readings of gateway pods become the counts of a window, whatever happens to the pods."""

import math
from datetime import timedelta

import pytest

from benchmarks.gate_odds import ERRORS, LATENCY, START, STEPS
from ingressctl.api.formats.proxy_stats import Stats
from ingressctl.api.kserve.gate_tallies import Counters
from ingressctl.api.records import replace
from ingressctl.rollouts import gate_checks
from ingressctl.rollouts.gateway_counts import FirstRead, RequestLog, Scrape, Versions
from tests.unit.rollouts.gate_states import build_state


def at(seconds):
    return START + timedelta(seconds=seconds)


def scrape(problem="", pod_problem="", **canary_by_pod):
    """Return a reading of pods that have sent no request to the stable version."""
    pods = {name: Versions(canary, {}) for name, canary in canary_by_pod.items()}
    return Scrape(pods, not (problem or pod_problem), problem, pod_problem)


def check_last(baseline, *scrapes, plan=ERRORS, interval=30):
    """Check the gates at each reading after the baseline, and return the last check."""
    log, state = RequestLog(), build_state(plan)
    log.set_baseline(state, baseline, START)
    checks = [log.check(state, item, at(interval * n)) for n, item in enumerate(scrapes, start=1)]
    return checks[-1]


@pytest.mark.parametrize(
    ("first", "second", "added"),
    [
        pytest.param(
            {"b": Stats(answered=510, errors=401)},
            {"b": Stats(answered=520, errors=402)},
            Counters(answered=20, bad=2),
            id="it serves",
        ),
        pytest.param(
            {"b": Stats(answered=510, errors=401)},
            {},
            Counters(answered=10, bad=1),
            id="it is gone",
        ),
        pytest.param(
            {},
            {"b": Stats(answered=520, errors=402)},
            Counters(answered=20, bad=2),
            id="it was unreachable",
        ),
        pytest.param(
            {"b": Stats(answered=5, errors=5)},
            {"b": Stats(answered=15, errors=5)},
            Counters(answered=10, bad=0),
            id="its counters were reset",
        ),
        pytest.param(
            {"c": Stats(answered=900, errors=900)},
            {"c": Stats(answered=910, errors=900)},
            Counters(answered=10, bad=0),
            id="a pod with old errors replaces it",
        ),
    ],
)
def test_each_request_of_a_second_pod_counts_at_most_once(first, second, added):
    """The pod `a` answers 20 requests meanwhile."""
    (result,) = check_last(
        scrape(a=Stats(answered=100), b=Stats(answered=500, errors=400)),
        scrape(a=Stats(answered=110), **first),
        scrape(a=Stats(answered=120), **second),
    ).results
    assert result.measurement.canary.window == Counters(20 + added.answered, added.bad)


@pytest.mark.parametrize(("checks", "error_rate"), [(1, 1), (4, 0.25), (5, 0)])
def test_errors_leave_the_window(checks, error_rate):
    scrapes = [scrape(a=Stats(answered=10 * n, errors=10)) for n in range(1, checks + 1)]
    assert check_last(scrape(a={}), *scrapes).results[0].value == error_rate


def test_a_pod_that_returns_after_the_window_brings_no_old_errors():
    without = [scrape(a=Stats(answered=10 * n)) for n in range(1, 9)]
    returned = scrape(a=Stats(answered=90), b=Stats(answered=9, errors=9))
    assert check_last(scrape(a={}, b={}), *without, returned).results[0].verdict == "passed"


@pytest.mark.parametrize(
    ("readings", "abandoned"),
    [
        pytest.param([{}, Stats(sent=10, answered=6)], 4, id="clients leave"),
        pytest.param([{}, Stats(sent=10, answered=6, active=4)], 0, id="they still wait"),
        pytest.param(
            [Stats(sent=200, active=200), Stats(sent=500, answered=290, active=200)],
            10,
            id="they leave while 200 others always wait",
        ),
        pytest.param(
            [
                Stats(sent=200, active=200),
                Stats(sent=200, answered=200),
                Stats(sent=210, answered=200),
            ],
            10,
            id="they leave after 200 others were answered",
        ),
        pytest.param(
            [Stats(sent=5, answered=5, active=5), Stats(sent=10, answered=10)], 0, id="streams end"
        ),
        pytest.param(
            [Stats(sent=55, answered=5, active=5), Stats(sent=60, answered=10)],
            0,
            id="streams end that hid earlier abandoned requests",
        ),
    ],
)
def test_envoys_abandoned_requests_are_the_sent_ones_that_nothing_explains(readings, abandoned):
    (result,) = check_last(*(scrape(a=stats) for stats in readings)).results
    assert result.measurement.canary.window.abandoned == abandoned


@pytest.mark.parametrize(
    ("later", "is_idle"),
    [
        (scrape(a=Stats(sent=9, answered=9)), True),
        (scrape(a=Stats(sent=9, answered=9, active=1)), False),
        (scrape(pod_problem="refused", a=Stats(sent=9, answered=9)), False),
    ],
)
def test_the_canary_is_idle_only_if_every_pod_says_so(later, is_idle):
    assert check_last(scrape(a={}), later).is_idle == is_idle


GOOD, FAILING = Stats(answered=50), Stats(answered=50, errors=25)


@pytest.mark.parametrize(
    ("later", "verdict", "message"),
    [
        pytest.param([scrape(a={})], "quiet", "no recent requests", id="no requests"),
        pytest.param([scrape(a=GOOD), scrape("refused")], "inconclusive", "refused", id="no pod"),
        pytest.param([scrape("refused", a=GOOD)], "inconclusive", "refused", id="one gateway"),
        pytest.param([scrape("refused", a=FAILING)], "failed", "refused", id="failures count"),
        pytest.param([scrape("", "refused", a=GOOD)], "unproven", "refused", id="one ready pod"),
        pytest.param(
            [scrape("refused", a={}), scrape(a=GOOD, b=FAILING)],
            "unproven",
            "only just begun",
            id="a gateway's first reading",
        ),
        pytest.param(
            [scrape(a=Stats(answered=50, uncoded=50))],
            "inconclusive",
            "no response codes; restore them in Istio's Telemetry",
            id="no codes",
        ),
    ],
)
def test_no_gate_passes_on_a_part_of_the_requests(later, verdict, message):
    (result,) = check_last(scrape(a={}), *later).results
    assert result.verdict == verdict
    assert message in result.message


def test_a_new_leader_counts_for_half_an_interval_first():
    assert check_last(scrape(a={}), scrape(a=GOOD), interval=1).results[0].verdict == "unproven"


@pytest.mark.parametrize(
    ("stats", "verdict"),
    [
        pytest.param(GOOD, "inconclusive", id="the histogram is disabled"),
        pytest.param(Stats(sent=9, answered=9, active=9), "quiet", id="no stream has ended yet"),
    ],
)
def test_a_latency_gate_needs_buckets(stats, verdict):
    assert check_last(scrape(a={}), scrape(a=stats), plan=LATENCY).results[0].verdict == verdict


@pytest.mark.parametrize(
    ("within_1s", "within_2500ms", "timeouts", "seconds", "verdict"),
    [(0, 100, 0, 2.485, "passed"), (0, 90, 0, 4.75, "failed"), (100, 100, 5, 3600, "failed")],
)
def test_latency_has_the_value_that_prometheus_would_compute(
    within_1s, within_2500ms, timeouts, seconds, verdict
):
    buckets = {1000.0: within_1s, 2500.0: within_2500ms, 5000.0: 100, math.inf: 100}
    later = scrape(a=Stats(buckets=buckets, timeouts=timeouts))
    (result,) = check_last(scrape(a={}), later, plan=LATENCY).results
    assert (result.value, result.verdict) == (pytest.approx(seconds), verdict)


@pytest.mark.parametrize(("minutes", "excess"), [(1, 0.05), (58, 0.05), (61, 0.55)])
def test_a_later_step_remembers_the_stable_version_for_an_hour(minutes, excess):
    """The stable version refused 50% in the first step. In the second, the canary refuses 55%."""

    def read(hundreds):
        canary = Stats(answered=100 * hundreds, client_errors=55 * hundreds)
        return Scrape({"a": Versions(canary, stable=Stats(answered=100, client_errors=50))})

    log, first = RequestLog(), build_state(STEPS + "gates: [{metric: client-error-rate, max: 0.1}]")
    second = replace(first, progress=replace(first.progress, serving_since=at(60)))
    log.set_baseline(first, scrape(a={}), START)
    log.check(first, read(0), at(30))
    assert (log.needs_baseline(first), log.needs_baseline(second)) == (False, True)
    log.set_baseline(second, read(0), at(60))
    checks = [log.check(second, read(n), at(60 + 60 * n)) for n in range(1, minutes + 1)]
    assert checks[-1].results[0].value == pytest.approx(excess)


def read_first(answered_by_second, probed_until=None):
    """Return the verdicts of a held canary's reads, by the stable version's counter at each."""
    state = replace(build_state(held=True), names={"stable": "v1"}, probed_until=probed_until)
    first_read = FirstRead()
    return [
        first_read.check(state, Scrape({"a": Versions({}, Stats(answered=count))}), at(second))
        for second, count in answered_by_second.items()
    ]


@pytest.mark.parametrize(
    ("answered_by_second", "probed_until", "verdicts"),
    [
        pytest.param({0: 9, 10: 10}, None, ["unproven", "passed"], id="a client"),
        pytest.param({0: 0, 30: 1}, None, ["quiet", "passed"], id="the first client"),
        pytest.param({0: 2, 60: 2, 120: 2}, None, ["unproven"] * 2 + ["quiet"], id="old probes"),
        pytest.param({0: 2, 10: 4, 20: 4}, at(5), ["unproven"] * 3, id="new probes"),
        pytest.param({0: 2, 10: 4, 20: 5}, at(5), ["unproven"] * 2 + ["passed"], id="both"),
    ],
)
def test_a_held_canary_waits_for_a_request_that_is_no_probe(
    answered_by_second, probed_until, verdicts
):
    assert [item.verdict for item in read_first(answered_by_second, probed_until)] == verdicts


def test_a_step_without_requests_to_either_version_has_advice():
    state, check = build_state(), check_last(scrape(a={}), scrape(a={}))
    problem = gate_checks.count_check(state, check, is_final=True).problem
    assert "the stable version has none either; if its callers bypass the gateway" in problem


@pytest.mark.parametrize(("probed_until", "requests"), [(START, 50), (at(1), 0)])
def test_requests_of_a_period_with_probes_are_no_evidence(probed_until, requests):
    state = replace(build_state(), probed_until=probed_until)
    counted = gate_checks.count_check(
        state, check_last(scrape(a={}), scrape(a=GOOD)), is_final=True
    )
    assert (counted.progress.requests, bool(counted.problem)) == (requests, not requests)
