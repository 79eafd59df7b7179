"""A minimal HTTP/1.1 message reader for asyncio streams."""

import asyncio
from dataclasses import dataclass


@dataclass(frozen=True)
class MessageHead:
    """The start line and headers of a message, as received."""

    line: str
    fields: tuple[tuple[str, str], ...]

    def all(self, name: str) -> list[str]:
        return [value for field, value in self.fields if field.lower() == name.lower()]

    def one(self, name: str) -> str | None:
        return next(iter(self.all(name)), None)

    @property
    def method(self) -> str:
        return self.line.split(" ")[0]

    @property
    def path(self) -> str:
        return self.line.split(" ")[1]

    @property
    def status(self) -> int:
        return int(self.line.split(" ")[1])


async def read_head(reader: asyncio.StreamReader) -> MessageHead | None:
    """Read the start line and headers. Return None at end of stream."""
    try:
        raw = await reader.readuntil(b"\r\n\r\n")
    except asyncio.IncompleteReadError as error:
        if error.partial:
            raise
        return None
    line, *lines = raw.decode("latin-1").rstrip("\r\n").split("\r\n")
    fields = (field.partition(":") for field in lines)
    return MessageHead(line, tuple((name, value.strip()) for name, _, value in fields))


def is_bodiless(head: MessageHead, method: str) -> bool:
    """Return whether the response has no body, regardless of Content-Length."""
    return method == "HEAD" or head.status in (204, 304)


async def read_body(
    reader: asyncio.StreamReader, head: MessageHead, *, to_end: bool = False
) -> bytes:
    """Read a body. With `to_end`, an unframed body runs to the end of the stream."""
    length = head.one("Content-Length")
    if length is not None:
        return await reader.readexactly(int(length))
    if (head.one("Transfer-Encoding") or "").lower() == "chunked":
        return b"".join([piece async for piece in read_chunks(reader)])
    return await reader.read() if to_end else b""


async def read_chunks(reader: asyncio.StreamReader):  # type: ignore[no-untyped-def]
    """Yield the chunks of a body as they arrive."""
    while True:
        size = int((await reader.readuntil(b"\r\n")).split(b";")[0], 16)
        piece = await reader.readexactly(size)
        await reader.readuntil(b"\r\n")
        if not size:
            return
        yield piece
