"""The `envoy` provider.

The protobuf modules are imported on first use. They take 0.1 s to load, and every command loads
every provider, even `ingressctl --help`.
"""

from __future__ import annotations

from collections.abc import Iterable
from importlib import import_module
from typing import Any

from ingressctl.api.formats import certificates
from ingressctl.api.refs import Raw
from ingressctl.core import alias_service
from ingressctl.core.model import Route
from ingressctl.core.outcome import Finding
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
from ingressctl.providers.envoy import certificate_selection, host_bindings
from ingressctl.providers.envoy.knative.adapter import KourierAdapter


def _import_lazily(name: str) -> Any:
    return import_module(f"ingressctl.providers.envoy.{name}")


class Envoy:
    """A provider that serves routes over xDS and writes only alias Services."""

    name = "envoy"
    kinds: tuple[Kind, ...] = ()
    knative = KourierAdapter()
    traits = Traits(
        extra_reads=(("discovery.k8s.io", "EndpointSlice"),),
        in_cluster_split="gateway",
        route_certificates=True,
        has_start_timeout=True,
    )
    capabilities: frozenset[Capability] = (EVERYTHING | EXTENDED) - {"mesh"}

    def emit(self, routes: tuple[Route, ...], *, reads: Reads) -> Emission:
        """Pass the routes through. xDS resources are built in `merge`."""
        if not routes:
            return nothing()
        aliases = tuple(alias_service.build(route) for route in routes if route.alias)
        findings = tuple(found for route in routes for found in _check_certificates(route, reads))
        return Emission(routes[0].owner, aliases, routes=routes, findings=findings)

    def merge(self, emissions: Iterable[Emission]) -> Emission:
        """Build the xDS resources for all owners, as protobuf JSON.

        Backend addresses and protocols are not known here. The xDS server adds them.
        """
        merged = side_by_side(emissions)
        if not merged.routes:
            return merged
        resources = _import_lazily("snapshot").build_resources(merged.routes)
        found = tuple(host_bindings.find_conflicts(host_bindings.group_by_host(merged.routes)))
        objects = tuple(_import_lazily("config_dump").dump_resources(resources))
        return Emission(merged.owner, objects, merged.routes, (*merged.findings, *found))

    def read(self, objects: Iterable[Raw], *, reads: Reads) -> Table:
        """Build a route table from xDS resources in protobuf JSON."""
        configurations = _import_lazily("config_dump").parse_route_configurations(objects)
        table: Table = _import_lazily("table_reader").read_route_configurations(configurations)
        return table

    def readiness(self, route: Route, *, reads: Reads) -> Verdict:
        """Return ready. The xDS server reports rejected configuration separately."""
        return Verdict(True)


def _check_certificates(route: Route, reads: Reads) -> Iterable[Finding]:
    """Yield a finding for each of a route's TLS Secrets that is unavailable or invalid."""
    for tls in route.tls:
        ref = certificate_selection.get_secret_ref(tls, route)
        secret = reads.get(ref)
        if secret is None:
            yield Finding.of("IC4202", route.owner.ref, hosts=", ".join(tls.hosts), secret=str(ref))
            continue
        try:
            certificates.parse_secret(secret)
        except certificates.CertificateError as error:
            yield Finding.of("IC4401", route.owner.ref, ref, secret=str(ref), text=str(error))
