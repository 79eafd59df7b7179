"""The sizes of a rollout's two versions, and the share that follows from them."""

from datetime import UTC, datetime, timedelta
from typing import NamedTuple

import msgspec
import pytest

from ingressctl.api.kserve.rollout_plans import Surge
from ingressctl.api.kserve.rollout_sizes import STOPPED, Basis, Exchange, Handover, Scale, Size
from ingressctl.api.kserve.rollout_waits import LONG_WAIT, Lack, Shortage
from ingressctl.api.records import replace
from ingressctl.rollouts import exchange, last_pod, sizing
from ingressctl.rollouts.pools import Pool, RolloutCapacity, Sizing

NOW = datetime(2030, 1, 1, tzinfo=UTC)
LATE = LONG_WAIT.total_seconds()
SIX = Size(6, measured=6, wanted=1)
FOUR = Size(4, measured=4, wanted=4)
EXCHANGING = replace(FOUR, exchange_at=NOW)
QUOTA, NO_NODE = Shortage(Lack.QUOTA, "exceeded quota: gpus"), Shortage(Lack.NODE, "0/3 nodes")
NO_SPARE = Surge("0")


class Asked(NamedTuple):
    """The canary's share, and the minimum of each version."""

    share: int
    stable: int | None
    canary: int | None


def running(pods, **fields):
    return Pool(**{"ready": pods, "placed": pods, "desired": pods, "minimum": 1} | fields)


def short(shortage, pods=1, **fields):
    return running(pods, desired=4, floor=4, shortage=shortage, **fields)


def decide(stable, canary, *, weight, served, stored=None, seconds=0, **fields):
    split = RolloutCapacity(stable, canary, weight, served, **{"is_open": True} | fields)
    return sizing.decide(split, stored, NOW + timedelta(seconds=seconds))


def rest(stable, canary, *, stored, seconds=LATE, **fields):
    """Decide twice, with nothing but time between."""
    first = decide(stable, canary, stored=stored, **fields)
    return decide(stable, canary, stored=first.size, seconds=seconds, **fields)


def summarize(result):
    stable, canary = (scale and scale.pods for scale in (result.stable, result.canary))
    return Asked(result.share, stable, canary)


class TestOnePod:
    @pytest.mark.parametrize("pods", [0, 1])
    def test_it_is_left_alone(self, pods):
        assert decide(running(pods), running(0), weight=50, served=0) == Sizing(50)

    def test_a_starting_canary_has_a_minimum_so_that_it_outlives_the_progress_deadline(self):
        result = decide(running(1), Pool(), weight=50, served=0, has_started=False)
        assert result.canary == Scale(1)


class TestSurging:
    @pytest.mark.parametrize(
        ("ready", "weight", "expected"),
        [
            (0, 10, Asked(share=0, stable=6, canary=1)),
            (1, 10, Asked(share=10, stable=6, canary=1)),
            (1, 50, Asked(share=16, stable=6, canary=3)),
            (6, 100, Asked(share=100, stable=6, canary=6)),
        ],
    )
    def test_the_share_follows_the_ready_pods(self, ready, weight, expected):
        result = decide(running(6), running(ready, floor=6), weight=weight, served=10, stored=SIX)
        assert summarize(result) == expected
        assert bool(result.wait) == (result.share < weight)

    def test_a_canary_starts_at_its_steps_size_and_not_at_the_services_minimum(self):
        result = decide(running(6, minimum=6), Pool(minimum=6), weight=10, served=0)
        assert summarize(result) == Asked(share=0, stable=6, canary=1)

    @pytest.mark.parametrize(("stable", "share"), [(0, 50), (1, 50), (3, 25)])
    def test_no_traffic_returns_to_a_stable_version_that_is_shorter_of_pods(self, stable, share):
        result = decide(running(6, ready=stable), running(1), weight=50, served=10, stored=SIX)
        assert (result.share, result.wait.reason) == (share, "Pods")

    def test_a_raised_minimum_reaches_both_versions(self):
        stable, canary = running(2, minimum=6), running(1, minimum=6)
        result = decide(stable, canary, weight=50, served=50, stored=Size(2, wanted=1))
        assert (result.stable, result.canary) == (Scale(6), Scale(3))

    def test_a_lower_maximum_of_the_new_model_does_not_shrink_the_stable_version(self):
        result = decide(running(6), running(2, maximum=2), weight=100, served=50, stored=SIX)
        assert summarize(result) == Asked(share=100, stable=6, canary=2)


