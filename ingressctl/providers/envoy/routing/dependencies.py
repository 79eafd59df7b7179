"""Find the route tables that another one sends requests to, so that Envoy can load them first."""

from collections.abc import Iterable, Iterator

from envoy.config.route.v3 import route_pb2

from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.access import verifiers


class AwaitedTables:
    """The route tables that Envoy has yet to load."""

    def __init__(self, tables: Iterable[str]) -> None:
        self._verifiers: set[str] = set()
        self._local: set[str] = set()
        for name in tables:
            if verifiers.is_verifier(name):
                self._verifiers.add(name)
            elif name.partition("/")[0] == names.LOCAL:
                self._local.add(name)

    def has_verifier_of(self, table: bytes) -> bool:
        """Return whether a serialized route table calls one of them to check credentials."""
        return bool(self._verifiers) and not self._verifiers.isdisjoint(
            verifiers.list_called(table)
        )

    def has_next_hop_of(self, table: bytes) -> bool:
        """Return whether a serialized route table rewrites the host to that of one of them."""
        return bool(self._local) and any(
            names.format_route_configuration(names.LOCAL, host) in self._local
            for host in _iter_rewritten_hosts(table)
        )


def _iter_rewritten_hosts(table: bytes) -> Iterator[str]:
    for virtual_host in route_pb2.RouteConfiguration.FromString(table).virtual_hosts:
        for route in virtual_host.routes:
            yield route.route.host_rewrite_literal
            for cluster in route.route.weighted_clusters.clusters:
                yield cluster.host_rewrite_literal
