"""A cache of parsed message heads (start line and headers).

Consecutive messages often have byte-identical heads. A message with a cached head and a complete
body can skip the parser. Only heads that the parser accepted as part of exactly one complete
message are cached.
"""

from ingressctl.dataplane.http.interfaces import Headers

HEAD_END = b"\r\n\r\n"
MAX_ENTRIES, MAX_HEAD_BYTES = 256, 2048
"""Bounds on the cache, whose keys are controlled by the peer."""


class HeadCache[T]:
    """Maps the bytes of a head to its body length and parsed form."""

    __slots__ = ("_entries",)

    def __init__(self) -> None:
        self._entries: dict[bytes, tuple[int, T]] = {}

    def find(self, data: bytes) -> tuple[T, bytes] | None:
        """Return the parsed head and the body if `data` is one message with a cached head."""
        offset = data.find(HEAD_END) + 4
        cached = self._entries.get(data[:offset])
        if cached is None or len(data) - offset != cached[0]:
            return None
        return cached[1], data[offset:]

    def add(self, data: bytes, length: int, parsed: T) -> None:
        """Cache the head of `data`, a complete message with a body of `length` bytes."""
        offset = data.find(HEAD_END) + 4
        if len(data) - offset == length and offset <= MAX_HEAD_BYTES:
            if len(self._entries) >= MAX_ENTRIES:
                self._entries.clear()
            self._entries[data[:offset]] = (length, parsed)


def get_content_length(headers: Headers) -> int:
    """Return the Content-Length from validated headers, or -1 if there is none."""
    for name, value in headers:
        if name == b"content-length":
            return int(value.lstrip(b"0") or 0)  # leading zeros count toward int()'s digit limit
    return -1
