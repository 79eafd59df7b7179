"""Name what a response means. No gateway marks its own responses, so this goes by their form.

Each address is also asked for a host that has no route. Its *control* responses show what the
gateway's own 404 page, or its default backend, looks like. The responses and their meanings are:

- 401, 403, 407; a 302, 303 or 307 to another host or path; a demand for a client certificate: a
  refusal.
- Any other redirect, except one that only adds a slash: a redirect.
- The same success as for the unknown host: a default backend.
- The same error as for the unknown host; 421; a 404 that is empty or has the text `404 page not
  found`: the gateway has no route.
- 429: not checked.
- 5xx, except 501: a server error. It is not checked for a gRPC server, which may fail any `GET`.
- Anything else, including a model's own 404: an answer.

A runtime is recognized by its image, or by its name if the input has no image. Each kind of server
must give this answer:

- KServe's Python servers, MLServer, TensorFlow Serving, vLLM: 200, confirming that the model is
  ready under its name. The row says `from the model`.
- Triton, TorchServe, and the servers above if the spec does not determine the name: anything but a
  web page.
- A custom container, image or command, a pod with sidecars, a transformer, an explainer: any one.

Two models with the same name cannot be told apart.
"""

import re
from collections.abc import Collection
from enum import Enum
from http import HTTPStatus
from urllib.parse import urljoin, urlsplit

from ingressctl.api.comparison.responses import Response
from ingressctl.api.formats import server_metrics
from ingressctl.api.formats.mappings import get_mapping, list_items, parse_json
from ingressctl.api.knative.ingresses import HASH_HEADER
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw
from ingressctl.core.model import VARIANT_HEADER
from ingressctl.core.table import Request
from ingressctl.plan.probe.probes import Probe

MAX_TEXT_LENGTH = 120

_REFUSALS = (401, 403, 407)
_LOGIN_REDIRECTS = (302, 303, 307)
_GO_NOT_FOUND = b"404 page not found"
_NGINX_PAGE = b"<center>nginx"
_NGINX_CERTIFICATE_PAGE = b"<title>400 No required SSL certificate was sent"
_CERTIFICATE_ALERT = "CERTIFICATE_REQUIRED"
_ENVOY_BACKEND_HEADER = "x-envoy-upstream-service-time"
_PAGE_TOKEN = re.compile(rb"[\w+/=-]{16,}|\w*\d\w*")
"""Matches the parts of a web page that vary by request, such as a CSRF token or the time."""
_ECHO_KEYS = {"service", "namespace", "port", "headers"}
"""The fields with which the servers of `up --stub` answer any request."""
_CLIENT_ERRORS = {
    "ServerDisconnectedError": "connection closed without a response",
    "ClientOSError": "connection reset",
    "ClientConnectionResetError": "connection reset",
    "ClientPayloadError": "incomplete response",
    "ClientResponseError": "a response that is not HTTP/1",
}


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
    is_page: bool = False
    """Whether the body is HTML."""
    is_from_model: bool = False
    """Whether a stock server has confirmed that it serves the model."""
    mismatch: str = ""
    """Why an answer is not that of the expected model or variant."""
    variant: str = ""
    requests: int = 1
    failures: int = 0
    """The number of failed requests. The other fields describe the worst of the last sample."""
    intermittent_failure: str = ""
    """A failure that did not recur on retry, and that a route still loading cannot explain."""
    variant_counts: tuple[tuple[str, int], ...] = ()
    """Responses per variant in the last sample. Empty unless every response names its variant."""

    @property
    def may_have_reached_model(self) -> bool:
        """Whether some request got an answer that nothing shows to be from elsewhere."""
        is_answered = self.outcome is Outcome.ANSWERED and not self.mismatch
        is_intermittent = 1 < self.failures < self.requests
        return (is_answered or is_intermittent) and not self.is_from_knative

    def describe_response(self) -> str:
        """Return the response in a few words, without the counts."""
        if self.needs_certificate:
            return "client certificate required"
        if self.mismatch:
            return f"{self.status} {self.mismatch}"
        if self.is_from_model:
            return f"{self.status} from the model"
        if self.outcome is Outcome.ANSWERED:
            return f"{self.status} from {'Knative' if self.is_from_knative else 'the backend'}"
        if self.outcome is Outcome.NO_ROUTE:
            return f"{self.status} from the gateway"
        if self.status and self.detail:
            return f"{self.status} to {self.detail}"
        if self.status:
            return f"{self.status} {self.outcome.value}"
        return self.detail or self.outcome.value

    def __str__(self) -> str:
        text = self.describe_response()
        if 0 < self.failures < self.requests:
            text += f" ({self.failures} of {self.requests} failed)"
        elif self.requests > 1 and not self.failures:
            text += f" ({self.requests} requests)"
        return f"{text}, bad certificate" if self.certificate_error else text


