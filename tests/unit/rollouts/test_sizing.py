"""The sizes of a rollout's two versions, and the share that follows from them."""

from datetime import UTC, datetime, timedelta

import msgspec
import pytest

from ingressctl.api.kserve.rollout_plans import Surge
from ingressctl.api.kserve.rollout_sizes import Exchange, Scale, Size
from ingressctl.api.kserve.rollout_waits import LONG_WAIT, Lack, Shortage
from ingressctl.api.records import replace
from ingressctl.rollouts import sizing
from ingressctl.rollouts.pools import Pool, Split

NOW = datetime(2030, 1, 1, tzinfo=UTC)
LONG_AGO, LATE = NOW - LONG_WAIT, LONG_WAIT.total_seconds()
SIX = Size(6, measured=6, wanted=1)
FOUR = Size(4, measured=4, wanted=4)
FULL = replace(FOUR, exchange_at=NOW)
QUOTA, NO_NODE = Shortage(Lack.QUOTA, "exceeded quota: gpus"), Shortage(Lack.NODE, "0/3 nodes")


def running(pods, **fields):
    return Pool(**{"ready": pods, "placed": pods, "desired": pods, "minimum": 1} | fields)


def short(shortage, pods=1, **fields):
    return running(pods, desired=4, floor=4, shortage=shortage, **fields)


def decide(stable, canary, weight, served, stored=None, seconds=0, **fields):
    split = Split(stable, canary, weight, served, **{"is_open": True} | fields)
    return sizing.decide(split, stored, NOW + timedelta(seconds=seconds))


def summarize(result):
    return result.share, result.stable and result.stable.pods, result.canary and result.canary.pods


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


def test_a_canary_starts_at_its_steps_size_and_not_at_the_services_minimum():
    assert summarize(decide(running(6, minimum=6), Pool(minimum=6), 10, 0)) == (0, 6, 1)


@pytest.mark.parametrize(("stable", "share"), [(0, 50), (1, 50), (3, 25)])
def test_no_traffic_returns_to_a_stable_version_that_is_shorter_of_pods(stable, share):
    result = decide(running(6, ready=stable), running(1), 50, 10, SIX)
    assert (result.share, result.wait.reason) == (share, "Pods")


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


def test_it_keeps_its_pod_until_every_gateway_has_the_new_share():
    assert summarize(decide(running(4), running(1), 100, 25, FULL, settled=10)) == (25, 4, 1)


@pytest.mark.parametrize(
    ("shortage", "seconds", "surge", "stable"),
    [
        (QUOTA, 0, None, 3),
        (NO_NODE, LATE - 1, None, 4),
        (NO_NODE, LATE, None, 3),
        (Shortage(Lack.GATE, "gated"), LATE, None, 4),
        (Shortage(Lack.ADMISSION, "denied"), LATE, None, 4),
        (None, 0, "1", 3),
        (None, 0, "25%", 3),
        (QUOTA, LATE, "100%", 4),
        (NO_NODE, LATE, "4", 4),
    ],
)
def test_what_starts_an_exchange(shortage, seconds, surge, stable):
    pools, surge = (running(4), short(shortage)), surge and Surge(surge)
    first = decide(*pools, 100, 25, FOUR, max_surge=surge)
    result = decide(*pools, 100, 25, first.size, seconds, max_surge=surge)
    assert (result.stable.pods, result.size.needed) == (stable, 4)
    assert bool(result.size.exchange_at) == (stable < 4)


def test_pending_pods_stay_and_the_wait_says_when_the_exchange_starts():
    waiting = decide(running(4), short(NO_NODE), 100, 25, FOUR)
    assert (waiting.canary, waiting.due) == (Scale(4), NOW + LONG_WAIT)
    assert "0/3 nodes; add a node" in waiting.wait.subject
    assert "from 2030-01-01T00:15:00Z" in waiting.wait.subject
    assert decide(running(4), short(NO_NODE), 100, 25, waiting.size, LATE).canary == Scale(4)


def test_two_spare_pods_still_move_one_at_a_time():
    first = decide(running(4), short(QUOTA, 2), 100, 50, FOUR)
    assert summarize(first) == (50, 3, 2)
    assert summarize(decide(running(3), running(2), 100, 50, first.size)) == (50, 3, 3)


def test_max_surge_moves_that_many_pods():
    result = decide(running(6), running(2), 100, 34, SIX, max_surge=Surge("2"))
    assert summarize(result) == (34, 4, 2)


def test_the_stable_version_gives_up_nothing_for_a_canary_without_a_pod():
    assert decide(running(4), short(QUOTA, 0), 50, 0).stable == Scale(4)


def test_a_cap_ends_one_window_after_the_pod_has_gone():
    capped = decide(running(4), running(1), 100, 25, FULL, 0)
    assert decide(running(4), running(1), 100, 25, capped.size, 600).stable == Scale(3, True)
    freed = decide(running(3), running(1), 100, 25, capped.size, 600)
    assert (freed.stable, freed.due) == (Scale(3, True), NOW + timedelta(seconds=660))
    assert decide(running(3), running(1), 100, 25, freed.size, 660).stable == Scale(3)


