"""Refuse an object that exceeds the size limits."""

from ingressctl.api import limits
from ingressctl.api.refs import Raw
from ingressctl.api.refusals import FieldError


def find_errors(obj: Raw) -> tuple[FieldError, ...]:
    """Return the first limit that is exceeded. No other rule may read such an object."""
    violation = limits.find_violation(obj)
    return (FieldError(str(violation), violation.path, limits.REMEDY),) if violation else ()
