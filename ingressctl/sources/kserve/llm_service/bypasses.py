"""Find the paths by which a request would reach a protected service without its keys.

Only the model host checks credentials. KServe's Gateway forwards whatever it receives.

A service with keys or a JWT is published only if all of this is true (IC8221):

- Every route in the namespace that leads to the service's pods has only private Gateways.
- No public HTTPRoute in the namespace of such a Gateway's Service forwards to that Service.
- A published service that leads to the same pods, as in a traffic group, has the same keys and JWT
  settings.

`check` also reports an Ingress, a VirtualService, an HTTPProxy, an OpenShift Route or an HTTPRoute
of another namespace that leads to the Gateway's Service or to the model's pods, even if that route
has authentication of its own.
"""

from collections import deque
from collections.abc import Callable, Iterator, Sequence

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.access import policy
from ingressctl.core.kinds import HTTP_ROUTE, LLM_INFERENCE_SERVICE, SERVICE
from ingressctl.core.missing_objects import presence
from ingressctl.core.model import Access
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import gateway_services
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.llm_service import (
    names,
    references,
    serving_gateway,
    upstream_routes,
)

_USE_PRIVATE_GATEWAY = (
    "name only a Gateway whose Service has type ClusterIP in spec.router.gateway.refs; on Istio, "
    f"give it the annotation {gateway_services.ISTIO_SERVICE_TYPE}: ClusterIP, and on Envoy "
    "Gateway an EnvoyProxy with envoyService.type ClusterIP"
)
_MOVE_ROUTE = "move that route to a private Gateway, or send its clients to the model host"
_REMOVE_ROUTE = "remove that route, and send its clients to the model host"
_REFUSED = "the model host refuses to publish it"


def find_public_route(
    obj: Raw, own: Sequence[Raw], others: Sequence[Raw], reader: Reader
) -> Finding | None:
    """Report a route to the service's pods whose Gateway is public, so that it is refused."""
    if _get_credentials(obj) is None:
        return None
    for route, description in _iter_reaching_routes(
        obj, own, others, upstream_routes.list_local, reader
    ):
        if problem := next(_iter_public_parents(route, reader), ""):
            remedy = _USE_PRIVATE_GATEWAY if route in own else _MOVE_ROUTE
            return _report(ref_of(obj), f"{description}, and {problem}; {_REFUSED}", remedy)
    return None


def check_input(
    obj: Raw, own: Sequence[Raw], others: Sequence[Raw], reader: Reader
) -> Iterator[Finding]:
    """Report the public routes that the controller does not consider, and unknown Gateways."""
    ref, unknown = ref_of(obj), set[Ref]()
    if _get_credentials(obj) is None or find_public_route(obj, own, others, reader):
        return
    for route, description in _iter_reaching_routes(
        obj, own, others, upstream_routes.list_all, reader
    ):
        if ref_of(route).group_kind != HTTP_ROUTE:
            yield _report(ref, f"{description} without checking them", _REMOVE_ROUTE)
        elif problem := next(_iter_public_parents(route, reader), ""):
            yield _report(ref, f"{description}, and {problem}", _MOVE_ROUTE)
        else:
            parents = (gateway for gateway, _ in gateway_services.list_parents(route))
            unknown.update(
                parent for parent in parents if not gateway_services.find(parent, reader)
            )
    for gateway in sorted(unknown):
        yield Finding.of(codes.LLM_KEYS_NOT_CHECKED, ref, service=str(ref), gateway=str(gateway))


def _iter_reaching_routes(
    obj: Raw,
    own: Sequence[Raw],
    others: Sequence[Raw],
    list_upstream: Callable[[Ref, Reader], list[Raw]],
    reader: Reader,
) -> Iterator[tuple[Raw, str]]:
    """Yield each route that reaches the pods, directly or through Gateways, with a description.

    A route to a Gateway counts whatever it matches, since a header alone selects KServe's rules.
    """
    ref, seen = ref_of(obj), set[Ref]()
    backends = (names.get_pool(ref), names.get_workload_service(ref))
    direct = (
        *own,
        *(route for route in others if _leads_to(route, obj)),
        *(route for backend in backends for route in list_upstream(backend, reader)),
    )
    pending = deque((route, "leads to its pods") for route in direct)
    while pending:
        route, description = pending.popleft()
        if ref_of(route) in seen:
            continue
        seen.add(ref_of(route))
        yield route, f"{ref_of(route)} {description}"
        is_attached = ref_of(route).group_kind == HTTP_ROUTE
        for gateway, _ in gateway_services.list_parents(route) if is_attached else ():
            if (service := gateway_services.find(gateway, reader)) and service.is_private:
                description = f"leads to its pods through {gateway}"
                pending += (
                    (upstream, description) for upstream in list_upstream(service.ref, reader)
                )


def _iter_public_parents(route: Raw, reader: Reader) -> Iterator[str]:
    """Yield a description of each parent of a route that is, or may be, public.

    Files may lack a Gateway's Service, which `check_input` then reports as unknown.
    """
    gateways = gateway_services.list_parents(route)
    for parent in get_mapping(route, "spec").get("parentRefs") or ():
        if str(parent.get("kind")).endswith("ListenerSet"):
            yield f"ListenerSet {parent.get('name')} may be public"
    for gateway, _ in gateways:
        service = gateway_services.find(gateway, reader)
        if service and not service.is_private:
            yield f"{gateway} is public"
        elif not service and presence.is_complete(SERVICE, gateway.namespace, reader):
            yield f"{gateway} may be public, because its Service was not found"


def find_protected_peer(
    obj: Raw, prefix: str, routes: Sequence[Raw], reader: Reader
) -> Finding | None:
    """Report a service with other credentials that the requests to a path prefix can reach."""
    ref, accepted = ref_of(obj), (None, _get_credentials(obj))
    services = reader.list(LLM_INFERENCE_SERVICE, ref.namespace)
    peers = [service for service in services if _get_credentials(service) not in accepted]
    for route in routes if peers else ():
        if any(
            f"{matched}/".startswith(f"{prefix}/")
            for matched in serving_gateway.iter_prefixes(route)
        ):
            for peer in (peer for peer in peers if _leads_to(route, peer)):
                text = f"{ref} leads to its pods with another policy; {_REFUSED}"
                remedy = "give both services the same keys and JWT settings"
                return _report(ref_of(peer), text, remedy, ref)
    return None


def _leads_to(route: Raw, service: Raw) -> bool:
    ref = ref_of(service)
    pool = get_mapping(service, "spec", "router", "scheduler", "pool", "ref").get("name")
    targets = (names.get_pool(ref).name, names.get_workload_service(ref).name, pool)
    return any(backend.name in targets for backend in references.iter_backends(route))


def _get_credentials(obj: Raw) -> tuple[object, ...] | None:
    access: Access | None = policy.read_declared(obj)
    is_protected = access and access.requires_credentials
    return (access.api_keys, access.jwt, access.error) if access and is_protected else None


def _report(protected: Ref, text: str, remedy: str, *refused: Ref) -> Finding:
    return Finding.of(
        codes.LLM_KEYS_BYPASSED,
        *refused,
        protected,
        service=str(protected),
        text=text,
        remedy=remedy,
    )
