"""The `ingress` provider."""

from collections.abc import Iterable
from types import MappingProxyType

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core import lowering
from ingressctl.core.controllers import remedies
from ingressctl.core.kinds import INGRESS, INGRESS_CLASS
from ingressctl.core.model import Route
from ingressctl.core.provider import (
    Capability,
    ProviderOutput,
    Readiness,
    Traits,
    concat_outputs,
    empty_output,
)
from ingressctl.core.provider_support.extensions import Extensions
from ingressctl.core.snapshot import Kind, Reader
from ingressctl.core.table import Table
from ingressctl.providers.ingress import emit, read
from ingressctl.providers.ingress.route_format import IngressFormat

REQUEUE_SECONDS = 30.0
"""Requeue delay while the IngressClass is missing."""


class Ingress(Extensions):
    """A provider that writes one Ingress per owner."""

    name = "ingress"
    kinds: tuple[Kind, ...] = (INGRESS,)
    route_formats = MappingProxyType({INGRESS: IngressFormat()})
    traits = Traits(
        route_api="Ingress",
        access_resources="the annotations of your Ingress controller, such as "
        "nginx.ingress.kubernetes.io/auth-url, or a Traefik Middleware",
        extra_reads=(INGRESS_CLASS,),
        unset_timeout="not set; the ingress controller's default applies (ingress-nginx: 60s idle)",
        check_routes=True,
    )
    capabilities: frozenset[Capability] = frozenset({"exact-path", "wildcard-host"})

    def emit(self, routes: tuple[Route, ...], *, reads: Reader) -> ProviderOutput:
        """Return one Ingress for all of the owner's routes, and report dropped features."""
        limits = lowering.Limits(self.name, self.capabilities, backends=1)
        if not reads.settings.controller.routes.has_providers:
            remedy = remedies.offer(
                reads.settings.controller, remedies.ENABLE_GATEWAY_API, otherwise="use Knative mode"
            )
            limits = replace(limits, remedy=remedy)
        lowered, losses = lowering.lower(_omit_implied_redirect(routes, reads), limits)
        findings = emit.merge_findings(losses)
        if not any(route.groups for route in lowered):
            return replace(empty_output(), findings=findings)
        return ProviderOutput(routes[0].owner, (emit.build_ingress(lowered),), findings=findings)

    def merge(self, emissions: Iterable[ProviderOutput]) -> ProviderOutput:
        """Concatenate the outputs, since owners share no objects."""
        return concat_outputs(emissions)

    def read(self, objects: Iterable[Raw], *, reads: Reader) -> Table:
        """Build a route table from Ingresses: exact paths first, then the longest prefix."""
        return read.build_table(objects, reader=reads)

    def readiness(self, route: Route, *, reads: Reader) -> Readiness:
        """Return not ready if IngressClasses exist but the route's is not among them.

        An Ingress has no acceptance condition, so it is otherwise considered ready.
        """
        known = {ref_of(obj).name for obj in reads.list(INGRESS_CLASS)}
        required = {
            entry.name for group in route.groups for entry in group.entries if entry.kind == "class"
        }
        absent = sorted(name for name in required if name and name not in known)
        if not known or not absent:
            return Readiness.accepted()
        message = f"IngressClass {absent[0]} does not exist, so no controller serves the Ingress"
        return Readiness.unready("IngressClassNotFound", message, REQUEUE_SECONDS)


def _omit_implied_redirect(routes: tuple[Route, ...], reader: Reader) -> tuple[Route, ...]:
    """Drop the HTTPS redirect where ingress-nginx adds it by itself.

    It redirects every host with a certificate, so the feature is not lost.
    """
    if not any(route.https_redirect and route.tls for route in routes):
        return routes
    nginx = read.read_nginx_annotations(emit.build_outline(routes[0]), reader)
    if nginx is None or nginx.is_off("ssl-redirect"):
        return routes
    return tuple(replace(route, https_redirect=False) for route in routes)
