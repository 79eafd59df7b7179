"""Send the request of an alias's probe to the gateway and to each backend."""

import asyncio
from http import HTTPStatus

from yarl import URL

from ingressctl.api.comparison.responses import Response
from ingressctl.cluster.client.kubeconfig import loader
from ingressctl.cluster.rollouts.comparison.sender import Endpoint, Sender
from ingressctl.core.results.alias_probes import PROBE_HEADER, AliasProbe

TIMEOUT_SECONDS, _CONNECT_SECONDS = 3.0, 2.0
SILENCES = ("connection timed out", "the controller does not run in a pod")
"""The failures that may have nothing to do with the server."""

_HTTP_STATUSES = {
    "PERMISSION_DENIED": HTTPStatus.FORBIDDEN,
    "UNAVAILABLE": HTTPStatus.SERVICE_UNAVAILABLE,
}
"""The statuses that gRPC turns into these codes if a proxy responds with them."""


async def send(probe: AliasProbe) -> list[Response]:
    """Return the gateway's response, and then each backend's. Each uses a new connection."""
    calls = [(f"{probe.gateway}:80", probe.host), *((item, item) for item in probe.backends)]
    if not loader.is_in_cluster():  # another network may give these names to other servers
        return [Response(0, failure=SILENCES[1])] * len(calls)
    call = _call_grpc if probe.is_grpc else _get
    return await asyncio.gather(*(call(address, host, probe.path) for address, host in calls))


async def _get(address: str, host: str, path: str) -> Response:
    endpoint = Endpoint(URL(f"http://{address}"), host, {}, {PROBE_HEADER: "true"})
    async with Sender((), TIMEOUT_SECONDS, connect_seconds=_CONNECT_SECONDS) as sender:
        return await sender.fetch(endpoint, "GET", path)


async def _call_grpc(address: str, host: str, path: str) -> Response:
    """Call a method with an empty message, and return the result as an HTTP status."""
    import grpc  # noqa: PLC0415 - few controllers need it, and it takes much memory

    options = (
        ("grpc.default_authority", host),
        ("grpc.enable_http_proxy", 0),
        ("grpc.use_local_subchannel_pool", 1),
    )
    async with grpc.aio.insecure_channel(address, options) as channel:
        try:
            async with asyncio.timeout(TIMEOUT_SECONDS):
                await channel.channel_ready()
                await channel.unary_unary(path)(b"", metadata=((PROBE_HEADER, "true"),))
        except TimeoutError:
            is_connected = channel.get_state() == grpc.ChannelConnectivity.READY
            return Response(0, failure="no gRPC response in time", is_timeout=is_connected)
        except grpc.aio.AioRpcError as error:
            return Response(_HTTP_STATUSES.get(error.code().name, HTTPStatus.INTERNAL_SERVER_ERROR))
    return Response(HTTPStatus.OK)
