"""Every way in which a planned service may be worse than its twin. Nothing else is allowed.

Each excuse has a limit in pods and one in seconds. Most last for one *recovery*: the time in which
a pod stops, another loads, and the autoscalers see that. One that lasts while a step stands still
ends after `MAX_STEP_SECONDS`, by when a history has applied the remedy that the status names.

These have no limit in seconds, because only an edit or more room ends their cause: `count_slower`,
`is_left_to_knative`, the pod of a canary that KServe keeps after a rollback, KServe's conditions
after a revert to the only pod's model, and an urgent fix whose `minReplicas` does not fit.
"""

import math

from ingressctl.api.kserve.rollout_plans import DEFAULT_OUTAGE_TIMEOUT
from ingressctl.api.kserve.rollout_waits import LONG_WAIT
from ingressctl.core.kinds import KNATIVE_REVISION
from ingressctl.core.status import conditions
from tests.simulator.twins.histories import UNSTARTABLE
from tests.simulator.twins.traffic import SLOW_FACTOR, TICK_SECONDS

WINDOW_SECONDS, DEADLINE_SECONDS = 60, 660
MAX_STEP_SECONDS = 3000
GIVE_UP_SECONDS = 330
"""How long the gap may last without any progress of the new pod."""
EDITS = ("model", "bounds", "revert", "skip", "promote", "promotion", "plan", "weight 0")


def is_retried_by_knative(run):
    """Knative starts a revision that cannot become ready again after each progress deadline."""
    revisions = run.cluster.api.list_kind(KNATIVE_REVISION)
    return any(conditions.get_status(item["status"], "Ready") != "True" for item in revisions)


def is_part_of_a_retry(write):
    """A rollout's own loop would also change its progress, a Revision or a Route."""
    return bool(write.subresource) or write.ref.kind == "PodAutoscaler"


def count_asked(run, tick):
    """The twin's serving revision never gets the owner's new bounds, but the plan's does."""
    pods, bounds = _count_load(run.samples[tick]), run.moments[tick].bounds
    return max(min(pods, bounds["maxReplicas"]), bounds["minReplicas"])


def count_above_room(twin, tick):
    """Pods survive a quota that is lowered below them, but none that is replaced comes back."""
    recent = _list_recent(twin.samples, tick, _count_recovery_seconds(twin))
    return max(0, *(sample.running - sample.room for sample in recent))


def count_slower(run, twin, tick):
    """The twin may never get a slower model to start, and then needs half of the pods."""
    is_slower = run.samples[tick].is_slow and not twin.samples[tick].is_slow
    return run.samples[tick].load * (SLOW_FACTOR - 1) if is_slower else 0


def count_head_start(twin, tick):
    """The twin's update may happen to have started the pods that a later load needs."""
    recent = _list_recent(twin.samples, tick, twin.history.load_seconds)
    return len(recent) if any(sample.created > sample.largest for sample in recent) else 0


def count_lack(run, tick):
    """Return how many more pods than its twin the service may lack for its load."""
    progress, sample = run.moments[tick].progress, run.samples[tick]
    recovery, load = _count_recovery_seconds(run), sample.load
    if not sample.ready:  # no rounding explains an outage
        is_excused = _is_down_by_consent(run, tick) or _count_lost(run, tick)
        return load if is_excused or _starts_cold(run, tick) else 0
    # A share is a whole percentage. An autoscaler reports whole pods, so the need can be one short.
    rounding = load / 100
    if _is_moving(run, tick):
        rounding += 1 if load > 1 else 0.5
        rounding += bool(progress and progress.wait == "Pods")  # or it would stop an exchange
    if sample.is_slow and _has_moved(run, tick, recovery):
        rounding += load / SLOW_FACTOR  # as in the twin, only traffic shows that a model is slower
    # The owner's lower maximum may reach the serving pods before the twin's new revision is ready.
    # If it is raised again, the pods that it has cost must load, perhaps after a canary's.
    recent = _list_recent(run.moments, tick, 2 * recovery)
    above_maximum = max(load - min(moment.bounds["maxReplicas"] for moment in recent), 0)
    return rounding + above_maximum + _starts_cold(run, tick) + count_below_minimum(run, tick)


