"""Follow a request from gateway to gateway, until it reaches its backends or gets a response.

This is the only code that follows hops. `explain` and `check` describe the resulting tree of steps
(`tracer`), and the traffic report sums it up (`traffic.routing_state`), so they cannot disagree.
"""

from collections.abc import Callable, Hashable, Sequence
from functools import cache
from http import HTTPStatus
from typing import NamedTuple

from ingressctl.api import service_hosts
from ingressctl.api.records import replace
from ingressctl.core.access.policy import CLIENT_HEADER
from ingressctl.core.model import Access, Service, SetHeaders, WeightedBackend
from ingressctl.core.table import Hop, InvalidBackend, NoRoute, Request, Table, set_headers
from ingressctl.core.values import Value
from ingressctl.plan.explain import listener_handling
from ingressctl.plan.explain.authentication import Authentication
from ingressctl.plan.explain.listener_handling import Evaluate
from ingressctl.plan.routing import cluster_dns
from ingressctl.plan.routing.gateway_topology import MESH, GatewayTopology

MAX_HOPS = 8
_MAX_CACHED_STEPS = 1024
_ISTIO = "istio"

Authenticate = Callable[[Access, Request], Authentication]


class _Visit(NamedTuple):
    """A request's arrival at a gateway. The same one twice is a routing loop."""

    entry: str
    port: int
    host: str
    path: str


_Seen = tuple[_Visit, ...]


class Edge(Value, frozen=True):
    """One backend of a rule, with its fraction of the rule's requests.

    `sent` is the request that the backend receives. If the backend is a gateway, `sent.entry` names
    it and `then` is the step there, unless the edge has no share or closes a loop.
    """

    split: WeightedBackend
    share: float
    sent: Request
    location: str = ""
    """The Location header, if the backend's filters redirect."""
    refusal: InvalidBackend | None = None
    is_loop: bool = False
    then: Step | None = None


class Step(Value, frozen=True):
    """The result of matching a request against one gateway's route table."""

    table: Table
    request: Request
    answer: Hop | NoRoute
    edges: tuple[Edge, ...] = ()
    authentication: Authentication | None = None
    is_direct: bool = False
    """Whether no route applies, and the client connects to the Service that the host names."""
    is_inside: bool = False
    """Whether the request has not left the proxy of the previous step."""


