"""Hold back the revision that an edit creates, and refuse the edits that would release one.

The API server may call `mutate` again on its own result, after KServe has set its defaults. So the
field and the stamp follow from the stored object alone, and only `review` refuses anything.
"""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_mapping, omit_keys
from ingressctl.api.kserve import rollout_holds, rollouts
from ingressctl.api.kserve.inferenceservices import STOP_ANNOTATION
from ingressctl.api.kserve.rollout_holds import PERCENT_FIELD
from ingressctl.api.refs import Raw, format_annotation_path, ref_of
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice.rollout import model_identity, target
from ingressctl.sources.kserve.inferenceservice.rollout.beside_kserve import scopes
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.views import DISABLE_AUTO_UPDATE
from ingressctl.sources.kserve.inferenceservice.workloads import knative_services

_FIRST_STAMP = "created"
_SKIP_REMEDY = "add skip: REASON to the plan to accept the model unchecked"


def mutate(obj: Raw, old: Raw | None, reader: Reader) -> tuple[Raw, tuple[Finding, ...]]:
    """Return the service to store, and the warnings."""
    before, after = _build_scopes(obj, old, reader)
    if after is None:
        return obj, ()  # `review` refuses it
    held, component = before and scopes.find_component(before), scopes.find_component(after)
    if before and held and held != component:
        obj = _release(obj, before.service.raw, held)
    if not component:
        return obj, ()
    percent, stamp = _select_hold(before, after, component)
    warnings = (
        *_check_given_percent(obj, old, component, percent),
        *_check_effect(after, component, is_copy=old is None and stamp != _FIRST_STAMP),
    )
    return rollout_holds.with_hold(obj, component, percent, stamp), warnings


def review(obj: Raw, old: Raw | None, reader: Reader) -> Iterator[Finding]:
    """Yield the errors for which a create or an update of a service with a plan is refused."""
    before, after = _build_scopes(obj, old, reader)
    if after is None:
        problem = "the service or KServe's configuration cannot be read"
        yield _refuse(obj, "", problem, "run ingressctl check to find the invalid field")
        return
    is_plan_new = before is None or _get_plan_text(before) != _get_plan_text(after)
    errors = target.find_errors(after.service, after.mode)
    held, component = before and scopes.find_component(before), scopes.find_component(after)
    if errors and (is_plan_new or held):
        yield Finding.of_error(codes.REJECTED_AT_ADMISSION, ref_of(obj), errors[0])
        return
    if before and held:
        yield from _check_exit(before, after, held, is_kept=held == component)
    if before and component:
        yield from _check_new_model(before, after, component)


def _build_scopes(
    obj: Raw, old: Raw | None, reader: Reader
) -> tuple[ServiceScope | None, ServiceScope | None]:
    """A write cannot change the status, and a PUT may omit it."""
    updated = {**obj, "status": get_mapping(old, "status")}
    return scopes.build(old, reader) if old else None, scopes.build(updated, reader)


def _release(obj: Raw, old: Raw, component: str) -> Raw:
    """Remove both fields, but keep a percentage that this edit has set."""
    percent = rollout_holds.get_percent(obj, component)
    is_own = percent == rollout_holds.get_percent(old, component)
    return rollout_holds.with_hold(obj, component, None if is_own else percent, "")


def _select_hold(
    before: ServiceScope | None, after: ServiceScope, component: str
) -> tuple[int | None, str]:
    """Return the component's percentage and stamp after an edit."""
    if before is None:
        return 0, rollout_holds.get_stamp(after.service.raw, component) or _FIRST_STAMP
    spec, metadata = _describe_spec(after, component), _describe_metadata(after)
    old = before.service.raw
    percent = rollout_holds.get_percent(old, component)
    stamp = rollout_holds.get_stamp(old, component)
    if metadata == _describe_metadata(before):
        if spec == _describe_spec(before, component):
            return percent, stamp
        # If such an edit makes a revision after all, that one waits at 0 and is identified too.
        if _is_settled(old, component) and _has_same_model(before, after, component):
            return percent, stamp
    stamp = scopes.compute_stamp(stamp, [spec, metadata])
    return percent if rollout_holds.would_return_to_previous(old, component) else 0, stamp


def _describe_spec(scope: ServiceScope, component: str) -> Raw:
    """Return the component's fields that can reach its pods."""
    spec = scope.get_component_spec(component)
    return {
        **omit_keys(spec, PERCENT_FIELD, "labels", "annotations"),
        **_select_copied(scope, spec),
    }


def _describe_metadata(scope: ServiceScope) -> Raw:
    """Return what KServe copies from the service to the pods, and the plan's `skip`.

    A `skip` accepts the revision with the current stamp, so that must not be an earlier one.
    """
    return {**_select_copied(scope, scope.service.raw["metadata"]), "skip": _get_skip(scope)}


