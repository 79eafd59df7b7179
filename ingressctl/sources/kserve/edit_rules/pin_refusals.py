"""The rules for writes that a pinned service's webhook refuses, whatever the user consents to."""

from collections.abc import Iterator

from ingressctl.api.kserve.inferenceservices import STOP_ANNOTATION
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from ingressctl.api.refs import Raw, annotations_of, ref_of
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts import scopes, target


def check_unreadable(obj: Raw, old: Raw | None) -> Iterator[Finding]:
    """Refuse to edit the plan or the stop of a service that no other rule can read.

    Other edits pass, because the pin holds any model back, and the same commit may repair the
    configuration.
    """
    if old and any(_is_edited(key, obj, old) for key in (PLAN_ANNOTATION, STOP_ANNOTATION)):
        problem = "the service or KServe's configuration cannot be read"
        remedy = "run ingressctl check to find the invalid field"
        yield Finding.of(codes.EDIT_REFUSED, ref_of(obj), problem=problem, remedy=remedy)


def check_plan(before: ServiceScope | None, after: ServiceScope) -> Iterator[Finding]:
    """Refuse an invalid plan if it is new, or if the stored plan controls a component."""
    is_new = before is None or _is_edited(PLAN_ANNOTATION, after.service.raw, before.service.raw)
    errors = target.find_errors(after.service, after.mode)
    if errors and (is_new or (before and scopes.find_component(before))):
        yield Finding.of_error(codes.REJECTED_AT_ADMISSION, after.service.ref, errors[0])


def _is_edited(annotation: str, obj: Raw, old: Raw) -> bool:
    return annotations_of(obj).get(annotation, "") != annotations_of(old).get(annotation, "")
