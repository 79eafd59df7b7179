"""Mutual TLS for the xDS server, with certificate rotation while it runs.

Replicas connect to each other with the same client certificate that Envoys use.
"""

import asyncio
from collections.abc import Mapping

import grpc


class TlsCredentials:
    """The current certificates. `loaded` is set once they exist; `host` is the server name."""

    def __init__(self) -> None:
        self.loaded = asyncio.Event()
        self.host = ""
        self.channel_credentials: grpc.ChannelCredentials | None = None
        self._current: grpc.ServerCertificateConfiguration | None = None
        self._pending: grpc.ServerCertificateConfiguration | None = None

    def renew(self, data: Mapping[str, bytes], host: str) -> None:
        """Load the PEM data of the certificate Secret, for use by new connections."""
        authority = data["ca.crt"]
        self._current = self._pending = grpc.ssl_server_certificate_configuration(
            [(data["server.key"], data["server.crt"])], root_certificates=authority
        )
        self.channel_credentials = grpc.ssl_channel_credentials(
            authority, data["client.key"], data["client.crt"]
        )
        self.host = host
        self.loaded.set()

    def build_server_credentials(self) -> grpc.ServerCredentials:
        """Return credentials that gRPC refreshes, from its own thread, on every handshake."""
        first, self._pending = self._current, None
        return grpc.dynamic_ssl_server_credentials(
            first, self._pop_pending, require_client_authentication=True
        )

    def _pop_pending(self) -> grpc.ServerCertificateConfiguration | None:
        """Return the new certificate, or None if it has not changed since the last call."""
        fresh, self._pending = self._pending, None
        return fresh
