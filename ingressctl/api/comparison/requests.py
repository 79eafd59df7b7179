"""Read and validate the requests of a comparison, one at a time.

If a log has requests of the compared component, those of other components are skipped. A logged
request that is not JSON, or that asks for a stream, is skipped and counted; in any other input it
is an error. The report locates a request as `7`, as `rows.jsonl:7` if there are several files, or
as `1#3` for the third request on line 1.
"""

import base64
import csv
import io
import re
import zlib
from collections import Counter
from collections.abc import Iterator
from functools import partial
from itertools import chain, groupby
from typing import IO, Any

from ingressctl.api.comparison import envelopes, request_formats
from ingressctl.api.comparison.json_stream import (
    FORMATS,
    Item,
    JsonStream,
    RequestError,
    format_size,
)
from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw

__all__ = [
    "MAX_BODY_BYTES",
    "Request",
    "RequestError",
    "describe_skipped",
    "format_location",
    "parse",
    "parse_config_map",
]

MAX_BODY_BYTES = 16 << 20

_CHUNK_BYTES = 64 << 10
_GZIP_MAGIC, _PARQUET_MAGIC = b"\x1f\x8b", b"PAR1"
_GZIP_WINDOW = 16 + zlib.MAX_WBITS
_PLAIN_PATH = re.compile(r"(/[A-Za-z0-9_-]+)+")


class Request(Record):
    """A body, its format or "" if that is unknown, and where it was read.

    `item` counts the requests that start on one line. `component` is set if a logger recorded it.
    """

    content: bytes
    api: str = ""
    source: str = ""
    line: int = 1
    item: int = 1
    component: str = ""
    url: str = ""
    """The path that a batch file gives it."""
    json_bytes: int = 0
    """The length of the JSON, if binary V2 tensors follow it."""

    @property
    def location(self) -> str:
        """The request's file and line, as reports print them."""
        return format_location(self.source, self.line, self.item)


def format_location(source: str, line: int, item: int) -> str:
    """Return ``7``, ``rows.jsonl:7``, or ``1#3`` for the third request on the first line."""
    position = f"{line}#{item}" if item > 1 else str(line)
    return f"{source}:{position}" if source else position


def describe_skipped(skipped: Counter[str]) -> str:
    """Return how many of a log's records were unusable and why, or "" if none was."""
    noun = "record" if skipped.total() == 1 else "records"
    causes = ", ".join(f"{cause}: {count}" for cause, count in skipped.most_common())
    return f"skipped {skipped.total()} unusable log {noun} ({causes})" if skipped else ""


def parse(
    stream: IO[bytes],
    source: str = "",
    *,
    allows_streams: bool = False,
    max_bytes: int | None = None,
    max_request_bytes: int = MAX_BODY_BYTES,
    allows_config_maps: bool = True,
    skipped: Counter[str] | None = None,
) -> Iterator[Request]:
    """Yield the requests in a stream of any supported format. Raises RequestError.

    `max_bytes` limits the whole input after decompression. `skipped` receives the number of a
    log's unusable records by cause.
    """
    skipped = Counter() if skipped is None else skipped
    try:
        items = _split(_read_chunks(stream, max_bytes), max_request_bytes, skipped)
        for line, group in groupby(items, key=lambda item: item.line):
            for position, item in enumerate(group, start=1):
                if allows_config_maps and get_text(item.value, "kind") == "ConfigMap":
                    yield from parse_config_map(
                        item.value, allows_streams=allows_streams, skipped=skipped
                    )
                elif request := _extract(item, allows_streams, skipped):
                    yield replace(request, source=source, line=line, item=position)
    except RequestError as error:
        raise RequestError(error.cause, error.remedy, error.line, source) from None


def parse_config_map(
    config_map: Raw,
    *,
    allows_streams: bool = False,
    max_bytes: int = MAX_BODY_BYTES,
    skipped: Counter[str] | None = None,
) -> Iterator[Request]:
    """Yield the requests in each key. Raises RequestError, whose cause names the key and line.

    `max_bytes` limits all keys together, after decompression.
    """
    binary, size = get_mapping(config_map, "binaryData"), 0
    for key, text in sorted({**get_mapping(config_map, "data"), **binary}.items()):
        try:
            stored = _decode_value(text, is_base64=key in binary)
            content = b"".join(_read_chunks(io.BytesIO(stored), max_bytes, size))
            size += len(content)
            yield from parse(
                io.BytesIO(content),
                key,
                allows_streams=allows_streams,
                max_bytes=len(content),
                allows_config_maps=False,
                skipped=skipped,
            )
        except RequestError as error:
            location = format_location(key, error.line, 1) if error.line else key
            raise RequestError(f"{location}: {error.cause}", error.remedy) from None


