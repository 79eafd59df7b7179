"""Read consecutive JSON objects, which kubectl accepts and ``jq '.items[]'`` prints."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from typing import NamedTuple

_BOUNDARY = re.compile(rb"\}\s*\{")
"""The end of one object and the start of the next, as in ``{"a": 1} {"b": 2}``."""
_SPACE = re.compile(r"\s*")


class Chunk(NamedTuple):
    """The text of one object, and the number of lines before it."""

    data: bytes
    offset: int


def split(data: bytes) -> list[Chunk]:
    """Return the objects of a stream, or nothing if the data is no stream of several.

    From the first syntax error on, the rest is one chunk, so that its parser reports the line.
    """
    if not (data.lstrip().startswith(b"{") and _BOUNDARY.search(data)):
        return []
    chunks = list(_iter_chunks(data.decode(errors="replace")))
    is_stream = len(chunks) > 1 and all(chunk.data.startswith(b"{") for chunk in chunks)
    return chunks if is_stream else []


def _iter_chunks(text: str) -> Iterator[Chunk]:
    decoder = json.JSONDecoder()
    start = _skip_space(text, 0)
    offset = text.count("\n", 0, start)
    while start < len(text):
        try:
            _, end = decoder.raw_decode(text, start)
        except (ValueError, RecursionError):
            end = len(text)
        yield Chunk(text[start:end].encode(), offset)
        following = _skip_space(text, end)
        offset += text.count("\n", start, following)
        start = following


def _skip_space(text: str, position: int) -> int:
    space = _SPACE.match(text, position)
    return space.end() if space else position
