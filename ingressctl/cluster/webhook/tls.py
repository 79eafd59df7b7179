"""The certificate that the webhook server presents, which can be replaced while it runs."""

import logging
import ssl
import tempfile
from datetime import UTC, datetime

from ingressctl.api.formats.network import certificates
from ingressctl.api.formats.network.certificates import (
    CHAIN_FIELD,
    KEY_FIELD,
    Certificate,
    CertificateError,
)

LOG = logging.getLogger("ingressctl.webhook")


class ServingCertificate:
    """Holds the last good certificate. Listen with `context`; each handshake uses the newest."""

    def __init__(self) -> None:
        self.current: Certificate | None = None
        self.context = self._active = _create_context()
        self.context.sni_callback = self._select_context  # also called if the client sends no SNI

    @property
    def unready(self) -> str:
        """The reason why clients cannot connect, or ""."""
        if self.current is None:
            return "no webhook certificate has been loaded"
        if self.current.not_after < datetime.now(UTC):
            return "the webhook certificate has expired"
        return ""

    def load(self, chain: bytes, key: bytes) -> None:
        """Serve this PEM chain and key to new connections. Raises CertificateError."""
        pem = {CHAIN_FIELD: chain.decode("latin-1"), KEY_FIELD: key.decode("latin-1")}
        certificate = certificates.parse_secret({"stringData": pem})
        if not certificate.not_before <= datetime.now(UTC) <= certificate.not_after:
            raise CertificateError(
                f"the certificate is valid only from {certificate.not_before:%F %T} "
                f"to {certificate.not_after:%F %T} UTC"
            )
        if certificate != self.current:
            self._active, self.current = _load_context(certificate), certificate
            LOG.info("certificate loaded", extra={"keys": {"expires": certificate.not_after}})

    def _select_context(
        self, connection: ssl.SSLSocket | ssl.SSLObject, name: str | None, context: object
    ) -> None:
        connection.context = self._active


def _create_context() -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.minimum_version = ssl.TLSVersion.TLSv1_2
    return context


def _load_context(certificate: Certificate) -> ssl.SSLContext:
    """Create a TLS context that presents the certificate.

    The ssl module reads keys only from files, so the key passes through a temporary file that only
    this user can read.
    """
    context = _create_context()
    try:
        with tempfile.NamedTemporaryFile(suffix=".pem") as file:
            file.write(certificate.chain_pem + certificate.key_pem)
            file.flush()
            context.load_cert_chain(file.name)
    except OSError as error:
        raise CertificateError(f"cannot load the certificate: {error}") from None
    return context
