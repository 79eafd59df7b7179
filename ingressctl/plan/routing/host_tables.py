"""Build and cache route tables per host.

Only the objects that mention a host are parsed, along with the routes Knative would create for it,
so the cost of a trace does not grow with the number of services. If many wildcard routes would be
parsed again for each of many hosts, those hosts share one table of all objects instead.
"""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from itertools import chain

from ingressctl.api.formats.network import urls
from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.model_host import lists_models
from ingressctl.api.records import replace
from ingressctl.api.refs import (
    Raw,
    Ref,
    annotations_of,
    controller_of,
    controller_ref,
    group_of,
    kind_of,
    ref_of,
)
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import KNATIVE_INGRESS, KNATIVE_SERVICE
from ingressctl.core.provider import list_route_kinds
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.table import Request, Table, UnknownRoute, VirtualHost, host_matches
from ingressctl.plan.checks import rule_coverage
from ingressctl.plan.routing import knative_ingresses, predicted_routes, references
from ingressctl.plan.routing.host_index import HostIndex
from ingressctl.sources.knative.domain_mapping import checks as mapping_checks
from ingressctl.sources.kserve.common import configuration as config

_NAME = re.compile(r"\.Name\b")
_MAX_REPEATED_WILDCARDS = 8
"""Up to this many wildcard routes may be parsed again for every host."""


class HostTables:
    """The route tables of a snapshot, built on demand per host.

    `carried` holds the tables of providers without Kubernetes objects. `sources` limits the Knative
    Services and DomainMappings whose routes are predicted.
    """

    def __init__(
        self, reader: Reader, carried: tuple[Table, ...], sources: Iterable[Raw] | None = None
    ) -> None:
        self.knative = predicted_routes.complete(reader, sources)
        self.reader = reader = self.knative.reader
        self._carried = carried
        domain = reader.settings.cluster_domain
        self._indexes = {
            name: HostIndex(_list_route_objects(name, reader), cluster_domain=domain)
            for name, provider in sorted(reader.providers.items())
            if provider.kinds
        }
        self._mappings: dict[str, list[Ref]] = {}
        for ref in map(ref_of, reader.list(mapping_checks.KIND)):
            self._mappings.setdefault(ref.name, []).append(ref)
        self._childless_ingresses = knative_ingresses.index_childless(reader)
        self._emitted: dict[Ref, tuple[Raw, ...]] = {}
        self._tables: dict[str, tuple[Table, ...]] = {}
        self._shared_tables: dict[tuple[str, tuple[int, ...]], Table] = {}
        self._complete_tables: dict[str, Table] = {}
        self._repeated: Counter[str] = Counter()
        self._groups = _list_groups(reader)

    @property
    def has_knative(self) -> bool:
        """Whether the snapshot contains Knative Services or KIngresses."""
        return self.reader.has_any(KNATIVE_SERVICE) or self.reader.has_any(KNATIVE_INGRESS)

    def get_for_host(self, host: str) -> tuple[Table, ...]:
        """Return one table per provider for a lowercase host without a port."""
        if host not in self._tables:
            knative_routes = tuple(self._emit_missing_routes(host))
            by_host = (self._get_table(name, host, knative_routes) for name in self._indexes)
            self._tables[host] = (*self._carried, *by_host)
        return self._tables[host]

    def build_all(self) -> tuple[Table, ...]:
        """Return one table per provider, covering all hosts."""
        return (*self._carried, *read_all(self.reader))

    def check_domain_claims(self, host: str) -> Iterator[Finding]:
        """Report the DomainMappings of a host that lack a claim."""
        for ref in self._mappings.get(host, ()):
            if finding := mapping_checks.check_claim(ref, self.reader):
                yield finding

    def _emit_missing_routes(self, host: str) -> Iterator[Raw]:
        """Yield the objects of the host's KIngresses, if the snapshot lacks them."""
        for ingress in self._childless_ingresses.get(host, ()):
            if (ref := ref_of(ingress)) not in self._emitted:
                self._emitted[ref] = knative_ingresses.emit(ingress, self.reader).objects
            yield from self._emitted[ref]

    def _get_table(self, name: str, host: str, knative_routes: tuple[Raw, ...]) -> Table:
        """Return a provider's table for a host. The hosts of one service usually share it."""
        index = self._indexes[name]
        if (wildcards := index.count_wildcards(host)) > _MAX_REPEATED_WILDCARDS:
            self._repeated[name] += wildcards
            if self._repeated[name] > 2 * len(index.objects):
                return self._get_complete_table(name)
        objects = (*index.find(host).values(), *knative_routes)
        key = (name, tuple(map(id, objects)))  # the snapshot and `_emitted` keep them alive
        if key not in self._shared_tables:
            self._shared_tables[key] = _read_table(name, objects, self.reader, self._groups)
        return self._shared_tables[key]

    def _get_complete_table(self, name: str) -> Table:
        if name not in self._complete_tables:
            emitted = chain.from_iterable(map(self._emit_missing_routes, self._childless_ingresses))
            objects = (*self._indexes[name].objects, *{id(obj): obj for obj in emitted}.values())
            self._complete_tables[name] = _read_table(name, objects, self.reader, self._groups)
        return self._complete_tables[name]


