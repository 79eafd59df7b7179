"""Warn where a plan lets a transformer or explainer call a model of another version."""

from collections.abc import Iterator
from datetime import UTC, datetime

from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.kserve.inferenceservices import OPTIONAL_COMPONENTS
from ingressctl.api.records import replace
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice import components_phase
from ingressctl.sources.kserve.inferenceservice.podspec import model_fields
from ingressctl.sources.kserve.inferenceservice.reconcile_state import StatusDraft
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts import model_identity, storage
from ingressctl.sources.kserve.rollouts.pinned_routes import prediction

_ANY_TIME = datetime.fromtimestamp(0, UTC)


def list_changed(before: ServiceScope, after: ServiceScope, planned: str) -> list[str]:
    """Return the components that an edit changes, adds or removes while a model is on its way."""
    changed = [
        name for name in OPTIONAL_COMPONENTS if _identify(before, name) != _identify(after, name)
    ]
    if not changed or _identify(before, "predictor") != _identify(after, "predictor"):
        return changed
    if after.is_standard:
        return changed if planned else []
    progress = rollouts.read_progress(before.service.raw)
    return changed if planned == "predictor" and progress and not progress.is_accepted else []


def check(
    before: ServiceScope, after: ServiceScope, name: str, planned: str, *, is_skipped: bool
) -> Iterator[Finding]:
    """Report how one of those components can meet the wrong model."""
    remedy = "make each change work with both versions of the other part, and apply them in turn"
    if not after.get_component_spec(name):
        if name != "transformer":
            return  # no prediction passes through an explainer
        effect = "the transformer is removed at once, so its requests go straight to the old model"
    elif not before.get_component_spec(name):
        effect = f"the added {name} serves at once, and calls the old model"
    elif after.is_standard:
        effect = f"Standard mode cannot switch both at once, so either {name} can call either model"
    elif planned != "predictor":
        effect = f"the plan controls only the {planned}, so the old {name} calls the new model"
    elif is_skipped or _is_accepted(after):
        return  # both switch together
    else:
        effect = (
            f"the new {name} waits until the model is accepted, "
            f"so the old {name} calls the new model during the steps"
        )
        remedy = (
            "if those two do not fit, add skip: REASON to the plan, which switches both at once"
        )
    yield Finding.of(
        codes.COMPONENTS_MISMATCHED,
        after.service.ref,
        path=f"spec.{name}",
        component=name,
        effect=effect,
        remedy=remedy,
    )


def _identify(scope: ServiceScope, name: str) -> object:
    """Return the identity of a component's model.

    If its runtime is unknown, the spec alone identifies it.
    """
    spec = scope.get_component_spec(name)
    return spec and (model_identity.identify_component(scope, name) or model_fields.describe(spec))


def _is_accepted(scope: ServiceScope) -> bool:
    """Return whether the predictor returns to a model that needs no steps."""
    progress, record = storage.read(scope)
    model = model_identity.identify_component(scope, "predictor")
    if progress and progress.kserve:  # that record identifies models by their Revisions
        trial = replace(scope, draft=StatusDraft.of(scope.service, scope.reader))
        try:
            children = components_phase.reconcile(trial, _ANY_TIME).children
        except ConfigError:
            return False
        model = prediction.identify_desired(scope, "predictor", children)
    return record is not None and record.assume_digest(model, progress) in record.accepted
