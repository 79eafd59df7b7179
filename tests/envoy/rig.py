"""A test rig that serves routes through a real Envoy to stub backends."""

import json
from collections.abc import Iterable, Iterator
from types import TracebackType
from typing import Any

import aiohttp
from yarl import URL

from ingressctl.core.model import External, Route, Service
from ingressctl.core.table import Table
from ingressctl.providers.envoy import snapshot
from ingressctl.providers.envoy.options import DEFAULTS, GatewayOptions
from ingressctl.providers.envoy.routing import routes, table_reader
from ingressctl.providers.envoy.upstream.service_discovery import Address
from ingressctl.proxy.local.echo_servers import EchoIdentity, EchoServers
from ingressctl.proxy.local.gateway import LocalGateway
from ingressctl.proxy.xds.resource_store import Nack
from tests.ports import allocate_port

GRPC_STATUS = {"12": 404, "13": 400, "14": 503}


class StubFacts:
    """Every Service is served by a stub; ports named in `h2_ports` speak HTTP/2."""

    def __init__(self, stubs: EchoServers, h2_ports: frozenset[int]) -> None:
        self.stubs = stubs
        self.h2_ports = h2_ports

    def h2(self, service: Service, port: int) -> bool:
        return port in self.h2_ports

    def addresses(self, target: Service | External, port: int) -> tuple[Address, ...]:
        if isinstance(target, External):
            return ()
        found = (
            self.stubs.get_address(EchoIdentity(target.name, target.namespace, port, h2))
            for h2 in (False, True)
        )
        return tuple(address for address in found if address is not None)[:1]


class Rig:
    """Envoy on a free port. `refusals` collects its xDS NACKs."""

    def __init__(
        self, *, h2_ports: Iterable[int] = (8033,), options: GatewayOptions = DEFAULTS
    ) -> None:
        self.refusals: list[Nack] = []
        self.port = allocate_port()
        self.stubs = EchoServers()
        self.gateway = LocalGateway(self.refusals.append, concurrency=1)
        self.facts = StubFacts(self.stubs, frozenset(h2_ports))
        self.book = snapshot.SnapshotBuilder(self.facts, port=self.port, options=options)
        self.base = f"http://127.0.0.1:{self.port}"

    async def __aenter__(self) -> Rig:
        self.book.update({})
        self.client = aiohttp.ClientSession(
            connector=aiohttp.TCPConnector(limit=64),
            skip_auto_headers=("User-Agent", "Accept-Encoding", "Accept"),
            max_line_size=1 << 24,
            max_field_size=1 << 24,
        )
        await self.gateway.start(self.book.resources)
        return self

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        tb: TracebackType | None,
    ) -> None:
        await self.client.close()
        await self.gateway.stop()
        await self.stubs.stop()

    async def serve(self, *desired: Route) -> Table:
        """Replace all routes and return the table decoded from the xDS resources."""
        await self.stubs.serve(self._identities(desired))
        owned: dict[Any, tuple[Route, ...]] = {}
        for route in desired:
            owned[route.owner.ref] = (*owned.get(route.owner.ref, ()), route)
        await self.gateway.publish(self.book.replace(owned, self.facts))
        return table_reader.read_resources(self.book.resources)

    def _identities(self, desired: Iterable[Route]) -> Iterator[EchoIdentity]:
        for route in desired:
            for group in route.groups:
                for rule in group.rules:
                    for split in rule.splits:
                        upstream = routes.resolve_upstream(split, rule, self.facts)
                        if isinstance(upstream.target, Service):
                            service = upstream.target
                            yield EchoIdentity(
                                service.name, service.namespace, upstream.port, upstream.h2
                            )

    async def get(self, path: str, host: str, **headers: str) -> tuple[int, dict[str, Any]]:
        """Return the status and the request as the stub received it, or {} if none did."""
        return await self.ask("GET", path, host, headers)

    async def ask(
        self, method: str, path: str, host: str, headers: dict[str, str]
    ) -> tuple[int, dict[str, Any]]:
        url = URL(self.base + path, encoded=True)
        sent = {"Host": host, **headers}
        async with self.client.request(
            method, url, headers=sent, allow_redirects=False
        ) as response:
            body = await response.read()
            if "x-stub" in response.headers:  # a stub's gRPC response
                return response.status, json.loads(response.headers["x-stub"])
            if "grpc-status" in response.headers:  # Envoy's local reply to a gRPC client
                return GRPC_STATUS[response.headers["grpc-status"]], {}
            is_json = response.content_type == "application/json"
            return response.status, json.loads(body) if is_json else {}
