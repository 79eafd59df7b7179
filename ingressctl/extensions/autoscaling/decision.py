"""Decide how many replicas a revision needs, with the algorithm of Knative's autoscaler.

`recommend` derives a size from the load, and `apply_bounds` limits it. Both are pure.
"""

import math
from typing import NamedTuple

from ingressctl.api.records import Record, replace
from ingressctl.core.results.scaling import Decision, ScalingSpec
from ingressctl.extensions.autoscaling.load import Load

TICK_SECONDS = 2
"""The interval between decisions. The rate limits apply per decision."""

LAST_REPLICA = "last-replica"
"""The limit of a decision that keeps one replica of an idle revision."""

_MAX_INT32 = 2**31 - 1


class History(Record):
    """The state that is carried from one recommendation to the next."""

    last_panic: float | None = None
    """When the load last exceeded the panic threshold. None outside panic mode."""

    panic_replicas: int = 0
    peaks: tuple[tuple[int, int], ...] = ()
    """The ticks and sizes within the scale-down delay that no later size has reached."""

    @classmethod
    def start(cls, ready: int, now: float) -> History:
        """Start in panic mode if several replicas run, so that a restart removes none."""
        return cls(now if ready > 1 else None, ready)


class Recommendation(NamedTuple):
    """The size that the load calls for, before the bounds."""

    decision: Decision
    excess_burst_capacity: int
    """The spare capacity beyond the target burst. While negative, the activator is needed."""

    history: History


class Activity(NamedTuple):
    """The state of a revision that its bounds depend on. Durations are in seconds."""

    is_initialized: bool
    """Whether the revision has ever reached its initial scale."""

    active_for: float
    """The time since it was scaled up from zero."""

    idle_for: float
    """The time since the recommendation became zero."""

    requests: int = 0


def recommend(
    spec: ScalingSpec,
    history: History,
    load: Load,
    *,
    ready: int,
    now: float,
    quotes_load: bool = True,
) -> Recommendation:
    """Return the size for the load, given the number of ready replicas.

    A reason that `quotes_load` changes with every measurement, so it should not be stored.
    """
    decision = _size_for(spec, load.stable, spec.stable_window, ready, quotes_load)
    if _count_needed(spec, load.panic) / max(1, ready) >= spec.panic_threshold:
        history = replace(history, last_panic=now)
    elif history.last_panic is not None and history.last_panic + spec.stable_window < now:
        history = replace(history, last_panic=None, panic_replicas=0)
    if history.last_panic is not None:
        burst = _size_for(spec, load.panic, spec.panic_window, ready, quotes_load)
        if burst.replicas > decision.replicas:
            decision = burst._replace(reason=f"panic mode: {burst.reason}")
        peak = max(history.panic_replicas, decision.replicas)
        decision = decision.override(peak, "no scale-down in panic mode", "panic")
        history = replace(history, panic_replicas=peak)
    if spec.is_reachable and spec.scale_down_delay:
        history = _record_peak(history, decision.replicas, now, spec.scale_down_delay)
        peak = history.peaks[0][1]
        decision = decision.override(peak, "held by scale-down-delay", "scale-down-delay")
    excess = math.floor(compute_excess_capacity(spec, load.panic, ready))
    return Recommendation(decision, excess, history)


def compute_excess_capacity(spec: ScalingSpec, load: float, ready: int) -> float:
    """Return the capacity that is left after the load and a burst of the target size."""
    if spec.target_burst_capacity <= 0:
        return spec.target_burst_capacity
    return min(ready * spec.capacity, _MAX_INT32) - spec.target_burst_capacity - load


def apply_bounds(spec: ScalingSpec, decision: Decision, activity: Activity) -> Decision:
    """Limit a decision to the revision's bounds, and keep the last replica while it is needed."""
    decision = clamp(spec, decision, is_initialized=activity.is_initialized)
    if decision.replicas == 0 and (cause := _explain_last_replica(spec, activity)):
        return decision.override(1, cause, LAST_REPLICA)
    return decision


def clamp(spec: ScalingSpec, decision: Decision, *, is_initialized: bool) -> Decision:
    """Limit a decision to the minimum, the initial scale until it is reached, and the maximum."""
    low, cause, limit = spec.lower_bound, "minimum", "min-scale"
    if spec.is_reachable and not is_initialized and spec.initial_scale > max(low, 1):
        low, cause, limit = spec.initial_scale, "initial scale", "initial-scale"
    if decision.replicas < low:
        return decision.override(low, f"the {cause} is {low}", limit)
    if 0 < spec.max_scale < decision.replicas:
        return decision.override(spec.max_scale, f"the maximum is {spec.max_scale}", "max-scale")
    return decision


def _explain_last_replica(spec: ScalingSpec, activity: Activity) -> str:
    """Return why the revision cannot scale to zero yet, or "" if it can."""
    if not spec.can_scale_to_zero:
        return "enable-scale-to-zero is false"
    if activity.requests:
        return "requests are in progress"
    if activity.active_for < spec.stable_window:
        return f"started less than {spec.stable_window}s ago"
    if spec.is_reachable and activity.idle_for < spec.retention:
        return f"the last replica is retained for {spec.retention:g}s"
    return ""


def _count_needed(spec: ScalingSpec, average: float) -> int:
    return math.ceil(average / spec.target)


def _size_for(
    spec: ScalingSpec, average: float, window: int, ready: int, quotes_load: bool
) -> Decision:
    """Return the size for one window's average, within the rate limits."""
    needed, current = _count_needed(spec, average), max(1, ready)
    load = f"{spec.metric} {average:.4g}" if quotes_load else spec.metric
    reason = f"{load} over {window}s, target {spec.target:.4g} per replica"
    decision = Decision(needed, reason if needed else f"no load for {window}s")
    least = math.floor(current / spec.max_scale_down_rate) if spec.is_reachable else 0
    most = math.ceil(min(current * spec.max_scale_up_rate, _MAX_INT32))
    if needed < least:
        decision = decision.override(least, "limited by max-scale-down-rate", "max-scale-down-rate")
    elif needed > most:
        decision = decision.override(most, "limited by max-scale-up-rate", "max-scale-up-rate")
    if needed > 0 and decision.replicas < spec.activation_scale:
        cause = "raised to activation-scale"
        return decision.override(spec.activation_scale, cause, "activation-scale")
    return decision


def _record_peak(history: History, replicas: int, now: float, delay: float) -> History:
    tick, length = math.floor(now / TICK_SECONDS), math.ceil(delay / TICK_SECONDS)
    higher = ((at, size) for at, size in history.peaks if size > replicas and tick - at < length)
    return replace(history, peaks=(*higher, (tick, replicas)))
