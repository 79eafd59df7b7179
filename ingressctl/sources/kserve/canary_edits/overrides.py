"""Handle the annotations that send traffic to a canary regardless of its weight in the spec.

Each action treats these annotations as follows:

- Under a plan, `set` fails for the plan's canary, unless the plan is ignored. `promote` removes the
  plan if it would still control traffic, but keeps it in a Knative-mode manifest. `abort` removes
  it, except beside KServe in Knative mode. If the plan returns, the model stays rolled back.
- With external weights, `set` fails and `promote` keeps the annotation. `abort` removes it, and
  other canaries get the lower of their live weight and the spec's.
- `promote` and `abort` remove the canary from `ingressctl.dev/mirror`.
"""

import re
from collections.abc import Collection

from ingressctl.api.kserve import rollout_plans
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION, Progress, read_progress
from ingressctl.api.records import replace
from ingressctl.api.refs import annotations_of
from ingressctl.core.control_annotations import WEIGHTS, is_external
from ingressctl.core.source.canary_edits import CanaryError, Edit
from ingressctl.sources.kserve.inferenceservice.variant_options import MIRROR

_CANARY_FIELD = re.compile(r"""^["']?canary["']?: *["']?([\w-]+)""", re.MULTILINE)


def is_planned(service: InferenceService, names: Collection[str]) -> bool:
    """Return whether a rollout plan may control one of these canaries or Knative components."""
    if PLAN_ANNOTATION not in service.annotations:
        return False
    planned, _ = _inspect_plan(service)
    return planned in names if planned else bool(service.canaries) or "predictor" in names


def is_overridden(service: InferenceService, name: str) -> bool:
    """Return whether a canary's weight comes from a plan or another controller."""
    return is_external(service.raw) or is_planned(service, (name,))


def _inspect_plan(service: InferenceService) -> tuple[str, str]:
    """Return the plan's canary and its syntax error. Either can be empty."""
    text, progress = service.annotations[PLAN_ANNOTATION], read_progress(service.raw)
    running = progress.canary if progress else ""
    try:
        return rollout_plans.parse(text).canary or (running if service.canaries else ""), ""
    except rollout_plans.PlanError as error:
        match = _CANARY_FIELD.search(text)
        return running or (match[1] if match else ""), f"invalid rollout plan: {error}"


def require_manual_weights(service: InferenceService, names: Collection[str]) -> None:
    """Raise CanaryError if the weights in the spec would be ignored."""
    if service.canaries and is_external(service.raw):
        raise CanaryError(
            "its weights are managed externally, so those in the spec have no effect",
            f"change them on the route, or remove the annotation {WEIGHTS}",
        )
    if is_planned(service, names):
        raise CanaryError(
            _inspect_plan(service)[1] or "a rollout plan controls this weight",
            f"edit or remove the annotation {PLAN_ANNOTATION}, or use promote or abort",
        )


def describe_risk(progress: Progress) -> str:
    """Return why the rollout keeps traffic from its canary, which a promotion overrides, or ""."""
    if progress.phase == "RolledBack":
        return f"was rolled back: {progress.message}"
    return "has not passed its comparison" if progress.needs_comparison else ""


def remove_plan(edit: Edit, service: InferenceService, names: Collection[str]) -> Edit:
    """Remove the rollout plan, unless it may limit the weight of a canary outside `names`."""
    if PLAN_ANNOTATION not in service.annotations:
        return edit
    planned, error = _inspect_plan(service)
    has_others = any((item.predictor.name or "") not in names for item in service.canaries)
    if service.canaries:
        is_obsolete = planned in names or not has_others
    else:
        is_obsolete = is_planned(service, names)
    if is_obsolete:
        return _annotate(edit, PLAN_ANNOTATION, "", error or "the plan would override this change")
    if not (error and has_others):
        return edit
    warning = (
        f"keeping the invalid annotation {PLAN_ANNOTATION}, which may limit another canary; "
        "correct it, or abort all canaries to remove it"
    )
    return replace(edit, warnings=(*edit.warnings, warning))


def remove_external_weights(edit: Edit) -> Edit:
    """Make the weights in the spec apply again."""
    if not is_external(edit.obj):
        return edit
    reason = "all weights now come from the spec; stop the controller that managed them"
    return _annotate(edit, WEIGHTS, "", reason)


def remove_mirrors(edit: Edit, names: Collection[str]) -> Edit:
    """Stop shadow traffic to these canaries."""
    entries = annotations_of(edit.obj).get(MIRROR, "").split(",")
    kept = [entry for entry in entries if entry.partition("=")[0].strip() not in names]
    if kept == entries:
        return edit
    return _annotate(edit, MIRROR, ",".join(kept).strip(), "shadow traffic to the canary ends")


def _annotate(edit: Edit, key: str, value: str, reason: str) -> Edit:
    """Set an annotation, or remove it if `value` is empty, and add a warning."""
    updated = {**annotations_of(edit.obj), key: value}
    if not value:
        del updated[key]
    obj = {**edit.obj, "metadata": {**edit.obj["metadata"], "annotations": updated}}
    warning = f"{'changing' if value else 'removing'} the annotation {key}: {reason}"
    return Edit(obj, edit.summary, (*edit.warnings, warning))
