"""Advance rollouts on the leader. Gates and comparisons run as background tasks, not in workers."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Coroutine
from datetime import datetime
from functools import partial
from typing import NamedTuple, TypeVar

from ingressctl.api.formats import request_metrics
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.rollouts import ComparedBackend, Comparison, ComparisonJob, RolloutState
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref
from ingressctl.cluster.background_task import PerOwnerTask
from ingressctl.cluster.fairness import NestedLimiter
from ingressctl.cluster.rollouts import progress_writes, prometheus
from ingressctl.cluster.rollouts.gate_comparer import GateComparer
from ingressctl.cluster.telemetry.rollout_metrics import RolloutCollector
from ingressctl.core import waits
from ingressctl.core.control_annotations import is_paused
from ingressctl.finding_codes import codes
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes.planner import WritePlan
from ingressctl.rollouts import gate_checks, step_machine
from ingressctl.rollouts.gate_checks import GateCheck, GateResult
from ingressctl.rollouts.step_machine import Decision

QUERY_TIMEOUT_SECONDS = 10.0
MAX_CONCURRENT_QUERIES, MAX_QUERIES_PER_NAMESPACE = 32, 8
MAX_ERROR_LENGTH = 300

T = TypeVar("T")


class _PendingCheck(NamedTuple):
    state: RolloutState
    task: asyncio.Task[GateCheck]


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
        prometheus_url: str,
        requeue: Callable[[Ref], None],
        credentials: prometheus.Credentials = prometheus.NO_CREDENTIALS,
        metrics: RolloutCollector | None = None,
        comparer: GateComparer | None = None,
    ) -> None:
        super().__init__()
        self._metrics = metrics or RolloutCollector()
        self._url, self._credentials = prometheus_url, credentials
        self._requeue, self._comparer = requeue, comparer
        self._slots = NestedLimiter(MAX_CONCURRENT_QUERIES, MAX_QUERIES_PER_NAMESPACE)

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
        if state.idle_canary:
            self._wake(ref, state.idle_canary)
            decision = step_machine.decide(state, None, now)
        elif state.comparison_job:
            decision = self._decide_by_comparison(ref, state, state.comparison_job, now)
        else:
            check = self._take_check(ref, state)
            decision = self._decide_by_gates(ref, state, check, now)
        remaining = (decision.due - now).total_seconds() if decision.due else None
        requeue_after = waits.select_earliest(plan.requeue_after, delay, remaining)
        progress = progress_writes.add_observations(
            state, decision.progress, rollouts.read_progress(obj)
        )
        self._metrics.record(ref, progress, _list_values(state, check) if check else None)
        self._metrics.record_bypass(ref, is_bypassed)
        plan = progress_writes.add_progress(plan, obj, progress)
        return replace(plan, requeue_after=requeue_after)

    def forget(self, ref: Ref) -> None:
        """Cancel a rollout's gate check, and stop exporting it."""
        super().forget(ref)
        self._metrics.forget(ref)

    def step_down(self) -> None:
        """Cancel all gate checks. The next leader exports the rollouts."""
        self._metrics.clear()
        for ref in tuple(self._owners):
            self.forget(ref)

    async def stop(self) -> None:
        """Cancel all gate checks and comparisons, and wait for them to end."""
        await super().stop()
        if self._comparer:
            await self._comparer.close()

    def _start(self, ref: Ref, work: Coroutine[object, object, T]) -> asyncio.Task[T]:
        task = asyncio.create_task(work)
        task.add_done_callback(lambda done: None if done.cancelled() else self._requeue(ref))
        return task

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
        """A result is kept until it is stored, so that a failed write repeats no request."""
        key = (job, state.progress.revision, state.progress.checked_at)
        pending = self._owners.get(ref)
        if not isinstance(pending, _PendingComparison) or pending.key != key:
            super().forget(ref)
            pending = None
        if pending and pending.task.done():
            decision = Decision(step_machine.apply_comparison(state, pending.task.result(), now))
        else:
            decision = step_machine.decide(state, None, now)
        if decision.needs_check and pending and pending.waiting_for:
            # A slow termination is not the canary's fault, so `readyTimeout` does not apply.
            message = f"waiting for {pending.waiting_for}"
            decision = Decision(replace(decision.progress, message=message))
        if decision.needs_check and pending is None and self._comparer:
            work = self._comparer.compare(ref, job, partial(self._report_wait, ref))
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
        if decision.needs_check and ref not in self._owners:
            task = self._start(ref, self._check_gates(ref.namespace, state, now))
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

    async def _check_gates(self, namespace: str, state: RolloutState, now: datetime) -> GateCheck:
        # This comes first, so that the gates count every request that had ended by then.
        is_idle = await self._is_idle(namespace, state)
        indexes = range(len(state.plan.gates))
        queries = (self._check_gate(namespace, index, state, now) for index in indexes)
        return GateCheck(now, tuple(await asyncio.gather(*queries)), is_idle)

    async def _is_idle(self, namespace: str, state: RolloutState) -> bool:
        """Return whether the canary is known to have no request in progress."""
        expression = request_metrics.build_open_requests(state.series)
        if not expression:
            return False
        try:
            samples = await self._query(namespace, expression)
        except prometheus.PrometheusError:  # the gates report it
            return False
        return [sample.value for sample in samples] == [0]

    async def _check_gate(
        self, namespace: str, index: int, state: RolloutState, now: datetime
    ) -> GateResult:
        gate = state.plan.gates[index]
        try:
            samples = await self._query(namespace, gate_checks.build_query(gate, state, now))
            result = gate_checks.evaluate_gate(gate, [sample.value for sample in samples])
            queries = gate_checks.build_evidence_queries(index, result, state, now)
            counters = [await self._query(namespace, expression) for expression in queries]
        except prometheus.PrometheusError as error:
            return GateResult("inconclusive", f"gate {gate.title}: {error}"[:MAX_ERROR_LENGTH])
        return gate_checks.add_evidence(gate, result, state, *counters)

    async def _query(self, namespace: str, expression: str) -> list[prometheus.Sample]:
        if not self._url:
            raise prometheus.PrometheusError(
                "Prometheus is not configured; set --prometheus-url or the chart's prometheusUrl"
            )
        async with self._slots.hold(namespace):
            return await prometheus.query(
                self._url, expression, timeout=QUERY_TIMEOUT_SECONDS, credentials=self._credentials
            )


def _list_values(state: RolloutState, check: GateCheck) -> dict[str, float]:
    results = zip(state.plan.gates, check.results, strict=True)
    return {gate.title: result.value for gate, result in results if result.value is not None}
