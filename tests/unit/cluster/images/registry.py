"""A container registry with a token service, on a loopback port."""

import base64
import contextlib
import hashlib
import json

from aiohttp import web
from aiohttp.test_utils import TestServer

MANIFEST = b'{"schemaVersion": 2}'
DIGEST = f"sha256:{hashlib.sha256(MANIFEST).hexdigest()}"
LOGIN, TOKEN = "robot:hunter2", "short-lived-token"
BASIC = f"Basic {base64.b64encode(LOGIN.encode()).decode()}"


class Registry:
    """Serves ml/iris:1. `scheme` is the authentication it demands; `override` answers instead."""

    def __init__(self):
        self.host, self.scheme, self.override = "", "", None
        self.authorizations = []

    async def handle(self, request):
        given = request.headers.get("Authorization")
        self.authorizations.append(given)
        if request.path == "/token":
            is_allowed = given == BASIC and request.query["scope"] == "repository:ml/iris:pull"
            return web.json_response({"token": TOKEN}, status=200 if is_allowed else 401)
        if self.scheme and given != {"Basic": BASIC, "Bearer": f"Bearer {TOKEN}"}[self.scheme]:
            challenge = f'{self.scheme} realm="{request.url.origin()}/token",service="test"'
            return web.Response(status=401, headers={"WWW-Authenticate": challenge})
        if self.override:
            return await self.override(request)
        if request.path != "/v2/ml/iris/manifests/1":
            return web.Response(status=404)
        return web.Response(body=MANIFEST, headers={"Docker-Content-Digest": DIGEST})


@contextlib.asynccontextmanager
async def run_registry(address="127.0.0.1", **options):
    registry, app = Registry(), web.Application()
    app.router.add_route("*", "/{path:.*}", registry.handle)
    server = TestServer(app, host=address)
    await server.start_server(**options)
    registry.host = f"{address}:{server.port}"
    try:
        yield registry
    finally:
        await server.close()


def build_pull_secret(name, logins):
    auths = {
        url: {"auth": base64.b64encode(pair.encode()).decode()} for url, pair in logins.items()
    }
    data = {".dockerconfigjson": base64.b64encode(json.dumps({"auths": auths}).encode()).decode()}
    metadata = {"name": name, "namespace": "team-a"}
    return {"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "data": data}
