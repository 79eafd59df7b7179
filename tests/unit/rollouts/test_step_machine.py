"""The step decision, driven by a simulated clock."""

import math
from datetime import UTC, datetime, timedelta

import pytest

from ingressctl.api.formats import request_metrics
from ingressctl.api.kserve import rollout_plans, rollouts
from ingressctl.api.kserve.rollout_waits import Reason, Wait
from ingressctl.api.records import replace
from ingressctl.rollouts.gate_checks import (
    GateCheck,
    GateResult,
    build_query,
    evaluate_gate,
)
from ingressctl.rollouts.step_machine import apply_comparison, decide

START = datetime(2030, 1, 1, tzinfo=UTC)
STEPS = "steps: [{weight: 10, pause: 100s}, {weight: 100}]\n"
GATED = STEPS + "gates: [{name: errors, query: up, max: 1e-3}]\n"
STARTING = Wait(Reason.STARTING, "pods")


def simulate(text, verdict=lambda _: "passed", unready=(), timeout=0, idle=(), wait=STARTING):
    """Return the final phase and the second at which each weight was set."""
    plan = rollout_plans.parse(text)
    progress, weights = rollouts.start_step(plan, 1, "blue", "a"), {}
    for second in range(600):
        now = START + timedelta(seconds=second)
        state = rollouts.RolloutState(plan, progress, {}, True, wait if second in unready else None)
        state = replace(state, request_timeout=timeout)
        decision = decide(state, None, now)
        if decision.needs_check:
            results = (GateResult(verdict(second), "reason"),)
            decision = decide(state, GateCheck(now, results, second in idle), now)
        assert decision.due is None or decision.due > now
        progress = rollouts.read_progress({"status": rollouts.with_progress({}, decision.progress)})
        weights.setdefault(progress.weight, second)
    return progress.phase, weights


@pytest.mark.parametrize("text", [STEPS, GATED])
def test_pause_counts_only_while_serving(text):
    assert simulate(text) == ("Succeeded", {10: 0, 100: 100})
    assert simulate(text, unready=range(50, 200)) == ("Succeeded", {10: 0, 100: 300})
    assert simulate(text, unready=range(600)) == ("Progressing", {10: 0})


@pytest.mark.parametrize(
    ("verdict", "seconds", "expected"),
    [
        ("failed", range(91), ("RolledBack", {10: 0, 0: 90})),
        ("failed", range(61), ("Succeeded", {10: 0, 100: 100})),
        ("failed", [100], ("Succeeded", {10: 0, 100: 130})),
        ("failed", range(101, 600), ("RolledBack", {10: 0, 100: 100, 0: 191})),
        ("inconclusive", range(95, 150), ("Succeeded", {10: 0, 100: 160})),
        ("inconclusive", range(600), ("RolledBack", {10: 0, 0: 370})),
    ],
)
def test_gates(verdict, seconds, expected):
    assert simulate(GATED, lambda second: verdict if second in seconds else "passed") == expected


def test_the_first_and_last_share_wait_until_a_hanging_request_is_counted():
    plan = "steps: [{weight: 10}, {weight: 50}, {weight: 100}]\ngates: [{metric: latency, max: 1s}]"

    def fail_from(start):
        return lambda second: "failed" if second >= start else "passed"

    assert simulate(plan, timeout=60) == ("Succeeded", {10: 0, 50: 180, 100: 211})
    assert simulate(plan, fail_from(100), timeout=60) == ("RolledBack", {10: 0, 0: 180})
    assert simulate(plan, fail_from(250), timeout=60)[0] == "RolledBack"
    assert simulate(plan, timeout=60, idle=range(600))[1] == {10: 0, 50: 30, 100: 61}


def test_an_outage_does_not_use_up_the_wait_for_hanging_requests():
    plan = "steps: [{weight: 10}, {weight: 100}]\ngates: [{metric: latency, max: 1s}]"
    evicted = Wait(Reason.UNAVAILABLE, "pods")
    _, weights = simulate(plan, timeout=60, unready=range(5, 205), wait=evicted)
    assert weights[100] == 200 + 60 + 60 + 60


