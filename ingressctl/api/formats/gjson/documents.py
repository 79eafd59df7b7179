"""JSON decoding with gjson's semantics.

The first of duplicate keys wins. NaN or excessive nesting makes the document invalid. The standard
library's decoder is used because orjson cannot be configured this way.
"""

import json
import re
from array import array
from itertools import accumulate
from typing import Any, NoReturn


class InvalidJsonError(ValueError):
    """The bytes are not a single JSON value."""


MAX_DEPTH = 900
"""Nesting depth that always decodes, allowing for the caller's stack frames."""

GO_MAX_DEPTH = 10_000
"""The nesting limit of Go's decoder. pygjson can handle ten times as much."""

_STRING = re.compile(rb'"[^"\\]*+(?:\\.[^"\\]*+)*+"?', re.DOTALL)
_DEPTH_STEPS = bytes.maketrans(b"[{]}", b"\x01\x01\xff\xff")
_NOT_BRACKETS = bytes(set(range(256)).difference(b"[{]}"))


class NestingTooDeepError(InvalidJsonError):
    """The document is nested too deeply to inspect."""

    def __init__(self, why: str = f"nested deeper than {MAX_DEPTH} levels") -> None:
        super().__init__(f"the document is {why}")
        self.why = why


class Missing:
    """The type of MISSING."""

    def __repr__(self) -> str:
        return "MISSING"


MISSING = Missing()
"""The result of a path that does not exist, as distinct from null."""


def decode_utf8(document: bytes) -> str:
    """Decode the bytes, replacing invalid UTF-8, which gjson also tolerates."""
    return document.decode(errors="replace")


def exceeds_max_depth(document: bytes) -> bool:
    """Return whether valid JSON is nested more deeply than Go allows.

    Python's recursion limit does not stop the decoders before that depth.
    """
    if len(document) <= 2 * GO_MAX_DEPTH:  # each level takes two brackets
        return False
    if document.count(b"[") + document.count(b"{") <= GO_MAX_DEPTH:
        return False
    steps = _STRING.sub(b"", document).translate(_DEPTH_STEPS, _NOT_BRACKETS)
    without_leaves = steps.replace(b"\x01\xff", b"")  # most brackets of a tensor, and one level
    return max(accumulate(array("b", without_leaves)), default=0) + 1 > GO_MAX_DEPTH


def parse_json(document: bytes | str) -> Any:
    """Decode the document into Python values. Raises InvalidJsonError."""
    if exceeds_max_depth(
        document.encode(errors="replace") if isinstance(document, str) else document
    ):
        raise NestingTooDeepError
    try:
        text = document if isinstance(document, str) else decode_utf8(document)
        return _decode_with_big_integers(text)
    except RecursionError:
        raise NestingTooDeepError from None
    except ValueError as error:
        raise InvalidJsonError(str(error)) from None


def _decode_with_big_integers(text: str) -> Any:
    try:
        return _decode(text)
    except json.JSONDecodeError:
        raise
    except ValueError:  # an integer exceeds Python's digit limit
        return _decode(text, parse_int=float)


def _decode(text: str, **numbers: Any) -> Any:
    return json.loads(
        text, object_pairs_hook=_keep_first_duplicate, parse_constant=_reject_constant, **numbers
    )


def _keep_first_duplicate(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    found = dict(pairs)
    if len(found) != len(pairs):
        found = {}
        for key, value in pairs:
            found.setdefault(key, value)
    return found


def _reject_constant(word: str) -> NoReturn:
    raise InvalidJsonError(f"{word} is not valid JSON")
