"""Every way in which a planned service may be worse than its twin. Nothing else is allowed."""

import math

from ingressctl.api.kserve.rollout_waits import LONG_WAIT
from ingressctl.core.kinds import KNATIVE_REVISION
from ingressctl.core.status import conditions
from tests.simulator.twins.traffic import SLOW_FACTOR, TICK_SECONDS

WINDOW_SECONDS, DEADLINE_SECONDS = 60, 660


def is_sized_by_kserve(run):
    """Beside KServe in Standard mode, the sizes are KServe's. The status says so."""
    return run.history.setup == "beside-Standard"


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
    recent = twin.samples[max(tick - _count_recovery_ticks(twin), 0) : tick + 1]
    return max(0, *(sample.running - sample.room for sample in recent))


def has_slower_model(run, twin, tick):
    """The twin may never get a slower model to start, and then needs fewer pods."""
    return run.samples[tick].is_slow and not twin.samples[tick].is_slow


def count_head_start(twin, tick):
    """The twin's update may happen to have started the pods that a later load needs."""
    ticks = twin.history.load_seconds // TICK_SECONDS
    recent = twin.samples[max(tick - ticks, 0) : tick + 1]
    return ticks if any(sample.created > sample.largest for sample in recent) else 0


def count_lack(run, tick):
    """Return how many more pods than its twin the service may lack for its load."""
    load = run.samples[tick].load
    # An autoscaler reports whole pods, so a need that is read from one can be one short.
    # A share is a whole percentage.
    rounding = 1 + load / 100 if load > 1 else 0.5
    # The owner's lower maximum may reach the serving pods before the twin's new revision is ready.
    # If it is raised again, the pods that it has cost must load, perhaps after a canary's.
    recent = run.moments[max(tick - 2 * _count_recovery_ticks(run), 0) : tick + 1]
    above_maximum = max(load - min(moment.bounds["maxReplicas"] for moment in recent), 0)
    if _was_load_hidden(run, tick) or _starts_cold(run, tick):
        return math.inf
    progress, sample = run.moments[tick].progress, run.samples[tick]
    if progress and progress.wait == "Pods":  # so that rounding stops no exchange, one more passes
        rounding += 1
    if sample.is_slow and _has_moved(run, tick, _count_recovery_ticks(run)):
        rounding += load / SLOW_FACTOR  # as in the twin, only traffic shows that a model is slower
    return rounding + above_maximum + count_below_minimum(run, tick)


def may_exceed_maximum(run, tick):
    """A lower maximum may be meant for a new model, so it waits until KServe has written it."""
    is_blocked = run.history.setup == "beside-Knative" and run.samples[tick].is_quota_full
    return is_blocked or is_sized_by_kserve(run)


def is_left_to_knative(run, tick):
    """Without a rollout, a race decides whether a revision whose minimum does not fit is Ready."""
    moment, sample = run.moments[tick], run.samples[tick]
    is_idle = moment.progress and moment.progress.is_complete and not moment.progress.size
    is_too_large = moment.bounds["minReplicas"] >= sample.room
    return run.history.setup == "alone-Knative" and is_idle and is_too_large and not sample.is_ready


def count_below_minimum(run, tick):
    """Return by how many pods the service may stay below `minReplicas`."""
    if is_sized_by_kserve(run) or _is_recovering(run, tick) or _is_down_by_consent(run, tick):
        return math.inf
    # A version without traffic, such as a canary that starts, takes one pod's room.
    recent = run.samples[max(tick - _count_recovery_ticks(run), 0) : tick + 1]
    is_room_full = any(sample.is_room_full for sample in recent)
    return _is_short_by_consent(run, tick) + is_room_full + _count_lowered(run, tick)


def count_remembered_ticks(run, tick):
    """A rollout keeps the pods of a peak until it rests, and with `maxSurge: 100%` to its end."""
    ticks = int((LONG_WAIT.total_seconds() + 3 * WINDOW_SECONDS) / TICK_SECONDS)
    plan = run.moments[max(tick - ticks, 0)].plan
    has_begun = _has_happened(run, tick, "model", seconds=ticks * TICK_SECONDS)
    is_recent = has_begun or _has_moved(run, tick, ticks)
    return tick if is_recent or plan.get("maxSurge") == "100%" else 0


def count_surplus(run, tick):
    """Return how many pods the service may have above twice its twin's."""
    if is_sized_by_kserve(run):
        return math.inf
    # Knative keeps the pods of a replaced revision that never started until its deadline.
    is_stuck = any(event.value == "stuck" for event in run.log)
    if is_stuck and _has_happened(run, tick, "bounds", "model", "revert", seconds=DEADLINE_SECONDS):
        return math.inf
    if _has_rolling_update(run):
        return run.samples[tick].largest
    return int(_has_idle_predictor(run, tick))