def read_all(reader: Reader) -> tuple[Table, ...]:
    """Return one table per provider for the route objects of a snapshot."""
    groups = _list_groups(reader)
    return tuple(
        _read_table(name, _list_route_objects(name, reader), reader, groups)
        for name, provider in sorted(reader.providers.items())
        if provider.kinds
    )


def read_with_predictions(reader: Reader) -> tuple[Table, ...]:
    """Return the tables of the stored route objects, and one of the routes that Knative would add.

    The predicted objects do not exist yet, so their rules name the Knative Service or
    DomainMapping. They replace the stored routes that a change makes Knative rewrite.
    """
    completion = predicted_routes.complete(reader)
    sources = completion.map_sources()
    stored: list[Table] = []
    predicted: list[VirtualHost] = []
    for table in read_all(completion.reader):
        kept = (_keep_stored_rules(host, sources) for host in table.hosts)
        refusals = tuple(item for item in table.refusals if item.source not in sources)
        stored.append(replace(table, hosts=tuple(kept), refusals=refusals) if sources else table)
        predicted += (
            _keep_predicted_rules(host, sources)
            for host in table.hosts
            if any(rule.source in sources for rule in host.rules)
        )
    unknown = tuple(
        UnknownRoute(ref, reason)
        for ref, item in completion.predictions.items()
        if (reason := item.failure or item.unknown)
    )
    return (*stored, Table(predicted_routes.PROVIDER, tuple(predicted), unknown=unknown))


def _keep_stored_rules(host: VirtualHost, sources: Mapping[Ref, Ref]) -> VirtualHost:
    return replace(host, rules=tuple(rule for rule in host.rules if rule.source not in sources))


def _keep_predicted_rules(host: VirtualHost, sources: Mapping[Ref, Ref]) -> VirtualHost:
    rules = tuple(
        replace(rule, source=sources[rule.source])
        for rule, _ in rule_coverage.list_applicable(host)
        if rule.source in sources
    )
    return replace(host, rules=rules)


def _list_route_objects(provider: str, reader: Reader) -> tuple[Raw, ...]:
    kinds = list_route_kinds(reader.providers[provider])
    return tuple(obj for kind in kinds for obj in reader.list(kind))


def _list_groups(reader: Reader) -> set[str]:
    return set(map(group_of, {str(obj.get("apiVersion")) for obj in reader.snapshot}))


def _read_table(name: str, objects: tuple[Raw, ...], reader: Reader, in_use: set[str]) -> Table:
    """Parse objects into a table, which is empty if the provider's API is not in use."""
    provider = reader.providers[name]
    groups = {group for group, _ in provider.kinds if group}
    if groups & in_use or any(ref_of(obj).group in groups for obj in objects):
        return provider.read(objects, reads=reader)
    return Table(name, ())


def is_only_entry(obj: Raw, reader: Reader) -> bool:
    """Return whether no owner has a route of its own in front of a Knative object."""
    owner = reader.get(controller_ref(obj) or ref_of(obj))
    if not controller_of(obj) or owner is None or kind_of(owner) != inferenceservices.KIND:
        return not controller_of(obj)
    return config.load_ingress_or_default(reader).disableIstioVirtualHost


