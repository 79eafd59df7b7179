"""Keep each of a Knative-mode service's hosts in the HTTPRoute that already serves it.

Each host has an HTTPRoute of its own, which is named after the host's position. If two domains swap
their positions, no order of the two writes would keep both hosts served.
"""

from collections.abc import Sequence

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.records import replace
from ingressctl.api.refs import ref_of
from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.model import HostGroup
from ingressctl.core.status.stored_routes import OtherKinds
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext


def keep_hosts_in_place(groups: Sequence[HostGroup], context: RoutingContext) -> list[HostGroup]:
    """Redistribute the groups' suffixes, so that no host moves between two routes that stay."""
    if len(groups) < 2 or context.traits.route_api != "HTTPRoute":
        return list(groups)
    stored = _read_hosts_by_suffix(context)
    free = [group.suffix for group in groups]
    kept: dict[int, str] = {}
    for index, group in enumerate(groups):
        names = [host.name for host in group.hosts]
        if serving := [suffix for suffix in free if stored.get(suffix) == names]:
            kept[index] = serving[0]
            free.remove(serving[0])
    return [
        replace(group, suffix=kept[index] if index in kept else free.pop(0))
        for index, group in enumerate(groups)
    ]


def _read_hosts_by_suffix(context: RoutingContext) -> dict[str, list[str]]:
    service = context.service
    hosts = {}
    for route in context.reader.owned(service.owner, but=OtherKinds({HTTP_ROUTE})):
        suffix = ref_of(route).name.removeprefix(service.name).removeprefix("-")
        hosts[suffix] = list(get_mapping(route, "spec").get("hostnames") or ())
    return hosts
