"""The echo servers answer bad requests without logging a traceback."""

import asyncio

import pytest
from aiohttp.test_utils import TestClient, TestServer

from ingressctl.proxy.local.echo_servers import EchoIdentity, create_app

IRIS = EchoIdentity("iris", "demo", 80)


@pytest.mark.parametrize(
    ("path", "name", "value"),
    [
        ("/", "seconds", "soon"),
        ("/", "seconds", "nan"),
        ("/events", "count", ""),
        ("/events", "every", "x"),
    ],
)
async def test_a_parameter_that_is_not_a_number_is_named(path, name, value):
    async with TestClient(TestServer(create_app(IRIS))) as client:
        response = await client.get(path, params={name: value})
        assert response.status == 400
        assert await response.text() == f"the query parameter {name} must be a number\n"


async def test_an_abandoned_upload_logs_no_error(caplog):
    server = TestServer(create_app(IRIS))
    await server.start_server()
    # Unlike the real runner, the test server cancels a handler whose client disconnects.
    server.runner.server.handler_cancellation = False
    reader, writer = await asyncio.open_connection(server.host, server.port)
    writer.write(
        b"POST / HTTP/1.1\r\nHost: iris\r\nContent-Length: 9\r\nExpect: 100-continue\r\n\r\n"
    )
    assert b"100 Continue" in await reader.readline()
    writer.close()
    while server.runner.server.connections:
        await asyncio.sleep(0.01)
    await server.close()
    assert [record for record in caplog.records if record.exc_info] == []
