"""Validation of InferenceService updates: mode changes and predictor renames."""

import json
from collections.abc import Iterator

from ingressctl.api.admission import implementations
from ingressctl.api.kserve import modes
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION
from ingressctl.api.kserve.models.inferenceservices import InferenceService
from ingressctl.api.kserve.releases import NO_FEATURES, Feature, Features
from ingressctl.api.refusals import FieldError


def validate(
    new: InferenceService, stored: InferenceService, lacking: Features = NO_FEATURES
) -> Iterator[FieldError]:
    """Validate the change from `stored` to `new`."""
    if Feature.RECORDED_MODE not in lacking:
        yield from _validate_mode_unchanged(new, stored, lacking)
    if Feature.CANARY_FIELDS not in lacking:
        yield from _validate_rename(new, stored)


def _validate_mode_unchanged(
    new: InferenceService, stored: InferenceService, lacking: Features
) -> Iterator[FieldError]:
    """Reject a deployment mode that differs from the one recorded in the status."""
    before = (stored.status.deploymentMode if stored.status else None) or ""
    if Feature.NORMALIZED_MODE not in lacking:
        before = modes.normalize(before)
    before = modes.spell(before, lacking)  # a predicted status always has the new names
    after = (new.metadata.annotations or {}).get(MODE_ANNOTATION)
    if before and after is not None and after != before:
        yield FieldError(
            f"update rejected: deploymentMode cannot be changed from '{before}' to '{after}'",
            f"metadata.annotations[{MODE_ANNOTATION}]",
            suggest_mode_fix(before, after, lacking),
        )


def suggest_mode_fix(recorded: str, annotated: str, lacking: Features) -> str:
    """Return how to get an update accepted whose annotation differs from the recorded mode."""
    current = modes.normalize(recorded)
    if current != recorded and Feature.MODE_REWRITE not in lacking:
        # The webhook rewrites the old name before it compares, so no annotation can match.
        return suggest_status_patch(current)
    if modes.normalize(annotated) == current:
        return f"set the annotation to {recorded}, which names the same mode"
    return (
        f"set the annotation to {recorded}; to change the mode, create a second service with "
        f"{modes.spell(annotated, lacking)}, point a DomainMapping of this one's host to it, make "
        "this one private, and then delete it; "
        "see docs/reference/gateways.md#change-the-deployment-mode"
    )


def suggest_status_patch(mode: str) -> str:
    """Return how to give a service the current name of its mode."""
    patch = json.dumps({"status": {modes.STATUS_FIELD: mode}})
    return (
        f"set the annotation to {mode}, after kubectl patch isvc NAME --subresource status "
        f"--type merge -p '{patch}'"
    )


def _validate_rename(new: InferenceService, stored: InferenceService) -> Iterator[FieldError]:
    """Require a model change with a rename, because a rename promotes a canary."""
    before, after = stored.spec.predictor, new.spec.predictor
    renamed = (before.name or "") != (after.name or "")
    if renamed and implementations.get_storage_uri(before) == implementations.get_storage_uri(
        after
    ):
        yield FieldError(
            "predictor.name change requires a model change",
            "spec.predictor.name",
            "give the predictor another storageUri, such as a canary's, or keep its name",
        )
