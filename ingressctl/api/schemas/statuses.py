"""Removal of malformed fields from a stored status.

A status may have been written by another controller or restored from a backup, and is rebuilt from
observed state anyway. Malformed fields are treated as absent, so that they cannot block the
reconciliation of this or any other object.
"""

from collections.abc import Mapping
from typing import Any
from urllib.parse import urlsplit

import msgspec

from ingressctl.api.formats.mappings import get_list, get_mapping
from ingressctl.api.formats.timestamps import parse_timestamp
from ingressctl.api.refs import MAPPINGS, Raw, group_of

GROUPS = frozenset({"serving.kserve.io", "serving.knative.dev"})
"""API groups whose statuses contain URLs and are only loosely validated by their CRDs."""

_URLS = ("url", "restUrl", "grpcUrl")


def sanitize(obj: Raw) -> Raw:
    """Return the object without malformed status fields, copying it only if needed."""
    status = obj.get("status")
    if status is None:
        return obj
    if not isinstance(status, MAPPINGS):
        return {key: value for key, value in obj.items() if key != "status"}
    if group_of(str(obj.get("apiVersion"))) not in GROUPS:
        return obj
    sanitized = _sanitize_status(status)
    return obj if sanitized == status else {**obj, "status": sanitized}


class _WithStatus(msgspec.Struct, gc=False):
    status: dict[str, Any] | None = None


_WITH_STATUS = msgspec.json.Decoder(_WithStatus)


def is_well_formed(text: bytes) -> bool:
    """Return whether `sanitize` would leave this JSON object from GROUPS unchanged."""
    try:
        status = _WITH_STATUS.decode(text).status
    except ValueError:
        return False
    return not status or _sanitize_status(status) == status


def _sanitize_status(status: Mapping[str, Any]) -> Mapping[str, Any]:
    sanitized = dict(_drop_invalid_urls(status))
    if "conditions" in status:
        stored = get_list(status, "conditions")
        sanitized["conditions"] = [
            _sanitize_condition(item) for item in stored if _is_condition(item)
        ]
    if "components" in status:
        sanitized["components"] = {
            name: _drop_invalid_urls(part)
            for name, part in get_mapping(status, "components").items()
            if isinstance(part, MAPPINGS)
        }
    return sanitized


def _drop_invalid_urls(part: Mapping[str, Any]) -> Mapping[str, Any]:
    """Remove invalid URLs from a status or component status."""
    bad = {key for key in _URLS if key in part and not _is_url(part[key])}
    address = part.get("address")
    if address is not None and not (
        isinstance(address, MAPPINGS) and _is_url(address.get("url") or "")
    ):
        bad.add("address")
    return {key: value for key, value in part.items() if key not in bad} if bad else part


def _is_url(value: Any) -> bool:
    if not isinstance(value, str):
        return False
    if value.isascii() and "[" not in value and "]" not in value:
        return True  # urlsplit only fails on brackets and non-ASCII characters
    try:
        urlsplit(value)
    except ValueError:
        return False
    return True


def _is_condition(condition: Any) -> bool:
    return (
        isinstance(condition, MAPPINGS)
        and isinstance(condition.get("type"), str)
        and isinstance(condition.get("status"), str)
    )


def _sanitize_condition(condition: Mapping[str, Any]) -> Mapping[str, Any]:
    """Remove non-string fields and an invalid timestamp from a condition."""
    bad = {
        key
        for key in ("reason", "message", "severity", "lastTransitionTime")
        if key in condition and not isinstance(condition[key], str)
    }
    time = condition.get("lastTransitionTime", "")
    if time != "" and parse_timestamp(time) is None:
        bad.add("lastTransitionTime")
    return {key: value for key, value in condition.items() if key not in bad} if bad else condition
