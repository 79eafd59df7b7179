"""The xDS server keeps an idle gateway's connection open."""

import asyncio

import h2.connection
import h2.events

from ingressctl.proxy.xds.server import XdsServer
from tests.ports import allocate_port


async def test_keepalive_pings_do_not_close_the_connection():
    server, port = XdsServer(lambda _: None), allocate_port()
    await server.start(f"127.0.0.1:{port}")
    reader, writer = await asyncio.open_connection("127.0.0.1", port)
    connection = h2.connection.H2Connection()
    connection.initiate_connection()
    try:
        for _ in range(10):
            connection.ping(bytes(8))
            events = []
            while h2.events.PingAckReceived not in events:
                writer.write(connection.data_to_send())
                data = await reader.read(65536)
                events += map(type, connection.receive_data(data))
                assert data
                assert h2.events.ConnectionTerminated not in events
    finally:
        writer.close()
        await server.stop()
