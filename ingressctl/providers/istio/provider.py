"""The `istio` provider."""

from collections.abc import Iterable
from types import MappingProxyType

from ingressctl.api.formats import request_metrics
from ingressctl.api.refs import Raw
from ingressctl.core.backend_metrics import NamedMeter
from ingressctl.core.kinds import ISTIO_GATEWAY, SERVICE, VIRTUAL_SERVICE
from ingressctl.core.model import Route
from ingressctl.core.provider import (
    BASIC,
    EXTENDED,
    HEADER_EDITS,
    REFUSALS,
    Capability,
    ProviderOutput,
    Readiness,
    Traits,
    concat_outputs,
    empty_output,
)
from ingressctl.core.provider_support.extensions import Extensions
from ingressctl.core.routing import alias_service
from ingressctl.core.snapshot import Kind, Reader
from ingressctl.core.table import Table
from ingressctl.providers.istio import emit, read, unbound_hosts
from ingressctl.providers.istio.route_format import VirtualServiceFormat


class Istio(Extensions):
    """A provider that writes VirtualServices for Istio gateways and sidecars."""

    name = "istio"
    kinds: tuple[Kind, ...] = (VIRTUAL_SERVICE, SERVICE)
    route_formats = MappingProxyType({VIRTUAL_SERVICE: VirtualServiceFormat()})
    traits = Traits(
        route_api="VirtualService",
        forwards_to_hop=True,
        access_resources="Istio's RequestAuthentication and AuthorizationPolicy",
        unset_timeout="not set; Istio has no default timeout",
        check_routes=True,
        extra_reads=(ISTIO_GATEWAY,),
        gateway_kinds=(ISTIO_GATEWAY,),
        in_cluster_split="mesh",
    )
    capabilities: frozenset[Capability] = BASIC | EXTENDED | HEADER_EDITS | REFUSALS
    meter = NamedMeter(request_metrics.select_istio_service)

    def emit(self, routes: tuple[Route, ...], *, reads: Reader) -> ProviderOutput:
        """Return each route's VirtualServices and, if it has an alias, its Service."""
        objects: list[Raw] = []
        for route in routes:
            if route.groups and VIRTUAL_SERVICE not in reads.settings.absent:
                objects += emit.build_virtual_services(route, reader=reads)
            if route.alias:
                objects.append(alias_service.build(route))
        return ProviderOutput(routes[0].owner, tuple(objects)) if routes else empty_output()

    def merge(self, emissions: Iterable[ProviderOutput]) -> ProviderOutput:
        """Concatenate the outputs, since owners share no objects."""
        return concat_outputs(emissions)

    def read(self, objects: Iterable[Raw], *, reads: Reader) -> Table:
        """Build a route table from VirtualServices."""
        return read.build_table(objects, reader=reads)

    def readiness(self, route: Route, *, reads: Reader) -> Readiness:
        """Return whether the Gateway admits the host. VirtualServices report no status."""
        return unbound_hosts.check_readiness(route, reads)
