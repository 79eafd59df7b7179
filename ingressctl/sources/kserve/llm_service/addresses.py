"""Derive the URLs in a service's status from its routes and their Gateways."""

import ipaddress
from collections.abc import Iterable, Iterator
from contextlib import suppress
from typing import NamedTuple

from ingressctl.api.formats.mappings import get_mapping, list_items, omit_empty
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.naming import internal_host
from ingressctl.core.routing import gateway_services
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.llm_service import names, references, route_matches
from ingressctl.sources.kserve.llm_service.merging import MergedService

_SCHEMES = {"HTTP": "http", "HTTPS": "https", "TLS": "https"}
_DEFAULT_PORTS = {"http": 80, "https": 443}
_EXTERNAL = "gateway-external"
_PRIVATE_NETWORKS = tuple(
    map(ipaddress.ip_network, ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7"))
)
"""The ranges of Go's IsPrivate. Python's includes more, such as those for documentation."""


class _Address(NamedTuple):
    url: str
    path: str
    scope: str
    gateway: Ref


def build_status(service: MergedService, routes: Iterable[Raw], reader: Reader) -> Raw:
    """Return the fields `url` and `addresses`."""
    if "route" not in service.router:
        scheme = "https" if service.ingress.enableLLMInferenceServiceTLS else "http"
        host = _get_host(names.get_workload_service(service.ref), reader)
        return {"addresses": [{"url": f"{scheme}://{host}"}]}
    found = sorted(
        {address for route in routes for address in _iter_addresses(service, route, reader)}
    )
    own_path, preferred = names.get_own_path(service.ref), f"{service.ingress.urlScheme}:"

    def rank(one: _Address) -> tuple[bool, ...]:
        is_internal = one.scope != _EXTERNAL
        return is_internal, is_internal and not one.url.startswith(preferred), one.path != own_path

    return omit_empty(
        url=min(found, key=rank).url if found else "",
        addresses=[_describe(address, service) for address in found],
    )


def _describe(address: _Address, service: MergedService) -> Raw:
    is_by_header, gateway = address.path == "/", address.gateway
    models = [
        {"name": name}
        for model in service.models
        for name in (names.qualify_model(service.ref.namespace, model), model)[: 2 - is_by_header]
    ]
    name = address.scope + "-model-routing" * is_by_header
    return {"name": name, "url": address.url, "origin": gateway._asdict(), "models": models}


def _iter_addresses(service: MergedService, route: Raw, reader: Reader) -> Iterator[_Address]:
    paths = _list_paths(route, service.model_header)
    for ref, parent in gateway_services.list_parents(route):
        gateway = reader.get(ref) or {}
        listeners = _select_listeners(gateway, parent, service.ingress.urlScheme)
        hosts = [
            (listener, host)
            for listener in listeners
            for host in _list_hosts(route, gateway, listener)
        ]
        if listeners and (own := references.find_gateway_service(ref, reader)):
            hosts.append((listeners[0], _get_host(ref_of(own), reader)))
        for listener, host in hosts:
            origin, scope = _format_origin(listener, host), _classify(host, reader)
            yield from (_Address(origin + path, path, scope, ref) for path in paths)


def _select_listeners(gateway: Raw, parent: Raw, preferred: str) -> list[Raw]:
    listeners = (
        listener
        for listener in get_mapping(gateway, "spec").get("listeners") or ()
        if listener.get("protocol") in _SCHEMES
        and parent.get("sectionName") in (None, listener.get("name"))
    )
    return sorted(listeners, key=lambda listener: _SCHEMES[listener["protocol"]] != preferred)


def _list_hosts(route: Raw, gateway: Raw, listener: Raw) -> list[str]:
    """Return the hosts of a route at a listener, or [] while the Gateway has no address.

    KServe waits for that address. A Gateway from a file is assumed to get one.
    """
    addresses = list_items(gateway.get("status"), "addresses")
    values = [str(address["value"]) for address in addresses if address.get("value")]
    if gateway.get("status") and not values:
        return []
    own = [listener["hostname"].replace("*", "inference")] if listener.get("hostname") else []
    return list(get_mapping(route, "spec").get("hostnames") or own or values)


def _list_paths(route: Raw, header: str) -> list[str]:
    """Return the shallowest plain, publisher and header path, preferring rules for a Service."""
    ranked: dict[str, list[tuple[bool, int, int, str]]] = {}
    for rule in get_mapping(route, "spec").get("rules") or ():
        kinds = {ref.get("kind") or "Service" for ref in rule.get("backendRefs") or ()}
        matches: list[Raw] = rule.get("matches") or [{}]
        for match in matches:
            path = get_mapping(match, "path").get("value") or "/"
            plain = "publisher" if path.startswith("/publishers/") else "plain"
            style = "header" if route_matches.has_header(match, header) else plain
            rank = ("Service" not in kinds, path.count("/"), len(path), path)
            ranked.setdefault(style, []).append(rank)
    return [min(paths)[-1] for paths in ranked.values()] or ["/"]


def _format_origin(listener: Raw, host: str) -> str:
    scheme, port = _SCHEMES[listener["protocol"]], listener.get("port")
    authority = f"[{host}]" if ":" in host else host
    return f"{scheme}://{authority}" + ("" if port == _DEFAULT_PORTS[scheme] else f":{port}")


def _classify(host: str, reader: Reader) -> str:
    if host.endswith(reader.settings.cluster_domain):
        return "gateway-internal"
    with suppress(ValueError):
        if any(ipaddress.ip_address(host) in network for network in _PRIVATE_NETWORKS):
            return "internal"
    return "internal" if f".{host}".endswith((".local", ".localhost", ".internal")) else _EXTERNAL


def _get_host(service: Ref, reader: Reader) -> str:
    return internal_host(service.name, service.namespace, reader.settings.cluster_domain)
