"""Credentials for an API server, and those that a kubeconfig provides without a plugin."""

import base64
import math
import time
from dataclasses import dataclass

from ingressctl.cluster.client.kubeconfig.errors import KubeconfigError
from ingressctl.cluster.client.kubeconfig.files import read_field
from ingressctl.cluster.client.kubeconfig.schema import User

FILE_REFRESH_SECONDS = 60.0


@dataclass(frozen=True, slots=True, repr=False)
class Credentials:
    """An Authorization header, a PEM certificate and key, and their expiry as Unix time."""

    authorization: str = ""
    certificate: bytes = b""
    key: bytes = b""
    expires_at: float = math.inf

    def is_expired(self) -> bool:
        """Return whether the credentials must be loaded again before use."""
        return time.time() >= self.expires_at


def format_bearer(token: str) -> str:
    """Return the Authorization header for a token, or "" for an empty one."""
    token = token.strip()
    if not token.isprintable():
        raise KubeconfigError("the token contains a line break or another control character")
    return f"Bearer {token}" if token else ""


def format_basic(username: str, password: str) -> str:
    """Return the Authorization header for basic authentication."""
    return "Basic " + base64.b64encode(f"{username}:{password}".encode()).decode()


def read_static_credentials(user: User) -> Credentials:
    """Read the token, password and client certificate. Files expire, to pick up rotation."""
    bearer = format_bearer(_read_token(user))
    if bearer and (user.username or user.password):
        raise KubeconfigError("a token and a username or password are both set; remove one")
    certificate = read_field(
        "client-certificate", user.client_certificate, user.client_certificate_data
    )
    key = read_field("client-key", user.client_key, user.client_key_data) if certificate else b""
    if certificate and not key:
        raise KubeconfigError("a client certificate needs client-key or client-key-data")
    has_files = user.token_file or user.client_certificate
    return Credentials(
        format_basic(user.username, user.password) if user.username else bearer,
        certificate,
        key,
        time.time() + FILE_REFRESH_SECONDS if has_files else math.inf,
    )


def _read_token(user: User) -> str:
    """Prefer tokenFile, and fall back to the inline token if the file is unreadable."""
    try:
        return read_field("tokenFile", user.token_file).decode(errors="replace") or user.token
    except KubeconfigError:
        if user.token:
            return user.token
        raise
