"""The controller's own queries on the real Prometheus, which is loaded with simulated scrapes.

The series have the labels of Envoy's and of Istio's. As there, each begins with its first event.
The same series, as a pod's text, must give the same verdicts without Prometheus.
"""

import math
import shutil
import subprocess
from collections import defaultdict
from datetime import timedelta
from itertools import chain, count, product, takewhile

import pytest

from benchmarks.gate_odds import (
    ERRORS,
    HANGING_ROWS,
    HARD_ROWS,
    LATENCY,
    SCENARIOS,
    START,
    STEPS,
    Outage,
    Rollout,
    Scenario,
)
from e2e.bed import ports
from ingressctl.api.formats import proxy_stats, request_metrics
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.cluster.rollouts.gate_reader import GateReader
from ingressctl.rollouts import step_machine
from ingressctl.rollouts.gateway_counts import Scrape, Versions
from tests.prometheus import serve_config
from tests.unit.api.formats.istio_stats import OUTCOMES, istio
from tests.unit.rollouts.gate_states import build_state

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(not shutil.which("promtool"), reason="promtool is missing"),
]

CLIENT_ERRORS = STEPS + "gates: [{metric: client-error-rate, max: 0.05}]"
LONG_WINDOW = STEPS + "gates: [{metric: error-rate, max: 0.001, window: 5m}]"
BETWEEN = STEPS + "gates: [{metric: latency, max: 1500ms}]"
BURST = Outage(1, 100, seconds=2, fraction=1, is_shared=False)
CASES = {
    # The scenario, the requests per second, the scrape interval, and the end.
    "healthy": (SCENARIOS["errors_0.3"], 0.5, 30, "Succeeded"),
    "failing": (SCENARIOS["errors_30"], 2, 15, "RolledBack"),
    "rarely-failing": (SCENARIOS["errors_5"], 2, 60, "RolledBack"),
    "outage": (SCENARIOS["outage"], 2, 15, "Succeeded"),
    "outage-at-100": (SCENARIOS["outage_at_100"], 2, 60, "Succeeded"),
    "burst": (Scenario(0, 0, BURST, LONG_WINDOW), 20, 60, "Succeeded"),
    "slow": (SCENARIOS["slow_30"], 2, 15, "RolledBack"),
    "near-limit": (HARD_ROWS["both_p99_15s"].scenario._replace(plan=BETWEEN), 2, 30, "Succeeded"),
    "quiet": (Scenario(0), 0.2, 30, "Succeeded"),
    "both-slow": (SCENARIOS["slow_outage"], 2, 30, "Succeeded"),
    "refusing": (Scenario(0.9, 0.1, plan=CLIENT_ERRORS), 2, 15, "RolledBack"),
    "both-refusing": (Scenario(0.1, 0.1, plan=CLIENT_ERRORS), 2, 30, "Succeeded"),
    "hanging": (SCENARIOS["errors_30"], 2, 15, "RolledBack"),
    "timing-out": (HANGING_ROWS["hang_50"].scenario, 10, 30, "RolledBack"),
    "excused": (Scenario(0, 0.4, Outage(3, 0, 9999, 0.3, is_shared=False)), 2, 60, "RolledBack"),
    "restart": (SCENARIOS["errors_30"], 2, 15, "RolledBack"),
}
ENVOY_CASES = {
    # Only Envoy's series show the requests that are open.
    "leaving": (HANGING_ROWS["leave_10_long"].scenario, "RolledBack"),
    "leaving-streams": (HANGING_ROWS["leave_10_streams"].scenario, "RolledBack"),
    "long": (HANGING_ROWS["long_mixed"].scenario, "Succeeded"),
}
RESTART_SECOND, UP_SECONDS = 40, 7200
TARGET, LOST_TARGET = 'job="gateway",instance="one"', 'job="gateway",instance="two"'
SELECTORS = {
    "envoy": lambda name: request_metrics.select_kourier_service("ns", name),
    "istio": lambda name: request_metrics.select_istio_service("ns", name),
}


