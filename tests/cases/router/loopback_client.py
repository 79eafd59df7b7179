"""An upstream client that redirects the hosts of a field case to local stubs."""

import socket
import ssl
from collections.abc import Mapping

from ingressctl.dataplane.http.client.dns_cache import Resolver
from ingressctl.dataplane.http.client.http_client import HttpClient
from ingressctl.dataplane.http.client.pool import ConnectionPool
from ingressctl.dataplane.http.interfaces import Target
from tests.cases.router.field_stubs import Origin


class StubResolver(Resolver):
    """Resolves the hosts that have stubs, and no other."""

    def __init__(self, hosts: frozenset[str]) -> None:
        super().__init__()
        self._hosts = hosts

    async def resolve(self, host: str) -> list[str]:
        """Resolve a stubbed host to the loopback address."""
        if host not in self._hosts:
            raise socket.gaierror(socket.EAI_NONAME, "Name or service not known")
        return ["127.0.0.1"]


class LoopbackClient(HttpClient):
    """Connects to the stubs' ports instead of 80 and 443."""

    def __init__(
        self, ports: Mapping[Origin, int], *, mesh_port: int, context: ssl.SSLContext | None
    ) -> None:
        super().__init__(mesh_port=mesh_port)
        self._ports = ports
        self._resolver = StubResolver(frozenset(host for host, _ in ports))
        self._context = context

    def _create_pool(self, target: Target) -> ConnectionPool:
        port = self._ports.get((target.host, target.tls), target.port)
        moved = Target(
            host=target.host,
            port=port,
            path=target.path,
            authority=target.authority,
            tls=target.tls,
            h2c=target.h2c,
        )
        pool = self._pools[target.host, target.port, target.tls] = super()._create_pool(moved)
        return pool