class TestNeed:
    @pytest.mark.parametrize(
        ("stable", "canary", "served", "needed"),
        [
            pytest.param(running(6, floor=6), running(3, floor=3), 50, 6, id="our own minima"),
            pytest.param(running(9, floor=6), running(1, floor=1), 10, 9, id="the stable's load"),
            pytest.param(running(6, floor=6), running(5, floor=3), 50, 9, id="the canary's load"),
            pytest.param(running(6, floor=6), running(3, floor=1), 10, 6, id="a burst"),
            pytest.param(running(6, maximum=7), running(5, floor=3), 50, 7, id="maxReplicas"),
        ],
    )
    def test_only_a_size_above_every_minimum_raises_it(self, stable, canary, served, needed):
        assert (
            decide(stable, canary, weight=served, served=served, stored=SIX).size.needed == needed
        )

    @pytest.mark.parametrize(("follows_share", "needed"), [(True, 9), (False, 5)])
    def test_memory_or_a_query_of_both_versions_is_not_multiplied(self, follows_share, needed):
        fields = {"stored": FOUR, "follows_share": follows_share}
        assert decide(running(5), running(2), weight=50, served=50, **fields).size.needed == needed

    @pytest.mark.parametrize(
        ("placed", "desired", "needed"), [(2, 3, 3), (3, 3, 5), (2, 4, 4), (4, 4, 7)]
    )
    def test_one_more_pod_raises_it_only_if_that_has_room(self, placed, desired, needed):
        canary, stored = running(2, placed=placed, desired=desired, floor=2), Size(3, 3, wanted=2)
        assert decide(running(3), canary, weight=50, served=50, stored=stored).size.needed == needed

    def test_the_reserve_for_a_need_that_the_canary_has_shown_is_not_read_as_load(self):
        stored = Size(5, measured=4, wanted=3)
        assert decide(running(5), running(3), weight=50, served=50, stored=stored).size.needed == 5

    def test_before_a_rest_it_falls_only_where_we_keep_no_pod(self):
        pools, fields = (running(2), running(1, is_fixed=True)), {"weight": 50, "served": 10}
        assert decide(*pools, stored=SIX, **fields).size.needed == 6
        assert decide(*pools, stored=SIX, can_scale=False, **fields).size.needed == 3

    @pytest.mark.parametrize(("pods", "needed"), [(1, 2), (3, 6)], ids=["idle", "busy"])
    def test_a_lowered_minimum_frees_the_pods_and_then_shows_the_load(self, pods, needed):
        fields = {"weight": 50, "served": 50}
        before = decide(running(6, minimum=6, floor=6), running(3, floor=3), **fields)
        lowered = rest(running(6), running(3), stored=before.size, seconds=60, **fields)
        assert (summarize(lowered), lowered.size.needed) == (Asked(share=50, stable=1, canary=1), 6)
        later = decide(running(pods), running(pods), stored=lowered.size, seconds=120, **fields)
        assert later.size.needed == needed

    def test_a_slow_canary_does_not_delay_its_own_rollback(self):
        stored = Size(11, measured=4, wanted=6)
        result = decide(running(4), running(6), weight=0, served=50, stored=stored, is_open=False)
        assert (result.share, result.size.needed) == (0, 4)