class Walker:
    """Walks any number of requests through the tables that `list_tables` returns for a host.

    Without `authenticate`, every request counts as having valid credentials.
    """

    def __init__(
        self,
        topology: GatewayTopology,
        list_tables: Callable[[str], Sequence[Table]],
        *,
        evaluate: Evaluate = Table.match,
        authenticate: Authenticate | None = None,
    ) -> None:
        self._topology, self._list_tables = topology, list_tables
        self._evaluate, self._authenticate = evaluate, authenticate
        self._later_steps: dict[Hashable, Step] = {}
        self._is_istio_only = cache(topology.is_istio_beside_kourier)
        self.find_gateway = cache(topology.find_gateway)
        """Return the gateway that a target points to, or "" for an ordinary backend."""

    def walk(self, request: Request, table: Table | None = None) -> Step:
        """Follow a request from its gateway. `table` limits the routes of that first gateway."""
        return self._visit(request, table, (), self._authenticate)

    def _visit(
        self,
        request: Request,
        table: Table | None,
        seen: _Seen,
        authenticate: Authenticate | None,
        is_inside: bool = False,
    ) -> Step:
        if request.entry == MESH:
            request = self._follow_alias(request)
        table, answer = self._match(request, table)
        is_direct, result = False, None
        if isinstance(answer, NoRoute):
            is_unrouted = request.entry == MESH and not answer.virtual_host
            reader = self._topology.reader
            hop = is_unrouted and cluster_dns.build_direct_hop(request, answer.losers, reader)
            if not hop:
                return Step(table, request, answer, is_inside=is_inside)
            answer, is_direct = hop, True
        status, access = answer.rule.status, answer.rule.access
        if access and is_inside:  # the proxy has already authenticated the request
            authenticate = None
        if access and authenticate and not 0 < status < HTTPStatus.MULTIPLE_CHOICES:  # a preflight
            result = authenticate(access, request)
            status = result.status or status
            if result.client and not status:
                answer = replace(answer, headers={**answer.headers, CLIENT_HEADER: result.client})
        edges = () if status else self._follow(table, request, answer, seen, authenticate)
        return Step(table, request, answer, edges, result, is_direct, is_inside)

    def _visit_once(
        self,
        sent: Request,
        table: Table | None,
        seen: _Seen,
        authenticate: Authenticate | None,
        is_inside: bool,
    ) -> Step:
        """Visit a later gateway. Many hosts, listeners and paths forward the same request to it."""
        # `seen` has the request's gateway, port, host and path. The host decides any `table`.
        request = (sent.method, sent.scheme, *sent.headers.items())
        key = (seen, request, table is None, authenticate, is_inside)
        if (step := self._later_steps.get(key)) is None:
            step = self._visit(sent, table, seen, authenticate, is_inside)
            if len(self._later_steps) >= _MAX_CACHED_STEPS:
                self._later_steps.clear()
            self._later_steps[key] = step
        return step

    def _follow_alias(self, request: Request) -> Request:
        """Return a request to an alias of a predictor as one to that predictor's own Service."""
        reader = self._topology.reader
        ref = service_hosts.parse_local(request.bare_host, reader.settings.cluster_domain)
        target = cluster_dns.follow_alias(ref, reader) if ref else None
        if ref is None or target is None or target == ref:
            return request
        return replace(request, host=target.name + request.host[len(ref.name) :])

    def _match(self, request: Request, only: Table | None) -> tuple[Table, Hop | NoRoute]:
        """Evaluate the tables of the request's gateway. Routes of other gateways never answer."""
        if only is not None:
            return only, listener_handling.match(only, request, self._evaluate)
        tables, entry = self._list_tables(request.bare_host), request.entry
        bound = [table for table in tables if not entry or entry in table.entries]
        misses = []
        for table in bound or (self._topology.select_table(entry, tables),):
            answer = listener_handling.match(table, request, self._evaluate)
            if isinstance(answer, Hop):
                return table, answer
            misses.append((table, answer))
        return next((miss for miss in misses if miss[1].virtual_host), misses[0])

    def _follow(
        self,
        table: Table,
        request: Request,
        rule_hop: Hop,
        seen: _Seen,
        authenticate: Authenticate | None,
    ) -> tuple[Edge, ...]:
        refusals = {item.split: item for item in rule_hop.rule.refused}
        edges = []
        for index, (split, share) in enumerate(rule_hop.rule.shares()):
            hop, entry = rule_hop.for_backend(index), self.find_gateway(split.target)
            host, headers = hop.host, dict(hop.headers)
            if split.headers:
                host = set_headers(headers, SetHeaders(split.headers), host)
            sent = Request(request.method, host, hop.path, headers, entry)
            if scheme := self._topology.service_ports.get(entry, {}).get(split.port):
                sent = replace(sent, scheme=scheme, port=split.port)
            if not entry and (meshed := self._enter_sidecar(request, sent, split)):
                entry, sent = MESH, meshed
            refusal = refusals.get(split) if refusals else None
            is_loop, then = False, None
            if entry and share and not (hop.location or refusal):
                visit = _Visit(entry, sent.port, host, hop.path)
                is_loop = visit in seen or len(seen) >= MAX_HOPS
                is_inside = entry in self._topology.local and request.entry in table.entries
                if not is_loop:
                    only = self._find_only_table(table, split, sent)
                    then = self._visit_once(sent, only, (*seen, visit), authenticate, is_inside)
            edges.append(
                Edge(self._resolve(split), share, sent, hop.location, refusal, is_loop, then)
            )
        return tuple(edges)

    def _resolve(self, split: WeightedBackend) -> WeightedBackend:
        """Return a backend that is an alias of a predictor as that predictor's Service."""
        if not isinstance(split.target, Service):
            return split
        ref = cluster_dns.follow_alias(split.target.ref, self._topology.reader)
        return split if ref.name == split.target.name else replace(split, target=Service(*ref[2:]))

    def _enter_sidecar(
        self, received: Request, sent: Request, split: WeightedBackend
    ) -> Request | None:
        """Return a request that leaves the second hop, if its sidecar applies a mesh route.

        Envoy exempts its requests from those routes, unless its rule rewrites the Host.
        """
        has_sidecar = self._topology.reader.settings.has_gateway_sidecar
        is_rewritten = sent.host != received.host
        if not (has_sidecar and is_rewritten and self._topology.is_second_hop(received.entry)):
            return None
        meshed = replace(sent, entry=MESH, port=split.port)
        return meshed if isinstance(self._match(meshed, None)[1], Hop) else None

    def _find_only_table(self, table: Table, split: WeightedBackend, sent: Request) -> Table | None:
        """Return Istio's routes if a VirtualService forwards to a gateway that has no others."""
        if table.provider != _ISTIO or not self._is_istio_only(split.target):
            return None
        tables = self._list_tables(sent.bare_host)
        return next((item for item in tables if item.provider == _ISTIO), Table(_ISTIO, ()))
