"""A webhook that allows everything unread, to measure what the API server's calls alone cost."""

import base64
import json
import ssl
import sys
from datetime import UTC, datetime
from pathlib import Path

import uvloop
from aiohttp import web

from e2e.bed import ports
from e2e.bed.bed import Bed
from e2e.bed.processes import Process
from ingressctl.cluster.pki import authority

_LISTENING = "listening"


def start(bed: Bed) -> dict[str, str]:
    """Start the webhook in a process of its own, and return its clientConfig."""
    (port,) = ports.allocate(1)
    data = authority.renew_certificates({}, ("localhost",), datetime.now(UTC))
    key_pair, log = bed.folder / "empty-webhook.pem", bed.logs / "empty-webhook.log"
    key_pair.write_bytes(data["server.crt"] + data["server.key"])
    command = (sys.executable, "-m", __name__, str(port), key_pair)
    process = Process("empty webhook", command, log=log)
    process.start(lambda: _LISTENING in log.read_text())
    bed.processes.append(process)
    ca_bundle = base64.b64encode(data[authority.CA_CERT]).decode()
    return {"url": f"https://localhost:{port}/", "caBundle": ca_bundle}


async def _allow(request: web.Request) -> web.Response:
    review = json.loads(await request.read())
    response = {"uid": review.pop("request")["uid"], "allowed": True}
    return web.json_response({**review, "response": response})


def _serve(port: int, key_pair: Path) -> None:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(key_pair)
    app = web.Application()
    app.router.add_post("/", _allow)
    web.run_app(
        app,
        host="127.0.0.1",
        port=port,
        ssl_context=context,
        access_log=None,
        loop=uvloop.new_event_loop(),
        print=lambda _: print(_LISTENING, flush=True),
    )


if __name__ == "__main__":
    _serve(int(sys.argv[1]), Path(sys.argv[2]))