def test_ready_timeout():
    text = STEPS + "readyTimeout: 1m"
    assert simulate(text, unready=range(20, 600)) == ("RolledBack", {10: 0, 0: 80})
    assert simulate(text, unready={*range(50), *range(60, 110)})[0] == "Succeeded"


def test_a_wait_without_a_timeout_does_not_count_toward_a_later_one():
    timed, untimed = rollout_plans.parse(STEPS + "readyTimeout: 1m"), rollout_plans.parse(STEPS)
    progress, phases = rollouts.start_step(timed, 1, "blue", "a"), []
    for second, plan in ((0, timed), (30, untimed), (300, timed), (359, timed), (360, timed)):
        state = rollouts.RolloutState(plan, progress, {}, True, STARTING)
        progress = decide(state, None, START + timedelta(seconds=second)).progress
        phases.append(progress.phase)
    assert phases == [*["Progressing"] * 4, "RolledBack"]


@pytest.mark.parametrize(("served", "window"), [(45, "[45s]"), (600, "[120s]")])
def test_built_in_gate_reads_no_further_back_than_its_step(served, window):
    plan = rollout_plans.parse(STEPS + "gates: [{metric: latency, max: 1s, percentile: 95}]")
    progress = replace(rollouts.start_step(plan, 1, "blue", "a"), serving_since=START)
    series = (request_metrics.select_envoy_cluster("a"),)
    state = rollouts.RolloutState(plan, progress, {}, True, None, series)
    query = build_query(plan.gates[0], state, START + timedelta(seconds=served))
    assert query.startswith("histogram_quantile(0.95,")
    assert window in query


TOLERANT = STEPS + "failureLimit: 3\n"


def run_outages(text, starts, seconds, reason=Reason.CRASHED, old_crashes=0, **facts):
    """Return the last progress and its second. The canary is down for `seconds` from each start."""
    plan = rollout_plans.parse(text)
    progress = rollouts.start_step(plan, 1, "blue", "a")
    for second in range(600):
        is_down = any(0 <= second - start < seconds for start in starts)
        crashes = sum(start <= second for start in starts) * (reason == Reason.CRASHED)
        wait = Wait(reason, "it") if is_down else None
        state = rollouts.RolloutState(
            plan, progress, {"canary": "blue"}, True, wait, spec_hash="spec"
        )
        state = replace(
            state, **{"has_started": True, **facts}, pod_crashes={"a": old_crashes + crashes}
        )
        progress = decide(state, None, START + timedelta(seconds=second)).progress
        if progress.phase != "Progressing":
            break
    return progress, second


@pytest.mark.parametrize(
    ("text", "crashes", "seconds", "expected"),
    [
        pytest.param(STEPS, (), 0, ("Succeeded", 101), id="earlier crashes do not count"),
        pytest.param(STEPS, (10,), 20, ("RolledBack", 10), id="the first crash"),
        pytest.param(STEPS, (10,), 0, ("RolledBack", 10), id="the first, in one of several pods"),
        pytest.param(TOLERANT, (10, 50), 20, ("Succeeded", 141), id="the pause is suspended"),
        pytest.param(TOLERANT, (95,), 20, ("Succeeded", 146), id="an interval must follow"),
        pytest.param(TOLERANT, (95,), 0, ("Succeeded", 126), id="other pods keep serving"),
        pytest.param(TOLERANT, (10, 50, 90), 20, ("RolledBack", 90), id="the limit"),
        pytest.param(TOLERANT, (10, 20, 101), 0, ("RolledBack", 101), id="all steps together"),
        pytest.param(
            TOLERANT + "readyTimeout: 1m", (10, 60), 40, ("RolledBack", 80), id="one timeout"
        ),
    ],
)
def test_a_crash_rolls_back_unless_the_plan_allows_it(text, crashes, seconds, expected):
    progress, second = run_outages(text, crashes, seconds, old_crashes=5)
    assert (progress.phase, second, progress.unstarted_spec) == (*expected, "")


