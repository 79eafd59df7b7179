"""The `ingress` provider."""

from __future__ import annotations

from collections.abc import Iterable

from ingressctl.api.refs import Raw, ref_of
from ingressctl.core import lowering
from ingressctl.core.model import Route
from ingressctl.core.ports import Capability, Emission, Traits, Verdict, nothing, side_by_side
from ingressctl.core.table import Table
from ingressctl.core.values import replace
from ingressctl.core.world import Kind, Reads
from ingressctl.providers.ingress import emit, read

INGRESS: Kind = ("networking.k8s.io", "Ingress")
REQUEUE_SECONDS = 30.0
"""Requeue delay while the IngressClass is missing."""


class Ingress:
    """A provider that writes one Ingress per owner."""

    name = "ingress"
    kinds: tuple[Kind, ...] = (INGRESS,)
    traits = Traits(
        extra_reads=(read.INGRESS_CLASS,),
        unset_timeout="not set; the ingress controller's default applies (ingress-nginx: 60s idle)",
        check_routes=True,
    )
    capabilities: frozenset[Capability] = frozenset({"exact-path", "wildcard-host"})

    def emit(self, routes: tuple[Route, ...], *, reads: Reads) -> Emission:
        """Return one Ingress for all of the owner's routes, and report dropped features."""
        limits = lowering.Limits(self.name, self.capabilities, backends=1)
        lowered, losses = lowering.lower(routes, limits)
        findings = emit.merge_findings(losses)
        if not any(route.groups for route in lowered):
            return replace(nothing(), findings=findings)
        return Emission(routes[0].owner, (emit.build_ingress(lowered),), findings=findings)

    def merge(self, emissions: Iterable[Emission]) -> Emission:
        """Concatenate the emissions, since owners share no objects."""
        return side_by_side(emissions)

    def read(self, objects: Iterable[Raw], *, reads: Reads) -> Table:
        """Build a route table from Ingresses: exact paths first, then the longest prefix."""
        return read.build_table(objects, reads=reads)

    def readiness(self, route: Route, *, reads: Reads) -> Verdict:
        """Return not ready if IngressClasses exist but the route's is not among them.

        An Ingress has no acceptance condition, so it is otherwise considered ready.
        """
        known = {ref_of(obj).name for obj in reads.list(read.INGRESS_CLASS)}
        required = {
            entry.name for group in route.groups for entry in group.entries if entry.kind == "class"
        }
        absent = sorted(name for name in required if name and name not in known)
        if not known or not absent:
            return Verdict(True)
        message = f"IngressClass {absent[0]} does not exist, so no controller serves the Ingress"
        return Verdict(False, "IngressClassNotFound", message, REQUEUE_SECONDS)
