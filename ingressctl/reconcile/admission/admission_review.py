"""Run admission on one object in the context of a snapshot.

An object with a UID already exists, so it is validated as an update of itself and rules about
changes do not fire. Any other object is validated as a create.
"""

from collections.abc import Iterable, Mapping

from ingressctl.api.admission import FieldError, canary_fields, size
from ingressctl.api.records import Record
from ingressctl.api.refs import Kind, Raw, Ref, ref_of, uid_of
from ingressctl.api.schemas import shapes
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.interface import Admit
from ingressctl.core.status.route_status import is_kserve_kind
from ingressctl.finding_codes import codes
from ingressctl.reconcile.resources import kinds
from ingressctl.sources import registry

REJECTION_CODES = frozenset(
    {codes.UNSUPPORTED_API_VERSION, codes.WRONG_FIELD_TYPE, codes.REJECTED_AT_ADMISSION}
)
"""Finding codes that mean the API server would reject the object."""


class ReviewResult(Record):
    """The defaulted object, the errors that reject it, and non-blocking warnings."""

    stored: Raw
    rejections: tuple[Finding, ...] = ()
    warnings: tuple[Finding, ...] = ()


def find_rejections(obj: Raw, *, snapshot: Snapshot, settings: Settings) -> tuple[Finding, ...]:
    """Return the admission errors for an object, or () if it is admitted."""
    return _review_as_is(obj, snapshot, settings).rejections


def collect_findings(obj: Raw, *, snapshot: Snapshot, settings: Settings) -> tuple[Finding, ...]:
    """Return the admission errors and warnings for an object."""
    result = _review_as_is(obj, snapshot, settings)
    return (*result.rejections, *result.warnings)


def _review_as_is(obj: Raw, snapshot: Snapshot, settings: Settings) -> ReviewResult:
    return review(obj, old=obj if uid_of(obj) else None, snapshot=snapshot, settings=settings)


def review(
    obj: Raw,
    *,
    old: Raw | None,
    snapshot: Snapshot,
    settings: Settings,
    rules: Mapping[Kind, Admit] = registry.ADMISSION,
) -> ReviewResult:
    """Default and validate an object as an update of `old`, or as a create.

    An invalid ConfigMap rejects nothing here because it is reported separately.
    """
    ref = ref_of(obj)
    unserved = _check_api_version(obj, ref)
    if unserved:
        return ReviewResult(obj, unserved)
    if ref.group_kind not in rules:
        return ReviewResult(obj)
    if exceeded := check_limits(obj):
        return ReviewResult(obj, exceeded)
    if old is not None and old is not obj and size.find_errors(old):
        old = {**old, "spec": {}}  # defaulting it for a comparison would be unbounded work
    if settings.controller.completes_canaries:
        obj = canary_fields.complete(obj)
    admitted = rules[ref.group_kind](obj, old=old, snapshot=snapshot, settings=settings)
    if admitted is None:
        return ReviewResult(obj)
    stored, refusals = admitted.stored, admitted.refusals
    # A prediction includes KServe's own webhooks, which set the defaults and validate as well.
    is_prediction = settings.watched_namespaces is None and not snapshot.is_live
    if is_prediction and settings.controller.shares_admission and is_kserve_kind(obj):
        kserve = settings.with_setup("kserve")
        if upstream := rules[ref.group_kind](obj, old=old, snapshot=snapshot, settings=kserve):
            stored, refusals = upstream.stored, refusals or upstream.refusals
    if is_prediction:
        refusals = tuple(map(_explain_panic, refusals))
    return ReviewResult(
        stored,
        to_findings(codes.REJECTED_AT_ADMISSION, ref, refusals) or _check_field_types(obj, ref),
        to_findings(admitted.warning_code, ref, admitted.warnings),
    )


def _explain_panic(refusal: FieldError) -> FieldError:
    """Reword the panic of KServe's webhook, which would read as if this command had crashed."""
    if not refusal.message.startswith("panic: "):
        return refusal
    text = f'the predictor has no model or container; KServe\'s webhook answers "{refusal.message}"'
    return FieldError(text, refusal.path, refusal.remedy, refusal.difference)


def check_limits(obj: Raw) -> tuple[Finding, ...]:
    """Report an object that is too large to be read any further."""
    return to_findings(codes.REJECTED_AT_ADMISSION, ref_of(obj), size.find_errors(obj))


def to_findings(code: str, ref: Ref, refusals: Iterable[FieldError]) -> tuple[Finding, ...]:
    """Convert refusals to findings with this code."""
    return tuple(Finding.of_error(code, ref, refusal) for refusal in refusals)


def _check_field_types(obj: Raw, ref: Ref) -> tuple[Finding, ...]:
    """Report malformed fields that pass admission but make the controller skip the object."""
    error = shapes.find_type_error(obj)
    if error is None:
        return ()
    return (Finding.of(codes.WRONG_FIELD_TYPE, ref, path=error.path, text=error.text),)


def _check_api_version(obj: Raw, ref: Ref) -> tuple[Finding, ...]:
    """Report an unserved API version, which the API server rejects before admission."""
    version = str(obj["apiVersion"]).rpartition("/")[2]
    served = kinds.suggest_versions(ref.group, ref.kind, version)
    if not served:
        return ()
    right = f"{ref.group}/{served[0]}"
    return (
        Finding.of(
            codes.UNSUPPORTED_API_VERSION,
            ref,
            path="apiVersion",
            kind=ref.kind,
            written=version,
            right=right,
        ),
    )
