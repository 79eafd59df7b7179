"""Load from the counters in which Envoy sums the start and end times of warm requests."""

import random

import pytest

from ingressctl.extensions.serving.activator.load import LoadTracker
from ingressctl.extensions.serving.activator.state import RevisionKey
from ingressctl.extensions.serving.activator.stats_stream import Stat
from ingressctl.extensions.serving.activator.warm_load import WarmLoad, WarmMeter

KEY = RevisionKey("team", "model")
EPOCH = 1_800_000_000_000


def render(starts, ends, offset=0):
    totals = {"started": sum(starts), "ended.outcome.1,pods,via_upstream": sum(ends)}
    return "".join(
        f"warm.{name}.route.team/model/small: {(total + offset) % 2**64}\n"
        for name, total in totals.items()
    )


@pytest.mark.parametrize("offset", [0, 2**64 - 20 * EPOCH], ids=["new", "wraps around"])
def test_each_period_has_the_exact_load(offset):
    generator = random.Random(1)
    starts = [EPOCH + generator.randrange(-3000, 10_000) for _ in range(300)]
    spans = [(start, start + generator.choice([1, 7, 900, 4500])) for start in starts]
    meter = WarmMeter(starts_at_zero=False)
    for now in range(EPOCH, EPOCH + 12_000, 1000):
        events = ([time for time in times if time <= now] for times in zip(*spans, strict=True))
        load = meter.read_sample(render(*events, offset), now)[KEY]
        assert load.active == {"small": sum(start <= now < end for start, end in spans)}
        if now > EPOCH:  # the first sample finds only the open requests
            busy = sum(max(0, min(end, now) - max(start, now - 1000)) for start, end in spans)
            assert load.concurrency == busy / 1000
            assert load.requests == sum(now - 1000 < start <= now for start in starts)
            ended = sum(now - 1000 < end <= now for _, end in spans)
            assert load.results.get("forwarded", 0) == ended


def test_an_instant_request_whose_end_is_read_first_is_load_and_leaves_nothing_open():
    meter = WarmMeter(starts_at_zero=True)
    early = meter.read_sample(render([], [EPOCH]), EPOCH)[KEY]
    late = meter.read_sample(render([EPOCH], [EPOCH]), EPOCH + 1000)[KEY]
    assert (early.active, late.active, late.requests) == ({"small": 0}, {"small": 0}, 1)
    assert 0 < late.concurrency < 0.01
    assert meter.read_sample(render([EPOCH], [EPOCH]), EPOCH + 2000) == {}


@pytest.mark.parametrize("step", [-3_600_000, 3_600_000])
def test_setting_the_clock_causes_no_spike(step):
    meter, now = WarmMeter(starts_at_zero=True), EPOCH + step
    meter.read_sample("", EPOCH)
    load = meter.read_sample(render([now - 20] * 500, [now - 10] * 500), now)[KEY]
    assert (load.requests, load.concurrency <= 5) == (500, True)


def test_open_requests_are_reported_while_envoy_is_slow_to_answer():
    tracker = LoadTracker(0)
    tracker.record_warm_load({KEY: WarmLoad(2.5, 7, {"small": 2})})
    assert tracker.start_request(KEY, 0) is None  # the autoscaler knows that it is busy
    assert tracker.end_period(1).stats == (Stat(*KEY, 3.5, 8, 3),)
    assert tracker.end_period(2).stats == (Stat(*KEY, 3, 0, 3),)
