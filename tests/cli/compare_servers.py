"""Model servers and gateways for the tests of `canary compare`."""

import contextlib
import json

from aiohttp import web
from aiohttp.test_utils import RawTestServer

from ingressctl.core.model import VARIANT_HEADER

ROWS = "".join(json.dumps({"instances": [row]}) + "\n" for row in range(1, 11))


def predict(tag):
    """Return a model that predicts its input. A canary is off by 0.5 for the rows 3 and 7."""

    async def handle(request):
        (row,) = (await request.json())["instances"]
        is_wrong = tag not in ("stable", "prev") and row in (3, 7)
        return web.json_response({"id": tag, "predictions": [row + 0.5 if is_wrong else row]})

    return handle


def route_by_tag(model, *, names_variant=True):
    """Return a gateway that passes each request to ``model(tag)``."""

    async def handle(request):
        if request.host.endswith(".invalid"):
            return web.Response(status=404)
        tag = request.headers.get("Knative-Serving-Tag") or request.host.partition("-")[0]
        response = await model(tag)(request)
        if names_variant:
            response.headers.setdefault(VARIANT_HEADER, tag)
        return response

    return handle


@contextlib.asynccontextmanager
async def serve(handler, tls=None):
    """Yield the HOST:PORT of a server."""
    server = RawTestServer(handler)
    await server.start_server(ssl=tls)
    try:
        yield f"127.0.0.1:{server.port}"
    finally:
        await server.close()