@pytest.mark.parametrize("reason", Reason)
def test_only_the_canarys_own_delay_times_out(reason):
    timed = {"Starting": "spec", "Idle": "spec", "Capacity": "spec", "Crashed": "", "Gateway": ""}
    progress, second = run_outages(TOLERANT + "readyTimeout: 1m", (10,), 200, reason)
    expected = ("RolledBack", 70, timed[reason]) if reason in timed else ("Succeeded", 301, "")
    assert (progress.phase, second, progress.unstarted_spec) == expected


def test_restarts_of_the_node_are_recorded_but_fail_no_check():
    progress, _ = run_outages(STEPS, (1, 2, 3), 0, interrupted_pods=frozenset("a"))
    assert (progress.phase, progress.crashes, progress.pod_crashes) == ("Succeeded", 0, {"a": 3})


def test_crashes_before_the_first_ready_pod_do_not_judge_the_model():
    progress, _ = run_outages(STEPS, (1, 2, 3), 600, has_started=False)
    assert (progress.phase, progress.unstarted_spec, progress.started) == ("RolledBack", "spec", "")


def test_a_fix_does_not_time_out_while_the_stable_model_is_down():
    progress, _ = run_outages(
        STEPS + "readyTimeout: 1m", (0,), 600, Reason.GATEWAY, is_stable_down=True
    )
    assert (progress.phase, progress.waiting_since) == ("Progressing", None)


def test_nothing_rolls_an_accepted_model_back():
    plan = rollout_plans.parse(STEPS + "readyTimeout: 1m")
    progress = rollouts.start_step(plan, 2, "blue", "a")
    progress = replace(progress, shortcut="Accepted", pod_crashes={}, waiting_since=START)
    state = rollouts.RolloutState(plan, progress, {}, False, STARTING, pod_crashes={"a": 9})
    assert decide(state, None, START + timedelta(hours=1)).progress.stage == "Promoting"


@pytest.mark.parametrize(
    ("values", "verdict", "reported"),
    [
        ([1, 5], "passed", 5),
        ([3, 5.1], "failed", 5.1),
        ([3, 0.9], "failed", 0.9),
        ([math.nan, 6], "failed", 6),
        ([3, math.nan], "inconclusive", None),
        ([], "inconclusive", None),
    ],
)
def test_every_value_must_be_within_the_inclusive_bounds(values, verdict, reported):
    result = evaluate_gate(rollout_plans.Gate("queue", "up", min=1, max=5), values)
    assert (result.verdict, result.value) == (verdict, reported)


@pytest.mark.parametrize(
    ("results", "seconds", "stage"),
    [
        (["Passed"], [0], "Serving"),
        (["Failed"], [0], "RolledBack"),
        (["Inconclusive", "Passed"], [0, 30], "Serving"),
        (["Inconclusive", "Inconclusive"], [0, 30], "RolledBack"),
    ],
)
def test_only_an_inconclusive_comparison_is_repeated(results, seconds, stage):
    plan = rollout_plans.parse(STEPS + "compare: {configMap: requests}\ninconclusiveLimit: 2")
    progress, attempts = rollouts.start_step(plan, 1, "blue", "a"), []
    progress = replace(progress, weight=0, held=True, comparison=rollouts.Comparison("Pending"))
    for second in range(90):
        now = START + timedelta(seconds=second)
        state = rollouts.RolloutState(plan, progress, {}, True, None)
        progress, _, is_due = decide(state, None, now)
        if is_due:
            progress = apply_comparison(state, rollouts.Comparison(results[len(attempts)]), now)
            attempts.append(second)
    assert (attempts, progress.stage) == (seconds, stage)


def at(second):
    return START + timedelta(seconds=second)


def build_state(text, stored, **facts):
    plan = rollout_plans.parse(text)
    progress = replace(rollouts.start_step(plan, stored.get("step", 1), "blue", "a"), **stored)
    return replace(rollouts.RolloutState(plan, progress, {"canary": "v2"}, True, None), **facts)


