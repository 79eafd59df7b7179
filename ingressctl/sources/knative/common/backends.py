"""Find everything that the routes of a KIngress lead to.

A backend can be an ExternalName Service, a gateway that routes by Host, or the activator, which
routes by header. The search follows all three, in any namespace, until it arrives at pods. It
cannot see through hand-written Endpoints, IP addresses or names outside the cluster's DNS.

A route gets no public host if it ends at a cluster-local service of another namespace, or at
whichever service the client asks for, as when a wildcard host is forwarded to a gateway. Both rules
depend on the switch `kingress-hide-local-hosts`. A cluster-local service of the route's own
namespace is served, because that is how Knative publishes a private service under a custom domain.
"""

from collections.abc import Iterable, Iterator

from ingressctl.api import limits, service_hosts
from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.knative import ingresses, keys, names
from ingressctl.api.kserve import inferencegraphs, inferenceservices, route_labels
from ingressctl.api.refs import Raw, Ref, controller_of, is_alias, kind_of, labels_of, ref_of
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_SERVICE, SERVICE
from ingressctl.core.route_format import Backend, parse_service
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import privacy_signs
from ingressctl.core.source.cluster_local import is_marked_private
from ingressctl.core.status import stored_routes
from ingressctl.extensions.kingress import adapter_registry, classes, routes
from ingressctl.sources.knative.common import direct_mappings

HOLDERS = (inferenceservices.KIND, inferencegraphs.KIND, KNATIVE_SERVICE, ingresses.KIND)
"""The kinds that can declare a policy, in order of precedence."""

MAX_HOPS = 64
"""The most other KIngresses that one search passes through."""

_LABELS = {**route_labels.BY_KIND, KNATIVE_SERVICE: keys.SERVICE}

Lineage = dict[Ref, Raw]
"""An object and all those that it was generated for."""


