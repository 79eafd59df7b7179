"""One probe against a real socket."""

import asyncio
import base64
import contextlib
import socket
import ssl

import pytest

from ingressctl.cluster.controller.probes import probe_client
from ingressctl.core.results.probes import ProbeRequest, ProbeResult
from tests.kingress.gateway_pod import GatewayPod, build_response
from tests.tls import Authority

TO_HTTPS = "location: https://web.example.com/healthz\r\n"


async def probe(response, tls=None, **options):
    async with GatewayPod(lambda _: response, tls) as pod:
        request = ProbeRequest(
            "", "v2", "pod a", "127.0.0.1", pod.port, "web.example.com", **options
        )
        return await probe_client.send(request), pod.requests


@pytest.mark.parametrize("status", [204, 301, 401, 403, 404, 500, 502, 503, 504])
async def test_only_200_passes(status):
    result, _ = await probe(build_response(status, "v2", TO_HTTPS))
    assert result == ProbeResult(False, f"answered {status}")


@pytest.mark.parametrize(("version", "passed"), [("v2", True), ("v1", False), (None, True)])
async def test_the_echoed_version_must_be_the_current_one(version, passed):
    result, _ = await probe(build_response(200, version))
    assert result.passed is passed


@pytest.mark.parametrize(("headers", "passed"), [(TO_HTTPS, True), ("location: /login\r\n", False)])
async def test_an_expected_redirect_must_lead_to_https(headers, passed):
    result, _ = await probe(build_response(302, headers=headers), accepts_redirect=True)
    assert result.passed is passed


@pytest.mark.parametrize("status", [301, 302, 303, 401, 403, 404, 500, 503])
async def test_only_a_demand_for_credentials_counts_as_a_denial(status):
    result, _ = await probe(build_response(status), accepts_denial=True)
    assert result.passed is (status in (302, 303, 401, 403))


@pytest.mark.parametrize(
    ("refusal", "passed"), [(b"", True), (build_response(403), True), (build_response(500), False)]
)
async def test_a_request_that_a_sidecar_refuses_is_sent_to_the_plain_port(refusal, passed):
    async with GatewayPod(lambda _: build_response(200) + b"activator") as plain:
        result, _ = await probe(refusal, component="activator", plain_port=plain.port)
    assert result.passed is passed


async def test_the_request_follows_knatives_protocol():
    _, (request,) = await probe(build_response(200), path="/modèle", headers=(("Tag", "a"),))
    assert request.decode().splitlines()[:-1] == [
        "GET /mod%C3%A8le HTTP/1.1",
        "Tag: a",
        "Host: web.example.com",
        "User-Agent: Knative-Ingress-Probe",
        "K-Network-Probe: probe",
        "K-Network-Hash: override",
        "Connection: close",
    ]


async def test_the_proxy_protocol_header_comes_first():
    result, (request,) = await probe(build_response(200), proxy_protocol=True)
    assert result.passed
    assert request.startswith(b"\r\n\r\n\x00\r\nQUIT\n\x20\x00\x00\x00GET /healthz")


@pytest.fixture
def context(tmp_path):
    data = Authority().issue_secret("a", "b", "other.example.com")["data"]
    (tmp_path / "pair").write_bytes(b"".join(map(base64.b64decode, data.values())))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "pair")
    return context


async def test_a_listener_that_requires_a_client_certificate_passes(context):
    """asyncio's server closes without sending the alert, so this one uses a blocking socket."""

    def refuse(server):
        with server.accept()[0] as connection, connection.dup() as kept_open:
            with pytest.raises(ssl.SSLError):
                context.wrap_socket(connection, server_side=True)
            with contextlib.suppress(OSError):
                while kept_open.recv(4096):
                    pass

    context.verify_mode = ssl.CERT_REQUIRED
    with socket.create_server(("127.0.0.1", 0)) as server:
        address = server.getsockname()
        request = ProbeRequest("", "v2", "pod a", *address, "web.example.com", scheme="https")
        result, _ = await asyncio.gather(
            probe_client.send(request), asyncio.to_thread(refuse, server)
        )
    assert result.passed


async def test_https_sends_the_host_as_sni_and_accepts_any_certificate(context):
    names = []
    context.sni_callback = lambda _socket, name, _context: names.append(name)
    result, _ = await probe(build_response(200, "v2"), context, scheme="https")
    assert (result.passed, names) == (True, ["web.example.com"])


@pytest.mark.parametrize(
    "response", [b"HTTP/1.1", b"SSH-2.0\r\n\r\n", b"HTTP/1.1 200 OK\r\n" + b"a" * 99_999], ids=len
)
async def test_a_malformed_response_fails(response):
    result, _ = await probe(response)
    assert result == ProbeResult(False, "sent no valid HTTP response")


async def test_a_connection_that_is_closed_at_once_points_to_load_shedding():
    result, _ = await probe(b"")
    assert not result.passed
    assert "short of memory" in result.answer


async def test_silence_fails(monkeypatch):
    monkeypatch.setattr(probe_client, "TIMEOUT_SECONDS", 0.05)
    result, _ = await probe(None)
    assert result == ProbeResult(False, "did not answer within 0.05 s")
