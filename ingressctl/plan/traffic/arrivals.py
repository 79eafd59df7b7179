"""Follow a request to the workloads that it reaches, and on through the routers of graphs."""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from functools import cache, partial
from typing import NamedTuple
from urllib.parse import urlsplit

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_text
from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.kserve.inferenceservices import DEFAULT_TAG_HEADER
from ingressctl.api.refs import Ref, ref_of
from ingressctl.core import naming
from ingressctl.core.model import Access, External
from ingressctl.core.routing import knative_hosts
from ingressctl.core.status import private_tags
from ingressctl.core.table import Hop, Request
from ingressctl.plan.explain.walker import Step
from ingressctl.plan.routing import gateway_topology
from ingressctl.plan.traffic import backend_owners
from ingressctl.plan.traffic.routing_state import RoutingState


class Arrival(NamedTuple):
    """A workload that a request reaches, with what it has passed on the way."""

    workload: Ref
    access: Access | None = None
    graphs: tuple[Ref, ...] = ()
    placeholder: Ref | None = None
    """The placeholder Service of a private tag or host through which the request went."""


class Arrivals:
    """Finds the arrivals in one state. The steps of each graph are walked once."""

    def __init__(self, state: RoutingState) -> None:
        self._state, self._reader = state, state.reader
        self._calls: dict[Ref, list[Arrival]] = {}
        self.find_root = cache(partial(backend_owners.find_root, reader=state.reader))
        """Return the object from which a `Ref` is generated."""

    def iter_direct(
        self, step: Step, access: Access | None = None, placeholder: Ref | None = None
    ) -> Iterator[Arrival]:
        """Yield the workloads at which a walk ends, each with the first policy on its way."""
        own = step.answer.rule.access if isinstance(step.answer, Hop) else None
        if access is None and own and own.requires_credentials:
            access = own
        placeholder = placeholder or self._find_private_placeholder(step)
        for edge in step.edges:
            if edge.then:
                yield from self.iter_direct(edge.then, access, placeholder)
            elif edge.share and not (edge.location or edge.refusal):
                workloads = backend_owners.list_workloads(edge.split.target, self._reader)
                yield from (Arrival(ref_of(obj), access, (), placeholder) for obj in workloads)

    def _find_private_placeholder(self, step: Step) -> Ref | None:
        """Return the labeled placeholder that a step selects, by its host or by the tag header."""
        reader = self._reader
        ref = service_hosts.parse_local(step.request.bare_host, reader.settings.cluster_domain)
        if ref is None or not isinstance(step.answer, Hop):
            return None
        headers = (header for item in step.answer.rule.matches for header in item.match.headers)
        tags = [item.value for item in headers if item.name.lower() == DEFAULT_TAG_HEADER.lower()]
        with suppress(naming.InvalidNameError):
            for tag in ("", *tags):
                name = knative_hosts.render_tagged_name(ref.name, tag, reader=reader)
                if private_tags.is_private_placeholder(reader.get(ref._replace(name=name)) or {}):
                    return ref._replace(name=name)
        return None

    def follow_graphs(self, direct: Iterable[Arrival]) -> Iterator[Arrival]:
        """Yield the arrivals, and those that the graphs among them cause."""
        pending = list(direct)
        # Graphs can form a cycle. Each is entered once with credentials, and once without.
        seen: set[tuple[Ref, bool]] = set()
        for arrival in pending:
            yield arrival
            root = self.find_root(arrival.workload)
            visit = (root, arrival.access is None)
            if root.group_kind != inferencegraphs.KIND or visit in seen:
                continue
            seen.add(visit)
            pending.extend(
                call._replace(access=arrival.access or call.access, graphs=(*arrival.graphs, root))
                for call in self._list_calls(root)
            )

    def _list_calls(self, graph: Ref) -> list[Arrival]:
        """Return the workloads that a graph's steps and fallbacks reach."""
        if graph in self._calls:
            return self._calls[graph]
        calls = self._calls[graph] = []
        spec = inferencegraphs.parse_lenient(self._reader.get(graph) or {})
        if spec is None:
            return calls
        for target in inferencegraphs.iter_targets(spec):
            if target.nodeName:
                continue
            if target.serviceUrl:
                calls += self._call(target.serviceUrl, graph.namespace)
                continue
            kind = inferenceservices.KIND if target.serviceName else inferencegraphs.KIND
            named = Ref(*kind, graph.namespace, target.serviceName or target.graphName)
            calls += self.call_address(named)
        return calls

    def call_address(self, ref: Ref) -> list[Arrival]:
        """Return where a request to an object's in-cluster address ends."""
        address = get_text(self._reader.get(ref), "status", "address", "url")
        # A service that is stopped or not ready yet is reached as soon as it runs.
        return self._call(address, ref.namespace) or [Arrival(ref)]

    def _call(self, url: str, namespace: str) -> list[Arrival]:
        """Return where a router's request ends. Its resolver completes a bare name."""
        try:
            parts = urlsplit(url)
        except ValueError:  # admission reports it
            return []
        if not (host := parts.hostname):
            return []
        host = host if "." in host else f"{host}.{namespace}.svc"
        request = Request("POST", host, parts.path or "/", entry=gateway_topology.MESH)
        if arrivals := list(self.iter_direct(self._state.walk(request))):
            return arrivals
        workloads = backend_owners.list_workloads(External(host), self._reader)
        return [Arrival(ref_of(obj)) for obj in workloads]
