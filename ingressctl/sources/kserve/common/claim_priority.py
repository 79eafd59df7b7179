"""Derive the priority of a host claim from the object's stored routes, or else from its status.

The status keeps its URL during a transient failure and drops it when the host is lost. A
cluster-local URL gives no priority, so a formerly private object cannot take a host from the object
that serves it.
"""

from collections.abc import Iterable

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Raw, Ref, owner_of
from ingressctl.core import naming
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.model import Route
from ingressctl.core.passes import ownership, tenancy
from ingressctl.core.snapshot import Claim, Reader
from ingressctl.core.source import cluster_local
from ingressctl.core.status import route_status, stored_routes


def build_claims(
    obj: Raw, hosts: Iterable[str], reader: Reader, *, kept: bool = False
) -> tuple[Claim, ...]:
    """Return a claim for each host that the namespace may use.

    If the existing routes are retained (`kept`, or the object is paused), the hosts in its status
    stay claimed as well. So does every host for as long as a stored route has it.
    """
    owner, published = owner_of(obj), _get_published_addresses(obj, reader.settings.cluster_domain)
    if (kept and not cluster_local.is_marked_private(obj)) or is_paused(obj):
        # The hosts of paths are shared.
        own = sorted(address for address in published if "/" not in address)
        hosts = dict.fromkeys((*hosts, *own))
    served = set().union(*stored_routes.list_served_hosts(obj, reader).values())
    held = served or published
    claims = [
        Claim(owner.ref, host, host.lower() in held, owner.created, bool(published))
        for host in hosts
        if tenancy.can_claim(host, owner.ref.namespace, reader)
    ]
    shared = {address.partition("/")[0] for address in published if "/" in address}
    shared |= tenancy.list_shared_hosts(reader)
    claims += (
        Claim(owner.ref, ownership.SERVED + host, True, owner.created, True)
        for host in sorted(served.difference(shared, (claim.host.lower() for claim in claims)))
        if _is_exclusive(host, owner.ref, reader.settings.cluster_domain)
    )
    return tuple(claims)


def _is_exclusive(host: str, owner: Ref, cluster_domain: str) -> bool:
    """Return whether a public host belongs to this service alone.

    Route objects do not mark shared hosts, but only a service's own hosts contain its name.
    """
    _, _, domain = host.partition(".")
    is_in_cluster = domain == owner.namespace or naming.is_in_cluster(host, cluster_domain)
    return owner.name in host and not is_in_cluster


def has_public_url(obj: Raw, reader: Reader) -> bool:
    """Return whether the stored status has a public URL."""
    return bool(_get_published_addresses(obj, reader.settings.cluster_domain))


def has_reported_host(obj: Raw, routes: Iterable[Route]) -> bool:
    """Return whether the routes have the host of the URL in the stored status."""
    name = _get_address(route_status.decode(obj).get("status")).partition("/")[0]
    return any(host.name == name for route in routes for host in route.hosts())


def _get_published_addresses(obj: Raw, cluster_domain: str) -> set[str]:
    """Return the object's and components' URLs without scheme, if the object is public."""
    status = route_status.decode(obj).get("status")
    own = _get_address(status)
    if not own or service_hosts.is_qualified(own.partition(":")[0], cluster_domain):
        return set()
    components = get_mapping(status, "components").values()
    return {own, *filter(None, map(_get_address, components))}


def _get_address(status: object) -> str:
    url = get_mapping(status).get("url")
    return str(url or "").partition("://")[2].rstrip("/")
