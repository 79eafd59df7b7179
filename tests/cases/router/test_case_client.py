"""The clients of the router cases know where a response ends."""

import asyncio

import pytest

from tests.cases.router import case_client, field


@pytest.mark.parametrize(
    ("method", "status"),
    [("POST", "204 No Content"), ("POST", "304 Not Modified"), ("HEAD", "200 OK")],
)
async def test_a_response_without_a_body_ends_with_its_headers(method: str, status: str) -> None:
    """The client must not wait for a body, despite Content-Length and an open connection."""

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        await reader.readuntil(b"\r\n\r\n")
        writer.write(f"HTTP/1.1 {status}\r\nContent-Length: 7\r\n\r\n".encode())
        await reader.read()
        writer.close()

    async with await asyncio.start_server(serve, "127.0.0.1", 0) as server, asyncio.timeout(5):
        port = server.sockets[0].getsockname()[1]
        case_response = await case_client.send_request(port, {"method": method})
        (field_response,) = await field.send_requests(
            {"send": {"method": method, "path": "/"}}, port
        )
    assert (case_response.body, field_response.body) == (b"", b"")
