"""Add a rollout to the outcome of a service whose Knative Service is written by KServe.

This runs whatever became of the service's routes, so no error there keeps a bad model's share.
"""

from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.kserve import rollout_plans, rollouts
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.kserve.inferenceservices import COMPONENTS
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.kserve.rollouts import Observed, Pin, Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, is_terminating, ref_of
from ingressctl.core.results.outcome import Event, Finding, Outcome
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.rollouts import verdicts
from ingressctl.rollouts.pools import Sizing
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import restored_revisions
from ingressctl.sources.kserve.rollouts import (
    acceptance,
    comparison,
    decision,
    gate_metrics,
    model_identity,
    obstacles,
    pod_pools,
    scopes,
    storage,
    target,
)
from ingressctl.sources.kserve.rollouts.knative import (
    next_stable,
    quick_returns,
    revision_sizes,
    revision_state,
    revision_traffic,
    revision_upkeep,
)
from ingressctl.sources.kserve.rollouts.pinned_routes import halts, history, pinning, revisions
from ingressctl.sources.kserve.rollouts.pinned_routes.pinning import Traffic
from ingressctl.sources.kserve.rollouts.pinned_routes.revisions import Component


def reconcile(obj: Raw, outcome: Outcome, reader: Reader, now: datetime) -> Outcome:
    """Return the outcome with the rollout's progress, and with the patches that pin its Routes."""
    scope = scopes.build(obj, reader)
    if scope is None or is_terminating(obj) or scope.service.stopped:
        return outcome
    if scope.mode != "Knative" and not reader.settings.has_only_rollouts:
        return outcome  # the routes have the weight
    if outcome.status is None:
        outcome = replace(outcome, status=scope.service.status)
    if rollouts.PLAN_ANNOTATION not in scope.service.annotations:
        return _release(scope, outcome, now)
    if ignored := obstacles.check_controller(scope):
        return acceptance.warn(outcome, "RolloutPlanIgnored", ignored)
    if errors := target.find_errors(scope.service, scope.mode):
        finding = Finding.of_error(codes.REJECTED_AT_ADMISSION, scope.service.ref, errors[0])
        return (
            outcome if outcome.errors else acceptance.warn(outcome, "RolloutPlanIgnored", finding)
        )
    plan = rollout_plans.parse(scope.service.annotations[rollouts.PLAN_ANNOTATION])
    return _roll_out(replace(scope, now=now), plan, outcome, now)


def _roll_out(scope: ServiceScope, plan: Plan, outcome: Outcome, now: datetime) -> Outcome:
    stored = rollouts.read_progress(scope.service.raw)
    canary, *followers = _observe_components(scope, plan.component, stored, now)
    restored_revisions.set_stable(
        scope, canary.name, canary.stable.name
    )  # the draft is not written
    past, observed = history.load(scope, plan, canary)
    if canary.latest.model in past.record.accepted:
        canary, *followers = quick_returns.resume(scope, (canary, *followers))
    try:
        found, obstacle = gate_metrics.check(scope, plan, canary.name)
    except ConfigError as error:
        found, obstacle = (), str(error)
    progress = _decide(scope, plan, canary, past, observed, obstacle)
    progress = canary.replace_lost_stable(progress)
    record = past.record.add_result(progress)

    sizing = revision_sizes.decide(scope, progress, past.progress, canary, followers)
    limited = pod_pools.apply_share(progress, sizing)
    traffic = _select_traffic(scope, limited, canary, followers, sizing)
    state = _observe(scope, plan, limited, canary, followers, traffic)
    state = pod_pools.add_size(scope, state, progress, sizing)
    progress = state.progress
    if not progress.is_accepted and any(
        item.has_new_model and item.stable.is_down for item in followers
    ):
        state = replace(state, is_stable_down=True)  # the fix waits for the model
    state = comparison.add_job(scope, gate_metrics.add_series(scope, state, outcome, obstacle))
    if state.wait and (halt := halts.check(scope, state.wait, stored, now)):
        observed = replace(observed, is_halted=True, overdue_action=state.wait.subject)
        subject = state.wait.subject + halts.NOTICE
        state = replace(state, wait=state.wait._replace(subject=subject))
        outcome = acceptance.warn(outcome, "RolloutHalted", halt)
    observed = replace(observed, is_quota_full=halts.is_status_blocked(scope, canary))
    pins = {item.name: replace(item.pin, is_waiting=item.has_new_model) for item in followers}
    pins = quick_returns.forget_previous({canary.name: canary.pin, **pins}, progress, stored)
    observed = replace(observed, pins=pins)
    progress = replace(progress, kserve=observed)

    patches = (
        *pinning.pin(canary, traffic[canary.name], record.encode()),
        *(patch for item in followers for patch in pinning.pin(item, traffic[item.name])),
        *revision_sizes.build_patches(
            scope,
            progress,
            state.wait,
            sizing,
            (canary, *followers),
            is_quota_full=observed.is_quota_full,
        ),
        *pinning.unpin(scope, (name for name in COMPONENTS if name not in traffic)),
        *revision_upkeep.restore(scope, (name for name in COMPONENTS if name not in traffic)),
        *pinning.remove_hold(scope.service.raw, progress, canary.service),
    )
    outcome = replace(
        gate_metrics.mark_routes(outcome, plan),
        rollout=replace(state, progress=progress),
        patches=(*outcome.patches, *patches),
        findings=(*outcome.findings, *found),
        events=(*outcome.events, *_warn_of_lost_skip(stored, observed), *_warn_of_lost_pin(canary)),
    )
    return storage.write(scope, acceptance.report(scope, past, progress, outcome), progress, record)


