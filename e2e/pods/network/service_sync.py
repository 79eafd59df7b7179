"""Keep nftables and DNS in sync with Services and EndpointSlices."""

import asyncio
from collections.abc import Mapping
from typing import Any

from e2e.pods import api
from e2e.pods.network import cluster_dns, namespaces, services

SERVICES = "/api/v1/services"
SLICES = "/apis/discovery.k8s.io/v1/endpointslices"


class ServiceSync:
    """Watches Services and EndpointSlices, acting as kube-proxy and cluster DNS."""

    def __init__(self, client: api.Client, node: namespaces.Node) -> None:
        self._client = client
        self._node = node
        self._lists: dict[str, list[Mapping[str, Any]]] = {SERVICES: [], SLICES: []}
        self._changed = asyncio.Event()

    async def run(self) -> None:
        """Watch and sync until cancelled."""
        server = await cluster_dns.serve(self.find)
        try:
            async with asyncio.TaskGroup() as tasks:
                for path in self._lists:
                    tasks.create_task(self._watch(path))
                tasks.create_task(self._apply())
        finally:
            server.close()

    def find(self, name: str) -> cluster_dns.Record | None:
        """Resolve a DNS name against the current objects."""
        return cluster_dns.lookup(name, known=self._lists[SERVICES], slices=self._lists[SLICES])

    async def _watch(self, path: str) -> None:
        async for objects in self._client.follow(path):
            self._lists[path] = list(objects.values())
            self._changed.set()

    async def _apply(self) -> None:
        applied = ""
        while True:
            frontends = services.list_frontends(self._lists[SERVICES], self._lists[SLICES])
            desired = services.build_ruleset(frontends, hosts=self._node.hosts)
            if desired != applied:
                await self._node.run("nft", "-f", "-", text=desired)
                applied = desired
            await self._changed.wait()
            self._changed.clear()
