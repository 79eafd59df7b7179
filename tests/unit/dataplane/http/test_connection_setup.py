"""Connection setup with TLS, a mesh sidecar, and names with several addresses."""

import asyncio
import datetime
import ipaddress
import socket
import ssl
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID

from ingressctl.dataplane.http.client import sidecar as client_sidecar
from ingressctl.dataplane.http.client.dns_cache import Resolver
from ingressctl.dataplane.http.client.pool import ConnectionPool, Origin
from ingressctl.dataplane.http.deadlines import DeadlineTracker
from ingressctl.dataplane.http.interfaces import Target
from tests.ports import allocate_port
from tests.unit.dataplane.http.calls import call, client, failure
from tests.unit.dataplane.http.sockets import encode_response, read_request, target

PEM = serialization.Encoding.PEM


@pytest.fixture
def certified(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A certificate for localhost that is trusted by SSL_CERT_FILE."""
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "localhost")])
    now = datetime.datetime.now(datetime.UTC)
    made = (
        x509.CertificateBuilder()
        .subject_name(name)
        .issuer_name(name)
        .public_key(key.public_key())
        .serial_number(1)
        .not_valid_before(now - datetime.timedelta(days=1))
        .not_valid_after(now + datetime.timedelta(days=1))
        .add_extension(
            x509.SubjectAlternativeName(
                [x509.DNSName("localhost"), x509.IPAddress(ipaddress.ip_address("127.0.0.1"))]
            ),
            critical=False,
        )
        .add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
        .sign(key, hashes.SHA256())
    )
    file = tmp_path / "step.pem"
    private = key.private_bytes(
        PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    )
    file.write_bytes(private + made.public_bytes(PEM))
    (tmp_path / "roots.pem").write_bytes(made.public_bytes(PEM))
    monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "roots.pem"))
    return file


@asynccontextmanager
async def answering(certificate: Path | None = None) -> AsyncIterator[Target]:
    """A step that reports how it was called."""
    context = None
    if certificate is not None:
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
        context.load_cert_chain(certificate)

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            while True:
                await read_request(reader)
                writer.write(encode_response(b"plain" if context is None else b"encrypted"))
        except asyncio.IncompleteReadError, ConnectionError:
            pass
        finally:
            writer.close()

    server = await asyncio.start_server(serve, "127.0.0.1", 0, ssl=context)
    try:
        yield target(server.sockets[0].getsockname()[1], tls=True)
    finally:
        server.close()
        await asyncio.sleep(0.05)


async def test_a_certificate_that_is_trusted(certified: Path) -> None:
    async with answering(certified) as to, client(mesh_port=allocate_port()) as caller:
        for _ in range(3):
            assert (await call(caller, to)).body == b"encrypted"
        assert caller.open == 1


async def test_a_certificate_that_is_not_trusted(
    certified: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delenv("SSL_CERT_FILE")
    async with answering(certified) as to, client(mesh_port=allocate_port()) as caller:
        kind, sent, text = await failure(caller, to)
        assert (kind, sent) == ("unreachable", False)
        assert "self-signed certificate" in text.replace("self signed", "self-signed")


@asynccontextmanager
async def sidecar(status: bytes) -> AsyncIterator[int]:
    """A sidecar's admin port, which counts its requests."""

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        await reader.readuntil(b"\r\n\r\n")
        writer.write(b"HTTP/1.1 %b\r\n\r\n" % status)
        writer.close()

    server = await asyncio.start_server(serve, "127.0.0.1", 0)
    try:
        yield server.sockets[0].getsockname()[1]
    finally:
        server.close()
        await asyncio.sleep(0.05)


async def test_https_is_sent_as_plaintext_with_a_sidecar() -> None:
    async with sidecar(b"200 OK") as port, answering() as to, client(mesh_port=port) as caller:
        answers = await asyncio.gather(*(call(caller, to) for _ in range(5)))
        assert {answer.body for answer in answers} == {b"plain"}


async def test_unexpected_sidecar_response_is_not_cached(certified: Path) -> None:
    async with (
        sidecar(b"404 Not Found") as port,
        answering(certified) as to,
        client(mesh_port=port) as caller,
    ):
        assert (await call(caller, to)).body == b"encrypted"
        assert not caller._mesh._present
        assert caller._mesh._absent_until == 0.0


async def test_absent_sidecar_is_cached_briefly() -> None:
    found = client_sidecar.SidecarDetector(allocate_port())
    assert not await found.is_present()
    assert found._absent_until > asyncio.get_running_loop().time()
    found.close()


@pytest.mark.parametrize(
    ("authority", "port", "expected"),
    [(b"a", 443, 80), (b"a:443", 443, 443), (b"a:8443", 8443, 8443), (b"[::1]", 443, 80)],
)
def test_the_port_of_a_plain_call(authority: bytes, port: int, expected: int) -> None:
    secure = Target(host="a", port=port, path=b"/", authority=authority, tls=True)
    plain = client_sidecar.to_plaintext(secure)
    assert (plain.port, plain.tls, plain.authority) == (expected, False, authority)


async def test_unreachable_address_is_skipped(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    async def both(self: Resolver, host: str) -> list[str]:
        return ["127.0.0.2", "127.0.0.1"]

    monkeypatch.setattr(Resolver, "resolve", both)
    async with answering() as to, client() as caller:
        named = Target(host="step", port=to.port, path=b"/", authority=b"step", tls=False)
        for _ in range(4):  # each begins with another address
            answers = await asyncio.gather(*(call(caller, named) for _ in range(3)))
            assert [answer.body for answer in answers] == [b"plain"] * 3


async def test_addresses_are_taken_in_turn(monkeypatch: pytest.MonkeyPatch) -> None:
    async def three(self: Resolver, host: str) -> list[str]:
        return ["10.0.0.1", "10.0.0.2", "10.0.0.3"]

    async def attempt(address: str, port: int) -> str:
        return address

    monkeypatch.setattr(Resolver, "resolve", three)
    deadlines = DeadlineTracker(asyncio.get_running_loop())
    pool = ConnectionPool(Origin("step", 80, None), Resolver(), deadlines, 1)
    taken = [await pool.dial(attempt, None) for _ in range(6)]
    assert sorted(taken[:3]) == ["10.0.0.1", "10.0.0.2", "10.0.0.3"]
    assert taken[3:] == taken[:3]


async def test_dns_results_are_cached_and_outlive_lookup_errors(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    asked: list[str] = []
    failing = False
    loop = asyncio.get_running_loop()

    async def getaddrinfo(host: str, *_: Any, **__: Any) -> list[Any]:
        asked.append(host)
        await asyncio.sleep(0.01)
        if failing:
            raise socket.gaierror(-3, "try again")
        return [(2, 1, 6, "", ("10.0.0.1", 0)), (2, 1, 6, "", ("10.0.0.1", 0))]

    resolver = Resolver()
    monkeypatch.setattr(resolver, "_lookup", getaddrinfo)
    found = await asyncio.gather(*(resolver.resolve("a") for _ in range(5)))
    assert found == [["10.0.0.1"]] * 5
    assert asked == ["a"]
    assert await resolver.resolve("10.0.0.9") == ["10.0.0.9"]
    assert asked == ["a"]
    failing = True
    resolver._cache["a"] = resolver._cache["a"]._replace(expires_at=loop.time() - 1)
    assert await resolver.resolve("a") == ["10.0.0.1"], "the last result is still valid"
    with pytest.raises(OSError, match="try again"):
        await resolver.resolve("b")
    resolver.close()
