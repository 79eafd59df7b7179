"""Predict a rollout plan that steers KServe's revisions in Knative mode.

The controller decides from Revisions, which a simulation does not have. So the prediction keeps a
stored progress, fitted to the plan, unless the model changes, and otherwise makes the controller's
decision for the template that KServe would write. It ends where the plan's first check begins:

    a new model                          the first step, or 0% until its comparison has passed
    a model that was rolled back         0%
    an accepted model, or the same one   its new revision becomes the stable one

A simulation has no Route to pin either, so the pin's targets go into the Knative Service.
"""

from collections.abc import Callable, Iterable
from datetime import datetime

from ingressctl.api.formats.mappings import get_mapping, omit_keys
from ingressctl.api.kserve import inferenceservices, rollout_holds, rollouts
from ingressctl.api.kserve.model_records import ModelRecord
from ingressctl.api.kserve.pins import rollout_pins
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.kserve.rollout_waits import Reason
from ingressctl.api.kserve.rollouts import Observed, Pin, Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, annotations_of, kind_of, uid_of
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.results.outcome import Child, Finding, Outcome
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.interface import Reconcile
from ingressctl.finding_codes import codes
from ingressctl.rollouts import verdicts
from ingressctl.rollouts.verdicts import History
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import restored_revisions
from ingressctl.sources.kserve.inferenceservice.workloads.builders import knative_traffic
from ingressctl.sources.kserve.inferenceservice.workloads.builders.knative_traffic import (
    LATEST,
    Target,
)
from ingressctl.sources.kserve.rollouts import (
    acceptance,
    comparison,
    decision,
    gate_metrics,
    model_identity,
    obstacles,
    scopes,
    storage,
    target,
)
from ingressctl.sources.kserve.rollouts.knative import revision_traffic
from ingressctl.sources.kserve.rollouts.pinned_routes import admission, pinning


def admit(
    obj: Raw,
    old: Raw | None,
    reader: Reader,
    *,
    review: Callable[[Raw, Raw | None, Reader], Iterable[Finding]],
) -> tuple[Raw, tuple[Finding, ...]]:
    """Return an edit's result, and the webhooks' findings. `reader` has the state before it."""
    has_plan = any(rollouts.PLAN_ANNOTATION in annotations_of(item) for item in (obj, old or obj))
    if kind_of(obj) != inferenceservices.KIND or not has_plan:
        return obj, ()
    if old and not uid_of(old):  # a manifest, whose status is simulated
        old = assume_seen(old)
    held, warnings = admission.mutate(obj, old, reader)
    if errors := tuple(review(held, old, reader)):
        return obj, errors
    # The checks report an ignored plan too, and they know KServe's release.
    warnings = tuple(item for item in warnings if item.code != codes.ROLLOUT_PLAN_IGNORED)
    before, after = scopes.build(old, reader) if old else None, scopes.build(obj, reader)
    if not (old and before and after and (name := scopes.find_component(after))):
        return held, warnings
    if stamp := rollout_holds.get_stamp(old, name):  # a dry run may have changed it
        obj = rollout_holds.with_hold(obj, name, rollout_holds.get_percent(old, name), stamp)
    stored = rollouts.read_progress(old)
    if not (stored and stored.kserve and stored.canary == name):
        seen = Observed(edit=rollout_pins.identify_edit(old), keeps_prev=_has_prev(old, name))
        obj = _store(obj, _observe(before, _adopt(old, name, rollouts.read_plan(obj)), seen))
    return assume_seen(obj), warnings


def _has_prev(old: Raw, name: str) -> bool:
    """Return whether a manually started canary has the host `prev` without tag routing."""
    is_split = rollout_holds.is_held(old, name) and bool(rollout_pins.get_stable(old, name))
    return is_split and not _list_tags(old, name)


