"""Send HTTP requests to a pod or a Service through the API server's proxy.

The API server authorizes each request with the user's own credentials, and removes them before it
connects to the pod. So a request passes no gateway, and needs no route.
"""

from collections.abc import Sequence
from contextlib import AbstractAsyncContextManager
from http import HTTPStatus
from io import BytesIO
from urllib.parse import unquote

import aiohttp

from ingressctl.api.comparison import responses
from ingressctl.api.comparison.requests import MAX_BODY_BYTES
from ingressctl.api.comparison.responses import Response
from ingressctl.api.formats.mappings import get_text
from ingressctl.api.records import replace
from ingressctl.cluster.client.connection import ClusterAccessError
from ingressctl.cluster.client.rest import RestClient
from ingressctl.cluster.rollouts.comparison.sender import Endpoint, Sender


def is_for_api_server(header: str) -> bool:
    """Return whether the API server would take a request header as its own."""
    name = header.lower()
    return name in ("authorization", "host") or name.startswith("impersonate-")


class ProxySender(Sender):
    """A sender for endpoints whose `origin` is a proxy's path at the API server."""

    def __init__(
        self,
        client: RestClient,
        endpoints: Sequence[Endpoint] = (),
        response_seconds: float | None = 60,
        max_bytes: int = MAX_BODY_BYTES,
    ) -> None:
        super().__init__(endpoints, response_seconds, max_bytes)
        self._client = client

    async def fetch(
        self, endpoint: Endpoint, method: str, path: str, content: bytes | None = None
    ) -> Response:
        """Return the pod's response. Raises ClusterAccessError if the user may not call it."""
        if ".." in unquote(path).split("/"):  # it could leave the proxy, with the credentials
            return Response(0, failure="the path contains ..", is_from_proxy=True)
        response = await super().fetch(endpoint, method, path, content)
        if not (response.status or response.is_timeout):  # the connection to the API server failed
            return replace(response, is_from_proxy=True)
        if response.has_success_status or not (message := _read_api_error(response)):
            return response
        if response.status in (HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN):
            *_, namespace, plural, _, _ = endpoint.origin.parts
            verb = "get" if method == "GET" else "create"
            remedy = f"request {verb} permission on {plural}/proxy in namespace {namespace}"
            raise ClusterAccessError(f"cannot call the pods: {message}", remedy=remedy)
        if response.status == HTTPStatus.TOO_MANY_REQUESTS:
            return response
        has_tried_pod = response.status == HTTPStatus.SERVICE_UNAVAILABLE
        return Response(0, failure=message, is_from_proxy=not has_tried_pod)

    def _open(
        self, endpoint: Endpoint, method: str, target: str, body: BytesIO | None
    ) -> AbstractAsyncContextManager[aiohttp.ClientResponse]:
        headers = {
            name: value for name, value in endpoint.headers.items() if not is_for_api_server(name)
        }
        path = f"{endpoint.origin}/{target}"
        return self._client.open_proxied(
            method, path, headers, data=body, timeout=self._session.timeout
        )


def _read_api_error(response: Response) -> str:
    """Return the message if an error is the API server's, and "" if it is the pod's."""
    body = responses.decode(response).body
    is_status = (get_text(body, "apiVersion"), get_text(body, "kind")) == ("v1", "Status")
    return get_text(body, "message") if is_status else ""
