"""Every way in which a planned service may be worse than its twin. Nothing else is allowed."""

import math

from ingressctl.api.kserve.rollout_waits import LONG_WAIT
from tests.simulator.twins.traffic import TICK_SECONDS

WINDOW_SECONDS = 60


def is_sized_by_kserve(run):
    """Beside KServe in Standard mode, the sizes are KServe's. The status says so."""
    return run.history.setup == "beside-Standard"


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
    rounding = 1.01 if load > 1 else 0.5
    # The owner's lower maximum may reach the serving pods before the twin's new revision is ready.
    above_maximum = max(load - run.moments[tick].bounds["maxReplicas"], 0)
    if _was_load_hidden(run, tick):
        return math.inf
    return rounding + above_maximum + count_below_minimum(run, tick)


def count_below_minimum(run, tick):
    """Return by how many pods the service may stay below `minReplicas`."""
    if is_sized_by_kserve(run) or _is_recovering(run, tick):
        return math.inf
    # A version without traffic, such as a canary that starts, takes one pod's room.
    return _is_short_by_consent(run, tick) + run.samples[tick].is_room_full


def count_remembered_ticks(run, tick):
    """A rollout keeps the pods of a peak until it rests, and with `maxSurge: 100%` to its end."""
    ticks = int((LONG_WAIT.total_seconds() + 3 * WINDOW_SECONDS) / TICK_SECONDS)
    recent = run.samples[max(tick - ticks, 0) : tick + 1]
    has_moved = any(sample.shares != recent[-1].shares for sample in recent)
    return tick if has_moved or run.moments[tick].plan.get("maxSurge") == "100%" else 0


def count_surplus(run, tick):
    """Return how many pods the service may have above twice its twin's."""
    # A Standard-mode canary that gets another model has a rolling update of its own.
    has_update = any(event.kind == "replacement" for event in run.log)
    return int(has_update or _has_idle_predictor(run, tick))


def count_final_pods(run):
    """A rejected model keeps one pod for debugging."""
    progress = run.moments[-1].progress
    if is_sized_by_kserve(run):
        return math.inf
    return int(progress is not None and progress.phase == "RolledBack")


def may_be_unready(run, tick):
    """Return whether the service may be unready, or have a full quota."""
    moment, progress = run.moments[tick], run.moments[tick].progress
    if is_sized_by_kserve(run) or _is_recovering(run, tick) or _has_idle_predictor(run, tick):
        return True
    if progress is None or progress.is_complete:
        return _is_short_by_consent(run, tick)
    if progress.wait or progress.phase == "RolledBack":  # its latest revision is not ready
        return True
    # The step needs the quota's last pod, or the plan keeps it for a rollback.
    need = progress.size.needed if progress.size else 1
    parts = (math.ceil(need * share / 100) for share in (progress.share, 100 - progress.share))
    is_needed = sum(max(pods, 1) for pods in parts) >= run.samples[tick].created
    return is_needed or moment.plan.get("maxSurge") == "100%"


def _is_short_by_consent(run, tick):
    """`maxSurge: 0` allows one pod less, while the status announces that."""
    progress = run.moments[tick].progress
    return bool(progress and progress.size and progress.size.outage_since)


def _was_load_hidden(run, tick):
    """A rollback is sized by the stable version's autoscaler, whose minimum can hide a rise."""
    progress = run.moments[tick].progress
    if progress is None or progress.phase != "RolledBack":
        return False
    ticks = _count_recovery_seconds(run) // TICK_SECONDS
    earlier = (moment.progress for moment in run.moments[max(tick - ticks, 0) : tick])
    sizes = (item.size for item in earlier if item and item.is_open and item.size)
    return any(size.needed > max(size.measured, size.basis.minimum) for size in sizes if size.basis)


def _count_recovery_seconds(run):
    return 2 * WINDOW_SECONDS + run.history.stop_seconds + run.history.load_seconds


def _is_recovering(run, tick):
    """A crash takes a pod, and an abort moves all traffic at once. New pods must then load.

    In Standard mode, so does an edit that removes the canary's pods, of which IC7225 warns.
    """
    edits = ("revert", "replacement") if run.history.setup == "alone-Standard" else ()
    return _has_happened(run, tick, "crash", "abort", *edits)


def _has_idle_predictor(run, tick):
    """A Standard-mode predictor keeps one pod after a success, and grows in the promotion."""
    if run.history.setup != "alone-Standard":
        return False
    progress = run.moments[tick].progress
    return bool(progress and progress.is_complete) or _has_happened(run, tick, "promotion")


def _has_happened(run, tick, *kinds):
    """Return whether such an event is recent enough that its pods may still be missing."""
    seconds = _count_recovery_seconds(run)
    ages = (tick * TICK_SECONDS - event.seconds for event in run.log if event.kind in kinds)
    return any(-TICK_SECONDS <= age <= seconds for age in ages)
