"""Built-in gates fail only on evidence against the canary."""

import math
from datetime import timedelta

import pytest

from benchmarks.gate_odds import (
    ERRORS,
    HARD_ROWS,
    LATENCY,
    SCENARIOS,
    SOURCES,
    START,
    STEPS,
    Outage,
    Rollout,
    Scenario,
    measure_odds,
)
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.gate_tallies import Counters, Counts, Tally
from ingressctl.api.records import replace
from ingressctl.rollouts import gate_checks, gate_evidence
from ingressctl.rollouts.gate_checks import GateCheck, GateResult
from ingressctl.rollouts.gate_evidence import Measurement, Reading
from tests.unit.rollouts.gate_states import build_state

CLIENT_ERRORS = STEPS + "gates: [{metric: client-error-rate, max: 0.05}]"
QUERY = STEPS + "gates: [{name: a, query: up, max: 1}]"


def count_checks(state, results):
    """Yield each counted check. The progress is stored between them, as across a restart."""
    for number, result in enumerate(results, start=1):
        check = GateCheck(START + number * state.plan.interval, (result,))
        counted = gate_checks.count_check(state, check, is_final=True)
        stored = {"status": rollouts.with_progress({}, counted.progress)}
        state = replace(state, progress=rollouts.read_progress(stored))
        yield counted


def run(checks, text=ERRORS, window=4):
    """Count checks, each given by its new (bad, total) of the canary and of the stable version."""

    def read(rows):
        ever, recent = (
            Counters(sum(total for _, total in part), sum(bad for bad, _ in part))
            for part in (rows, rows[-window:])
        )
        return Reading(ever, recent, ever)

    state, results = build_state(text), []
    for end in range(1, len(checks) + 1):
        canary, stable = map(read, zip(*checks[:end], strict=True))
        value = canary.window.bad / canary.window.answered
        result = gate_checks.evaluate_gate(state.plan.gates[0], [value])
        results.append(result._replace(measurement=Measurement(canary, stable)))
    return list(count_checks(state, results))


GOOD, BAD = ((0, 140), (0, 1260)), ((12, 140), (1, 1260))


@pytest.mark.parametrize("window", [1, 4, 10, 120])
@pytest.mark.parametrize("burst", [1, 3])
def test_one_burst_counts_once_for_any_window(window, burst):
    checks = run([((burst, 3), (0, 27)), *[((0, 1), (0, 9))] * 150], window=window)
    assert max(item.progress.failures for item in checks) == 1
    assert not any(item.is_rejected or item.progress.inconclusive for item in checks)
    assert not checks[-1].problem


@pytest.mark.parametrize(
    ("checks", "ending"),
    [
        (
            [BAD],
            "12 of 140 requests failed; the stable version had 1 of 1,260 (failed check 1 of 3)",
        ),
        (
            [BAD] * 3,
            "36 of 420 requests failed; the stable version had 3 of 3,780 (failed check 3 of 3)",
        ),
        ([((2, 140), (0, 1260))], "0 of 1,260; that may be chance"),
        ([BAD, GOOD], "an earlier check has counted that"),
        ([((50, 140), *GOOD[1:]), *[GOOD] * 4], "waiting for more requests"),
        ([((70, 140), (600, 1260))], "600 of 1,260; the stable version has the same problem"),
        ([((0, 1), (70, 1260)), *[((0, 1), (0, 0))] * 4, ((8, 140), (0, 0))], "in the last hour"),
        (
            [((70, 140), (0, 0))] * 2,
            "no requests; that may be an outage, which an earlier check has counted",
        ),
    ],
)
def test_the_message_shows_the_evidence(checks, ending):
    assert run(checks)[-1].problem.endswith(ending)


def test_a_limit_of_zero_fails_each_check_with_a_new_error():
    error = ((1, 1000), (0, 9000))
    checks = run([error, GOOD, error, *[GOOD] * 20, error], ERRORS.replace("0.01", "0"))
    assert [item.is_rejected for item in checks] == [*[False] * 23, True]


def test_a_single_allowed_failure_needs_all_of_the_evidence():
    plan = ERRORS + "failureLimit: 1"
    assert not run([((1, 3), (0, 27))], plan)[-1].is_rejected
    assert run([((3, 5), (0, 27))], plan)[-1].is_rejected


@pytest.mark.parametrize(("errors", "checks"), [(12, 9), (140, 100), (1000, 121)])
def test_a_failure_is_forgiven_once_the_canary_is_within_its_limit_or_after_an_hour(errors, checks):
    history = run([((errors, max(errors, 140)), (0, 1260)), *[GOOD] * 130])
    assert [item.progress.failures for item in history].index(0) + 1 == checks
    assert replace(history[-1].progress, requests=0, counters=None) == build_state().progress