class TestRest:
    FIELDS = {"weight": 50, "served": 50}  # noqa: RUF012

    def test_the_stable_version_keeps_the_need_which_follows_the_canarys_autoscaler(self):
        freed = rest(running(6), running(3), stored=replace(SIX, wanted=3), **self.FIELDS)
        assert (summarize(freed), freed.size.needed) == (Asked(share=50, stable=6, canary=1), 6)
        evening = decide(running(6), running(2), stored=freed.size, seconds=LATE, **self.FIELDS)
        assert (evening.stable, evening.size.needed) == (Scale(4), 4)
        night = decide(running(4), running(1), stored=evening.size, seconds=LATE, **self.FIELDS)
        assert (night.stable, night.size.needed) == (Scale(1), 2)
        pools = running(2, placed=4, desired=4), running(2, placed=4, desired=4)
        assert decide(*pools, stored=night.size, seconds=LATE, **self.FIELDS).size.needed == 8

    def test_with_a_surge_of_100_percent_the_stable_version_keeps_the_need(self):
        fields = {"stored": replace(SIX, wanted=3), "max_surge": Surge("100%"), **self.FIELDS}
        assert rest(running(6), running(3), **fields).stable == Scale(6)

    def test_a_canary_that_never_starts_leaves_the_stable_version_to_its_autoscaler(self):
        fields = {"weight": 10, "served": 0, "has_started": False}
        result = rest(running(2), Pool(placed=1), stored=SIX, seconds=60, **fields)
        assert (result.stable, result.size.needed) == (Scale(1), 2)

    def test_it_undoes_no_exchange(self):
        pools, stored = (running(2, minimum=4), running(3, minimum=4)), EXCHANGING
        result = rest(*pools, weight=100, served=75, stored=stored)
        assert summarize(result) == Asked(share=75, stable=1, canary=3)

    @pytest.mark.parametrize(("stable", "served", "needed"), [(4, 20, 4), (5, 17, 6)])
    def test_it_forgets_a_peak_that_has_stopped_an_exchange(self, stable, served, needed):
        stored = replace(EXCHANGING, needed=stable + 1, measured=stable + 1, initial=4)
        result = rest(running(stable), running(1), weight=100, served=served, stored=stored)
        assert result.size.needed == needed


