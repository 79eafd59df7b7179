"""Check for invalid or colliding names and hosts, and mismatched URL schemes."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import combinations
from urllib.parse import urlsplit

from ingressctl.api import dns
from ingressctl.api.kserve import inferencegraphs
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Owner, Ref, owner_of, ref_of
from ingressctl.core.kinds import HTTP_ROUTE, KNATIVE_SERVICE, SERVICE
from ingressctl.core.outcome import Finding
from ingressctl.sources.kserve.checks.context import KServeContext


def check(context: KServeContext) -> Iterator[Finding]:
    """Report name problems that did not already fail the reconcile."""
    for service in context.services:
        yield from _check_name_lengths(service)
        yield from _check_hosts(service, context)
        yield from _check_scheme(service, context)
    yield from _check_collisions(context)


def _check_name_lengths(service: InferenceService) -> Iterator[Finding]:
    names = [service.object_name(component) for component, _ in service.components]
    names += [service.canary_name(canary) for canary in service.canaries]
    for name in names:
        if len(name) > dns.LABEL_LIMIT:
            yield Finding.of("IC2003", service.ref, name=name, length=len(name))


def _check_hosts(service: InferenceService, context: KServeContext) -> Iterator[Finding]:
    result = context.steps.get(service.ref)
    if result is None or result.errors:
        return
    names = {host.name for route in result.outcome.routes for host in route.hosts()}
    for component, _ in service.components:
        status = (service.status.get("components") or {}).get(component) or {}
        names.add(urlsplit(str(status.get("url") or "")).hostname or "")
    for name in sorted(names - {"", "*"}):
        error = dns.fqdn_fault(name.removeprefix("*."))
        if error:
            yield Finding.of("IC2001", service.ref, text=f'host "{name}" is invalid: {error}')


def _check_scheme(service: InferenceService, context: KServeContext) -> Iterator[Finding]:
    """Report a `urlScheme` that differs from the scheme of the URL Knative serves."""
    before = context.simulation.start.get(service.ref) or service.raw
    components = (before.get("status") or {}).get("components") or {}
    url = str((components.get(service.entry) or {}).get("url") or "")
    scheme = urlsplit(url).scheme
    if context.get_mode(service) != "Knative" or not scheme:
        return
    desired = context.ingress.urlScheme
    if scheme != desired:
        yield Finding.of("IC2010", service.ref, wanted=desired, url=url, scheme=scheme)


def _check_collisions(context: KServeContext) -> Iterator[Finding]:
    """Report objects that more than one owner needs to create."""
    claimants: dict[Ref, list[Ref]] = {}
    for service in context.services:
        for ref in _list_claimed_refs(service, context):
            claimants.setdefault(ref, []).append(service.ref)
    for owner, _ in context.list_objects(inferencegraphs.KIND):
        for ref in _list_desired_refs(owner, context):
            claimants.setdefault(ref, []).append(owner)
    for ref, services in claimants.items():
        ordered = sorted(services, key=lambda service: _rank(service, ref, context))
        for holder, other in combinations(ordered, 2):
            yield Finding.of(
                "IC2004",
                other,
                holder,
                kind=ref.kind,
                namespace=ref.namespace,
                name=ref.name,
                holder=str(holder),
                other=str(other),
            )


def _list_claimed_refs(service: InferenceService, context: KServeContext) -> set[Ref]:
    """Return a service's desired objects, including HTTPRoutes lost to a host conflict."""
    refs = _list_desired_refs(service.ref, context)
    routed = not (service.stopped or context.ingress.disableIngressCreation)
    standard = context.get_mode(service) == "Standard"
    if routed and standard and context.get_provider(service) == "gateway_api":
        parts = (f"{service.name}-{component}" for component, _ in service.components)
        names = (service.name, *parts)
        refs |= {Ref(*HTTP_ROUTE, service.namespace, name) for name in names}
    return refs


def _list_desired_refs(owner: Ref, context: KServeContext) -> set[Ref]:
    """Return an owner's desired objects and the Services that Knative creates for them."""
    result = context.steps.get(owner)
    if result is None:
        return set()
    refs = {ref_of(obj) for obj in result.emission.objects}
    refs |= {child.ref for child in result.outcome.children}
    knative = (ref for ref in refs if ref[:2] == KNATIVE_SERVICE)
    return refs | {Ref(*SERVICE, ref.namespace, ref.name) for ref in knative}


def _rank(service: Ref, ref: Ref, context: KServeContext) -> tuple[bool, bool, str, str]:
    """Sort the current owner first, then by age, then by name."""
    owner: Owner = owner_of(context.world.get(service) or {})
    is_owner = owner.controls(context.world.get(ref) or {})
    return (not is_owner, not owner.created, owner.created, service.name)
