"""Check for invalid or colliding names and hosts, and mismatched URL schemes."""

from collections.abc import Iterable, Iterator
from itertools import combinations
from urllib.parse import urlsplit

from ingressctl.api import dns, service_hosts
from ingressctl.api.kserve import derived_names, inferencegraphs
from ingressctl.api.kserve.derived_names import DerivedName
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Owner, Ref, annotations_of, owner_of, ref_of
from ingressctl.core import naming
from ingressctl.core.kinds import HTTP_ROUTE, KNATIVE_SERVICE, SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source import effective_mode
from ingressctl.core.source.checks import get_spec
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext


def check(context: KServeContext) -> Iterator[Finding]:
    """Report name problems that did not already fail the reconcile."""
    for service in context.services:
        yield from _check_name_lengths(service.ref, _list_derived_names(service, context))
        yield from _check_hosts(service, context)
        yield from _check_scheme(service, context)
    for ref, graph in context.list_objects(inferencegraphs.KIND):
        mode = effective_mode.resolve(graph, context.reader)
        derived = derived_names.list_for_workload(ref.name, mode, annotations_of(graph))
        yield from _check_name_lengths(ref, derived)
    yield from _check_collisions(context)


def _list_derived_names(service: InferenceService, context: KServeContext) -> Iterator[DerivedName]:
    mode = effective_mode.resolve(service.raw, context.reader)
    for name, _ in service.components:
        raw = get_spec(service.raw).get(name) or {}
        yield from derived_names.list_for_workload(
            service.object_name(name),
            mode,
            {**service.annotations, **(raw.get("annotations") or {})},
            has_workers=raw.get("workerSpec") is not None,
        )
    for canary in service.canaries:
        yield from derived_names.list_for_workload(service.canary_name(canary), mode, {})


def _check_name_lengths(ref: Ref, names: Iterable[DerivedName]) -> Iterator[Finding]:
    if found := derived_names.find_too_long(names):
        yield Finding.of(
            codes.NAME_TOO_LONG, ref, role=found.role, name=found.name, length=len(found.name)
        )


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
            text = f'host "{name}" is invalid: {error}'
            remedy = naming.suggest_fix(naming.build_host_error(name, text))
            yield Finding.of(codes.INVALID_HOST, service.ref, text=text, remedy=remedy)


def _check_scheme(service: InferenceService, context: KServeContext) -> Iterator[Finding]:
    """Report a `urlScheme` that differs from the scheme of the URL Knative serves."""
    before = context.simulation.start.get(service.ref) or service.raw
    components = (before.get("status") or {}).get("components") or {}
    url = str((components.get(service.entry) or {}).get("url") or "")
    scheme = urlsplit(url).scheme
    is_local = service_hosts.is_qualified(url, context.reader.settings.cluster_domain)
    is_predicted = service.ref in context.settings.fresh
    if context.get_mode(service) != "Knative" or not scheme or is_local or is_predicted:
        return
    desired = context.ingress.urlScheme
    if scheme != desired:
        yield Finding.of(
            codes.SCHEME_DIFFERS_FROM_KNATIVE, service.ref, wanted=desired, url=url, scheme=scheme
        )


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
                codes.OBJECT_NAME_CONFLICT,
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
    if routed and standard and context.get_route_api(service) == "HTTPRoute":
        parts = (f"{service.name}-{component}" for component, _ in service.components)
        names = (service.name, *parts)
        refs |= {Ref(*HTTP_ROUTE, service.namespace, name) for name in names}
    return refs


def _list_desired_refs(owner: Ref, context: KServeContext) -> set[Ref]:
    """Return an owner's desired objects and the Services that Knative creates for them."""
    result = context.steps.get(owner)
    if result is None:
        return set()
    refs = {ref_of(obj) for obj in result.output.objects}
    refs |= {child.ref for child in result.outcome.children}
    knative = (ref for ref in refs if ref.group_kind == KNATIVE_SERVICE)
    return refs | {Ref(*SERVICE, ref.namespace, ref.name) for ref in knative}


def _rank(service: Ref, ref: Ref, context: KServeContext) -> tuple[bool, bool, str, str]:
    """Sort the current owner first, then by age, then by name."""
    owner: Owner = owner_of(context.snapshot.get(service) or {})
    is_owner = owner.controls(context.snapshot.get(ref) or {})
    return (not is_owner, not owner.created, owner.created, service.name)
