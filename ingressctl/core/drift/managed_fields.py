"""Query field ownership from an object's managedFields.

Labels and annotations are merged by key: keys set by ingressctl or its predecessor track the
owner, and other managers' keys are preserved. To save memory, the object store replaces
the managedFields list with a JSON digest. The functions here accept both forms.
"""

import re
import sys
from collections.abc import Callable, Iterable
from datetime import datetime

import msgspec

from ingressctl.api.refs import Raw, controller_of, group_of, uid_of
from ingressctl.core.drift import field_sets
from ingressctl.core.values import Value

PREFIX = "ingressctl-"
"""Prefix of ingressctl's field manager names."""

KSERVE_MANAGERS = frozenset({"manager", "kserve-controller-manager"})
"""KServe's field manager names, which come from its binary or image name."""

_CONTROLLERS = KSERVE_MANAGERS | {f"{PREFIX}inferenceservice", f"{PREFIX}inferencegraph"}

_DEFAULT_MANAGER = "manager"
"""The name that kubebuilder gives every operator."""

MERGED = ("labels", "annotations")

_TIME_OR_OWNER = re.compile(r'("time":"[^"]*"|"k:\{\\"uid[^}]*)')

_NO_FIELDS = msgspec.Raw(b"{}")


class _MetadataFields(Value, frozen=True, omit_defaults=True):
    labels: msgspec.Raw = msgspec.field(default=_NO_FIELDS, name="f:labels")
    annotations: msgspec.Raw = msgspec.field(default=_NO_FIELDS, name="f:annotations")
    owners: msgspec.Raw = msgspec.field(default=_NO_FIELDS, name="f:ownerReferences")


class _FieldsV1(Value, frozen=True, omit_defaults=True):
    metadata: _MetadataFields = msgspec.field(default=_MetadataFields(), name="f:metadata")
    spec: msgspec.Raw = msgspec.field(default=_NO_FIELDS, name="f:spec")


class _ManagedFieldsEntry(Value, frozen=True, omit_defaults=True):
    """The relevant parts of a managedFields entry. Field sets stay undecoded."""

    manager: str = ""
    operation: str = "Apply"
    time: str | None = None
    subresource: str = ""
    fieldsV1: _FieldsV1 = _FieldsV1()

    @property
    def is_ingressctl(self) -> bool:
        return self.manager.startswith(PREFIX)

    @property
    def is_kserve_status(self) -> bool:
        return self.manager in KSERVE_MANAGERS and self.subresource == "status"


_ENTRIES = msgspec.json.Decoder(tuple[_ManagedFieldsEntry, ...])


def get_manager_name(kind: str) -> str:
    """Return the field manager name of ingressctl's controller for a kind."""
    return f"{PREFIX}{kind.lower()}"


def get_owned_keys(obj: Raw, field: str) -> frozenset[str]:
    """Return the `labels` or `annotations` keys that ingressctl or its predecessor manages."""
    if obj.get("kind") == "Ingress" and not (uid_of(obj) or list_entries(obj)):
        # A simulation generated it, and must predict the removal of an annotation such as auth-url.
        return frozenset(obj["metadata"].get(field) or ())
    entries = (entry for entry in list_entries(obj) if is_controller(entry, obj))
    keys = (key for entry in entries for key in _get_metadata_fields(entry, field))
    return frozenset(key[2:] for key in keys if key.startswith("f:"))


def is_apply(entry: Raw) -> bool:
    """Return whether an entry records a server-side apply of the main resource."""
    return entry.get("operation", "Apply") == "Apply" and not entry.get("subresource")


def is_controller(entry: Raw, obj: Raw) -> bool:
    """Return whether an entry belongs to ingressctl or to the controller that it replaced.

    Knative's managers have no fixed names, but they own the controller reference that they set.
    Under another owner, such a manager has restored the object with everyone's fields. Many
    operators share KServe's name, so it does not count if another entry owns that reference.
    """
    manager = str(entry.get("manager"))
    if entry.get("subresource"):
        return False
    if manager.startswith(PREFIX) or manager in KSERVE_MANAGERS - {_DEFAULT_MANAGER}:
        return True
    reference = controller_of(obj) or {}
    if manager == _DEFAULT_MANAGER:
        return _owns_reference(entry, reference) or not any(
            _owns_reference(other, reference) for other in list_entries(obj)
        )
    is_knative = group_of(reference.get("apiVersion") or "").endswith(".knative.dev")
    return is_knative and not is_apply(entry) and _owns_reference(entry, reference)


def _owns_reference(entry: Raw, reference: Raw) -> bool:
    return f'k:{{"uid":"{reference.get("uid")}"}}' in _get_metadata_fields(entry, "ownerReferences")


def has_manager(obj: Raw, manager: str) -> bool:
    """Return whether a field manager has written the object, apart from its status."""
    return any(entry.manager == manager and not entry.subresource for entry in _read_entries(obj))


def is_written_by_others(obj: Raw) -> bool:
    """Return whether the object has field managers, and ingressctl is not among them."""
    entries = _read_entries(obj)
    return bool(entries) and not any(entry.is_ingressctl for entry in entries)


