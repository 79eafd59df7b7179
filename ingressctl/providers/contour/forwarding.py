"""Forward a host to the second hop.

An HTTPProxy can name only Services of its own namespace, and Contour refuses ExternalName Services
by default. So the host's root includes an HTTPProxy in the hop's namespace, which all hosts share.
"""

from collections.abc import Iterable, Iterator

from ingressctl.api import dns
from ingressctl.api.formats.mappings import omit_empty
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.model import ACME_PATH, Route, Service
from ingressctl.core.results.shared_objects import SharedChanges
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.extensions.second_hop.envoy_hop import share_all
from ingressctl.providers.contour import http_proxy
from ingressctl.providers.contour.http_proxy import NO_TIMEOUT


def name_service(service: Ref, reader: Reader) -> str:
    """Return the name of a backend.

    For the second hop, return a placeholder, which `delegate` later replaces with an include.
    """
    is_hop = envoy_hop.is_hop(service, reader)
    return f"{service.namespace}/{service.name}" if is_hop else service.name


def find_unreachable(routes: Iterable[Route], reader: Reader) -> Ref | None:
    """Return a backend in another namespace that is not the second hop."""
    foreign = (
        split.target.ref
        for route in routes
        for group in route.groups
        for rule in group.rules
        for split in (*rule.splits, *rule.mirrors)
        if isinstance(split.target, Service) and split.target.namespace != route.ref.namespace
    )
    return next((ref for ref in foreign if not envoy_hop.is_hop(ref, reader)), None)


def delegate(proxies: Iterable[Raw], reader: Reader) -> tuple[tuple[Raw, ...], SharedChanges]:
    """Replace the routes that lead to the hop, and return the HTTPProxies that they include."""
    hop = envoy_hop.load(reader)
    if hop is None:
        return tuple(proxies), SharedChanges()
    by_placeholder = {name_service(service, reader): service for service in hop.services}
    roots: list[Raw] = []
    included: dict[Ref, Raw] = {}
    for proxy in proxies:
        spec = dict(proxy["spec"])
        last = spec["routes"][-1] if spec["routes"] else {}
        backends = (service["name"] for service in last.get("services") or ())
        if service := next(filter(None, map(by_placeholder.get, backends)), None):
            is_redirected = "tls" in spec["virtualhost"] and not last.get("permitInsecure")
            child = _build_child(service, http_proxy.get_class(proxy), is_redirected=is_redirected)
            included[ref_of(child)] = child
            del spec["routes"]
            spec["includes"] = [child["metadata"]]
        roots.append({**proxy, "spec": spec})
    return tuple(roots), SharedChanges(share_all(included.values(), "include", hop, reader))


def find_service_name(include: Raw) -> str:
    """Return the Service behind an included HTTPProxy of the hop, or "" for any other include."""
    service, _, rest = str(include.get("name")).partition(".")
    return service if rest.startswith(("http.", "https.")) else ""


def _build_child(service: Ref, ingress_class: str, *, is_redirected: bool) -> Raw:
    name = ".".join((service.name, "https" if is_redirected else "http", ingress_class))
    return {
        "apiVersion": http_proxy.API_VERSION,
        "kind": "HTTPProxy",
        "metadata": {"name": dns.cut(name, dns.SUBDOMAIN_LIMIT), "namespace": service.namespace},
        "spec": {
            "ingressClassName": ingress_class,
            "routes": list(_iter_routes(service.name, is_redirected=is_redirected)),
        },
    }


def _iter_routes(service: str, *, is_redirected: bool) -> Iterator[Raw]:
    def build(conditions: list[Raw], backend: Raw, *, is_insecure: bool = not is_redirected) -> Raw:
        return omit_empty(
            conditions=conditions,
            services=[{"name": service, **backend}],
            timeoutPolicy={"response": NO_TIMEOUT, "idle": NO_TIMEOUT},
            enableWebsockets=True,
            permitInsecure=is_insecure,
        )

    http = {"port": envoy_hop.HTTP_PORT}
    if is_redirected:
        yield build([{"prefix": f"{ACME_PATH}/"}], http, is_insecure=True)
    for name in envoy_hop.GRPC_TYPES:
        header = {"header": {"name": "content-type", "exact": name}}
        yield build([header], {"port": envoy_hop.GRPC_PORT, "protocol": "h2c"})
    yield build([], http)
