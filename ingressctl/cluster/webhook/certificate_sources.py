"""Keep the serving certificate current, from mounted files or from a self-managed Secret."""

import asyncio
import logging
import time
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Protocol

from ingressctl.api.formats.network.certificates import CHAIN_FIELD, KEY_FIELD, CertificateError
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.rest import RestClient, TransportError
from ingressctl.cluster.pki import authority, rotation
from ingressctl.cluster.webhook.ca_bundle import CaBundleWriter
from ingressctl.cluster.webhook.metrics import WebhookMetrics
from ingressctl.cluster.webhook.tls import ServingCertificate
from ingressctl.reconcile.resources import rbac

LOG = logging.getLogger("ingressctl.webhook")

PROFILE = authority.Profile("webhook", (authority.SERVER,))
RETIRE_AFTER_SECONDS = 120.0
"""The time that a replaced CA stays trusted, so that every replica can switch certificates."""


class CertificateSource(Protocol):
    """A source of serving certificates."""

    async def refresh(self, serving: ServingCertificate) -> None:
        """Load the newest certificate. Raises CertificateError, ApiStatusError, TransportError."""
        ...


class FileSource:
    """tls.crt and tls.key in a directory, such as a Secret that cert-manager maintains."""

    def __init__(self, directory: Path) -> None:
        self._directory = directory

    async def refresh(self, serving: ServingCertificate) -> None:
        """Read both files again, which also follows the kubelet's symbolic link swaps."""
        try:
            chain, key = (self._directory / name for name in (CHAIN_FIELD, KEY_FIELD))
            serving.load(chain.read_bytes(), key.read_bytes())
        except OSError as error:
            raise CertificateError(f"cannot read {error.filename}: {error.strerror}") from None
        except CertificateError as error:
            raise CertificateError(f"{self._directory}: {error}") from None


class SecretSource:
    """Certificates that the replicas issue and share through a Secret."""

    def __init__(
        self,
        client: RestClient,
        namespace: str,
        configuration: str,
        clock: Callable[[], float] = time.monotonic,
        *,
        pins_routes: bool = False,
    ) -> None:
        self._rotator = rotation.CertificateRotator(
            client,
            namespace=namespace,
            name=rbac.WEBHOOK_CERTIFICATES,
            hosts=(f"{rbac.WEBHOOK_SERVICE}.{namespace}.svc",),
            on_change=self._store,
            profile=PROFILE,
        )
        self._writer = CaBundleWriter(client, configuration, namespace, pins_routes=pins_routes)
        self._clock = clock
        self._data: Mapping[str, bytes] = {}
        self._published = b""
        self._changed_at = 0.0

    async def refresh(self, serving: ServingCertificate) -> None:
        """Renew the Secret if due and publish its CAs.

        A certificate is served only once an earlier refresh has published its CA, which gives the
        API servers time to trust it.
        """
        await self._rotator.sync()
        if not self._data:
            return
        authorities = self._data[authority.CA_CERT]
        if authorities == self._published:
            serving.load(self._data["server.crt"], self._data["server.key"])
        is_settled = self._clock() - self._changed_at >= RETIRE_AFTER_SECONDS
        if await self._writer.publish(authorities, keep_others=not is_settled):
            self._published = authorities

    def _store(self, data: Mapping[str, bytes], host: str) -> None:
        self._data, self._changed_at = data, self._clock()


def _log_failure(error: str, serving: ServingCertificate) -> None:
    effect = serving.unready or "the last good certificate stays in use"
    keys = {"error": error, "effect": effect}
    LOG.error("cannot update the webhook certificate", extra={"keys": keys})


async def keep_current(
    source: CertificateSource, serving: ServingCertificate, metrics: WebhookMetrics, seconds: float
) -> None:
    """Refresh every `seconds` until cancelled, and log each distinct error once."""
    last_error = ""
    while True:
        metrics.certificate_reads.inc()
        try:
            await source.refresh(serving)
            last_error = ""
        except (CertificateError, ApiStatusError, TransportError) as error:
            metrics.certificate_errors.inc()
            if str(error) != last_error:
                last_error = str(error)
                _log_failure(last_error, serving)
        if serving.current is not None:
            metrics.certificate_expiry.set(serving.current.not_after.timestamp())
        await asyncio.sleep(
            min(seconds, rotation.INITIAL_POLL_SECONDS) if serving.unready else seconds
        )
