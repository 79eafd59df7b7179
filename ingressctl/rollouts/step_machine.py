"""Decide whether a rollout waits, checks its gates, advances or rolls back.

While a rollout is Progressing, `decide` takes the first of these that applies:

    the canary has crashed         roll back, unless the plan's limit allows another crash
    the only pod is to stop        have its answers recorded and the gates read, then stop it
    the new pod has stalled        give the stable version its pod back
    a comparison is due            ask for it; `apply_comparison` records the result
    the canary is held             ask whether the gates can see, then go to the first step
    the canary or route is behind  wait, and roll back at the plan's ready timeout
    the plan has no gates          pause, then go to the next step
    otherwise                      pause, and ask for a check of the gates at each interval

A passed check at the end of the pause leads to the next step, and from the last one to Succeeded.
Too many failed or inconclusive checks lead to RolledBack. The caller sends the queries.

A canary is *watched* whenever it has traffic outside of a pause and is not accepted: during a wait,
and after a last step below 100. Crashes and failed checks still count then.

A step's pause starts once the canary serves the step's full weight, and none of its pods runs an
earlier model. A wait or a write of the routes suspends the pause. It starts over if an edit
replaces the canary's pods, or if built-in gates read a gateway whose series may have moved, such as
Envoy Gateway. After a crash that the plan tolerates, the step lasts at least one more `interval`.
"""

from datetime import datetime, timedelta
from typing import NamedTuple

from ingressctl.api.formats.timestamps import format_timestamp
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.rollout_plans import DEFAULT_OUTAGE_TIMEOUT, Plan
from ingressctl.api.kserve.rollout_waits import Reason, Wait
from ingressctl.api.kserve.rollouts import Comparison, Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.rollouts import gate_checks, hanging_requests, last_pod
from ingressctl.rollouts.gate_checks import GateCheck

_ERROR_METRICS, _MOST = ("error-rate", "client-error-rate"), 0.5
_SECOND_READ = timedelta(seconds=10)
"""The interval between reads while a held canary's gates wait for the stable counters to rise."""


class Decision(NamedTuple):
    """The progress to store, when to decide again, and whether to query or compare now."""

    progress: Progress
    due: datetime | None = None
    needs_check: bool = False


def decide(state: RolloutState, check: GateCheck | None, now: datetime) -> Decision:
    """Return the next progress. `check` is the response to an earlier `needs_check`."""
    state = replace(state, progress=_record_pods(state, now))
    plan, progress = state.plan, state.progress
    if progress.stage == "AwaitingApproval":
        return _watch(state, Decision(_succeed(plan, progress) if check else progress), check, now)
    if progress.phase != "Progressing":
        return Decision(progress)
    if state.is_stop_due:
        return _prepare_stop(state, check, now)
    if state.stall and not state.is_stable_down:
        return _give_pod_back(state, f"the new pod cannot start: {state.stall}", now)
    if progress.needs_comparison:
        return _wait_for_comparison(state, now)
    if progress.held and state.may_start:
        return _start(state, check, now)
    if state.wait:
        return _watch(state, _wait(state, state.wait, now), check, now)
    if progress.is_next_stable:  # it is routed as the stable revision
        return Decision(replace(_succeed(plan, progress), next_stable=""))
    return _pause(state, check, now)


def _prepare_stop(state: RolloutState, check: GateCheck | None, now: datetime) -> Decision:
    """Stop the stable version's last pod, once the canary can be judged without it."""
    progress = state.progress
    if state.is_blocked and state.wait:
        return _wait(state, state.wait, now)
    if progress.needs_comparison and not state.has_answers:
        return _wait_for_comparison(state, now)
    started = _start(state, check, now)
    if started.progress.held or started.progress.phase != "Progressing" or progress.size is None:
        return started
    message = "stopping the stable version's only pod"
    stopped = replace(progress, size=last_pod.stop_stable(progress.size, now), message=message)
    return Decision(replace(stopped, unreadable="", checked_at=None, inconclusive=0))


def restart_for_answers(state: RolloutState, now: datetime) -> Decision:
    """Start the stable version again, because its recorded answers were lost with a leader."""
    progress = state.progress
    assert progress.size is not None
    message = "the stable version's recorded answers were lost, so it starts again to repeat them"
    size = last_pod.restart_stable(progress.size, now)
    edits = progress.edits and replace(progress.edits, tried="")
    return Decision(replace(progress, size=size, edits=edits, message=message))


