"""Find the calls of a graph's router that a Standard-mode canary may get a share of."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress

from ingressctl.api.formats import urls
from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.kserve.configmaps import ConfigError
from ingressctl.api.refs import Raw, Ref, annotations_of, labels_of, ref_of
from ingressctl.core.model import Service
from ingressctl.core.route_format import parse_service
from ingressctl.core.snapshot import Reader
from ingressctl.plan.explain import graph_resolver
from ingressctl.plan.routing import component_calls
from ingressctl.plan.routing.component_calls import Call
from ingressctl.sources.kserve.inferencegraph import targets
from ingressctl.sources.kserve.inferenceservice import in_cluster


def list_calls(backend: Service, reader: Reader) -> Iterator[tuple[Call, str]]:
    """Yield each such call with its path, or nothing if the backend is no router."""
    graph = graph_resolver.find_by_service(backend, reader.snapshot)
    if graph is None or (spec := inferencegraphs.parse_lenient(graph)) is None:
        return
    with suppress(ConfigError):  # has its own finding
        for url in graph_resolver.list_urls(targets.resolve(ref_of(graph), spec, reader).spec):
            host = urls.get_host(url)
            if host and (call := _find_call(graph, host, reader)):
                yield call, urls.parse(url).path or "/"


def _find_call(graph: Raw, host: str, reader: Reader) -> Call | None:
    """Return the call that reaches the predictor: the router's own, or that of a transformer."""
    called = parse_service(host, ref_of(graph).namespace)
    name = called.name.rpartition("-")[0]
    obj = reader.get(Ref(*inferenceservices.KIND, called.namespace, name))
    service = inferenceservices.parse_lenient(obj) if obj else None
    if service is None or not service.canaries:
        return None
    if called.name not in (service.object_name("predictor"), in_cluster.get_route_name(service)):
        return component_calls.find(Service(called.namespace, called.name), reader)
    metadata = labels_of(graph), annotations_of(graph)
    return Call(
        service.ref, "router", host, in_cluster.applies_mesh_routes(service, *metadata, reader)
    )
