"""List every way in which a request from outside the cluster reaches a service.

A visibility label or an API key covers only the service's own hosts. A DomainMapping, a graph or a
user's route may publish it as well. So the requests that tell the rules of each public host apart
are walked to their backends, and on through whatever those call.
"""

from collections.abc import Collection, Iterable, Iterator
from functools import partial
from itertools import chain, product

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.kserve import inferencegraphs, inferenceservices, route_labels
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Kind, Raw, Ref, group_of, kind_of, owner_of, ref_of
from ingressctl.core.access import policy
from ingressctl.core.kinds import (
    DOMAIN_MAPPING,
    GATEWAY,
    KNATIVE_SERVICE,
    LLM_INFERENCE_SERVICE,
    SERVICE,
)
from ingressctl.core.model import Access, Service
from ingressctl.core.provider import list_route_kinds
from ingressctl.core.routing import envoy_proxies
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import Hop, Request, Table, VirtualHost, host_matches
from ingressctl.plan.explain.checks import gateway_checks
from ingressctl.plan.manifests import ownership
from ingressctl.plan.routing import knative_ingresses, predicted_routes
from ingressctl.plan.routing.host_tables import HostTables
from ingressctl.plan.simulate import openshift_ai, serving_storage
from ingressctl.plan.traffic import backend_owners, probes
from ingressctl.plan.traffic.arrivals import Arrival, Arrivals
from ingressctl.plan.traffic.routing_state import RoutingState
from ingressctl.providers.gateway_api.envoy_gateway import behavior

KINDS = (*route_labels.BY_KIND, KNATIVE_SERVICE, LLM_INFERENCE_SERVICE)
"""The kinds that have entry points."""

_EXTERNAL_TYPES = ("LoadBalancer", "NodePort")


class EntryPoint(Record):
    """One way from outside the cluster to a service."""

    service: Ref
    workload: Ref
    """The object of the service at which requests end, such as a component's Knative Service."""
    publisher: Ref
    """The object that opens the way. For its own hosts, that is the service."""
    address: str
    """A URL, or the name of a Service with an external address."""
    request: Request | None = None
    """A request that demonstrates it, unless no gateway is involved."""
    graphs: tuple[Ref, ...] = ()
    """The graphs whose routers pass the request on."""
    access: Access | None = None
    """The policy of ingressctl that demands credentials on the way."""
    guard: Ref | None = None
    """The gateway's own policy that keeps anonymous clients out, or the service whose pods do."""
    placeholder: Ref | None = None
    """The placeholder Service of a private tag or host that this way publishes."""

    @property
    def is_anonymous(self) -> bool:
        """Whether a request needs no credentials."""
        return self.access is None and self.guard is None


class Survey(Record):
    """The entry points of some services, and why there may be others."""

    points: tuple[EntryPoint, ...]
    unknown: tuple[str, ...] = ()


def find(
    services: Collection[Ref],
    reader: Reader,
    carried: tuple[Table, ...],
    *,
    with_own: bool = True,
    forbidden: Collection[Kind] = (),
) -> Survey:
    """Return the entry points of services. `carried` holds the tables of ingressctl's proxies.

    Without `with_own`, the hosts that InferenceServices publish themselves may be left out.
    `forbidden` has the kinds that the user may not list.
    """
    tables = HostTables(_add_missing_routes(_omit_other_services(services, reader)), carried)
    state = RoutingState(tables.build_all(), tables.reader)
    finder = _Finder(state, services, with_own=with_own or bool(state.topology.shared))
    # Many requests take the same way. Keep the one that a client is most likely to send.
    points: dict[tuple[object, ...], EntryPoint] = {}
    for point in sorted(finder.iter_points(), key=partial(_rank_request, reader=reader)):
        points.setdefault(_identify(point), point)
    unknown = {
        *_iter_unknown_routes(state, tables),
        *_iter_unread_kinds(forbidden, reader),
        *_iter_bare_exports(services, reader),
        *finder.iter_exposed_gateways(),
    }
    return Survey(tuple(sorted(points.values(), key=_get_sort_key)), tuple(sorted(unknown)))


def _iter_unknown_routes(state: RoutingState, tables: HostTables) -> Iterator[str]:
    for table in state.tables:
        yield from (f"{route.source}: {route.reason}" for route in table.unknown)
    for ref, prediction in tables.knative.predictions.items():
        if prediction.unknown:
            yield f"{ref}: {prediction.unknown}"


def _iter_unread_kinds(forbidden: Collection[Kind], reader: Reader) -> Iterator[str]:
    publishing = {DOMAIN_MAPPING, inferencegraphs.KIND, SERVICE}
    for provider in reader.providers.values():
        publishing.update(list_route_kinds(provider))
    if names := sorted({name for _, name in publishing.intersection(forbidden)}):
        yield f"{', '.join(names)}: no permission to list them"


