"""The HTTPS server that receives AdmissionReviews.

A request that cannot be reviewed gets an HTTP error instead of a denial, so that the API server
applies the webhook's failurePolicy.
"""

import asyncio
import logging
import ssl
from collections.abc import Awaitable, Callable, Mapping
from http import HTTPStatus

from aiohttp import web

from ingressctl.api.refs import ref_of
from ingressctl.cluster.telemetry import health
from ingressctl.cluster.webhook import messages
from ingressctl.cluster.webhook.messages import AdmissionRequest, AdmissionResponse
from ingressctl.cluster.webhook.metrics import WebhookMetrics

LOG = logging.getLogger("ingressctl.webhook")

MAX_BODY_MIB = 7
"""A review holds two versions of an object, and the API server accepts up to 3 MiB for each."""
READ_TIMEOUT_SECONDS = 30.0
"""The longest timeout that a webhook configuration can set."""
SHUTDOWN_SECONDS = 2.0
JSON = "application/json"

Webhook = Callable[[AdmissionRequest], Awaitable[AdmissionResponse]]


class _RequestError(Exception):
    def __init__(self, status: HTTPStatus, message: str) -> None:
        super().__init__(message)
        self.status = status


class WebhookServer:
    """Serves `webhooks` by URL path. `unready` returns why it cannot do so yet, or ""."""

    def __init__(
        self, webhooks: Mapping[str, Webhook], metrics: WebhookMetrics, unready: Callable[[], str]
    ) -> None:
        self._webhooks = webhooks
        self._metrics = metrics
        self._unready = unready
        self._draining = False
        app = web.Application(client_max_size=MAX_BODY_MIB << 20)
        app.add_routes(web.post(path, self._handle) for path in webhooks)
        self._runner = web.AppRunner(app, access_log=None, shutdown_timeout=SHUTDOWN_SECONDS)

    async def start(self, port: int, context: ssl.SSLContext) -> None:
        """Listen on all addresses. Raises ListenError."""
        await health.listen(self._runner, port, context)

    def drain(self) -> None:
        """Close each connection after its next response, so that clients move to other replicas."""
        self._draining = True

    async def stop(self) -> None:
        """Stop listening and finish the requests in flight."""
        await self._runner.cleanup()

    async def _handle(self, request: web.Request) -> web.Response:
        path, metrics = request.path, self._metrics
        with metrics.in_flight.labels(path).track_inprogress(), metrics.latency.labels(path).time():
            status, body = await self._respond(request)
        metrics.requests.labels(path, status.value).inc()
        response = web.Response(status=status.value, body=body, content_type=JSON)
        if self._draining or status != HTTPStatus.OK:
            response.force_close()
        return response

    async def _respond(self, request: web.Request) -> tuple[HTTPStatus, bytes]:
        try:
            uid, review = await _read_review(request)
            response = await self._review(request.path, review) if review else AdmissionResponse()
            return HTTPStatus.OK, messages.encode_response(uid, response)
        except _RequestError as error:
            status, text = error.status, str(error)
            LOG.warning("request refused", extra={"keys": {"webhook": request.path, "error": text}})
        except Exception:
            status, text = HTTPStatus.INTERNAL_SERVER_ERROR, "internal error; see ingressctl's log"
            LOG.exception("admission failed", extra={"keys": {"webhook": request.path}})
        return status, messages.encode_failure(status.value, text)

    async def _review(self, path: str, review: AdmissionRequest) -> AdmissionResponse:
        if reason := self._unready():
            raise _RequestError(HTTPStatus.SERVICE_UNAVAILABLE, reason)
        response = await self._webhooks[path](review)
        if response.denial:
            ref = ref_of(review.obj)
            self._metrics.denials.labels(path, ref.kind).inc()
            keys = {"kind": ref.kind, "namespace": ref.namespace, "name": ref.name}
            LOG.info("request denied", extra={"keys": {"webhook": path, **keys}})
        return response


async def _read_review(request: web.Request) -> tuple[str, AdmissionRequest | None]:
    if request.content_type != JSON:
        raise _RequestError(HTTPStatus.UNSUPPORTED_MEDIA_TYPE, f"Content-Type must be {JSON}")
    try:
        return messages.decode_request(await _read_body(request))
    except messages.MalformedReviewError as error:
        text = f"the body is not a valid {messages.API_VERSION} AdmissionReview: {error}"
        raise _RequestError(HTTPStatus.BAD_REQUEST, text) from None


async def _read_body(request: web.Request) -> bytes:
    try:
        if (request.content_length or 0) <= request.client_max_size:
            async with asyncio.timeout(READ_TIMEOUT_SECONDS):
                return await request.read()
    except web.HTTPRequestEntityTooLarge:
        pass  # a chunked body has no declared length
    except TimeoutError, ConnectionError, web.RequestPayloadError:
        raise _RequestError(HTTPStatus.BAD_REQUEST, "the body is incomplete or corrupt") from None
    text = f"the AdmissionReview exceeds the limit of {MAX_BODY_MIB} MiB"
    raise _RequestError(HTTPStatus.REQUEST_ENTITY_TOO_LARGE, text)
