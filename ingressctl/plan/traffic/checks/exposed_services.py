"""Report the ways from outside the cluster to services that are private, or need credentials."""

from collections.abc import Collection, Iterator

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.formats.network import urls
from ingressctl.api.kserve import inferencegraphs, inferenceservices, modes
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, labels_of, owner_of, ref_of
from ingressctl.core.access import policy
from ingressctl.core.controllers import remedies
from ingressctl.core.kinds import HTTP_ROUTE, INGRESS, KNATIVE_SERVICE, SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import CheckContext
from ingressctl.core.source.cluster_local import (
    has_knative_local_label,
    has_private_parent,
    is_marked_exposed,
    is_marked_private,
)
from ingressctl.core.status import private_tags
from ingressctl.core.table import Table
from ingressctl.extensions import enforceability
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.finding_codes import codes
from ingressctl.plan.explain import mistaken_backends
from ingressctl.plan.explain.checks.gateway_checks import SEPARATE_GATEWAY
from ingressctl.plan.explain.tracer import Tracer
from ingressctl.plan.traffic import backend_owners, entry_points, main_url
from ingressctl.plan.traffic.entry_points import EntryPoint
from ingressctl.sources.kserve.common import configuration

_GUARD_CODES = (codes.GATEWAY_REQUIRES_LOGIN, codes.POLICY_DENIES_REQUEST)
_INTERNAL_WORDS = ("internal", "private", "local")
_STALLED_GRAPH = (
    "make all the graph's services ready, because KServe applies a graph's cluster-local label "
    "only then"
)


def list_restricted(context: CheckContext, changed: Collection[Ref] | None) -> set[Ref]:
    """Return the services that need credentials, or that are private as a whole or in part.

    If only InferenceServices have `changed`, the ways to the others stay as they are.
    """
    restricted = {
        backend_owners.find_root(ref, context.reader)
        for kind in entry_points.KINDS
        for ref, _ in context.list_objects(kind)
        if is_restricted(ref, context.reader)
    }
    restricted.update(
        backend_owners.find_root(ref, context.reader)
        for ref, obj in context.list_objects(SERVICE)
        if private_tags.is_private_placeholder(obj)
    )
    if changed is not None and all(ref.group_kind == inferenceservices.KIND for ref in changed):
        return restricted.intersection(changed)
    return restricted


def is_restricted(ref: Ref, reader: Reader) -> bool:
    """Return whether a service is labeled private, or needs credentials."""
    return _is_private(ref, reader) or _is_protected(ref, reader)


def check(
    services: Collection[Ref],
    tracer: Tracer,
    carried: tuple[Table, ...],
    known: Collection[Finding],
) -> Iterator[Finding]:
    """Yield the findings for restricted services, except those that the `known` ones cover."""
    if not services:
        return
    reader = tracer.tables.knative.original
    # ingressctl closes a service's own hosts, but KServe may not.
    may_stay_open = not reader.settings.controller.workloads.closes_private_hosts
    survey = entry_points.find(services, reader, carried, with_own=may_stay_open)
    graphs = {item.refs for item in known if item.code == codes.GRAPH_CALLS_PROTECTED_SERVICE}
    own_urls: dict[Ref, set[str]] = {}
    reported = set()
    # One finding stands for all the listeners and paths of a host, so the open ones go first.
    for point in sorted(survey.points, key=lambda point: not point.is_anonymous):
        way = (point.publisher, point.service, point.request and point.request.host)
        if way in reported or _is_intended(point, reader):
            continue
        if point.publisher == point.service:
            if may_stay_open and _is_private(point.service, reader):
                own_urls.setdefault(point.service, set()).add(point.address)
        elif private := _find_private_part(point, reader):
            reported.add(way)
            yield _report(codes.PRIVATE_BACKEND_EXPOSED, point, tracer, private)
        elif point.access is None and _is_protected(point.service, reader):
            reported.add(way)
            if (point.publisher, point.service) not in graphs:
                yield _report(codes.AUTHENTICATION_BYPASSED, point, tracer)
    uncertain = {item.refs[0] for item in known if item.code == codes.TRAFFIC_CHANGES_UNKNOWN}
    for service in sorted(own_urls.keys() - uncertain):
        finding = Finding.of(
            codes.PRIVATE_SERVICE_STAYS_PUBLIC,
            service,
            urls=_list_urls(own_urls[service], reader.get(service)),
            remedy=_suggest_closing(service, reader),
        )
        yield replace(finding, failed_urls=frozenset(own_urls[service]))


def _is_intended(point: EntryPoint, reader: Reader) -> bool:
    """Return whether an entry point leads through a graph that its owner has labeled `exposed`."""
    graphs = (reader.get(ref) or {} for ref in point.graphs if ref != point.service)
    return any(
        is_marked_exposed(graph) and not is_restricted(ref_of(graph), reader) for graph in graphs
    )


def _list_urls(addresses: set[str], owner: Raw | None) -> str:
    def rank(address: str) -> tuple[object, ...]:
        return (*main_url.rank(urls.get_host(address), owner), address)

    return ", ".join(sorted(addresses, key=rank))


