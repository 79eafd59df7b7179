"""Back the `kubernetes` Service, so that pods can reach an API server that listens on loopback."""

import asyncio
import contextlib

from e2e.pods import api
from e2e.pods.network import addresses, services

SLICES = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices"
NAME = "kubernetes"
CHUNK_BYTES = 256 * 1024


async def serve(client: api.Client) -> None:
    """Relay TCP connections from the host's pod address to the API server until cancelled."""

    async def relay(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.closing(writer), contextlib.suppress(OSError):
            server_reader, server_writer = await asyncio.open_connection(*client.address)
            await asyncio.gather(_copy(reader, server_writer), _copy(server_reader, writer))

    # Closing does not wait for connections, which last as long as the pods' watches.
    with contextlib.closing(await asyncio.start_server(relay, addresses.HOST, 0)) as server:
        await _publish(client, server.sockets[0].getsockname()[1])
        await asyncio.Event().wait()


async def _copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with contextlib.closing(writer), contextlib.suppress(OSError):
        while data := await reader.read(CHUNK_BYTES):
            writer.write(data)
            await writer.drain()


async def _publish(client: api.Client, port: int) -> None:
    body: api.Object = {
        "metadata": {"name": NAME, "labels": {services.SERVICE_LABEL: NAME}},
        "addressType": "IPv4",
        "endpoints": [{"addresses": [addresses.HOST]}],
        "ports": [{"name": "https", "port": port}],
    }
    try:
        await client.create(SLICES, body)
    except api.ApiError:  # left by an earlier kubelet
        await client.merge(f"{SLICES}/{NAME}", body)