SERVING, LAST = {"serving_since": START}, {"step": 2}
HELD = {"held": True, "weight": 0}
COMPARING = {**HELD, "comparison": rollouts.Comparison("Pending")}
BESIDE = {"kserve": rollouts.Observed(revision="v2")}
GATEWAY = Wait(Reason.GATEWAY, "routes")


@pytest.mark.parametrize(
    ("stored", "facts", "expected"),
    [
        (HELD, {"wait": GATEWAY}, {"held": False, "weight": 10}),
        (HELD, {"wait": STARTING, "is_updated": False}, {**HELD, "message": "waiting for pods"}),
        (COMPARING, {"wait": STARTING}, {**HELD, "message": "waiting for pods"}),
        ({**COMPARING, "waiting_since": START}, {}, {**HELD, "waiting_since": None}),
        ({}, {"has_started": True}, {"started": "v2", "serving_since": at(10)}),
        ({"pod_crashes": {"a": 1}}, {}, {"pod_crashes": {"a": 1}, "started": ""}),
        (
            {"pod_crashes": {"a": 2}},
            {"pod_crashes": {"a": 1, "b": 1}},
            {"failures": 0, "crashes": 1},
        ),
        ({"pod_crashes": {}, "failures": 2}, {"pod_crashes": {"a": 1}}, {"phase": "Progressing"}),
        (
            {"pod_crashes": {}, "phase": "Succeeded", "weight": 100},
            {"pod_crashes": {"a": 9}},
            {"crashes": 0},
        ),
        (
            {"pod_crashes": {}, "phase": "Succeeded"},
            {"pod_crashes": {"a": 9}},
            {"phase": "RolledBack"},
        ),
        (SERVING, {"wait": GATEWAY}, {"serving_since": None}),
        (
            {**SERVING, "recovered_at": START},
            {"wait": GATEWAY},
            {**SERVING, "suspended_since": at(10)},
        ),
        (
            {**SERVING, "suspended_since": at(5)},
            {"wait": GATEWAY},
            {**SERVING, "suspended_since": at(5)},
        ),
        ({**SERVING, "recovered_at": START}, {"wait": STARTING}, {"serving_since": None}),
        ({}, {"wait": Wait(Reason.KNATIVE, "it")}, {"suspended_since": None}),
        (
            {"waiting_since": START},
            {"wait": STARTING, "is_stable_down": True},
            {"waiting_since": None},
        ),
        ({"waiting_since": START}, {}, {"waiting_since": None, "waited_seconds": 0}),
        (
            {"waiting_since": START, "recovered_at": START},
            {},
            {"waited_seconds": 10, "recovered_at": at(10)},
        ),
        (
            LAST,
            {},
            {"phase": "Succeeded", "message": "all steps completed; no gate checked live requests"},
        ),
        ({**LAST, **BESIDE}, {}, {"stage": "Promoting", "next_stable": "v2"}),
        ({**LAST, **BESIDE, "weight": 80}, {}, {"stage": "AwaitingApproval", "next_stable": ""}),
        ({**BESIDE, **LAST, "next_stable": "v2"}, {}, {"stage": "Succeeded", "next_stable": ""}),
        ({**BESIDE, "next_stable": "v2"}, {"wait": GATEWAY}, {"stage": "Promoting"}),
    ],
)
def test_the_fields_that_a_decision_sets_ten_seconds_into_a_step(stored, facts, expected):
    progress = decide(build_state(STEPS, stored, **facts), None, at(10)).progress
    assert {name: getattr(progress, name) for name in expected} == expected


@pytest.mark.parametrize(
    ("text", "stored", "wait", "due", "message"),
    [
        (STEPS, SERVING, None, 100, "pausing until 2030-01-01T00:01:40Z"),
        (GATED, {**SERVING, "message": "gate failed"}, None, 30, "gate failed"),
        (
            GATED,
            {**SERVING, "suspended_since": at(5)},
            None,
            30,
            "pausing until 2030-01-01T00:01:45Z",
        ),
        (GATED, {"checked_at": START}, None, 40, "pausing"),
        (STEPS + "readyTimeout: 1m", {}, STARTING, 70, "waiting"),
        (STEPS, {**COMPARING, "checked_at": START, "message": "no answer"}, None, 30, "no answer"),
        (STEPS, COMPARING, None, None, "comparing"),
        (
            STEPS,
            {**LAST, "shortcut": "Accepted"},
            None,
            None,
            "skipped, because the model is already accepted",
        ),
    ],
)
def test_a_decision_states_what_comes_next_and_when(text, stored, wait, due, message):
    decision = decide(build_state(text, stored, wait=wait), None, at(10))
    assert decision.due == (due and at(due))
    assert message in decision.progress.message


