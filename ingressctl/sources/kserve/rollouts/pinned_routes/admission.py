"""Keep the fields of a pinned service's hold in each write, and warn of those without effect."""

from collections.abc import Iterator

from ingressctl.api import backups
from ingressctl.api.kserve import rollout_holds, rollouts
from ingressctl.api.kserve.rollout_holds import PERCENT_FIELD
from ingressctl.api.refs import Raw, format_annotation_path
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice.podspec import model_fields
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.views import DISABLE_AUTO_UPDATE
from ingressctl.sources.kserve.rollouts import model_identity, scopes


def mutate(obj: Raw, old: Raw | None, reader: Reader) -> tuple[Raw, tuple[Finding, ...]]:
    """Return the service to store, and the warnings."""
    before, after = scopes.build_versions(obj, old, reader)
    if after is None:
        return obj, ()  # `edit_rules.pin_refusals` judges it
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
