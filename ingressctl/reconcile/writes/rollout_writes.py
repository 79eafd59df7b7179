"""Connect a rollout to the write plan: wait for its routes, then store and report its progress."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.rollouts import Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.results.outcome import Event
from ingressctl.core.status import conditions, route_status
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes.planner import WritePlan

_TOPIC = "Rollout"


def wait_for_routes(state: RolloutState, result: ReconcileResult, delay: float) -> RolloutState:
    """Make the rollout wait until its routes are written, accepted and propagated.

    The propagation `delay` only postpones the start of a pause. A running pause continues while
    proxies reconnect to a restarted controller.
    """
    if state.waiting_for or state.progress.kserve:  # KServe's split is in none of these routes
        return state
    unwritten = set(map(ref_of, (*result.changes.created, *result.changes.changed)))
    if (
        result.errors
        or result.outcome.keep.names
        or not unwritten.isdisjoint(map(ref_of, result.output.objects))
        or conditions.get_status(result.status or {}, result.outcome.ready_condition) != "True"
        or (delay and state.progress.serving_since is None)
    ):
        return replace(state, waiting_for="the weight to reach the gateway")
    return state


def wait_for_promotion(state: RolloutState, progress: Progress) -> Progress:
    """Postpone the success of KServe's latest revision until it is the stable one."""
    if progress.kserve is None or not progress.is_complete or state.progress.is_complete:
        return progress
    revision = state.names["canary"]
    if revision == state.names["stable"]:
        return replace(progress, next_stable="")
    message = f"waiting for Knative to route {progress.weight}% to {revision}"
    return replace(progress, phase="Progressing", message=message, next_stable=revision)


def add_progress(
    plan: WritePlan, obj: Raw, progress: Progress, kserve_status: Raw | None = None
) -> WritePlan:
    """Add the progress and its Events. Routes follow a new weight only once it is stored."""
    stored = rollouts.read_progress(obj)
    if progress == stored and plan.status is None and not kserve_status:
        return plan
    current = route_status.decode(obj, is_shared=plan.shares_status).get("status") or {}
    return replace(
        plan,
        status=rollouts.with_progress(plan.status or current, progress),
        events=(*plan.events, *_build_events(stored, progress)),
        is_transient=plan.is_transient and progress == stored and not kserve_status,
        kserve_status=kserve_status,
    )


def _build_events(old: Progress | None, new: Progress) -> Iterator[Event]:
    subject = f"Canary {new.canary}, step {new.step} of {new.steps}"
    if old is not None and old.has_same_model(new) and _get_position(old) == _get_position(new):
        if old.needs_comparison and new.comparison and not new.needs_comparison:
            yield Event("Normal", "RolloutComparisonPassed", f"{subject}: {new.message}", _TOPIC)
        elif new.failures > old.failures:
            yield Event("Warning", "RolloutGateFailed", f"{subject}: {new.message}", _TOPIC)
        elif new.inconclusive > old.inconclusive:
            yield Event("Warning", "RolloutGateInconclusive", f"{subject}: {new.message}", _TOPIC)
    elif new.phase == "RolledBack":
        yield Event("Warning", "RolloutRolledBack", f"{subject}: {new.message}", _TOPIC)
    elif new.phase == "Succeeded":
        yield Event("Normal", "RolloutSucceeded", f"{subject}: {new.message}", _TOPIC)
    elif not new.held:
        yield Event("Normal", "RolloutStepStarted", f"{subject}: weight {new.weight}%", _TOPIC)


def _get_position(progress: Progress) -> tuple[object, ...]:
    return progress.phase, progress.step, progress.weight, progress.held
