"""Access to decompressed bodies for conditions and mappings, within size limits."""

from ingressctl.api.formats import gjson
from ingressctl.dataplane.http.interfaces import Request, Response
from ingressctl.dataplane.router.execution.steps import Payload
from ingressctl.dataplane.router.messages import bodies
from ingressctl.dataplane.router.messages.compression import BodyTooLargeError
from ingressctl.dataplane.router.messages.errors import NodeError


def get_size_limit(request: Request) -> int:
    """Return the maximum decompressed size of the request body."""
    if request.max_bytes is None:
        return bodies.MAX_DECOMPRESSED_BYTES
    return min(request.max_bytes, bodies.MAX_DECOMPRESSED_BYTES)


def read_payload(payload: Payload) -> bytes:
    """Return the decompressed body. Raises DecompressionError, or NodeError if too large."""
    encoding = bodies.get_content_encoding(payload.entity)
    if not encoding:
        return payload.body
    try:
        return bodies.decompress(
            payload.body, encoding, payload.max_bytes or bodies.MAX_DECOMPRESSED_BYTES
        )
    except BodyTooLargeError as error:
        if payload.max_bytes is None:
            raise NodeError("graph", 502, f"a step's response is {error.why}") from None
        raise NodeError("input", 413, f"the request is {error.why}", fixed=True) from None


def read_response(response: Response) -> bytes:
    """Return the decompressed response body. Raises DecompressionError."""
    encoding = bodies.get_content_encoding(response.headers)
    return bodies.decompress(response.body, encoding) if encoding else response.body


def describe_error(error: Exception) -> str:
    """Describe why a body cannot be inspected, as a phrase that follows "is"."""
    if isinstance(error, gjson.NestingTooDeepError | BodyTooLargeError):
        return error.why
    return "not JSON"