def _adopt(old: Raw, name: str, plan: Plan | None) -> Progress:
    """Return the first progress of a service that has just got a plan.

    The plan accepts the stable model, and rolls out a canary that was started manually.
    """
    latest = get_mapping(old, "status", "components", name).get("latestCreatedRevision")
    if plan and rollout_holds.is_held(old, name) and latest != rollout_pins.get_stable(old, name):
        return comparison.hold(plan, rollouts.start_step(plan, 1, name, ""))
    return Progress(name, "Succeeded", 1, 1, FULL_PERCENT)


def assume_seen(obj: Raw) -> Raw:
    """Return the service once its Routes are pinned, and before its edit has a Revision."""
    progress = rollouts.read_progress(obj)
    if not (progress and (seen := progress.kserve)):
        return obj
    pins = {
        name: replace(pin, stable=rollout_pins.get_stable(obj, name))
        for name, pin in seen.pins.items()
    }
    edit = "" if progress.is_unpinned else rollout_pins.identify_edit(obj)
    return _store(obj, replace(progress, kserve=replace(seen, edit=edit, revision="", pins=pins)))


def _store(obj: Raw, progress: Progress | None) -> Raw:
    return {**obj, "status": rollouts.with_progress(get_mapping(obj, "status"), progress)}


def apply_progress(obj: Raw) -> Raw:
    """Return a view of the service in which each pin dictates its component's traffic."""
    progress = rollouts.read_progress(obj)
    if not (progress and (seen := progress.kserve) and rollouts.read_plan(obj)):
        return obj
    name, seen = progress.canary, replace(seen, keeps_prev=seen.keeps_prev or progress.is_unpinned)
    stable = LATEST if progress.is_accepted else rollout_pins.get_stable(obj, name) or LATEST
    served = replace(progress, weight=progress.share, kserve=seen)
    targets = pinning.split(served, stable, LATEST, _list_tags(obj, name))
    traffic = {name: list(map(_follow_latest, targets))}
    for follower, pin in () if progress.is_accepted else seen.pins.items():
        if pin.is_waiting and pin.stable:
            targets = revision_traffic.split(pin.stable, LATEST, 0, _list_tags(obj, follower))
            traffic[follower] = list(map(_follow_latest, targets))
    return knative_traffic.override(obj, traffic)


def _list_tags(obj: Raw, component: str) -> list[str]:
    annotations = {**annotations_of(obj), **get_mapping(obj, "spec", component, "annotations")}
    return [LATEST] if inferenceservices.is_latest_tag_requested(annotations) else []


def _follow_latest(item: Target) -> Target:
    """Replace the placeholder for the latest revision with `latestRevision: true`.

    The simulation of Knative names the spec's revision later.
    """
    is_latest = item["revisionName"] == LATEST
    return {**omit_keys(item, "revisionName"), "latestRevision": True} if is_latest else item


def reconcile(
    planned: Raw, build: Reconcile, obj: Raw, *, reader: Reader, now: datetime
) -> Outcome:
    """Return the outcome of `build` with the rollout. `obj` may lack `planned`'s annotations."""
    scope, plan = scopes.build(planned, reader), rollouts.read_plan(planned)
    if not (scope and plan and (name := scopes.find_component(scope))):
        return build(obj, reader=reader, now=now)
    annotations = omit_keys(annotations_of(obj), rollouts.PLAN_ANNOTATION)
    metadata = {**obj["metadata"], "annotations": annotations}

    def build_at(progress: Progress | None) -> Outcome:
        view = {**apply_progress(_store(planned, progress)), "metadata": metadata}
        return build(view, reader=reader, now=now)

    stored, record = storage.read(scope)
    progress, outcome = stored, build_at(stored)
    if scope.service.stopped:
        return outcome
    stable = rollout_pins.get_stable(planned, name)
    restored_revisions.set_stable(scope, name, stable)
    found, obstacle = gate_metrics.check(scope, plan, name)
    model = identify_desired(scope, name, outcome.children)
    if model and (stored or not uid_of(planned)):
        is_blocked = bool(obstacle or obstacles.check_auto_update(scope))
        progress, record = _decide(scope, plan, model, is_blocked=is_blocked)
        progress = _observe(scope, progress, stored.kserve if stored else None)
        outcome = outcome if progress == stored else build_at(progress)
    bypass = acceptance.check(scope, History(progress, ModelRecord()), progress)
    names = target.build_names(scope.service, "", stable)
    state = RolloutState(plan, progress, names, False, None) if progress else None
    outcome = replace(outcome, rollout=state, findings=(*outcome.findings, *found, *bypass))
    return storage.write(scope, outcome, progress, record)


