"""How strong the claim of a service or graph to a host is: by what its status tells (Q15).

A status keeps its URL through a passing failure and loses it with a host. A URL within the
cluster counts for nothing: whoever was private so far takes no host from one who serves it.
"""

from __future__ import annotations

from collections.abc import Iterable

from ingressctl.api.refs import MAPPINGS, Raw, owner_of
from ingressctl.core import route_status
from ingressctl.core.kserve import visibility
from ingressctl.core.pausing import is_paused
from ingressctl.core.world import Claim, Reads


def claims(
    obj: Raw, hosts: Iterable[str], reads: Reads, *, kept: bool = False
) -> tuple[Claim, ...]:
    """A claim for each host. Where its routes are `kept` whatever it asks for, as they are while it
    is paused, so is its claim to the hosts that it tells."""
    owner, told = owner_of(obj), _told(obj, reads.settings.cluster_domain)
    if (kept and not visibility.asks_to_be_private(obj)) or is_paused(obj):
        own = sorted(place for place in told if "/" not in place)  # that of a path is shared
        hosts = dict.fromkeys((*hosts, *own))
    return tuple(Claim(owner.ref, host, host in told, owner.created, bool(told)) for host in hosts)


def tells_public_url(obj: Raw, reads: Reads) -> bool:
    """Whether its stored status has a URL outside of the cluster."""
    return bool(_told(obj, reads.settings.cluster_domain))


def _told(obj: Raw, cluster_domain: str) -> set[str]:
    """The URLs of the object and its components, less the scheme; none unless its own is public."""
    status = route_status.decode(obj).get("status")
    own = _place(status)
    if not own or own.partition(":")[0].endswith(f".svc.{cluster_domain}"):
        return set()
    parts = status.get("components") if isinstance(status, MAPPINGS) else None
    return {own, *filter(None, map(_place, parts.values() if isinstance(parts, MAPPINGS) else ()))}


def _place(status: object) -> str:
    url = status.get("url") if isinstance(status, MAPPINGS) else None
    return str(url or "").partition("://")[2].rstrip("/")