def count_above_maximum(run, tick):
    """A lower maximum may be meant for a new model, so it waits until KServe has written it."""
    if run.history.setup != "beside-Knative" or not run.samples[tick].is_quota_full:
        return 0
    recent = _list_recent(run.moments, tick, _count_step_seconds(run))
    earlier = max(moment.bounds["maxReplicas"] for moment in recent)
    return earlier - run.moments[tick].bounds["maxReplicas"]


def is_left_to_knative(run, tick):
    """Without a rollout, a race decides whether a revision whose minimum does not fit is Ready."""
    moment, sample = run.moments[tick], run.samples[tick]
    is_idle = moment.progress and moment.progress.is_complete and not moment.progress.size
    is_too_large = moment.bounds["minReplicas"] >= sample.room
    return run.history.setup == "alone-Knative" and is_idle and is_too_large and not sample.is_ready


def count_below_minimum(run, tick):
    """Return by how many pods the service may stay below `minReplicas`."""
    if _is_down_by_consent(run, tick):
        return count_asked(run, tick) + run.samples[tick].load
    # A version without traffic, such as a canary that starts, takes one pod's room.
    recent = _list_recent(run.samples, tick, _count_recovery_seconds(run))
    is_room_full = any(sample.is_room_full for sample in recent) and _is_moving(run, tick)
    short = _is_short_by_consent(run, tick) + is_room_full + _count_lowered(run, tick)
    short += _count_unplanned(run, tick)
    return short + _count_lost(run, tick) + _count_sized_by_kserve(run, tick)


def count_remembered_ticks(run, tick):
    """A rollout keeps the pods of a peak until it rests, and with `maxSurge: 100%` to its end."""
    seconds = LONG_WAIT.total_seconds() + 3 * WINDOW_SECONDS
    if _list_recent(run.moments, tick, seconds)[0].plan.get("maxSurge") == "100%":
        seconds = MAX_STEP_SECONDS
    is_recent = _has_happened(run, tick, "model", seconds=seconds) or _has_moved(run, tick, seconds)
    return tick if is_recent else 0


def count_surplus(run, tick):
    """Return how many pods the service may have above twice its twin's."""
    # Knative keeps the pods of a replaced revision that never started until its deadline.
    is_stuck = any(event.value in ("stuck", "missing") for event in run.log)
    edits = _list_events(run, tick, ("bounds", "model", "revert", "skip"), DEADLINE_SECONDS)
    minimum = max(moment.bounds["minReplicas"] for moment in run.moments[: tick + 1])
    abandoned = len(edits) * max(minimum, 1) if is_stuck else 0
    updating = run.samples[tick].largest if _has_rolling_update(run, tick) else 0
    # With a metric of both versions, each gets pods for all traffic, and the need is rounded up.
    rounding = run.history.metric == "both" and _is_moving(run, tick)
    return abandoned + updating + rounding + _has_idle_predictor(run, tick)


def count_final_pods(run, twin):
    """A rejected model keeps one pod for debugging, unless the serving one lacks room."""
    progress, sample = run.moments[-1].progress, run.samples[-1]
    is_rejected = progress is not None and progress.phase == "RolledBack"
    has_old_pod = run.history.setup.endswith("Standard") and len(run.kinds) > 1
    rejected = (1 + has_old_pod) if is_rejected and not sample.is_room_full else 0
    if is_rejected and run.history.setup == "beside-Standard":  # only KServe can stop that pod
        rejected = max(rejected, 1)
    return rejected + max(count_asked(run, -1) - twin.samples[-1].largest, 0)


def may_fill_quota(run, tick):
    """While traffic moves, a rollout may take the quota's last pod."""
    moment, progress, sample = run.moments[tick], run.moments[tick].progress, run.samples[tick]
    if sample.created < sample.room and _count_stuck_terminating(run, tick):
        return True
    if sample.largest == 1 and _has_idle_predictor(run, tick):  # a revert needs that pod
        return True
    if not _is_moving(run, tick):
        return _count_sized_by_kserve(run, tick) or count_asked(run, tick) >= sample.room
    if progress is None or progress.wait or not progress.is_open or run.history.metric == "both":
        return True
    # The step needs that pod, or the plan keeps it for a rollback.
    need = max(progress.size.needed if progress.size else 1, _count_load(sample))
    parts = (math.ceil(need * share / 100) for share in (progress.share, 100 - progress.share))
    is_needed = sum(max(pods, 1) for pods in parts) >= min(sample.created, sample.room)
    return is_needed or moment.plan.get("maxSurge") == "100%" or _count_sized_by_kserve(run, tick)