def find_last_controller(objects: Iterable[Raw]) -> str:
    """Return the field manager of KServe or ingressctl that wrote last, or "" if neither has."""
    entries = (entry for obj in objects for entry in list_entries(obj))
    writes = [entry for entry in entries if entry.get("manager") in _CONTROLLERS]
    # Times are whole seconds. Within one, ingressctl is taken to have followed KServe.
    writes.sort(key=lambda entry: (entry.get("time") or "", entry["manager"].startswith(PREFIX)))
    return str(writes[-1]["manager"]) if writes else ""


def has_owner_field(obj: Raw) -> bool:
    """Return whether a field manager has set an owner reference, which a restore may have lost."""
    return any(entry.fieldsV1.metadata.owners != _NO_FIELDS for entry in _read_entries(obj))


def _get_metadata_fields(entry: Raw, field: str) -> Raw:
    fields: Raw = entry.get("fieldsV1", {}).get("f:metadata", {}).get(f"f:{field}", {})
    return fields


def has_stale_fields(obj: Raw, desired: Raw) -> bool:
    """Return whether ingressctl applied spec fields that are no longer desired."""
    for entry in _read_entries(obj):
        if entry.operation == "Apply" and entry.is_ingressctl and not entry.subresource:
            owned = field_sets.parse(bytes(entry.fieldsV1.spec))
            if field_sets.has_extra_fields(owned, desired.get("spec") or {}):
                return True
    return False


def list_entries(obj: Raw) -> list[Raw]:
    """Return the managedFields entries, or none if they are malformed."""
    text = _get_json(obj)
    entries: list[Raw] = msgspec.json.decode(text) if text and _parse_entries(text) else []
    return entries if all(_is_field_set(entry.get("fieldsV1", {})) for entry in entries) else []


def _is_field_set(value: object) -> bool:
    return isinstance(value, dict) and all(map(_is_field_set, value.values()))


def get_last_write_time(obj: Raw) -> datetime | None:
    """Return when ingressctl last changed the object, to the second, ignoring status."""
    return _get_last_time(obj, lambda entry: entry.is_ingressctl and not entry.subresource)


def get_last_status_time(obj: Raw) -> datetime | None:
    """Return when any field manager last changed the object's status, to the second."""
    return _get_last_time(obj, lambda entry: entry.subresource == "status")


def get_last_foreign_time(obj: Raw) -> datetime | None:
    """Return when another field manager last changed the object or its status, to the second."""
    return _get_last_time(obj, lambda entry: not entry.is_ingressctl)


def get_last_time_without_kserve_status(obj: Raw) -> datetime | None:
    """Return when the object last changed, to the second, apart from KServe's status updates."""
    return _get_last_time(obj, lambda entry: not entry.is_kserve_status)


def _get_last_time(obj: Raw, counts: Callable[[_ManagedFieldsEntry], bool]) -> datetime | None:
    times = [entry.time for entry in _read_entries(obj) if entry.time and counts(entry)]
    return datetime.fromisoformat(max(times)) if times else None


def has_status_from_kserve(obj: Raw) -> bool:
    """Return whether KServe was the last to write the object's status."""
    entries = [item for item in _read_entries(obj) if item.subresource == "status"]
    last = max(entries, key=lambda item: (item.time or "", item.is_ingressctl), default=None)
    return last is not None and last.manager in KSERVE_MANAGERS


def list_other_managers(obj: Raw, subresource: str = "") -> tuple[str, ...]:
    """Return the other field managers of an object or subresource, most recent first."""
    entries = [
        item
        for item in _read_entries(obj)
        if not item.is_ingressctl and item.subresource == subresource
    ]
    entries.sort(key=lambda entry: entry.time or "", reverse=True)
    return tuple(dict.fromkeys(entry.manager for entry in entries))


def compact(obj: Raw) -> Raw:
    """Return the object with its managedFields replaced by a digest."""
    text = _get_json(obj)
    if not text:
        return obj
    return {**obj, "metadata": {**obj["metadata"], "managedFields": build_digest(text)}}


def build_digest(text: bytes | str) -> str:
    """Reduce JSON-encoded managedFields to the parts that this module reads."""
    return msgspec.json.encode(_parse_entries(text)).decode()


def build_shared_digest(text: bytes) -> tuple[str, ...]:
    """Return the digest in interned parts. Similar objects differ only in times and owners."""
    return tuple(map(sys.intern, _TIME_OR_OWNER.split(build_digest(text))))


def _read_entries(obj: Raw) -> tuple[_ManagedFieldsEntry, ...]:
    text = _get_json(obj)
    return _parse_entries(text) if text else ()


def _get_json(obj: Raw) -> bytes | str:
    value = (obj.get("metadata") or {}).get("managedFields") or ""
    return value if isinstance(value, str) else msgspec.json.encode(value)


def _parse_entries(text: bytes | str) -> tuple[_ManagedFieldsEntry, ...]:
    try:
        return _ENTRIES.decode(text)
    except ValueError:  # manifests may have malformed managedFields; assume no owners
        return ()
