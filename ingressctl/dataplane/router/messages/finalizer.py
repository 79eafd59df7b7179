"""Final adjustments to a graph's response before it is sent to the client.

A response, buffered or streamed, is decompressed if the client does not accept its encoding. Large
bodies are decompressed incrementally to bound memory use.
"""

import re
from collections.abc import AsyncIterator, Iterator

from ingressctl.api.records import Record
from ingressctl.api.switches import Switch
from ingressctl.core.compat.differences import Compat
from ingressctl.dataplane.http import wire
from ingressctl.dataplane.http.interfaces import Headers, Request, Response, UpstreamError
from ingressctl.dataplane.router.messages import bodies, compression, errors, go_compat

_ZERO_QUALITY = re.compile(rb"q\s*=\s*0(\.0*)?")


class ResponseFinalizer(Record):
    """Sets the content encoding and content type of the final response.

    `keeps_content_type` prefers the step's Content-Type to detection. `forwards_encoding` means
    that step responses may still be compressed.
    """

    keeps_content_type: bool
    forwards_encoding: bool

    @staticmethod
    def from_compat(compat: Compat) -> ResponseFinalizer:
        """Resolve the compatibility switches."""
        return ResponseFinalizer(
            compat.is_enabled(Switch.ROUTER_STREAM_RESPONSES),
            compat.is_enabled(Switch.ROUTER_CONTENT_HEADERS),
        )

    async def finalize(self, response: Response, request: Request) -> Response:
        """Decompress the response if the client requires it, and set its Content-Type."""
        if self.forwards_encoding:
            encoding = bodies.get_content_encoding(response.headers)
            if encoding and not accepts(request.headers, encoding):
                response = await decompress_response(response, encoding)
        if response.stream is not None or (self.keeps_content_type and _has_type(response)):
            return response
        kept = [field for field in response.headers if field[0] != b"content-type"]
        content_type = go_compat.sniff_content_type(response.body)
        headers = kept if content_type is None else [(b"content-type", content_type), *kept]
        return Response(response.status, headers, response.body, cause=response.cause)


def _has_type(response: Response) -> bool:
    return any(name == b"content-type" for name, _ in response.headers)


def accepts(headers: Headers, encoding: bytes) -> bool:
    """Return whether Accept-Encoding is present and allows the encoding by name or ``*``."""
    names = compression.GZIP_ENCODINGS if encoding in compression.GZIP_ENCODINGS else {encoding}
    wildcard = False
    for name, allowed in _parse_accept_encoding(headers):
        if name in names:
            return allowed
        wildcard = wildcard or (name == b"*" and allowed)
    return wildcard


def _parse_accept_encoding(headers: Headers) -> Iterator[tuple[bytes, bool]]:
    for field, value in headers:
        if field == b"accept-encoding":
            for part in value.lower().split(b","):
                name, _, weight = part.partition(b";")
                yield name.strip(), _ZERO_QUALITY.fullmatch(weight.strip()) is None


async def decompress_response(response: Response, encoding: bytes) -> Response:
    """Return the decompressed response, or a 502 if it cannot be decompressed."""
    if encoding in compression.GZIP_ENCODINGS:
        return _decompress_gzip(response, encoding)
    if encoding == b"identity":
        return Response(
            response.status, _drop_encoding_header(response), response.body, response.stream
        )
    if response.stream is not None:
        await wire.close_stream(response.stream)
    return _build_error_response(f"unsupported content encoding {encoding.decode('latin-1')}")


def _decompress_gzip(response: Response, encoding: bytes) -> Response:
    stream = response.stream
    if stream is None:
        try:
            body = bodies.decompress(response.body, encoding) if response.body else b""
            return Response(response.status, _drop_encoding_header(response), body)
        except compression.BodyTooLargeError:
            stream = _as_stream(response.body)
        except compression.DecompressionError as error:
            return _build_error_response(str(error))
    return Response(response.status, _drop_encoding_header(response), b"", GunzipStream(stream))


def _drop_encoding_header(response: Response) -> Headers:
    return [field for field in response.headers if field[0] != b"content-encoding"]


def _build_error_response(reason: str) -> Response:
    return errors.build_response(502, f"cannot read a step's response: {reason}")


async def _as_stream(body: bytes) -> AsyncIterator[bytes]:
    yield body


class GunzipStream:
    """A gzip stream that is decompressed only as fast as it is consumed."""

    __slots__ = ("_decoder", "_ready", "_stream")

    def __init__(self, stream: AsyncIterator[bytes]) -> None:
        self._stream = stream
        self._decoder: compression.GzipDecoder | None = None
        self._ready: Iterator[bytes] = iter(())

    def __aiter__(self) -> GunzipStream:
        return self

    async def __anext__(self) -> bytes:
        """Return the next chunk. Raises UpstreamError if the data is truncated or invalid."""
        try:
            while True:
                for chunk in self._ready:
                    return chunk
                await self._read_more()
        except compression.DecompressionError as error:
            await self.aclose()  # release the upstream connection
            raise UpstreamError("unusable", str(error), sent=True) from None

    async def _read_more(self) -> None:
        try:
            data = await self._stream.__anext__()
        except StopAsyncIteration:
            if self._decoder is not None:
                self._decoder.finish()
            raise
        if self._decoder is None:
            self._decoder = compression.GzipDecoder()
        self._ready = self._decoder.feed(data)

    async def aclose(self) -> None:
        """Close the underlying stream."""
        await wire.close_stream(self._stream)
