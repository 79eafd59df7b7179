"""Find the InferenceGraphs that a request reaches and resolve their step URLs."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import suppress
from typing import TYPE_CHECKING
from urllib.parse import urlsplit

from ingressctl.api import calls, service_hosts
from ingressctl.api.annotations.tag_header import read_tag_header
from ingressctl.api.formats.network import urls
from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.inferencegraphs import KIND, Fallback, Spec, Step
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core import naming
from ingressctl.core.calls import backends
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.model import Service
from ingressctl.core.provider import Provider
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.status import route_status
from ingressctl.core.values import Value
from ingressctl.plan.describe import owner_chain
from ingressctl.plan.explain.model import Explanation
from ingressctl.plan.routing import component_calls
from ingressctl.plan.routing.component_calls import Call
from ingressctl.sources.kserve.common import configuration
from ingressctl.sources.kserve.inferencegraph import router_pod, view
from ingressctl.sources.kserve.inferenceservice.tags import graphs
from ingressctl.sources.kserve.inferenceservice.workloads.callers import split_bypass

if TYPE_CHECKING:
    from ingressctl.sources.kserve.inferencegraph import targets
else:
    targets = DeferredModule("ingressctl.sources.kserve.inferencegraph.targets")

_KSERVE_STEP_FIELDS = (
    "name nodeName serviceName serviceUrl data mapPredictionsToInstances weight "
    "condition dependency"
).split()

UrlMapper = Callable[[str], str]
"""Maps a step's URL to the URL to call instead."""


class ResolvedGraph(Value, frozen=True):
    """A graph in which every step that calls a service has a URL.

    `propagate` is the router's PROPAGATE_HEADERS value, or None if it is unset.
    """

    ref: Ref
    spec: Spec
    propagate: str | None
    stopped: bool = False


def find_reached(explanation: Explanation, snapshot: Snapshot) -> tuple[Raw, ...]:
    """Return the graphs whose routers a traced request can reach, in gateway order."""
    found: dict[Ref, Raw] = {}
    for leaf in explanation.leaves:
        if leaf.service and (graph := find_by_service(leaf.service, snapshot)):
            found[ref_of(graph)] = graph
    return tuple(found.values())


def find_by_service(service: Service, snapshot: Snapshot) -> Raw | None:
    """Return the graph whose router backs a Service or a revision's Service."""
    obj = snapshot.get(service.ref)
    owners = owner_chain.list_owners(obj, snapshot) if obj is not None else ()
    base = strip_revision(service)
    for ref in (*owners, Ref(*KIND, base.namespace, base.name)):
        graph = snapshot.get(ref) if ref.group_kind == KIND else None
        if graph is not None:
            return graph
    return None


def find_by_host(host: str, snapshot: Snapshot, settings: Settings) -> Raw | None:
    """Return the graph whose router has the given in-cluster host."""
    ref = service_hosts.parse_local(host, settings.cluster_domain)
    return None if ref is None else find_by_service(Service(ref.namespace, ref.name), snapshot)


def strip_revision(service: Service) -> Service:
    """Map a revision's Service to the Service of its Knative Service."""
    return Service(service.namespace, backends.strip_revision(service.name))


def resolve(
    obj: Raw, snapshot: Snapshot, settings: Settings, providers: Mapping[str, Provider]
) -> ResolvedGraph:
    """Resolve a graph's step URLs as its reconciler would.

    An unresolved target gets its in-cluster DNS name. A malformed graph raises an error.
    """
    reader = Reader(snapshot, settings, providers=providers)
    graph = view.read(obj, reader)
    is_kserve = not settings.controller.workloads.obeys_flags
    written = _drop_extensions(graph.spec) if is_kserve else graph.spec
    resolved = targets.resolve(graph.ref, written, reader).spec
    spec = _map_spec(resolved, lambda step: _get_url_or_default(step, graph.namespace, settings))
    try:
        propagate = router_pod.format_propagated_headers(
            obj, configuration.load_router(reader), reader
        )
        spec = replace(spec, tagFilters=graphs.list_router_filters(obj, reader))
    except configmaps.ConfigError:
        propagate = None
    return ResolvedGraph(graph.ref, spec, propagate, graph.stopped)