class BackendSearch:
    """One search from a KIngress or a Knative Service, which may be malformed."""

    def __init__(self, origin: Raw, reader: Reader) -> None:
        self._origin, self._ref, self._reader = origin, ref_of(origin), reader
        self.missing: set[Ref] = set()
        """The objects that were named but do not exist."""
        self.reached: dict[Ref, Lineage] = {self._ref: self._find_lineage(self._ref)}
        self.private: list[Ref] = []
        """The objects of other namespaces that a public rule would expose."""
        self.unbounded = ""
        """Why a public rule could reach any backend, or ""."""
        self._seen: set[Backend] = set()
        self._pending: list[Backend] = []
        self._hops: set[Ref] = set()
        self._is_public = True

    def run(self, retained: Iterable[Backend]) -> None:
        """Search the backends of the spec, and those of the retained routes that predate it."""
        rules = self._list_rules()
        is_private = bool(rules) and all(rule.is_local for rule in rules)
        public = (*_iter_backends(rule for rule in rules if not rule.is_local), *retained)
        self._is_public = not is_private
        copied = direct_mappings.list_copied_routes(self._origin, self._reader) if rules else ()
        for route in copied:
            self._visit_host(f"{labels_of(route)[keys.ROUTE]}.{self._ref.namespace}")
        self._follow((*public, *_iter_revisions(self._origin)))
        self._is_public = False
        self._follow(_iter_backends(rule for rule in rules if rule.is_local))

    def _list_rules(self) -> tuple[ingresses.Rule, ...]:
        """Return the rules of the KIngress at which the search starts.

        An oversized spec has none, unless another controller serves it.
        """
        if self._ref.group_kind != ingresses.KIND:
            return ()
        is_refused = limits.find_violation(self._origin) and adapter_registry.find_class_provider(
            ingresses.get_class(self._origin), self._reader
        )
        return () if is_refused else ingresses.parse_rules(self._origin)

    def _follow(self, backends: Iterable[Backend]) -> None:
        self._pending += backends
        while self._pending:
            backend = self._pending.pop()
            if backend not in self._seen:
                self._seen.add(backend)
                self._visit(backend)

    def _visit(self, backend: Backend) -> None:
        headers = {name.lower(): value for name, value in backend.headers}
        hosts = [value for name, value in backend.headers if name.lower() in ("host", ":authority")]
        revision = Ref(
            *SERVICE,
            headers.get("knative-serving-namespace", ""),
            headers.get("knative-serving-revision", ""),
        )
        if revision.name and revision != backend.service:
            self._reach(revision)
        last = self._resolve(backend.service)
        if self._is_public and not revision.name and self._is_activator(last):
            self.unbounded = f"{last} sends requests to any revision that a client names"
        if not hosts and last.namespace != self._ref.namespace:
            hosts = list(backend.hosts)  # a gateway would route by the client's Host
            if self._is_public and any("*" in host for host in hosts):
                self.unbounded = f"a wildcard host is forwarded to {last} without rewriteHost"
        for host in hosts:
            self._visit_host(host.lower().partition(":")[0].removesuffix("."))

    def _resolve(self, ref: Ref) -> Ref:
        """Follow a chain of ExternalName Services, record each one, and return the last."""
        chain = [ref]
        while (service := self._reach(ref)) is not None and is_alias(service):
            target = self._parse_alias(str(service["spec"].get("externalName") or ""), ref)
            if target is None or target in chain or len(chain) > MAX_HOPS:
                break
            chain.append(ref := target)
        if service is not None and controller_of(service) is None:
            self._reach_selected(service)
        return ref

    def _parse_alias(self, address: str, alias: Ref) -> Ref | None:
        """Return the Service that an ExternalName refers to, if any.

        A pod's name below its Service, as in ``10-0-0-1.iris.ml.svc``, counts as the Service.
        """
        labels = address.lower().removesuffix(".").split(".")
        domain = self._reader.settings.cluster_domain.split(".")
        if labels[-len(domain) :] == domain:
            labels = labels[: -len(domain)]
        if labels[-1:] == ["pod"] and labels[-2:-1] != [alias.namespace] and self._is_public:
            self.unbounded = f"{alias} names a pod of another namespace"
        if labels[-1:] == ["svc"]:
            return parse_service(".".join(labels[-3:-1]), alias.namespace)
        short = parse_service(".".join(labels[-2:]), alias.namespace)
        return short if len(labels) <= 3 and self._reader.exists(short) else None

    def _reach_selected(self, service: Raw) -> None:
        """Follow a Service to the Deployments that it selects.

        A user's own Service can select a model's pods by any of their labels.
        """
        selector = get_mapping(service.get("spec"), "selector")
        workloads = self._reader.list(DEPLOYMENT, ref_of(service).namespace) if selector else ()
        for workload in workloads:
            template = get_mapping(workload.get("spec"), "template")
            if selector.items() <= get_mapping(template.get("metadata"), "labels").items():
                self._reach(ref_of(workload))

    def _visit_host(self, host: str) -> None:
        """Follow a Host header to the objects that it names, and to the KIngresses that have it."""
        service = service_hosts.parse(host)
        namespace, name = service.namespace, service.name
        for kind in (*HOLDERS, SERVICE):
            self._reach(Ref(*kind, namespace, name))
        for ref in dict.fromkeys((Ref(*ingresses.KIND, namespace, name), *self._find_owners(host))):
            ingress = self._reach(ref) if ref != self._ref else None
            if ingress is None:
                continue
            self._hops.add(ref)
            if len(self._hops) > MAX_HOPS:
                self.unbounded = f"it leads through more than {MAX_HOPS} KIngresses"
                return
            self._visit_ingress(ingress, host)

    def _find_owners(self, host: str) -> Iterator[Ref]:
        labels = host.split(".")
        patterns = (host, *(".".join(("*", *labels[start + 1 :])) for start in range(len(labels))))
        served = (
            adapter.ingress_class
            for adapter in adapter_registry.list_enabled_adapters(self._reader).values()
        )
        for ingress_class in dict.fromkeys((ingresses.get_class(self._origin), *served)):
            for pattern in patterns:
                claims = self._reader.claims(classes.get_claim_key(ingress_class, pattern))
                yield from (claim.holder for claim in claims)

    def _visit_ingress(self, ingress: Raw, host: str) -> None:
        rules = ingresses.parse_rules(ingress)
        matching = [rule for rule in rules if host in map(str.lower, rule.hosts)] or rules
        backends = list(_iter_backends(matching))
        published = {
            backend.service for backend in _iter_backends(r for r in rules if not r.is_local)
        }
        if any(backend.service not in published for backend in backends):
            self._report_private(ref_of(ingress))
        self._pending += backends
        if is_paused(ingress) or not ingresses.is_ready(ingress):
            self._pending += stored_routes.iter_backends(ingress, self._reader)

    def _is_activator(self, service: Ref) -> bool:
        return f"{service.namespace}/{service.name}" == self._reader.settings.activator_service

    def _reach(self, ref: Ref) -> Raw | None:
        if ref not in self.reached:
            self.reached[ref] = self._find_lineage(ref)
        lineage = self.reached[ref]
        if ref.namespace != self._ref.namespace:
            for parent in (
                parent for parent, obj in lineage.items() if _is_private(obj, self._reader)
            ):
                self._report_private(parent)
        return lineage.get(ref)

    def _report_private(self, ref: Ref) -> None:
        """Record a private backend that a public KIngress of another namespace reaches.

        A namespace may publish its own private services, as DomainMappings do.
        """
        if self._is_public and ref.namespace != self._ref.namespace:
            self.private.append(ref)

    def _find_lineage(self, start: Ref) -> Lineage:
        lineage: Lineage = {}
        pending = [start]
        while pending:
            ref = pending.pop()
            if ref in lineage or ref in self.missing:
                continue
            obj = self._read(ref)
            if obj is None:
                self.missing.add(ref)
            else:
                lineage[ref] = obj
                pending += _iter_parents(ref, obj)
        return lineage

    def _read(self, ref: Ref) -> Raw | None:
        if ref == self._ref:
            return self._origin
        if ref.group_kind == ingresses.KIND:  # its status tells which routes it still serves
            return self._reader.get(ref)
        return self._reader.get_manifest(ref)