def count_final_pods(run, twin):
    """A rejected model keeps one pod for debugging."""
    progress = run.moments[-1].progress
    if is_sized_by_kserve(run):
        return math.inf
    is_rejected = progress is not None and progress.phase == "RolledBack"
    rejected = is_rejected * (1 + _has_rolling_update(run))
    return rejected + max(count_asked(run, -1) - twin.samples[-1].largest, 0)


def may_be_unready(run, tick):
    """Return whether the service may be unready, or have a full quota."""
    moment, progress = run.moments[tick], run.moments[tick].progress
    if is_sized_by_kserve(run) or _is_recovering(run, tick) or _has_idle_predictor(run, tick):
        return True
    if progress is None or progress.is_complete:
        return _is_short_by_consent(run, tick)
    if progress.wait or progress.phase == "RolledBack":  # its latest revision is not ready
        return True
    if run.history.metric == "both":  # each version asks for the pods of the whole load
        return True
    # The step needs the quota's last pod, or the plan keeps it for a rollback.
    sample = run.samples[tick]
    need = max(progress.size.needed if progress.size else 1, _count_load(sample))
    parts = (math.ceil(need * share / 100) for share in (progress.share, 100 - progress.share))
    is_needed = sum(max(pods, 1) for pods in parts) >= min(sample.created, sample.room)
    return is_needed or moment.plan.get("maxSurge") == "100%"


def _list_outages(run, tick):
    """Return the sizes whose outage the status has announced, and whose pods may still load."""
    recent = run.moments[max(tick - _count_recovery_ticks(run), 0) : tick + 1]
    sizes = (moment.progress.size for moment in recent if moment.progress)
    return [size for size in sizes if size and size.outage_since]


def _is_short_by_consent(run, tick):
    """`maxSurge: 0` allows one pod less."""
    return bool(_list_outages(run, tick))


def _is_down_by_consent(run, tick):
    """If that is the only pod, none serves, whatever the load or the bounds become meanwhile."""
    return any(size.needed == 1 for size in _list_outages(run, tick))


def _count_lowered(run, tick):
    """A lower minimum applies sooner too, so its pods must load again if it is soon raised."""
    minima = [moment.bounds["minReplicas"] for moment in run.moments[: tick + 1]]
    start = max(tick - _count_recovery_ticks(run), 0)
    lowest = min(minima[start:])
    before = minima[: minima.index(lowest, start) + 1]
    return min(max(before), minima[-1]) - lowest


def _was_load_hidden(run, tick):
    """A rollback is sized by the stable version's autoscaler, whose minimum can hide a rise."""
    progress = run.moments[tick].progress
    if progress is None or progress.phase != "RolledBack":
        return False
    ticks = _count_recovery_ticks(run)
    earlier = (moment.progress for moment in run.moments[max(tick - ticks, 0) : tick])
    sizes = (item.size for item in earlier if item and item.is_open and item.size)
    return any(size.needed > max(size.measured, size.basis.minimum) for size in sizes if size.basis)


def _count_recovery_seconds(run):
    return 2 * WINDOW_SECONDS + run.history.stop_seconds + run.history.load_seconds


def _count_recovery_ticks(run):
    return _count_recovery_seconds(run) // TICK_SECONDS


def _has_moved(run, tick, ticks):
    recent = run.samples[max(tick - ticks, 0) : tick + 1]
    return any(sample.shares != recent[-1].shares for sample in recent)


def _count_load(sample):
    return sample.load * (SLOW_FACTOR if sample.is_slow else 1)


def _is_recovering(run, tick):
    """A crash takes a pod, and an abort moves all traffic at once. New pods must then load.

    In Standard mode, so does an edit that removes the canary's pods, of which IC7225 warns.
    """
    edits = ("revert", "replacement") if run.history.setup == "alone-Standard" else ()
    return _has_happened(run, tick, "crash", "abort", *edits)


def _has_rolling_update(run):
    """A Standard-mode canary that gets another model has a rolling update of its own."""
    models = sum(event.kind == "model" for event in run.log)
    return run.history.setup == "alone-Standard" and models > 1


def _starts_cold(run, tick):
    """A stable version that its owner lets scale to zero does so once it has no traffic."""
    progress, bounds = run.moments[tick].progress, run.moments[tick].bounds
    is_rejected = progress and progress.phase == "RolledBack"
    is_recent = _has_moved(run, tick, _count_recovery_ticks(run))
    return is_rejected and is_recent and not bounds["minReplicas"] and run.samples[tick].load == 1


def _has_idle_predictor(run, tick):
    """A Standard-mode predictor keeps one pod after a success, and grows in the promotion."""
    if run.history.setup != "alone-Standard":
        return False
    progress = run.moments[tick].progress
    return bool(progress and progress.is_complete) or _has_happened(run, tick, "promotion")


def _has_happened(run, tick, *kinds, seconds=0):
    """Return whether such an event is recent enough that its pods may still be missing."""
    seconds = seconds or _count_recovery_seconds(run)
    ages = (tick * TICK_SECONDS - event.seconds for event in run.log if event.kind in kinds)
    return any(-TICK_SECONDS <= age <= seconds for age in ages)
