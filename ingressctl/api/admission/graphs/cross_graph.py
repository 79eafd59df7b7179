"""Detection of cycles between graphs, through `graphName` or another graph's URL.

Other graphs are read as raw objects, so references from invalid graphs count too.
"""

import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import cache
from itertools import islice
from typing import Any
from urllib.parse import urlsplit

import msgspec

from ingressctl.api import limits
from ingressctl.api.formats.mappings import get_list, get_mapping, group_by
from ingressctl.api.formats.network import urls
from ingressctl.api.kserve.inferencegraphs import KIND
from ingressctl.api.refs import Raw, Ref, kind_of, ref_of
from ingressctl.api.refusals import FieldError
from ingressctl.api.switches import Switch

MAX_CALLED_BYTES = 256 * 1024
"""The limit on the specs of all graphs that one graph calls, directly or not."""

_MAX_REPORTED_LOOPS = 20
_WORD = re.compile(r"[^ .-]+")

Link = tuple[str, Ref]
"""The field path of a reference to another graph, and that graph."""


def find_cycles(new: Raw, peers: Iterable[Raw]) -> Iterator[FieldError]:
    """Yield an error for each step of `new` that leads back to `new`."""
    if not any(_may_be_graph(target) for _, target in _iter_targets(new)):
        return  # spares most graphs the cost of reading others
    graphs = {ref_of(peer): peer for peer in peers if kind_of(peer) == KIND}
    start = ref_of(new)
    graphs[start] = new
    by_host = index_by_host(graphs.values())
    callers = _map_callers(start, graphs, by_host)
    if callers is None:
        yield FieldError(
            f"spec.nodes calls graphs whose specs have more than {MAX_CALLED_BYTES:,} bytes in all",
            "spec.nodes",
            limits.REMEDY,
        )
        return
    next_hops = _map_next_hops(start, callers)
    loops = (link for link in _iter_links(new, by_host) if link[1] in next_hops)
    for path, target in islice(loops, _MAX_REPORTED_LOOPS):
        chain = [start, target]
        while chain[-1] != start:
            chain.append(next_hops[chain[-1]])
        cycle = " -> ".join(f"{ref.namespace}/{ref.name}" for ref in chain)
        yield FieldError(
            f"{path} closes a loop of graphs: {cycle}; a request would never finish",
            path,
            "target a service, or a graph that does not call this one",
            Switch.GRAPH_REJECT_CYCLES,
        )


def iter_peers(
    new: Raw, get: Callable[[Ref], Raw | None], list_refs: Callable[[], Iterable[Ref]] = tuple
) -> Iterator[Raw]:
    """Yield the graphs that `find_cycles` needs, without reading those that nothing calls.

    `list_refs` returns the graphs that a URL may lead to. Their hosts contain their names.
    """
    seen, pending, size = {ref_of(new)}, [new], 0
    by_word = cache(lambda: _index_by_first_word(list_refs()))
    for graph in pending:
        namespace, hosts = ref_of(graph).namespace, _list_hosts(graph)
        text = " ".join(hosts)
        words = dict.fromkeys(_WORD.findall(text))
        named = (ref for word in words for ref in by_word().get(word, ()) if ref.name in text)
        for ref in (*(target for _, target in _iter_links(graph, {})), *named):
            if ref in seen:
                continue
            seen.add(ref)
            if (peer := get(ref)) is None:
                continue
            yield peer
            if ref.namespace == namespace or not hosts.keys().isdisjoint(index_by_host((peer,))):
                pending.append(peer)
                size += _measure(peer)
                if size > MAX_CALLED_BYTES:
                    return


def _index_by_first_word(refs: Iterable[Ref]) -> dict[str, list[Ref]]:
    return group_by(refs, lambda ref: ref.name.partition(".")[0].partition("-")[0])


def _list_hosts(graph: Raw) -> dict[str, None]:
    """Return the hosts of the URLs that may lead to a graph."""
    found = (target.get("serviceUrl") for _, target in _iter_targets(graph))
    distinct = dict.fromkeys(url for url in found if isinstance(url, str))
    return dict.fromkeys(urls.get_host(url) for url in distinct if not is_model_url(url))


def _measure(graph: Raw) -> int:
    return len(msgspec.json.encode(graph.get("spec")))


def _may_be_graph(target: Mapping[str, Any]) -> bool:
    url = target.get("serviceUrl")
    return bool(target.get("graphName")) or (isinstance(url, str) and not is_model_url(url))


def _map_callers(
    start: Ref, graphs: Mapping[Ref, Raw], by_host: Mapping[str, Ref]
) -> dict[Ref, list[Ref]] | None:
    """Map each graph that `start` reaches to its callers. Return None if they are too large."""
    callers: dict[Ref, list[Ref]] = {start: []}
    pending, size = [start], 0
    for ref in pending:
        for target in dict.fromkeys(link[1] for link in _iter_links(graphs[ref], by_host)):
            if target in graphs and target not in callers:
                pending.append(target)
                size += _measure(graphs[target])
                if size > MAX_CALLED_BYTES:
                    return None
            callers.setdefault(target, []).append(ref)
    return callers


def _map_next_hops(goal: Ref, callers: Mapping[Ref, list[Ref]]) -> dict[Ref, Ref]:
    """Map each graph that leads to `goal` to the next graph on its shortest path there."""
    next_hops, pending = {goal: goal}, [goal]
    for ref in pending:
        for caller in callers[ref]:
            if caller not in next_hops:
                next_hops[caller] = ref
                pending.append(caller)
    return next_hops


def _iter_links(graph: Raw, by_host: Mapping[str, Ref]) -> Iterator[Link]:
    """Yield the graph's references to other graphs, ordered by node name.

    A bare host name resolves in the graph's own namespace.
    """
    namespace = ref_of(graph).namespace
    for path, target in _iter_targets(graph):
        graph_name = target.get("graphName")
        if isinstance(graph_name, str) and graph_name:
            yield f"{path}.graphName", Ref(*KIND, namespace, graph_name)
        service_url = target.get("serviceUrl")
        if by_host and isinstance(service_url, str) and not is_model_url(service_url):
            host = urls.get_host(service_url)
            ref = by_host.get(host) or by_host.get(f"{host}.{namespace}")
            if ref is not None:
                yield f"{path}.serviceUrl", ref


def _iter_targets(graph: Raw) -> Iterator[tuple[str, Mapping[str, Any]]]:
    """Yield each step and fallback with its field path, skipping malformed ones."""
    for name, node in sorted(get_mapping(graph, "spec", "nodes").items()):
        for index, step in enumerate(get_list(node, "steps")):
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
    if "/v" not in url and "/openai/" not in url:
        return False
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
    status = get_mapping(graph, "status")
    published = (status.get("url"), get_mapping(status, "address").get("url"))
    yield from (urls.get_host(url) for url in published if isinstance(url, str))
