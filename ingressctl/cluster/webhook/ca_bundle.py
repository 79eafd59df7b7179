"""Write the CA certificates into the webhook configurations, so that the API server trusts them."""

import base64
import logging

from ingressctl.api.refs import Raw
from ingressctl.cluster.client import api_errors
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.rest import MERGE_PATCH, RestClient
from ingressctl.cluster.pki import authority
from ingressctl.reconcile.resources import rbac

LOG = logging.getLogger("ingressctl.webhook")

_ROOT = "/apis/admissionregistration.k8s.io/v1"
_VALIDATING, _MUTATING = "validatingwebhookconfigurations", "mutatingwebhookconfigurations"


class CaBundleWriter:
    """Maintains the caBundle of the webhooks that call this installation's Service."""

    def __init__(
        self, client: RestClient, configuration: str, namespace: str, *, pins_routes: bool
    ) -> None:
        self._client = client
        self._configurations = [(_VALIDATING, configuration), (_MUTATING, configuration)]
        if pins_routes:
            self._configurations.append((_MUTATING, configuration + rbac.ROUTE_PINS_SUFFIX))
        self._service = (namespace, rbac.WEBHOOK_SERVICE)

    async def publish(self, authorities: bytes, *, keep_others: bool) -> bool:
        """Add these PEM certificates to each bundle. Return False if another writer interfered.

        A missing configuration is skipped: there may be no mutating one beside KServe, and an
        administrator may delete them. Raises ApiStatusError or TransportError.
        """
        for resource, name in self._configurations:
            try:
                await self._update(resource, name, authorities, keep_others)
            except ApiStatusError as error:
                if error.status == api_errors.CONFLICT:
                    return False
                if error.status != api_errors.NOT_FOUND:
                    raise
        return True

    async def _update(
        self, resource: str, name: str, authorities: bytes, keep_others: bool
    ) -> None:
        path = f"{_ROOT}/{resource}/{name}"
        stored = await self._client.get(path)
        webhooks = stored.get("webhooks") or []
        desired = [self._with_bundle(webhook, authorities, keep_others) for webhook in webhooks]
        if desired == webhooks:
            return
        metadata = {"resourceVersion": stored["metadata"]["resourceVersion"]}
        body = {"metadata": metadata, "webhooks": desired}
        query = {"fieldManager": "ingressctl-certificates"}
        await self._client.send("PATCH", path, query, body, MERGE_PATCH)
        keys = {"resource": resource, "name": name}
        LOG.info("caBundle updated", extra={"keys": keys})

    def _with_bundle(self, webhook: Raw, authorities: bytes, keep_others: bool) -> Raw:
        config = webhook["clientConfig"]
        service = config.get("service") or {}
        if (service.get("namespace"), service.get("name")) != self._service:
            return webhook
        kept = base64.b64decode(config.get("caBundle") or "") if keep_others else b""
        blocks = dict.fromkeys((*authority.split_pem(kept), *authority.split_pem(authorities)))
        bundle = base64.b64encode(b"".join(blocks)).decode()
        return {**webhook, "clientConfig": {**config, "caBundle": bundle}}
