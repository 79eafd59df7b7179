"""Merge an owner's desired and retained routes, then apply every restriction to the result.

This runs after the source, whatever became of it. So a restriction takes effect even if the owner
is paused or its reconcile fails, and no source can forget a host. To add a restriction, write a
function from `Served` to `Served` and list it in `RESTRICTIONS`.
"""

from collections.abc import Callable
from datetime import datetime

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.core.model import Route
from ingressctl.core.results.outcome import Outcome, PrunePolicy
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.write_policy import ROUTED, WritePolicy
from ingressctl.reconcile.served import (
    access,
    domains,
    forwarding,
    gateway_protections,
    gateways,
    ingress_protections,
    model_host,
    retention,
    tenancy,
    visibility,
)
from ingressctl.reconcile.served.state import Served

Restriction = Callable[[Served, Reader], Served]

RESTRICTIONS: tuple[Restriction, ...] = (
    # These three only remove hosts, so their order does not matter.
    visibility.restrict,
    tenancy.restrict,
    domains.restrict,
    # A policy is an obstacle only for the public hosts that are left.
    access.restrict,
    # It adds to what a policy has withdrawn.
    gateways.restrict,
    # Keys replace a gateway's own protections, so these two need the policy.
    ingress_protections.restrict,
    gateway_protections.restrict,
    # Only a service that still has a public host can publish models.
    model_host.restrict,
    # Last, because the others read the real rules of the provider's routes.
    forwarding.restrict,
)


def decide(
    obj: Raw,
    outcome: Outcome,
    reader: Reader,
    policy: WritePolicy = ROUTED,
    now: datetime | None = None,
) -> Served:
    """Return what is served for an object, given what its source desires."""
    return _restrict(retention.merge(obj, outcome, reader, policy, now), reader)


def restrict_routes(obj: Raw, routes: tuple[Route, ...], provider: str, reader: Reader) -> Served:
    """Restrict xDS routes that no source returned, such as predicted or held ones."""
    served = retention.merge(obj, Outcome(provider=provider), reader, ROUTED)
    outcome = replace(served.outcome, keep=PrunePolicy())
    unknown = frozenset(route.ref for route in routes)  # so they get the checks of retained ones
    return _restrict(replace(served, outcome=outcome, proxied=routes, retained=unknown), reader)


def _restrict(served: Served, reader: Reader) -> Served:
    for restrict in RESTRICTIONS:
        served = restrict(served, reader)
    return served
