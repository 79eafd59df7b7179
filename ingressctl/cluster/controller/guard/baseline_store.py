"""Store the mass-change guard's baseline in a ConfigMap, under one key per installation.

The ConfigMap is in the configuration namespace, so every replica sees it through the same watch
as the configuration, in the order in which the two were written.
"""

import logging
from datetime import datetime

import msgspec

from ingressctl.cluster.cache.cluster_cache import ClusterCache
from ingressctl.cluster.client.rest import APPLY_PATCH, RestClient
from ingressctl.core.drift import managed_fields
from ingressctl.reconcile.guard.baseline import Baseline, get_ref
from ingressctl.reconcile.resources import cache_filter

LOG = logging.getLogger("ingressctl.guard")


class BaselineStore:
    """Reads from the cache and writes to the API server."""

    def __init__(self, client: RestClient, cache: ClusterCache, key: str) -> None:
        self.ref = get_ref(cache.settings)
        self._client = client
        self._cache = cache
        self._key = key

    def load(self) -> Baseline | None:
        """Return the stored baseline, or None if it is missing or invalid."""
        text = ((self._cache.store.get(self.ref) or {}).get("data") or {}).get(self._key)
        try:
            return msgspec.json.decode(text, type=Baseline) if text else None
        except msgspec.DecodeError as error:
            keys = {"object": str(self.ref), "key": self._key, "error": str(error)}
            LOG.warning("ignoring an invalid routing baseline", extra={"keys": keys})
            return None

    def find_unchanged_since(self, scope: str) -> datetime | None:
        """Return since when earlier processes have run with this one's scope and configuration."""
        store, settings, baseline = self._cache.store, self._cache.settings, self.load()
        inputs = baseline and baseline.inputs
        if not inputs or (inputs.scope, inputs.compat) != (scope, settings.compat.text):
            return None
        saved = managed_fields.get_last_write_time(store.get(self.ref) or {})
        # An uninstall leaves the baseline behind, but KServe's routing is turned on and off again.
        config = store.get(cache_filter.get_config_map_ref(settings)) or {}
        return saved and max(saved, managed_fields.get_last_foreign_time(config) or saved)

    async def save(self, baseline: Baseline) -> None:
        """Write this installation's key. Raises ApiStatusError or TransportError."""
        namespace, name = self.ref.namespace, self.ref.name
        labels = {"app.kubernetes.io/managed-by": "ingressctl"}
        body = {
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "metadata": {"name": name, "namespace": namespace, "labels": labels},
            "data": {self._key: msgspec.json.encode(baseline).decode()},
        }
        path = f"/api/v1/namespaces/{namespace}/configmaps/{name}"
        query = {"fieldManager": f"ingressctl-baseline-{self._key}", "force": "true"}
        self._cache.record_response(
            self.ref, await self._client.send("PATCH", path, query, body, APPLY_PATCH)
        )
