"""The sizes of a rollout's two versions, and the share that follows from them."""

from datetime import UTC, datetime, timedelta

import pytest

from ingressctl.api.kserve.rollouts import Size
from ingressctl.rollouts import sizing
from ingressctl.rollouts.sizing import Pool, Split

NOW = datetime(2030, 1, 1, tzinfo=UTC)
SIX = Size(6, measured=6, wanted=1)
FULL = Size(4, measured=4, wanted=4, room=5, full_at=NOW)


def running(pods, **fields):
    return Pool(**{"ready": pods, "placed": pods, "desired": pods, "minimum": 1} | fields)


def decide(stable, canary, weight, served, stored=None, seconds=0, **fields):
    split = Split(stable, canary, weight, served, **{"is_open": True} | fields)
    return sizing.decide(split, stored, NOW + timedelta(seconds=seconds))


def summarize(result):
    return result.share, result.stable, result.canary


@pytest.mark.parametrize("pods", [0, 1])
def test_a_service_of_one_pod_is_left_alone(pods):
    assert decide(running(pods), running(0), 50, 0) == sizing.Sizing(50)


@pytest.mark.parametrize(
    ("ready", "weight", "expected"),
    [(0, 10, (0, 6, 1)), (1, 10, (10, 6, 1)), (1, 50, (16, 6, 3)), (6, 100, (100, 6, 6))],
)
def test_the_share_follows_the_ready_pods(ready, weight, expected):
    result = decide(running(6), running(ready, floor=6), weight, 10, SIX)
    assert summarize(result) == expected
    assert bool(result.wait) == (result.share < weight)


@pytest.mark.parametrize(("stable", "share"), [(0, 50), (1, 50), (3, 25)])
def test_no_traffic_returns_to_a_stable_version_that_is_shorter_of_pods(stable, share):
    assert decide(running(6, ready=stable), running(1), 50, 10, SIX).share == share


@pytest.mark.parametrize(
    ("stable", "canary", "served", "needed"),
    [
        (running(6, floor=6), running(3, floor=3), 50, 6),
        (running(9, floor=6), running(1, floor=1), 10, 9),
        (running(6, floor=6), running(5, floor=3), 50, 9),
        (running(6, floor=6), running(3, floor=1), 10, 6),
        (running(6, floor=6), running(5, floor=3, maximum=7), 50, 7),
    ],
    ids=["our own minima", "the stable's load", "the canary's load", "a burst", "maxReplicas"],
)
def test_only_a_size_above_every_minimum_raises_the_need(stable, canary, served, needed):
    assert decide(stable, canary, served, served, SIX).size.needed == needed


def test_the_need_falls_only_where_we_keep_no_pod():
    pools = running(2), running(1, floor=1)
    assert decide(*pools, 50, 10, SIX).size.needed == 6
    assert decide(*pools, 50, 10, SIX, can_scale=False).size.needed == 3


@pytest.mark.parametrize(
    ("stable", "canary", "served", "expected"),
    [
        (4, 1, 0, (25, 4, 1)),
        (4, 1, 25, (25, 3, 1)),
        (3, 1, 25, (25, 3, 2)),
        (1, 4, 75, (100, 1, 4)),
    ],
)
def test_the_stable_version_shrinks_only_after_its_traffic_has(stable, canary, served, expected):
    result = decide(running(stable, minimum=4), running(canary, floor=4), 100, served, FULL)
    assert summarize(result) == expected


def test_a_refusal_records_the_room_and_is_tried_again_later():
    refused = decide(running(4), running(1, floor=4, shortage="quota"), 100, 25, Size(4, 4, 1, 4))
    assert (refused.size.room, refused.canary, refused.due) == (5, 1, NOW + sizing.RETRY_ROOM)
    assert decide(running(4), running(1), 100, 25, refused.size, 120).canary == 4


def test_the_stable_version_gives_up_nothing_for_a_canary_without_a_pod():
    assert decide(running(4), running(0, shortage="quota"), 50, 0).stable == 4


def test_the_serving_version_keeps_its_size_for_one_window():
    def end(stored, seconds):
        return decide(running(3), Pool(), 0, 0, stored, seconds, is_open=False)

    first = end(SIX, 0)
    assert (first.stable, first.due) == (6, NOW + timedelta(minutes=1))
    assert end(first.size, 59) == first
    assert end(first.size, 60) == sizing.Sizing(0)