def _observe_components(
    scope: ServiceScope, canary: str, stored: Progress | None, now: datetime
) -> list[Component]:
    """Return the component that is rolled out, and then those that follow it."""
    pins = stored.kserve.pins if stored and stored.kserve else {}
    names = (canary, *target.list_followers(scope.service, canary))
    components = []
    for name in names:
        pin = pins.get(name, Pin())
        component = revisions.observe(scope, name, pin, now)
        if stored:
            previous = quick_returns.find_previous(scope, component.pin.stable, pin, stored)
            component = replace(component, pin=replace(component.pin, previous=previous))
            component = quick_returns.undo_promotion(scope, component, pin, stored)
        components.append(component)
    return components


def _decide(
    scope: ServiceScope,
    plan: Plan,
    canary: Component,
    past: verdicts.History,
    observed: Observed,
    obstacle: str,
) -> Progress:
    """Return the progress. An overtaken revision that is ready becomes the draft's stable one."""
    stored, latest = past.progress, canary.latest
    if stored and latest.name and stored.next_stable == latest.name:
        return replace(stored, model=latest.model, kserve=observed)
    progress = decision.decide_observed(
        scope, plan, canary.name, past, latest.model, is_stable=latest.name == canary.stable.name
    )
    if not canary.is_written and canary.pin.source == canary.source:
        progress = replace(progress, changed_runtime="")  # the pending edit keeps the model
    progress = decision.apply_checks(scope, plan, progress, obstacle)
    progress = next_stable.inherit(scope, progress, stored)
    if latest.name and progress.shortcut == "Accepted" and progress.phase == "Progressing":
        progress = replace(progress, next_stable=latest.name)
    return replace(progress, kserve=observed)


def _find_late(
    scope: ServiceScope, progress: Progress, followers: Sequence[Component]
) -> Component | None:
    return next((item for item in followers if revision_sizes.is_late(scope, item, progress)), None)


def _select_traffic(
    scope: ServiceScope,
    progress: Progress,
    canary: Component,
    followers: Sequence[Component],
    sizing: Sizing,
) -> dict[str, Traffic]:
    """Promote an accepted model together with its followers, once all of them can serve."""
    are_ready = _find_late(scope, progress, followers) is None
    stable = revision_state.read(scope, restored_revisions.get_stable(scope, canary.name))
    # A lost revision is replaced once that decision is stored, or a stale read could undo an abort.
    stored = rollouts.read_progress(scope.service.raw) or progress
    is_replaced = stable.is_lost and progress.is_complete and stored.is_complete
    is_due = progress.is_next_stable or is_replaced
    if is_due and are_ready and not sizing.wait and canary.latest.is_available:
        stable = canary.latest
    is_released = are_ready and stable.name in ("", canary.latest.name)
    traffic = {canary.name: pinning.route_canary(scope, canary, progress, stable)}
    tags = route_pins.list_tags(canary.routing)
    if targets := revision_sizes.route_leaving(sizing, stable.name, tags):
        traffic[canary.name] = Traffic(stable.name, targets)
    for item in followers:
        traffic[item.name] = pinning.route_follower(scope, item, progress, is_released=is_released)
    return traffic


