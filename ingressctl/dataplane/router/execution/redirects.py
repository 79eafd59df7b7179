"""Follow redirects from steps as Go's HTTP client does, for KServe compatibility."""

from copy import copy

from ingressctl.dataplane.http.client import targets
from ingressctl.dataplane.http.interfaces import Response, UpstreamError
from ingressctl.dataplane.router.execution.policies import discard_response
from ingressctl.dataplane.router.execution.steps import (
    BaseCall,
    Payload,
    RequestContext,
    ServiceCall,
)
from ingressctl.dataplane.router.messages import bodies

MAX_REDIRECTS = 10
METHOD_PRESERVING = (307, 308)
"""Redirects that keep the method and body. The others switch to GET."""
STATUSES = (301, 302, 303, *METHOD_PRESERVING)


class RedirectFollowingCall(BaseCall):
    """A call that follows redirects."""

    __slots__ = ("call", "label", "url")

    def __init__(self, call: ServiceCall, url: str) -> None:
        self.call = call
        self.label = call.label
        self.url = url

    async def attempt(self, run: RequestContext, payload: Payload, *, stream: bool) -> Response:
        """Call the step and follow its redirects. Raises UpstreamError."""
        call, url = self.call, self.url
        for _ in range(MAX_REDIRECTS):
            response = await call.send(run, payload, stream=stream)
            location = bodies.get_header(response.headers, b"location")
            if response.status not in STATUSES or location is None:
                response.headers = call.response_filter.pick(response.headers)
                return response
            await discard_response(response)
            url = targets.resolve_redirect(url, location.decode("latin-1"))
            method = call.method if response.status in METHOD_PRESERVING else b"GET"
            payload = payload if response.status in METHOD_PRESERVING else Payload(b"", ())
            call = _retarget(call, url, method)
        raise UpstreamError("unusable", f"it redirects more than {MAX_REDIRECTS} times", sent=True)


def _retarget(call: ServiceCall, url: str, method: bytes) -> ServiceCall:
    """Copy the call with a new URL and method. Raises UpstreamError."""
    moved = copy(call)
    moved.method = method
    try:
        moved.target = targets.parse_target(url)
    except targets.InvalidTargetError as error:
        raise UpstreamError("unusable", f"invalid redirect: {error}", sent=True) from None
    return moved