def _start(state: RolloutState, check: GateCheck | None, now: datetime) -> Decision:
    """Take the first step, once the gates have read their source."""
    plan, progress = state.plan, state.progress
    first = Decision(rollouts.move_to_step(plan, 1, progress))
    has_read = progress.size and progress.size.is_stable_stopped
    if not plan.gates or progress.is_accepted or has_read:
        return first
    if check is not None:
        counted = gate_checks.count_first_read(state, check)
        if counted.is_rejected:
            return Decision(_roll_back(counted.progress, counted.problem))
        return Decision(counted.progress) if counted.problem else first
    waiting = _wait(state, state.wait, now) if state.wait else Decision(progress)
    if progress.checked_at:
        delay = plan.interval if progress.unreadable else min(plan.interval, _SECOND_READ)
        if now < (due := progress.checked_at + delay):
            return waiting._replace(due=due)
    return waiting._replace(needs_check=True)


def _reject(plan: Plan, progress: Progress, problem: str, check: GateCheck) -> Progress:
    """Roll back a canary that has failed its gates, at once if most of its requests fail.

    Even an overloaded stable version is better than such a canary.
    """
    results = zip(plan.gates, check.results, strict=True)
    rates = (result.value or 0 for gate, result in results if gate.metric in _ERROR_METRICS)
    rejected = _roll_back(progress, problem)
    return replace(rejected, is_gradual=False) if max(rates, default=0) > _MOST else rejected


def _record_pods(state: RolloutState, now: datetime) -> Progress:
    """Count the new crashes. Those before the rollout began do not count."""
    progress = state.progress
    if not progress.is_open or progress.is_accepted:
        return progress
    was_ready = progress.has_started(state.names.get("canary", ""))
    limit = state.plan.count_fatal_crashes(has_started=was_ready)
    if state.has_started:
        progress = replace(progress, started=state.names["canary"])
    if state.pod_crashes is None:
        return progress
    known = state.pod_crashes if progress.pod_crashes is None else progress.pod_crashes
    crashed = state.pod_crashes.keys() - state.interrupted_pods
    new = sum(max(0, state.pod_crashes[pod] - known.get(pod, 0)) for pod in crashed)
    progress = replace(progress, pod_crashes=state.pod_crashes)
    if not new:
        return progress
    progress = replace(progress, crashes=progress.crashes + new, recovered_at=now)
    if progress.crashes < limit:
        return progress
    message = "the canary crashed" + (f" {progress.crashes} times" if progress.crashes > 1 else "")
    return _roll_back(progress, message, "" if state.has_started else state.spec_hash)


def _watch(
    state: RolloutState, waiting: Decision, check: GateCheck | None, now: datetime
) -> Decision:
    """Keep checking the gates of a canary that has traffic outside of a pause.

    Only failures count, since nothing depends on a pass, and a quiet night must reject no model.
    """
    plan, progress, wait = state.plan, waiting.progress, state.wait
    is_serving = bool(progress.weight if state.share is None else state.share) and state.is_updated
    has_series = bool(state.series) or not plan.has_built_in_gates
    is_measurable = has_series and not (state.is_stable_down or (wait and wait.restarts_pause))
    if progress.is_accepted or not (
        progress.is_open and plan.gates and is_serving and is_measurable
    ):
        return waiting._replace(progress=replace(progress, watched_since=None))
    since = progress.measured_since or now
    progress = replace(progress, watched_since=None if progress.serving_since else since)
    if check is not None:
        counted = gate_checks.count_check(replace(state, progress=progress), check, is_final=False)
        is_failed = counted.progress.failures > progress.failures
        progress = replace(counted.progress, checked_at=check.time)
        if counted.is_rejected:
            return Decision(_reject(state.plan, progress, counted.problem, check))
        return Decision(replace(progress, message=counted.problem) if is_failed else progress)
    due = max(since, progress.checked_at or since) + plan.interval
    if now >= due:
        return Decision(progress, waiting.due, needs_check=True)
    return Decision(progress, min(due, waiting.due or due))