class TestExchange:
    @pytest.mark.parametrize(
        ("stable", "canary", "served", "expected"),
        [
            (4, 1, 0, Asked(share=25, stable=4, canary=1)),
            (4, 1, 25, Asked(share=25, stable=3, canary=1)),
            (3, 1, 25, Asked(share=25, stable=3, canary=2)),
            (1, 4, 75, Asked(share=100, stable=1, canary=4)),
        ],
    )
    def test_a_pod_goes_only_after_its_traffic_has(self, stable, canary, served, expected):
        pools = running(stable, minimum=4), running(canary, floor=4)
        assert summarize(decide(*pools, weight=100, served=served, stored=EXCHANGING)) == expected

    def test_it_stays_until_every_gateway_has_the_new_share(self):
        result = decide(
            running(4), running(1), weight=100, served=25, stored=EXCHANGING, settled=10
        )
        assert result.stable == Scale(4)

    @pytest.mark.parametrize(
        ("shortage", "seconds", "surge", "starts"),
        [
            (QUOTA, 0, None, True),
            (NO_NODE, LATE - 1, None, False),
            (NO_NODE, LATE, None, True),
            (Shortage(Lack.GATE, "gated"), LATE, None, False),
            (Shortage(Lack.ADMISSION, "denied"), LATE, None, False),
            (None, 0, "1", True),
            (None, 0, "25%", True),
            (QUOTA, LATE, "100%", False),
            (NO_NODE, LATE, "4", False),
        ],
    )
    def test_what_starts_it(self, shortage, seconds, surge, starts):
        fields = {"weight": 100, "served": 25, "max_surge": surge and Surge(surge)}
        pools = running(4, minimum=4), short(shortage)
        result = rest(*pools, stored=FOUR, seconds=seconds, **fields)
        assert bool(result.size.exchange_at) == starts
        assert (result.stable.pods, result.size.needed) == (3 if starts else 4, 4)

    def test_pending_pods_stay_and_the_wait_says_when_it_starts(self):
        pools, fields = (running(4), short(NO_NODE)), {"weight": 100, "served": 25}
        waiting = decide(*pools, stored=FOUR, **fields)
        assert (waiting.canary, waiting.due) == (Scale(4), NOW + LONG_WAIT)
        assert "0/3 nodes; add a node" in waiting.wait.subject
        assert "from 2030-01-01T00:15:00Z" in waiting.wait.subject
        assert decide(*pools, stored=waiting.size, seconds=LATE, **fields).canary == Scale(4)

    @pytest.mark.parametrize("lack", Lack)
    def test_a_wait_names_max_surge_unless_a_webhook_refuses_the_pod(self, lack):
        result = decide(
            running(4), short(Shortage(lack, "why")), weight=100, served=25, stored=FOUR
        )
        starts_by_itself = lack is Lack.QUOTA
        assert lack.value in result.wait.subject
        assert ("maxSurge: 1" in result.wait.subject) == (
            not starts_by_itself and lack is not Lack.ADMISSION
        )

    def test_two_spare_pods_still_move_one_at_a_time(self):
        first = decide(running(4), short(QUOTA, 2), weight=100, served=50, stored=FOUR)
        assert summarize(first) == Asked(share=50, stable=3, canary=2)
        second = decide(running(3), running(2), weight=100, served=50, stored=first.size)
        assert summarize(second) == Asked(share=50, stable=3, canary=3)

    def test_max_surge_moves_that_many_pods(self):
        result = decide(
            running(6), running(2), weight=100, served=34, stored=SIX, max_surge=Surge("2")
        )
        assert summarize(result) == Asked(share=34, stable=4, canary=2)

    def test_nothing_is_given_up_for_a_canary_without_a_pod(self):
        assert decide(running(4), short(QUOTA, 0), weight=50, served=0).stable == Scale(4)

    @pytest.mark.parametrize(("weight", "canary", "stable"), [(10, 1, 4), (25, 1, 3), (50, 2, 3)])
    def test_a_pause_frees_a_quotas_last_pod_if_the_shares_fit(self, weight, canary, stable):
        fields = {"weight": weight, "served": weight, "stored": FOUR, "room": 0}
        assert decide(running(4), running(canary), **fields).stable.pods == stable

    @pytest.mark.parametrize(
        ("room", "has_ended"), [(1, False), (4, False), (5, True), (None, True)]
    )
    def test_it_ends_once_the_quota_has_room_for_both_versions(self, room, has_ended):
        stored = replace(EXCHANGING, exchange=Exchange(false_room=0))
        result = decide(running(3), running(1), weight=100, served=25, stored=stored, room=room)
        assert (result.size.exchange_at is None) == has_ended

    def test_it_ends_once_nodes_have_arrived(self):
        stored = replace(EXCHANGING, exchange=Exchange(keeps_pending=True))
        result = decide(running(3), running(4), weight=100, served=25, stored=stored)
        assert result.size.exchange_at is None

    def test_one_of_0_10_0_lets_a_stable_version_grow_back(self):
        text = '{"needed":6,"ready":1,"wanted":1,"room":2,"fullAt":"2030-01-01T00:00:00Z"}'
        stored = msgspec.json.decode(text, type=Size)
        assert stored.exchange == Exchange()
        result = decide(running(1, minimum=6), running(1), weight=100, served=50, stored=stored)
        assert summarize(result) == Asked(share=50, stable=5, canary=2)


