"""Store the last valid inputs of the xDS server, for replicas that start while one is invalid.

A running replica keeps its configuration and certificates when their source becomes invalid or is
deleted. The leader copies them to one Secret, and every replica reads that Secret once at start-up.
"""

import asyncio
import base64
import logging
from collections.abc import Callable, Mapping
from typing import Protocol, runtime_checkable

import msgspec

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.cluster.cache.cluster_cache import ClusterCache
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.backoff import Backoff
from ingressctl.cluster.client.rest import APPLY_PATCH, RestClient, TransportError, get_if_exists
from ingressctl.reconcile.resources import cache_filter, rbac

LOG = logging.getLogger("ingressctl.xds")

POLL_SECONDS = 0.2
CONFIG_KEY, GATEWAY_KEY = "inferenceservice-config", "gateway"


@runtime_checkable
class GatewayState(Protocol):
    """A route server that keeps settings and certificates whose source has become invalid."""

    def dump_last_valid(self) -> bytes:
        """Serialize them, or return b"" before the initial sync is complete."""
        ...

    def restore_last_valid(self, data: bytes) -> None:
        """Start from what another process serialized. Malformed data is ignored."""
        ...


class LastValidStore:
    """Reads and writes the Secret `rbac.LAST_VALID` in the controller's namespace."""

    def __init__(
        self,
        client: RestClient,
        cache: ClusterCache,
        gateway: GatewayState,
        *,
        namespace: str,
        may_write: Callable[[], bool],
    ) -> None:
        self._client = client
        self._cache = cache
        self._gateway = gateway
        self._namespace = namespace
        self._path = f"/api/v1/namespaces/{namespace}/secrets/{rbac.LAST_VALID}"
        self._may_write = may_write
        self._stored: Mapping[str, str] | None = None
        """The Secret's data, or None if another replica may have changed it."""

    async def restore(self) -> None:
        """Pass the stored inputs to the synced cache and to the route server."""
        self._stored = data = await self._read()
        try:
            self._gateway.restore_last_valid(base64.b64decode(data.get(GATEWAY_KEY, "")))
            if config := base64.b64decode(data.get(CONFIG_KEY, "")):
                self._cache.restore_configuration(msgspec.json.decode(config, type=dict[str, str]))
        except ValueError:
            self._warn("ignoring the stored gateway configuration", "it is malformed")

    async def run(self) -> None:
        """Keep the Secret up to date while this replica is the leader."""
        backoff = Backoff(POLL_SECONDS, 60.0)
        while True:
            await asyncio.sleep(POLL_SECONDS)
            if not self._may_write():
                self._stored = None
            elif (data := self._collect()) and data != self._stored:
                try:
                    await self._write(data)
                    backoff.reset()
                except (ApiStatusError, TransportError) as error:
                    self._warn("cannot store the last valid gateway configuration", str(error))
                    await asyncio.sleep(backoff.next())

    def _collect(self) -> dict[str, str]:
        """Return the Secret's data, or nothing while this replica has no valid inputs."""
        gateway = self._gateway.dump_last_valid()
        if not gateway or self._cache.misconfigured:
            return {}
        data = {GATEWAY_KEY: gateway}
        if config := self._cache.store.get(cache_filter.get_config_map_ref(self._cache.settings)):
            values = {k: v for k, v in (config.get("data") or {}).items() if k != "_example"}
            data[CONFIG_KEY] = msgspec.json.encode(values, order="sorted")
        return {key: base64.b64encode(value).decode() for key, value in data.items()}

    async def _read(self) -> Mapping[str, str]:
        """Retry transient errors, because starting without the Secret would overwrite it."""
        backoff = Backoff(POLL_SECONDS, 5.0)
        while True:
            try:
                return get_mapping(await get_if_exists(self._client, self._path), "data")
            except (ApiStatusError, TransportError) as error:
                self._warn("cannot read the last valid gateway configuration", str(error))
                if isinstance(error, ApiStatusError) and not error.is_transient:
                    return {}
            await asyncio.sleep(backoff.next())

    async def _write(self, data: Mapping[str, str]) -> None:
        labels = {"app.kubernetes.io/managed-by": "ingressctl"}
        meta = {"name": rbac.LAST_VALID, "namespace": self._namespace, "labels": labels}
        body = {"apiVersion": "v1", "kind": "Secret", "metadata": meta, "data": data}
        query = {"fieldManager": "ingressctl-last-valid", "force": "true"}
        await self._client.send("PATCH", self._path, query, body, APPLY_PATCH)
        self._stored = data

    def _warn(self, message: str, error: str) -> None:
        secret = f"{self._namespace}/{rbac.LAST_VALID}"
        LOG.warning(message, extra={"keys": {"secret": secret, "error": error}})