def _pause(state: RolloutState, check: GateCheck | None, now: datetime) -> Decision:
    """Serve the step's weight for its pause, and for one interval after a crash."""
    plan, progress = state.plan, _resume(state.progress, now)
    since = progress.serving_since or now
    pause = plan.steps[progress.step - 1].pause
    end = since + (max(pause, plan.interval) if plan.gates else pause)
    end += timedelta(seconds=progress.suspended_seconds)
    if progress.recovered_at:
        end = max(end, progress.recovered_at + plan.interval)
    pausing = f"pausing until {format_timestamp(end)}"
    if progress.serving_since is None or state.progress.suspended_since or not plan.gates:
        progress = replace(
            progress, serving_since=since, waiting_since=None, watched_since=None, message=pausing
        )
    if not plan.gates:
        return Decision(_advance(plan, progress)) if now >= end else Decision(progress, end)
    if check is not None:
        checked = replace(state, progress=replace(progress, message=pausing))
        return Decision(_apply_check(checked, check, end))
    last_check = max(since, progress.checked_at or since)
    due = last_check + plan.interval
    if last_check < end:  # the final check is at the end of the pause
        due = min(due, end)
    return Decision(progress, needs_check=True) if now >= due else Decision(progress, due)


def apply_comparison(state: RolloutState, comparison: Comparison, now: datetime) -> Progress:
    """Record a finished comparison. One failure is enough, since it covers many requests."""
    progress = replace(state.progress, comparison=comparison, checked_at=now)
    message = f"comparison {comparison.result.lower()}: {comparison.summary}"
    if comparison.result == "Failed":
        return _roll_back(progress, message)
    if comparison.result == "Inconclusive":
        limit = state.plan.max_inconclusive
        progress = replace(progress, inconclusive=progress.inconclusive + 1)
        message += f" (attempt {progress.inconclusive} of {limit})"
        if progress.inconclusive >= limit:
            return _roll_back(progress, message)
    return replace(progress, message=message)


def _wait_for_comparison(state: RolloutState, now: datetime) -> Decision:
    """Ask for a comparison once both versions are ready, and again after an inconclusive one."""
    if state.wait:
        return _wait(state, state.wait, now)
    progress = replace(state.progress, waiting_since=None)
    if progress.checked_at and now < (due := progress.checked_at + state.plan.interval):
        return Decision(progress, due)
    message = "comparing the canary with the stable version"
    if state.is_stop_due:
        message = "recording the stable version's answers, before its only pod stops"
    return Decision(replace(progress, message=message), needs_check=True)


def _wait(state: RolloutState, wait: Wait, now: datetime) -> Decision:
    """Stop the pause, and roll back once the canary has been late for the plan's timeout."""
    progress, timeout = state.progress, state.plan.ready_timeout
    message = f"waiting for {wait.subject}"
    if _is_costing_a_pod(state):
        return _wait_during_outage(state, wait, now)
    # The routes that take a crashed canary's share away, or give it back, belong to its crash.
    is_interrupted = progress.suspended_since or progress.recovered_at
    if wait.is_start or (wait.restarts_pause and not is_interrupted):
        progress = replace(rollouts.reset_clocks(progress), waiting_since=progress.waiting_since)
    elif progress.serving_since:
        progress = replace(progress, suspended_since=progress.suspended_since or now)
    if state.is_stable_down:  # a rollback would help no client
        return Decision(replace(_stop_timeout(progress, now), message=message))
    progress = replace(progress, message=message)
    if progress.is_accepted or not (timeout and wait.times_out):
        return Decision(_stop_timeout(progress, now))
    since = progress.waiting_since or now
    deadline = since + timeout - timedelta(seconds=progress.waited_seconds)
    if now < deadline:
        return Decision(replace(progress, waiting_since=since), deadline)
    is_unstarted = wait.is_start or not state.has_started
    return Decision(
        _roll_back(progress, f"timed out {message}", state.spec_hash if is_unstarted else "")
    )


def _is_costing_a_pod(state: RolloutState) -> bool:
    """Return whether the stable version has given up a pod for a canary that has no traffic."""
    size = state.progress.size
    if not (size and size.outage_since and size.exchange_at) or state.is_stable_down:
        return False
    return size.is_stable_stopped or not (size.basis and size.basis.served)


