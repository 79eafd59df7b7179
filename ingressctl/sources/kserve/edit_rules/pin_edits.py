"""The rules for edits that would release a model which no pinned Route can hold back."""

from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import model_records, rollout_holds, rollouts
from ingressctl.api.kserve.inferenceservices import STOP_ANNOTATION
from ingressctl.api.kserve.pins import rollout_pins
from ingressctl.api.refs import format_annotation_path
from ingressctl.core.source.edit_harms import Harm, Severity
from ingressctl.sources.kserve.edit_rules.plan_edits import report
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts import model_identity, scopes
from ingressctl.sources.kserve.rollouts.pinned_routes.admission import has_same_model

_SKIP_REMEDY = "add skip: REASON to the plan to accept the model unchecked"


def check(before: ServiceScope, after: ServiceScope) -> Iterator[Harm]:
    """Report the edits of a service whose plan steers the revisions that KServe creates."""
    if not after.reader.settings.controller.drives_revisions:
        return
    held, component = scopes.find_component(before), scopes.find_component(after)
    if held:
        yield from _check_exit(before, after, held, is_kept=held == component)
    if component:
        yield from _check_new_model(before, after, component)


def _check_exit(
    before: ServiceScope, after: ServiceScope, component: str, *, is_kept: bool
) -> Iterator[Harm]:
    """Refuse to stop the service or to remove its plan, unless the spec's model is accepted."""
    old = before.service.raw
    if not after.get_component_spec(component):
        return  # no request reaches a component that was removed
    if not is_kept and _is_reverted(before, after, component):
        return  # the pin stays until that model's revision is ready
    if not is_kept:
        path, action = rollouts.PLAN_PATH, "removing the plan"
    elif after.service.stopped and not (before.service.stopped or _is_skipped(before, after)):
        path = format_annotation_path(STOP_ANNOTATION)
        action = "a stop deletes the stable revision, so resuming"
    else:
        return
    has_stable = bool(rollout_pins.get_stable(old, component))
    if not rollout_pins.is_releasable(old, component):
        remedy = "first let the rollout succeed, or revert the model and wait until it serves"
    elif has_stable and not has_same_model(before, after, component):
        remedy = "change the model in a commit of its own"
    else:
        return
    problem = f"{action} would give all traffic to a model of the {component} that is not accepted"
    yield Harm(report(after, path, problem, f"{remedy}; or {_SKIP_REMEDY}"), Severity.ESCAPE)


def _is_reverted(before: ServiceScope, after: ServiceScope, component: str) -> bool:
    """Return whether an edit returns a pinned component to its last accepted model."""
    record = model_records.parse(get_mapping(before.service.status, "annotations"))
    old, new = (model_identity.hash_own_spec(scope, component) for scope in (before, after))
    is_pinned = bool(rollout_pins.get_pinned(before.service.raw, component))
    return is_pinned and record is not None and old != new == record.accepted_spec


def _check_new_model(before: ServiceScope, after: ServiceScope, component: str) -> Iterator[Harm]:
    """Refuse a model that could not be held back."""
    had_plan = scopes.find_component(before) == component
    if had_plan and _is_skipped(before, after):
        return
    if before.service.stopped and had_plan:
        problem = "a stopped service has no stable revision, so a new model would get all traffic"
        remedy = f"resume the service first, or {_SKIP_REMEDY}"
    elif _is_unguarded(before, component):
        problem = "the Route is not pinned yet, so this model could get all traffic unchecked"
        remedy = "add the plan in a commit of its own"
        if had_plan:
            remedy = "try again once the ingressctl controller has reconciled the service"
    else:
        return
    if not has_same_model(before, after, component):
        # A deployer may join the commit that adds a plan with the next one.
        severity = Severity.ESCAPE if had_plan else Severity.RISK
        yield Harm(report(after, f"spec.{component}", problem, remedy), severity)


def _is_unguarded(scope: ServiceScope, component: str) -> bool:
    """Return whether a revision serves, and neither a pin nor a hold keeps the next one back."""
    obj = scope.service.raw
    is_guarded = rollout_pins.get_pinned(obj, component) or rollout_holds.has_own_percent(
        obj, component
    )
    return bool(scope.get_component_status(component).get("latestReadyRevision")) and not is_guarded


def _get_skip(scope: ServiceScope) -> str:
    plan = rollouts.read_plan(scope.service.raw)
    return plan.skip if plan else ""


def _is_skipped(before: ServiceScope, after: ServiceScope) -> bool:
    record = model_records.parse(get_mapping(before.service.status, "annotations"))
    return _get_skip(after) not in ("", _get_skip(before), *(record.skips if record else ()))
