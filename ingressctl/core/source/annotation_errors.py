"""Validate ingressctl's annotations on an object of any source."""

from ingressctl.api.admission import FieldError
from ingressctl.api.annotations import validation
from ingressctl.api.refs import Raw, annotations_of
from ingressctl.core.access import policy
from ingressctl.core.snapshot import Reader


def find(obj: Raw, reader: Reader) -> tuple[FieldError, ...]:
    """Return the invalid annotations, or else an invalid combination of access annotations."""
    errors = tuple(validation.find_errors(obj, reader.is_enabled))
    return errors or tuple(policy.find_errors(annotations_of(obj)))