def _wait_during_outage(state: RolloutState, wait: Wait, now: datetime) -> Decision:
    """Wait for the canary that has the only pod, and restart the stable version at the timeout.

    The timeout applies whatever the canary waits for.
    """
    progress, message = state.progress, f"waiting for {wait.subject}"
    since = progress.waiting_since or now
    deadline = since + (state.plan.ready_timeout or DEFAULT_OUTAGE_TIMEOUT)
    has_crashed = progress.is_accepted and wait.reason == Reason.CRASHED
    if now < deadline and not has_crashed:
        waiting = replace(rollouts.reset_clocks(progress), waiting_since=since, message=message)
        return Decision(waiting, deadline)
    return _give_pod_back(state, message if progress.is_accepted else f"timed out {message}", now)


def _give_pod_back(state: RolloutState, message: str, now: datetime) -> Decision:
    """Roll back a canary that has taken the only pod, or just restart the stable version.

    The latter applies to an accepted model, which cannot be rejected, and waits for its owner's
    next edit instead.
    """
    progress = state.progress
    if not progress.is_accepted:
        return Decision(_roll_back(progress, message, "" if state.has_started else state.spec_hash))
    if progress.size and progress.size.is_stable_stopped:
        size = replace(last_pod.restart_stable(progress.size, now), given_up=message)
        progress = replace(progress, size=size, waiting_since=None)
    return Decision(replace(progress, message=message))


def _stop_timeout(progress: Progress, now: datetime) -> Progress:
    """Stop the readiness timeout, and keep the elapsed time if the canary has crashed before.

    A recovery from a crash must not reset the timeout.
    """
    waited = progress.waited_seconds
    if progress.waiting_since and progress.recovered_at:
        waited += (now - progress.waiting_since).total_seconds()
    return replace(progress, waiting_since=None, waited_seconds=waited)


def _resume(progress: Progress, now: datetime) -> Progress:
    """End a wait. The pause is extended by the time in which the canary did not serve."""
    if progress.serving_since and not progress.suspended_since:
        return progress
    suspended = (now - (progress.suspended_since or now)).total_seconds()
    return replace(
        _stop_timeout(progress, now),
        suspended_since=None,
        suspended_seconds=progress.suspended_seconds + suspended,
        recovered_at=progress.recovered_at and now,
    )


def _apply_check(state: RolloutState, check: GateCheck, end: datetime) -> Progress:
    """Count a check. Missing data is expected early in a step, so it counts only after `end`."""
    is_final = check.time >= end
    counted = gate_checks.count_check(state, check, is_final=is_final)
    progress = hanging_requests.add_to_sample(state, check, counted.progress)
    progress = replace(progress, checked_at=check.time)
    if counted.is_rejected:
        return _reject(state.plan, progress, counted.problem, check)
    if counted.problem:
        return replace(progress, message=counted.problem)
    if is_final:
        return _finish_step(replace(state, progress=progress), check)
    if not progress.requests:
        return progress
    requests = gate_checks.describe_requests(progress)
    return replace(progress, message=f"{progress.message}; {requests}")


def _finish_step(state: RolloutState, check: GateCheck) -> Progress:
    """Advance, unless requests may be hanging that the gates cannot have counted yet."""
    if reason := hanging_requests.find_wait(state, check):
        return replace(state.progress, message=reason)
    return _advance(state.plan, state.progress)


def _advance(plan: Plan, progress: Progress) -> Progress:
    if progress.step < len(plan.steps):
        return rollouts.move_to_step(plan, progress.step + 1, progress)
    if progress.kserve and progress.weight == FULL_PERCENT:
        revision = progress.kserve.revision
        return replace(progress, next_stable=revision, message=f"promoting {revision}")
    return _succeed(plan, progress)


def _succeed(plan: Plan, progress: Progress) -> Progress:
    message = "the plan's steps were skipped" if progress.shortcut else "all steps completed"
    if progress.shortcut == "Accepted":
        message += ", because the model is already accepted"
    elif not (progress.shortcut or plan.gates):
        message += "; no gate checked live requests"
    elif progress.requests:
        message += f"; the gates checked {progress.requests:,} requests"
    return replace(progress, phase="Succeeded", message=message)


def _roll_back(progress: Progress, message: str, unstarted_spec: str = "") -> Progress:
    rejected = replace(progress, phase="RolledBack", weight=0, message=message)
    return replace(rejected, unstarted_spec=unstarted_spec, is_gradual=progress.size is not None)
