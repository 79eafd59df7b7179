"""Whole rollouts of models whose requests stay open, on both sources."""

import math

import pytest

from benchmarks.gate_odds import HANGING_ROWS, SOURCES, Rollout

HANGING = [name for name in HANGING_ROWS if not name.startswith("long")]
HEALTHY = [name for name in HANGING_ROWS if name.startswith("long")]


class LateRollout(Rollout):
    """The service has a request about every 50 s, until its clients arrive after 20 minutes."""

    def serve(self, progress, until):
        self.rate = 20 if self.second >= 1200 else 0.02
        super().serve(progress, until)


@pytest.mark.parametrize("source", SOURCES)
@pytest.mark.parametrize("name", HANGING)
def test_a_hanging_canary_is_rolled_back_at_its_first_step(name, source):
    row = HANGING_ROWS[name]
    progress = Rollout(row.scenario, row.rates[-1], 1, row.scrape, source).run()
    assert (progress.phase, progress.step) == ("RolledBack", 1)


@pytest.mark.parametrize("source", SOURCES)
def test_the_wait_for_timeouts_begins_with_the_traffic(source):
    scenario = HANGING_ROWS["hang_10_knative"].scenario
    progress = LateRollout(scenario, 0, 1, 30, source).run()
    assert (progress.phase, progress.step) == ("RolledBack", 1)


@pytest.mark.parametrize("source", SOURCES)
def test_requests_that_never_end_keep_the_first_step_on_envoy(source):
    """That happens on a route without a timeout, if clients wait."""
    scenario = HANGING_ROWS["hang_50_envoy"].scenario._replace(canary=0.1, hang=math.inf)
    progress = Rollout(scenario, 50, 1, 30, source).run(900)
    assert (progress.phase, progress.step) == ("Progressing", 1)
    assert "requests got no response" in progress.message


@pytest.mark.parametrize("source", SOURCES)
@pytest.mark.parametrize("name", HEALTHY)
def test_a_model_with_long_requests_waits_for_two_timeouts_and_two_minutes(name, source):
    row = HANGING_ROWS[name]
    rollout = Rollout(row.scenario, row.rates[-1], 1, row.scrape, source)
    assert rollout.run().phase == "Succeeded"
    second_step, scrape_delay = 30, 60 if source == "prometheus" else 0
    assert rollout.second <= 2 * (row.scenario.timeout + scrape_delay) + second_step + 120
