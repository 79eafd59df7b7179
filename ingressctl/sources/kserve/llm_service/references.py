"""Resolve the Gateways and routes that a service names."""

from collections.abc import Iterable, Iterator

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Raw, Ref, ref_of, uid_of
from ingressctl.core.kinds import GATEWAY, HTTP_ROUTE, SERVICE
from ingressctl.core.missing_objects import presence
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.llm_service.errors import PredictionError
from ingressctl.sources.kserve.llm_service.merging import MergedService

_GATEWAY_LABEL = "gateway.networking.k8s.io/gateway-name"


def list_gateway_refs(service: MergedService) -> list[Ref]:
    """Return the Gateways in ``spec.router.gateway.refs``."""
    refs = get_mapping(service.router, "gateway").get("refs", ())
    own = service.ref.namespace
    return [Ref(*GATEWAY, ref.get("namespace") or own, str(ref.get("name"))) for ref in refs]


def list_route_refs(service: MergedService) -> list[Ref]:
    """Return the user's own HTTPRoutes, which replace the managed one."""
    refs = get_mapping(service.router, "route", "http").get("refs", ())
    return [Ref(*HTTP_ROUTE, service.ref.namespace, ref["name"]) for ref in refs]


def iter_backends(route: Raw) -> Iterator[Ref]:
    """Yield the backends of an HTTPRoute's rules."""
    for rule in get_mapping(route, "spec").get("rules") or ():
        yield from (
            get_backend(ref, ref_of(route).namespace) for ref in rule.get("backendRefs") or ()
        )


def get_backend(backend: Raw, namespace: str) -> Ref:
    """Return the object that a backendRef of a route in `namespace` names."""
    kind = (backend.get("group") or "", backend.get("kind") or SERVICE[1])
    return Ref(*kind, backend.get("namespace") or namespace, str(backend.get("name")))


def find_gateway_service(gateway: Ref, reader: Reader) -> Raw | None:
    """Return the Service in a Gateway's namespace that has its label, or else its name."""
    labeled = reader.list(SERVICE, gateway.namespace, {_GATEWAY_LABEL: gateway.name})
    return labeled[0] if labeled else reader.get(Ref(*SERVICE, *gateway[2:]))


def require(refs: Iterable[Ref], reader: Reader, *, condition: str, path: str) -> None:
    """Raise PredictionError for an object that is known not to exist."""
    for ref in refs:
        if reader.get(ref) is None and _is_missing(ref, reader):
            remedy = f"create it, or correct its name in {path or 'the route that refers to it'}"
            raise PredictionError(
                f"{ref} does not exist",
                remedy,
                path=path if path.startswith("spec.") else "",
                condition=condition,
                reason="RefsInvalid",
            )


def _is_missing(ref: Ref, reader: Reader) -> bool:
    """Return whether an object is known to be missing.

    An input with a Gateway that was exported from a cluster is taken to have all of them.
    """
    exported = (obj for obj in reader.snapshot.list(GATEWAY) if uid_of(obj) or obj.get("status"))
    return presence.is_missing(ref, reader) or (ref.group_kind == GATEWAY and any(exported))
