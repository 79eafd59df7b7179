"""Authentication by exec plug-in and client certificate, including rotation."""

import asyncio
import json
import ssl
from pathlib import Path
from typing import Any

import pytest
import yaml
from aiohttp import web

from ingressctl.cluster.client import rest
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.connection import KubeOptions
from ingressctl.cluster.client.rest import RestClient
from tests.apiserver.server import ApiServer
from tests.unit.cluster.client.client_certificates import certificate

SPACES = "/api/v1/namespaces"
EXEC = {"apiVersion": "client.authentication.k8s.io/v1"}


def configured(kubeconfig: Path, user: dict[str, Any], cluster: dict[str, str]) -> KubeOptions:
    config = yaml.safe_load(kubeconfig.read_text())
    config["users"][0]["user"] = user
    config["clusters"][0]["cluster"] |= cluster
    kubeconfig.write_text(yaml.safe_dump(config))
    return KubeOptions(kubeconfig=str(kubeconfig))


async def test_failed_exec_plugin_does_not_fall_back_to_anonymous(
    server: ApiServer, kubeconfig: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """An anonymous request gets 403, which would not trigger a reload of the credentials."""
    monkeypatch.setattr(rest, "RELOAD_EVERY", 0.0)
    file = tmp_path / "credential"

    def issue(token: str) -> None:
        file.write_text(json.dumps({**EXEC, "kind": "ExecCredential", "status": {"token": token}}))
        server.tokens = {token}

    issue("first")
    choice = configured(kubeconfig, {"exec": {**EXEC, "command": "cat", "args": [str(file)]}}, {})
    async with RestClient(choice) as client:
        assert await client.get(SPACES)
        issue("lost")
        file.unlink()
        with pytest.raises(ApiStatusError, match="401"):
            await client.get(SPACES)
        issue("second")
        assert await client.get(SPACES)
    assert {asked.user for asked in server.log} == {"first", "second"}


async def test_a_renewed_certificate_is_shown_to_a_server_of_another_name(
    kubeconfig: Path, tmp_path: Path
) -> None:
    theirs, old, new = (certificate(tmp_path, name) for name in ("api.example", "old", "new"))
    context, known = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), ["old"]
    context.load_cert_chain(theirs)
    context.verify_mode = ssl.CERT_REQUIRED
    for file in (old, new):
        context.load_verify_locations(file)

    async def who(request: web.BaseRequest) -> web.Response:
        name = request.get_extra_info("peercert")["subjectAltName"][0][1]
        return web.json_response({"user": name}, status=200 if name in known else 401)

    runner = web.ServerRunner(web.Server(who))
    await runner.setup()
    await web.TCPSite(runner, "127.0.0.1", 0, ssl_context=context).start()
    cluster = {
        "server": f"https://127.0.0.1:{runner.addresses[0][1]}",
        "certificate-authority": str(theirs),
        "tls-server-name": "api.example",
    }
    user = {"client-certificate": str(old), "client-key": str(old)}
    try:
        async with RestClient(configured(kubeconfig, user, cluster)) as client:
            assert await client.get(SPACES) == {"user": "old"}
            new.replace(old)
            known[:] = ["new"]
            assert await client.get(SPACES) == {"user": "new"}
    finally:
        await runner.cleanup()
        await asyncio.sleep(0.25)  # connections over TLS end after their sessions
