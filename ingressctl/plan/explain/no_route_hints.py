"""Suggest why no route matches a request, and list similar hosts.

A trace reconciles only the services relevant to the request. This module runs after a miss and
reconciles all services in the input, and the stored ones that the host resembles.
"""

import difflib
import re
from collections.abc import Iterator, Mapping, Set
from datetime import datetime
from typing import NamedTuple

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.inferencegraphs import KIND as GRAPH
from ingressctl.api.kserve.inferenceservices import KIND
from ingressctl.api.refs import Kind, Raw, Ref, owner_of, ref_of
from ingressctl.core import finding_facts, findings
from ingressctl.core.kinds import SERVICE
from ingressctl.core.missing_objects import presence
from ingressctl.core.provider import Provider
from ingressctl.core.provider_support import losses
from ingressctl.core.results.outcome import Finding, Origin
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.table import Request
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import runner
from ingressctl.plan.explain.hints import addressees, addresses
from ingressctl.plan.explain.hints.hint import Hint
from ingressctl.plan.manifests.overlay import Overlay
from ingressctl.plan.routing.host_index import ANY_HOST, list_host_patterns
from ingressctl.plan.simulate import engine, prediction
from ingressctl.reconcile import pipeline, registry
from ingressctl.reconcile.diff import sync_and_prune
from ingressctl.sources.kserve.checks.exposure import internal_domain
from ingressctl.sources.kserve.inferenceservice import readiness

UNRESOLVED_STEP_CODE = codes.STEP_TARGET_UNAVAILABLE
"""The finding code for a graph step whose target cannot be called yet."""

_WITHDRAWAL_CODES = (
    codes.ACCESS_NOT_ENFORCEABLE,
    codes.AUTHENTICATION_REQUIRED,
    codes.BACKEND_AUTHENTICATION_IGNORED,
    codes.UNPROTECTED_ROUTE_WITHHELD,
    codes.GATEWAY_NOT_CONFIGURED,
    codes.GATEWAY_CHOICE_REFUSED,
)

MAX_SERVICES = 1000
"""Above this many input objects, nothing is reconciled just to produce a hint."""

MAX_SUGGESTIONS = 3
MAX_HOSTS_COMPARED = 2000
"""Above this many hosts, only those with the same four-character prefix are compared."""

CUTOFF = 0.6


class Diagnosis(NamedTuple):
    """The hints for an unmatched request, and the assumption without which a route may match."""

    hints: tuple[str, ...]
    assumption: Hint | None = None


def diagnose(
    request: Request,
    overlaid: Overlay,
    settings: Settings,
    *,
    now: datetime,
    providers: Mapping[str, Provider],
) -> Diagnosis:
    """Find out why no route matches a request, and whether that rests on an assumption."""
    simulation = _simulate_candidates(request, overlaid, settings, now, providers)
    reader = Reader(simulation.snapshot, settings, providers=providers)
    header = addresses.explain_missing_header(request, reader)
    if header and addresses.is_address(request.bare_host):
        return Diagnosis(header.lines)
    if denied := tuple(_explain_denied_host(request, simulation)):
        return Diagnosis(denied)
    if withdrawn := tuple(_explain_withdrawn_routes(request, simulation)):
        return Diagnosis(withdrawn)
    waiting = tuple(_explain_unrouted_services(request, simulation, _list_route_kinds(providers)))
    waiting += tuple(_explain_unrouted_graphs(request, simulation, settings))
    hosts = _list_served_hosts(simulation, providers, settings)
    hints = (*waiting, *_suggest_hosts(request.bare_host, hosts), *(header.lines if header else ()))
    is_served = request.bare_host in hosts
    if not is_served and (domain := addresses.explain_assumed_domain(request, hosts, reader)):
        return Diagnosis(hints, domain)
    return Diagnosis(hints, _find_exported_host(request, overlaid, settings))