def _is_private(obj: Raw, reader: Reader) -> bool:
    if kind_of(obj) in route_labels.BY_KIND and privacy_signs.find_unenforced_privacy_setting(
        obj, reader
    ):
        return True
    rules = ingresses.parse_rules(obj) if kind_of(obj) == ingresses.KIND else ()
    return is_marked_private(obj) or (bool(rules) and all(rule.is_local for rule in rules))


def _iter_parents(ref: Ref, obj: Raw) -> Iterator[Ref]:
    """Yield the objects that this one was generated for, or whose pods it selects."""
    metadata, is_service = obj["metadata"], ref.group_kind == SERVICE
    selector = get_mapping(obj.get("spec"), "selector") if is_service else {}
    labels = {**selector, **get_mapping(metadata, "labels")}
    for kind, label in _LABELS.items():
        if label in labels:
            yield Ref(*kind, ref.namespace, str(labels[label]))
    for label in (keys.ROUTE, keys.SERVICE) if is_service else ():
        if label in labels:  # has a copy of the annotations, if Knative Services are not watched
            name = names.build_child_name(str(labels[label]), "")
            yield Ref(*ingresses.KIND, ref.namespace, name)
    for owner in metadata.get("ownerReferences") or ():
        kind = kind_of(owner)
        if kind in HOLDERS:
            yield Ref(*kind, ref.namespace, owner.get("name") or "")


def _iter_backends(rules: Iterable[ingresses.Rule]) -> Iterator[Backend]:
    for rule in rules:
        for path in rule.paths:
            rewrite = (("host", path.rewrite_host),) if path.rewrite_host else ()
            for split in path.splits:
                headers = (*rewrite, *path.append_headers.items(), *split.append_headers.items())
                yield Backend(routes.get_service_ref(split), None, headers, rule.hosts or ("*",))


def _iter_revisions(obj: Raw) -> Iterator[Backend]:
    """Yield the Services of the revisions that an object's traffic targets name.

    A Knative Service can send traffic to the revisions of another one.
    """
    for part in ("spec", "status"):
        for target in list_items(obj.get(part), "traffic"):
            if name := target.get("revisionName"):
                yield Backend(Ref(*SERVICE, ref_of(obj).namespace, str(name)))
