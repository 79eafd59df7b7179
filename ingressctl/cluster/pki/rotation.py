"""Maintain a Secret that holds a CA and the certificates that it signs.

Any replica may write, with a resourceVersion precondition. Leaving that to the leader would stall
an upgrade that enables a server: the new pods are not ready without its certificate, so the old
leader, which does not run it, is never replaced. The data is never logged.
"""

import asyncio
import base64
import binascii
import logging
from collections.abc import Callable, Mapping, Sequence
from datetime import UTC, datetime
from typing import Any

from ingressctl.cluster.client import api_errors
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.rest import MERGE_PATCH, RestClient, TransportError, get_if_exists
from ingressctl.cluster.pki import authority

LOG = logging.getLogger("ingressctl.certificates")

INITIAL_POLL_SECONDS, POLL_SECONDS = 0.5, 20.0
"""Polling intervals before and after the first certificates are loaded."""

CertificateCallback = Callable[[Mapping[str, bytes], str], None]
"""Called with the Secret's data and the first DNS name of the server certificate."""


class CertificateRotator:
    """Polls and renews the Secret, and calls `on_change` when the certificates change."""

    def __init__(
        self,
        client: RestClient,
        *,
        namespace: str,
        name: str,
        hosts: Sequence[str],
        on_change: CertificateCallback,
        clock: Callable[[], datetime] = lambda: datetime.now(UTC),
        seconds: float = POLL_SECONDS,
        profile: authority.Profile = authority.XDS,
    ) -> None:
        self._client = client
        self._root = f"/api/v1/namespaces/{namespace}/secrets"
        self._name = name
        self._hosts = tuple(hosts)
        self._on_change = on_change
        self._clock = clock
        self._seconds = seconds
        self._profile = profile
        self._last: Mapping[str, bytes] = {}
        self._last_error = ""

    async def run(self) -> None:
        """Sync periodically until cancelled."""
        while True:
            try:
                await self.sync()
            except (ApiStatusError, TransportError) as error:
                self._log_error(str(error))
            else:
                self._last_error = ""
            await asyncio.sleep(self._seconds if self._last else INITIAL_POLL_SECONDS)

    async def sync(self) -> None:
        """Read the Secret and renew it if due. Raises ApiStatusError or TransportError."""
        stored = await get_if_exists(self._client, f"{self._root}/{self._name}")
        data = _decode_data(stored or {})
        renewed = authority.renew_certificates(data, self._hosts, self._clock(), self._profile)
        if renewed is not None:
            try:
                await self._write(stored, renewed)
            except ApiStatusError as error:
                if error.status != api_errors.CONFLICT:
                    raise
                return  # another replica wrote first; the next sync reads its data
            data = renewed
        if authority.is_complete(data, self._profile) and data != self._last:
            self._last = data
            self._on_change(data, self._hosts[0])

    async def _write(self, stored: Mapping[str, Any] | None, data: Mapping[str, bytes]) -> None:
        body: dict[str, Any] = {
            "data": {key: base64.b64encode(value).decode() for key, value in data.items()}
        }
        query = {"fieldManager": "ingressctl-certificates"}
        if stored is None:
            labels = {"app.kubernetes.io/managed-by": "ingressctl"}
            body |= {"apiVersion": "v1", "kind": "Secret", "type": "Opaque"}
            body["metadata"] = {"name": self._name, "labels": labels}
            await self._client.send("POST", self._root, query, body)
        else:
            version = (stored.get("metadata") or {}).get("resourceVersion")
            body["metadata"] = {"resourceVersion": version}
            path = f"{self._root}/{self._name}"
            await self._client.send("PATCH", path, query, body, MERGE_PATCH)
        LOG.info("certificates renewed", extra={"keys": {"secret": self._name}})

    def _log_error(self, text: str) -> None:
        """Log an error unless it repeats the previous one."""
        if text != self._last_error:
            self._last_error = text
            LOG.error(
                "cannot sync the certificate Secret; the current certificates stay in use",
                extra={"keys": {"secret": self._name, "error": text}},
            )


def _decode_data(stored: Mapping[str, Any]) -> dict[str, bytes]:
    """Decode a Secret's data, skipping entries that are not valid base64."""
    decoded: dict[str, bytes] = {}
    for key, text in (stored.get("data") or {}).items():
        try:
            decoded[key] = base64.b64decode(text, validate=True)
        except binascii.Error, ValueError, TypeError:
            continue
    return decoded
