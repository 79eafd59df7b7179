"""Emulation of the Go library behavior that is visible in KServe's router.

KServe decodes responses into maps with 64-bit floats and encodes them again. It also detects the
content type from the body.
"""

import json
import re
from collections.abc import Iterator
from decimal import Decimal
from math import isinf
from typing import Any, NamedTuple

from ingressctl.api.formats import gjson
from ingressctl.api.formats.gjson.documents import exceeds_max_depth

_ESCAPES = str.maketrans(
    {"<": "\\u003c", ">": "\\u003e", "&": "\\u0026", "\u2028": "\\u2028", "\u2029": "\\u2029"}
)
_CONTROLS = frozenset({*range(9), 11, *range(14, 27), *range(28, 32)})
_SNIFF_BYTES = 512
_SURROGATE_ESCAPE = re.compile(rb"\\u[dD][89a-fA-F]")
_INVALID_UTF8 = re.compile("[\udc80-\udcff]")
_ESCAPE = re.compile(
    r"\\(?:u[dD][89abAB][0-9a-fA-F]{2}\\u[dD][c-fC-F][0-9a-fA-F]{2}"
    r"|(?P<half>u[dD][89a-fA-F][0-9a-fA-F]{2})|.)"
)


def encode_json(value: Any) -> bytes:
    """Encode JSON as Go does, with sorted keys, float formatting and HTML escaping.

    Raises ValueError for a number outside the float range, which Go rejects.
    """
    pieces: list[str] = []
    stack: list[Iterator[str | _Nested]] = [_iter_tokens(value)]
    # iterative, because recursion would overflow on depths that the decoder accepts
    while stack:
        part = next(stack[-1], None)
        if part is None:
            stack.pop()
        elif isinstance(part, str):
            pieces.append(part)
        else:
            stack.append(_iter_tokens(part.value))
    return "".join(pieces).encode()


class _Nested(NamedTuple):
    """A nested array or object that has yet to be encoded."""

    value: Any


def _iter_tokens(value: Any) -> Iterator[str | _Nested]:
    """Yield a value's JSON tokens, with placeholders for nested arrays and objects."""
    if isinstance(value, dict):
        separator = "{"
        for key in sorted(value):
            yield f"{separator}{_encode_string(key)}:"
            yield _to_token(value[key])
            separator = ","
        yield "}" if value else "{}"
    elif isinstance(value, list):
        separator = "["
        for item in value:
            yield separator
            yield _to_token(item)
            separator = ","
        yield "]" if value else "[]"
    else:
        yield _encode_scalar(value)


def _to_token(value: Any) -> str | _Nested:
    return _Nested(value) if isinstance(value, dict | list) else _encode_scalar(value)


def _encode_scalar(value: Any) -> str:
    if isinstance(value, str):
        return _encode_string(value)
    return _encode_number(value) if isinstance(value, float) else json.dumps(value)


def _encode_string(text: str) -> str:
    return json.dumps(text, ensure_ascii=False).translate(_ESCAPES)


def _encode_number(value: float) -> str:
    if isinf(value):
        raise ValueError("a number is out of range")
    if value == int(value) and abs(value) < 1e21:
        return "-0" if str(value) == "-0.0" else str(int(value))
    if 1e-6 <= abs(value) < 1e21:
        return format(Decimal(repr(value)), "f")
    digits, _, exponent = repr(value).partition("e")
    power = int(exponent)
    return f"{digits.removesuffix('.0')}e{'-' if power < 0 else '+'}{abs(power)}"


def decode_json(body: bytes) -> Any:
    """Decode JSON with all numbers as floats. Raises ValueError."""
    if exceeds_max_depth(body):
        raise ValueError("nested too deeply")
    try:
        return json.loads(_decode_utf8(body), parse_int=float, parse_constant=_reject_constant)
    except RecursionError:
        raise ValueError("nested too deeply") from None


def _decode_utf8(body: bytes) -> str:
    """Decode the bytes, replacing invalid UTF-8 and unpaired surrogates with U+FFFD."""
    try:
        text = body.decode()
    except UnicodeDecodeError:
        text = _INVALID_UTF8.sub("\ufffd", body.decode(errors="surrogateescape"))
    return _ESCAPE.sub(_replace_lone_surrogate, text) if _SURROGATE_ESCAPE.search(body) else text


def _replace_lone_surrogate(escape: re.Match[str]) -> str:
    return r"\ufffd" if escape["half"] else escape[0]


def _reject_constant(word: str) -> Any:
    raise ValueError(f"invalid character in {word}")


def reencode(body: bytes) -> bytes:
    """Decode and encode JSON as Go does. Raises ValueError."""
    return encode_json(decode_json(body))


def map_predictions_to_instances(body: bytes) -> bytes:
    """Return the predictions as `instances`, dropping all other fields.

    A body without predictions is returned unchanged.
    """
    try:
        value = decode_json(body)
    except ValueError:
        return body
    found: dict[str, Any] = {}
    for name, field in value.items() if isinstance(value, dict) else ():
        if name.lower() in ("predictions", "instances") and field is not None:
            found[name.lower()] = field
    if not all(isinstance(field, list) for field in found.values()):
        return body
    predictions = found.get("predictions")
    try:
        return encode_json({"instances": predictions}) if predictions else body
    except ValueError:
        return body


def sniff_content_type(body: bytes) -> bytes | None:
    """Detect the content type of a body, or return None if it is empty."""
    if not body:
        return None
    if gjson.is_json(body, deep=True):
        return b"application/json"
    start = body[:_SNIFF_BYTES]
    if start[:3] == b"\x1f\x8b\x08":
        return b"application/x-gzip"
    if start.lstrip(b"\t\n\x0c\r ")[:14].upper().startswith((b"<!DOCTYPE HTML", b"<HTML")):
        return b"text/html; charset=utf-8"
    if start.lstrip(b"\t\n\x0c\r ").startswith(b"<?xml"):
        return b"text/xml; charset=utf-8"
    if _CONTROLS.intersection(start):
        return b"application/octet-stream"
    return b"text/plain; charset=utf-8"
