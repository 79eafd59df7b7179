"""Final adjustments to a graph's response before it is sent to the client."""

from __future__ import annotations

from dataclasses import dataclass

from ingressctl.api.switches import Switch
from ingressctl.core.differences import Compat
from ingressctl.dataplane.http.interfaces import Request, Response
from ingressctl.dataplane.router.messages import bodies, content_encoding, go_compat


@dataclass(frozen=True, slots=True)
class ResponseFinalizer:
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
            compat.differs(Switch.ROUTER_STREAM_RESPONSES),
            compat.differs(Switch.ROUTER_CONTENT_HEADERS),
        )

    async def finalize(self, response: Response, request: Request) -> Response:
        """Decompress the response if the client requires it, and set its Content-Type."""
        if self.forwards_encoding:
            encoding = bodies.get_content_encoding(response.headers)
            if encoding and not content_encoding.accepts(request.headers, encoding):
                response = await content_encoding.decompress_response(response, encoding)
        if response.stream is not None or (self.keeps_content_type and _has_type(response)):
            return response
        kept = [field for field in response.headers if field[0] != b"content-type"]
        content_type = go_compat.sniff_content_type(response.body)
        headers = kept if content_type is None else [(b"content-type", content_type), *kept]
        return Response(response.status, headers, response.body, cause=response.cause)


def _has_type(response: Response) -> bool:
    return any(name == b"content-type" for name, _ in response.headers)