@pytest.mark.parametrize(("weights", "default"), [((10, 100), 1), ((0, 100), 0), ((10, 50), 0)])
def test_an_idle_stable_version_passes_the_4xx_gate_only_after_an_earlier_share(weights, default):
    steps = [{"weight": weight} for weight in weights]
    canary, stable = ((request_metrics.select_envoy_cluster(name),) for name in "ab")
    gates = "[{metric: client-error-rate, max: 0.1}]"
    state = build_state(
        f"steps: {steps}\ngates: {gates}", LAST | SERVING, series=canary, stable_series=stable
    )
    expected = request_metrics.build_client_error_excess(canary, stable, 60, default=default)
    assert build_query(state.plan.gates[0], state, at(60)) == expected


SERIES = (request_metrics.select_envoy_cluster("a"),)


@pytest.mark.parametrize(
    ("gate", "query"),
    [
        ("metric: error-rate, max: 0.1, window: 5m", request_metrics.build_error_rate(SERIES, 300)),
        ("metric: latency, max: 1s", request_metrics.build_latency(SERIES, 120, 99)),
        ("""name: a, max: 1, query: 'up{service="${canary}"}'""", 'up{service="v2"}'),
    ],
)
def test_each_kind_of_gate_has_its_query(gate, query):
    state = build_state(f"{STEPS}gates: [{{{gate}}}]", SERVING, series=SERIES)
    assert build_query(state.plan.gates[0], state, at(600)) == query


@pytest.mark.parametrize(
    ("metric", "values", "ending"),
    [
        ("latency", [2], "2s is above 1s"),
        ("error-rate", [2], "2 is above 1"),
        ("latency", [], "no recent requests to the canary were found"),
        ("latency", [math.nan], "no recent requests to the canary were found"),
        (None, [], "no data"),
        (None, [math.nan], "NaN or infinity"),
    ],
)
def test_a_gate_that_does_not_pass_gives_the_reason(metric, values, ending):
    assert evaluate_gate(rollout_plans.Gate("a", metric=metric, max=1), values).message.endswith(
        ending
    )


@pytest.mark.parametrize(
    ("verdict", "second", "stored", "message"),
    [
        ("passed", 30, {}, "pausing until"),
        ("passed", 100, {}, "hanging requests reach the component's timeout of 60 s"),
        ("failed", 30, {}, "reason (failed check 1 of 3)"),
        ("failed", 30, {"failures": 2}, "reason (failed check 3 of 3)"),
        ("inconclusive", 100, {}, "reason (inconclusive check 1 of 10)"),
    ],
)
def test_each_check_replaces_the_message(verdict, second, stored, message):
    state = build_state(GATED, {**SERVING, **stored, "message": "earlier"}, request_timeout=60)
    check = GateCheck(at(second), (GateResult(verdict, "reason"),))
    assert message in decide(state, check, at(second)).progress.message


@pytest.mark.parametrize("result", ["Passed", "Failed", "Inconclusive"])
def test_the_message_has_the_summary_of_a_comparison(result):
    progress = apply_comparison(
        build_state(STEPS, COMPARING), rollouts.Comparison(result, "summary"), START
    )
    assert progress.message.startswith(f"comparison {result.lower()}: summary")
    assert progress.inconclusive == (result == "Inconclusive")


