"""Answer a request for an unknown Host with the hosts that `up` serves.

The reply is the default virtual host of the wildcard scope, where every unknown Host ends up.
"""

from collections.abc import Sequence
from http import HTTPStatus

from envoy.config.route.v3 import route_pb2

from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.host_bindings import HostKey
from ingressctl.providers.envoy.routing import routes
from ingressctl.providers.envoy.snapshot import Changes, SnapshotBuilder

MAX_HOSTS = 15
"""Fifteen host names always fit into Envoy's limit of 4,096 bytes for a direct response."""

_WILDCARDS = HostKey(names.PUBLIC, names.WILDCARDS)


def build_reply(builder: SnapshotBuilder, hosts: Sequence[str]) -> Changes:
    """Return the wildcard scope and its routes, with the reply unless a route takes every Host."""
    scope = routes.build_scope(_WILDCARDS)
    if stored := builder.resources.get((names.ROUTES, scope.name)):
        configuration = route_pb2.RouteConfiguration.FromString(stored)
    else:
        configuration = routes.build_route_configuration(_WILDCARDS, (), builder.facts)
    if not any(names.WILDCARDS in host.domains for host in configuration.virtual_hosts):
        host = configuration.virtual_hosts.add(name=names.NO_HOST, domains=[names.WILDCARDS])
        reply = {"status": HTTPStatus.NOT_FOUND.value, "body": {"inline_string": _format(hosts)}}
        host.routes.add(name=names.NO_HOST, match={"prefix": "/"}, direct_response=reply)
    return {
        (names.SCOPE, scope.name): scope.SerializeToString(deterministic=True),
        (names.ROUTES, scope.name): configuration.SerializeToString(deterministic=True),
    }


def _format(hosts: Sequence[str]) -> str:
    lines = [f"  {host}" for host in hosts[:MAX_HOSTS]]
    lines += [f"  and {len(hosts) - MAX_HOSTS} more"] if hosts[MAX_HOSTS:] else []
    advice = "Send one of these in the Host header:" if hosts else "No host is served."
    return "\n".join((f"ingressctl up has no route for this host. {advice}", *lines, ""))
