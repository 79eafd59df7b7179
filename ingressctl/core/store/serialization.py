"""Keep objects as the JSON sent by the API server, plus the fields to index them by.

Ten thousand services mean about fifty thousand objects. A single msgspec pass checks each object's
field types and extracts its name, version and controller. Dictionaries are built only when a
reconciler reads the object.
"""

import sys
from functools import cache
from typing import Any

import msgspec
import orjson

from ingressctl.api.refs import (
    Raw,
    Ref,
    controller_ref,
    group_of,
    ref_of,
    uid_of,
    version_of,
    without_status,
)
from ingressctl.api.schemas import shapes, statuses
from ingressctl.api.schemas.shapes.kubernetes import Metadata
from ingressctl.core.drift import managed_fields
from ingressctl.core.values import Value

MAX_DEPTH = 250
"""Maximum nesting depth that can be re-encoded. orjson fails at 255."""

_MANAGED = b'"managedFields":'


class SerializedObject(Value, frozen=True):
    """An object as JSON, with its resourceVersion (`version`) and controlling owner.

    `text` may lack apiVersion and kind, as list items do. `managers` has the parts of the
    managedFields digest, or none if managedFields were left in `text`.
    """

    ref: Ref
    api_version: str
    version: str
    uid: str
    controller: Ref | None
    text: bytes | str
    managers: tuple[str, ...] = ()

    def decode(self) -> Raw:
        """Decode the JSON into a new dictionary."""
        obj: dict[str, Any] = orjson.loads(self.text)
        if "kind" not in obj:
            obj["apiVersion"], obj["kind"] = self.api_version, self.ref.kind
        if self.managers:
            obj["metadata"]["managedFields"] = "".join(self.managers)
        return obj


StoreItem = SerializedObject | Raw
"""An object from the API server: serialized if it is usable as is, otherwise decoded."""


def serialize(item: StoreItem) -> SerializedObject:
    """Return the serialized form. Raises TypeError if the object cannot be encoded."""
    if isinstance(item, SerializedObject):
        return item
    text = bytes(memoryview(orjson.dumps(item)))  # copy, because orjson over-allocates
    ref, version, uid = get_identity(item)
    return SerializedObject(
        ref, item.get("apiVersion") or "", version, uid, controller_ref(item), text
    )


def deserialize(item: StoreItem) -> Raw:
    """Return the object as a dictionary."""
    return item.decode() if isinstance(item, SerializedObject) else item


def get_identity(item: StoreItem) -> tuple[Ref, str, str]:
    """Return the object's Ref, resourceVersion and UID."""
    if isinstance(item, SerializedObject):
        return item.ref, item.version, item.uid
    return ref_of(item), version_of(item), uid_of(item)


def is_status_update(old: SerializedObject | None, new: SerializedObject | None) -> bool:
    """Return whether an object exists before and after a change, and only its status differs."""
    if old is None or new is None:
        return False
    return without_status(old.decode()) == without_status(new.decode())


class _Metadata(Metadata):
    resourceVersion: str = ""
    managedFields: msgspec.Raw = msgspec.Raw()


class ObjectScanner:
    """Validate and wrap the JSON of objects of one kind and API version."""

    def __init__(self, api_version: str, kind: str) -> None:
        self.api_version = api_version
        self.kind = kind
        self._group = group_of(api_version)
        self._decode = _build_decoder(self._group, kind).decode
        self._loose_status = self._group in statuses.GROUPS

    def scan(self, text: bytes) -> SerializedObject | None:
        """Wrap the JSON, or return None if it is invalid or needs full validation."""
        try:
            meta: _Metadata = self._decode(text).metadata
        except ValueError, RecursionError:
            return None
        fields = bytes(meta.managedFields)
        text = _strip_managed_fields(fields, text)
        if _may_be_too_deep(text) or (self._loose_status and not statuses.is_well_formed(text)):
            return None
        namespace = sys.intern(meta.namespace or "")
        return SerializedObject(
            Ref(self._group, self.kind, namespace, meta.name or ""),
            self.api_version,
            meta.resourceVersion,
            meta.uid or "",
            _find_controller(meta, namespace),
            _share(text),
            managed_fields.build_shared_digest(fields) if fields else (),
        )


@cache
def _build_decoder(group: str, kind: str) -> msgspec.json.Decoder[Any]:
    """Build a decoder for the kind's schema, extra metadata and an object-typed status."""
    shape = shapes.get_shape((group, kind))
    fields: list[Any] = [("metadata", _Metadata)]
    if "status" not in shape.__struct_fields__:
        fields.append(("status", Value | None, None))
    return msgspec.json.Decoder(msgspec.defstruct(kind, fields, bases=(shape,)))


def _strip_managed_fields(fields: bytes, text: bytes) -> bytes:
    """Remove managedFields, which make up half of the JSON and are rarely read."""
    start = text.find(_MANAGED) + len(_MANAGED)
    if not fields or not text.startswith(fields, start):
        return text
    return b"null".join((text[:start], text[start + len(fields) :]))


def _share(text: bytes) -> bytes | str:
    """Intern ASCII JSON, so that the controller's cache and the webhook's hold one copy of it."""
    return sys.intern(text.decode()) if text.isascii() else text


def _may_be_too_deep(text: bytes) -> bool:
    return text.count(b"{") + text.count(b"[") > MAX_DEPTH


def _find_controller(meta: _Metadata, namespace: str) -> Ref | None:
    for owner in meta.ownerReferences or ():
        if owner.controller:
            group, kind = group_of(owner.apiVersion or ""), sys.intern(owner.kind or "")
            return Ref(group, kind, namespace, owner.name or "")
    return None
