"""Fetch the services that an object refers to, and its workloads, which the webhook does not cache.

A review works without them, so one that cannot be read in time is left out.
"""

import asyncio
from collections.abc import Collection, Sequence
from contextlib import suppress

from ingressctl.api import dns
from ingressctl.api.refs import Raw, Ref
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.rest import RestClient, TransportError
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.interface import Source
from ingressctl.reconcile.admission import decisions
from ingressctl.reconcile.resources import kinds

MAX_FETCHES = 64
TIMEOUT_SECONDS = 1.0


class ReferenceFetcher:
    """Reads workloads and objects of the sources' kinds in the given namespaces; none means all."""

    def __init__(
        self, client: RestClient, sources: Sequence[Source], namespaces: Collection[str]
    ) -> None:
        self._client = client
        self._namespaces = namespaces
        self._uncached = {
            source.resource.identity: source.resource
            for source in sources
            if not source.inputs.refers_to_sources
        }
        self._uncached[DEPLOYMENT] = kinds.BY_IDENTITY[DEPLOYMENT]

    async def fetch(self, obj: Raw, old: Raw | None, reader: Reader) -> list[Raw]:
        """Return the objects that the checks of `obj` look for and `reader` lacks."""
        refs = list(filter(self._is_readable, decisions.list_references(obj, old, reader)))
        found: list[Raw] = []
        if refs:
            with suppress(TimeoutError):
                async with asyncio.timeout(TIMEOUT_SECONDS):
                    await asyncio.gather(*(self._get(ref, found) for ref in refs[:MAX_FETCHES]))
        return found

    def _is_readable(self, ref: Ref) -> bool:
        """Return whether the webhook may fetch an object.

        Its names come from the admitted object, and must not make the URL point anywhere else.
        """
        return (
            ref.group_kind in self._uncached
            and (not self._namespaces or ref.namespace in self._namespaces)
            and not any(map(dns.subdomain_fault, ref[2:]))
        )

    async def _get(self, ref: Ref, found: list[Raw]) -> None:
        resource = self._uncached[ref.group_kind]
        path = f"{resource.path(resource.versions[0], ref.namespace)}/{ref.name}"
        with suppress(ApiStatusError, TransportError):
            found.append(await self._client.get(path))