def _suggest_closing(service: Ref, reader: Reader) -> str:
    """Return the advice for making a service private.

    It names the label that KServe reads, and the routes that KServe does not delete.
    """
    obj = reader.get(service) or {}
    if modes.read_recorded(get_mapping(obj, "status")) != "Standard":
        if has_knative_local_label(obj):
            return _suggest_for_labeled(obj, reader)
        return f"label it {inferenceservices.KNATIVE_VISIBILITY}=cluster-local"
    routes = [
        f"{ref.kind.lower()}/{ref.name}"
        for ref in map(ref_of, reader.owned(owner_of(obj)))
        if ref.group_kind in (HTTP_ROUTE, INGRESS)
    ]
    label = f"{inferenceservices.KSERVE_VISIBILITY}=cluster-local"
    if not routes:
        return f"label it {label}, and delete the route that serves this URL"
    deletion = f"kubectl delete -n {service.namespace} {' '.join(routes)}"
    if labels_of(obj).get(inferenceservices.KSERVE_VISIBILITY) == "cluster-local":
        return f"KServe does not delete existing routes; after the label is applied, run {deletion}"
    return f"label it {label}, and then run {deletion}"


def _suggest_for_labeled(obj: Raw, reader: Reader) -> str:
    """Return the remedy for an object that is labeled private but is still exposed.

    In Knative mode, KServe leaves public only what it no longer manages, or cannot update.
    """
    service = inferenceservices.parse_lenient(obj)
    if service is None:
        return _STALLED_GRAPH
    current = {service.object_name(name) for name, _ in service.components}
    owned = map(ref_of, reader.owned(owner_of(obj)))
    former = [
        ref.name for ref in owned if ref.group_kind == KNATIVE_SERVICE and ref.name not in current
    ]
    if not former:
        return "make every component ready, because KServe updates its routes only then"
    deletion = f"kubectl delete -n {service.namespace} ksvc/{' ksvc/'.join(former)}"
    return f"KServe keeps former components; once nothing in the cluster calls them, run {deletion}"


def _is_stalled(graph: Ref, reader: Reader) -> bool:
    """Return whether KServe cannot update a graph, because a step's service has no address."""
    spec = inferencegraphs.parse_lenient(reader.get(graph) or {})
    if spec is None or reader.settings.controller.workloads.obeys_flags:
        return False
    names = filter(None, (target.serviceName for target in inferencegraphs.iter_targets(spec)))
    services = (reader.get(Ref(*inferenceservices.KIND, graph.namespace, name)) for name in names)
    return any(obj and not get_text(obj, "status", "address", "url") for obj in services)


def _can_protect(graph: Ref, reader: Reader) -> bool:
    """Return whether ingressctl's Envoy can check credentials at all the hosts of a graph."""
    router = reader.get(Ref(*KNATIVE_SERVICE, graph.namespace, graph.name))
    if router and enforceability.has_foreign_hosts(router, reader):
        return False
    configured = configuration.load_ingress_or_default(reader).provider.values()
    return envoy_hop.ENVOY in (reader.settings.provider, *configured) or bool(
        envoy_hop.load(reader)
    )


def _find_private_part(point: EntryPoint, reader: Reader) -> Ref | None:
    """Return the private service behind an entry point, or else a private tag's placeholder."""
    if _is_private(point.service, reader) or _is_private(point.workload, reader):
        return point.service
    return point.placeholder


def _is_private(ref: Ref, reader: Reader) -> bool:
    obj = reader.get(ref) if ref.group_kind in entry_points.KINDS else None
    if obj is None:
        return False
    if ref.group_kind == KNATIVE_SERVICE and has_private_parent(obj, reader):
        return True
    return is_marked_private(obj)


def _is_protected(ref: Ref, reader: Reader) -> bool:
    return policy.requires_credentials(reader.get(ref) or {})


def _report(code: str, point: EntryPoint, tracer: Tracer, part: Ref | None = None) -> Finding:
    graphs = [ref for ref in point.graphs if ref != point.publisher]
    gateway = point.request.entry if point.request else ""
    reader = tracer.tables.knative.original
    finding = Finding.of(
        code,
        point.publisher,
        point.service,
        *graphs,
        url=point.address,
        service=str(part or point.service),
        through=" and ".join(map(str, (point.publisher, *graphs))),
        remedy=_suggest_fix(point.publisher, reader),
    )
    is_internal = any(word in gateway for word in _INTERNAL_WORDS)
    # An old way is new harm if it defeats a label or credentials that the service gains.
    restrictions = {
        "visibility": _is_private(point.service, reader),
        "credentials": point.access is None and _is_protected(point.service, reader),
    }
    evaded = frozenset(name for name, is_evaded in restrictions.items() if is_evaded)
    return replace(finding, failed_urls=evaded).lower_if(is_internal or _is_guarded(point, tracer))


def _is_guarded(point: EntryPoint, tracer: Tracer) -> bool:
    """Return whether anonymous clients are kept out. Only a trace finds the pods' own policies."""
    if not point.is_anonymous:
        return True
    if point.request is None:
        return False
    explanation = tracer.trace(point.request, point.request.entry)
    splits = [leaf.branch.split for leaf in explanation.leaves if leaf.branch]
    reader = tracer.topology.reader
    if splits and all(mistaken_backends.judge(split, reader) == "certain" for split in splits):
        return True  # the leak begins with the edit that corrects the backend
    return any(finding.code in _GUARD_CODES for finding in explanation.findings)


def _suggest_fix(publisher: Ref, reader: Reader) -> str:
    if publisher.group_kind == inferencegraphs.KIND:
        if _is_stalled(publisher, reader):
            return _STALLED_GRAPH
        protections = [remedies.REQUIRE_CREDENTIALS] if _can_protect(publisher, reader) else []
        controller = reader.settings.controller
        return remedies.offer(controller, "label the graph cluster-local", *protections)
    if publisher.kind in ("Gateway", "ConfigMap"):  # it configures a gateway with both roles
        return SEPARATE_GATEWAY
    if publisher.kind == "DomainMapping":
        return "delete the DomainMapping, which is always public"
    if publisher.kind == "Service":
        return "give the Service the type ClusterIP, without externalIPs"
    return "bind the route to a cluster-local gateway"
