"""Scripted gateways for the tests and the benchmark of `probe`."""

import contextlib
import ssl
import tempfile
from pathlib import Path

from aiohttp import web

from tests.cli.compare_servers import serve


def describe_model(path):
    """Return the answer of KServe's server for the model that a path names."""
    return {"name": path.removesuffix("/ready").rpartition("/")[2], "ready": True}


def route(hosts, overrides=()):
    """Return a gateway that answers for `hosts`, and calls the handlers in `overrides` by host."""
    overrides = dict(overrides)

    async def handle(request):
        handle.requests.append(request)
        if respond := overrides.get(request.host) or overrides.get("*"):
            return respond(request)
        if request.host in hosts:
            return web.json_response(describe_model(request.path))
        return web.Response(status=404)

    handle.requests = []
    return handle


def respond(status, text="", **headers):
    """Return an override that always gives the same response."""
    return lambda _: web.Response(status=status, text=text, headers=headers)


def redirect_to_https(request):
    return web.Response(status=308, headers={"location": f"https://{request.host}{request.path}"})


def build_server_context(authority, *names, **options):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "pair.pem")
        path.write_bytes(b"".join(authority.issue(*names, **options)))
        context.load_cert_chain(path)
    return context


@contextlib.asynccontextmanager
async def serve_both(plain, secure, tls):
    """Yield the flags for one address with an HTTP and an HTTPS port."""
    async with serve(plain) as http, serve(secure, tls) as https:
        yield f"--gateway=http://{http}", f"--gateway=https://{https}"
