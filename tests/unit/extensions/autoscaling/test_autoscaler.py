"""The autoscaler over simulated time."""

from dataclasses import replace

import pytest

from ingressctl.api.knative import autoscaling
from ingressctl.api.knative.autoscaler_config import AutoscalerConfig
from ingressctl.extensions.autoscaling import spec
from ingressctl.extensions.autoscaling.autoscaler import Autoscaler
from ingressctl.extensions.autoscaling.load import Window


class Simulation:
    """A revision whose replicas are ready at once."""

    def __init__(self, annotations=None, *, ready=0, **config):
        values = {"window": "10s", "target": "10", "target-utilization-percentage": "100"}
        values = {
            autoscaling.PREFIX + key: text for key, text in (values | (annotations or {})).items()
        }
        settings = spec.resolve(
            autoscaling.Annotations(values), AutoscalerConfig(initial_scale=0, **config)
        )
        self.now = 1000
        self.autoscaler = Autoscaler(settings, ready=ready, now=self.now)

    def hold(self, requests):
        while self.autoscaler.meter.active < requests:
            self.autoscaler.start_request(self.now)
        while self.autoscaler.meter.active > requests:
            self.autoscaler.meter.end_request(self.now)
        return self.autoscaler.desired

    def run(self, seconds, *, has_metrics=True):
        for _ in range(seconds // 2):
            self.now += 2
            if has_metrics:
                self.autoscaler.sample(self.now)
            self.autoscaler.decide(ready=self.autoscaler.desired.replicas, now=self.now)
        return self.autoscaler.desired


def test_a_burst_scales_up_in_panic_mode_and_down_to_zero_afterwards():
    revision = Simulation()
    assert revision.run(60).replicas == 0
    assert revision.hold(1)[:2] == (1, "a request arrived")
    assert revision.run(20)[:2] == (1, "concurrency 1 over 10s, target 10 per replica")
    revision.hold(80)
    assert revision.run(2)[:2] == (8, "panic mode: concurrency 80 over 1s, target 10 per replica")
    revision.hold(0)
    assert revision.run(10) == (
        8,
        "no load for 10s; limited by max-scale-down-rate; no scale-down in panic mode",
        "panic",
    )
    assert [revision.run(2).replicas for _ in range(4)] == [4, 2, 1, 0]


def test_missing_metrics_keep_the_size():
    revision = Simulation()
    revision.hold(50)
    assert revision.run(20).replicas == 5
    assert revision.run(600, has_metrics=False)[:2] == (5, "no metrics")
    assert revision.run(2).replicas == 5


def test_a_sample_older_than_the_window_does_not_dilute_the_average():
    window = Window(6)
    window.record(20, 3)
    window.record(14, 50)
    assert window.compute_average(20) == 3


def test_a_restart_keeps_the_replicas_for_a_stable_window():
    revision = Simulation(ready=6)
    assert revision.run(10).replicas == 6
    assert revision.run(10).replicas == 0


def test_a_long_request_keeps_the_last_replica_when_scaling_on_rps():
    revision = Simulation({"metric": "rps"})
    revision.hold(1)
    assert revision.run(60) == (1, "no load for 10s; requests are in progress", "last-replica")
    revision.hold(0)
    assert revision.run(2).replicas == 0


@pytest.mark.parametrize("name", ["scale-down-delay", "scale-to-zero-pod-retention-period"])
def test_the_last_replica_can_be_kept_longer(name):
    revision = Simulation({name: "30s"})
    revision.hold(1)
    revision.run(10)
    revision.hold(0)
    assert revision.run(36).replicas == 1
    assert revision.run(6).replicas == 0


@pytest.mark.parametrize(
    ("annotations", "config", "sizes"),
    [
        ({"min-scale": "2", "max-scale": "3"}, {}, (2, 2, 3, 2)),
        ({"activation-scale": "4"}, {}, (0, 4, 10, 0)),
        ({"initial-scale": "1"}, {}, (1, 1, 10, 0)),
        ({}, {"enable_scale_to_zero": False}, (1, 1, 10, 1)),
    ],
)
def test_bounds_at_startup_on_activation_under_load_and_when_idle(annotations, config, sizes):
    revision = Simulation(annotations, **config)
    seen = [revision.autoscaler.desired, revision.hold(100), revision.run(20)]
    revision.hold(0)
    assert tuple(item.replicas for item in (*seen, revision.run(60))) == sizes


def test_a_revision_without_a_route_ignores_its_minimum():
    revision = Simulation({"min-scale": "2"})
    revision.autoscaler.update(replace(revision.autoscaler.spec, is_reachable=False))
    assert revision.run(20).replicas == 0