def list_envoy_counts(name, code, bad, total, slow, unanswered=0, active=0):
    labels = f'{TARGET},envoy_cluster_name="ns/{name}_80"'
    yield "envoy_cluster_upstream_rq_total", labels, total + unanswered
    yield "envoy_cluster_upstream_rq_active", labels, active
    answered = total - bad if code == 0 else total
    for digit, value in ((2, total - bad), (code // 100, bad if code else 0)):
        if value:
            kind = f'envoy_response_code_class="{digit}"'
            yield "envoy_cluster_upstream_rq_xx", f"{labels},{kind}", value
    yield from list_buckets("envoy_cluster_upstream_rq_time_bucket", labels, answered, slow)


def list_istio_counts(name, code, bad, total, slow):
    for reporter in ("source", "destination"):
        for status, value in ((200, total - bad), (code, bad)):
            labels = (
                f'{TARGET},reporter="{reporter}",source_workload="gateway",'
                f'destination_service="{name}.ns.svc.cluster.local",'
                f'destination_service_name="{name}",destination_service_namespace="ns",'
                f'request_protocol="http",response_code="{status}",grpc_response_status="",'
                f'response_flags="{"-" if status else "DC"}",connection_security_policy="unknown"'
            )
            if value:
                yield "istio_requests_total", labels, value
                histogram = "istio_request_duration_milliseconds_bucket"
                yield from list_buckets(histogram, labels, value, slow)


def list_buckets(metric, labels, total, slow):
    fast = total - slow[0]
    bounds = {"1000": fast - slow[1], "2500": fast, "5000": total, "+Inf": total}
    for bound, value in bounds.items() if total else ():
        yield metric, f'{labels},le="{bound}"', value


def list_counts(case, rollout, second):
    """Yield the metric, the labels and the value of each series at one time."""
    plan = rollout.scenario.plan
    code = 0 if case == "hanging" else 400 if plan == CLIENT_ERRORS else 503
    (pod,) = rollout.pods
    since = RESTART_SECOND if case == "restart" and second > RESTART_SECOND else -math.inf
    for side, version in (("canary", pod.canary), ("stable", pod.stable)):
        bad, total, near_limit = version.count(since, second)
        counts = (0, total, (bad, near_limit)) if "latency" in plan else (bad, total, (0, 0))
        backlog = (version.count_unanswered(second), version.count_open(second))
        yield from list_envoy_counts(
            f"{case}-{side}", code, *counts, *(backlog if version.sent else ())
        )
        yield from list_istio_counts(f"{case}-{side}", code, *counts)


def list_samples(case, rollout):
    scrapes = count(rollout.pods[0].first_scrape, rollout.scrape)
    for second in takewhile(lambda second: second <= rollout.second, scrapes):
        for metric, labels, value in list_counts(case, rollout, second):
            yield f"{metric}{{{labels}}}", second, value


def list_other_samples():
    """Yield five minutes of Istio's series for each of `OUTCOMES`, and for unusual gateways."""
    for second in range(0, 300, 30):
        rising = {f"outcome-{index}": labels for index, (labels, _) in enumerate(OUTCOMES)}
        lines = [
            *((name, TARGET, second, labels) for name, labels in rising.items()),
            ("probed", TARGET, 2 if second < 60 else 4, {}),
            ("half-read", TARGET, second, {}),
            ("half-read", LOST_TARGET, second, {}),
        ]
        for name, target, value, labels in lines:
            line = istio("requests_total", value, host=f"{name}.ns.svc.cluster.local", **labels)
            yield line.split()[0].replace("{", f"{{{target},"), second, value
        yield f"up{{{LOST_TARGET}}}", second, int(second < 200)


@pytest.fixture(scope="module")
def simulated():
    """Each case's rollout as the benchmark runs it, with its last progress."""
    rollouts = {
        case: Rollout(scenario, rate, 1, scrape)
        for case, (scenario, rate, scrape, _) in CASES.items()
    }
    rollouts |= {case: Rollout(scenario, 50, 1, 30) for case, (scenario, _) in ENVOY_CASES.items()}
    return {case: (rollout, rollout.run(UP_SECONDS)) for case, rollout in rollouts.items()}


@pytest.fixture(scope="module")
def url(simulated, tmp_path_factory):
    series = defaultdict(
        list, {f"up{{{TARGET}}}": [(at, 1) for at in range(-3700, UP_SECONDS, 60)]}
    )
    samples = (list_samples(case, rollout) for case, (rollout, _) in simulated.items())
    for name, second, value in chain(*samples, list_other_samples()):
        series[name].append((second, value))
    lines = (
        f"{name} {value} {START.timestamp() + second:.3f}\n"
        for name, samples in series.items()
        for second, value in samples
    )
    folder = tmp_path_factory.mktemp("prometheus")
    (folder / "scrapes").write_text("".join(lines) + "# EOF\n")
    command = ("promtool", "tsdb", "create-blocks-from", "openmetrics", "scrapes", "tsdb")
    subprocess.run(command, cwd=folder, check=True, stdout=subprocess.DEVNULL)
    with serve_config(folder, {}, f"127.0.0.1:{ports.allocate(1)[0]}") as address:
        yield address


async def check_at(url, state, now):
    return await GateReader(f"{url}?time={now.timestamp()}").check(
        Ref("", "", "ns", "a"), state, now
    )


async def replay(url, gateway, case, rollout):
    """Return the progress after each check, at the times of the simulated ones."""
    canary, stable = ((SELECTORS[gateway](f"{case}-{side}"),) for side in ("canary", "stable"))
    state = replace(rollout.checks[0][0], series=canary, stable_series=stable)
    history = []
    for _, simulated_check in rollout.checks:
        now = simulated_check.time
        check = await check_at(url, state, now)
        # The simulation knows no open requests, and neither does Istio.
        history.append(step_machine.decide(state, check._replace(is_idle=False), now).progress)
        state = replace(state, progress=history[-1])
        state = replace(state, progress=step_machine.decide(state, None, now).progress)
    return history


@pytest.mark.parametrize("gateway", SELECTORS)
@pytest.mark.parametrize("case", [case for case in CASES if case != "restart"])
async def test_the_real_queries_give_the_simulated_verdicts(url, simulated, gateway, case):
    rollout, last = simulated[case]
    history = await replay(url, gateway, case, rollout)
    expected = [*(state.progress for state, _ in rollout.checks[1:]), last]
    assert last.phase == CASES[case][-1]
    assert list(map(summarize, history)) == list(map(summarize, expected))


@pytest.mark.parametrize("case", ENVOY_CASES)
async def test_the_real_queries_see_envoys_open_requests_as_simulated(url, simulated, case):
    rollout, last = simulated[case]
    history = await replay(url, "envoy", case, rollout)
    expected = [*(state.progress for state, _ in rollout.checks[1:]), last]
    assert last.phase == ENVOY_CASES[case][-1]
    assert list(map(summarize, history)) == list(map(summarize, expected))


class ParsedRollout(Rollout):
    """Reads its pod by parsing the series that Prometheus is loaded with."""

    def __init__(self, case, gateway, scraped):
        super().__init__(scraped.scenario, scraped.rate, 1, scraped.scrape, "pods")
        self.case, self.gateway = case, gateway

    def _read_pods(self, gate):
        counts = list_counts(self.case, self, self.second)
        lines = (f"{metric}{{{labels}}} {value}\n" for metric, labels, value in counts)
        found = proxy_stats.parse("".join(line for line in lines if line.startswith(self.gateway)))
        names = (f"ns/{self.case}-{side}" for side in ("canary", "stable"))
        return Scrape({"one": Versions(*(found.get(name, {}) for name in names))})


@pytest.mark.parametrize(
    ("case", "gateway"), [*product(CASES, SELECTORS), *product(ENVOY_CASES, ["envoy"])]
)
def test_the_pods_give_the_same_verdict(simulated, case, gateway):
    scraped, expected = simulated[case]
    progress = ParsedRollout(case, gateway, scraped).run(UP_SECONDS)
    assert progress.phase == expected.phase


async def check_istio(url, backend, plan, *, probed_until=None, held=False):
    series = (SELECTORS["istio"](backend),)
    state = replace(build_state(plan, held=held), series=series, stable_series=series)
    state = replace(state, names={"stable": backend}, probed_until=probed_until)
    (result,) = (await check_at(url, state, START + timedelta(seconds=280))).results
    return result


@pytest.mark.parametrize("index", range(len(OUTCOMES)))
async def test_prometheus_counts_a_response_as_the_parser_does(url, index):
    errors, refusals = [
        await check_istio(url, f"outcome-{index}", plan) for plan in (ERRORS, CLIENT_ERRORS)
    ]
    outcome = OUTCOMES[index][1]
    verdicts = {"errors": "failed", "uncoded": "inconclusive"}
    assert errors.verdict == verdicts.get(outcome, "passed")
    assert bool(refusals.measurement and refusals.measurement.canary.window.bad) == (
        outcome == "client_errors"
    )


@pytest.mark.parametrize("held", [True, False])
@pytest.mark.parametrize(
    ("backend", "plan", "verdict", "message"),
    [
        ("outcome-0", LATENCY, "inconclusive", "have no latency buckets; restore"),
        ("outcome-10", ERRORS, "inconclusive", "have no response codes; restore"),
        ("half-read", ERRORS, "unproven", "Prometheus fails to scrape two"),
    ],
)
async def test_no_gate_passes_on_a_part_of_the_series(url, held, backend, plan, verdict, message):
    result = await check_istio(url, backend, plan, held=held)
    assert result.verdict == verdict
    assert message in result.message


async def test_a_pod_that_was_lost_before_the_canarys_first_request_is_missed_too(url):
    canary, stable = ((SELECTORS["istio"](name),) for name in ("outcome-0", "half-read"))
    state = replace(build_state(), series=canary, stable_series=stable)
    (result,) = (await check_at(url, state, START + timedelta(seconds=280))).results
    assert result.verdict == "unproven"


@pytest.mark.parametrize(
    ("backend", "probed_until", "verdict"),
    [("probed", 45, "quiet"), ("outcome-0", 45, "passed"), ("outcome-0", 260, "unproven")],
)
async def test_probes_release_no_canary(url, backend, probed_until, verdict):
    probed = START + timedelta(seconds=probed_until)
    result = await check_istio(url, backend, ERRORS, probed_until=probed, held=True)
    assert result.verdict == verdict


def summarize(progress):
    return progress.phase, progress.step, progress.failures, progress.inconclusive


@pytest.mark.parametrize("gateway", SELECTORS)
@pytest.mark.parametrize(
    ("case", "bad"), [("failing", "failed"), ("slow", "took longer than 2.5s")]
)
async def test_the_message_has_the_exact_counts(url, simulated, gateway, case, bad):
    rollout, _ = simulated[case]
    (pod,) = rollout.pods
    scraped = rollout.second - (rollout.second - pod.first_scrape) % rollout.scrape
    canary, stable = (item.count(0, scraped)[:2] for item in (pod.canary, pod.stable))
    evidence = "{} of {} requests {}; the stable version had {} of {} ("
    history = await replay(url, gateway, case, rollout)
    assert evidence.format(*canary, bad, *stable) in history[-1].message


@pytest.mark.parametrize("gateway", SELECTORS)
async def test_a_restart_of_the_gateway_costs_at_most_one_check(url, simulated, gateway):
    history = await replay(url, gateway, "restart", simulated["restart"][0])
    assert history[-1].failures >= 2


@pytest.mark.parametrize("gateway", SELECTORS)
@pytest.mark.parametrize(
    ("stable", "second", "held", "verdict"),
    [
        pytest.param("failing-stable", 60, True, "passed", id="the stable version is scraped"),
        pytest.param("other", 60, True, "quiet", id="it has never been"),
        pytest.param("failing-stable", 60, False, "quiet", id="the canary has no requests"),
        pytest.param("failing-stable", 3000, False, "quiet", id="the series ended with their pod"),
        pytest.param("failing-stable", UP_SECONDS + 600, False, "inconclusive", id="no scrapes"),
    ],
)
async def test_a_quiet_service_differs_from_a_gateway_that_is_not_scraped(
    url, simulated, gateway, stable, second, held, verdict
):
    state = simulated["failing"][0].checks[0][0]
    state = replace(
        state,
        progress=replace(state.progress, held=held),
        names={"stable": stable},
        series=(SELECTORS[gateway]("unused"),),
        stable_series=(SELECTORS[gateway](stable),),
    )
    (result,) = (await check_at(url, state, START + timedelta(seconds=second))).results
    assert result.verdict == verdict


@pytest.mark.parametrize("gateway", SELECTORS)
async def test_a_reading_has_the_age_of_its_scrape(url, simulated, gateway):
    state, simulated_check = simulated["rarely-failing"][0].checks[-1]
    state = replace(state, series=(SELECTORS[gateway]("rarely-failing-canary"),))
    checks = (simulated_check, await check_at(url, state, simulated_check.time))
    expected, age = (item.results[0].measurement.canary.age.total_seconds() for item in checks)
    assert age == pytest.approx(expected, abs=0.01)
