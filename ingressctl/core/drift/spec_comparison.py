"""Compare desired specs and pod templates with stored ones.

The API server defaults many fields, so the desired value is compared as a subset (KServe uses a dry
run instead). Fields removed from the desired spec are detected by `workloads`.
"""

from collections.abc import Mapping
from decimal import ROUND_CEILING, Decimal
from typing import Any

from ingressctl.api.formats import quantities
from ingressctl.api.refs import MAPPINGS, Raw, annotations_of, labels_of


def has_different_metadata(stored: Raw, desired: Raw) -> bool:
    """Return whether the labels or annotations differ."""
    return labels_of(stored) != labels_of(desired) or annotations_of(stored) != annotations_of(
        desired
    )


def is_same_template(desired: Mapping[str, Any], stored: Mapping[str, Any]) -> bool:
    """Return whether the stored template has equal metadata and the desired pod spec."""
    return is_same_spec({"template": desired.get("template") or {}}, stored)


def is_same_spec(desired: Mapping[str, Any], stored: Mapping[str, Any]) -> bool:
    """Return whether the template and all other desired spec fields match."""
    desired_template, stored_template = desired.get("template") or {}, stored.get("template") or {}
    return not has_different_metadata(stored_template, desired_template) and is_subset(
        desired, stored
    )


def is_subset(desired: Any, stored: Any) -> bool:
    """Return whether `stored` contains `desired`, allowing extra keys but no extra items."""
    if isinstance(desired, MAPPINGS):
        fields = stored if isinstance(stored, MAPPINGS) else {}
        for key, value in desired.items():
            actual = fields.get(key)
            if (
                actual != value
                and not is_subset(value, actual)
                and not _is_equivalent(key, value, actual)
            ):
                return False
        return True
    if isinstance(desired, (list, tuple)):
        entries = stored if isinstance(stored, (list, tuple)) else ()
        return len(desired) == len(entries) and all(map(is_subset, desired, entries, strict=True))
    return bool(desired == stored) or (desired in (None, "") and stored in (None, ""))


def _is_equivalent(key: str, desired: Any, stored: Any) -> bool:
    """Return whether the API server normalizes the desired value to the stored one."""
    if key in _QUANTITY_FIELDS:
        return _is_same_quantity(desired, stored)
    return key in _OMITEMPTY_FIELDS and not desired and stored is None


def _is_same_quantity(desired: Any, stored: Any) -> bool:
    """Return whether quantities are equal, regardless of notation."""
    if isinstance(desired, MAPPINGS):
        actual = stored if isinstance(stored, MAPPINGS) else {}
        return all(_is_same_quantity(amount, actual.get(name)) for name, amount in desired.items())
    amount, stored_amount = quantities.parse_quantity(desired), quantities.parse_quantity(stored)
    if amount is None or stored_amount is None:
        return False
    return _round_to_millis(amount) == _round_to_millis(stored_amount)


def _round_to_millis(amount: Decimal) -> Decimal:
    """Round up to thousandths and cap the value, as Kubernetes does for resources."""
    return min((amount * 1000).to_integral_value(ROUND_CEILING), _MAX_MILLIS)


_MAX_MILLIS = Decimal(2**63 - 1) * 1000
_QUANTITY_FIELDS = frozenset(
    {"limits", "requests", "sizeLimit", "divisor", "averageValue", "tolerance"}
)
"""Pod and autoscaler fields that contain quantities."""

_OMITEMPTY_FIELDS = frozenset(
    {
        "hostIPC",
        "hostNetwork",
        "hostPID",
        "hostPort",
        "initialDelaySeconds",
        "minReadySeconds",
        "paused",
        "readOnly",
        "stdin",
        "stdinOnce",
        "tty",
    }
)
"""Deployment fields that the API server omits when they are 0 or false."""
