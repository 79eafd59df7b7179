"""Who wrote what of an object, as its managedFields tell.

Keys of labels and annotations merge: those that a controller of this field put there follow
the InferenceService, all others belong to somebody else (F31). A store keeps a digest of
managedFields only, which answers the same questions: JSON text in the place of the list, read
when one of them is asked.
"""

from __future__ import annotations

from datetime import datetime

import msgspec

from ingressctl.api.refs import Raw
from ingressctl.core import ownedfields
from ingressctl.core.values import Value

PREFIX = "ingressctl-"
"""Field managers of our controllers begin so (ux.md 8.6)."""

KSERVE = frozenset({"manager", "kserve-controller-manager"})
"""What KServe's own program calls itself: the name of its binary, or of its image."""

MERGED = ("labels", "annotations")


_NO_FIELDS = msgspec.Raw(b"{}")


class _Keys(Value, frozen=True, omit_defaults=True):
    labels: msgspec.Raw = msgspec.field(default=_NO_FIELDS, name="f:labels")
    annotations: msgspec.Raw = msgspec.field(default=_NO_FIELDS, name="f:annotations")


class _Fields(Value, frozen=True, omit_defaults=True):
    metadata: _Keys = msgspec.field(default=_Keys(), name="f:metadata")
    spec: msgspec.Raw = msgspec.field(default=_NO_FIELDS, name="f:spec")


class _Entry(Value, frozen=True, omit_defaults=True):
    """What is asked of one entry of managedFields; sets of fields stay text."""

    manager: str = ""
    operation: str = "Apply"
    time: str | None = None
    subresource: str = ""
    fieldsV1: _Fields = _Fields()

    @property
    def is_ours(self) -> bool:
        return self.manager.startswith(PREFIX)


_ENTRIES = msgspec.json.Decoder(tuple[_Entry, ...])


def manager_of(kind: str) -> str:
    """The field manager of the controller of a kind."""
    return f"{PREFIX}{kind.lower()}"


def own_keys(obj: Raw, field: str) -> frozenset[str]:
    """The keys of `labels` or `annotations` that a controller of this field put there."""
    found: set[str] = set()
    for entry in _entries(obj):
        if entry.is_ours or entry.manager in KSERVE:
            found |= ownedfields.parse(bytes(getattr(entry.fieldsV1.metadata, field))).names
    return frozenset(found)


def owns_more(obj: Raw, wanted: Raw) -> bool:
    """Whether a controller of ours applied fields of the spec that are not wanted any longer."""
    for entry in _entries(obj):
        if entry.operation == "Apply" and entry.is_ours and not entry.subresource:
            owned = ownedfields.parse(bytes(entry.fieldsV1.spec))
            if ownedfields.exceed(owned, wanted.get("spec") or {}):
                return True
    return False


def written_at(obj: Raw) -> datetime | None:
    """When one of our controllers changed the object last (to the second), status aside."""
    times = [one.time for one in _entries(obj) if one.time and one.is_ours and not one.subresource]
    return datetime.fromisoformat(max(times)) if times else None


def others(obj: Raw, subresource: str = "") -> tuple[str, ...]:
    """Managers of an object, or of its status, that are not ours, the latest first."""
    entries = [one for one in _entries(obj) if not one.is_ours and one.subresource == subresource]
    entries.sort(key=lambda entry: entry.time or "", reverse=True)
    return tuple(dict.fromkeys(entry.manager for entry in entries))


def digest(obj: Raw) -> Raw:
    """The object with as little of its managedFields as the questions above need."""
    text = _text(obj)
    if not text:
        return obj
    return {**obj, "metadata": {**obj["metadata"], "managedFields": digest_of(text)}}


def digest_of(text: bytes | str) -> str:
    """The digest of managedFields that are given as JSON."""
    return msgspec.json.encode(_parsed(text)).decode()


def _entries(obj: Raw) -> tuple[_Entry, ...]:
    text = _text(obj)
    return _parsed(text) if text else ()


def _text(obj: Raw) -> bytes | str:
    given = (obj.get("metadata") or {}).get("managedFields") or ""
    return given if isinstance(given, str) else msgspec.json.encode(given)


def _parsed(text: bytes | str) -> tuple[_Entry, ...]:
    try:
        return _ENTRIES.decode(text)
    except ValueError:  # files may hold anything there: then nobody is known to own a field
        return ()