def test_recurring_bursts_add_up():
    assert run([((140, 140), (0, 1260)), *[GOOD] * 11] * 3)[24].is_rejected


@pytest.mark.parametrize(
    ("counters", "window", "new"),
    [
        pytest.param(Counters(110, 12, 5), Counters(40, 9, 3), Counts(2, 10), id="new requests"),
        pytest.param(Counters(100, 10, 5), Counters(40, 9, 3), Counts(), id="no new scrape"),
        pytest.param(Counters(20, 20, 0), Counters(20, 20, 0), Counts(), id="a reset"),
        pytest.param(Counters(900, 90, 50), Counters(40, 0, 0), Counts(0, 40), id="an old gateway"),
        pytest.param(Counters(100, 10, 9), Counters(40, 9, 0), Counts(), id="streams end"),
        pytest.param(Counters(100, 10, 9), Counters(40, 9, 6), Counts(4, 4), id="clients leave"),
    ],
)
def test_only_what_the_counters_and_the_window_both_show_is_new(counters, window, new):
    first = Measurement(Reading(Counters(100, 10, 5), Counters()), None)
    tally = gate_evidence.add_requests(Tally(), first)
    tally = gate_evidence.add_requests(tally, Measurement(Reading(counters, window), None))
    assert tally.canary.pending == new


@pytest.mark.parametrize(
    ("buckets", "timeouts", "counters", "message"),
    [
        ({"250": 80, "500.0": 100, "+Inf": 100}, 0, Counters(100, 0), ""),
        ({"250": 80, "500.0": 90, "+Inf": 100}, 5, Counters(105, 15), "0.49s is above 0.5s"),
        ({"300": 80, "500": 100, "+Inf": 100}, 0, Counters(100, 20), "0.49s is above 0.3s"),
    ],
)
def test_a_request_is_slow_only_if_its_bucket_proves_it(buckets, timeouts, counters, message):
    state = build_state(LATENCY.replace("2.5s", "300ms"))
    samples = [
        ({"span": span, **labels}, count)
        for span in ("ever", "window")
        for labels, count in (
            *(({"le": le}, n) for le, n in buckets.items()),
            ({"count": "bad"}, timeouts),
        )
    ]
    (gate,) = state.plan.gates
    result = gate_checks.add_evidence(gate, gate_checks.evaluate_gate(gate, [0.49]), state, samples)
    assert (result.measurement.canary.counters, result.verdict) == (
        counters,
        "failed" if message else "passed",
    )
    assert result.message.removeprefix("gate p99 latency: ") == message


@pytest.mark.parametrize(
    ("text", "values", "queries"),
    [(ERRORS, [0], 1), (ERRORS, [], 0), (ERRORS, [1], 2), (QUERY, [2], 0)],
)
def test_only_a_built_in_gate_over_its_limit_asks_for_both_versions_counters(text, values, queries):
    state = build_state(text)
    result = gate_checks.evaluate_gate(state.plan.gates[0], values)
    assert len(gate_checks.build_evidence_queries(0, result, state, START)) == queries


@pytest.mark.parametrize(
    ("text", "lack"), [(ERRORS + "inconclusiveLimit: 10", "requests"), (QUERY, "data")]
)
def test_a_rollout_without_data_does_not_blame_the_model(text, lack):
    state = build_state(text)
    result = gate_checks.evaluate_gate(state.plan.gates[0], [math.nan])
    *_, last = count_checks(state, [result] * 10)
    assert last.is_rejected
    assert last.problem.startswith(f"the rollout ended for lack of {lack}, with no verdict on the")


@pytest.mark.parametrize(("phase", "failures"), [("Progressing", 3), ("Succeeded", 1)])
def test_failures_of_a_query_add_up_in_a_step_but_not_while_approval_is_awaited(phase, failures):
    results = [GateResult(verdict) for verdict in ("failed", "passed") * 3][:-1]
    *_, last = count_checks(build_state(QUERY, phase=phase), results)
    assert last.progress.failures == failures


