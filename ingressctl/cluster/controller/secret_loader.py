"""Keep the data of a Secret in the cache only while something uses it.

A watch cannot select Secrets by who refers to them, so the cache drops their data as they arrive.
When a Secret comes into use it is read once, and from then on the watch keeps it current.
"""

import asyncio
import logging
from collections.abc import Callable, Hashable, Iterable
from typing import Protocol, runtime_checkable

from ingressctl.api.refs import Ref, ref_of
from ingressctl.cluster.background_task import BackgroundTask
from ingressctl.cluster.cache.cluster_cache import ClusterCache
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.backoff import Backoff
from ingressctl.cluster.client.rest import RestClient, TransportError, get_if_exists
from ingressctl.core.kinds import SECRET
from ingressctl.core.store.withheld_secrets import is_withheld
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.resources import kinds

LOG = logging.getLogger("ingressctl.run")

_GATEWAY = "gateway"


@runtime_checkable
class SecretUser(Protocol):
    """A route server that reads Secrets from the cache itself."""

    def report_secrets(self, report: Callable[[Iterable[Ref]], None]) -> None:
        """Call `report` with all Secrets in use whenever they change."""
        ...


class SecretLoader(BackgroundTask):
    """Tracks the Secrets that each owner and the gateway use."""

    def __init__(self, client: RestClient, cache: ClusterCache) -> None:
        self._client, self._cache = client, cache
        self._by_user: dict[Hashable, frozenset[Ref]] = {}
        self._gateway_changed = asyncio.Event()

    def record(self, result: ReconcileResult) -> bool:
        """Record the Secrets that a reconcile used, and return whether it lacked one's data."""
        read = [lookup.ref for lookup in result.lookups if lookup.what == "get"]
        copies = (ref_of(shared.body) for shared in result.outcome.shared.objects)
        self._set_used(result.ref, (ref for ref in (*read, *copies) if ref.group_kind == SECRET))
        return bool(self._list_withheld(result.ref))

    def record_gateway(self, secrets: Iterable[Ref]) -> None:
        """Record the Secrets that the gateway uses. `run` loads them."""
        self._set_used(_GATEWAY, secrets)
        self._gateway_changed.set()

    def forget(self, owner: Ref) -> None:
        """Drop the data that only this owner used."""
        self._set_used(owner, ())

    async def load(self, user: Hashable) -> None:
        """Read the Secrets whose data a user lacks. Raises ApiStatusError or TransportError."""
        for ref in self._list_withheld(user):
            path = f"{kinds.BY_IDENTITY[SECRET].path('v1', ref.namespace)}/{ref.name}"
            secret = await get_if_exists(self._client, path)
            if not is_withheld(self._cache.store.get(ref)):  # the watch was faster
                continue
            if secret is None:
                self._cache.record_response(ref, None)
            else:
                self._cache.put(secret, allow_older=True)

    async def run(self) -> None:
        """Load the gateway's Secrets until cancelled."""
        backoff = Backoff(0.2, 10.0)
        while await self._gateway_changed.wait():
            self._gateway_changed.clear()
            try:
                await self.load(_GATEWAY)
                backoff.reset()
            except (ApiStatusError, TransportError) as error:
                LOG.warning("cannot read a TLS Secret", extra={"keys": {"error": str(error)}})
                await asyncio.sleep(backoff.next())
                self._gateway_changed.set()

    def _list_withheld(self, user: Hashable) -> list[Ref]:
        return [
            ref for ref in self._by_user.get(user, ()) if is_withheld(self._cache.store.get(ref))
        ]

    def _set_used(self, user: Hashable, secrets: Iterable[Ref]) -> None:
        before, after = self._by_user.pop(user, frozenset()), frozenset(secrets)
        if after:
            self._by_user[user] = after
        if after == before:
            return
        users = self._cache.secret_users
        users.update(after - before)
        for ref in before - after:
            users[ref] -= 1
            if not users[ref]:
                del users[ref]
                stored = self._cache.store.get(ref)
                if stored and not is_withheld(stored):
                    self._cache.put(stored, allow_older=True)
