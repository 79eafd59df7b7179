"""Sum up where requests end, given all route tables of one snapshot."""

import math
from collections.abc import Container, Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cache, lru_cache, partial
from itertools import filterfalse

from ingressctl.api.formats.go import durations
from ingressctl.api.formats.regexes import re2
from ingressctl.api.refs import Ref
from ingressctl.core import table as evaluator
from ingressctl.core.kinds import AUTHORIZATION_POLICY, HTTP_ROUTE, INGRESS
from ingressctl.core.model import Redirect, Service, SetHeaders, WeightedBackend
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import Hop, NoRoute, Request, Table, TableRule, VirtualHost
from ingressctl.plan.describe import route_rows
from ingressctl.plan.explain import mistaken_backends, uncertainty
from ingressctl.plan.explain.checks import authorization, policy_rules
from ingressctl.plan.explain.checks.outages import Outage, Outages
from ingressctl.plan.explain.walker import Edge, Step, Walker
from ingressctl.plan.manifests import ownership
from ingressctl.plan.routing import cluster_dns, gateway_topology, security_policies
from ingressctl.plan.traffic.backend_changes import BackendChanges
from ingressctl.plan.traffic.model import Destination, Shares
from ingressctl.providers.gateway_api.envoy_gateway import policies
from ingressctl.providers.ingress import read as ingresses


@dataclass(slots=True)
class _Trace:
    """The results accumulated over the hops of one request."""

    known_hosts: Container[str]
    backends: dict[str, float] = field(default_factory=dict)
    targets: dict[str, WeightedBackend] = field(default_factory=dict)
    mirrors: dict[str, float] = field(default_factory=dict)
    services: list[Ref] = field(default_factory=list)
    paths: set[str] = field(default_factory=set)
    headers: Mapping[str, str] = field(default_factory=dict)
    timeout: float | None = None
    is_answered: bool = False
    error_percent: float = 0
    deciding: TableRule | None = None
    """The rule at the second hop, if the first gateway only forwards to it."""

    def add(self, backend: str, share: float, *, is_answered: bool) -> None:
        self.backends[backend] = self.backends.get(backend, 0) + share
        self.is_answered |= is_answered
        if not is_answered:
            self.error_percent += share

    def add_backend(self, edge: Edge, share: float, note: str) -> None:
        if edge.location:
            self.add(f"redirect {edge.location}", share, is_answered=True)
        elif edge.refusal:
            self.add(f"status {edge.refusal.status}", share, is_answered=False)
        elif edge.is_loop:
            self.add("routing loop", share, is_answered=False)
        else:
            name = format_backend(edge.split) + (f" ({note})" if note else "")
            self.add(name, share, is_answered=True)
            self.targets[name] = edge.split
            self.paths.add(edge.sent.path)
            self.headers = edge.sent.headers
            self.services += iter_services((edge.split,))


