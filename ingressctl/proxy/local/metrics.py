"""Expose the local Envoy's statistics, and nothing else of its admin interface."""

from pathlib import Path

from envoy.extensions.filters.http.router.v3 import router_pb2
from envoy.extensions.filters.network.http_connection_manager.v3 import (
    http_connection_manager_pb2 as hcm,
)

from ingressctl.core.model import Match, PathMatch
from ingressctl.providers.envoy import matches, names
from ingressctl.providers.envoy.activation import activator
from ingressctl.providers.envoy.listener import listeners
from ingressctl.providers.envoy.snapshot import Resources
from ingressctl.providers.envoy.upstream import clusters

ADDRESS = "127.0.0.1"
"""The statistics name clients and services, so --address does not publish them."""

PATH = "/stats/prometheus"

_NAME = "metrics"


def build_resources(admin_socket: Path, port: int) -> Resources:
    """Return a listener on the port, and the cluster that leads to the admin socket."""
    cluster = activator.build_socket_cluster(
        _NAME, str(admin_socket), clusters.build_http1_options(1)
    )
    http = hcm.HttpConnectionManager(stat_prefix=_NAME)
    http.http_filters.add(name="router").typed_config.Pack(router_pb2.Router())
    match = matches.build_route_match(Match(PathMatch("exact", PATH), method="GET"))
    http.route_config.validate_clusters.value = False
    http.route_config.virtual_hosts.add(
        name=_NAME, domains=["*"], routes=[{"match": match, "route": {"cluster": _NAME}}]
    )
    listener = listeners.build_tcp_listener(_NAME, ADDRESS, port, listeners.wrap_in_chain(http))
    return {
        (names.CLUSTER, _NAME): cluster.SerializeToString(deterministic=True),
        (names.LISTENER, _NAME): listener.SerializeToString(deterministic=True),
    }