def may_be_unready(run, tick):
    """A service is unready while a pod that it asks for loads or has no room."""
    sample = run.samples[tick]
    is_blocked = sample.is_short_of_room or (sample.is_quota_full and "beside" in run.history.setup)
    if not (is_blocked or sample.is_any_starting):
        return False
    if _is_down_by_consent(run, tick) or _has_moved(run, tick, _count_recovery_seconds(run)):
        return True
    if _has_happened(run, tick, *EDITS, "load", "room", "evict", "crash", "abort"):
        return True
    if _is_replaced_in_place(run, tick, count_asked(run, tick)):
        return True
    if is_blocked:
        return _is_moving(run, tick) or _count_stuck_terminating(run, tick)
    recent = _list_recent(run.samples, tick, _count_recovery_seconds(run))
    has_got_room = any(item.is_short_of_room for item in recent)
    progress = run.moments[tick].progress
    is_changing_hands = progress and (progress.stage == "Promoting" or progress.wait == "Draining")
    return has_got_room or (is_changing_hands and _is_moving(run, tick))


def _is_moving(run, tick):
    """Return whether traffic has just moved, or an open step is still within its time."""
    recovery = _count_recovery_seconds(run)
    recent = (moment.progress for moment in _list_recent(run.moments, tick, recovery))
    is_open = any(item and (item.is_open or item.stage == "RollingBack") for item in recent)
    seconds = _count_step_seconds(run) if is_open else recovery
    return _has_moved(run, tick, seconds) or _has_happened(run, tick, *EDITS, seconds=seconds)


def _count_sized_by_kserve(run, tick):
    """Beside KServe in Standard mode, a canary has one fixed pod, which the predictor gives up."""
    progress = run.moments[tick].progress
    if run.history.setup != "beside-Standard" or not (progress or _is_moving(run, tick)):
        return 0
    if _has_happened(run, tick, "promotion"):  # the predictor grows only once it has the traffic
        return count_asked(run, tick)
    seconds = _count_step_seconds(run)
    steps = {
        item.progress and item.progress.step for item in _list_recent(run.moments, tick, seconds)
    }
    has_advanced = len(steps) > 1 or _has_moved(run, tick, seconds)
    if not (has_advanced or _has_happened(run, tick, *EDITS, seconds=seconds)):
        sample, is_rejected = run.samples[tick], progress and progress.phase == "RolledBack"
        return int(bool(is_rejected) and (sample.is_room_full or sample.is_quota_full))
    return 1 + (count_asked(run, tick) * progress.share / 100 if progress else 0)


def _is_short_by_consent(run, tick):
    """`maxSurge: 0` allows one pod less while the traffic moves."""
    recent = _list_recent(run.moments, tick, _count_recovery_seconds(run))
    sizes = (moment.progress.size for moment in recent if moment.progress)
    if _is_replaced_in_place(run, tick, count_asked(run, tick)):
        return True
    return any(size and size.outage_since for size in sizes) and _is_moving(run, tick)


def _is_down_by_consent(run, tick):
    """If that is the only pod, each time that it changes hands costs one stop and one load."""
    seconds, kinds = _count_recovery_seconds(run), set(run.kinds.values())
    if "stuck" in kinds:  # nothing tells it from a model that loads slowly
        seconds += DEFAULT_OUTAGE_TIMEOUT.total_seconds()
    elif not kinds.isdisjoint(UNSTARTABLE):
        seconds += GIVE_UP_SECONDS
    recent = _list_recent(run.moments, tick, seconds)
    sizes = (moment.progress and moment.progress.size for moment in recent)
    holders = {
        (size.is_stable_stopped, size.is_stable_restarting) if size else () for size in sizes
    }
    if any(map(any, holders)):  # an edit can also take the pod from one canary for the next
        return len(holders) > 1 or _has_happened(run, tick, *EDITS, seconds=seconds)
    return _is_replaced_in_place(run, tick, 1)


