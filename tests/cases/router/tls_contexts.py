"""TLS contexts with a self-signed certificate for the HTTPS stubs of a case."""

import ssl
import tempfile
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import Any
from urllib.parse import urlsplit

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID


@dataclass(frozen=True)
class TlsContexts:
    """The stubs' server context (`serves`) and the router's client context (`trusts`)."""

    serves: ssl.SSLContext | None = None
    trusts: ssl.SSLContext | None = None

    @staticmethod
    def of(stubs: Mapping[str, Any]) -> TlsContexts:
        """Create contexts that cover all HTTPS stubs. Both are None if there are none."""
        parts = [urlsplit(url) for url in stubs]
        hosts = sorted({part.hostname or "" for part in parts if part.scheme == "https"})
        if not hosts:
            return TlsContexts()
        key, certificate = _generate_certificate(hosts)
        serves = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        with tempfile.NamedTemporaryFile() as file:
            file.write(key + certificate)
            file.flush()
            serves.load_cert_chain(file.name)
        return TlsContexts(serves, ssl.create_default_context(cadata=certificate.decode()))


def _generate_certificate(hosts: list[str]) -> tuple[bytes, bytes]:
    """Return a private key and a self-signed certificate as PEM."""
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "steps of a case")])
    now = datetime.now(UTC)
    certificate = (
        x509.CertificateBuilder()
        .subject_name(name)
        .issuer_name(name)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - timedelta(hours=1))
        .not_valid_after(now + timedelta(hours=1))
        .add_extension(
            x509.SubjectAlternativeName([x509.DNSName(host) for host in hosts]), critical=False
        )
        .sign(key, hashes.SHA256())
    )
    private = key.private_bytes(
        serialization.Encoding.PEM,
        serialization.PrivateFormat.PKCS8,
        serialization.NoEncryption(),
    )
    return private, certificate.public_bytes(serialization.Encoding.PEM)
