"""The in-cluster collector and decider over simulated time."""

import random

import pytest

from ingressctl.api.knative import autoscaling
from ingressctl.api.knative.autoscaler_config import AutoscalerConfig
from ingressctl.extensions.autoscaling import spec
from ingressctl.extensions.autoscaling.collector import Collector, Usage
from ingressctl.extensions.autoscaling.decider import SERVE_DELAY_SECONDS, Decider

WINDOW = 20


class Simulation:
    """A revision with a target and capacity of 10, whose replicas are ready at once."""

    def __init__(self, replicas, **annotations):
        values = {"window": f"{WINDOW}s", "target": 10, "target-utilization-percentage": 100}
        values |= {name.replace("_", "-"): value for name, value in annotations.items()}
        prefixed = {autoscaling.PREFIX + name: str(value) for name, value in values.items()}
        scaling = spec.resolve(autoscaling.Annotations(prefixed), AutoscalerConfig())
        self.collector, self.decider = (
            Collector(scaling),
            Decider(scaling, replicas=replicas, now=0),
        )
        self.replicas, self.now = replicas, 0

    def run(self, seconds, load, *, is_complete=True):
        """Return the state after each second."""
        states = []
        for _ in range(seconds):
            self.now += 1
            self.collector.sample(self.now, Usage(load, load), is_complete=is_complete)
            self.decider.decide(
                self.collector.compute_load(self.now),
                ready=self.replicas,
                now=self.now,
                is_complete=is_complete,
                has_open_requests=self.collector.has_open_requests,
            )
            self.replicas = self.decider.decision.replicas
            states.append(self.decider.state)
        return states


@pytest.mark.parametrize("replicas", [1, 6])
@pytest.mark.parametrize("delay", [0, 2 * WINDOW])
def test_a_restart_keeps_the_size_until_the_past_load_would_have_expired(replicas, delay):
    revision = Simulation(replicas, scale_down_delay=f"{delay}s")
    states = revision.run(max(WINDOW, delay) - 1, 0)
    assert {state.decision.replicas for state in states} == {replicas}
    assert revision.run(5 * WINDOW + 3 * delay, 0)[-1].decision.replicas == 0


def test_gaps_in_the_metrics_never_lower_the_size_of_a_steady_revision():
    revision, chance = Simulation(5), random.Random(1)
    revision.run(2 * WINDOW, 45)
    for _ in range(20):
        states = revision.run(
            chance.randrange(2 * WINDOW), chance.choice([0, 9]), is_complete=False
        )
        revision.now += chance.randrange(3 * WINDOW)  # the process is stalled
        states += revision.run(chance.randrange(1, 5), 45)
        assert {state.decision.replicas for state in states} == {5}


def test_incomplete_metrics_still_scale_up():
    assert Simulation(1).run(2, 80, is_complete=False)[-1].decision.replicas == 8


def test_a_decision_of_zero_is_withdrawn_while_metrics_are_missing():
    revision = Simulation(1)
    assert revision.run(WINDOW, 0)[-1].decision.replicas == 0
    assert revision.run(1, 0, is_complete=False)[-1].decision is None
    assert revision.run(1, 0)[-1].decision.replicas == 0


def test_an_open_request_keeps_a_replica_when_scaling_on_rps():
    revision = Simulation(1, metric="rps")
    revision.collector.report("activator", Usage(1, 0), is_busy=True)
    assert revision.run(3 * WINDOW, 0)[-1].decision.replicas == 1


def test_load_around_the_burst_limit_does_not_flip_the_mode():
    revision = Simulation(2, target_burst_capacity=5, panic_window_percentage=25)
    states = [state for load in (17, 11) * 10 for state in revision.run(6, load)]
    assert all(state.needs_activator for state in states)
    assert revision.run(3 * SERVE_DELAY_SECONDS, 14)[-1].needs_activator  # too little to spare
    assert not revision.run(2 * SERVE_DELAY_SECONDS, 12)[-1].needs_activator
    assert not revision.run(1, 24)[-1].needs_activator  # the handover is counted twice
    states = revision.run(5, 12) + revision.run(WINDOW, 14)
    assert not any(state.needs_activator for state in states)
    assert revision.run(1, 20)[-1].needs_activator


def test_the_state_does_not_change_with_every_measurement():
    revision = Simulation(2)
    assert len({state for load in range(11, 20) for state in revision.run(3, load)}) == 1


def test_activators_add_up_however_their_reports_fall_between_samples():
    collector = Simulation(1).collector
    for second, reports in enumerate([1, 2, 0, 1]):
        for activator in "ab" * reports:
            collector.report(activator, Usage(3), is_busy=True)
        collector.sample(second, Usage(1), is_complete=True)
        assert collector.compute_load(second).stable == 7