def _observe(
    scope: ServiceScope,
    plan: Plan,
    progress: Progress,
    canary: Component,
    followers: Sequence[Component],
    traffic: Mapping[str, Traffic],
) -> RolloutState:
    """Return the state for the step machine. Each wait here replaces the one before it."""
    latest, names = (
        canary.latest,
        target.build_names(scope.service, canary.latest.name, canary.stable.name),
    )
    plan = verdicts.select_plan(plan, progress, is_standard=False)
    state = RolloutState(plan, progress, names, True, None)
    if progress.is_complete:
        return state
    state = replace(state, spec_hash=model_identity.hash_spec(scope, canary.name))
    state = revision_traffic.add_share(scope, state, canary.routing, progress.model)
    switched = [item for item in followers if progress.is_next_stable and item.latest.is_available]
    for item in (*switched, canary):
        if not revision_traffic.is_routed(item.routing, traffic[item.name].targets):
            wait = revision_traffic.describe_wait(item.routing, item.latest.name, progress.weight)
            state = replace(state, wait=wait)
    if progress.phase == "RolledBack":
        return replace(
            state, is_stable_down=canary.stable.is_down, is_stable_lost=canary.stable.is_lost
        )
    if late := _find_late(scope, progress, followers):
        is_created = bool(late.latest.name)
        state = state.block(
            target.wait_for_follower(late.name, late.latest.shortage)
            if is_created
            else halts.wait_for_revision(scope, late)
        )
    if latest.name:
        state = revision_state.add_health(scope, state, canary.stable, latest)
    else:
        state = state.block(halts.wait_for_revision(scope, canary))
    overtaken = next_stable.find_wait(progress)
    return state.block(overtaken) if overtaken else state


def _release(scope: ServiceScope, outcome: Outcome, now: datetime) -> Outcome:
    """End the pins of a removed plan, once that gives no traffic to a model which it held back."""
    stored, record = storage.read(scope)
    if restores := tuple(revision_upkeep.restore(scope, COMPONENTS)):
        # Only the stored state makes the controller return to a service without a plan.
        return replace(outcome, patches=(*outcome.patches, *restores))
    objects = (obj for name in COMPONENTS for obj in revisions.read_objects(scope, name))
    if not (stored and stored.kserve and any(map(route_pins.get_stable, objects))):
        return storage.write(scope, outcome, None, None)
    patches = list(pinning.unpin(scope, COMPONENTS))
    if not stored.is_complete and scope.get_component_spec(stored.canary):
        canary, *_ = _observe_components(scope, stored.canary, stored, now)
        is_wanted = (
            stored.is_accepted or stored.kserve.is_skipping or canary.source != stored.kserve.source
        )
        ready = get_text(canary.service, "status", "latestReadyRevisionName")
        if not (
            is_wanted and canary.latest.name and ready in (canary.latest.name, canary.stable.name)
        ):
            patches = list(
                pinning.pin(
                    canary, pinning.route_alone(canary), record.encode() if record else None
                )
            )
    return storage.write(
        scope, replace(outcome, patches=(*outcome.patches, *patches)), stored, record
    )


def _warn_of_lost_skip(stored: Progress | None, observed: Observed) -> Iterator[Event]:
    before = stored.kserve if stored else None
    if before and before.is_skipping and before.source != observed.source:
        message = (
            "the model that skipped the plan was replaced before it had a Revision, so it never "
            "served; to serve it, apply it again with a new value of skip"
        )
        yield Event("Warning", "RolloutSkipUnused", message)


def _warn_of_lost_pin(canary: Component) -> Iterator[Event]:
    if route_pins.get_stable(canary.routing) and not route_pins.is_pinned(canary.routing):
        message = (
            f"another writer has replaced the traffic of {ref_of(canary.routing)}, so the latest "
            "revision can get requests; restore ingressctl's webhook for Routes with helm upgrade"
        )
        yield Event("Warning", "RolloutPinLost", message)
