"""An ingressctl provider for a gateway that is configured with Mappings."""

from collections.abc import Iterable

from ingressctl.api.refs import Raw, kind_of
from ingressctl.core.kinds import Resource
from ingressctl.core.lowering import Limits, lower
from ingressctl.core.model import Route
from ingressctl.core.provider import (
    BASIC,
    ProviderOutput,
    Readiness,
    Traits,
    concat_outputs,
    empty_output,
)
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import Table
from my_gateway.emit import build_objects
from my_gateway.read import read_hosts

MAPPING = Resource("gateway.example.org", "Mapping", plural="mappings", versions=("v1",))


class MyGateway:
    name = "my_gateway"
    kinds = (MAPPING.identity, ("", "Service"))
    resources = (MAPPING,)
    capabilities = BASIC - {"mesh", "retries-off", "split-headers"}
    traits = Traits(forwards_to_hop=True, route_certificates=True)

    def emit(self, routes: tuple[Route, ...], *, reads: Reader) -> ProviderOutput:
        if not routes:
            return empty_output()
        supported, findings = lower(routes, Limits(self.name, self.capabilities))
        objects = tuple(obj for route in supported for obj in build_objects(route))
        return ProviderOutput(routes[0].owner, objects, findings=findings)

    def merge(self, emissions: Iterable[ProviderOutput]) -> ProviderOutput:
        return concat_outputs(emissions)

    def read(self, objects: Iterable[Raw], *, reads: Reader) -> Table:
        mappings = (obj for obj in objects if kind_of(obj) == MAPPING.identity)
        return Table(self.name, read_hosts(mappings))

    def readiness(self, route: Route, *, reads: Reader) -> Readiness:
        return Readiness(True)  # a Mapping has no status


provider = MyGateway()
