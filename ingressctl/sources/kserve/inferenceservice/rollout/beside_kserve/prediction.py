"""Predict a rollout plan that steers KServe's revisions in Knative mode.

The controller decides from Revisions, which a simulation does not have. So the prediction keeps a
stored progress unless the service or its model changes, and otherwise makes the controller's
decision for the template that KServe would write. It ends where the plan's first check begins:

    a new model                          the first step, or 0% until its comparison has passed
    a model that was rolled back         0%
    an accepted model, or the same one   its new revision becomes the stable one

KServe's part is predicted as usual, from a view of the service that has this outcome.
"""

from __future__ import annotations

from datetime import datetime

from ingressctl.api.formats.mappings import get_mapping, get_text, omit_keys
from ingressctl.api.kserve import inferenceservices, rollout_holds, rollouts
from ingressctl.api.kserve.model_records import ModelRecord
from ingressctl.api.kserve.rollout_holds import PREVIOUS_FIELD, STABLE_FIELD
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.kserve.rollouts import Observed, Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, annotations_of, kind_of, uid_of
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.results.outcome import Finding, Outcome
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.interface import Reconcile
from ingressctl.sources.kserve.inferenceservice.rollout import (
    acceptance,
    comparison,
    decision,
    gate_metrics,
    model_identity,
    observation,
    scopes,
    storage,
)
from ingressctl.sources.kserve.inferenceservice.rollout.beside_kserve import (
    admission,
)
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import restored_revisions

_AFTER = "any after "
"""In a predicted progress, this and the last ready revision stand for the revision's name."""


def admit(obj: Raw, old: Raw | None, reader: Reader) -> tuple[Raw, tuple[Finding, ...]]:
    """Return an edit's result, and the webhooks' findings. `reader` has the state before it."""
    if kind_of(obj) != inferenceservices.KIND:
        return obj, ()
    if not any(rollouts.PLAN_ANNOTATION in annotations_of(item) for item in (obj, old or obj)):
        return obj, ()
    if old and not old.get("status"):  # a manifest, whose simulated history the input has
        old = {**old, "status": get_mapping(obj, "status")}
    held, warnings = admission.mutate(obj, old, reader)
    if errors := tuple(admission.review(held, old, reader)):
        return obj, errors
    if rollouts.PLAN_ANNOTATION not in annotations_of(obj):
        return held, warnings
    return _mark_edited(obj, old, reader) if old else obj, warnings


def _mark_edited(obj: Raw, old: Raw, reader: Reader) -> Raw:
    """Make the progress a predicted one. A new plan begins with the earlier model as accepted."""
    before, after = scopes.build(old, reader), scopes.build(obj, reader)
    component = scopes.find_component(after) if after else ""
    if not (before and component):
        return obj
    if uid_of(old):  # a dry run in the cluster has changed the hold, which is no edit of the user's
        hold = rollout_holds.get_percent(old, component), rollout_holds.get_stamp(old, component)
        obj = rollout_holds.with_hold(obj, component, *hold)
    stored = rollouts.read_progress(old)
    if stored is None or stored.kserve is None or stored.canary != component:
        source = model_identity.identify_component(before, component)
        stored = Progress(component, "Succeeded", 1, 1, FULL_PERCENT)
    else:
        source = stored.kserve.source
    observed = _expect_revision(obj, component, source)
    status = rollouts.with_progress(get_mapping(obj, "status"), replace(stored, kserve=observed))
    return {**obj, "status": status}


def _expect_revision(obj: Raw, component: str, source: str) -> Observed:
    ready = get_text(obj, "status", "components", component, "latestReadyRevision")
    return Observed(rollout_holds.get_stamp(obj, component), _AFTER + ready, source)


def apply_progress(obj: Raw) -> Raw:
    """Return the service as KServe finds it once the controller has acted on a prediction."""
    progress = rollouts.read_progress(obj)
    if not (progress and progress.kserve and progress.kserve.revision.startswith(_AFTER)):
        return obj
    if rollouts.PLAN_ANNOTATION not in annotations_of(obj):
        return obj
    name, components = progress.canary, get_mapping(obj, "status", "components")
    status, percent = omit_keys(get_mapping(components, name), PREVIOUS_FIELD), progress.weight
    if percent == FULL_PERCENT:
        percent, ready = 0, status.get("latestReadyRevision")
        is_new = ready != progress.kserve.revision.removeprefix(_AFTER)
        if ready and (is_new or ready == progress.next_stable):
            status[STABLE_FIELD] = ready
    obj = {**obj, "status": {**obj["status"], "components": {**components, name: status}}}
    return rollout_holds.with_hold(obj, name, percent, rollout_holds.get_stamp(obj, name))


