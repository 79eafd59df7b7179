"""Normalize a spec so that two specs are equal if Knative's Go types cannot tell them apart.

Go omits the zero value of a plain field but keeps that of a pointer, so `readOnly: false` equals
its absence and `automountServiceAccountToken: false` does not.
"""

from collections.abc import Mapping
from typing import Any

from ingressctl.api.formats import quantities

_PLAIN_FIELDS = frozenset(
    "containerPort failureThreshold hostIPC hostNetwork hostPID hostPort initialDelaySeconds "
    "periodSeconds port readOnly stdin stdinOnce successThreshold timeoutSeconds tty".split()
)
"""The numbers and Booleans that are not pointers."""
_STRING_MAPS = frozenset(
    {"annotations", "labels", "matchLabels", "nodeSelector", "volumeAttributes"}
)
_QUANTITY_MAPS = frozenset({"limits", "requests"})
_QUANTITIES = frozenset({"divisor", "sizeLimit"})


def normalize(spec: Mapping[str, Any]) -> dict[str, Any]:
    """Return a copy without the values that mean "unset", and with canonical quantities."""
    fields = {key: _normalize_value(key, value) for key, value in spec.items()}
    return {key: value for key, value in fields.items() if _is_set(key, value)}


def _normalize_value(key: str, value: Any) -> Any:
    if isinstance(value, list):
        return [normalize(item) if isinstance(item, dict) else item for item in value]
    if not isinstance(value, dict):
        return quantities.canonicalize(value) if key in _QUANTITIES else value
    if key in _QUANTITY_MAPS:
        return {name: quantities.canonicalize(amount) for name, amount in value.items()}
    return value if key in _STRING_MAPS else normalize(value)


def _is_set(key: str, value: Any) -> bool:
    return bool(value) if key in _PLAIN_FIELDS else value not in (None, "", [], {})
