"""Answers of an API server as objects, also where one of many objects cannot be decoded.

A decoder gives up on JSON that is nested a thousand levels deep, which an API server stores
where a schema preserves unknown fields. One such object must not hide all others of its kind:
then the answer is taken apart by its brackets, and that object comes without its spec, so that
rules say that they cannot read it.
"""

from __future__ import annotations

import re
from collections.abc import AsyncIterator, Iterator
from typing import Any

import msgspec
import orjson
from aiohttp import StreamReader

from ingressctl.core.packing import Item, Packer

HOLLOW = "nested too deeply to be read"
HEAD = ("apiVersion", "kind", "metadata")

_TOKEN = re.compile(rb'"(?:[^"\\]|\\.)*"|[{}\[\],:]')


class _Place(msgspec.Struct, gc=False):
    resourceVersion: str | None = None
    more: str | None = msgspec.field(default=None, name="continue")


class Page(msgspec.Struct, gc=False):
    """A part of a list, its items undecoded. `metadata.more` leads to the next one."""

    metadata: _Place
    items: list[msgspec.Raw] | None = None


class _Event(msgspec.Struct, gc=False):
    type: str
    object: msgspec.Raw


_PAGE = msgspec.json.Decoder(Page)
_EVENT = msgspec.json.Decoder(_Event)


def page(raw: bytes) -> Page:
    """The answer to a list. Raises ValueError for what is none."""
    try:
        return _PAGE.decode(raw)
    except RecursionError:
        parts = dict(_members(raw))
        place = msgspec.json.decode(parts.get("metadata", b""), type=_Place)
        return Page(place, [msgspec.Raw(text) for text in _parts(parts.get("items", b""))])


def event(raw: bytes) -> tuple[str, bytes]:
    """Type and undecoded object of an event of a watch. Raises ValueError for what is none."""
    try:
        found = _EVENT.decode(raw)
    except RecursionError:
        parts = dict(_members(raw))
        return orjson.loads(parts.get("type", b"")), parts.get("object", b"")
    return found.type, bytes(found.object)


def item(raw: bytes, packer: Packer) -> Item:
    """One object of the packer's kind. Raises ValueError for what is none."""
    return packer.pack(raw) or {"apiVersion": packer.api_version, "kind": packer.kind, **body(raw)}


def body(raw: bytes) -> dict[str, Any]:
    """One object, decoded. Raises ValueError for what is none."""
    try:
        found = orjson.loads(raw)
    except orjson.JSONDecodeError:
        parts = dict(_members(raw))
        head = {key: orjson.loads(parts[key]) for key in HEAD if key in parts}
        found = {**head, "spec": HOLLOW} if "metadata" in head else None
    if not isinstance(found, dict):
        raise ValueError("no object")  # noqa: TRY004 - of the text, as a decoder's
    return found


async def lines(content: StreamReader) -> AsyncIterator[bytes]:
    """The lines of a stream, each of any length; a half one at its end was cut."""
    rest = b""
    async for piece in content.iter_any():
        *whole, rest = (rest + piece).split(b"\n")
        for line in whole:
            if line.strip():
                yield line


def _members(raw: bytes) -> Iterator[tuple[str, bytes]]:
    """The values of an object by key, undecoded. Raises ValueError for half an object."""
    for part in _parts(raw):
        name = _TOKEN.match(part.lstrip())
        colon = part.find(b":", part.find(name[0]) + len(name[0])) if name else -1
        if name is None or colon < 0:
            raise ValueError("a member without name")
        yield orjson.loads(name[0]), part[colon + 1 :]


def _parts(raw: bytes) -> Iterator[bytes]:
    """What stands between the commas of an object or a list. Raises ValueError for half of one."""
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
    raise ValueError("half an answer")