NOT_SENT = Observation(Outcome.NOT_SENT)


def sign(request: Request, response: Response) -> Signature:
    """Return a response's signature, without the parts that repeat the request."""
    body, location = response.content, _get_location(request, response)
    for text in (request.bare_host, request.path):
        if text != "/":
            body, location = body.replace(text.encode(), b""), location.replace(text, "")
    if _is_page(response):
        body = _PAGE_TOKEN.sub(b"", body)
    server = response.headers.get("server", "")
    return Signature(response.status, server, body or response.failure.encode(), location)


def is_dropped(response: Response) -> bool:
    """Return whether the server accepted the connection, and ended it without giving a reason."""
    has_reason = response.is_untrusted or _CERTIFICATE_ALERT in response.failure
    return not (response.status or response.is_timeout or response.is_unreachable or has_reason)


def observe(request: Request, response: Response, controls: Collection[Signature]) -> Observation:
    """Interpret a response, given the control responses of its address."""
    if _CERTIFICATE_ALERT in response.failure or _NGINX_CERTIFICATE_PAGE in response.content:
        return Observation(Outcome.REFUSED, response.status, needs_certificate=True)
    if not response.status:
        outcome = Outcome.TIMEOUT if response.is_timeout else Outcome.NO_RESPONSE
        failure = _CLIENT_ERRORS.get(response.failure, response.failure)
        return Observation(outcome, detail=failure[:MAX_TEXT_LENGTH])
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
        is_page=_is_page(response),
        variant=ascii(response.headers.get(VARIANT_HEADER.lower(), ""))[1:-1][:MAX_TEXT_LENGTH],
    )


def identify(probe: Probe, response: Response, observed: Observation) -> Observation:
    """Add whether an answer is that of the expected model, as far as its server is known."""
    url, server = probe.url, probe.expected.server
    body = get_mapping(parse_json(response.content))
    if observed.outcome is Outcome.CATCH_ALL and server and _is_ready(body, server.model):
        observed = replace(observed, outcome=Outcome.ANSWERED, is_generic=False)
    if observed.outcome is not Outcome.ANSWERED:
        return observed
    observed = replace(observed, variant=_find_variant(probe, response, observed.variant))
    if url.tag and observed.variant not in ("", probe.expected.resolve(url.tag)):
        return replace(observed, mismatch=f"from the variant {observed.variant}")
    if url.tag_header and url.is_standard and not observed.variant:  # a tag's rule names it
        return replace(observed, mismatch="that names no variant")
    if server is None or observed.is_from_knative:
        return observed
    if observed.is_page:
        return replace(observed, mismatch="with a web page")
    if probe.is_inference_path or not server.model or body.keys() >= _ECHO_KEYS:
        return observed
    if "detail" in body and url.path.endswith("/openai/v1/models"):
        return observed  # the Hugging Face server has this API only for some tasks
    # In the V2 protocol, the status alone says that a model is ready.
    is_ready = _is_ready(body, server.model) if response.content else url.path.endswith("/ready")
    if is_ready and response.status == HTTPStatus.OK:
        return replace(observed, is_from_model=True)
    return replace(observed, mismatch="without the model")


def _find_variant(probe: Probe, response: Response, header: str) -> str:
    """Return the variant that answered, from its header or from its server's start time."""
    if starts := dict(probe.server_starts):
        return starts.get(server_metrics.parse(response.content).started, "")
    return probe.expected.resolve(header)


def _is_ready(body: Raw, model: str) -> bool:
    if listed := list_items(body, "data"):  # the OpenAI API
        return any(item.get("id") == model for item in listed)
    if versions := list_items(body, "model_version_status"):  # TensorFlow Serving
        return any(item.get("state") == "AVAILABLE" for item in versions)
    return body.get("name") == model and body.get("ready") not in (False, "False")


def _is_page(response: Response) -> bool:
    is_declared = response.headers.get("content-type", "").startswith("text/html")
    return is_declared or response.content.lstrip().startswith(b"<")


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
    """Return whether a 404 comes from the gateway and not from the model.

    Envoy's 404 is empty, even from a second hop. Traefik's is Go's default page.
    """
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