def _select_copied(scope: ServiceScope, parent: Raw) -> Raw:
    withheld = (
        *scope.config.disallowed_annotations,
        *knative_services.SERVICE_ANNOTATIONS,
        rollout_holds.STAMP_ANNOTATION,
    )
    return {
        "labels": omit_keys(get_mapping(parent, "labels"), *scope.config.disallowed_labels),
        "annotations": omit_keys(get_mapping(parent, "annotations"), *withheld),
    }


def _get_plan_text(scope: ServiceScope) -> str:
    return scope.service.annotations.get(rollouts.PLAN_ANNOTATION, "")


def _get_skip(scope: ServiceScope) -> str:
    plan = rollouts.read_plan(scope.service.raw)
    return plan.skip if plan else ""


def _is_settled(obj: Raw, component: str) -> bool:
    """Return whether the controller is not going to raise the field for the stored spec."""
    progress = rollout_holds.read_current_progress(obj, component)
    is_over = progress is not None and progress.phase != "Progressing"
    return is_over and rollout_holds.get_percent(obj, component) == 0


def _has_same_model(before: ServiceScope, after: ServiceScope, component: str) -> bool:
    old, new = (model_identity.identify_component(scope, component) for scope in (before, after))
    if old and new:
        return old == new
    return _describe_spec(before, component) == _describe_spec(after, component)


def _check_given_percent(
    obj: Raw, old: Raw | None, component: str, percent: int | None
) -> Iterator[Finding]:
    given = rollout_holds.get_percent(obj, component)
    given_stamp = rollout_holds.get_stamp(obj, component)
    stored = rollout_holds.get_percent(old or {}, component)
    # Another stamp than the stored one is this webhook's, and so is the percentage beside it.
    is_second_call = given_stamp not in ("", rollout_holds.get_stamp(old or {}, component))
    if given not in (None, stored, percent) and not (old and is_second_call):
        path = f"spec.{component}.{PERCENT_FIELD}"
        yield Finding.of(codes.PERCENT_OVERRIDDEN, ref_of(obj), path=path, given=given)


def _check_effect(scope: ServiceScope, component: str, *, is_copy: bool) -> Iterator[Finding]:
    """Warn of a service on which the hold has no effect."""
    ref = scope.service.ref
    if is_copy:
        yield Finding.of(
            codes.MODEL_BYPASSES_PLAN,
            ref,
            path=f"spec.{component}",
            problem="a service that is created from a backup has no stable revision",
            remedy="if its model was rolled back, apply the accepted one",
        )
    if scope.service.annotations.get(DISABLE_AUTO_UPDATE) == "true":
        yield Finding.of(
            codes.ROLLOUT_PLAN_IGNORED,
            ref,
            path=format_annotation_path(DISABLE_AUTO_UPDATE),
            reason="KServe 0.16 and later apply no edit to a ready service with this annotation",
            remedy="remove the annotation; the plan also holds back the edits of a runtime",
        )


def _check_exit(
    before: ServiceScope, after: ServiceScope, component: str, *, is_kept: bool
) -> Iterator[Finding]:
    """Refuse to stop the service or to remove its plan, unless the spec's model is accepted."""
    old, obj = before.service.raw, after.service.raw
    if not after.get_component_spec(component):
        return  # no request reaches a component that was removed
    if not is_kept:
        path, action = rollouts.PLAN_PATH, "removing the plan"
    elif after.service.stopped and not before.service.stopped:
        path = format_annotation_path(STOP_ANNOTATION)
        action = "a stop deletes the stable revision, so resuming"
    else:
        return
    has_stable = bool(before.get_component_status(component).get(rollout_holds.STABLE_FIELD))
    if not rollout_holds.is_releasable(old, component):
        remedy = "first let the rollout succeed, or revert the model and wait until it serves"
    elif has_stable and not _has_same_model(before, after, component):
        remedy = "change the model in a commit of its own"
    else:
        return
    problem = f"{action} would give all traffic to a model of the {component} that is not accepted"
    yield _refuse(obj, path, problem, f"{remedy}; or {_SKIP_REMEDY}")


def _check_new_model(
    before: ServiceScope, after: ServiceScope, component: str
) -> Iterator[Finding]:
    """Refuse a model that could not be held back."""
    had_plan = scopes.find_component(before) == component
    if before.service.stopped and had_plan and _get_skip(after) in ("", _get_skip(before)):
        problem = "a stopped service has no stable revision, so a new model would get all traffic"
        remedy = f"resume the service first, or {_SKIP_REMEDY}"
    elif rollout_holds.would_return_to_previous(before.service.raw, component):
        problem = "holding this model back now could make KServe return to an earlier revision"
        remedy = "add the plan in a commit of its own"
        if had_plan:
            remedy = "try again once the ingressctl controller has reconciled the service"
    else:
        return
    if not _has_same_model(before, after, component):
        yield _refuse(after.service.raw, f"spec.{component}", problem, remedy)


def _refuse(obj: Raw, path: str, problem: str, remedy: str) -> Finding:
    return Finding.of(
        codes.EDIT_ESCAPES_PLAN, ref_of(obj), path=path, problem=problem, remedy=remedy
    )