@pytest.mark.parametrize(
    ("verdicts", "expected"),
    [(("passed", "passed"), (2, 0, 0)), (("inconclusive", "failed"), (1, 1, 0))],
)
def test_the_worst_gate_decides_a_check(verdicts, expected):
    gates = "gates: [{name: a, query: up, max: 1}, {name: b, query: up, max: 1}]"
    state = build_state(STEPS.replace("100s", "30s") + gates, SERVING)
    progress = decide(state, GateCheck(at(30), tuple(map(GateResult, verdicts))), at(30)).progress
    assert (progress.step, progress.failures, progress.inconclusive) == expected


def test_a_timeout_after_a_crash_does_not_judge_a_model_that_never_started():
    progress, _ = run_outages(STEPS + "readyTimeout: 1m", (1,), 600, has_started=False)
    assert (progress.phase, progress.unstarted_spec) == ("RolledBack", "spec")


@pytest.mark.parametrize(
    ("verdict", "seconds", "phase"),
    [
        ("failed", range(200, 600), "RolledBack"),
        ("inconclusive", range(200, 600), "Succeeded"),
        ("failed", (*range(200, 230), *range(300, 330), *range(400, 430)), "Succeeded"),
    ],
)
def test_a_canary_that_awaits_approval_is_rejected_only_by_lasting_failures(
    verdict, seconds, phase
):
    plan = GATED.replace(", {weight: 100}", "")
    assert simulate(plan, lambda second: verdict if second in seconds else "passed")[0] == phase


@pytest.mark.parametrize(
    ("verdict", "phase"), [("failed", "RolledBack"), ("inconclusive", "Progressing")]
)
def test_the_gates_watch_a_canary_that_waits_for_more_pods(verdict, phase):
    wait = Wait(Reason.PODS, "pods")
    assert simulate(GATED, lambda _: verdict, range(600), wait=wait)[0] == phase


@pytest.mark.parametrize(
    ("verdict", "limit", "expected"),
    [
        ("quiet", "", ("Progressing", {10: 0})),
        ("quiet", "inconclusiveLimit: 10", ("RolledBack", {10: 0, 0: 370})),
        ("inconclusive", "", ("RolledBack", {10: 0, 0: 370})),
    ],
)
def test_a_lack_of_requests_rolls_back_only_if_the_plan_sets_a_limit(verdict, limit, expected):
    assert simulate(GATED + limit, lambda _: verdict) == expected


def test_rare_failures_of_the_source_do_not_add_up_while_a_quiet_service_waits():
    plan = GATED + "interval: 1s"
    assert simulate(plan, lambda second: "quiet" if second % 5 else "inconclusive")[1] == {10: 0}


def read_while_held(text, verdicts):
    """Return the last progress, and the seconds at which the gates were read."""
    state, seconds = build_state(text, HELD), []
    for second in range(600):
        decision = decide(state, None, at(second))
        if decision.needs_check:
            verdict = verdicts[min(len(seconds), len(verdicts) - 1)]
            result = GateResult(verdict, "" if verdict == "passed" else "reason")
            decision = decide(state, GateCheck(at(second), (result,)), at(second))
            seconds.append(second)
        state = replace(state, progress=decision.progress)
        if not (state.progress.held and state.progress.is_open):
            break
    return state.progress, seconds


@pytest.mark.parametrize(
    ("text", "verdicts", "expected", "last"),
    [
        (GATED, ["passed"], ("Serving", 10, ""), 0),
        (GATED, ["inconclusive", "quiet", "passed"], ("Serving", 10, ""), 60),
        (GATED, ["inconclusive"], ("Held", 0, "reason"), 570),
        (GATED, ["quiet"], ("Held", 0, "reason"), 570),
        (GATED + "inconclusiveLimit: 2", ["quiet"], ("RolledBack", 0, ""), 150),
    ],
)
def test_the_first_step_waits_until_the_gates_can_see(text, verdicts, expected, last):
    progress, seconds = read_while_held(text, verdicts)
    assert (progress.stage, progress.weight, progress.unreadable) == expected
    assert seconds == list(range(0, last + 1, 30))


def test_a_held_canary_that_never_starts_times_out_before_the_first_read():
    state = build_state(GATED + "readyTimeout: 1m", {**HELD, "waiting_since": START}, wait=STARTING)
    assert decide(state, None, at(60)).progress.phase == "RolledBack"