def _decode_value(text: Any, *, is_base64: bool) -> bytes:
    try:
        return base64.b64decode(text) if is_base64 else str.encode(text)
    except TypeError, ValueError:
        expected = "base64" if is_base64 else "text"
        raise RequestError(f"the value is not {expected}", "create the ConfigMap again") from None


def _read_chunks(stream: IO[bytes], max_bytes: int | None, size: int = 0) -> Iterator[bytes]:
    """Yield the input in parts, decompressed if necessary. `size` bytes of the limit are used."""
    first = stream.read(_CHUNK_BYTES)
    chunks = chain([first], iter(partial(stream.read, _CHUNK_BYTES), b""))
    for chunk in _decompress(chunks) if first.startswith(_GZIP_MAGIC) else chunks:
        size += len(chunk)
        if max_bytes is not None and size > max_bytes:
            cause = f"the requests are larger than {format_size(max_bytes)}"
            raise RequestError(cause, "use fewer of them")
        if chunk:
            yield chunk


def _decompress(chunks: Iterator[bytes]) -> Iterator[bytes]:
    """Decompress concatenated gzip files. `GzipFile` cannot start in the middle of a pipe."""
    member = zlib.decompressobj(_GZIP_WINDOW)
    try:
        for chunk in chunks:
            compressed = chunk
            while compressed:
                if member.eof:
                    member = zlib.decompressobj(_GZIP_WINDOW)
                yield member.decompress(compressed, _CHUNK_BYTES)
                compressed = member.unused_data if member.eof else member.unconsumed_tail
    except zlib.error:
        raise RequestError("the gzip data is damaged", "copy the file again") from None
    if not member.eof:
        raise RequestError("the gzip data is incomplete", "copy the file again")


def _split(
    chunks: Iterator[bytes], max_request_bytes: int, skipped: Counter[str]
) -> Iterator[Item]:
    first = next(chunks, b"")
    chunks = chain([first], chunks)
    if first.startswith(_PARQUET_MAGIC):
        remedy = "convert it to JSON Lines, or let the logger write json or csv"
        raise RequestError("Parquet is not supported", remedy)
    if first.startswith(envelopes.CSV_HEADER):
        return _split_csv(chunks, max_request_bytes, skipped)
    return iter(JsonStream(chunks, max_request_bytes))


def _split_csv(
    chunks: Iterator[bytes], max_request_bytes: int, skipped: Counter[str]
) -> Iterator[Item]:
    """Yield the rows of the logger's CSV format, in which no field has a line break."""
    csv.field_size_limit(max(csv.field_size_limit(), max_request_bytes))
    rows = csv.DictReader(_split_lines(chunks, max_request_bytes))
    try:
        for row in rows:
            if envelopes.is_logged(row):
                yield Item(rows.line_num, row, b"")
            elif row["reqType"] != "reqType":  # concatenated files repeat the header
                skipped["the CSV row is incomplete"] += 1
    except csv.Error:
        raise RequestError("invalid CSV", "remove the row", rows.line_num + 1) from None


def _split_lines(chunks: Iterator[bytes], max_line_bytes: int) -> Iterator[str]:
    count, pending = 0, b""
    for chunk in chain(chunks, [b"\n"]):
        *lines, pending = (pending + chunk).split(b"\n")
        yield from (line.decode(errors="replace") for line in lines)
        count += len(lines)
        if len(pending) > max_line_bytes:
            cause = f"the request is larger than {format_size(max_line_bytes)}"
            raise RequestError(cause, "remove it", count + 1)


def _extract(item: Item, allows_streams: bool, skipped: Counter[str]) -> Request | None:
    """Return an item's request, if it has one. Raises RequestError.

    A logger records whatever clients send, so its unusable records are only counted.
    """
    try:
        return _read_request(item, allows_streams)
    except RequestError as error:
        if not envelopes.is_logged(item.value):
            raise
        skipped[error.cause] += 1
        return None


def _read_request(item: Item, allows_streams: bool) -> Request | None:
    body, payload, json_bytes = item.value, envelopes.Payload(item.content), 0
    try:
        if isinstance(body, dict) and (wrapped := envelopes.unwrap(body)) is not None:
            if not wrapped.content:
                return None
            payload = wrapped
            body, json_bytes = request_formats.decode(payload.content)
    except ValueError, RecursionError:
        raise RequestError("the recorded body is not JSON", "remove it", item.line) from None
    if not isinstance(body, dict):
        raise RequestError("the request is not a JSON object", FORMATS, item.line)
    if body.get("stream") is True and not allows_streams:
        remedy = 'remove "stream", or compare only the status'
        raise RequestError("streamed responses cannot be compared", remedy, item.line)
    api = request_formats.detect_api(body, payload.url)
    url = payload.url if _PLAIN_PATH.fullmatch(payload.url) else ""
    return Request(
        payload.content, api, component=payload.component, url=url, json_bytes=json_bytes
    )
