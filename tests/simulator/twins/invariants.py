"""Compare a planned service with its twin, moment by moment. `excuses` lists what is allowed.

- It lacks pods for its load no more than the twin, and no longer.
- It follows its owner's bounds as soon, whichever version serves.
- It has at most twice the twin's pods, and in the end no more than the twin.
- It is Ready and has room for an edit whenever the twin does.

`runs` checks that it ends, or names a remedy that ends it, that it then writes nothing, and that an
urgent fix serves.
"""

from contextlib import suppress

from tests.simulator.invariants import ViolationError
from tests.simulator.twins import excuses, runs
from tests.simulator.twins.traffic import TICK_SECONDS

LAG_TICKS = 15
"""How much later than its twin a service may react: one window of an autoscaler."""
GRACE_TICKS = 4
"""How long a route may take to follow a pod."""
READY_TICKS = 15
_ONLY_WITH_A_PLAN = ("crash", "replacement", "promotion", "wait")


def run(history):
    """Run both twins, and compare them. Raises ViolationError."""
    print(history)
    with runs.start(history, has_plan=True) as planned:
        try:
            planned.play(history.events)
            if planned.is_uninstalled:
                planned.check_uninstalled()
            else:
                planned.finish()
                planned.check_quiet()
                planned.check_fix()
        finally:
            print(planned.log)
        seconds = len(planned.samples) * TICK_SECONDS
    # Knative itself flaps while a routed revision has no ready pod, and its minimum does not fit.
    # A twin in that loop ends there.
    with runs.start(history, has_plan=False) as twin, suppress(runs.WriteLoopError):
        twin.play(event for event in planned.log if event.kind not in _ONLY_WITH_A_PLAN)
        twin.cluster.run(seconds - twin.seconds + 2 * TICK_SECONDS)
    compare(planned, twin)


def compare(planned, twin):
    for invariant, find_problem, ticks in (
        ("it lacks no more pods", _find_lack, GRACE_TICKS),
        ("it follows its owner's bounds", _find_ignored_bound, GRACE_TICKS),
        ("it has at most twice the pods", _find_surplus, LAG_TICKS),
        ("it is Ready and accepts edits", _find_unready, READY_TICKS),
    ):
        streak = 0
        for tick in range(min(len(planned.samples), len(twin.samples))):
            problem = find_problem(planned, twin, tick)
            streak = streak + 1 if problem and not excuses.is_left_to_knative(planned, tick) else 0
            if streak > ticks:
                raise _build_error(invariant, problem, planned, twin, tick)
    if len(twin.samples) >= len(planned.samples) and not planned.is_uninstalled:
        _compare_ends(planned, twin)


def _compare_ends(planned, twin):
    last = len(planned.samples) - 1
    extra = planned.samples[last].created - twin.samples[last].created
    extra -= excuses.count_slower(planned, twin, last)
    is_excused = excuses.is_left_to_knative(planned, last)
    if extra > excuses.count_final_pods(planned, twin) and not is_excused:
        problem = f"{extra} more pods are left"
        raise _build_error("it ends with no more pods", problem, planned, twin, last)


def _list_recent(twin, tick, ticks=LAG_TICKS):
    return twin.samples[max(tick - ticks, 0) : tick + GRACE_TICKS]


def _find_lack(planned, twin, tick):
    lack = planned.samples[tick].lack
    if not lack:
        return ""
    ticks = LAG_TICKS + excuses.count_head_start(twin, tick)
    more = lack - max(sample.lack for sample in _list_recent(twin, tick, ticks))
    more -= excuses.count_above_room(twin, tick) + excuses.count_slower(planned, twin, tick)
    if more <= 0:
        return ""
    return f"{more:.1f} more pods are missing" if more > excuses.count_lack(planned, tick) else ""


def _find_ignored_bound(planned, twin, tick):
    sample, bounds = planned.samples[tick], planned.moments[tick].bounds
    if bounds["minReplicas"] <= sample.ready and sample.largest <= bounds["maxReplicas"]:
        return ""
    recent = _list_recent(twin, tick, LAG_TICKS + excuses.count_head_start(twin, tick))
    if sample.largest > max(bounds["maxReplicas"], *(item.largest for item in recent)):
        above = sample.largest - bounds["maxReplicas"] - excuses.count_above_maximum(planned, tick)
        return "a version exceeds maxReplicas" if above > 0 else ""
    missing = min(bounds["minReplicas"], *(item.ready for item in recent)) - sample.ready
    missing -= excuses.count_above_room(twin, tick)
    is_excused = missing <= 0 or missing <= excuses.count_below_minimum(planned, tick)
    return "" if is_excused else "fewer than minReplicas pods serve"


def _find_surplus(planned, twin, tick):
    created = planned.samples[tick].created
    if created <= 2 * max(twin.samples[tick].created, 1):
        return ""
    ticks = max(excuses.count_remembered_ticks(planned, tick), 2 * LAG_TICKS)
    most = max(sample.created for sample in _list_recent(twin, tick, ticks))
    asked = excuses.count_asked(planned, tick)
    allowed = 2 * max(most, asked, 1) + excuses.count_surplus(planned, tick)
    return f"{created} pods against {most}" if created > allowed else ""


def _find_unready(planned, twin, tick):
    sample, other = planned.samples[tick], twin.samples[tick]
    if not other.is_ready or other.is_quota_full:
        return ""
    if sample.is_quota_full and not excuses.may_fill_quota(planned, tick):
        return "its quota is full"
    # Ready is about the latest revision, so one without a pod need not have it. After a revert it
    # never gets one, and the service is ready unless KServe writes the conditions.
    progress = planned.moments[tick].progress
    if progress and progress.is_reverted:
        is_due = planned.history.setup == "alone-Knative"
    else:
        is_due = sample.has_new_pod or planned.team.mode == "Standard"
    is_wrong = is_due and not (sample.is_ready or excuses.may_be_unready(planned, tick))
    return "it is unready" if is_wrong else ""


def _build_error(invariant, problem, planned, twin, tick):
    state = f"{planned.samples[tick]}, but the twin has {twin.samples[tick]}"
    seconds, progress = tick * TICK_SECONDS, planned.moments[tick].progress
    return ViolationError(invariant, f"at {seconds}s, {problem}: {state}: {progress}")
