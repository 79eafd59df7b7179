"""Evaluate common conditions (keys and one comparison) without decoding the document.

pygjson is only used to look up one key or index at a time. Its multi-key paths give false matches
when a key is nested under the same name, and its comparisons differ from gjson's.
"""

import re
from collections.abc import Callable
from typing import TYPE_CHECKING, Any

import msgspec

from ingressctl.api.formats.gjson.comparisons import Predicate, compile_predicate
from ingressctl.api.formats.gjson.documents import (
    GO_MAX_DEPTH,
    MISSING,
    InvalidJsonError,
    NestingTooDeepError,
    decode_utf8,
    exceeds_max_depth,
    parse_json,
)

if TYPE_CHECKING:
    from pygjson import Path, Result

try:
    import pygjson
except ImportError:  # pragma: no cover - platforms without a wheel
    pygjson = None  # type: ignore[assignment]

_SKIP = msgspec.json.Decoder(msgspec.Raw).decode
"""Validates a document without building values. Unlike pygjson, it limits the depth."""


class Document:
    """JSON bytes that are parsed lazily and at most once, for use by several conditions."""

    __slots__ = ("_root", "_tree", "raw")

    def __init__(self, raw: bytes) -> None:
        self.raw = raw
        self._root: Result | None = None
        self._tree: Any = MISSING

    @property
    def root(self) -> Result:
        """The undecoded root value. Raises InvalidJsonError."""
        if self._root is None:
            self._root = _parse_root(self.raw)
        return self._root

    @property
    def tree(self) -> Any:
        """The decoded document. Raises InvalidJsonError."""
        if self._tree is MISSING:
            self._tree = parse_json(self.raw)
        return self._tree


DocumentPredicate = Callable[[Document], bool]

_KEY = r"(?:0|[1-9A-Za-z_][A-Za-z0-9_-]*)"
_KEYS = rf"{_KEY}(?:\.{_KEY})*"
_WORD = r'[^()\[\]"\\~!=<>%\x00- ](?:[^()\[\]"\\]*[^()\[\]"\\\x00- ])?'
_COMPARED = (
    rf"(?P<asked>{_KEYS}) *(?P<op>==|!=|<=|>=|!%|=|<|>|%) *"
    rf'(?:(?P<word>{_WORD})|"(?P<quoted>[^"\\~][^"\\]*)")'
)
_KEYS_ONLY = re.compile(_KEYS)
_ROOT_QUERY = re.compile(rf"\[@this\]\.#\({_COMPARED}\)")
_ARRAY_QUERY = re.compile(rf"(?P<before>{_KEYS})\.#\({_COMPARED}\)(?:\.(?P<behind>{_KEYS}))?")


def try_compile(text: str, *, typed: bool) -> DocumentPredicate | None:
    """Compile the condition, or return None if the fast path does not support it."""
    if pygjson is None:
        return None
    if text in ("@this", "@valid"):
        return lambda document: document.root is not None
    found = _ROOT_QUERY.fullmatch(text)
    if found is not None:
        return _compile_root_query(
            _compile_path(found["asked"]), _compile_comparison(found, typed=typed)
        )
    found = _ARRAY_QUERY.fullmatch(text)
    if found is not None:
        query_path, suffix = _compile_path(found["asked"]), _compile_path(found["behind"] or "")
        return _compile_array_query(
            _compile_path(found["before"]),
            query_path,
            _compile_comparison(found, typed=typed),
            suffix,
        )
    if _KEYS_ONLY.fullmatch(text) is not None:
        return _compile_key_lookup(_compile_path(text))
    return None


def _compile_path(keys: str) -> tuple[Path, ...]:
    return tuple(map(pygjson.compile, keys.split("."))) if keys else ()


def _compile_comparison(found: re.Match[str], *, typed: bool) -> Predicate:
    op = "=" if found["op"] == "==" else found["op"]
    return compile_predicate(op, found["word"] or found["quoted"], typed=typed)


def _compile_key_lookup(path: tuple[Path, ...]) -> DocumentPredicate:
    return lambda document: _look_up(document.root, path) is not None


def _compile_root_query(query_path: tuple[Path, ...], test: Predicate) -> DocumentPredicate:
    def matches(document: Document) -> bool:
        found = _look_up(document.root, query_path)
        return found is not None and _compare(found, test)

    return matches


def _compile_array_query(
    array_path: tuple[Path, ...],
    query_path: tuple[Path, ...],
    test: Predicate,
    suffix: tuple[Path, ...],
) -> DocumentPredicate:
    def matches(document: Document) -> bool:
        items = _look_up(document.root, array_path)
        if items is None or items.type_ is not list:
            return False
        for item in items:
            assert not isinstance(item, str)  # only iterating an object yields strings
            found = _look_up(item, query_path)
            if found is not None and _compare(found, test):
                return _look_up(item, suffix) is not None
        return False

    return matches


def _parse_root(document: bytes) -> Result:
    """Validate the document and return its root. Raises InvalidJsonError."""
    if not is_json(document, deep=True):
        if _is_too_nested(document):
            raise NestingTooDeepError(f"nested deeper than {GO_MAX_DEPTH} levels")
        raise InvalidJsonError("the document is not valid JSON")
    try:
        return pygjson.get_bytes(document, "@this")
    except UnicodeDecodeError:
        return pygjson.get(decode_utf8(document), "@this")


def is_json(document: bytes, *, deep: bool = False) -> bool:
    """Return whether the bytes are a single JSON value within the nesting limit.

    `deep` raises the limit to Go's, if that is more than Python can decode. Strings may contain
    invalid UTF-8.
    """
    try:
        _SKIP(document)
    except RecursionError:
        return deep and _is_deep_json(document)
    except msgspec.DecodeError:
        return b"\\u" in document and _can_decode(document)
    return not exceeds_max_depth(document)


def to_valid_utf8(document: bytes) -> bytes:
    """Replace invalid UTF-8 sequences. Valid input is returned unchanged."""
    if document.isascii() or _is_utf8(document):
        return document
    return decode_utf8(document).encode()


def _is_deep_json(document: bytes) -> bool:
    """Validate JSON that is too deep for Python. pygjson itself does not limit the depth."""
    if pygjson is None or exceeds_max_depth(document):
        return False
    return pygjson.validate(decode_utf8(document))


def _is_too_nested(document: bytes) -> bool:
    try:
        _SKIP(document)
    except RecursionError:
        return True
    except msgspec.DecodeError:
        return False
    return exceeds_max_depth(document)


def _can_decode(document: bytes) -> bool:
    """Try the standard decoder, which unlike msgspec accepts unpaired surrogate escapes."""
    try:
        parse_json(document)
    except InvalidJsonError:
        return False
    return True


def _is_utf8(document: bytes) -> bool:
    try:
        document.decode()
    except UnicodeDecodeError:
        return False
    return True


def _look_up(value: Result, path: tuple[Path, ...]) -> Result | None:
    for part in path:
        if value.type_ is not dict and value.type_ is not list:
            return None
        value = value.get(part)
        if not value.exists():
            return None
    return value


def _compare(value: Result, test: Predicate) -> bool:
    kind = value.type_
    if kind is str:
        return test(value.value)
    if kind is bool:
        return test(value.to_bool())
    return (kind is int or kind is float) and test(value.to_float())
