"""Graph execution errors and the responses that report them.

Bodies use KServe's format: a constant `error` and a one-sentence `cause`. The cause never contains
a backend's IP address.
"""

from typing import Literal

import orjson

from ingressctl.dataplane.http import wire
from ingressctl.dataplane.http.interfaces import Response, UpstreamError

ErrorKind = Literal["step", "route", "input", "graph"]
"""A failed call, an unmatched Switch, an unreadable request, or an invalid graph."""


class NodeError(Exception):
    """A node failed. If `fixed` is set, the status is used in every compatibility mode."""

    def __init__(self, kind: ErrorKind, status: int, cause: str, *, fixed: bool = False) -> None:
        super().__init__(cause)
        self.kind = kind
        self.status = status
        self.cause = cause
        self.fixed = fixed

    def keep_status(self) -> NodeError:
        """Return a copy whose status reaches the client in every compatibility mode.

        The copy has no traceback, so a node can store it without keeping its own frame alive.
        """
        return NodeError(self.kind, self.status, self.cause, fixed=True)


class PartialResponse(Response):
    """An Ensemble's response that has the router's error in place of some members.

    Clients and conditions see those errors, but a model must not. `for_next_step` is the response
    without them, or the first error if no member responded.
    """

    __slots__ = ("for_next_step",)

    def __init__(self, response: Response, for_next_step: Response | NodeError) -> None:
        super().__init__(response.status, response.headers, response.body)
        self.for_next_step = for_next_step


def from_upstream_error(failure: UpstreamError, label: str) -> NodeError:
    """Convert a failed call to a NodeError: 504 for a timeout, otherwise 502."""
    status = 504 if failure.failure == "late" else 502
    return NodeError("step", status, f"{label}: {failure.text}")


def build_response(status: int, cause: str) -> Response:
    """Build an error response."""
    return Response(status, (wire.JSON,), wire.encode_error_body(cause), cause=cause)


def encode_ensemble_member(failure: NodeError) -> bytes:
    """Encode the value that represents a failed Soft step in an Ensemble's response."""
    error = {"error": "Failed to process request", "cause": failure.cause, "status": failure.status}
    return orjson.dumps(error)
