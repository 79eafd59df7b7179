"""Find a published host whose Gateway is missing, or has no server that admits it.

Istio ignores such a host, and a VirtualService has no status that would report it.
"""

from collections.abc import Iterable, Sequence

from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import Ref
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import ISTIO_GATEWAY
from ingressctl.core.missing_objects import presence
from ingressctl.core.model import Route
from ingressctl.core.provider import Readiness
from ingressctl.core.results.gateway_waits import GatewayWait
from ingressctl.core.routing import missing_gateways
from ingressctl.core.snapshot import Reader
from ingressctl.core.status.conditions import HOST_NOT_ON_GATEWAY
from ingressctl.providers.istio import gateways
from ingressctl.providers.istio.gateways import GatewayServer

GATEWAY_NOT_FOUND = "GatewayNotFound"


def check_readiness(route: Route, reader: Reader) -> Readiness:
    """Return whether a Gateway serves the owner's own URL. One that cannot be read may do so."""
    owner = route.owner.ref
    is_component = owner.group_kind == inferenceservices.KIND and route.ref.name != owner.name
    if is_component or not reader.is_enabled(Switch.READY_REQUIRES_ROUTE):
        return Readiness.accepted()
    if missing := _find_missing_gateway(route, reader):
        problem = f"{missing.kind} {missing.namespace}/{missing.name} does not exist"
        message = f"{problem}; {missing_gateways.suggest_fix(missing, reader)}"
        return Readiness.unready(GATEWAY_NOT_FOUND, message, wait=GatewayWait.LISTENER)
    hosts = _list_url_hosts(route)
    if not hosts:
        return Readiness.accepted()
    entries = (entry for group in route.groups for entry in group.entries)
    names = sorted({entry.name for entry in entries if entry.reach == "public"})
    namespace = route.ref.namespace
    stored = [gateways.find(gateways.qualify_name(name, namespace), reader) for name in names]
    if not stored or None in stored:
        return Readiness.accepted()
    servers = [server for obj in filter(None, stored) for server in gateways.list_servers(obj)]
    is_https = configmaps.find_url_scheme(reader.kserve_config("ingress")) == "https"
    problems = [describe((host,), namespace, names, servers, is_https=is_https) for host in hosts]
    if all(problems):
        return Readiness.unready(HOST_NOT_ON_GATEWAY, problems[0], wait=GatewayWait.LISTENER)
    return Readiness.accepted()


def _find_missing_gateway(route: Route, reader: Reader) -> Ref | None:
    """Return a public Gateway, or the Service of the local one, that the cluster lacks."""
    if not presence.is_listed(ISTIO_GATEWAY, reader):
        return None
    for group in route.groups:
        for entry in (item for item in group.entries if item.reach == "public"):
            namespace, _, name = gateways.qualify_name(entry.name, route.ref.namespace).partition(
                "/"
            )
            ref = Ref(*ISTIO_GATEWAY, namespace, name)
            if missing_gateways.is_missing(ref, route.ref, reader):
                return ref
    splits = (split for group in route.groups for rule in group.rules for split in rule.splits)
    targets = dict.fromkeys(split.target for split in splits if split.role == "gateway")
    found = (missing_gateways.find_missing_service(target, reader) for target in targets)
    return next(filter(None, found), None)


def describe(
    hosts: Iterable[str],
    namespace: str,
    gateway_names: Iterable[str],
    servers: Sequence[GatewayServer],
    *,
    is_https: bool,
) -> str:
    """Return a message about the first host that no server exposes with its scheme, or ""."""
    # Gateways without any HTTPS server may be behind a load balancer that terminates TLS.
    secure = [server for server in servers if server.scheme == "https"]
    title, candidates = ("HTTPS server", secure) if is_https and secure else ("server", servers)
    for host in hosts:
        if not any(server.can_bind(host.lower(), namespace) for server in candidates):
            names = ", ".join(gateway_names)
            return f"no {title} of Gateway {names} has the host {host}; add it to a server's hosts"
    return ""


def _list_url_hosts(route: Route) -> list[str]:
    """Return the hosts of a path-based URL, any of which will do, or else domainTemplate's host.

    A host that derives from Knative's URL is checked with its KIngress.
    """
    public = [host for host in route.hosts() if host.reach == "public"]
    shared = [host.name for host in public if host.origin == "shared"]
    return shared or [host.name for host in public if host.origin == "template"][:1]