def _find_exported_host(request: Request, overlaid: Overlay, settings: Settings) -> Hint | None:
    """Return a hint if the status of an export has the host, and the input lacks its routes."""
    reader = Reader(overlaid.snapshot, settings, providers={})
    url = re.compile(rf"://{re.escape(request.bare_host)}(?![\w.-])")
    for ref in sorted(settings.exported):
        if presence.is_bare_export(ref, reader) and url.search(
            str(get_mapping(reader.get(ref), "status"))
        ):
            cause = f"the status of {ref} has it, and the input has none of its routes"
            return Hint(cause, "run the command against the cluster, or add its objects with -f")
    return None


def _suggest_hosts(host: str, served_hosts: Set[str]) -> Iterator[str]:
    """Suggest similar hosts, or point to the list of all hosts."""
    if host in served_hosts:  # the port, the scheme or the gateway is wrong, as the trace shows
        return
    similar = _find_similar_hosts(host, served_hosts)
    if similar:
        yield f"similar hosts: {', '.join(similar)}"
    elif served_hosts:
        count = f"{len(served_hosts)} host{'s are' if len(served_hosts) > 1 else ' is'}"
        yield f"{count} served, but none is similar"
        yield "help: run ingressctl get routes -A to list them"


def _explain_denied_host(request: Request, simulation: engine.Simulation) -> Iterator[str]:
    """Name the objects that would serve the host if a tenant policy allowed it."""
    for result in simulation.steps:
        for item in result.findings:
            if finding_facts.DENIED_HOST.read(item) == request.bare_host:
                message = findings.format_message(item)
                yield f"ingress.tenants keeps this host from {result.ref}: {message}"


def _explain_withdrawn_routes(request: Request, simulation: engine.Simulation) -> Iterator[str]:
    """Name the findings for which an object that the host resembles gets no public route."""
    for result in simulation.steps:
        for item in result.findings:
            if _withdraws_routes(item) and addressees.is_named(result.ref, request.bare_host):
                yield f"{result.ref}: {findings.format_message(item)} ({item.code})"
                yield f"help: {findings.format_help(item)}"


def _withdraws_routes(finding: Finding) -> bool:
    return finding.code in _WITHDRAWAL_CODES or losses.has_lost_rule(finding)


def _simulate_candidates(
    request: Request,
    overlaid: Overlay,
    settings: Settings,
    now: datetime,
    providers: Mapping[str, Provider],
) -> engine.Simulation:
    """Reconcile the inputs and the objects that the host resembles, unless there are too many."""
    stored = (ref_of(obj) for kind in pipeline.SOURCES for obj in overlaid.snapshot.list(kind))
    similar = frozenset(ref for ref in stored if addressees.is_named(ref, request.bare_host))
    if len(similar.union(item.ref for item in overlaid.inputs)) > MAX_SERVICES:
        return engine.Simulation(overlaid.snapshot, (), 0, overlaid.snapshot)
    predicted = prediction.predict(overlaid, settings, now=now, providers=providers).simulation
    reader = Reader(predicted.snapshot, settings, providers=providers)
    refs = similar.union(step.ref for step in predicted.steps)
    return prediction.inspect(refs, predicted, reader, now)


def _explain_unrouted_services(
    request: Request, simulation: engine.Simulation, kinds: tuple[Kind, ...]
) -> Iterator[str]:
    """Explain why the services that the host resembles have no route."""
    has_routes = {
        result.ref: any(route.groups for route in result.outcome.routes)
        for result in simulation.steps
    }
    for obj in simulation.snapshot.list(KIND):
        ref = ref_of(obj)
        if not addressees.is_named(ref, request.bare_host) or has_routes.get(ref):
            continue
        if _is_routed(obj, simulation.snapshot, kinds):
            continue
        reason = _describe_unready_component(obj)
        service = inferenceservices.parse_lenient(obj)
        if service and service.stopped:
            yield f"{ref} is stopped by {inferenceservices.describe_stop(obj)} and has no route"
        elif reason:
            yield f"{ref} has no route yet: {reason}; retry with --assume ready"


