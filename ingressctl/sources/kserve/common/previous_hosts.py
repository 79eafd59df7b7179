"""Keep serving hosts that clients still use, although the settings now give another name."""

from collections.abc import Collection, Iterable
from urllib.parse import urlsplit

from ingressctl.api.refs import Owner, Raw, owner_of
from ingressctl.api.switches import Switch
from ingressctl.core.model import Host
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import route_record, stored_routes


def list_former_hosts(
    url: str | None, names: Collection[str], owner: Owner, provider: str, reader: Reader
) -> tuple[Host, ...]:
    """Return the host in the stored status if `names` are about to replace it.

    The old host is served until the status reports the new one, unless another object claims it.
    Shared hosts of path-based URLs and cluster-local hosts are excluded. One of the owner's stored
    routes must already have the host, so editing a status cannot acquire one.
    """
    if not url or url.partition("://")[2] in names:
        return ()
    parsed = urlsplit(url)
    name = parsed.hostname or ""
    is_replaced = name and name not in names and not parsed.path.strip("/")
    if not (is_replaced and reader.is_enabled(Switch.WAIT_FOR_GATEWAY)):
        return ()
    if name.endswith(f".{reader.settings.cluster_domain}") or reader.claims(name):
        return ()
    if not _is_routed(name, owner, provider, reader):
        return ()
    return (Host(name, "exact", "public", "former"),)


def list_inherited_hosts(names: Iterable[str], service: Raw, reader: Reader) -> tuple[Host, ...]:
    """Return those of KServe's hosts for a service that its routes already serve.

    Where a compatibility switch names a host differently, clients still use KServe's name. It is
    served until another object claims it.
    """
    owner = owner_of(service)
    unclaimed = [name for name in names if not reader.claims(name)]
    routes = route_record.read(service) or () if unclaimed else ()
    recorded = {host.name for route in routes for host in route.hosts()}
    return tuple(
        Host(name, "exact", "public", "alias")
        for name in unclaimed
        if name in recorded or stored_routes.has_host(owner, name, reader)
    )


def _is_routed(name: str, owner: Owner, provider: str, reader: Reader) -> bool:
    """Return whether one of the owner's stored routes has the host.

    If the provider writes no objects, there is nothing to check and the status is trusted.
    """
    implementation = reader.providers.get(provider)
    return (
        implementation is None
        or not implementation.kinds
        or stored_routes.has_host(owner, name, reader)
    )
