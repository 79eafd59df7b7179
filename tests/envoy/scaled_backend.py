"""A backend command for the tests of `up --run`. With the argument `grpc`, it echoes gRPC.

While the file that $LOADING names exists, it listens but is not ready.
"""

import asyncio
import os
import sys

PORT = int(os.environ["PORT"])


def is_loading():
    return os.path.exists(os.environ.get("LOADING", ""))


async def serve_http():
    from aiohttp import WSMsgType, web  # noqa: PLC0415 - each mode imports only its own library

    active = set()

    async def handle(request):
        if is_loading():
            return web.Response(status=503, text="Loading model")
        active.add(token := object())
        seen = len(active)
        try:
            await asyncio.sleep(float(request.query.get("sleep", 0)))
            size = len(await request.read())
            return web.json_response({"pid": os.getpid(), "active": seen, "size": size})
        finally:
            active.remove(token)

    async def stream(request):
        response = web.StreamResponse()
        await response.prepare(request)
        while True:
            await response.write(b"token\n")
            await asyncio.sleep(0.1)

    async def websocket(request):
        channel = web.WebSocketResponse()
        await channel.prepare(request)
        async for message in channel:
            if message.type is WSMsgType.TEXT:
                await channel.send_str(message.data)
        return channel

    app = web.Application(client_max_size=1 << 30)
    app.add_routes(
        [web.route("*", "/", handle), web.get("/stream", stream), web.get("/ws", websocket)]
    )
    runner = web.AppRunner(app)
    await runner.setup()
    await web.TCPSite(runner, "127.0.0.1", PORT).start()
    await asyncio.Event().wait()


async def serve_grpc():
    import grpc  # noqa: PLC0415

    async def echo(messages, context):
        async for message in messages:
            yield message

    async def check(request, context):
        return b"\x08\x02" if is_loading() or request != b"\x0a\x01m" else b"\x08\x01"

    methods = {"Echo": grpc.stream_stream_rpc_method_handler(echo)}
    server = grpc.aio.server(handlers=[grpc.method_handlers_generic_handler("test", methods)])
    health = {"Check": grpc.unary_unary_rpc_method_handler(check)}
    server.add_generic_rpc_handlers(
        [grpc.method_handlers_generic_handler("grpc.health.v1.Health", health)]
    )
    server.add_insecure_port(f"127.0.0.1:{PORT}")
    await server.start()
    await server.wait_for_termination()


asyncio.run(serve_grpc() if "grpc" in sys.argv else serve_http())
