"""Advance rollouts on the leader. Gates and comparisons run as background tasks, not in workers."""

import asyncio
from collections.abc import Callable, Coroutine
from datetime import datetime
from functools import partial
from typing import NamedTuple

from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.rollouts import ComparedBackend, Comparison, ComparisonJob, RolloutState
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref
from ingressctl.cluster.background_task import PerOwnerTask
from ingressctl.cluster.rollouts import progress_writes
from ingressctl.cluster.rollouts.comparison.recordings import Recording, Recordings
from ingressctl.cluster.rollouts.gate_comparer import GateComparer
from ingressctl.cluster.rollouts.gate_reader import GateReader
from ingressctl.cluster.telemetry.rollout_metrics import RolloutCollector
from ingressctl.core import waits
from ingressctl.core.control_annotations import is_paused
from ingressctl.finding_codes import codes
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes.planner import WritePlan
from ingressctl.rollouts import step_machine
from ingressctl.rollouts.gate_checks import GateCheck
from ingressctl.rollouts.step_machine import Decision


class _PendingCheck(NamedTuple):
    state: RolloutState
    task: asyncio.Task[GateCheck | None]


class _PendingComparison(NamedTuple):
    key: tuple[object, ...]
    task: asyncio.Task[Comparison]
    waiting_for: str = ""


class _PendingWake(NamedTuple):
    backend: ComparedBackend
    task: asyncio.Task[None]


