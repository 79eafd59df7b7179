"""Detection of cycles between graphs, through `graphName` or another graph's URL.

Other graphs are read as raw objects, so references from invalid graphs count too.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any
from urllib.parse import urlsplit

from ingressctl.api.admission.refusals import Refusal
from ingressctl.api.formats import urls
from ingressctl.api.kserve.inferencegraphs import KIND
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.api.switches import Switch

Link = tuple[str, Ref]
"""The field path of a reference to another graph, and that graph."""


def find_cycles(new: Raw, peers: Iterable[Raw]) -> Iterator[Refusal]:
    """Yield an error for each step of `new` that leads back to `new`."""
    if not any(_may_be_graph(target) for _, target in _iter_targets(new)):
        return  # spares most graphs the cost of reading all others
    graphs = {ref_of(peer): peer for peer in peers if _is_graph(peer)}
    start = ref_of(new)
    graphs[start] = new
    by_host = index_by_host(graphs.values())
    for path, target in _iter_links(new, by_host):
        chain = _find_shortest_path(target, start, graphs, by_host)
        if chain:
            cycle = " -> ".join(f"{ref.namespace}/{ref.name}" for ref in (start, *chain))
            yield Refusal(
                f"{path} closes a loop of graphs: {cycle}; a request would never finish",
                path,
                "target a service, or a graph that does not call this one",
                Switch.GRAPH_REJECT_CYCLES,
            )


def _may_be_graph(target: Mapping[str, Any]) -> bool:
    url = target.get("serviceUrl")
    return bool(target.get("graphName")) or (isinstance(url, str) and not is_model_url(url))


def _is_graph(obj: Raw) -> bool:
    ref = ref_of(obj)
    return (ref.group, ref.kind) == KIND


def _find_shortest_path(
    start: Ref, goal: Ref, graphs: Mapping[Ref, Raw], by_host: Mapping[str, Ref]
) -> tuple[Ref, ...]:
    """Return the shortest path between two graphs, or () if there is none."""
    parents: dict[Ref, Ref | None] = {start: None}
    pending = [start]
    for ref in pending:
        if ref == goal:
            return _trace_back(ref, parents)
        for _, target in _iter_links(graphs.get(ref, {}), by_host):
            if target not in parents:
                parents[target] = ref
                pending.append(target)
    return ()


def _trace_back(ref: Ref | None, parents: Mapping[Ref, Ref | None]) -> tuple[Ref, ...]:
    chain: list[Ref] = []
    while ref is not None:
        chain.append(ref)
        ref = parents[ref]
    return tuple(reversed(chain))


def _iter_links(graph: Raw, by_host: Mapping[str, Ref]) -> Iterator[Link]:
    """Yield the graph's references to other graphs, ordered by node name.

    A bare host name resolves in the graph's own namespace.
    """
    if not graph:
        return
    namespace = ref_of(graph).namespace
    for path, target in _iter_targets(graph):
        graph_name = target.get("graphName")
        if isinstance(graph_name, str) and graph_name:
            yield f"{path}.graphName", Ref(*KIND, namespace, graph_name)
        service_url = target.get("serviceUrl")
        if isinstance(service_url, str) and not is_model_url(service_url):
            host = urls.get_host(service_url)
            ref = by_host.get(host) or by_host.get(f"{host}.{namespace}")
            if ref is not None:
                yield f"{path}.serviceUrl", ref


def _iter_targets(graph: Raw) -> Iterator[tuple[str, Mapping[str, Any]]]:
    """Yield each step and fallback with its field path, skipping malformed ones."""
    spec = graph.get("spec")
    nodes = spec.get("nodes") if isinstance(spec, Mapping) else None
    for name, node in sorted(nodes.items()) if isinstance(nodes, Mapping) else ():
        steps = node.get("steps") if isinstance(node, Mapping) else None
        for index, step in enumerate(steps if isinstance(steps, list) else ()):
            if not isinstance(step, Mapping):
                continue
            path = f"spec.nodes.{name}.steps[{index}]"
            yield path, step
            fallback = step.get("fallback")
            if isinstance(fallback, Mapping):
                yield f"{path}.fallback", fallback


def is_model_url(url: str) -> bool:
    """Return whether the URL has a model inference path.

    Such a URL is assumed to target a model even if a graph has the same name. The name conflict is
    left to `check` and does not block admission.
    """
    try:
        return urlsplit(url).path.startswith(("/v1/models/", "/v2/models/", "/openai/"))
    except ValueError:
        return False


def index_by_host(graphs: Iterable[Raw]) -> dict[str, Ref]:
    """Map each host name to the graph that it reaches."""
    found: dict[str, Ref] = {}
    for graph in graphs:
        ref = ref_of(graph)
        base = f"{ref.name}.{ref.namespace}"
        for host in (base, f"{base}.svc", f"{base}.svc.cluster.local", *_iter_status_hosts(graph)):
            found.setdefault(host.lower(), ref)
    found.pop("", None)
    return found


def _iter_status_hosts(graph: Raw) -> Iterator[str]:
    status = graph.get("status")
    if not isinstance(status, Mapping):
        return
    address = status.get("address")
    published = (status.get("url"), address.get("url") if isinstance(address, Mapping) else None)
    yield from (urls.get_host(url) for url in published if isinstance(url, str))
