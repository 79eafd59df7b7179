"""Keep a self-signed certificate for the gateway's domains in a TLS Secret.

Clients trust this very certificate, so it is replaced only when it lacks a name or is about to
expire. The names come from the settings that the mass-change guard has accepted, so held hosts keep
their certificate. Only the leader writes, because replicas of two versions may disagree on them.
"""

import asyncio
import base64
import logging
import time
from collections.abc import Callable, Sequence
from datetime import datetime, timedelta

from ingressctl.api.formats.network import certificates
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import Raw, annotations_of, labels_of, version_of
from ingressctl.cluster.background_task import BackgroundTask
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.rest import APPLY_PATCH, RestClient, TransportError, get_if_exists
from ingressctl.cluster.pki import authority
from ingressctl.core.routing.self_signed_names import HOSTS_ANNOTATION, list_names

LOG = logging.getLogger("ingressctl.certificates")

MANAGED_BY = "app.kubernetes.io/managed-by"
LIFETIME, RENEW_BEFORE = timedelta(days=825), timedelta(days=30)
POLL_SECONDS, RESYNC_SECONDS, RETRY_SECONDS = 0.1, 20.0, 2.0


def is_current(secret: Raw, names: Sequence[str], now: datetime) -> bool:
    """Return whether a Secret's certificate covers `names` and needs no renewal."""
    try:
        certificate = certificates.parse_secret(secret)
    except certificates.CertificateError:
        return False
    return all(map(certificate.covers, names)) and now < certificate.not_after - RENEW_BEFORE


class SelfSignedIssuer(BackgroundTask):
    """Maintains the Secret `NAMESPACE/NAME`. `get_ingress` returns None while that is unknown."""

    def __init__(
        self,
        client: RestClient,
        secret: str,
        *,
        get_ingress: Callable[[], str | None],
        may_write: Callable[[], bool],
    ) -> None:
        self._client = client
        self._secret = secret
        self._namespace, _, self._name = secret.partition("/")
        self._path = f"/api/v1/namespaces/{self._namespace}/secrets/{self._name}"
        self._get_ingress = get_ingress
        self._may_write = may_write
        self._last_error = ""

    async def run(self) -> None:
        """Sync when the settings change, and periodically in case the Secret was deleted."""
        synced, due = None, 0.0
        while True:
            ingress = self._get_ingress() if self._may_write() else None
            if ingress is not None and (ingress != synced or time.monotonic() >= due):
                delay = RESYNC_SECONDS
                try:
                    await self._sync(list_names(ingress))
                except (ApiStatusError, TransportError, configmaps.ConfigError) as error:
                    self._log_error(str(error))
                    delay = RETRY_SECONDS
                synced, due = ingress, time.monotonic() + delay
            await asyncio.sleep(POLL_SECONDS)

    async def _sync(self, names: Sequence[str]) -> None:
        stored, now = await get_if_exists(self._client, self._path) or {}, self._client.now()
        if not names or is_current(stored, names, now):
            self._last_error = ""
        elif stored and HOSTS_ANNOTATION not in annotations_of(stored):
            self._log_error("ingressctl did not create it; delete it, or set tls.secretName")
        else:
            body = self._build_secret(stored, names, now)
            query = {"fieldManager": "ingressctl-certificates", "force": "true"}
            await self._client.send("PATCH", self._path, query, body, APPLY_PATCH)
            keys = {"secret": self._secret, "names": ", ".join(names)}
            LOG.info("issued a self-signed certificate", extra={"keys": keys})

    def _build_secret(self, stored: Raw, names: Sequence[str], now: datetime) -> Raw:
        pair = authority.issue_self_signed(names, now, LIFETIME)
        data = {
            certificates.CHAIN_FIELD: pair.certificate_pem,
            certificates.KEY_FIELD: pair.key_pem,
        }
        return {
            "apiVersion": "v1",
            "kind": "Secret",
            "metadata": {
                "name": self._name,
                "namespace": self._namespace,
                # Earlier charts created this Secret, so it may be or have been in a Helm release.
                "labels": {MANAGED_BY: labels_of(stored).get(MANAGED_BY, "ingressctl")},
                "annotations": {
                    HOSTS_ANNOTATION: ",".join(names),
                    "helm.sh/resource-policy": "keep",
                },
                **({"resourceVersion": version_of(stored)} if stored else {}),
            },
            "type": certificates.SECRET_TYPE,
            "data": {key: base64.b64encode(value).decode() for key, value in data.items()},
        }

    def _log_error(self, text: str) -> None:
        """Log an error unless it repeats the previous one."""
        if text != self._last_error:
            self._last_error = text
            keys = {"secret": self._secret, "error": text}
            LOG.error("cannot update the self-signed certificate", extra={"keys": keys})
