"""Split a stream into JSON values, holding only one of them in memory.

The values may be on a line each, indented, concatenated, or the elements of top-level arrays.
"""

import codecs
import json
import re
from collections.abc import Iterator
from typing import Any, NamedTuple

_WHITESPACE = re.compile(r"[ \t\r\n\ufeff]*")
_UNDECODABLE = re.compile("[\udc80-\udcff]")
"""The characters that ``surrogateescape`` substitutes for bytes that are not UTF-8."""

_LONGEST_TOKEN = len("-Infinity")
_DECODER = json.JSONDecoder()

FORMATS = "pass JSON objects, one after another or in an array"


class RequestError(ValueError):
    """Invalid input. The message never quotes it, because requests can hold personal data."""

    def __init__(self, cause: str, remedy: str, line: int = 0, source: str = "") -> None:
        super().__init__(cause, remedy, line, source)
        self.cause, self.remedy, self.line, self.source = cause, remedy, line, source

    def __str__(self) -> str:
        return self.cause


class Item(NamedTuple):
    """A value, the line on which it starts, and its original bytes."""

    line: int
    value: Any
    content: bytes


class JsonStream:
    """Iterates over the values in chunks of UTF-8. Raises RequestError."""

    def __init__(self, chunks: Iterator[bytes], max_value_bytes: int) -> None:
        self._chunks = codecs.iterdecode(chunks, "utf-8", "surrogateescape")
        self._max_bytes = max_value_bytes
        self._text, self._position, self._line = "", 0, 1

    def __iter__(self) -> Iterator[Item]:
        while character := self._peek():
            if character == "[":
                yield from self._read_array()
            else:
                yield self._read_value()

    def _read_array(self) -> Iterator[Item]:
        self._position += 1
        while self._peek() != "]":
            yield self._read_value()
            separator = self._peek()
            if separator == ",":
                self._position += 1
            elif separator != "]":
                raise RequestError("invalid JSON: the array lacks a , or ]", FORMATS, self._line)
        self._position += 1

    def _read_value(self) -> Item:
        value, end = self._decode()
        text = self._text[self._position : end]
        self._require_utf8(text)
        item = Item(self._line, value, text.encode())
        self._require_size(len(item.content))
        self._advance(end)
        return item

    def _decode(self) -> tuple[Any, int]:
        """Return the next value and its end, reading more for as long as it is incomplete."""
        while True:
            try:
                return _DECODER.raw_decode(self._text, self._position)
            except json.JSONDecodeError as error:
                is_at_end = error.pos >= len(self._text) - _LONGEST_TOKEN
                if is_at_end or error.msg.startswith("Unterminated string"):
                    self._require_size(len(self._text) - self._position)
                    if self._read_more():
                        continue
                raise self._describe_syntax_error(error) from None
            except ValueError, RecursionError:
                cause = "the request is nested too deeply, or has a number that is too long"
                raise RequestError(cause, "remove it", self._line) from None

    def _describe_syntax_error(self, error: json.JSONDecodeError) -> RequestError:
        self._require_utf8(self._text[self._position : error.pos + 1])
        accepted = self._text[self._position : error.pos]
        # A request that lacks its end is noticed only where the next one starts.
        if accepted.endswith("\n") and self._text[error.pos : error.pos + 1] in ("{", ""):
            accepted = accepted.rstrip()
        column = len(accepted.rpartition("\n")[2]) + 1
        cause = f"invalid JSON at column {column}: {error.msg.removesuffix(' at')}"
        return RequestError(cause, FORMATS, self._line + accepted.count("\n"))

    def _require_utf8(self, text: str) -> None:
        if found := _UNDECODABLE.search(text):
            line = self._line + text.count("\n", 0, found.start())
            raise RequestError("the request is not UTF-8", "convert the file", line)

    def _require_size(self, size: int) -> None:
        if size > self._max_bytes:
            cause = f"the request is larger than {format_size(self._max_bytes)}"
            raise RequestError(cause, "split it into several requests", self._line)

    def _peek(self) -> str:
        """Skip whitespace, and return the next character or "" at the end."""
        while True:
            if blank := _WHITESPACE.match(self._text, self._position):
                self._advance(blank.end())
            if self._position < len(self._text) or not self._read_more():
                return self._text[self._position : self._position + 1]

    def _advance(self, position: int) -> None:
        self._line += self._text.count("\n", self._position, position)
        self._position = position

    def _read_more(self) -> bool:
        """Double the unread text, so that a large value is parsed only a few times."""
        unread = self._text[self._position :]
        added, size = [], 0
        for chunk in self._chunks:
            added.append(chunk)
            size += len(chunk)
            if size > len(unread):
                break
        if size:
            self._text, self._position = unread + "".join(added), 0
        return size > 0


def format_size(size: int) -> str:
    """Return a limit in bytes as a user would write it."""
    return f"{size / (1 << 20):g} MiB" if size >= 1 << 20 else f"{size} bytes"