@pytest.mark.parametrize(
    ("scenario", "rate", "rolled_back", "waiting"),
    [
        pytest.param(SCENARIOS["errors_0.3"], 0.5, 0, 0, id="chance"),
        pytest.param(SCENARIOS["outage"], 0.5, 0, 0, id="a shared outage"),
        pytest.param(SCENARIOS["outage_at_100"], 0.5, 0, 0, id="an outage at 100%"),
        pytest.param(Scenario(0, 0, Outage(2, 500, 600)), 0.5, 0, 0, id="a long outage"),
        pytest.param(SCENARIOS["slow_outage"], 0.5, 0, 0, id="shared slowness"),
        pytest.param(Scenario(0.3, 0.3), 1, 0, 100, id="both always fail"),
        pytest.param(Scenario(0.2, 0.2, plan=CLIENT_ERRORS), 1, 0, 0, id="both refuse"),
        pytest.param(Scenario(0.7, 0.2, plan=CLIENT_ERRORS), 1, 100, 0, id="more refusals"),
        pytest.param(Scenario(0.3, 0.03), 1, 100, 0, id="worse than a bad stable version"),
        pytest.param(Scenario(0, 0, Outage(3, 0, 9999)), 1, 100, 0, id="lasting errors at 100%"),
        pytest.param(SCENARIOS["errors_5"], 2, 100, 0, id="errors"),
        pytest.param(SCENARIOS["slow_5"], 2, 100, 0, id="slowness"),
    ],
)
@pytest.mark.parametrize(
    ("scrape", "source"), [(15, "prometheus"), (60, "prometheus"), (1, "pods")]
)
def test_seeded_rollouts(scenario, rate, rolled_back, waiting, scrape, source):
    odds = measure_odds(scenario, rate, 4, scrape, source)
    assert (odds["rolled_back"], odds["waiting"]) == (rolled_back, waiting)


@pytest.mark.parametrize(
    ("name", "rate", "ending"),
    [
        ("quiet", 0, "waiting"),
        ("quiet_tutorial", 0.05, "promoted"),
        ("quiet_errors_30", 0.05, "rolled_back"),
        ("p99_15s", 2, "promoted"),
        ("both_p99_15s", 2, "promoted"),
        ("burst_3_pods", 2, "promoted"),
        ("errors_0.9", 2, "promoted"),
    ],
)
@pytest.mark.parametrize("source", SOURCES)
def test_seeded_rollouts_that_are_hard_to_judge(name, rate, ending, source):
    row = HARD_ROWS[name]
    assert measure_odds(row.scenario, rate, 4, row.scrape, source)[ending] == 100


def test_an_earlier_outage_shields_no_canary_while_the_stable_version_has_requests():
    scenario = HARD_ROWS["errors_30_after_outage"].scenario
    odds = measure_odds(scenario, 5, 4, 30)
    assert odds == measure_odds(scenario._replace(had_outage=False), 5, 4, 30)
    assert odds["rolled_back"] == 100


@pytest.mark.parametrize(("age", "failures"), [(29, [1, 2, 3]), (59, [1, 1, 2])])
def test_a_second_check_fails_only_once_every_gateway_pod_has_been_scraped_again(age, failures):
    def build_result(count):
        counters = Counters(140 * count, 20 * count)
        canary = Reading(counters, counters, age=timedelta(seconds=age))
        stable = Reading(Counters(1260 * count), Counters(1260 * count))
        return GateResult("failed", value=0.14, measurement=Measurement(canary, stable))

    checks = count_checks(build_state(), map(build_result, (1, 2, 3)))
    assert [item.progress.failures for item in checks] == failures


def test_a_step_waits_for_enough_requests_and_says_how_many_it_has():
    waiting = "waiting for requests; the gates have seen {} of the 20 requests they need"
    problems = [item.problem for item in run([((0, 8), (0, 72))] * 3)]
    assert problems == [waiting.format(8), waiting.format(16), ""]


def test_a_success_names_its_requests_and_the_limit_that_was_checked():
    rollout = Rollout(HARD_ROWS["p99_15s"].scenario, 1, seed=0, source="pods")
    assert rollout.run().summary == (
        f"all steps completed; the gates checked {len(rollout.pods[0].canary.requests)} requests; "
        "gate p99 latency checks 30s, the next bound of the gateway's buckets"
    )


@pytest.mark.parametrize(("later_errors", "phase"), [(0.005, "Progressing"), (0.3, "RolledBack")])
def test_chance_does_not_add_up_over_days_but_a_late_fault_is_found(later_errors, phase):
    days = timedelta(days=2).total_seconds()
    plan = "steps: [{weight: 50, pause: 100h}]\ngates: [{metric: error-rate, max: 0.01}]"
    fault = Outage(1, days, days, later_errors, is_shared=False)
    rollout = Rollout(Scenario(0.005, outage=fault, plan=plan), 0.5, seed=0)
    assert rollout.run(days + 900).phase == phase
    assert rollout.second > days
