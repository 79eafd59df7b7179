"""Ensure that each host has a single owner.

The current holder keeps a host. Otherwise the older object wins, with ties broken by namespace and
name. The loser's route drops only that host, and a finding names the holder.

The holder is the object whose existing routes serve the host, even if its latest spec is rejected
or no longer has the host, or else the one whose status reports it. These further rules apply:

- An InferenceService or graph that loses a host to a KIngress in another namespace keeps its other
  hosts (IC2101).
- If a KIngress lists another object's host in `spec.tls`, that entry is ignored (IC2503).
- All services share the hosts of `pathTemplate`. A KIngress may use such a host only with the path
  `/`.
- In-cluster names belong to the namespace that they contain. These are `NAME.NAMESPACE.svc`, its
  full form and, in a `ClusterLocal` rule, `NAME.NAMESPACE`.
"""

from collections.abc import Iterator

from ingressctl.api.records import replace
from ingressctl.api.refs import Owner, Ref, labels_of
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import KNATIVE_INGRESS, KNATIVE_SERVICE
from ingressctl.core.model import Host, HostGroup, Route
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Claim, Reader
from ingressctl.core.status import stored_routes
from ingressctl.finding_codes import codes

CODE = codes.HOST_CONFLICT

SERVED = "*/"
"""The prefix of claims that follow from stored routes instead of a service's or graph's spec.

A KIngress of any class, or a Knative Service that Envoy routes without one, claims its hosts under
it. So does a service or graph for the hosts that its kept routes still have.
"""

_KNATIVE_KINDS = (KNATIVE_INGRESS, KNATIVE_SERVICE)


def apply(
    routes: tuple[Route, ...], reads: Reader
) -> tuple[tuple[Route, ...], tuple[Finding, ...]]:
    """Remove the hosts that belong to another owner."""
    if not reads.is_enabled(Switch.EXCLUSIVE_HOSTS):
        return routes, ()
    if not any(
        _find_conflicting_claims(host, route, reads) for route in routes for host in route.hosts()
    ):
        return routes, ()
    found: list[Finding] = []
    kept = [route.with_groups(tuple(_drop_lost_hosts(route, reads, found))) for route in routes]
    return tuple(route for route in kept if route.groups or route.alias), tuple(found)


def loss(host: str, owner: Ref, reads: Reader) -> Finding | None:
    """Return a finding if another owner has a stronger claim on `host`.

    This is for hosts that another controller, such as Knative, routes for the owner.
    """
    claims = _rank_claims(host, reads) if host and reads.is_enabled(Switch.EXCLUSIVE_HOSTS) else ()
    if not claims or claims[0].holder == owner:
        return None
    return _build_conflict_finding(host, claims, owner)


def _drop_lost_hosts(route: Route, reader: Reader, found: list[Finding]) -> Iterator[HostGroup]:
    for group in route.groups:
        lost = {
            host: claims
            for host in group.hosts
            if (claims := _find_conflicting_claims(host, route, reader))
        }
        found += [
            _build_conflict_finding(host.name, claims, route.owner.ref)
            for host, claims in lost.items()
        ]
        hosts = tuple(host for host in group.hosts if host not in lost)
        if hosts or not lost:
            yield replace(group, hosts=hosts) if lost else group


def _find_conflicting_claims(host: Host, route: Route, reader: Reader) -> tuple[Claim, ...]:
    """Return the claims on a public, unshared host if another owner wins it."""
    if host.reach == "local" or host.origin == "shared":
        return ()
    claims = _rank_claims(host.name, reader)
    return () if not claims or claims[0].holder == route.owner.ref else claims


def is_desired(claim: Claim) -> bool:
    """Return whether a claim of a service or graph follows from its spec."""
    return not claim.host.startswith(SERVED)


def rank_across_kinds(claim: Claim) -> tuple[bool, bool, str]:
    """Sort an object that serves the host first, then the oldest. One not yet created is last."""
    return not claim.is_serving_host, not claim.created, claim.created


def find_service_claim(host: str, reader: Reader) -> Claim | None:
    """Return the strongest claim of an InferenceService or graph on a lowercase host."""
    kept = (
        claim
        for claim in reader.claims(SERVED + host)
        if claim.holder.group_kind not in _KNATIVE_KINDS
    )
    return min((*_rank_own_claims(host, reader)[:1], *kept), key=rank_across_kinds, default=None)


def _rank_claims(host: str, reader: Reader) -> tuple[Claim, ...]:
    """Return the claims on a host, after any stronger ones that follow from stored routes."""
    claims = _rank_own_claims(host, reader)
    if not claims:
        return claims
    best = claims[0]
    stronger = (
        claim
        for claim in reader.claims(SERVED + host.lower())
        if _can_compete(claim.holder, best.holder, reader)
        and rank_across_kinds(claim) < rank_across_kinds(best)
    )
    return (*stronger, *claims)


def _can_compete(holder: Ref, service: Ref, reader: Reader) -> bool:
    """Return whether the holder of a host can conflict with a service.

    One of Knative's objects in the service's own namespace may be the one that serves it.
    """
    if holder.group_kind == KNATIVE_SERVICE:
        return holder.namespace != service.namespace
    if holder.group_kind != KNATIVE_INGRESS:
        return holder != service
    serves_kingresses = reader.settings.ingress_classes != frozenset()
    is_exclusive = serves_kingresses and reader.is_enabled(Switch.KINGRESS_EXCLUSIVE_HOSTS)
    return is_exclusive and holder.namespace != service.namespace


def _rank_own_claims(host: str, reader: Reader) -> tuple[Claim, ...]:
    """Return the claims on a host, starting with owners whose stored routes have it."""
    claims = reader.claims(host)
    if len(claims) < 2:
        return claims
    first = [
        claim
        for claim in claims
        if stored_routes.has_host(Owner(claim.holder, "", ""), host, reader)
    ]
    return (
        *(replace(claim, is_serving_host=True) for claim in first),
        *(claim for claim in claims if claim not in first and is_eligible(claim, reader)),
    )


def is_eligible(claim: Claim, reader: Reader) -> bool:
    """Return whether the claim counts.

    An owner outside the selector may never be reconciled, so it can only claim hosts that it
    already holds.
    """
    selector = reader.settings.selector
    if claim.is_serving_host or not selector.terms:
        return True
    return selector.selects(labels_of(reader.get(claim.holder) or {}))


def _build_conflict_finding(host: str, claims: tuple[Claim, ...], owner: Ref) -> Finding:
    first = claims[0]
    owner_created = next((claim.created for claim in claims if claim.holder == owner), "")
    why = (
        "older"
        if first.created and (not owner_created or first.created < owner_created)
        else "first by name"
    )
    if (first.is_serving_host or first.serves) and why != "older":
        why = "serving it now"
    return Finding.of(
        CODE,
        owner,
        first.holder,
        host=host,
        holder=str(first.holder),
        why=why,
        difference=Switch.EXCLUSIVE_HOSTS,
    )