def list_unrouted(
    overlaid: Overlay, snapshot: Snapshot, providers: Mapping[str, Provider]
) -> Iterator[tuple[Ref, Origin]]:
    """Yield the input services and graphs that have no route after the simulation."""
    kinds = _list_route_kinds(providers)
    for item in overlaid.inputs:
        obj = snapshot.get(item.ref)
        if item.ref.group_kind not in (KIND, GRAPH) or obj is None:
            continue
        if not _is_routed(obj, snapshot, kinds):
            yield item.ref, item.origin


def _list_route_kinds(providers: Mapping[str, Provider]) -> tuple[Kind, ...]:
    """Return the kinds that serve a host. An ExternalName Service exists before its route does."""
    return tuple(kind for kind in registry.list_routing_kinds(providers) if kind != SERVICE)


def _is_routed(obj: Raw, snapshot: Snapshot, kinds: tuple[Kind, ...]) -> bool:
    """Return whether the object owns a routing object of one of these kinds."""
    return any(sync_and_prune.is_routing(item, kinds) for item in snapshot.owned(owner_of(obj)))


def _explain_unrouted_graphs(
    request: Request, simulation: engine.Simulation, settings: Settings
) -> Iterator[str]:
    """Explain why the graphs that the host resembles have no route."""
    for result in simulation.steps:
        if result.ref.group_kind != GRAPH or not addressees.is_named(result.ref, request.bare_host):
            continue
        reasons = [
            findings.format_message(item)
            for item in result.findings
            if item.code == UNRESOLVED_STEP_CODE
        ]
        if reasons and not result.outcome.routes:
            yield f"{result.ref} has no route: {reasons[0]}"
        checked = runner.check_objects(
            {result.ref}, simulation, base=simulation.start, settings=settings
        )
        # A finding with a field is about an ignored setting, and not about the graph's URL.
        for item in checked:
            if item.code == codes.FEATURE_NEEDS_INGRESSCTL and not item.path:
                yield f"{result.ref}: {findings.format_message(item)} ({item.code})"
                yield f"help: {findings.format_help(item)}"


def check_internal_domain(request: Request, reader: Reader) -> Iterator[Finding]:
    """Report services that the host resembles but that Knative's domain makes internal."""
    for obj in reader.list(KIND):
        if not addressees.is_named(ref_of(obj), request.bare_host):
            continue
        if (service := inferenceservices.parse_lenient(obj)) is None:
            continue
        found = internal_domain.check_service(service, reader)
        if found is not None and service.recorded_mode != "Standard":
            yield found


def _describe_unready_component(obj: Raw) -> str:
    """Describe the first component condition that is not True, or return ""."""
    status, spec = obj.get("status") or {}, obj.get("spec") or {}
    conditions = {item.get("type"): item for item in status.get("conditions") or ()}
    for component, kind in readiness.READY.items():
        if component not in spec:
            continue
        condition = conditions.get(kind) or {}
        if condition.get("status") != "True":
            detail = condition.get("message") or condition.get("reason") or ""
            summary = f"{kind} is {condition.get('status') or 'not set'}"
            return f"{summary} ({detail})" if detail else summary
    return ""


def _list_served_hosts(
    simulation: engine.Simulation, providers: Mapping[str, Provider], settings: Settings
) -> Set[str]:
    domain = settings.cluster_domain
    objects = (
        obj
        for item in providers.values()
        for kind in item.kinds
        for obj in simulation.snapshot.list(kind)
    )
    served_hosts = {
        name for obj in objects for name in list_host_patterns(obj, ref_of(obj), domain)
    }
    served_hosts |= {
        item.name.lower()
        for result in simulation.steps
        for route in result.outcome.routes
        for item in route.hosts()
    }
    return served_hosts - {ANY_HOST}


def _find_similar_hosts(host: str, served_hosts: Set[str]) -> list[str]:
    start = 1 if len(served_hosts) < MAX_HOSTS_COMPARED else 4
    candidates = sorted(name for name in served_hosts - {host} if name[:start] == host[:start])
    return difflib.get_close_matches(host, candidates, n=MAX_SUGGESTIONS, cutoff=CUTOFF)
