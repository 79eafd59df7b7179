"""What rules can read of a stored status.

A status is no input (ux.md 6.4): it is made anew from what is observed, and may have been written
by anybody, or restored. What is of no use in it counts as not there, so that one odd status harms
neither its own object nor any other.
"""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from typing import Any
from urllib.parse import urlsplit

import msgspec

from ingressctl.api.refs import MAPPINGS, Raw, group_of

GROUPS = frozenset({"serving.kserve.io", "serving.knative.dev"})
"""Whose statuses tell URLs, and are checked by schemas less than those of Kubernetes itself."""

_URLS = ("url", "restUrl", "grpcUrl")


def readable(obj: Raw) -> Raw:
    """The object without what no rule can read of its status; the same where all can be read."""
    status = obj.get("status")
    if status is None:
        return obj
    if not isinstance(status, MAPPINGS):
        return {key: value for key, value in obj.items() if key != "status"}
    if group_of(str(obj.get("apiVersion"))) not in GROUPS:
        return obj
    kept = _kept(status)
    return obj if kept == status else {**obj, "status": kept}


class _WithStatus(msgspec.Struct, gc=False):
    status: dict[str, Any] | None = None


_WITH_STATUS = msgspec.json.Decoder(_WithStatus)


def is_readable(text: bytes) -> bool:
    """Whether `readable` would leave the object of this JSON, of one of GROUPS, as it is."""
    try:
        status = _WITH_STATUS.decode(text).status
    except ValueError:
        return False
    return not status or _kept(status) == status


def _kept(status: Mapping[str, Any]) -> Mapping[str, Any]:
    found = dict(_part(status))
    if "conditions" in status:
        given = status["conditions"]
        found["conditions"] = [
            _condition(item) for item in (given if isinstance(given, list) else ()) if _is_one(item)
        ]
    if "components" in status:
        given = status["components"]
        parts = given if isinstance(given, MAPPINGS) else {}
        found["components"] = {
            name: _part(part) for name, part in parts.items() if isinstance(part, MAPPINGS)
        }
    return found


def _part(part: Mapping[str, Any]) -> Mapping[str, Any]:
    """A status, or that of a component, without URLs that are none."""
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
        return True  # whatever it is, it can be taken apart: only these make that fail
    try:
        urlsplit(value)
    except ValueError:
        return False
    return True


def _is_one(condition: Any) -> bool:
    return (
        isinstance(condition, MAPPINGS)
        and isinstance(condition.get("type"), str)
        and isinstance(condition.get("status"), str)
    )


def _condition(condition: Mapping[str, Any]) -> Mapping[str, Any]:
    """A condition without texts that are none, and without a time that tells no moment."""
    bad = {
        key
        for key in ("reason", "message", "severity", "lastTransitionTime")
        if key in condition and not isinstance(condition[key], str)
    }
    if not _is_moment(condition.get("lastTransitionTime", "")):
        bad.add("lastTransitionTime")
    return {key: value for key, value in condition.items() if key not in bad} if bad else condition


def _is_moment(value: Any) -> bool:
    if value == "":
        return True
    try:
        return datetime.fromisoformat(str(value)).tzinfo is not None
    except ValueError:
        return False
