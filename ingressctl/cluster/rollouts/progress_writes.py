"""Connect a rollout to the write plan: wait for its routes, then store and report its progress."""

from collections.abc import Iterator
from datetime import datetime
from typing import Literal

from ingressctl.api.kinds import INFERENCE_SERVICE
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.rollout_waits import POD_WAITS, Reason, Wait
from ingressctl.api.kserve.rollouts import Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.results.outcome import Event
from ingressctl.core.routing import alias_service
from ingressctl.core.status import conditions, outage_events, route_status
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes.planner import WritePlan

_TOPIC = "Rollout"


def wait_for_routes(state: RolloutState, result: ReconcileResult, delay: float) -> RolloutState:
    """Make the rollout wait until its routes are written, accepted and propagated.

    The propagation `delay` only postpones the start of a pause. A running pause continues while
    proxies reconnect to a restarted controller.
    """
    if state.progress.kserve:  # KServe's split is in none of these routes
        return state
    changed = set(map(ref_of, (*result.changes.created, *result.changes.changed)))
    is_kept = bool(result.errors or result.outcome.keep.names)
    routes = alias_service.list_routing(result.output.objects)
    is_written = not is_kept and changed.isdisjoint(map(ref_of, routes))
    if state.is_split_by_routes:
        state = replace(state, is_share_final=is_written and not delay)
    is_ready = conditions.get_status(result.status or {}, result.outcome.ready_condition) == "True"
    is_paused = state.progress.serving_since and not state.progress.suspended_since
    size = state.progress.size
    has_no_pod = size and size.is_stable_stopped and state.progress.held
    lacks_pods = state.has_shortage or state.is_stop_due or has_no_pod  # so it cannot become Ready
    if state.wait or (is_written and (is_ready or lacks_pods) and (is_paused or not delay)):
        return state
    wait = Wait(Reason.GATEWAY, "the weight to reach the gateway", _keeps_series(state, result))
    return replace(state, wait=wait)


def _keeps_series(state: RolloutState, result: ReconcileResult) -> bool:
    """Return whether a running pause stays valid, as when an upgrade adds a rule or a route.

    A series that is not known to be named after its backend may follow the position of a rule.
    """
    if state.progress.serving_since is None:
        return False
    edited = set(map(ref_of, result.changes.changed))
    is_edited = not edited.isdisjoint(map(ref_of, result.output.objects))
    return not is_edited or all(series.backend for series in state.series)


def add_observations(state: RolloutState, progress: Progress, stored: Progress | None) -> Progress:
    """Add the served share, the wait and any outage to the decided progress.

    The recorded share falls only once the gateways serve the lower one.
    """
    share = progress.weight if state.share is None else state.share
    if not state.is_share_final and stored and stored.has_same_model(progress):
        share = max(share, stored.share)
    progress = replace(progress, served=None if share == progress.weight else share)
    if progress.size and progress.size.wanted and not progress.size.leaving:
        settled = share if state.is_share_final else progress.size.settled_share
        progress = replace(progress, size=replace(progress.size, settled_share=settled))
    is_open = (progress.is_open and not progress.is_reverted) or progress.stage == "RollingBack"
    progress = replace(progress, wait=state.wait.reason.value if state.wait and is_open else "")
    service = Ref(*INFERENCE_SERVICE, state.names["namespace"], state.names["name"])
    is_down = state.is_stable_down and not progress.is_accepted
    return rollouts.add_outage(progress, service, is_down=is_down, is_lost=state.is_stable_lost)


def time_shortage(progress: Progress, stored: Progress | None, now: datetime) -> Progress:
    """Record since when the rollout has waited for pods. Any change of its share is progress."""
    if progress.wait not in POD_WAITS:
        return replace(progress, short_since=None)
    is_same = stored and stored.has_same_model(progress) and stored.share == progress.share
    return replace(progress, short_since=(stored and is_same and stored.short_since) or now)


def add_progress(plan: WritePlan, obj: Raw, progress: Progress) -> WritePlan:
    """Add the progress and its Events. Routes follow a new weight only once it is stored."""
    stored = rollouts.read_progress(obj)
    if progress == stored and plan.status is None:
        return plan
    current = route_status.decode(obj, is_shared=plan.shares_status).get("status") or {}
    return replace(
        plan,
        status=rollouts.with_progress(plan.status or current, progress),
        events=(*plan.events, *_build_events(stored, progress)),
        is_transient=plan.is_transient and progress == stored,
    )


def _build_events(old: Progress | None, new: Progress) -> Iterator[Event]:
    """Yield the Events for a change of a rollout's progress.

    A bypass is left to the reconciler, because in Standard mode it need not have a progress.
    """
    if new.is_stable_down and not (old and old.is_stable_down):
        yield _build_event("Warning", "RolloutStableDown", new, new.outage)
    yield from outage_events.build(old, new)
    if new.size and new.size.exchange_at and not (old and old.size and old.size.exchange_at):
        text = f"the stable version now gives up pods to the canary: {new.size.exchange.cause}"
        yield _build_event("Normal", "RolloutExchangeStarted", new, text)
    if old is not None and old.has_same_model(new) and _get_position(old) == _get_position(new):
        yield from _report_check(old, new)
    elif new.stage == "RollingBack":
        yield _build_event("Warning", "RolloutRollingBack", new)
    elif new.stage == "RolledBack":
        yield _build_event("Warning", "RolloutRolledBack", new)
    elif new.stage in ("Succeeded", "AwaitingApproval") and not new.is_idle:
        yield _build_event("Normal", "RolloutSucceeded", new)
    elif new.phase == "Progressing" and not new.held:
        yield _build_event("Normal", "RolloutStepStarted", new, f"weight {new.weight}%")


def _report_check(old: Progress, new: Progress) -> Iterator[Event]:
    if old.needs_comparison and new.comparison and not new.needs_comparison:
        yield _build_event("Normal", "RolloutComparisonPassed", new)
    elif new.crashes > old.crashes:
        text = f"crash {new.crashes} is within the plan's limit"
        yield _build_event("Warning", "RolloutCanaryCrashed", new, text)
    elif new.failures > old.failures:
        yield _build_event("Warning", "RolloutGateFailed", new)
    elif new.inconclusive > old.inconclusive:
        yield _build_event("Warning", "RolloutGateInconclusive", new)


def _build_event(
    kind: Literal["Normal", "Warning"], reason: str, progress: Progress, text: str = ""
) -> Event:
    subject = f"Canary {progress.canary}"
    if not progress.shortcut:
        subject += f", step {progress.step} of {progress.steps}"
    return Event(kind, reason, f"{subject}: {text or progress.summary}", _TOPIC)


def _get_position(progress: Progress) -> tuple[object, ...]:
    ending = progress.stage if progress.phase != "Progressing" or progress.is_reverted else ""
    return ending, progress.step, progress.weight, progress.held