def relevant(
    refs: Iterable[Ref], request: Request, world: Snapshot, settings: Settings
) -> frozenset[Ref]:
    """Drop the InferenceServices and graphs that cannot affect the request.

    This lets `explain` reconcile a few services instead of all of them. It relies on an object's
    name appearing in its hosts and paths, so nothing is dropped if a template omits the name. The
    targets of a kept graph and of user-written routes are kept too.
    For the model host, its members are kept.
    """
    candidates = frozenset(refs)
    try:
        ingress = config.load_ingress(Reader(world, settings, providers={}))
    except configmaps.ConfigError:
        return candidates
    if not _has_name_in_templates(ingress):
        return candidates
    referenced = references.list_names(world)
    # Any service can declare the host of pathTemplate, and so hide a user's wildcard route there.
    # Without path routes, each also has a catch-all rule there.
    if _is_shared_host(request.bare_host, ingress):
        has_catch_alls = not settings.is_enabled(Switch.PATH_PREFIX_ROUTING)
        if has_catch_alls or referenced or not _is_any_named(candidates, request.path):
            return candidates
    text = f"{request.bare_host} {request.path}".lower()
    is_for_models = bool(ingress.modelHost) and request.bare_host.startswith(ingress.modelHost)

    def may_serve(ref: Ref) -> bool:
        if ref.group_kind not in _NAME_IN_HOST_KINDS or ref.name in text or ref.name in referenced:
            return True
        return is_for_models and lists_models(world.get(ref) or {})

    kept = frozenset(filter(may_serve, candidates))
    if request.headers:
        kept |= _find_callers_of_tagged(candidates, kept, world)
    return kept | (candidates & _find_graph_targets(kept, world))


def _has_name_in_templates(ingress: configmaps.IngressConfig) -> bool:
    """Return whether every generated host and path contains its object's name."""
    templates = (ingress.domainTemplate, *filter(None, [ingress.pathTemplate]))
    return all(_NAME.search(template) for template in templates)


def _is_shared_host(host: str, ingress: configmaps.IngressConfig) -> bool:
    """Return whether services share this host, each with a path from `pathTemplate`."""
    if not ingress.pathTemplate:
        return False
    shared = ingress.pathTemplateHosts or (ingress.ingressDomain,)
    names = (*shared, *ingress.additionalIngressDomains)
    return any(host_matches(name.lower(), host) for name in names)


def _is_any_named(refs: Iterable[Ref], path: str) -> bool:
    """Return whether a path contains the name of one of the services or graphs."""
    return any(ref.group_kind in _NAME_IN_HOST_KINDS and ref.name in path for ref in refs)


def _find_callers_of_tagged(
    candidates: Iterable[Ref], services: Iterable[Ref], world: Snapshot
) -> set[Ref]:
    """Return the graphs among `candidates` that call one of the `services` with tag routing.

    Which tags a service refuses depends on the other steps of the graphs that call it.
    """
    tagged = {
        ref
        for ref in services
        if inferenceservices.TAG_ANNOTATION in annotations_of(world.get(ref) or {})
    }
    if not tagged:
        return set()
    return {ref for ref in candidates if tagged & _find_graph_targets((ref,), world)}


_NAME_IN_HOST_KINDS = (inferenceservices.KIND, inferencegraphs.KIND)
"""Kinds whose hosts contain the object's name."""


def _find_graph_targets(refs: Iterable[Ref], snapshot: Snapshot) -> frozenset[Ref]:
    """Return the services and graphs that the graphs in `refs` call, transitively."""
    found: set[Ref] = set()
    pending = [ref for ref in refs if ref.group_kind == inferencegraphs.KIND]
    while pending:
        ref = pending.pop()
        spec = inferencegraphs.parse_lenient(snapshot.get(ref) or {})
        for target in inferencegraphs.iter_targets(spec) if spec is not None else ():
            found.update(_list_addressed(target.serviceUrl, snapshot))
            for kind, name in zip(
                _NAME_IN_HOST_KINDS, (target.serviceName, target.graphName), strict=True
            ):
                other = Ref(*kind, ref.namespace, name)
                if name and other not in found:
                    found.add(other)
                    pending += [other] if kind == inferencegraphs.KIND else []
    return frozenset(found)


def _list_addressed(url: str, snapshot: Snapshot) -> Iterator[Ref]:
    """Yield the InferenceServices whose name is part of a URL's host."""
    host = urls.get_host(url)
    for ref in map(ref_of, snapshot.list(inferenceservices.KIND)) if host else ():
        if ref.name in host:
            yield ref
