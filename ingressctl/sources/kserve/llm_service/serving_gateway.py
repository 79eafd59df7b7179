"""Find where the model host hands a service's requests to KServe's route.

Many services share a Gateway, and the path selects one. Only paths that KServe derives from the
service's namespace are used, so that no annotation can send requests to another tenant's service.

The route must have KServe's rules for `/NAMESPACE/NAME`. For a traffic group, requests are
forwarded to the model's path instead, so that the group's weights apply.

Files rarely contain a Gateway's Service, so it is predicted for two implementations. On Istio, the
Gateway is private if it has the annotation `networking.istio.io/service-type: ClusterIP`. On Envoy
Gateway, it is if its EnvoyProxy, or that of its GatewayClass, sets `envoyService.type: ClusterIP`.
That Service is assumed to be in `envoy-gateway-system`.
"""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.formats.network.url_paths import is_path_prefix
from ingressctl.api.kserve import llm_services
from ingressctl.api.refs import Raw, Ref, labels_of, ref_of
from ingressctl.core.kinds import GATEWAY, SERVICE
from ingressctl.core.missing_objects import presence
from ingressctl.core.naming import internal_host
from ingressctl.core.routing import gateway_services
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.llm_service import names

_CHAT = "/v1/chat/completions"


class ServingGateway(NamedTuple):
    """The Service and port of a Gateway, and the Host and path prefix that select the route."""

    service: Ref
    port: int
    host: str
    prefix: str


class NoGatewayError(Exception):
    """The route cannot be reached. Unless `is_certain`, the input may only be incomplete."""

    def __init__(self, text: str, remedy: str, *, is_certain: bool = True) -> None:
        super().__init__(text)
        self.remedy, self.is_certain = remedy, is_certain


def find(service: Ref, routes: Sequence[Raw], reader: Reader) -> ServingGateway:
    """Return the Gateway that serves one of a service's routes. Raises NoGatewayError."""
    if not routes:
        raise NoGatewayError("KServe has no route for the service", "set spec.router.route")
    found = [(route, prefix) for route in routes if (prefix := _find_prefix(service, route))]
    if not found:
        path = names.get_own_path(service)
        remedy = (
            f"use KServe's default rules without {names.ROUTING_ONLY}, or add a rule that removes "
            f"the prefix {path}"
        )
        raise NoGatewayError(f"no rule of {ref_of(routes[0])} matches {path}{_CHAT}", remedy)
    error = NoGatewayError(f"{ref_of(found[0][0])} has no Gateway", "set spec.router.gateway.refs")
    for route, prefix in found:
        for gateway, parent in gateway_services.list_parents(route):
            try:
                return ServingGateway(*_find_listener(route, gateway, parent, reader), prefix)
            except NoGatewayError as other:
                error = other
    raise error


def iter_prefixes(route: Raw) -> Iterator[str]:
    """Yield the path prefixes that a route matches whatever the headers are."""
    for rule in get_mapping(route, "spec").get("rules") or ():
        for match in rule.get("matches") or ():
            path = get_mapping(match, "path")
            if path.get("type") in (None, "PathPrefix") and not match.get("headers"):
                yield str(path.get("value") or "/").removesuffix("/")


def _find_prefix(service: Ref, route: Raw) -> str:
    """Return the path prefix at which KServe's route serves a service, or "".

    A traffic group's shared path is preferred, because requests to a member's own path are not
    split.
    """
    roots = {prefix.removesuffix(_CHAT) for prefix in iter_prefixes(route)}
    if llm_services.GROUP_LABEL in labels_of(route):
        start = f"/{names.qualify_model(service.namespace, '')}"
        shared = [root for root in roots if root.startswith(start) and is_path_prefix(root)]
        if shared:
            return min(shared, key=len)
    own = names.get_own_path(service)
    return own if roots & {own, f"{own}/v1"} else ""


def _find_listener(route: Raw, gateway: Ref, parent: Raw, reader: Reader) -> tuple[Ref, int, str]:
    obj, found = reader.get(gateway), gateway_services.find(gateway, reader)
    if obj is None or found is None:
        kind, what = (SERVICE, f"the Service of {gateway}") if obj else (GATEWAY, str(gateway))
        is_certain = presence.is_complete(kind, gateway.namespace, reader)
        remedy = "create it in a watched namespace" if is_certain else "pass it with another -f"
        raise NoGatewayError(f"{what} was not found", remedy, is_certain=is_certain)
    default = internal_host(found.ref.name, found.ref.namespace, reader.settings.cluster_domain)
    for listener in get_mapping(obj, "spec").get("listeners") or ():
        port, name = listener.get("port"), listener.get("name")
        has_name = parent.get("sectionName") in (None, name)
        is_selected = has_name and parent.get("port") in (None, port)
        host = _select_host(route, listener.get("hostname") or "*", default)
        if is_selected and listener.get("protocol") == "HTTP" and port and host:
            return found.ref, port, host
    remedy = "add one; the model host does not forward over TLS"
    raise NoGatewayError(f"{gateway} has no HTTP listener for {ref_of(route)}", remedy)


def _select_host(route: Raw, listener: str, default: str) -> str:
    """Return a host that both the route and its listener accept, or ""."""
    for hostname in get_mapping(route, "spec").get("hostnames") or ("*",):
        for first, other in ((hostname, listener), (listener, hostname)):
            if first == other or (other.startswith("*") and first.endswith(other[1:])):
                return default if first == "*" else str(first).replace("*", "inference")
    return ""
