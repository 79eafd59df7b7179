"""Choose the listener for a request through kubectl port-forward, a node port or a tunnel.

Its URL has the port that the client connects to, which says nothing about the gateway's own.
"""

from ingressctl.api.records import replace
from ingressctl.core.table import Request
from ingressctl.plan.explain.gateway_selection import DEFAULT_PORTS
from ingressctl.plan.routing import gateway_topology
from ingressctl.plan.routing.host_tables import HostTables


def select(request: Request, tables: HostTables) -> int:
    """Return a public port that serves the host: the request's own, the default, or the lowest."""
    private = gateway_topology.discover(tables.reader).private
    ports = {
        port
        for table in tables.get_for_host(request.bare_host)
        for entry in set(table.entries) - private
        for _, host in table.candidates(replace(request, entry=entry, port=0))
        if host.scheme in ("", request.scheme)
        for port in host.ports
    }
    default = DEFAULT_PORTS[request.scheme]
    preferred = (port for port in (request.port, default) if port in ports)
    return next(preferred, min(ports, default=default))
