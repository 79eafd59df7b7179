"""The rules for edits that give traffic to a model which the rollout plan has not accepted.

A plan cannot hold back these edits (IC7210). The webhook refuses the first two.

- A Standard-mode predictor gets a model that was not accepted.
- The plan is removed, and the spec gives traffic to a model that was not accepted.
- The runtime of a Standard-mode predictor is edited.
- A transformer or explainer changes without the model.
- A ConfigMap or Secret that the pods read is edited.
"""

from collections.abc import Iterator

from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.refs import uid_of
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.edit_harms import Harm, Severity
from ingressctl.core.status import conditions, workload_progress
from ingressctl.finding_codes import codes
from ingressctl.rollouts.verdicts import History
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import revisions
from ingressctl.sources.kserve.rollouts import (
    acceptance,
    model_identity,
    obstacles,
    served_specs,
    storage,
    target,
)


def check_predictor(before: ServiceScope, after: ServiceScope) -> Iterator[Harm]:
    """Report an unaccepted model in a Standard-mode predictor, which no rollout can hold back."""
    plan = _read_plan(after) or _read_plan(before)
    if not (plan and after.is_standard and _has_new_predictor(before, after)):
        return
    if _is_predictor_accepted(before, after, plan) or _may_be_returning(before, plan):
        return
    if _read_plan(after):
        problem = "the predictor's model is changed in place"
        remedy = "release the model in spec.canary, or add skip: REASON to the plan to accept it"
    else:
        problem = "one change removes the plan and gives the predictor another model"
        remedy = "keep the plan; for an urgent fix, add skip: REASON to it"
    # A deployer may join the commit that adds a plan with the one that changed the model before.
    severity = Severity.ESCAPE if _read_plan(before) else Severity.RISK
    yield Harm(report(after, "spec.predictor", problem, remedy), severity)


def _has_new_predictor(before: ServiceScope, after: ServiceScope) -> bool:
    old, new = (model_identity.identify_component(scope, "predictor") for scope in (before, after))
    if new:
        return old != new
    # The model gets its pods, and all traffic, as soon as its missing runtime is created.
    return bool(old) and model_identity.find_runtime(after) is None


def _is_predictor_accepted(before: ServiceScope, after: ServiceScope, plan: Plan) -> bool:
    model = model_identity.identify_component(after, "predictor")
    _, record = storage.read(before)
    if record and record.accepted:
        is_skipped = bool(plan.skip) and plan.skip not in record.skips
        return is_skipped or model in acceptance.load_history(after, plan).record.accepted
    # The plan is new, or its first model has not started, and may still be corrected.
    is_ready = conditions.get_status(before.service.status, "PredictorReady") == "True"
    has_served = is_ready or not uid_of(before.service.raw)
    names = (canary.predictor.name or "" for canary in before.service.canaries)
    is_promoted = any(model_identity.identify_canary(before, name) == model for name in names)
    has_returned = model in served_specs.list_accepted(after, "predictor")
    return bool(plan.skip) or is_promoted or has_returned or not has_served


def _may_be_returning(before: ServiceScope, plan: Plan) -> bool:
    """Return whether an unaccepted model is still replacing pods, so an edit may be a revert.

    The record need not have the earlier model, as after an edit of its runtime.
    """
    deployment = before.get_deployment(before.service.object_name("predictor"))
    is_updating = not workload_progress.is_rolled_out(deployment)
    return is_updating and acceptance.load_history(before, plan).is_stable_unchecked


def check_release(before: ServiceScope, after: ServiceScope) -> Iterator[Harm]:
    """Report an unaccepted model that gains traffic because the plan no longer controls it."""
    plan, kept = _read_plan(before), _read_plan(after)
    is_pinned = after.reader.settings.controller.drives_revisions and not after.is_standard
    if plan is None or is_pinned:  # `pin_edits` has the rules for a pin
        return
    canary = target.select_canary(before.service, before.mode, plan)
    if not kept:
        released = {canary, *_iter_new_canaries(before, after)}
    elif canary and target.select_canary(after.service, after.mode, kept) != canary:
        released = {canary}
    else:
        return
    history = acceptance.load_history(before, plan)
    for name in sorted(released - {""}):
        if not (percent := get_percent(after, name)):
            continue  # an abort
        if state := _describe_unaccepted(before, after, name, history):
            problem = f"without the plan, the model of {name} gets {percent}% {state}"
            remedy = (
                "keep the plan, put the accepted model back in the same change, or give this one 0%"
            )
            yield Harm(report(after, "metadata.annotations", problem, remedy), Severity.ESCAPE)


def _iter_new_canaries(before: ServiceScope, after: ServiceScope) -> Iterator[str]:
    """Yield the Standard-mode canaries that an edit adds, or gives another model."""
    for canary in after.service.canaries if after.is_standard else ():
        name = canary.predictor.name or ""
        old, new = (model_identity.identify_canary(scope, name) for scope in (before, after))
        if old != new:
            yield name


def _describe_unaccepted(
    before: ServiceScope, after: ServiceScope, canary: str, history: History
) -> str:
    """Return why the canary's model must not get the share in its spec, or "" if it may."""
    record, progress, percent = history.record, history.progress, get_percent(after, canary)
    written = model_identity.identify_canary(after, canary)
    model = record.assume_digest(written, progress)
    if not (model and record.accepted) or model in record.accepted:
        return ""
    if progress and progress.model == model:
        if progress.phase == "RolledBack":
            return "although it was rolled back"
        # Files do not show how far a rollout has got.
        is_running = progress.phase == "Progressing" and not (progress.shortcut or after.is_fresh)
        is_early = is_running and percent > progress.weight
        return "although its rollout has not finished" if is_early else ""
    if any(entry.model == model for entry in record.rejected):
        return "although it was rolled back"
    is_new = written != model_identity.identify_canary(before, canary)
    shares = (item.trafficPercent for item in after.service.canaries if after.is_standard)
    is_manual_canary = is_new and max(percent, sum(shares)) < FULL_PERCENT
    return "" if is_manual_canary else "although it has had no rollout"


def get_percent(scope: ServiceScope, canary: str) -> int:
    """Return the share that the spec gives to a canary or to a component's latest revision."""
    if not target.get_spec(scope.service, scope.mode, canary):
        return 0
    if not scope.is_standard:
        return revisions.get_percent(scope.service.raw, canary)
    canaries = scope.service.canaries
    return sum(item.trafficPercent for item in canaries if item.predictor.name == canary)


def _read_plan(scope: ServiceScope) -> Plan | None:
    plan = rollouts.read_plan(scope.service.raw)
    return None if plan is None or obstacles.check_controller(scope) else plan


def report(scope: ServiceScope, path: str, problem: str, remedy: str) -> Finding:
    """Return the finding for a model that gets traffic without its plan's checks."""
    ref = scope.service.ref
    return Finding.of(codes.MODEL_BYPASSES_PLAN, ref, path=path, problem=problem, remedy=remedy)
