"""Find the routes that forward to a Service, and so undo the privacy of what is behind it."""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Raw, Ref, controller_ref, is_alias, ref_of
from ingressctl.core import naming
from ingressctl.core.kinds import (
    HTTP_PROXY,
    HTTP_ROUTE,
    INGRESS,
    LLM_INFERENCE_SERVICE,
    OPENSHIFT_ROUTE,
    SERVICE,
    VIRTUAL_SERVICE,
)
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.llm_service import references

_BACKEND_PATHS = {
    INGRESS: ("defaultBackend.service.name", "rules.http.paths.backend.service.name"),
    HTTP_PROXY: ("routes.services.name", "tcpproxy.services.name"),
    OPENSHIFT_ROUTE: ("to.name", "alternateBackends.name"),
    VIRTUAL_SERVICE: ("http.route.destination.host", "tcp.route.destination.host"),
}
_HOST_REWRITING_GROUPS = ("serving.kserve.io", "knative.dev")
"""The routes generated for these groups set the Host of their own service before they forward."""


def list_local(backend: Ref, reader: Reader) -> list[Raw]:
    """Return the HTTPRoutes of a backend's own namespace that forward to it.

    The controller acts on these alone, so that no other tenant's route can unpublish a service.
    """
    routes = filter(_is_relevant, reader.list(HTTP_ROUTE, backend.namespace))
    return [route for route in routes if backend in references.iter_backends(route)]


def list_all(backend: Ref, reader: Reader) -> list[Raw]:
    """Return the routes of any kind and namespace that forward to a backend or to its aliases."""
    index = reader.derived(__name__, _build_index)
    aliases = [ref_of(obj) for obj in index.get(backend, ()) if is_alias(obj)]
    return [obj for ref in (backend, *aliases) for obj in index.get(ref, ()) if not is_alias(obj)]


def _build_index(reader: Reader) -> Mapping[Ref, Sequence[Raw]]:
    index: dict[Ref, list[Raw]] = defaultdict(list)
    for kind in (HTTP_ROUTE, SERVICE, *_BACKEND_PATHS):
        for obj in filter(_is_relevant, reader.list(kind)):
            for backend in set(_iter_backends(obj)):
                index[backend].append(obj)
    return dict(index)


def _is_relevant(obj: Raw) -> bool:
    owner = controller_ref(obj)
    if owner is None or owner.group_kind == LLM_INFERENCE_SERVICE:
        return True
    return not owner.group.endswith(_HOST_REWRITING_GROUPS)


def _iter_backends(obj: Raw) -> Iterator[Ref]:
    ref, spec = ref_of(obj), get_mapping(obj, "spec")
    if ref.group_kind == HTTP_ROUTE:
        yield from references.iter_backends(obj)
    if ref.group_kind == VIRTUAL_SERVICE and set(spec.get("gateways") or ()) <= {"mesh"}:
        return
    paths = ("externalName",) if is_alias(obj) else _BACKEND_PATHS.get(ref.group_kind, ())
    for path in paths:
        for host in _iter_texts(spec, path.split(".")):
            name, namespace, rest = service_hosts.split(host)
            if not rest or naming.is_service_host(host):
                yield Ref(*SERVICE, namespace or ref.namespace, name)


def _iter_texts(value: object, path: Sequence[str]) -> Iterator[str]:
    if isinstance(value, list):
        for item in value:
            yield from _iter_texts(item, path)
    elif path and isinstance(value, dict):
        yield from _iter_texts(value.get(path[0]), path[1:])
    elif not path and isinstance(value, str):
        yield value