class TestCaps:
    FIELDS = {"weight": 100, "served": 25}  # noqa: RUF012

    def test_one_ends_a_window_after_the_pod_has_gone(self):
        capped = decide(running(4), running(1), stored=EXCHANGING, **self.FIELDS)
        freed = decide(running(3), running(1), stored=capped.size, seconds=100, **self.FIELDS)
        assert (freed.stable, freed.due) == (Scale(3, True), NOW + timedelta(seconds=160))
        ended = decide(running(3), running(1), stored=freed.size, seconds=160, **self.FIELDS)
        assert ended.stable == Scale(3)

    def test_both_end_although_the_pod_stays(self):
        pools, seconds = (running(3, placed=4), running(1)), exchange.STOP_TIME.total_seconds() + 60
        before = rest(*pools, stored=EXCHANGING, seconds=seconds - 1, **self.FIELDS)
        after = rest(*pools, stored=EXCHANGING, seconds=seconds, **self.FIELDS)
        assert (before.stable, before.canary) == (Scale(3, True), Scale(1, True))
        assert (after.stable, after.canary) == (Scale(3), Scale(1))

    def test_the_wait_names_a_pod_that_does_not_terminate(self):
        stable = running(3, terminating="m-1")
        result = decide(stable, short(NO_NODE), stored=EXCHANGING, **self.FIELDS)
        assert "pod m-1, which does not terminate" in result.wait.subject

    def test_under_a_quota_the_canary_asks_for_a_pod_only_once_the_old_one_has_gone(self):
        stable, canary = running(3, placed=4), running(1, desired=3, floor=4, shortage=QUOTA)
        leaving = decide(stable, canary, stored=EXCHANGING, **self.FIELDS)
        assert leaving.canary == Scale(1, True)
        freed = decide(running(3), running(1), stored=leaving.size, **self.FIELDS)
        assert freed.canary == Scale(2, True)
        ended = decide(running(3), running(1), stored=freed.size, seconds=60, **self.FIELDS)
        assert ended.canary == Scale(2)

    def test_a_request_that_freezes_the_route_is_withdrawn_until_the_share_has_risen(self):
        stable = running(3, desired=4, floor=4, shortage=QUOTA, is_blocking=True)
        result = decide(stable, running(2), stored=EXCHANGING, **self.FIELDS)
        assert (result.share, result.stable) == (25, Scale(3, True))

    def test_a_canary_with_all_its_pods_is_not_said_to_wait_for_them(self):
        canary = running(4, desired=5, floor=5, shortage=QUOTA, is_blocking=True)
        result = decide(running(1), canary, stored=EXCHANGING, weight=100, served=75)
        assert result.wait.subject.startswith("Knative to withdraw a pod that it cannot get")


class TestReturning:
    @pytest.mark.parametrize(
        ("stable", "canary", "served", "expected"),
        [
            (1, 4, 100, Asked(share=75, stable=1, canary=4)),
            (1, 4, 75, Asked(share=75, stable=1, canary=3)),
            (1, 3, 75, Asked(share=75, stable=2, canary=3)),
            (2, 3, 75, Asked(share=50, stable=2, canary=3)),
            (4, 1, 25, Asked(share=0, stable=4, canary=1)),
        ],
    )
    def test_a_rollback_is_an_exchange_in_reverse(self, stable, canary, served, expected):
        fields = {"weight": 0, "served": served, "stored": EXCHANGING, "is_open": False}
        assert summarize(decide(running(stable), running(canary), **fields)) == expected

    @pytest.mark.parametrize(("ready", "is_gradual"), [(0, True), (4, False)])
    def test_an_abort_or_a_canary_without_a_pod_moves_everything(self, ready, is_gradual):
        fields = {"weight": 0, "served": 100, "stored": EXCHANGING, "is_gradual": is_gradual}
        assert decide(running(1), running(4, ready=ready), **fields).share == 0


class TestReleasing:
    FIELDS = {"weight": 0, "served": 0, "is_open": False}  # noqa: RUF012

    @pytest.mark.parametrize(
        ("terminating", "expected"), [(3, Scale(2, True)), (2, Scale(3, True)), (1, Scale(4))]
    )
    def test_after_an_abort_each_pod_is_asked_for_as_the_quota_frees_it(
        self, terminating, expected
    ):
        pools = running(1), Pool(placed=terminating)
        assert rest(*pools, stored=EXCHANGING, seconds=30, **self.FIELDS).stable == expected

    def test_the_serving_version_keeps_its_size_for_one_window(self):
        kept = rest(running(3), Pool(), stored=SIX, seconds=59, **self.FIELDS)
        assert (kept.stable, kept.due) == (Scale(6), NOW + timedelta(minutes=1))
        released = rest(running(3), Pool(), stored=SIX, seconds=60, **self.FIELDS)
        assert (released.stable, released.size) == (None, None)

    @pytest.mark.parametrize(("pods", "minimum"), [(4, 1), (1, 1), (0, 0)])
    def test_a_rejected_version_keeps_at_most_one_pod(self, pods, minimum):
        assert decide(running(4), running(pods, minimum=4), **self.FIELDS).canary == Scale(minimum)


