"""Report an InferenceService that cannot be applied, and leave its objects unchanged."""

from ingressctl.api.admission import FieldError
from ingressctl.api.formats.messages import field_paths
from ingressctl.api.kserve import modes
from ingressctl.api.kserve.inferenceservices import (
    MODE_ANNOTATION,
    FieldTypeError,
    InferenceService,
)
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.core.results.outcome import (
    KEEP_ALL,
    Event,
    Finding,
    Outcome,
    ReconcileFailure,
    unreadable,
)
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import cluster_local
from ingressctl.core.status import conditions
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.common import claim_priority
from ingressctl.sources.kserve.inferenceservice import readiness
from ingressctl.sources.kserve.inferenceservice.reconcile_state import StatusDraft

INVALID_SPEC = "InvalidSpec"
KNATIVE_MISSING = "ServerlessModeRejected"

_CONDITION = "IngressReady"
_MAX_LISTED_ERRORS = 5


def reject_spec(
    service: InferenceService, errors: tuple[FieldError, ...], reader: Reader
) -> Outcome:
    """Name the invalid fields in the status."""
    messages = [_format_error(error) for error in errors[:_MAX_LISTED_ERRORS]]
    if len(errors) > len(messages):
        messages.append(f"{len(errors) - len(messages)} more")
    message = "; ".join(messages)
    return replace(
        _reject(service, INVALID_SPEC, message, reader),
        findings=tuple(
            Finding.of_error(codes.REJECTED_AT_ADMISSION, service.ref, error) for error in errors
        ),
        errors=(ReconcileFailure(message, "admission", errors[0].path),),
    )


def reject_malformed(obj: Raw, error: FieldTypeError, reader: Reader) -> Outcome:
    """Report a field of the wrong type, which a CRD without a full schema lets through."""
    outcome = unreadable(error, KEEP_ALL)
    try:
        service = InferenceService({**obj, "spec": {}})
    except FieldTypeError:  # malformed metadata, which only a file can have
        return outcome
    rejected = _reject(service, INVALID_SPEC, f"{error.path}: {error.text}", reader)
    return replace(rejected, findings=outcome.findings, errors=outcome.errors)


def reject_knative_mode(service: InferenceService, reader: Reader) -> Outcome:
    """Report that the service needs Knative Serving and the cluster does not have it."""
    has_new_names = reader.settings.controller.has(Feature.NEW_MODE_NAMES)
    message = (
        "It is not possible to use Knative deployment mode when Knative Services are not "
        "available: Knative Serving is not available. Install and enable it, or set the "
        f"annotation {MODE_ANNOTATION} to {'Standard' if has_new_names else 'RawDeployment'}"
    )
    outcome = _reject(service, KNATIVE_MISSING, message, reader)
    return replace(
        outcome,
        events=(*outcome.events, Event("Warning", KNATIVE_MISSING, message)),
        errors=(ReconcileFailure(message, "components"),),
    )


def clear(current: conditions.Conditions) -> None:
    """Remove an earlier rejection, even if this reconcile ends before the routing step."""
    if current.get(_CONDITION).get("reason") in (INVALID_SPEC, KNATIVE_MISSING):
        current.set(_CONDITION, "Unknown")


def _reject(service: InferenceService, reason: str, message: str, reader: Reader) -> Outcome:
    draft = StatusDraft.of(service, reader)
    draft.conditions.set(_CONDITION, "False", reason, message)
    if cluster_local.is_enforced(service.raw, reader) and claim_priority.has_public_url(
        service.raw, reader
    ):
        draft.fields.pop("url", None)
    if reason == KNATIVE_MISSING and not draft.fields.get("components"):
        draft.fields.pop(modes.STATUS_FIELD, None)  # a recorded mode would override the annotation
    events = readiness.build_events(service, draft.conditions)
    return Outcome(status=draft.dump(), events=events, keep=KEEP_ALL, ready_condition=_CONDITION)


def _format_error(error: FieldError) -> str:
    return f"{field_paths.prefix_message(error.path, error.message)} ({error.remedy})"