class RoutingState:
    """The route tables of a snapshot. `hosts` maps each host pattern to its virtual hosts."""

    def __init__(self, tables: Iterable[Table], reader: Reader) -> None:
        self.reader = reader
        self.tables = tuple(tables)
        self.topology = gateway_topology.discover(reader)
        self.hosts: dict[str, list[VirtualHost]] = {}
        self._active = [table for table in self.tables if table.hosts]
        self._undecided = list(filter(_has_undecided_rules, self._active))
        self._operations: dict[str, list[tuple[str, str]]] = {}
        self._owners: dict[Ref, Ref] = {}
        self._walker = Walker(self.topology, lambda _: self._active, evaluate=self._evaluate)
        self._outages = Outages(self.topology)
        self._has_guards = reader.has_any(policies.SECURITY) or authorization.has_policies(reader)
        self._gateway_pods = cache(partial(authorization.find_gateway_pods, reader=reader))
        self._judge = cache(partial(mistaken_backends.judge, reader=reader))
        self.backend_changes: BackendChanges | None = None
        """Set on the later of two states, whose requests fail at the backends that were broken."""
        self.possible_outages: dict[tuple[Ref, str], Outage] = {}
        """The possible outages that resolved requests have met, by Service and reason."""
        self._next_hosts: dict[object, list[str]] = {}
        self._table_of: dict[int, Table] = {}
        for table in self._active:
            for virtual_host in table.hosts:
                self._table_of[id(virtual_host)] = table
                for host in virtual_host.hosts:
                    self.hosts.setdefault(host.lower() or "*", []).append(virtual_host)
        self._has_wildcards = any(host.startswith("*") for host in self.hosts)

    def is_public(self, gateway: str) -> bool:
        """Return whether the gateway is reachable from outside the cluster."""
        return gateway not in self.topology.private

    def list_gateways(self, host: VirtualHost, *, is_public: bool) -> list[str]:
        """Return the public or the private gateways at which clients reach a virtual host."""
        addressed = filterfalse(self.topology.is_second_hop, host.entries or ("",))
        return [name for name in addressed if self.is_public(name) == is_public]

    def is_short_form(self, host: str) -> bool:
        """Return whether the host abbreviates an in-cluster host that has routes."""
        return (
            f"{host.removesuffix('.svc')}.svc.{self.reader.settings.cluster_domain}" in self.hosts
        )

    def find_virtual_hosts(self, host: str) -> list[VirtualHost]:
        """Return the virtual hosts that match a host at any gateway."""
        if not self._has_wildcards:
            return self.hosts.get(host, [])
        patterns = dict.fromkeys(evaluator.patterns(host))
        return [item for pattern in patterns for item in self.hosts.get(pattern, ())]

    def find_owner(self, ref: Ref) -> Ref:
        """Return the top of an object's owner chain."""
        if ref not in self._owners:
            *_, owner = ownership.iter_owner_chain(ref, self.reader.snapshot)
            self._owners[ref] = owner
        return self._owners[ref]

    def list_next_hosts(self, rule: TableRule, host: str) -> list[str]:
        """Return the hosts under which a rule forwards requests to another gateway."""
        key = (rule.splits, rule.filters, host)  # many rules differ only in their matches
        if (found := self._next_hosts.get(key)) is None:
            found = self._next_hosts[key] = self._find_next_hosts(rule, host)
        return found

    def _find_next_hosts(self, rule: TableRule, host: str) -> list[str]:
        splits = [split for split in rule.splits if self._walker.find_gateway(split.target)]
        if not splits:
            return []
        with suppress(re2.PatternError):
            host = evaluator.apply_filters(Request("GET", host, "/"), rule.filters, None)[0]
        hosts = (evaluator.set_headers({}, SetHeaders(split.headers), host) for split in splits)
        return [name.partition(":")[0].lower() for name in hosts]

    def collect_hops(self, host: str) -> list[VirtualHost]:
        """Return the virtual hosts of the host and of every host that it forwards to."""
        found, pending, seen = [], [host], {host}
        while pending:
            current = pending.pop()
            for item in self._iter_selectable(current):
                found.append(item)
                names = {
                    name for rule in item.rules for name in self.list_next_hosts(rule, current)
                }
                pending += sorted(names - seen)
                seen |= names
        return found

    def _iter_selectable(self, host: str) -> Iterator[VirtualHost]:
        """Yield a host's virtual hosts, without the wildcards that a more specific one hides."""
        taken: set[object] = set()
        for pattern in dict.fromkeys(evaluator.patterns(host)) if self._has_wildcards else (host,):
            listeners = []
            for item in self.hosts.get(pattern, ()):
                listener = (id(self._table_of[id(item)]), item.entries, item.ports, item.scheme)
                if listener not in taken:
                    yield item
                if pattern == host or not item.one_label:
                    listeners.append(listener)
            taken.update(listeners)

    def walk(self, request: Request, provider: str = "") -> Step:
        """Follow a request from its gateway, as if it had valid credentials.

        `provider` limits the first gateway's routes, if it has any.
        """
        tables = (item for item in self._active if item.provider == provider)
        return self._walker.walk(request, next(tables, None) if provider else None)

    def resolve(
        self, request: Request, known_hosts: Container[str] = (), provider: str = ""
    ) -> Destination | None:
        """Return where the request ends, or None if it only gets errors.

        A later hop without routes for its host may just be missing from the input. It counts as an
        error only if the host is among `known_hosts`. `provider` limits the first gateway's routes.
        """
        tables = (*self._active, Table(cluster_dns.PROVIDER, ()))  # the last one has no routes
        table = next((item for item in tables if item.provider == provider), None)
        if provider and table is None:
            return None
        step = self._walker.walk(request, table)
        if not isinstance(hop := step.answer, Hop):
            return self._resolve_undecided(request)
        trace = _Trace(known_hosts)
        self._sum_up(step, hop, 100.0, trace, is_first=True)
        if not trace.is_answered:
            return None
        rule = trace.deciding or hop.rule
        return Destination(
            gateway=request.entry,
            owner=self.find_owner(rule.source),
            rule=rule,
            match=_format_match(rule, request),
            backends=_sort_shares(trace.backends),
            services=tuple(trace.services),
            timeout=trace.timeout,
            paths=tuple(sorted(trace.paths)),
            mirrors=_sort_shares(trace.mirrors),
            error_percent=round(trace.error_percent, 4),
            guard=self.find_guard(request, hop.rule),
            targets=tuple(trace.targets.items()),
            provider=provider,
            headers=trace.headers,
        )

    def find_guard(self, request: Request, rule: TableRule) -> Ref | None:
        """Return the first gateway's own policy that keeps anonymous clients from a rule."""
        if rule.guard or not self._has_guards:
            return rule.guard
        gateway, reader = request.entry, self.reader
        # Envoy Gateway attaches a SecurityPolicy to the route or to its listener.
        if route := reader.snapshot.get(rule.source):
            ports = (request.port,) if request.port else ()
            found = security_policies.find(route, rule.name, gateway, ports, reader)
            if found:
                return found
        # Istio applies its policies to the gateway's pods.
        if not (gateway and self.is_public(gateway) and authorization.has_policies(reader)):
            return None
        is_ingress = rule.source.group_kind == INGRESS
        if route and is_ingress and "istio" not in ingresses.find_controller(route, reader):
            return None
        pods = self._gateway_pods(gateway, is_http_route=rule.source.group_kind == HTTP_ROUTE)
        return authorization.find_restriction(pods, request, reader, gateway)

    def list_guarded_operations(self, gateway: str) -> list[tuple[str, str]]:
        """Return the methods and paths that a gateway's AuthorizationPolicies single out."""
        if gateway not in self._operations and self.reader.has_any(AUTHORIZATION_POLICY):
            pods = [self._gateway_pods(gateway, is_http_route=kind) for kind in (False, True)]
            self._operations[gateway] = [
                operation
                for policy in self.reader.list(AUTHORIZATION_POLICY)
                if any(authorization.match_workload(policy, item, gateway) for item in pods)
                for operation in policy_rules.iter_operations(policy)
            ]
        return self._operations.get(gateway, [])

    def _is_cut_off(self, step: Step, edge: Edge) -> bool:
        """Return whether a backend is certain to fail. An uncertain outage is only recorded."""
        if self.backend_changes and self.backend_changes.find_loss(edge.split):
            return True
        if isinstance(hop := step.answer, Hop) and self._has_mistake(hop.rule, edge.split):
            return True
        outage = self._outages.find(step, edge)
        if outage and not outage.is_certain:
            self.possible_outages[outage.service, outage.reason] = outage
        return bool(outage and outage.is_certain)

    def _has_mistake(self, rule: TableRule, split: WeightedBackend) -> bool:
        """Return whether a user's rule names a Service or a port that its model does not have."""
        return self.find_owner(rule.source) == rule.source and self._judge(split) == "certain"

    def _resolve_undecided(self, request: Request) -> Destination | None:
        """Return an unknown backend if a rule that cannot be evaluated may serve the request."""
        for table in self._undecided:
            for rule, reason in uncertainty.list_undecided_rules(table, request):
                owner, match = self.find_owner(rule.source), _format_match(rule, request)
                backends = ((f"unknown ({reason})", 100.0),)
                return Destination(request.entry, owner, rule, match, backends, (), None, (), ())
        return None

    def _evaluate(self, table: Table, request: Request) -> Hop | NoRoute:
        if hop := table.find_hop(request):
            return hop
        return NoRoute(request.entry, 404, (), next(table.candidates(request), ("",))[0])

    def _sum_up(
        self, step: Step, hop: Hop, share: float, trace: _Trace, *, is_first: bool = False
    ) -> None:
        """Add where a hop sends its `share` of the requests, following the later hops."""
        rule = hop.rule
        if outage := self._outages.find_at_gateway(step):
            self.possible_outages[outage.service, outage.reason] = outage
        # The gateway responds itself.
        if not step.edges:
            trace.add(format_response(rule), share, is_answered=rule.status < 400)
            if hop.location:
                trace.paths.add(hop.path)
            return
        for timeout in filter(None, (rule.timeout, rule.start_timeout)):
            trace.timeout = min(_parse_timeout(timeout), trace.timeout or math.inf)
        for split, fraction in rule.mirrors:
            trace.mirrors[format_backend(split)] = share * fraction
        # Each backend is another gateway, or the end of the request.
        for edge in step.edges:
            if edge.then:
                self._sum_up_next(edge.then, share * edge.share, trace, is_second=is_first)
            elif edge.share:
                self._sum_up_backend(step, edge, share * edge.share, trace)

    def _sum_up_backend(self, step: Step, edge: Edge, share: float, trace: _Trace) -> None:
        is_forwarded = not (edge.location or edge.refusal)
        if is_forwarded and self._is_cut_off(step, edge):
            trace.add("status 503", share, is_answered=False)
            return
        note = self.backend_changes.describe_move(edge.split) if self.backend_changes else ""
        trace.add_backend(edge, share, note)

    def _sum_up_next(self, step: Step, share: float, trace: _Trace, *, is_second: bool) -> None:
        """Add what a later gateway does with the requests that are forwarded to it."""
        request = step.request
        if isinstance(hop := step.answer, Hop):
            if is_second and self.topology.is_second_hop(request.entry):
                trace.deciding = hop.rule
            else:
                trace.services.append(hop.rule.source)
            self._sum_up(step, hop, share, trace)
        elif request.bare_host in trace.known_hosts or self.topology.is_public_hop(request.entry):
            trace.add("status 404", share, is_answered=False)
        else:
            trace.add(f"{request.host} via {request.entry}", share, is_answered=True)
            trace.paths.add(request.path)


