"""The `relay` image: a transformer that passes each request on to its --predictor_host unchanged.

Like KServe's transformers, it keeps its connections open and forwards only the headers that
PROPAGATE_HEADERS lists.
"""

import argparse
import asyncio
import os
import signal

import aiohttp
from aiohttp import web

DRAIN_SECONDS = 10
FORWARDED = os.environ.get("PROPAGATE_HEADERS", "").split(",")


async def serve(predictor: str, port: int) -> None:
    """Serve until SIGTERM, and then until the gateways have dropped the pod."""
    terminating = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, terminating.set)
    async with aiohttp.ClientSession(f"http://{predictor}") as client:

        async def relay(request: web.BaseRequest) -> web.Response:
            body = await request.read()
            headers = {name: request.headers[name] for name in FORWARDED if name in request.headers}
            call = client.request(request.method, request.path, data=body, headers=headers)
            async with call as response:
                return web.Response(status=response.status, body=await response.read())

        runner = web.ServerRunner(web.Server(relay, access_log=None))
        await runner.setup()
        await web.TCPSite(runner, port=port).start()
        await terminating.wait()
        await asyncio.sleep(DRAIN_SECONDS)
        await runner.cleanup()


if __name__ == "__main__":
    parser = argparse.ArgumentParser()
    parser.add_argument("--predictor_host", required=True)
    parser.add_argument("--http_port", type=int, default=8080)
    arguments, _ = parser.parse_known_args()
    asyncio.run(serve(arguments.predictor_host, arguments.http_port))
