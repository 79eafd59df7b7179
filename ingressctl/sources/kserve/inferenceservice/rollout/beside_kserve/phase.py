"""Add a rollout to the outcome of a service whose Knative Service is written by KServe.

This runs whatever became of the service's routes, so no error there keeps a bad model's share.
"""

from __future__ import annotations

from datetime import datetime

from ingressctl.api.kserve import rollout_holds, rollout_plans, rollouts
from ingressctl.api.kserve.configmaps import ConfigError
from ingressctl.api.kserve.rollout_plans import Duration, Plan, Step
from ingressctl.api.kserve.rollouts import Observed, Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, is_terminating
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core import findings
from ingressctl.core.results.outcome import Event, Finding, Outcome
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice.rollout import (
    acceptance,
    comparison,
    decision,
    gate_metrics,
    next_stable,
    observation,
    obstacles,
    storage,
    target,
)
from ingressctl.sources.kserve.inferenceservice.rollout.beside_kserve import (
    history,
    revisions,
    scopes,
    traffic,
)
from ingressctl.sources.kserve.inferenceservice.rollout.beside_kserve.revisions import Revisions
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.views import DISABLE_AUTO_UPDATE


def reconcile(obj: Raw, outcome: Outcome, reader: Reader, now: datetime) -> Outcome:
    """Return the outcome with the rollout's progress, and with the writes that KServe follows."""
    scope = scopes.build(obj, reader)
    if scope is None or is_terminating(obj) or scope.service.stopped:
        return outcome
    if scope.mode != "Knative" and not reader.settings.has_only_rollouts:
        return outcome  # the routes have the weight
    if outcome.status is None:
        outcome = replace(outcome, status=scope.service.status)
    if rollouts.PLAN_ANNOTATION not in scope.service.annotations:
        return storage.write(scope, outcome, None, None)
    if ignored := obstacles.check_controller(scope):
        return _warn(outcome, "RolloutPlanIgnored", ignored)
    if errors := target.find_errors(scope.service, scope.mode):
        finding = Finding.of_error(codes.REJECTED_AT_ADMISSION, scope.service.ref, errors[0])
        return outcome if outcome.errors else _warn(outcome, "RolloutPlanIgnored", finding)
    plan = rollout_plans.parse(scope.service.annotations[rollouts.PLAN_ANNOTATION])
    return _roll_out(scope, plan, plan.component, outcome, now)


def _roll_out(
    scope: ServiceScope, plan: Plan, component: str, outcome: Outcome, now: datetime
) -> Outcome:
    seen = revisions.observe(scope, component)
    past, observed = history.load(scope, plan, component, seen)
    stamp = _renew_stamp(past.progress, observed)
    if stamp:
        seen = replace(seen, is_ready=False, is_routed=False)

    progress = _decide(scope, plan, component, past, seen)
    progress = replace(progress, kserve=observed)
    state = _observe(scope, plan, progress, seen)
    percent = traffic.select_percent(scope, state.plan, state.progress, seen)
    patches = traffic.build_spec_patches(scope, component, percent, stamp)

    try:
        found, obstacle = gate_metrics.check(scope, plan, component)
    except ConfigError as error:
        found, obstacle = (), str(error)
    state = comparison.add_job(scope, gate_metrics.add_series(scope, state, outcome, obstacle))
    outcome = replace(
        gate_metrics.mark_routes(outcome, plan),
        rollout=state,
        patches=(*outcome.patches, *patches),
        findings=(*outcome.findings, *found, *acceptance.check(scope, past, progress)),
    )
    outcome = _wait_for_kserve(scope, outcome, state, observed, seen.unapplied, now)
    progress = outcome.rollout.progress if outcome.rollout else progress
    return storage.write(scope, outcome, progress, past.record.add_result(progress))