def identify_desired(scope: ServiceScope, component: str, children: Iterable[Child]) -> str:
    """Return the identity that a component's next Revision has without its digest, or ""."""
    ref = scope.build_ref(KNATIVE_SERVICE, scope.service.object_name(component))
    body = next((child.body for child in children if child.ref == ref), None)
    return model_identity.identify_revision(body["spec"]["template"]) if body else ""


def _decide(
    scope: ServiceScope, plan: Plan, model: str, *, is_blocked: bool
) -> tuple[Progress, ModelRecord]:
    """Return the progress and the record that follow from the spec's `model`."""
    stored, record = storage.read(scope)
    record = record or ModelRecord(skips=(plan.skip,) * bool(plan.skip))  # it may be long used
    source = model_identity.identify_component(scope, plan.component)
    is_skipped = bool(plan.skip) and plan.skip not in record.skips
    # Only the source is compared, because KServe's real template may differ from the predicted one.
    if stored and stored.kserve and (not source or stored.kserve.source in ("", source)):
        spec = model_identity.hash_spec(scope, plan.component)
        is_corrected = bool(source) and stored.unstarted_spec not in ("", spec)
        if stored.is_accepted:
            return stored, record
        if not (is_skipped or is_corrected or plan.attempt != stored.attempt):
            candidate = decision.describe(scope, plan, plan.component, model)
            return verdicts.follow_plan(stored, candidate), record
        model = stored.model or model
    model = record.assume_digest(model, stored)
    if is_skipped or stored is None or scope.service.ref in scope.reader.settings.reverted:
        record = (record.use_skip(plan.skip) if is_skipped else record).accept(model)
    history = History(stored, record)
    progress = decision.decide_observed(
        scope, plan, plan.component, history, model, is_stable=stored is None
    )
    if progress.held and progress.phase == "Progressing":
        blocked = replace(progress, wait=Reason.CONFIGURATION.value)
        progress = blocked if is_blocked else rollouts.move_to_step(plan, 1, progress)
    return decision.apply_checks(scope, plan, progress, ""), record


def _observe(scope: ServiceScope, progress: Progress, seen: Observed | None) -> Progress:
    """Add the models in the spec. A follower waits if its own differs from the one last seen."""
    obj, pins = scope.service.raw, {}
    seen = seen or Observed(edit=rollout_pins.identify_edit(obj))
    followers = [] if seen.is_unpinned else target.list_followers(scope.service, progress.canary)
    for name in followers:
        pin, source = seen.pins.get(name, Pin()), model_identity.identify_component(scope, name)
        is_waiting = pin.is_waiting or (pin.source not in ("", source) and not progress.is_accepted)
        pins[name] = replace(pin, source=source, is_waiting=is_waiting)
    stable = "" if progress.is_complete else rollout_pins.get_stable(obj, progress.canary)
    pin = seen.pins.get(progress.canary, Pin())
    if not (seen.is_unpinned and progress.kserve):  # an unchanged progress of a hold stays as it is
        pins[progress.canary] = replace(pin, stable=pin.stable or stable)
    source = model_identity.identify_component(scope, progress.canary) or seen.source
    revision = seen.revision if source == seen.source else ""
    return replace(progress, kserve=replace(seen, source=source, revision=revision, pins=pins))