def list_canary_calls(
    backend: Service, headers: Mapping[str, str], reader: Reader
) -> Iterator[tuple[Call, str]]:
    """Yield each call of a service with a canary, and its path, by a router or those behind it."""
    first = find_by_service(backend, reader.snapshot)
    if first is None:
        return
    with suppress(configmaps.ConfigError):  # has its own finding
        filters = graphs.list_router_filters(first, reader)
        if any(item.refuses(headers.get(item.header.lower(), "")) for item in filters):
            return
        lost = {item.service for item in graphs.find_lost(first, reader)}
        reached = [first]
        for graph in reached:
            spec = inferencegraphs.parse_lenient(graph)
            for url in list_urls(targets.resolve(ref_of(graph), spec, reader).spec) if spec else ():
                host = urls.get_host(url)
                nested = find_by_host(host, reader.snapshot, reader.settings)
                if nested:
                    reached += () if nested in reached else (nested,)
                elif host and (call := _find_call(graph, host, reader)):
                    call = replace(call, tag_header="") if call.service in lost else call
                    yield call, urls.parse(url).path or "/"


def _find_call(graph: Raw, host: str, reader: Reader) -> Call | None:
    """Return the call that reaches the predictor: the router's own, or that of a transformer."""
    target = service_hosts.resolve(host, ref_of(graph).namespace)
    found = backends.identify(target, reader) if target else None
    service = (
        inferenceservices.parse_lenient(obj) if found and (obj := reader.get(found.owner)) else None
    )
    if not (target and found and service and service.canaries):
        return None
    if found.component != "predictor":
        return component_calls.find(Service(target.namespace, target.name), reader)
    is_meshed = split_bypass.has_proxy(service, calls.Call("graph", ref_of(graph), target), reader)
    return Call(
        service.ref, "router", host, is_meshed, read_tag_header(service.annotations).lower()
    )


def _drop_extensions(spec: Spec) -> Spec:
    """Return a graph without the settings that only ingressctl's router has."""

    def drop(step: Step) -> Step:
        return Step(**{name: getattr(step, name) for name in _KSERVE_STEP_FIELDS})

    nodes = {
        name: replace(node, steps=list(map(drop, node.steps or ())))
        for name, node in spec.nodes.items()
    }
    return replace(
        spec, nodes=nodes, requestHeaders=None, responseHeaders=None, maxRequestBytes=None
    )


def resolve_owners(
    owners: Iterable[Ref], snapshot: Snapshot, settings: Settings, providers: Mapping[str, Provider]
) -> Mapping[Service, ResolvedGraph]:
    """Resolve the graphs among route owners, keyed by their router's Service.

    In Knative mode, the route's owner is the graph's Knative Service.
    """
    found = {}
    for ref in owners:
        service = Service(ref.namespace, ref.name)
        may_be_router = ref.group_kind in (KIND, KNATIVE_SERVICE)
        graph = find_by_service(service, snapshot) if may_be_router else None
        if graph is not None and graph["metadata"]["name"] == ref.name:
            found[service] = resolve(graph, snapshot, settings, providers)
    return found


def find_public_host(service: Service, snapshot: Snapshot) -> str:
    """Return the public host of the InferenceService or graph with that name, or ""."""
    for kind in (inferenceservices.KIND, KIND):
        obj = snapshot.get(Ref(*kind, service.namespace, service.name))
        url = str((route_status.decode(obj or {}).get("status") or {}).get("url") or "")
        if url:
            return urlsplit(url).hostname or ""
    return ""


def rewrite_urls(spec: Spec, url: UrlMapper) -> Spec:
    """Return the graph with `url` applied to every step URL."""
    return _map_spec(spec, lambda step: url(step.serviceUrl) if step.serviceUrl else "")


def list_urls(spec: Spec) -> Iterator[str]:
    """Yield every URL that the graph's router may call."""
    for target in inferencegraphs.iter_targets(spec):
        if target.serviceUrl and not target.nodeName:
            yield target.serviceUrl


def _get_url_or_default(target: Step | Fallback, namespace: str, settings: Settings) -> str:
    name = target.serviceName or target.graphName
    if target.serviceUrl or target.nodeName or not name:
        return target.serviceUrl
    return f"http://{naming.internal_host(name, namespace, settings.cluster_domain)}/"


def _map_spec(spec: Spec, url: Callable[[Step | Fallback], str]) -> Spec:
    nodes = {
        name: replace(node, steps=[_map_step(step, url) for step in node.steps or ()])
        for name, node in spec.nodes.items()
    }
    return replace(spec, nodes=nodes)


def _map_step(step: Step, url: Callable[[Step | Fallback], str]) -> Step:
    fallback = step.fallback
    if fallback is not None:
        fallback = replace(fallback, serviceUrl=url(fallback))
    return replace(step, serviceUrl=url(step), fallback=fallback)