def _iter_bare_exports(services: Collection[Ref], reader: Reader) -> Iterator[str]:
    """Report the services that a dump has with a URL, but without any of their objects."""
    for obj in filter(None, map(reader.get, services)):
        if (
            kind_of(obj) != KNATIVE_SERVICE
            and get_text(obj, "status", "url")
            and not reader.owned(owner_of(obj))
        ):
            yield f"{ref_of(obj)}: the input has none of its routes or workloads"


def _rank_request(point: EntryPoint, reader: Reader) -> tuple[int, bool, bool]:
    """Prefer a request without headers, whose path a rule names, below the service's own URL."""
    request = point.request or Request("", "", "/")
    url = get_text(reader.get(point.service), "status", "url")
    own_path = "/" + url.partition("://")[2].partition("/")[2]
    is_own = request.path.startswith(own_path)
    return len(request.headers), point.address.endswith("*"), not is_own


def _identify(point: EntryPoint) -> tuple[object, ...]:
    request = point.request
    listener = request and (request.entry, request.scheme, request.host, request.port)
    return point.workload, point.publisher, listener, point.is_anonymous, point.placeholder


def _get_sort_key(point: EntryPoint) -> tuple[bool, Ref, str]:
    return point.publisher != point.service, point.publisher, point.address


def _omit_other_services(services: Collection[Ref], reader: Reader) -> Reader:
    """Return a reader without other InferenceServices' objects, which saves reading them.

    Their routes lead only to their own pods.
    """
    snapshot = reader.snapshot
    others = [
        ref for ref in map(ref_of, snapshot.list(inferenceservices.KIND)) if ref not in services
    ]
    if not others:
        return reader
    narrowed = snapshot.overlay((), without=ownership.iter_descendants(others, snapshot))
    narrowed = narrowed.overlay(
        (), without=serving_storage.list_orphaned_routes(snapshot, narrowed)
    )
    return Reader(narrowed, reader.settings, providers=reader.providers)


def _add_missing_routes(reader: Reader) -> Reader:
    """Add the route objects of the KIngresses that the snapshot has without them."""
    by_host = knative_ingresses.index_childless(reader)
    ingresses = {ref_of(obj): obj for listed in by_host.values() for obj in listed}
    if not ingresses:
        return reader
    outputs = (knative_ingresses.emit(obj, reader) for obj in ingresses.values())
    completed = reader.snapshot.overlay(obj for output in outputs for obj in output.objects)
    return Reader(completed, reader.settings, providers=reader.providers)