def reconcile(
    planned: Raw, build: Reconcile, obj: Raw, *, reader: Reader, now: datetime
) -> Outcome:
    """Return the outcome of `build` with the rollout. `obj` may lack `planned`'s annotations."""

    def build_at(progress: Progress | None) -> Outcome:
        status = rollouts.with_progress(get_mapping(planned, "status"), progress)
        annotations = omit_keys(annotations_of(obj), rollouts.PLAN_ANNOTATION)
        metadata = {**obj["metadata"], "annotations": annotations}
        view = {**apply_progress({**planned, "status": status}), "metadata": metadata}
        return build(view, reader=reader, now=now)

    scope, plan = scopes.build(planned, reader), rollouts.read_plan(planned)
    if not (scope and plan and (component := scopes.find_component(scope))):
        return build(obj, reader=reader, now=now)
    progress, record = storage.read(scope)
    outcome = build_at(progress)
    if scope.service.stopped:
        return outcome
    found, obstacle = gate_metrics.check(scope, plan, component)
    template = _find_template(scope, component, outcome)
    if template and (progress or not uid_of(planned)):
        history = _load_history(progress, record, plan)
        decided, record = _decide(scope, plan, history, template, can_start=not obstacle)
        if decided != progress:
            progress, outcome = decided, build_at(decided)
    outcome = replace(outcome, findings=(*outcome.findings, *found))
    if progress is None:
        return outcome
    stable = restored_revisions.get_stable(scope, component)
    if scope.assumes_ready:
        reader.requeue_after(1)  # the view depends on the revisions that this outcome reports
    state = RolloutState(plan, progress, observation.build_names(scope, "", stable), False, None)
    bypass = acceptance.check(scope, acceptance.History(progress, ModelRecord()), progress)
    outcome = replace(outcome, rollout=state, findings=(*outcome.findings, *bypass))
    return storage.write(scope, outcome, progress, record)


def _find_template(scope: ServiceScope, component: str, outcome: Outcome) -> Raw:
    ref = scope.build_ref(KNATIVE_SERVICE, scope.service.object_name(component))
    body = next((child.body for child in outcome.children if child.ref == ref), None)
    return get_mapping(body, "spec", "template")


def _load_history(
    progress: Progress | None, record: ModelRecord | None, plan: Plan
) -> acceptance.History:
    """Without a record, the plan's `skip` may have been used long ago."""
    return acceptance.History(progress, record or ModelRecord(skips=(plan.skip,) * bool(plan.skip)))


def _decide(
    scope: ServiceScope, plan: Plan, history: acceptance.History, template: Raw, *, can_start: bool
) -> tuple[Progress, ModelRecord]:
    """Return the progress and the record that follow from the template."""
    stored, record, component = history.progress, history.record, plan.component
    source = model_identity.identify_component(scope, component)
    is_skipped = bool(plan.skip) and plan.skip not in record.skips
    # Only the source is compared, because KServe's real template may differ from the predicted one.
    is_same = stored and stored.kserve and (not source or stored.kserve.source in ("", source))
    if stored and is_same and not is_skipped:
        is_retry = plan.attempt != stored.attempt and not stored.is_complete
        if not is_retry:
            return stored, record

    model = (is_same and stored and stored.model) or model_identity.identify_revision(template)
    if is_skipped:
        record = record.use_skip(plan.skip)
    if is_skipped or stored is None:
        record = record.accept(model)
    progress = decision.decide_observed(
        scope, plan, component, acceptance.History(stored, record), model, is_stable=stored is None
    )
    if progress.held and can_start:
        progress = rollouts.move_to_step(plan, 1, progress)
    progress = comparison.hold(decision.select_plan(scope, plan, progress), progress)
    return replace(progress, kserve=_expect_revision(scope.service.raw, component, source)), record
