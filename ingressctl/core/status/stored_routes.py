"""Read hosts and weights from stored routes: route objects, and the record of xDS routes."""

from collections.abc import Callable, Container, Iterable, Iterator, Mapping
from typing import Any

from ingressctl.api.knative import keys
from ingressctl.api.kserve.inferenceservices import CLUSTER_LOCAL
from ingressctl.api.records import replace
from ingressctl.api.refs import Kind, Owner, Raw, Ref, kind_of, labels_of, owner_of, ref_of
from ingressctl.core import route_format
from ingressctl.core.kinds import (
    HTTP_PROXY,
    HTTP_ROUTE,
    INGRESS,
    KNATIVE_INGRESS,
    KNATIVE_SERVICE,
    OPENSHIFT_ROUTE,
    SERVICE,
    VIRTUAL_SERVICE,
)
from ingressctl.core.model import External, RewriteHost, Route, Rule, SetHeaders
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.route_format import Backend
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import route_record

_ROUTE_KINDS = frozenset({VIRTUAL_SERVICE, HTTP_ROUTE, HTTP_PROXY, INGRESS, OPENSHIFT_ROUTE})
"""The kinds to read for host claims, which are indexed without the providers."""

XDS: Kind = ("", "xDS")
"""Stands in for the kind of the routes in a `route_record`."""


class OtherKinds:
    """Contains every reference that is not of these kinds, so that no workload is decoded."""

    def __init__(self, kinds: Container[Kind]) -> None:
        self._kinds = kinds

    def __contains__(self, ref: Any) -> bool:
        return ref.group_kind not in self._kinds


def list_served_hosts(obj: Raw, reader: Reader) -> dict[Kind, set[str]]:
    """Return the lowercase hosts that the object's stored routes have, by the kind of route.

    The result is empty if no route is stored. Hosts of path-based xDS routes are left out.
    """
    served: dict[Kind, set[str]] = {}
    for route in reader.owned(owner_of(obj), but=OtherKinds(_ROUTE_KINDS)):
        names = get_format(route, reader.providers).list_hosts(route)
        served.setdefault(kind_of(route), set()).update(map(str.lower, names))
    if (recorded := route_record.read(obj)) is not None:
        hosts = (host for route in recorded for host in route.hosts())
        served[XDS] = {host.name.lower() for host in hosts if host.origin != "shared"}
    return served


def has_host(owner: Owner, name: str, reader: Reader) -> bool:
    """Return whether one of the owner's route objects has the host."""
    return any(
        name.lower() in map(str.lower, get_format(obj, reader.providers).search_hosts(obj))
        for obj in list_objects(owner, reader)
    )


def list_exposed(obj: Raw, reader: Reader) -> list[Raw]:
    """Return the object's public route objects, of any provider."""
    kinds = _ROUTE_KINDS.union(*(provider.kinds for provider in reader.providers.values()))
    return [
        route
        for route in reader.owned(owner_of(obj), but=OtherKinds(kinds - {SERVICE}))
        if get_format(route, reader.providers).is_exposed(route, reader.settings.cluster_domain)
    ]


def is_exposed(obj: Raw, reader: Reader) -> bool:
    """Return whether one of the object's route objects or recorded xDS routes has a public host."""
    is_proxied = any(route.is_exposed for route in route_record.read(obj) or ())
    return is_proxied or bool(list_exposed(obj, reader))


def is_published(obj: Raw, reader: Reader) -> bool:
    """Return whether the object, or one of its Knative Services, has a public route."""
    for service in reader.owned(owner_of(obj), but=OtherKinds({KNATIVE_SERVICE})):
        is_labeled = labels_of(service).get(keys.VISIBILITY) == CLUSTER_LOCAL
        if "workloads" in reader.settings.write and not is_labeled:
            return True  # the routes may be those of another networking layer
        ingress = reader.get(Ref(*KNATIVE_INGRESS, *ref_of(service)[2:]))
        if ingress and is_exposed(ingress, reader):
            return True
    return is_exposed(obj, reader)


def get_weight(owner: Owner, service: str, reader: Reader) -> int | None:
    """Return the Service's highest weight in the route objects, or None if unknown."""
    objects = list_objects(owner, reader)
    backends = iter_object_backends(objects, reader.providers)
    weights = [backend.weight for backend in backends if backend.service.name == service]
    if objects and not weights:
        return 0
    return max((weight for weight in weights if weight is not None), default=None)


def iter_backends(obj: Raw, reader: Reader) -> Iterator[Backend]:
    """Yield the backends of an object's route objects and recorded xDS routes."""
    yield from iter_object_backends(list_objects(owner_of(obj), reader), reader.providers)
    yield from iter_route_backends(route_record.read(obj) or ())


def iter_object_backends(
    objects: Iterable[Raw], providers: Mapping[str, object]
) -> Iterator[Backend]:
    """Yield the backends of route objects."""
    return (backend for obj in objects for backend in get_format(obj, providers).list_backends(obj))


def iter_route_backends(routes: Iterable[Route]) -> Iterator[Backend]:
    """Yield the backends of xDS routes."""
    for route in routes:
        for group in route.groups:
            hosts = tuple(host.name for host in group.hosts)
            for rule in group.rules:
                yield from iter_rule_backends(rule, hosts, route.ref.namespace)


def iter_rule_backends(rule: Rule, hosts: tuple[str, ...], namespace: str) -> Iterator[Backend]:
    """Yield the backends of one rule of an xDS route."""
    changes, rewrite = rule.filter(SetHeaders), rule.filter(RewriteHost)
    shared = (*(changes.headers if changes else ()), *([("host", rewrite.host)] if rewrite else ()))
    mirrors = (replace(mirror, weight=None) for mirror in rule.mirrors)  # a copy is no share
    for split in (*rule.splits, *mirrors):
        target = split.target
        service = (
            route_format.parse_service(target.host, namespace)
            if isinstance(target, External)
            else Ref(*SERVICE, target.namespace, target.name)
        )
        yield Backend(service, split.weight, (*shared, *split.headers), hosts)


def has_matching(
    kind: Kind, namespace: str | None, is_match: Callable[[Raw], bool], reader: Reader
) -> bool:
    """Return whether any route matches. If one does, only a change of that one causes a requeue."""
    for ref in reader.snapshot.index.list_refs(kind, namespace):
        if is_match(reader.snapshot.get(ref) or {}):
            return reader.get(ref) is not None
    return any(map(is_match, reader.list(kind, namespace)))


def list_objects(owner: Owner, reader: Reader) -> tuple[Raw, ...]:
    """Return the owner's route objects, of any provider."""
    kinds = {kind for provider in reader.providers.values() for kind in provider.kinds}
    return reader.owned(owner, but=OtherKinds(kinds - {SERVICE}))