def _is_replaced_in_place(run, tick, pods):
    """With `maxSurge: 0`, a Standard-mode predictor gets an accepted model one pod at a time."""
    if run.history.setup != "alone-Standard" or not run.history.has_no_spare:
        return False
    seconds = pods * _count_recovery_seconds(run)
    return _has_happened(run, tick, "skip", "promote", "revert", seconds=seconds)


def _count_unplanned(run, tick):
    """While an abort has removed the plan, the serving revision has only its own minimum."""
    if run.history.setup != "alone-Knative" or not _has_happened(run, tick, "abort"):
        return 0
    return max(run.moments[tick].bounds["minReplicas"] - run.history.bounds["minReplicas"], 0)


def _count_lowered(run, tick):
    """A lower minimum applies sooner too, so its pods must load again if it is soon raised."""
    minima = [moment.bounds["minReplicas"] for moment in run.moments[: tick + 1]]
    recent = _list_recent(minima, tick, _count_recovery_seconds(run))
    before = minima[: minima.index(min(recent), len(minima) - len(recent)) + 1]
    return min(max(before), minima[-1]) - min(recent)


def _count_lost(run, tick):
    """A crash or an eviction takes one pod. Then, as in an abort, all traffic may move at once.

    The stable version lacks the pods for which the cluster or the plan has left it no room.
    """
    lost = 0
    for event in _list_events(run, tick, ("crash", "evict", "abort"), _count_recovery_seconds(run)):
        before = min(max(event.seconds // TICK_SECONDS - 1, 0), tick)
        moment, sample = run.moments[before], run.samples[before]
        size = moment.progress and moment.progress.size
        is_limited = sample.room <= 2 * count_asked(run, before) or "maxSurge" in moment.plan
        lost += (event.kind != "abort") + (size.missing if size and is_limited else 0)
    return lost + _count_stuck_terminating(run, tick)


def _count_stuck_terminating(run, tick):
    """A pod that does not terminate keeps the room in which its replacement would load."""
    if not _has_happened(run, tick, "slow stop", seconds=MAX_STEP_SECONDS):
        return 0
    recent = _list_recent(run.samples, tick, _count_recovery_seconds(run))
    return max(item.terminating * (item.created + item.terminating >= item.room) for item in recent)


def _has_rolling_update(run, tick):
    """A Standard-mode canary that gets another model has a rolling update of its own."""
    return _has_happened(run, tick, "replacement", seconds=MAX_STEP_SECONDS)


def _starts_cold(run, tick):
    """A stable version that its owner lets scale to zero does so once it has no traffic."""
    is_recent = _has_moved(run, tick, _count_recovery_seconds(run))
    return is_recent and not run.moments[tick].bounds["minReplicas"] and run.samples[tick].load == 1


def _has_idle_predictor(run, tick):
    """A Standard-mode predictor keeps one pod from a success to the end of the promotion."""
    progress = run.moments[tick].progress
    is_waiting = progress and progress.is_complete and _has_moved(run, tick, MAX_STEP_SECONDS)
    is_idle = is_waiting or _has_happened(run, tick, "promotion")
    return bool(is_idle) and run.history.setup.endswith("Standard")


def _count_recovery_seconds(run):
    return 2 * WINDOW_SECONDS + run.history.stop_seconds + run.history.load_seconds


def _count_step_seconds(run):
    return MAX_STEP_SECONDS + 2 * run.history.load_seconds


def _count_load(sample):
    return sample.load * (SLOW_FACTOR if sample.is_slow else 1)


def _list_recent(items, tick, seconds):
    return items[max(tick - int(seconds // TICK_SECONDS), 0) : tick + 1]


def _has_moved(run, tick, seconds):
    recent = _list_recent(run.samples, tick, seconds)
    return any(sample.shares != recent[-1].shares for sample in recent)


def _list_events(run, tick, kinds, seconds):
    events = (event for event in run.log if event.kind in kinds)
    return [
        item for item in events if -TICK_SECONDS <= tick * TICK_SECONDS - item.seconds <= seconds
    ]


def _has_happened(run, tick, *kinds, seconds=0):
    """Return whether such an event is recent enough that its pods may still be missing."""
    return bool(_list_events(run, tick, kinds, seconds or _count_recovery_seconds(run)))
