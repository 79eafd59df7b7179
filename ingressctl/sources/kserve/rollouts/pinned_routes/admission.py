"""Validate the plan of a service whose Route is pinned, and keep the fields of its hold."""

from collections.abc import Iterator

from ingressctl.api import backups
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import rollout_holds, rollouts
from ingressctl.api.kserve.inferenceservices import STOP_ANNOTATION
from ingressctl.api.kserve.rollout_holds import PERCENT_FIELD
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from ingressctl.api.refs import Raw, annotations_of, format_annotation_path, ref_of
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice.podspec import model_fields
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.views import DISABLE_AUTO_UPDATE
from ingressctl.sources.kserve.rollouts import model_identity, scopes, target

_ENDS_A_PIN = (PLAN_ANNOTATION, STOP_ANNOTATION)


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
            is_same_model=has_same_model(before, after, held),
        )
    return obj, warnings


def review(obj: Raw, old: Raw | None, reader: Reader) -> Iterator[Finding]:
    """Yield the error of a plan that is invalid, or that a write could end unnoticed."""
    before, after = _build_scopes(obj, old, reader)
    if after is None:
        # The pin holds any model back, and the same commit may repair the configuration.
        if old and any(_get_value(obj, key) != _get_value(old, key) for key in _ENDS_A_PIN):
            problem = "the service or KServe's configuration cannot be read"
            remedy = "run ingressctl check to find the invalid field"
            yield Finding.of(codes.EDIT_REFUSED, ref_of(obj), problem=problem, remedy=remedy)
        return
    is_plan_new = before is None or _get_value(obj, PLAN_ANNOTATION) != _get_value(
        before.service.raw, PLAN_ANNOTATION
    )
    errors = target.find_errors(after.service, after.mode)
    if errors and (is_plan_new or (before and scopes.find_component(before))):
        yield Finding.of_error(codes.REJECTED_AT_ADMISSION, ref_of(obj), errors[0])


def _build_scopes(
    obj: Raw, old: Raw | None, reader: Reader
) -> tuple[ServiceScope | None, ServiceScope | None]:
    """Build the scopes of the old and the new object, both with the old status.

    A write cannot change the status, and a PUT may omit it.
    """
    updated = {**obj, "status": get_mapping(old, "status")}
    return scopes.build(old, reader) if old else None, scopes.build(updated, reader)


def _get_value(obj: Raw, annotation: str) -> str:
    return annotations_of(obj).get(annotation, "")


def has_same_model(before: ServiceScope, after: ServiceScope, component: str) -> bool:
    """Return whether an edit keeps a component's model, even if its runtime is unknown."""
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