def _has_undecided_rules(table: Table) -> bool:
    rules = (rule for host in table.hosts for rule in host.rules)
    return any(match.undecided for rule in rules for match in rule.matches)


def iter_services(splits: Iterable[WeightedBackend]) -> Iterator[Ref]:
    """Yield the backends that are Services."""
    return (split.target.ref for split in splits if isinstance(split.target, Service))


def format_backend(split: WeightedBackend) -> str:
    """Format ``name.namespace:port``."""
    return route_rows.format_backend(split, _NO_NAMESPACE)


_NO_NAMESPACE = Ref("", "", "", "")


def format_response(rule: TableRule) -> str:
    """Describe the response of a rule that forwards nothing."""
    for item in rule.filters:
        if isinstance(item, Redirect):
            scheme, port = item.scheme and f"{item.scheme}://", f":{item.port}" if item.port else ""
            return f"redirect {item.status} {scheme}{item.host}{port}{item.path}".rstrip()
    return f"status {rule.status}"


def _format_match(rule: TableRule, request: Request) -> str:
    for match in rule.matches:
        with suppress(re2.PatternError):
            if len(rule.matches) == 1 or not evaluator.mismatch(match, request):
                return route_rows.format_match(match)
    return "/*"


@lru_cache(maxsize=256)
def _parse_timeout(timeout: str) -> float:
    return durations.parse_seconds(timeout) or math.inf


def _sort_shares(shares: dict[str, float]) -> Shares:
    return tuple([(name, round(shares[name], 4)) for name in sorted(shares)])
