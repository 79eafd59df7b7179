"""Whether a stored pod template says what a wanted one says.

An API server fills many fields in, so the wanted one is compared as a subset
(spec/kserve-ingress.md 18 does a dry run instead). A field that was taken out of the wanted
template is not missed here: core/managed.py tells it by who applied the field.
"""

from __future__ import annotations

from collections.abc import Mapping
from decimal import ROUND_CEILING, Decimal
from typing import Any

from ingressctl.api import quantities
from ingressctl.api.refs import MAPPINGS, Raw, annotations_of, labels_of


def metadata_differs(stored: Raw, wanted: Raw) -> bool:
    """Whether labels or annotations are not the same."""
    return labels_of(stored) != labels_of(wanted) or annotations_of(stored) != annotations_of(
        wanted
    )


def same_template(wanted: Mapping[str, Any], stored: Mapping[str, Any]) -> bool:
    """Whether two specs have templates with the same metadata, and the wanted pod."""
    return same_spec({"template": wanted.get("template") or {}}, stored)


def same_spec(wanted: Mapping[str, Any], stored: Mapping[str, Any]) -> bool:
    """As `same_template`, and the rest of the wanted spec is there as well."""
    ours, theirs = wanted.get("template") or {}, stored.get("template") or {}
    return not metadata_differs(theirs, ours) and within(wanted, stored)


def within(wanted: Any, stored: Any) -> bool:
    """Whether `stored` says all that `wanted` says. Defaults add keys, never entries."""
    if isinstance(wanted, MAPPINGS):
        fields = stored if isinstance(stored, MAPPINGS) else {}
        for key, value in wanted.items():
            held = fields.get(key)
            if held != value and not within(value, held) and not _says_the_same(key, value, held):
                return False
        return True
    if isinstance(wanted, (list, tuple)):
        entries = stored if isinstance(stored, (list, tuple)) else ()
        return len(wanted) == len(entries) and all(map(within, wanted, entries))
    return bool(wanted == stored) or (wanted in (None, "") and stored in (None, ""))


def _says_the_same(key: str, wanted: Any, stored: Any) -> bool:
    """Whether an API server writes the wanted value of this field as the stored one."""
    if key in _QUANTITIES:
        return _same_amounts(wanted, stored)
    return key in _LEFT_OUT_AT_ZERO and not wanted and stored is None


def _same_amounts(wanted: Any, stored: Any) -> bool:
    """Whether quantities say the same, however they are written."""
    if isinstance(wanted, MAPPINGS):
        held = stored if isinstance(stored, MAPPINGS) else {}
        return all(_same_amounts(amount, held.get(name)) for name, amount in wanted.items())
    amount, there = quantities.quantity(wanted), quantities.quantity(stored)
    if amount is None or there is None:
        return False
    return _rounded(amount) == _rounded(there)


def _rounded(amount: Decimal) -> Decimal:
    """In thousandths, to which limits and requests are rounded up, and not above the greatest."""
    return min((amount * 1000).to_integral_value(ROUND_CEILING), _MOST)


_MOST = Decimal(2**63 - 1) * 1000
_QUANTITIES = frozenset({"limits", "requests", "sizeLimit", "divisor", "averageValue", "tolerance"})
"""The fields of pods and autoscalers that hold quantities."""

_LEFT_OUT_AT_ZERO = frozenset(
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
"""The fields of a Deployment that Go leaves out where they are 0 or false."""
