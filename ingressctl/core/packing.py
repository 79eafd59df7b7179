"""Objects as they are kept: the JSON that an API server sent, and what they are filed under.

Ten thousand services come with fifty thousand objects. One pass in C over the text of each holds
it to its shape (api/shapes.py) and finds name, version and controller; dictionaries are made only
when a rule looks into it.
"""

from __future__ import annotations

import sys
from functools import cache
from typing import Any

import msgspec
import orjson

from ingressctl.api import shapes, statuses
from ingressctl.api.refs import Raw, Ref, controller_ref, group_of, ref_of, uid_of, version_of
from ingressctl.core import managed
from ingressctl.core.values import Value

DEEPEST = 250
"""Levels of nesting that can be encoded again: orjson gives up at 255."""

_MANAGED = b'"managedFields":'


class Packed(Value, frozen=True):
    """One object. `version` is its resourceVersion and `controller` its controlling owner.

    `text` is JSON that may lack apiVersion and kind, as items of a list do; `managers` is the
    digest of its managedFields (core/managed.py), "" where `text` has all there is of them.
    """

    ref: Ref
    api_version: str
    version: str
    uid: str
    controller: Ref | None
    text: bytes
    managers: str = ""

    def unpacked(self) -> Raw:
        """The object, made anew at each call."""
        obj: dict[str, Any] = orjson.loads(self.text)
        if "kind" not in obj:
            obj["apiVersion"], obj["kind"] = self.api_version, self.ref.kind
        if self.managers:
            obj["metadata"]["managedFields"] = self.managers
        return obj


Item = Packed | Raw
"""An object from an API server: packed if rules can take it as it is, else decoded."""


def packed(item: Item) -> Packed:
    """The object as it is kept. Raises TypeError for one that cannot be encoded."""
    if isinstance(item, Packed):
        return item
    text = bytes(memoryview(orjson.dumps(item)))  # orjson's own block is several times the size
    ref, version, uid = identity(item)
    return Packed(ref, item.get("apiVersion") or "", version, uid, controller_ref(item), text)


def unpacked(item: Item) -> Raw:
    """The object as rules read it."""
    return item.unpacked() if isinstance(item, Packed) else item


def identity(item: Item) -> tuple[Ref, str, str]:
    """Which object it is, its resourceVersion and its uid."""
    if isinstance(item, Packed):
        return item.ref, item.version, item.uid
    return ref_of(item), version_of(item), uid_of(item)


class _Metadata(shapes.Metadata):
    resourceVersion: str = ""
    managedFields: msgspec.Raw = msgspec.Raw()


class Packer:
    """Packs the JSON of objects of one kind in one version."""

    def __init__(self, api_version: str, kind: str) -> None:
        self.api_version = api_version
        self.kind = kind
        self._group = group_of(api_version)
        self._decode = _decoder(self._group, kind).decode
        self._loose_status = self._group in statuses.GROUPS

    def pack(self, text: bytes) -> Packed | None:
        """None for an object that needs a closer look (plan/intake.py), and for what is none."""
        try:
            meta: _Metadata = self._decode(text).metadata
        except (ValueError, RecursionError):
            return None
        fields = bytes(meta.managedFields)
        text = _without(fields, text)
        if _may_be_too_deep(text) or (self._loose_status and not statuses.is_readable(text)):
            return None
        namespace = sys.intern(meta.namespace or "")
        return Packed(
            Ref(self._group, self.kind, namespace, meta.name or ""),
            self.api_version,
            meta.resourceVersion,
            meta.uid or "",
            _controller(meta, namespace),
            text,
            managed.digest_of(fields) if fields else "",
        )


@cache
def _decoder(group: str, kind: str) -> msgspec.json.Decoder[Any]:
    """Of the kind's shape, with more of its metadata; any status has to be an object."""
    shape = shapes.of((group, kind))
    fields: list[Any] = [("metadata", _Metadata)]
    if "status" not in shape.__struct_fields__:
        fields.append(("status", Value | None, None))
    return msgspec.json.Decoder(msgspec.defstruct(kind, fields, bases=(shape,)))


def _without(fields: bytes, text: bytes) -> bytes:
    """The text without these managedFields, which are half of it and seldom asked for."""
    start = text.find(_MANAGED) + len(_MANAGED)
    if not fields or not text.startswith(fields, start):
        return text
    return b"null".join((text[:start], text[start + len(fields) :]))


def _may_be_too_deep(text: bytes) -> bool:
    return text.count(b"{") + text.count(b"[") > DEEPEST


def _controller(meta: _Metadata, namespace: str) -> Ref | None:
    for owner in meta.ownerReferences or ():
        if owner.controller:
            group, kind = group_of(owner.apiVersion or ""), sys.intern(owner.kind or "")
            return Ref(group, kind, namespace, owner.name or "")
    return None
