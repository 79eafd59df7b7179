"""The rules for edits that a rollout plan does not cover, or that it leaves without effect."""

from collections.abc import Iterator

from ingressctl.api.formats.mappings import omit_keys
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.kserve.rollouts import PLAN_PATH, Progress
from ingressctl.api.records import replace
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.edit_rules import component_pairs, plan_edits, rollout_outages
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import revisions
from ingressctl.sources.kserve.inferenceservice.workloads import canaries
from ingressctl.sources.kserve.rollouts import (
    acceptance,
    model_identity,
    obstacles,
    target,
)


def check(before: ServiceScope, after: ServiceScope) -> Iterator[Finding]:
    """Report what an edit does to a plan, or to a canary that was set to 100% manually."""
    if obstacles.check_controller(after):
        return
    old, plan = before.service.raw, rollouts.read_plan(after.service.raw)
    if plan:
        yield from _check_skip(before, after, plan)
        yield from _check_other_components(before, after, plan)
        yield from rollout_outages.check_edit(before, after, plan)
    if progress := rollouts.read_progress(old):
        yield from _check_canary(before, after, plan, progress)
        yield from _check_overload(before, after, progress)
        yield from _check_promotion(before, after, progress)
    elif after.is_standard:
        yield from _check_fixed_weights(before, after)


def _check_canary(
    before: ServiceScope, after: ServiceScope, plan: Plan | None, progress: Progress
) -> Iterator[Finding]:
    """Report what an edit does to the canary of the current or last rollout.

    The edit can replace the canary's model, take the canary out of the plan, or keep both.
    """
    if not target.get_spec(before.service, before.mode, progress.canary):
        return
    progress = replace(progress, model=_identify_in_spec(before, progress))
    if not _has_model(after, progress):
        # Files have no status, so the canary's rollout may have succeeded.
        may_have_all_traffic = progress.is_complete or after.is_fresh
        if after.is_standard and may_have_all_traffic:
            yield from _check_return(before, after, progress.canary, is_certain=not after.is_fresh)
    elif plan and progress.canary == target.select_canary(after.service, after.mode, plan):
        yield from _check_rejected(before, after, plan, progress)
    else:
        yield from _check_release(after, progress)


def _check_overload(
    before: ServiceScope, after: ServiceScope, progress: Progress
) -> Iterator[Finding]:
    """Report an edit that returns the canary's traffic faster than the stable version can grow."""
    problem = progress.describe_overload()
    is_sized = canaries.is_sized(after.service, after.reader)  # then the traffic waits for the pods
    if not problem or is_sized or progress.is_idle or _has_given_last_pod(progress):
        return
    progress = replace(progress, model=_identify_in_spec(before, progress))
    has_plan, has_model = bool(rollouts.read_plan(after.service.raw)), _has_model(after, progress)
    if after.is_standard:
        is_promoted = model_identity.identify_component(after, "predictor") == progress.model
        is_kept = is_promoted or (has_model and has_plan)
    else:
        percent = revisions.get_percent(after.service.raw, progress.canary)
        is_kept = has_plan or (has_model and percent >= progress.share)
    if not is_kept:
        ref, share = after.service.ref, progress.share
        yield Finding.of(
            codes.EDIT_OVERLOADS_STABLE, ref, path=PLAN_PATH, share=share, problem=problem
        )


def _has_given_last_pod(progress: Progress) -> bool:
    """Return whether the stable version's only pod is stopped for the canary.

    No order of edits avoids that outage, which `rollout_outages` reports.
    """
    return progress.size is not None and progress.size.is_stable_stopped


def _check_promotion(
    before: ServiceScope, after: ServiceScope, progress: Progress
) -> Iterator[Finding]:
    """Report a promotion that needs a second set of pods, where the first one barely fit."""
    if not (after.is_standard and progress.has_exchanged) or _has_given_last_pod(progress):
        return
    old, new = (model_identity.identify_component(scope, "predictor") for scope in (before, after))
    is_promoted = old != new == _identify_in_spec(before, progress)
    if is_promoted and after.service.spec.predictor.name != progress.canary:
        ref, canary = after.service.ref, progress.canary
        yield Finding.of(codes.PROMOTION_LACKS_ROOM, ref, path="spec.predictor", canary=canary)


def _identify_in_spec(scope: ServiceScope, progress: Progress) -> str:
    """Return the identity that a spec with the rollout's model has."""
    if progress.kserve:  # `model` is that of a Revision
        return progress.kserve.source
    if rollouts.split_model(progress.model)[1]:
        return rollouts.split_digest(progress.model)[0]
    return model_identity.identify_canary(scope, progress.canary)  # the identity is incomplete


def _has_model(scope: ServiceScope, progress: Progress) -> bool:
    """Return whether the rollout's canary is still in the spec, with the same model."""
    if not target.get_spec(scope.service, scope.mode, progress.canary):
        return False
    return model_identity.identify_canary(scope, progress.canary) == progress.model


