"""Read and validate the request bodies of a comparison, one at a time."""

from __future__ import annotations

import codecs
import io
import json
import os
import sys
from collections.abc import Iterator, Mapping
from contextlib import AbstractContextManager, nullcontext
from itertools import islice
from pathlib import Path
from typing import IO, Any, NamedTuple

from ingressctl.api.formats.mappings import list_items
from ingressctl.cli.exit_status import CommandError

MAX_BODY_BYTES = 16 << 20

_APIS = {
    "messages": "chat/completions",
    "prompt": "completions",
    "documents": "rerank",
    "input": "embeddings",
}
"""The field that identifies each kind of OpenAI request."""

_REMEDY = "pass one JSON object, or one on each line"


class Body(NamedTuple):
    """A request's line in the input, its bytes, and its format or "" if that is unknown."""

    line: int
    content: bytes
    api: str


class RequestFile:
    """Holds the validated bodies in a temporary file, because a pipe can be read only once."""

    def __init__(self, spool: IO[bytes], *, allows_streams: bool) -> None:
        self._spool, self._allows_streams = spool, allows_streams
        self.count = 0

    def load(self, data: str) -> None:
        """Read the value of -d. Raises CommandError for the first invalid body."""
        name = data[1:] if data.startswith("@") else "-d"
        try:
            with _open(data) as stream:
                for line, content in _split(stream):
                    api = _detect_api(self._parse(content, name, line))
                    self._spool.write(f"{line},{len(content)},{api}\n".encode() + content)
                    self.count += 1
        except OSError as error:
            raise CommandError.of(f"cannot be read: {error.strerror}", _REMEDY, name) from None
        if not self.count:
            raise CommandError.of("there is no request", _REMEDY, name)

    def __iter__(self) -> Iterator[Body]:
        """Yield the bodies in their order."""
        self._spool.seek(0)
        while header := self._spool.readline():
            line, length, api = header.decode().rstrip().split(",")
            yield Body(int(line), self._spool.read(int(length)), api)

    def _parse(self, content: bytes, name: str, line: int) -> Mapping[str, Any]:
        where = f"{name}:{line}"
        if len(content) > MAX_BODY_BYTES:
            cause = f"the request is larger than {MAX_BODY_BYTES >> 20} MiB"
            raise CommandError.of(cause, "split it into several lines", where)
        try:
            value = json.loads(content.decode().rstrip())
        except json.JSONDecodeError as error:
            cause = f"invalid JSON at column {error.colno}: {error.msg}"
            remedy = "to read a file, write -d @FILE" if name == "-d" else _REMEDY
            raise CommandError.of(cause, remedy, f"{name}:{line + error.lineno - 1}") from None
        except UnicodeError:
            raise CommandError.of("the request is not UTF-8", "convert the file", where) from None
        except (ValueError, RecursionError):
            cause = "the request is nested too deeply, or has a number that is too long"
            raise CommandError.of(cause, "remove it", where) from None
        if not isinstance(value, dict):
            raise CommandError.of("the request is not a JSON object", _REMEDY, where)
        if value.get("stream") is True and not self._allows_streams:
            remedy = 'remove "stream", or use --status-only'
            raise CommandError.of("streamed responses cannot be compared", remedy, where)
        return value


def _open(data: str) -> AbstractContextManager[IO[bytes]]:
    if data == "@-":
        return nullcontext(sys.stdin.buffer)
    if data.startswith("@"):
        return Path(data[1:]).open("rb")
    return io.BytesIO(os.fsencode(data))


def _split(stream: IO[bytes]) -> Iterator[tuple[int, bytes]]:
    """Yield each body with its first line. A body over the limit is cut off just beyond it."""
    lines = enumerate(iter(lambda: stream.readline(MAX_BODY_BYTES + 1), b""), start=1)
    filled = ((number, line) for number, line in lines if line.strip())
    head = [(number, line.removeprefix(codecs.BOM_UTF8)) for number, line in islice(filled, 2)]
    # The second line also counts, so that an error in the first is reported there.
    if len(head) <= 1 or any(_is_record(line) for _, line in head):
        yield from head
        yield from filled
        return
    (start, first), (number, second) = head
    blank_lines = b"\n" * (number - start - 1)
    yield start, first + blank_lines + second + stream.read(MAX_BODY_BYTES)


def _is_record(line: bytes) -> bool:
    """Return whether a line is a whole object, and not an indented part of one."""
    try:
        return line.startswith(b"{") and isinstance(json.loads(line), dict)
    except (ValueError, RecursionError):
        return False


def _detect_api(body: Mapping[str, Any]) -> str:
    if "inputs" in body:  # V1 also accepts this field, but without typed tensors
        is_typed = any("datatype" in tensor for tensor in list_items(body, "inputs"))
        return "v2" if is_typed else "v1"
    if "instances" in body:
        return "v1"
    if "model" not in body and "messages" not in body:  # a custom server may also take a prompt
        return ""
    return next((api for field, api in _APIS.items() if field in body), "")
