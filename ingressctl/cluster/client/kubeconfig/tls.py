"""Build TLS client contexts from PEM data."""

import contextlib
import os
import ssl
import tempfile
from collections.abc import Iterator
from pathlib import Path

from ingressctl.cluster.client.kubeconfig.errors import KubeconfigError


def create_context(
    authority: bytes, certificate: bytes = b"", key: bytes = b"", *, insecure: bool = False
) -> ssl.SSLContext:
    """Trust `authority`, or the system's CAs if it is empty. Raises KubeconfigError."""
    if authority and insecure:
        raise KubeconfigError(
            "certificate-authority and insecure-skip-tls-verify are both set; remove one"
        )
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN  # Go trusts an intermediate CA too.
    if insecure:
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
    elif authority:
        _load_authority(context, authority)
    else:
        context.load_default_certs()
    if certificate:
        _load_key_pair(context, certificate, key)
    return context


def _load_authority(context: ssl.SSLContext, authority: bytes) -> None:
    try:
        context.load_verify_locations(cadata=authority.decode("ascii", errors="ignore"))
    except ssl.SSLError, ValueError:
        raise KubeconfigError("certificate-authority contains no valid PEM certificate") from None


def _load_key_pair(context: ssl.SSLContext, certificate: bytes, key: bytes) -> None:
    try:
        with _create_private_file() as certificate_file, _create_private_file() as key_file:
            certificate_file.write_bytes(certificate)
            key_file.write_bytes(key)
            # The empty password stops OpenSSL from prompting for one.
            context.load_cert_chain(certificate_file, key_file, password="")
    except ssl.SSLError:
        raise KubeconfigError(
            "the client certificate and key are not a matching, unencrypted PEM pair"
        ) from None
    except OSError as error:
        raise KubeconfigError(f"cannot load the client certificate: {error.strerror}") from None


@contextlib.contextmanager
def _create_private_file() -> Iterator[Path]:
    """Yield a short-lived file, in memory if possible. `ssl` loads keys only from a path."""
    if hasattr(os, "memfd_create") and os.path.isdir("/proc/self/fd"):
        with open(os.memfd_create("client-key"), "wb") as file:
            yield Path(f"/proc/self/fd/{file.fileno()}")
    else:
        with tempfile.TemporaryDirectory() as directory:
            yield Path(directory, "client.pem")
