"""Every way in which a planned service may be worse than its twin. Nothing else is allowed."""

import math

from ingressctl.api.kserve.rollout_waits import LONG_WAIT
from tests.simulator.twins.traffic import TICK_SECONDS

WINDOW_SECONDS = 60


def count_lack(run, tick):
    """Return how many more pods than its twin the service may lack for its load."""
    # Rounding: an autoscaler reports whole pods, so a need that is read from one can be one short.
    rounding = 1.01 if run.samples[tick].load > 1 else 0.5
    # The owner's lower maximum may reach the serving pods before the twin's new revision is ready.
    above_maximum = max(run.samples[tick].load - run.moments[tick].bounds["maxReplicas"], 0)
    return rounding + above_maximum + count_below_minimum(run, tick)


def count_below_minimum(run, tick):
    """Return by how many pods the service may stay below `minReplicas`."""
    if is_sized_by_kserve(run) or _is_recovering(run, tick):
        return math.inf
    # A canary that starts, or that was rejected, has one pod's room.
    return _count_consented(run, tick) + run.samples[tick].is_room_full


def is_sized_by_kserve(run):
    """KServe sizes the Deployments in Standard mode. The status must say so."""
    return run.history.setup == "beside-Standard"


def _count_consented(run, tick):
    """`maxSurge: 0` allows one pod less, while the status announces that."""
    progress = run.moments[tick].progress
    return int(bool(progress and progress.size and getattr(progress.size, "outage_since", None)))


def _is_recovering(run, tick):
    """A crash takes a pod, and an abort moves all traffic at once. New pods must then load."""
    history = run.history
    seconds = 2 * WINDOW_SECONDS + history.stop_seconds + history.load_seconds
    # In Standard mode, so does an edit that removes the canary's pods. IC7225 warns of that.
    edits = ("revert", "replacement") if history.setup == "alone-Standard" else ()
    return _has_happened(run, tick, seconds, "crash", "abort", *edits)


def _has_happened(run, tick, seconds, *kinds):
    now = tick * TICK_SECONDS
    return any(
        item.kind in kinds and -TICK_SECONDS <= now - item.seconds <= seconds for item in run.log
    )


def count_remembered_ticks(run, tick):
    """A rollout keeps the pods of a peak until it rests, and with `maxSurge: 100%` to its end."""
    ticks = int((LONG_WAIT.total_seconds() + 3 * WINDOW_SECONDS) / TICK_SECONDS)
    recent = run.samples[max(tick - ticks, 0) : tick + 1]
    has_moved = any(sample.shares != recent[-1].shares for sample in recent)
    return tick if has_moved or run.moments[tick].plan.get("maxSurge") == "100%" else 0


def may_be_unready(run, tick):
    """A step may need the quota's last pod, and a model that does not start is not Ready."""
    moment, sample = run.moments[tick], run.samples[tick]
    progress = moment.progress
    if progress is None or is_sized_by_kserve(run):
        return is_sized_by_kserve(run) or _is_recovering(run, tick)
    if progress.wait or progress.phase == "RolledBack" or _count_consented(run, tick):
        return True
    if not progress.is_open:  # a predictor keeps a pod until the promotion, and then grows
        return run.history.setup == "alone-Standard"
    need = progress.size.needed if progress.size else 1
    pods = (math.ceil(need * share / 100) for share in (progress.share, 100 - progress.share))
    is_needed = sum(max(count, 1) for count in pods) >= sample.created
    return is_needed or moment.plan.get("maxSurge") == "100%"


def count_final_pods(run):
    """A rejected model keeps one pod for debugging."""
    tick = len(run.moments) - 1
    progress = run.moments[tick].progress
    if is_sized_by_kserve(run):
        return math.inf
    return int(progress is not None and progress.phase == "RolledBack")
