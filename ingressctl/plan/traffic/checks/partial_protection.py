"""Check that a gateway's own access policy covers every public host and path of a service."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

from ingressctl.api.formats.messages.spelling import format_list
from ingressctl.api.kserve import inferenceservices, route_labels
from ingressctl.api.records import replace
from ingressctl.api.refs import Kind, Ref, kind_of, ref_of
from ingressctl.core.access.policy import requires_credentials
from ingressctl.core.calls import callers
from ingressctl.core.kinds import AUTHORIZATION_POLICY, HTTP_ROUTE, INGRESS, REQUEST_AUTHENTICATION
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import CheckContext
from ingressctl.core.source.cluster_local import is_marked_exposed
from ingressctl.core.table import Request
from ingressctl.finding_codes import codes
from ingressctl.plan.explain.checks import authorization
from ingressctl.plan.routing import public_endpoints, security_policies
from ingressctl.plan.routing.public_endpoints import Endpoint
from ingressctl.providers.gateway_api.envoy_gateway import policies
from ingressctl.providers.ingress import read as ingresses
from ingressctl.providers.istio.workloads import ROOT_NAMESPACE, Workload

MAX_LISTED = 4

FindPolicy = Callable[[Endpoint, Reader], Ref | None]
"""Return the policy that keeps anonymous clients from an endpoint, or None if it is open."""


def _find_security_policy(endpoint: Endpoint, reader: Reader) -> Ref | None:
    return security_policies.find(
        endpoint.route, endpoint.rule, endpoint.entry, endpoint.ports, reader
    )


def _find_authorization_policy(endpoint: Endpoint, reader: Reader) -> Ref | None:
    """Return the policy of Istio that restricts an endpoint, at the gateway or at the pods.

    A policy on the service's own pods covers every endpoint, unless it admits the gateway.
    """
    service = endpoint.service
    request = Request("POST", endpoint.host, f"{endpoint.path.rstrip('/')}/v1/models/m:predict", {})
    is_http_route = kind_of(endpoint.route) == HTTP_ROUTE
    gateway = authorization.find_gateway_pods(endpoint.entry, reader, is_http_route=is_http_route)
    labels = {route_labels.BY_KIND[service.group_kind]: service.name}
    backend = Workload(frozenset({service.namespace}), labels)
    at_gateway = authorization.find_restriction(gateway, request, reader, endpoint.entry)
    caller = min(gateway.namespaces) if len(gateway.namespaces) == 1 else ROOT_NAMESPACE
    return at_gateway or authorization.find_restriction(backend, request, reader, caller=caller)


def _find_ingress(endpoint: Endpoint, reader: Reader) -> Ref | None:
    is_ingress = kind_of(endpoint.route) == INGRESS
    is_protected = is_ingress and ingresses.list_protections(endpoint.route, reader)
    return ref_of(endpoint.route) if is_protected else None


_FINDERS: Mapping[Kind, FindPolicy] = {
    policies.SECURITY: _find_security_policy,
    AUTHORIZATION_POLICY: _find_authorization_policy,
    REQUEST_AUTHENTICATION: _find_authorization_policy,
}
_REMEDIES: Mapping[Kind, str] = {
    INGRESS: "add a policy at the other gateway, which ignores the Ingress's annotations",
    AUTHORIZATION_POLICY: "list every host and path, or select the service's pods as "
    "in docs/install/istio-mesh.md",
    REQUEST_AUTHENTICATION: "require the token at each gateway, or at the service's pods",
    policies.SECURITY: "select the routes by their label with targetSelectors, as in "
    "docs/gateways/envoy-gateway.md",
}


def check(context: CheckContext) -> Iterator[Finding]:
    """Report each service that has protected endpoints, and open ones of its own or a graph's."""
    finders = [find for kind, find in _FINDERS.items() if context.reader.has_any(kind)]
    if any(ingresses.list_protections(obj, context.reader) for obj in context.reader.list(INGRESS)):
        finders.append(_find_ingress)
    by_service: dict[Ref, list[tuple[Endpoint, Ref | None]]] = {}
    for endpoint in public_endpoints.list_endpoints(context) if finders else ():
        policy = next(filter(None, (find(endpoint, context.reader) for find in finders)), None)
        by_service.setdefault(endpoint.service, []).append((endpoint, policy))
    for service, found in by_service.items():
        # A login on a user's own route need not be meant for the service's hosts.
        policy = next((policy for item, policy in found if policy and not item.is_written), None)
        if policy is None or requires_credentials(context.reader.get(service) or {}):
            continue
        owners = (service, *_iter_open_graphs(service, context.reader))
        ways = (item for owner in owners for item in by_service.get(owner, ()))
        if unprotected := [endpoint for endpoint, guard in ways if guard is None]:
            protected = _name_endpoints(item for item, guard in found if guard == policy)
            exposed = _name_endpoints(unprotected, protected)
            finding = Finding.of(
                codes.PARTIAL_PROTECTION,
                service,
                policy,
                policy=str(policy),
                protected=format_list(protected, MAX_LISTED),
                open=format_list(exposed, MAX_LISTED),
                remedy=_REMEDIES[policy.group_kind],
            )
            yield replace(finding, failed_urls=frozenset(exposed))


def _iter_open_graphs(ref: Ref, reader: Reader) -> Iterator[Ref]:
    """Yield the graphs that call a service without credentials, unless they are meant to."""
    is_service = ref.group_kind == inferenceservices.KIND
    service = inferenceservices.parse_lenient(reader.get(ref) or {}) if is_service else None
    for graph in callers.list_calling_graphs(service, reader) if service else ():
        if not (requires_credentials(graph) or is_marked_exposed(graph)):
            yield ref_of(graph)


def _name_endpoints(endpoints: Iterable[Endpoint], taken: Sequence[str] = ()) -> list[str]:
    """Name each host and path once, with the gateway and port if the name is in `taken`."""
    names = set()
    for endpoint in endpoints:
        ports = f", port {' and '.join(map(str, endpoint.ports))}" if endpoint.ports else ""
        name = endpoint.host + endpoint.path
        names.add(f"{name} (at {endpoint.entry}{ports})" if name in taken else name)
    return sorted(name for name in names if not any(name.startswith(f"{o}/") for o in names))
