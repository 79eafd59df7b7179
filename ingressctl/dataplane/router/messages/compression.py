"""Incremental gzip decompression with limits against decompression bombs.

A body must consist only of gzip members. Trailing data is rejected, because another decoder might
treat it as part of the body.
"""

import zlib
from collections.abc import Iterator

GZIP_ENCODINGS = frozenset((b"gzip", b"x-gzip"))
CHUNK_BYTES = 65_536
"""Maximum input and output size of one decompression step."""
MAX_MEMBERS = 4096
"""Limit on gzip members. An empty one takes only 20 bytes but is costly to process."""

_GZIP = 16 + zlib.MAX_WBITS


class DecompressionError(ValueError):
    """The body cannot be decompressed."""


class BodyTooLargeError(DecompressionError):
    """The decompressed body exceeds the size limit."""

    def __init__(self, max_bytes: int) -> None:
        self.why = f"larger than {max_bytes} bytes after decompression"
        super().__init__(f"it is {self.why}")


class GzipDecoder:
    """Decompresses one body incrementally."""

    __slots__ = ("_members", "_reader")

    def __init__(self) -> None:
        self._reader = zlib.decompressobj(_GZIP)
        self._members = 1

    def feed(self, data: bytes) -> Iterator[bytes]:
        """Yield the decompressed chunks for more input. Raises DecompressionError."""
        for offset in range(0, len(data), CHUNK_BYTES):
            remaining = data[offset : offset + CHUNK_BYTES]
            while remaining:
                chunk = self._decompress_chunk(remaining)
                remaining = self._reader.unused_data or self._reader.unconsumed_tail
                if chunk:
                    yield chunk

    def finish(self) -> None:
        """Raise DecompressionError if the input ended in the middle of a member."""
        if not self._reader.eof:
            raise DecompressionError("the gzip data is truncated")

    def _decompress_chunk(self, data: bytes) -> bytes:
        if self._reader.eof:
            self._members += 1
            if self._members > MAX_MEMBERS:
                raise DecompressionError(f"the gzip data has more than {MAX_MEMBERS} members")
            self._reader = zlib.decompressobj(_GZIP)
        try:
            return self._reader.decompress(data, CHUNK_BYTES)
        except zlib.error:
            raise DecompressionError("the body is not valid gzip") from None


def decompress(body: bytes, max_bytes: int) -> bytes:
    """Decompress a complete body of at most `max_bytes`. Raises DecompressionError."""
    reader = GzipDecoder()
    parts: list[bytes] = []
    size = 0
    for chunk in reader.feed(body):
        size += len(chunk)
        if size > max_bytes:
            raise BodyTooLargeError(max_bytes)
        parts.append(chunk)
    reader.finish()
    return b"".join(parts)