class RolloutDriver(PerOwnerTask[_PendingCheck | _PendingComparison | _PendingWake]):
    """Adds rollout progress to write plans. `requeue` is called when a gate check finishes.

    Without a `comparer`, as in a dry run, no model is called and no comparison passes.
    """

    def __init__(
        self,
        gates: GateReader,
        requeue: Callable[[Ref], None],
        metrics: RolloutCollector | None = None,
        comparer: GateComparer | None = None,
    ) -> None:
        super().__init__()
        self._metrics = metrics or RolloutCollector()
        self._gates, self._requeue, self._comparer = gates, requeue, comparer
        self._recordings = Recordings()

    def advance(
        self, obj: Raw, result: ReconcileResult, plan: WritePlan, *, delay: float, now: datetime
    ) -> WritePlan:
        """Return the plan with the next progress. Routes need `delay` more seconds to propagate."""
        ref, state = result.ref, result.outcome.rollout
        is_bypassed = any(
            item.code == codes.MODEL_BYPASSES_PLAN for item in result.outcome.findings
        )
        if state is None or is_paused(obj):
            self.forget(ref)
            self._metrics.record_bypass(ref, is_bypassed)
            return plan
        state, check = progress_writes.wait_for_routes(state, result, delay), None
        state = self._add_answers(ref, state)
        if _has_lost_answers(state):
            super().forget(ref)
            decision = step_machine.restart_for_answers(state, now)
        elif state.idle_canary:
            self._wake(ref, state.idle_canary)
            decision = step_machine.decide(state, None, now)
        elif state.comparison_job and not (state.is_stop_due and state.has_answers):
            decision = self._decide_by_comparison(ref, state, state.comparison_job, now)
        else:
            check = self._take_check(ref, state)
            decision = self._decide_by_gates(ref, state, check, now)
        remaining = (decision.due - now).total_seconds() if decision.due else None
        requeue_after = waits.select_earliest(plan.requeue_after, delay, remaining)
        stored = rollouts.read_progress(obj)
        progress = progress_writes.add_observations(state, decision.progress, stored)
        progress = progress_writes.time_shortage(progress, stored, now)
        self._metrics.record(ref, progress, _list_values(state, check))
        self._metrics.record_bypass(ref, is_bypassed)
        plan = progress_writes.add_progress(plan, obj, progress)
        return replace(plan, requeue_after=requeue_after)

    def forget(self, ref: Ref) -> None:
        """Cancel a rollout's gate check, and stop exporting it."""
        super().forget(ref)
        self._gates.forget(ref)
        self._metrics.forget(ref)
        self._recordings.forget(ref)

    def step_down(self) -> None:
        """Cancel all gate checks. The next leader exports the rollouts."""
        self._metrics.clear()
        self._gates.clear()
        self._recordings.clear()
        for ref in tuple(self._owners):
            self.forget(ref)

    async def stop(self) -> None:
        """Cancel all gate checks and comparisons, and wait for them to end."""
        await super().stop()
        if self._comparer:
            await self._comparer.close()

    def _start[T](self, ref: Ref, work: Coroutine[object, object, T]) -> asyncio.Task[T]:
        task = asyncio.create_task(work)
        task.add_done_callback(lambda done: None if done.cancelled() else self._requeue(ref))
        return task

    def _add_answers(self, ref: Ref, state: RolloutState) -> RolloutState:
        if not (state.progress.phase == "Progressing" and state.progress.needs_comparison):
            self._recordings.forget(ref)
        return replace(state, has_answers=bool(self._recordings.get(ref, _identify_answers(state))))

    def _select_recording(
        self, ref: Ref, state: RolloutState, job: ComparisonJob
    ) -> Recording | None:
        if job.answers == "record":
            return self._recordings.start(ref, _identify_answers(state))
        is_replayed = job.answers == "replay"
        return self._recordings.get(ref, _identify_answers(state)) if is_replayed else None

    def _wake(self, ref: Ref, backend: ComparedBackend) -> None:
        pending = self._owners.get(ref)
        if self._comparer and not (
            isinstance(pending, _PendingWake) and pending.backend == backend
        ):
            super().forget(ref)
            task = self._start(ref, self._comparer.wake(ref.namespace, backend))
            self._owners[ref] = _PendingWake(backend, task)

    def _decide_by_comparison(
        self, ref: Ref, state: RolloutState, job: ComparisonJob, now: datetime
    ) -> Decision:
        """Start a comparison if one is due, or apply the result of a finished one.

        A result is kept until it is stored, so that a failed write repeats no request.
        """
        key = (job, state.progress.revision, state.progress.checked_at)
        pending = self._owners.get(ref)
        if not isinstance(pending, _PendingComparison) or pending.key != key:
            super().forget(ref)
            pending = None
        if pending and pending.task.done():
            if job.answers == "record":  # it has failed, because the answers are missing
                self._recordings.forget(ref)
            decision = Decision(step_machine.apply_comparison(state, pending.task.result(), now))
        else:
            decision = step_machine.decide(state, None, now)
        if decision.needs_check and pending and pending.waiting_for:
            # A slow termination is not the canary's fault, so `readyTimeout` does not apply.
            message = f"waiting for {pending.waiting_for}"
            decision = Decision(replace(decision.progress, message=message))
        if decision.needs_check and pending is None and self._comparer:
            recording = self._select_recording(ref, state, job)
            work = self._comparer.compare(ref, job, partial(self._report_wait, ref), recording)
            self._owners[ref] = _PendingComparison(key, self._start(ref, work))
        return decision

    def _report_wait(self, ref: Ref, waiting_for: str) -> None:
        pending = self._owners.get(ref)
        if isinstance(pending, _PendingComparison) and pending.waiting_for != waiting_for:
            self._owners[ref] = pending._replace(waiting_for=waiting_for)
            self._requeue(ref)

    def _decide_by_gates(
        self, ref: Ref, state: RolloutState, check: GateCheck | None, now: datetime
    ) -> Decision:
        decision = step_machine.decide(state, check, now)
        if not decision.progress.is_open:
            self._gates.forget(ref)
        is_due = decision.needs_check or self._gates.needs_baseline(ref, state)
        if is_due and ref not in self._owners:
            task = self._start(ref, self._gates.check(ref, state, now))
            self._owners[ref] = _PendingCheck(state, task)
        return decision

    def _take_check(self, ref: Ref, state: RolloutState) -> GateCheck | None:
        """Return a finished check once, unless the rollout has changed since it started."""
        pending = self._owners.get(ref)
        if not isinstance(pending, _PendingCheck) or pending.state != state:
            super().forget(ref)
            return None
        if not pending.task.done():
            return None
        del self._owners[ref]
        return pending.task.result()


def _identify_answers(state: RolloutState) -> tuple[object, ...]:
    """Return the key of the stable version's recorded responses.

    Each model and attempt gets a new recording, because the requests may have changed with it.
    """
    return state.names["stable"], state.progress.revision


def _has_lost_answers(state: RolloutState) -> bool:
    progress, size = state.progress, state.progress.size
    is_down = size and size.is_stable_stopped and size.outage_since
    is_due = progress.phase == "Progressing" and progress.needs_comparison
    return bool(is_down) and is_due and not state.has_answers


def _list_values(state: RolloutState, check: GateCheck | None) -> dict[str, float] | None:
    if check is None or state.progress.held:
        return None
    results = zip(state.plan.gates, check.results, strict=True)
    return {gate.title: result.value for gate, result in results if result.value is not None}
