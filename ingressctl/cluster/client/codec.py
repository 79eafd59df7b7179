"""Decode API server responses, tolerating individual objects that cannot be decoded.

JSON decoders reject nesting of about a thousand levels, but the API server stores it wherever a
schema preserves unknown fields. One such object must not hide all others of its kind. The fallback
splits the response at its brackets and replaces that object's spec with a placeholder, so that it
is reported as unreadable.
"""

import re
import sys
from collections.abc import AsyncIterator, Iterator
from typing import Any

import msgspec
import orjson
from aiohttp import StreamReader

from ingressctl.core.store.serialization import ObjectScanner, StoreItem

UNREADABLE_SPEC = "nested too deeply to be read"
IDENTITY_KEYS = ("apiVersion", "kind", "metadata")

_TOKEN = re.compile(rb'"(?:[^"\\]|\\.)*"|[{}\[\],:]')


class _ListMeta(msgspec.Struct, gc=False):
    resourceVersion: str | None = None
    more: str | None = msgspec.field(default=None, name="continue")


class Page(msgspec.Struct, gc=False):
    """One page of a list, with undecoded items. `metadata.more` is the continue token."""

    metadata: _ListMeta
    items: list[msgspec.Raw] | None = None


class _Event(msgspec.Struct, gc=False):
    type: str
    object: msgspec.Raw


_PAGE = msgspec.json.Decoder(Page)
_EVENT = msgspec.json.Decoder(_Event)


def decode_page(raw: bytes) -> Page:
    """Decode a list response. Raises ValueError if it is malformed."""
    try:
        return _PAGE.decode(raw)
    except RecursionError:
        parts = dict(_split_members(raw))
        metadata = msgspec.json.decode(parts.get("metadata", b""), type=_ListMeta)
        return Page(
            metadata, [msgspec.Raw(text) for text in _split_elements(parts.get("items", b""))]
        )


def decode_event(raw: bytes) -> tuple[str, bytes]:
    """Return a watch event's type and raw object. Raises ValueError if it is malformed."""
    try:
        decoded = _EVENT.decode(raw)
    except RecursionError:
        parts = dict(_split_members(raw))
        return orjson.loads(parts.get("type", b"")), parts.get("object", b"")
    return decoded.type, bytes(decoded.object)


def decode_item(raw: bytes, packer: ObjectScanner) -> StoreItem:
    """Decode an object into its cached form. Raises ValueError if it is malformed."""
    return packer.scan(raw) or {
        "apiVersion": packer.api_version,
        "kind": packer.kind,
        **decode_object(raw),
    }


def decode_object(raw: bytes) -> dict[str, Any]:
    """Decode an object into a dict. Raises ValueError if it is malformed."""
    try:
        decoded = orjson.loads(raw)
    except orjson.JSONDecodeError:
        parts = dict(_split_members(raw))
        head = {key: orjson.loads(parts[key]) for key in IDENTITY_KEYS if key in parts}
        decoded = {**head, "spec": UNREADABLE_SPEC} if "metadata" in head else None
    if not isinstance(decoded, dict):
        raise ValueError("expected a JSON object")  # noqa: TRY004 - a decoding error
    return decoded


def decode_interned(raw: bytes) -> dict[str, Any]:
    """Call `decode_object`, and share equal strings, which are a quarter of a list's memory."""
    decoded = decode_object(raw)
    pending: list[Any] = [decoded]
    while pending:
        parent = pending.pop()
        for key, value in parent.items() if type(parent) is dict else enumerate(parent):
            if type(value) is str:
                parent[key] = sys.intern(value)
            elif isinstance(value, (dict, list)):
                pending.append(value)
    return decoded


async def read_lines(content: StreamReader) -> AsyncIterator[bytes]:
    """Yield a stream's lines, of any length, dropping a truncated last line."""
    rest = b""
    async for chunk in content.iter_any():
        *complete, rest = (rest + chunk).split(b"\n")
        for line in complete:
            if line.strip():
                yield line


def _split_members(raw: bytes) -> Iterator[tuple[str, bytes]]:
    """Yield the keys and raw values of a JSON object. Raises ValueError if truncated."""
    for part in _split_elements(raw):
        name = _TOKEN.match(part.lstrip())
        colon = part.find(b":", part.find(name[0]) + len(name[0])) if name else -1
        if name is None or colon < 0:
            raise ValueError("JSON object member has no name")
        yield orjson.loads(name[0]), part[colon + 1 :]


def _split_elements(raw: bytes) -> Iterator[bytes]:
    """Split a JSON object or array at top-level commas. Raises ValueError if truncated."""
    depth, start = 0, 0
    for token in _TOKEN.finditer(raw):
        mark = token[0]
        if mark in (b"{", b"["):
            depth += 1
            start = token.end() if depth == 1 else start
        elif mark in (b"}", b"]"):
            depth -= 1
            if depth == 0:
                if raw[start : token.start()].strip():
                    yield raw[start : token.start()]
                return
        elif mark == b"," and depth == 1:
            yield raw[start : token.start()]
            start = token.end()
    raise ValueError("truncated JSON")