class TestNoSpare:
    @pytest.mark.parametrize(
        ("stable", "canary", "served", "expected"),
        [
            (4, 0, 0, Asked(share=0, stable=3, canary=1)),
            (3, 1, 0, Asked(share=34, stable=3, canary=1)),
            (3, 1, 34, Asked(share=34, stable=2, canary=1)),
            (2, 1, 34, Asked(share=34, stable=2, canary=2)),
            (1, 3, 67, Asked(share=100, stable=1, canary=3)),
        ],
    )
    def test_of_several_pods_one_goes_first(self, stable, canary, served, expected):
        fields = {"weight": 100, "served": served, "max_surge": NO_SPARE}
        stored = replace(FOUR, fitting_pods=4)
        result = decide(running(stable), running(canary, floor=4), stored=stored, **fields)
        assert (summarize(result), result.size.outage_since) == (expected, NOW)

    def test_one_goes_although_the_autoscaler_wants_more_than_fit(self):
        stable = running(3, desired=12, shortage=QUOTA)
        result = decide(stable, running(0), weight=100, served=0, max_surge=NO_SPARE)
        assert (result.size.needed, result.stable) == (3, Scale(2, is_capped=True))

    def test_a_rest_does_not_take_the_capped_size_for_the_need(self):
        fields = {"weight": 0, "served": 0, "max_surge": NO_SPARE}
        handover = Handover(3, freed_at=NOW, capped_until=NOW)
        stored = replace(
            EXCHANGING,
            fitting_pods=4,
            handover=handover,
            release_at=NOW,
            basis=Basis(0, 0, 1, True),
        )
        assert decide(running(3), running(0, placed=1), stored=stored, **fields).size.needed == 4

    def test_a_canary_that_has_grown_from_the_only_pod_returns_its_pods_one_by_one(self):
        fields = {"weight": 0, "served": 100, "is_open": False, "max_surge": NO_SPARE}
        result = decide(running(0), running(4), stored=last_pod.stop_stable(Size(1), NOW), **fields)
        assert summarize(result) == Asked(share=100, stable=1, canary=3)

    @pytest.mark.parametrize("may_stop", [True, False])
    def test_an_only_pod_stops_only_for_its_owner(self, may_stop):
        result = decide(
            running(1), Pool(), weight=0, served=0, max_surge=NO_SPARE, may_stop_stable=may_stop
        )
        assert (result.stable, result.canary, result.is_stop_due) == (None, STOPPED, may_stop)
        assert may_stop or "raise attempt" in result.wait.subject

    @pytest.mark.parametrize(
        ("placed", "seconds", "canary"),
        [(1, 0, STOPPED), (0, 0, Scale(1, True)), (1, 300, Scale(1, True))],
    )
    def test_the_canary_starts_once_that_pod_has_gone_or_is_late(self, placed, seconds, canary):
        fields = {"stored": last_pod.stop_stable(Size(1), NOW), "max_surge": NO_SPARE}
        result = decide(Pool(placed=placed), Pool(), weight=0, served=0, seconds=seconds, **fields)
        assert (result.stable, result.canary) == (STOPPED, canary)

    @pytest.mark.parametrize("max_surge", [NO_SPARE, None], ids=["rollback", "removed plan"])
    def test_the_stable_version_gets_it_back(self, max_surge):
        fields = {"weight": 0, "served": 0, "is_open": False, "max_surge": max_surge}
        stopping = decide(Pool(), running(1), stored=last_pod.stop_stable(Size(1), NOW), **fields)
        assert (stopping.stable, stopping.canary) == (STOPPED, STOPPED)
        starting = decide(Pool(), Pool(), stored=stopping.size, **fields)
        assert (starting.stable, starting.size.outage_since) == (Scale(1, True), NOW)
        assert decide(running(1), Pool(), stored=starting.size, **fields).size is None
