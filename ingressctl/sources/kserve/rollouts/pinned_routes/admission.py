"""Refuse the edits of a service that would release a model which no pin can hold back."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api import backups
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import model_records, rollout_holds, rollout_pins, rollouts
from ingressctl.api.kserve.inferenceservices import STOP_ANNOTATION
from ingressctl.api.kserve.rollout_holds import PERCENT_FIELD
from ingressctl.api.refs import Raw, format_annotation_path, ref_of
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice import edit_consent
from ingressctl.sources.kserve.inferenceservice.podspec import model_fields
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.views import DISABLE_AUTO_UPDATE
from ingressctl.sources.kserve.rollouts import model_identity, scopes, target

_SKIP_REMEDY = "add skip: REASON to the plan to accept the model unchecked"


def mutate(obj: Raw, old: Raw | None, reader: Reader) -> tuple[Raw, tuple[Finding, ...]]:
    """Return the service to store, and the warnings."""
    before, after = _build_scopes(obj, old, reader)
    if after is None:
        return obj, ()  # `review` refuses it
    held, component = before and scopes.find_component(before), scopes.find_component(after)
    warnings = tuple(_check_effect(obj, old, after, component)) if component else ()
    if before and held and rollout_holds.has_hold(before.service.raw, held):
        obj = rollout_holds.keep_hold(
            obj,
            before.service.raw,
            held,
            is_planned=held == component,
            is_same_model=_has_same_model(before, after, held),
        )
    return obj, warnings


def review(obj: Raw, old: Raw | None, reader: Reader) -> Iterator[Finding]:
    """Yield the errors for which a create or an update of a service with a plan is refused."""
    before, after = _build_scopes(obj, old, reader)
    if after is None:
        problem = "the service or KServe's configuration cannot be read"
        remedy = "run ingressctl check to find the invalid field"
        yield Finding.of(codes.EDIT_REFUSED, ref_of(obj), problem=problem, remedy=remedy)
        return
    is_plan_new = before is None or _get_plan_text(before) != _get_plan_text(after)
    errors = target.find_errors(after.service, after.mode)
    held, component = before and scopes.find_component(before), scopes.find_component(after)
    if errors and (is_plan_new or held):
        yield Finding.of_error(codes.REJECTED_AT_ADMISSION, ref_of(obj), errors[0])
        return
    if not (old and before):
        return
    harms = (
        *(_check_exit(before, after, held, is_kept=held == component) if held else ()),
        *(_check_new_model(before, after, component) if component else ()),
    )
    yield from edit_consent.refuse(harms, obj, old)


def _build_scopes(
    obj: Raw, old: Raw | None, reader: Reader
) -> tuple[ServiceScope | None, ServiceScope | None]:
    """A write cannot change the status, and a PUT may omit it."""
    updated = {**obj, "status": get_mapping(old, "status")}
    return scopes.build(old, reader) if old else None, scopes.build(updated, reader)


def _get_plan_text(scope: ServiceScope) -> str:
    return scope.service.annotations.get(rollouts.PLAN_ANNOTATION, "")


def _get_skip(scope: ServiceScope) -> str:
    plan = rollouts.read_plan(scope.service.raw)
    return plan.skip if plan else ""


def _is_skipped(before: ServiceScope, after: ServiceScope) -> bool:
    record = model_records.parse(get_mapping(before.service.status, "annotations"))
    return _get_skip(after) not in ("", _get_skip(before), *(record.skips if record else ()))


def _has_same_model(before: ServiceScope, after: ServiceScope, component: str) -> bool:
    old, new = (model_identity.identify_component(scope, component) for scope in (before, after))
    if old and new:
        return old == new
    specs = [
        model_fields.describe(scope.get_component_spec(component)) for scope in (before, after)
    ]
    return specs[0] == specs[1]


def _check_effect(
    obj: Raw, old: Raw | None, scope: ServiceScope, component: str
) -> Iterator[Finding]:
    """Warn of a field that the pin overrides, and of a service on which the plan has no effect."""
    ref, given = scope.service.ref, rollout_holds.get_percent(obj, component)
    is_own = given == 0 and rollout_holds.has_own_percent(old or obj, component)
    if given not in (None, rollout_holds.get_percent(old or {}, component)) and not is_own:
        path = f"spec.{component}.{PERCENT_FIELD}"
        yield Finding.of(
            codes.PERCENT_OVERRIDDEN,
            ref,
            path=path,
            given=given,
            name=ref.name,
            namespace=ref.namespace,
        )
    if old is None and (backups.get_restore_name(obj) or rollouts.read_progress(obj)):
        yield Finding.of(
            codes.MODEL_BYPASSES_PLAN,
            ref,
            path=f"spec.{component}",
            problem="a service that is restored without its Knative objects has no stable revision",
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
    elif has_stable and not _has_same_model(before, after, component):
        remedy = "change the model in a commit of its own"
    else:
        return
    problem = f"{action} would give all traffic to a model of the {component} that is not accepted"
    yield _report(obj, path, problem, f"{remedy}; or {_SKIP_REMEDY}")


def _is_reverted(before: ServiceScope, after: ServiceScope, component: str) -> bool:
    """Return whether an edit returns a pinned component to its last accepted model."""
    record = model_records.parse(get_mapping(before.service.status, "annotations"))
    old, new = (model_identity.hash_own_spec(scope, component) for scope in (before, after))
    is_pinned = bool(rollout_pins.get_pinned(before.service.raw, component))
    return is_pinned and record is not None and old != new == record.accepted_spec


def _check_new_model(
    before: ServiceScope, after: ServiceScope, component: str
) -> Iterator[Finding]:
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
    if not _has_same_model(before, after, component):
        yield _report(after.service.raw, f"spec.{component}", problem, remedy)


def _is_unguarded(scope: ServiceScope, component: str) -> bool:
    """Return whether a revision serves, and neither a pin nor a hold keeps the next one back."""
    obj = scope.service.raw
    is_guarded = rollout_pins.get_pinned(obj, component) or rollout_holds.has_own_percent(
        obj, component
    )
    return bool(scope.get_component_status(component).get("latestReadyRevision")) and not is_guarded


def _report(obj: Raw, path: str, problem: str, remedy: str) -> Finding:
    return Finding.of(
        codes.MODEL_BYPASSES_PLAN, ref_of(obj), path=path, problem=problem, remedy=remedy
    )