class _Finder:
    """Walks requests from the public gateways, and from the routers that they reach."""

    def __init__(self, state: RoutingState, services: Collection[Ref], *, with_own: bool) -> None:
        self._state, self._reader = state, state.reader
        self._services = services
        self._with_own = with_own
        self._arrivals = Arrivals(state)

    def iter_points(self) -> Iterator[EntryPoint]:
        """Yield the entry points of the services, with repetitions."""
        for pattern, virtual_hosts in self._state.hosts.items():
            requests = (
                request
                for item in virtual_hosts
                if any(self._may_publish(rule.source) for rule in item.rules)
                for request in self._iter_requests(pattern, item)
            )
            for request, url in requests:
                yield from self._iter_routed(request, url)
        for service in self._reader.list(SERVICE):
            yield from self._iter_unrouted(service)
        for mapping in self._reader.list(DOMAIN_MAPPING):
            if ref_of(mapping).name not in self._state.hosts:
                yield from self._iter_mapped(mapping)

    def iter_exposed_gateways(self) -> Iterator[str]:
        """Report the local gateways of the services that a load balancer may make reachable."""
        entries = {
            entry
            for item in chain.from_iterable(self._state.hosts.values())
            if any(self._arrivals.find_root(rule.source) in self._services for rule in item.rules)
            for entry in self._state.list_gateways(item, is_public=False)
        }
        for entry in entries:
            gateway = self._reader.get(Ref(*GATEWAY, *entry.rpartition("/")[::2]))
            is_envoy = behavior.is_serving(entry, self._reader)
            proxy = gateway and is_envoy and envoy_proxies.read_exposure(gateway, self._reader)
            if proxy and proxy.service_type != "ClusterIP":
                yield f"cluster-local hosts: {entry} has a Service of type {proxy.service_type}"
            elif reason := gateway_checks.find_exposure(entry, self._state.topology):
                yield f"cluster-local hosts: {reason}"

    def _may_publish(self, route: Ref) -> bool:
        root = self._arrivals.find_root(route)
        if root.group_kind != inferenceservices.KIND:
            return True
        return self._with_own and root in self._services

    def _iter_requests(
        self, pattern: str, virtual_host: VirtualHost
    ) -> Iterator[tuple[Request, str]]:
        """Yield the requests that distinguish a host's rules at each public listener, with URLs."""
        gateways = self._state.list_gateways(virtual_host, is_public=True)
        if not gateways:
            return
        for host in self._list_hosts(pattern, virtual_host):
            matches = probes.list_matches(self._state.collect_hops(host))
            name = host.replace("*", probes.WILDCARD_LABEL)
            for scheme, port in probes.list_listeners([virtual_host], matches):
                origin = _format_origin(scheme, host, port)
                for gateway, probe in product(gateways, probes.list_probes(matches)):
                    request = replace(probe, host=name, entry=gateway, scheme=scheme, port=port)
                    yield request, origin + probes.format_path(probe.path, matches)

    def _list_hosts(self, pattern: str, virtual_host: VirtualHost) -> list[str]:
        """Return the hosts to try. A wildcard may hand any host that it matches to a gateway."""
        state = self._state
        if not pattern.startswith("*"):
            return [] if state.is_short_form(pattern) else [pattern]
        hosts = [pattern, *probes.list_authorities(pattern, [virtual_host])]
        if any(pattern in state.list_next_hosts(rule, pattern) for rule in virtual_host.rules):
            hosts += (host for host in state.hosts if host_matches(pattern, host))
        return [host for host in dict.fromkeys(hosts) if not state.is_short_form(host)]

    def _iter_routed(self, request: Request, url: str) -> Iterator[EntryPoint]:
        """Yield an entry point for each of the services that one request can reach."""
        step = self._state.walk(request)
        if not isinstance(step.answer, Hop):
            return
        rule = step.answer.rule
        # A route to the second hop may be shared, so the owner of the rule there is the publisher.
        source = rule.source
        for later in (edge.then for edge in step.edges if edge.then):
            is_hop = self._state.topology.is_public_hop(later.request.entry)
            if is_hop and isinstance(later.answer, Hop):
                source = later.answer.rule.source
        publisher, topology = self._arrivals.find_root(source), self._state.topology
        is_generated = publisher.group_kind in KINDS
        if is_generated and topology.exposes_local_host(request.entry, request.host):
            publisher = topology.find_definition(request.entry)  # no label closes this host
        for arrival in self._select_arrivals(self._arrivals.iter_direct(step)):
            point = self._build_point(arrival, publisher, url)
            guard = self._state.find_guard(request, rule) or point.guard
            yield replace(point, request=request, guard=guard)

    def _iter_unrouted(self, service: Raw) -> Iterator[EntryPoint]:
        """Yield the entry points of a Service that has an external address of its own."""
        ref, kind = ref_of(service), get_text(service, "spec", "type")
        if kind in _EXTERNAL_TYPES:
            address = f"{kind} {ref.name}"
        elif get_mapping(service, "spec").get("externalIPs"):
            address = f"externalIPs of {ref.name}"
        else:
            return
        workloads = backend_owners.list_workloads(Service(ref.namespace, ref.name), self._reader)
        for arrival in self._select_arrivals([Arrival(ref_of(obj)) for obj in workloads]):
            yield self._build_point(arrival, ref, address)

    def _iter_mapped(self, mapping: Raw) -> Iterator[EntryPoint]:
        """Yield a DomainMapping's entry points from its spec, if its routes are unknown."""
        ref, fields = ref_of(mapping), get_mapping(mapping, "spec", "ref")
        group = group_of(get_text(fields, "apiVersion"))
        target = Ref(group, get_text(fields, "kind"), ref.namespace, get_text(fields, "name"))
        for arrival in self._select_arrivals(self._arrivals.call_address(target)):
            yield self._build_point(arrival, ref, f"http://{ref.name}/")

    def _build_point(self, arrival: Arrival, publisher: Ref, address: str) -> EntryPoint:
        service = self._arrivals.find_root(arrival.workload)
        first = next(iter(arrival.graphs), service)
        return EntryPoint(
            service=service,
            workload=arrival.workload,
            publisher=publisher,
            address=address,
            graphs=arrival.graphs,
            placeholder=arrival.placeholder,
            access=arrival.access or _find_inherited(publisher, first, self._reader),
            guard=first if self._has_auth_proxy(first) else None,
        )

    def _has_auth_proxy(self, ref: Ref) -> bool:
        reader = self._reader
        return openshift_ai.requires_token(reader.get(ref) or {}, reader.snapshot, reader.settings)

    def _select_arrivals(self, direct: Iterable[Arrival]) -> Iterator[Arrival]:
        for arrival in self._arrivals.follow_graphs(direct):
            if self._arrivals.find_root(arrival.workload) in self._services:
                yield arrival


def _find_inherited(publisher: Ref, target: Ref, reader: Reader) -> Access | None:
    """Return the policy that a DomainMapping gets if ingressctl serves it.

    Predicted routes are those of Knative's own network layers, and so lack it.
    """
    mapping = reader.get(publisher) if publisher.group_kind == DOMAIN_MAPPING else None
    if mapping is None or not predicted_routes.is_served_by_ingressctl(mapping, reader):
        return None
    declared = (policy.read_declared(obj) for obj in (mapping, reader.get(target) or {}))
    return next((access for access in declared if access and access.requires_credentials), None)


def _format_origin(scheme: str, host: str, port: int) -> str:
    is_default = (scheme, port) in probes.DEFAULT_LISTENERS
    return f"{scheme}://{host}" if is_default else f"{scheme}://{host}:{port}"
