"""Find a host that is published with HTTPS, but that no HTTPS listener of its Gateway serves.

The route's status does not show this, because it is accepted as soon as any listener matches.
"""

from collections.abc import Iterable

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import GATEWAY
from ingressctl.core.model import GatewayRef, Route
from ingressctl.core.provider import Readiness
from ingressctl.core.results.gateway_waits import GatewayWait
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions
from ingressctl.core.status.conditions import HOST_NOT_ON_GATEWAY
from ingressctl.core.table import host_matches
from ingressctl.providers.gateway_api import https_redirect, listeners, route_attachment

REASON = HOST_NOT_ON_GATEWAY
_PUBLISHED = ("url", "template", "shared")


def check_readiness(route: Route, reader: Reader) -> Readiness:
    """Return whether the Gateways serve the hosts of the owner's own URL with its scheme."""
    if route.ref.name != route.owner.ref.name or not reader.is_enabled(Switch.READY_REQUIRES_ROUTE):
        return Readiness.accepted()
    if configmaps.find_url_scheme(reader.kserve_config("ingress")) != "https":
        return Readiness.accepted()
    for group in route.groups if route.is_exposed else ():
        public = (host for host in group.hosts if (host.kind, host.reach) == ("exact", "public"))
        hosts = [host.name for host in public if host.origin in _PUBLISHED]
        for entry in group.entries:
            if problem := describe_unserved(entry.name, hosts, reader):
                return Readiness.unready(REASON, problem, 1.0, wait=GatewayWait.LISTENER)
    return Readiness.accepted()


def has_listener(entry: str, host: str, namespace: str, reader: Reader) -> bool | None:
    """Return whether a Gateway serves a host with HTTPS, or None if its listeners are unknown.

    A listener whose certificate is missing reports that only in the Gateway's status.
    """
    broken = reader.project(Ref(*GATEWAY, *entry.partition("/")[::2]), _list_unresolved_listeners)
    if broken is None:
        return None
    ports = https_redirect.find_ports(GatewayRef("gateway", entry), [host], namespace, reader)
    return any(port in ports.https and name not in broken for port, name in ports.listeners)


def _list_unresolved_listeners(gateway: Raw) -> set[str]:
    return {
        str(status.get("name"))
        for status in list_items(gateway.get("status"), "listeners")
        if conditions.get_status(status, "ResolvedRefs") == "False"
    }


def describe_unserved(entry: str, hosts: Iterable[str], reader: Reader) -> str:
    """Return a message about the first host that no HTTPS listener serves for a route, or "".

    A Gateway without any may be behind a load balancer that terminates TLS. A route that names the
    Gateway does not attach to the listeners of its ListenerSets, which can still take its hosts.
    """
    namespace, _, name = entry.partition("/")
    gateway = reader.get_manifest(Ref(*GATEWAY, namespace, name))
    if gateway is None:
        return ""
    merged = route_attachment.list_all_listeners(gateway, reader)
    secure = [item for item in merged if item.protocol == "HTTPS"]
    for host in hosts if secure else ():
        matching = [item for item in secure if host_matches(item.hostname, host.lower())]
        chosen = [item for item in matching if not listeners.list_narrower(item, matching)]
        if not chosen:
            return f"no HTTPS listener of Gateway {entry} has the host {host}; add one for it"
        if all(item.owner != ref_of(gateway) for item in chosen):
            return (
                f"the host {host} belongs to {chosen[0]}, which does not serve the routes of "
                f"Gateway {entry}; move that listener to the Gateway"
            )
    return ""
