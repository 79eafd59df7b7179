"""The `istio` provider."""

from __future__ import annotations

from collections.abc import Iterable

from ingressctl.api.refs import Raw
from ingressctl.core import alias_service
from ingressctl.core.kinds import ISTIO_GATEWAY
from ingressctl.core.model import Route
from ingressctl.core.ports import (
    EVERYTHING,
    EXTENDED,
    Capability,
    Emission,
    Traits,
    Verdict,
    nothing,
    side_by_side,
)
from ingressctl.core.table import Table
from ingressctl.core.world import Kind, Reads
from ingressctl.providers.istio import emit, read
from ingressctl.providers.istio.knative.adapter import IstioAdapter

VIRTUAL_SERVICE: Kind = ("networking.istio.io", "VirtualService")


class Istio:
    """A provider that writes VirtualServices for Istio gateways and sidecars."""

    name = "istio"
    kinds: tuple[Kind, ...] = (VIRTUAL_SERVICE, ("", "Service"))
    traits = Traits(
        unset_timeout="not set; Istio has no default timeout",
        check_routes=True,
        gateway_kinds=(ISTIO_GATEWAY,),
        in_cluster_split="mesh",
    )
    capabilities: frozenset[Capability] = EVERYTHING | EXTENDED
    knative = IstioAdapter()

    def emit(self, routes: tuple[Route, ...], *, reads: Reads) -> Emission:
        """Return each route's VirtualService and, if it has an alias, its Service."""
        objects: list[Raw] = []
        for route in routes:
            if route.groups and VIRTUAL_SERVICE not in reads.settings.absent:
                objects.append(emit.build_virtual_service(route, reads=reads))
            if route.alias:
                objects.append(alias_service.build(route))
        return Emission(routes[0].owner, tuple(objects)) if routes else nothing()

    def merge(self, emissions: Iterable[Emission]) -> Emission:
        """Concatenate the emissions, since owners share no objects."""
        return side_by_side(emissions)

    def read(self, objects: Iterable[Raw], *, reads: Reads) -> Table:
        """Build a route table from VirtualServices."""
        return read.build_table(objects, reads=reads)

    def readiness(self, route: Route, *, reads: Reads) -> Verdict:
        """Return ready, because VirtualServices report no acceptance status."""
        return Verdict(True)