def _is_skipped(before: ServiceScope, plan: Plan) -> bool:
    earlier = rollouts.read_plan(before.service.raw)
    if not (plan.skip and earlier):
        return False
    return plan.skip not in acceptance.load_history(before, earlier).record.skips


def _is_accepted(scope: ServiceScope, plan: Plan, model: str) -> bool:
    history = acceptance.load_history(scope, plan)
    return history.record.assume_digest(model, history.progress) in history.record.accepted


def _check_skip(before: ServiceScope, after: ServiceScope, plan: Plan) -> Iterator[Finding]:
    if _is_skipped(before, plan):
        remedy = "none is needed for an urgent fix; the next model is checked again"
        finding = plan_edits.report(after, PLAN_PATH, "the plan has a new value of skip", remedy)
        yield finding.lower_if(True)  # the value is the owner's consent


def _check_other_components(
    before: ServiceScope, after: ServiceScope, plan: Plan
) -> Iterator[Finding]:
    """Report a new model in a component that the plan does not control."""
    planned = target.select_canary(after.service, after.mode, plan)
    had_plan = rollouts.read_plan(before.service.raw) is not None
    paired = component_pairs.list_changed(before, after, planned)
    for name in paired:
        yield from component_pairs.check(
            before, after, name, planned, is_skipped=_is_skipped(before, plan)
        )
    for name, _ in after.service.components:
        # In Standard mode, the reconciler reports the predictor once the service has a record.
        is_covered = (name == "predictor" and had_plan) if after.is_standard else name == planned
        if is_covered or name in paired or not before.get_component_spec(name):
            continue
        old, new = (model_identity.identify_component(scope, name) for scope in (before, after))
        if old != new:
            problem = f"the {name} changes, and the plan does not control it"
            remedy = "test this change before you apply it"
            finding = plan_edits.report(after, f"spec.{name}", problem, remedy)
            yield finding.lower_if(name != "predictor")


def _check_release(after: ServiceScope, progress: Progress) -> Iterator[Finding]:
    """Report a canary that leaves its plan with traffic, where files hide how its rollout went."""
    is_pinned = after.reader.settings.controller.drives_revisions and not after.is_standard
    percent = plan_edits.get_percent(after, progress.canary)
    if percent and after.is_fresh and not is_pinned:
        problem = (
            f"without the plan, the model of {progress.canary} gets {percent}% even if it was "
            "rolled back, which files do not show"
        )
        remedy = "keep the plan, or revert the model in the same change"
        yield plan_edits.report(after, "metadata.annotations", problem, remedy)


def _check_rejected(
    before: ServiceScope, after: ServiceScope, plan: Plan, progress: Progress
) -> Iterator[Finding]:
    """Report the edited fields of a model that stays rolled back."""
    if progress.phase != "RolledBack" or plan.attempt != progress.attempt:
        return
    is_skipped = _is_skipped(before, plan) and not after.is_standard
    if progress.unstarted_spec or is_skipped:
        return  # this edit tries the model again, or accepts it
    if _is_accepted(after, plan, progress.model):
        return
    # In Knative mode, the bounds also apply to the revision that serves.
    shared = () if after.is_standard else ("canaryTrafficPercent", "minReplicas", "maxReplicas")
    old, new = (
        omit_keys(target.get_spec(scope.service, scope.mode, progress.canary), *shared)
        for scope in (before, after)
    )
    if fields := sorted(key for key in {*old, *new} if old.get(key) != new.get(key)):
        yield Finding.of(
            codes.EDIT_REACHES_REJECTED_MODEL,
            after.service.ref,
            path="spec.canary" if after.is_standard else f"spec.{progress.canary}.{fields[0]}",
            fields=", ".join(fields),
        )


def _check_fixed_weights(before: ServiceScope, after: ServiceScope) -> Iterator[Finding]:
    """Report a replaced canary that had `trafficPercent: 100` without a plan.

    Removing every canary is how users abort, so that edit is not reported.
    """
    if not after.service.canaries or target.find_full_canary(after.service.raw):
        return
    if name := target.find_full_canary(before.service.raw):
        yield from _check_return(before, after, name, is_certain=True)


def _check_return(
    before: ServiceScope, after: ServiceScope, canary: str, *, is_certain: bool
) -> Iterator[Finding]:
    """Report a canary that had all traffic, and leaves it to the predictor's older pods."""
    kept = [model_identity.identify_component(scope, "predictor") for scope in (before, after)]
    if target.get_spec(after.service, after.mode, canary):
        kept.append(model_identity.identify_canary(after, canary))
    if model_identity.identify_canary(before, canary) in kept:
        return
    yield Finding.of(
        codes.TRAFFIC_RETURNS_TO_PREDICTOR,
        after.service.ref,
        path="spec.predictor",
        condition="" if is_certain else "if its rollout has succeeded, ",
        canary=canary,
    ).lower_if(not is_certain)