def _renew_stamp(stored: Progress | None, observed: Observed) -> str:
    """Return a new stamp if the runtime of a canary that may get traffic was edited, else "".

    KServe may apply that edit much later, together with the next weight.
    """
    if stored is None or stored.kserve is None or not observed.revision:
        return ""
    if stored.is_complete or stored.phase == "RolledBack" or stored.next_stable:
        return ""
    before = stored.kserve
    has_same_revision = (before.stamp, before.revision) == (observed.stamp, observed.revision)
    if has_same_revision and before.source != observed.source:
        return scopes.compute_stamp(observed.stamp, observed.source)
    return ""


def _decide(
    scope: ServiceScope, plan: Plan, component: str, past: acceptance.History, seen: Revisions
) -> Progress:
    """Return the progress, and put a revision that is due for promotion in the status draft."""
    stored, model = past.progress, revisions.identify(scope, seen.latest)
    if stored and seen.latest and stored.next_stable == seen.latest:
        progress = stored
    else:
        is_stable = seen.latest == seen.stable
        progress = decision.decide_observed(
            scope, plan, component, past, model, is_stable=is_stable
        )
        progress = comparison.hold(decision.select_plan(scope, plan, progress), progress)
        progress = next_stable.inherit(scope, progress, stored)
        if seen.latest and progress.shortcut == "Accepted" and progress.phase == "Progressing":
            progress = replace(progress, next_stable=seen.latest)
    if seen.latest and progress.next_stable == seen.latest:
        traffic.promote_if_ready(scope, progress)
    return progress


def _observe(scope: ServiceScope, plan: Plan, progress: Progress, seen: Revisions) -> RolloutState:
    plan = decision.select_plan(scope, plan, progress)
    is_promoting = bool(seen.latest) and progress.next_stable == seen.latest
    overtaken = "" if is_promoting else next_stable.describe_wait(progress)
    if is_promoting and not progress.shortcut:  # the checks are over, and nothing can fail
        plan = Plan((Step(FULL_PERCENT),) * progress.step)
    if overtaken:
        plan = replace(plan, ready_timeout=Duration())
    return RolloutState(
        plan,
        progress,
        observation.build_names(scope, seen.latest, seen.stable),
        is_updated=seen.is_ready and not overtaken,
        waiting_for=overtaken or traffic.describe_wait(scope, plan, progress, seen),
        kserve_status=traffic.build_status_patch(scope, progress.canary),
    )


def _wait_for_kserve(
    scope: ServiceScope,
    outcome: Outcome,
    state: RolloutState,
    observed: Observed,
    unapplied: str,
    now: datetime,
) -> Outcome:
    """Report a write that KServe does not follow. The model is not at fault, so nothing fails."""
    if state.kserve_status and not unapplied:
        unapplied = "keep the stable revision"
    is_halted = bool(unapplied) and (observed.is_halted or traffic.is_overdue(scope, now))
    progress = replace(state.progress, kserve=replace(observed, is_halted=is_halted))
    state = replace(state, progress=progress)
    if unapplied:
        state = replace(state, plan=replace(state.plan, ready_timeout=Duration()))
    if not is_halted:
        return replace(outcome, rollout=state)
    remedy = "check that KServe's controller runs, and read its log and the service's Events"
    if scope.service.annotations.get(DISABLE_AUTO_UPDATE) == "true":
        remedy = f"remove the annotation {DISABLE_AUTO_UPDATE}"
    finding = Finding.of(
        codes.KSERVE_IGNORES_ROLLOUT,
        scope.service.ref,
        path=f"spec.{progress.canary}.{rollout_holds.PERCENT_FIELD}",
        action=unapplied,
        remedy=remedy,
    )
    waiting_for = f"KServe to {unapplied}; the rollout has halted ({finding.code})"
    state = replace(state, is_updated=False, waiting_for=waiting_for)
    return _warn(replace(outcome, rollout=state), "RolloutHalted", finding)


def _warn(outcome: Outcome, reason: str, finding: Finding) -> Outcome:
    message = f"{findings.format_message(finding)}; {findings.format_help(finding)}"
    return replace(
        outcome,
        findings=(*outcome.findings, finding),
        events=(*outcome.events, Event("Warning", reason, message)),
    )
