"""Error responses from the API server."""

from collections.abc import Mapping

import aiohttp
import orjson

from ingressctl.api.formats.mappings import get_mapping, list_items, parse_json

UNAUTHORIZED, FORBIDDEN, NOT_FOUND, CONFLICT, GONE = 401, 403, 404, 409, 410
TOO_MANY_REQUESTS = 429
NAMESPACE_TERMINATING = "NamespaceTerminating"
"""The cause with which the API server refuses a new object in a namespace that is being deleted."""

TRANSIENT_STATUSES = frozenset({TOO_MANY_REQUESTS, 500, 502, 503, 504})
"""Statuses worth retrying: the server is overloaded, starting, or registering new CRDs."""


class ApiStatusError(Exception):
    """The API server responded with an error status.

    `retry_after` is the Retry-After header in seconds, or 0 if the server sent none.
    """

    def __init__(
        self, status: int, message: str, *, reason: str = "", retry_after: float = 0.0
    ) -> None:
        super().__init__(f"{status} {message}")
        self.status = status
        self.message = message
        self.reason = reason
        self.retry_after = retry_after

    @property
    def is_transient(self) -> bool:
        """Whether the same request is likely to succeed when retried."""
        return self.status in TRANSIENT_STATUSES


def parse_response(
    status: int, headers: Mapping[str, str], data: bytes, phrase: str
) -> ApiStatusError:
    """Build the error for a response, using `phrase` if the body is not a Status."""
    fields = get_mapping(parse_json(data, orjson.loads))
    causes = list_items(fields.get("details"), "causes")
    is_terminating = any(cause.get("reason") == NAMESPACE_TERMINATING for cause in causes)
    return ApiStatusError(
        status,
        str(fields.get("message") or phrase or f"status {status}"),
        reason=NAMESPACE_TERMINATING if is_terminating else str(fields.get("reason") or ""),
        retry_after=_parse_retry_after(headers.get("Retry-After", "")),
    )


def suggest_waiting(error: ApiStatusError) -> str:
    """Return the advice for an error that the client did not cause, or else ""."""
    if not error.is_transient:
        return ""
    when = f"in {error.retry_after:g} s" if error.retry_after else "later"
    return f"the API server is overloaded or unavailable; try again {when}"


def describe_failure(error: BaseException) -> str:
    """Describe a connection failure, preferring the operating system's message."""
    if isinstance(error, aiohttp.ClientResponseError):  # Its URL may contain a proxy password.
        peer = "proxy" if isinstance(error, aiohttp.ClientHttpProxyError) else "HTTP"
        return f"{peer} error {error.status}: {error.message}"
    reason = getattr(error, "os_error", None) or error
    text = getattr(reason, "strerror", None) or str(reason) or type(reason).__name__
    return str(text)


def _parse_retry_after(text: str) -> float:
    try:
        return max(0.0, float(text))
    except ValueError:
        return 0.0