def test_under_a_quota_the_canary_asks_for_a_pod_only_once_the_old_one_has_gone():
    stable, canary = running(3, placed=4), running(1, desired=3, floor=4, shortage=QUOTA)
    leaving = decide(stable, canary, 100, 25, FULL)
    assert leaving.canary == Scale(1, True)
    freed = decide(running(3), running(1), 100, 25, leaving.size)
    assert freed.canary == Scale(2, True)
    assert decide(running(3), running(1), 100, 25, freed.size, 60).canary == Scale(2)


def test_a_request_that_freezes_the_route_is_withdrawn_until_the_share_has_risen():
    stable = running(3, desired=4, floor=4, shortage=QUOTA, is_blocking=True)
    result = decide(stable, running(2), 100, 25, FULL)
    assert (result.share, result.stable) == (25, Scale(3, True))


@pytest.mark.parametrize(
    ("stable", "canary", "served", "expected"),
    [
        (1, 4, 100, (75, 1, 4)),
        (1, 4, 75, (75, 1, 3)),
        (1, 3, 75, (75, 2, 3)),
        (2, 3, 75, (50, 2, 3)),
        (4, 1, 25, (0, 4, 1)),
    ],
)
def test_a_rollback_is_an_exchange_in_reverse(stable, canary, served, expected):
    result = decide(running(stable), running(canary), 0, served, FULL, is_open=False)
    assert summarize(result) == expected


@pytest.mark.parametrize(("ready", "is_gradual"), [(0, True), (4, False)])
def test_an_abort_or_a_canary_without_a_pod_moves_everything(ready, is_gradual):
    canary = running(4, ready=ready)
    assert decide(running(1), canary, 0, 100, FULL, is_gradual=is_gradual).share == 0


@pytest.mark.parametrize(
    ("terminating", "expected"), [(3, Scale(2, True)), (2, Scale(3, True)), (1, Scale(4))]
)
def test_after_an_abort_the_stable_version_asks_for_each_pod_as_the_quota_frees_it(
    terminating, expected
):
    stable, canary = running(1), Pool(placed=terminating)
    first = decide(stable, canary, 0, 0, FULL, is_open=False)
    assert decide(stable, canary, 0, 0, first.size, 300, is_open=False).stable == expected


def test_a_long_pause_frees_both_autoscalers_and_the_need_follows_them():
    freed = decide(running(6), running(3), 50, 50, SIX, paused_since=LONG_AGO)
    assert (summarize(freed), freed.size.needed) == ((50, None, 1), 6)
    night = decide(running(2), running(2), 50, 50, freed.size, paused_since=LONG_AGO)
    assert night.size.needed == 4
    stable, canary = running(2, desired=4), running(2, desired=4)
    assert decide(stable, canary, 50, 50, night.size, paused_since=LONG_AGO).size.needed == 8


@pytest.mark.parametrize(("stable", "served", "needed"), [(4, 20, 4), (5, 17, 6)])
def test_a_peak_that_has_stopped_an_exchange_expires(stable, served, needed):
    stored = replace(FULL, needed=stable + 1, measured=stable + 1, initial=4)
    result = decide(running(stable), running(1), 100, served, stored, LATE, short_since=NOW)
    assert result.size.needed == needed


def test_the_wait_for_a_node_does_not_expire_the_exchange_that_follows_it():
    stable = running(3, desired=4, floor=3)  # the autoscaler's status lags behind the cap
    canary = short(NO_NODE, 2, placed=3)
    assert decide(stable, canary, 100, 50, FULL, short_since=LONG_AGO).size.needed == 4


@pytest.mark.parametrize(("placed", "desired", "needed"), [(2, 3, 3), (3, 3, 5), (2, 4, 7)])
def test_one_more_pod_raises_the_need_only_if_it_has_room(placed, desired, needed):
    canary, stored = running(2, placed=placed, desired=desired, floor=2), Size(3, 3, wanted=2)
    assert decide(running(3), canary, 50, 50, stored).size.needed == needed


def test_expiry_undoes_no_exchange():
    stable, canary = running(2, minimum=4), running(3, minimum=4)
    assert summarize(decide(stable, canary, 75, 75, FULL, paused_since=LONG_AGO)) == (75, 2, 3)


def test_a_stable_version_that_the_room_of_0_10_0_has_shrunk_grows_back():
    text = '{"needed":6,"ready":1,"wanted":1,"room":2,"fullAt":"2030-01-01T00:00:00Z"}'
    stored = msgspec.json.decode(text, type=Size)
    assert stored.exchange == Exchange()
    result = decide(running(1, minimum=6), running(1), 100, 50, stored)
    assert summarize(result) == (50, 5, 2)


def test_the_serving_version_keeps_its_size_for_one_window():
    def end(stored, seconds):
        return decide(running(3), Pool(), 0, 0, stored, seconds, is_open=False)

    first = end(SIX, 0)
    assert (first.stable, first.due) == (Scale(6), NOW + timedelta(minutes=1))
    assert end(first.size, 59) == first
    assert end(first.size, 60) == sizing.Sizing(0)
