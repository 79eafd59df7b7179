"""Name what a response means. No gateway marks its own responses, so this goes by their form.

Each address is also asked for a host that has no route. Its *control* responses show what the
gateway's own 404 page, or its default backend, looks like.
"""

from __future__ import annotations

from collections.abc import Collection
from enum import Enum
from http import HTTPStatus
from urllib.parse import urljoin, urlsplit

from ingressctl.api.comparison.responses import Response
from ingressctl.api.knative.ingresses import HASH_HEADER
from ingressctl.api.records import Record
from ingressctl.core.table import Request

MAX_TEXT_LENGTH = 120

_REFUSALS = (401, 403, 407)
_LOGIN_REDIRECTS = (302, 303, 307)
_GO_NOT_FOUND = b"404 page not found"
_NGINX_PAGE = b"<center>nginx"
_NGINX_CERTIFICATE_PAGE = b"<title>400 No required SSL certificate was sent"
_CERTIFICATE_ALERT = "CERTIFICATE_REQUIRED"
_ENVOY_BACKEND_HEADER = "x-envoy-upstream-service-time"


class Outcome(Enum):
    """The classification of a probe's response, or of its failure to get one."""

    ANSWERED = "answered"
    REFUSED = "refused"
    REDIRECTED = "redirected"
    NO_ROUTE = "no route"
    CATCH_ALL = "same as any host"
    THROTTLED = "throttled"
    SERVER_ERROR = "server error"
    NO_RESPONSE = "no response"
    TIMEOUT = "timeout"
    """No response in time, which unlike a refused connection does not show a closed host."""
    NOT_SENT = "not sent"


class Signature(Record):
    """A fingerprint of a response, used to recognize a gateway's default page."""

    status: int
    server: str
    body: bytes
    location: str


class Observation(Record):
    """The meaning of one response. It keeps no body, and only bounded text."""

    outcome: Outcome
    status: int = 0
    detail: str = ""
    """The target of a redirect without its query, or the reason that there is no response."""
    certificate_error: str = ""
    """Why verification failed. The rest then describes an unverified second attempt."""
    is_generic: bool = False
    """Whether a host without a route gets the same response."""
    is_from_knative: bool = False
    needs_certificate: bool = False

    def __str__(self) -> str:
        if self.needs_certificate:
            text = "client certificate required"
        elif self.outcome is Outcome.ANSWERED:
            text = f"{self.status} from {'Knative' if self.is_from_knative else 'the backend'}"
        elif self.outcome is Outcome.NO_ROUTE:
            text = f"{self.status} from the gateway"
        elif self.status and self.detail:
            text = f"{self.status} to {self.detail}"
        elif self.status:
            text = f"{self.status} {self.outcome.value}"
        else:
            text = self.detail or self.outcome.value
        return f"{text}, bad certificate" if self.certificate_error else text


NOT_SENT = Observation(Outcome.NOT_SENT)


def sign(request: Request, response: Response) -> Signature:
    """Return a response's signature, without the parts that repeat the request."""
    body, location = response.content, _get_location(request, response)
    for text in (request.bare_host, request.path):
        if text != "/":
            body, location = body.replace(text.encode(), b""), location.replace(text, "")
    server = response.headers.get("server", "")
    return Signature(response.status, server, body or response.failure.encode(), location)


def observe(request: Request, response: Response, controls: Collection[Signature]) -> Observation:
    """Interpret a response, given the control responses of its address."""
    if _CERTIFICATE_ALERT in response.failure or _NGINX_CERTIFICATE_PAGE in response.content:
        return Observation(Outcome.REFUSED, response.status, needs_certificate=True)
    if not response.status:
        outcome = Outcome.TIMEOUT if response.is_timeout else Outcome.NO_RESPONSE
        return Observation(outcome, detail=response.failure[:MAX_TEXT_LENGTH])
    is_from_knative = HASH_HEADER.lower() in response.headers
    is_generic = not is_from_knative and sign(request, response) in controls
    outcome = _classify(request, response, controls, is_generic=is_generic)
    if outcome is Outcome.REFUSED:  # a login page differs each time
        is_generic = any(item.status == response.status for item in controls)
    has_target = outcome in (Outcome.REDIRECTED, Outcome.REFUSED)
    return Observation(
        outcome,
        response.status,
        _get_location(request, response)[:MAX_TEXT_LENGTH] if has_target else "",
        is_generic=is_generic,
        is_from_knative=is_from_knative,
    )


def _classify(
    request: Request, response: Response, controls: Collection[Signature], *, is_generic: bool
) -> Outcome:
    status = response.status
    if status in _REFUSALS:
        return Outcome.REFUSED
    if location := _get_location(request, response):
        return _classify_redirect(request, status, location)
    if status == HTTPStatus.TOO_MANY_REQUESTS:
        return Outcome.THROTTLED
    if is_generic:
        return Outcome.CATCH_ALL if status < HTTPStatus.BAD_REQUEST else Outcome.NO_ROUTE
    if status == HTTPStatus.MISDIRECTED_REQUEST or _is_gateway_404(response, controls):
        return Outcome.NO_ROUTE
    # A server that only takes POST may reject the method with 501.
    is_error = status >= HTTPStatus.INTERNAL_SERVER_ERROR and status != HTTPStatus.NOT_IMPLEMENTED
    return Outcome.SERVER_ERROR if is_error else Outcome.ANSWERED


def _classify_redirect(request: Request, status: int, location: str) -> Outcome:
    target = urlsplit(location)
    is_same_host = target.hostname == request.bare_host
    if is_same_host and target.path.rstrip("/") == request.bare_path.rstrip("/"):
        adds_slash = target.scheme == request.scheme and target.path != request.bare_path
        return Outcome.ANSWERED if adds_slash else Outcome.REDIRECTED
    return Outcome.REFUSED if status in _LOGIN_REDIRECTS else Outcome.REDIRECTED


def _is_gateway_404(response: Response, controls: Collection[Signature]) -> bool:
    """Envoy's 404 is empty, even from a second hop. Traefik's is the default one of Go."""
    if response.status != HTTPStatus.NOT_FOUND or response.failure:
        return False
    server = response.headers.get("server", "")
    if not controls and _NGINX_PAGE in response.content:
        return True
    gateway_servers = {item.server for item in controls} or {server}
    if server and "envoy" not in server and server not in gateway_servers:
        return False
    if response.content.strip() == _GO_NOT_FOUND:
        return _ENVOY_BACKEND_HEADER not in response.headers
    return not response.content


def _get_location(request: Request, response: Response) -> str:
    """Return a redirect's absolute target, without the parts that may hold a secret."""
    location = response.headers.get("location", "")
    if not location or not HTTPStatus.MULTIPLE_CHOICES <= response.status < HTTPStatus.BAD_REQUEST:
        return ""
    try:
        target = urlsplit(urljoin(f"{request.scheme}://{request.host}{request.path}", location))
    except ValueError:
        return "an invalid URL"
    host = target.netloc.rpartition("@")[2].removesuffix(
        ":443" if target.scheme == "https" else ":80"
    )
    return ascii(f"{target.scheme}://{host}{target.path}")[1:-1]
