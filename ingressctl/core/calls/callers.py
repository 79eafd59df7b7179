"""Find the calls that lead to a Service of an InferenceService, from any namespace."""

from collections.abc import Iterable, Iterator

from ingressctl.api import calls, service_hosts
from ingressctl.api.calls import Call
from ingressctl.api.kserve.derived_names import ALIAS_SUFFIX
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, controller_ref, ref_of
from ingressctl.core.calls import backends
from ingressctl.core.kinds import (
    DOMAIN_MAPPING,
    GRPC_ROUTE,
    HTTP_PROXY,
    HTTP_ROUTE,
    INGRESS,
    KNATIVE_INGRESS,
    SERVICE,
    VIRTUAL_SERVICE,
)
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.snapshot import Reader

_ROUTE_KINDS = (HTTP_ROUTE, GRPC_ROUTE, VIRTUAL_SERVICE, HTTP_PROXY, INGRESS)


def list_callers(service: InferenceService, name: str, reader: Reader) -> Iterator[Call]:
    """Yield one call for each caller and host that leads to the service's Service `name`.

    The components are those of `service`, which may be an edited copy of the stored one.
    """
    target = Ref(*SERVICE, service.namespace, name)
    for call in calls.list_calls(service.raw):
        if call.target == target or (not call.host and name == service.object_name("predictor")):
            yield call
    is_entry = name == service.object_name(service.entry)
    found = (
        *(list_calls_to(service.ref, reader) if is_entry else ()),
        *list_calls_to(target, reader),
    )
    others = (call for call in found if call.ref != service.ref)
    yield from {(call.kind, call.ref, call.host): call for call in others}.values()


def list_calling_graphs(service: InferenceService, reader: Reader) -> Iterator[Raw]:
    """Yield the manifests of the graphs that reach a service, also through other graphs."""
    names = [service.name, f"{service.name}{ALIAS_SUFFIX}"]
    names += (service.object_name(component) for component, _ in service.components)
    targets = (service.ref, *(Ref(*SERVICE, service.namespace, name) for name in names))
    return list_graphs(targets, reader)


def list_graphs(targets: Iterable[Ref], reader: Reader) -> Iterator[Raw]:
    """Yield the manifests of the graphs that call any of the targets, also through other graphs."""
    pending = list(targets)
    for target in pending:
        for call in reader.list_calls_to(target):
            if call.kind == "graph" and call.ref not in pending:
                pending += (call.ref, Ref(*SERVICE, *call.ref[2:]))
                yield reader.get_manifest(call.ref) or {}


def list_calls_to(target: Ref, reader: Reader) -> Iterator[Call]:
    """Yield the calls that manifests make to a Service, an InferenceService or a graph."""
    for call in reader.list_calls_to(target):
        if call.ref.group_kind != KNATIVE_INGRESS:
            yield call
        elif not reader.exists(mapping := Ref(*DOMAIN_MAPPING, *call.ref[2:])):
            yield replace(call, ref=mapping)


def list_route_calls(owner: Ref, reader: Reader) -> Iterator[Call]:
    """Yield the calls that users' own routes make to the Services of an owner.

    This reads every route, so it is for checks and not for a reconcile.
    """
    yield from reader.derived("route calls", _index_routes).get(owner, ())


def _index_routes(reader: Reader) -> dict[Ref, list[Call]]:
    index: dict[Ref, list[Call]] = {}
    routes = (obj for kind in _ROUTE_KINDS for obj in reader.list(kind))
    for route in (obj for obj in routes if controller_ref(obj) is None):
        for target in dict.fromkeys(_iter_targets(route, reader)):
            if found := backends.identify(target, reader):
                call = Call("route", ref_of(route), target, target.name)
                index.setdefault(found.owner, []).append(call)
    return index


def _iter_targets(route: Raw, reader: Reader) -> Iterator[Ref]:
    """Yield the Services that a route's requests reach, also by a Host that it gives a gateway."""
    for backend in get_format(route, reader.providers).list_backends(route):
        rewritten = service_hosts.resolve(backend.rewritten_host, ref_of(route).namespace)
        yield rewritten or backend.service
