"""The `envoy` provider.

The protobuf modules are imported on first use. They take 0.1 s to load, and every command loads
every provider, even `ingressctl --help`.
"""

from collections.abc import Iterable
from typing import TYPE_CHECKING

from ingressctl.api.formats import request_metrics
from ingressctl.api.formats.network import certificates
from ingressctl.api.refs import Raw
from ingressctl.core.backend_metrics import NamedMeter
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.kinds import ENDPOINT_SLICE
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
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import alias_service
from ingressctl.core.snapshot import Kind, Reader
from ingressctl.core.table import Table
from ingressctl.finding_codes import codes
from ingressctl.providers.envoy import host_bindings
from ingressctl.providers.envoy.security import certificate_selection

if TYPE_CHECKING:
    from ingressctl.providers.envoy import config_dump, snapshot
    from ingressctl.providers.envoy.routing import table_reader
else:
    config_dump = DeferredModule("ingressctl.providers.envoy.config_dump")
    snapshot = DeferredModule("ingressctl.providers.envoy.snapshot")
    table_reader = DeferredModule("ingressctl.providers.envoy.routing.table_reader")


class Envoy(Extensions):
    """A provider that serves routes over xDS and writes only alias Services."""

    name = "envoy"
    kinds: tuple[Kind, ...] = ()
    meter = NamedMeter(request_metrics.select_built_in_service)
    traits = Traits(
        has_local_gateway=True,
        extra_reads=(ENDPOINT_SLICE,),
        in_cluster_split="gateway",
        route_certificates=True,
        has_start_timeout=True,
        has_model_host=True,
        enforces_access=True,
    )
    capabilities: frozenset[Capability] = (BASIC | EXTENDED | HEADER_EDITS | REFUSALS) - {"mesh"}

    def emit(self, routes: tuple[Route, ...], *, reads: Reader) -> ProviderOutput:
        """Pass the routes through. xDS resources are built in `merge`."""
        if not routes:
            return empty_output()
        aliases = tuple(alias_service.build(route) for route in routes if route.alias)
        findings = tuple(found for route in routes for found in _check_certificates(route, reads))
        return ProviderOutput(routes[0].owner, aliases, routes=routes, findings=findings)

    def merge(self, emissions: Iterable[ProviderOutput]) -> ProviderOutput:
        """Build the xDS resources for all owners, as protobuf JSON.

        Backend addresses and protocols are not known here. The xDS server adds them.
        """
        merged = concat_outputs(emissions)
        if not merged.routes:
            return merged
        resources = snapshot.build_resources(merged.routes)
        found = tuple(host_bindings.find_conflicts(host_bindings.group_by_host(merged.routes)))
        objects = tuple(config_dump.dump_resources(resources))
        return ProviderOutput(merged.owner, objects, merged.routes, (*merged.findings, *found))

    def read(self, objects: Iterable[Raw], *, reads: Reader) -> Table:
        """Build a route table from xDS resources in protobuf JSON."""
        configurations = config_dump.parse_route_configurations(objects)
        return table_reader.read_route_configurations(configurations)

    def build_table(self, routes: Iterable[Route]) -> Table:
        """Build the xDS resources of all owners' routes, and read them as a table."""
        resources = snapshot.build_resources(routes)
        return table_reader.read_resources(resources)

    def readiness(self, route: Route, *, reads: Reader) -> Readiness:
        """Return ready. The xDS server reports rejected configuration separately."""
        return Readiness.accepted()


def _check_certificates(route: Route, reader: Reader) -> Iterable[Finding]:
    """Yield a finding for each of a route's TLS Secrets that is unavailable or invalid."""
    for tls in route.tls:
        ref = certificate_selection.get_secret_ref(tls, route)
        secret = reader.get(ref)
        if secret is None:
            yield Finding.of(
                codes.TLS_SECRET_NOT_AVAILABLE,
                route.owner.ref,
                hosts=", ".join(tls.hosts),
                secret=str(ref),
            )
            continue
        try:
            certificates.parse_secret(secret)
        except certificates.CertificateError as error:
            yield Finding.of(
                codes.INVALID_TLS_SECRET, route.owner.ref, ref, secret=str(ref), text=str(error)
            )
