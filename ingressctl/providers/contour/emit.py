"""Translate routes into root HTTPProxies, one per host."""

import hashlib
from collections.abc import Iterator
from typing import Any

from ingressctl.api import dns
from ingressctl.api.formats.mappings import omit_empty
from ingressctl.api.records import replace
from ingressctl.core import emitting
from ingressctl.core.matching import cors
from ingressctl.core.model import (
    REFUSAL_STATUS,
    Cors,
    Host,
    HostGroup,
    Pairs,
    RewriteHost,
    Route,
    Rule,
    Service,
    SetHeaders,
    WeightedBackend,
)
from ingressctl.core.routing import derived_rules, service_protocols
from ingressctl.core.snapshot import Reader
from ingressctl.providers.contour import conditions, config, forwarding, http_proxy, lowering
from ingressctl.providers.contour.http_proxy import NO_TIMEOUT, build_headers_policy


def get_object_name(route: Route, host: Host) -> str:
    """Return a name that stays with its host.

    Contour rejects both of two HTTPProxies with the same host, so moving a host from one object to
    another would interrupt its traffic.
    """
    digest = hashlib.blake2b(f"{host.reach} {host.name}".encode(), digest_size=4).hexdigest()
    return dns.cut(f"{route.ref.name}-{digest}", dns.SUBDOMAIN_LIMIT)


def build_proxies(route: Route, reader: Reader) -> Iterator[dict[str, Any]]:
    """Yield the HTTPProxies of a lowered route. Raises ConfigError."""
    kept = (pair for pair in route.annotations if pair[0] not in http_proxy.CLASS_ANNOTATIONS)
    route = replace(route, annotations=tuple(kept))
    for group in route.groups:
        for host in group.hosts:
            name = get_object_name(route, host)
            proxy = emitting.frame(http_proxy.API_VERSION, "HTTPProxy", route, name=name)
            yield {**proxy, "spec": _build_spec(route, group, host, reader)}


def _build_spec(route: Route, group: HostGroup, host: Host, reader: Reader) -> dict[str, Any]:
    is_public = host.reach == "public"
    secret = lowering.find_secret(route, host.name)
    is_redirected = bool(secret) and is_public and route.https_redirect
    exempt = derived_rules.iter_acme_rules(group.rules) if is_redirected else ()
    routes = [entry for rule in exempt for entry in _build_routes(rule, reader, is_insecure=True)]
    for rule in derived_rules.outrank_sticky_rules(group.rules):
        routes += _build_routes(rule, reader, is_insecure=bool(secret) and not is_redirected)
    virtual_host = omit_empty(
        fqdn=host.name,
        tls=omit_empty(secretName=secret),
        corsPolicy=is_public and route.cors and _build_cors_policy(route.cors),
    )
    ingress_class = _select_class(group, host, reader)
    return {
        "ingressClassName": ingress_class,
        "virtualhost": virtual_host,
        "routes": _drop_shadowed(routes),
    }


def _drop_shadowed(routes: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """Keep the first of the routes with equal conditions, because Contour would use the last."""
    first: dict[str, dict[str, Any]] = {}
    for route in routes:
        first.setdefault(repr(route.get("conditions")), route)
    return list(first.values())


def _select_class(group: HostGroup, host: Host, reader: Reader) -> str:
    """Return the ingress class of a host's HTTPProxy.

    Routes in Knative mode name gateways, which map to Knative's public and local Contour.
    """
    if host.reach == "public" and all(entry.kind == "class" for entry in group.entries):
        return next((entry.name for entry in group.entries if entry.name), http_proxy.DEFAULT_CLASS)
    return config.load(reader).select(is_local=host.reach == "local").ingress_class


def _build_cors_policy(policy: Cors) -> dict[str, Any]:
    return omit_empty(
        allowOrigin=[origin.value for origin in cors.match_origins(policy)],
        allowMethods=list(policy.methods or ("GET",)),  # the CRD requires one
        allowHeaders=list(policy.headers),
        exposeHeaders=list(policy.expose_headers),
        allowCredentials=policy.credentials,
        maxAge=policy.max_age and f"{policy.max_age}s",
    )


def _build_routes(rule: Rule, reader: Reader, *, is_insecure: bool) -> Iterator[dict[str, Any]]:
    """Yield a route for each match. Without a timeout, Envoy would end requests after 15s."""
    services = [_build_service(split, reader) for split in rule.splits]
    if mirrors := lowering.list_mirrors(rule):
        services.append({**_build_service(mirrors[0], reader), "mirror": True})
    timeout = NO_TIMEOUT if rule.timeout in ("", "0s") else rule.timeout
    action: dict[str, Any] = {
        "services": services,
        "requestHeadersPolicy": _build_request_policy(rule),
        "timeoutPolicy": {"response": timeout, "idle": NO_TIMEOUT},
        "enableWebsockets": True,
    }
    if rule.refusal:
        action = {"directResponsePolicy": {"statusCode": REFUSAL_STATUS, "body": rule.refusal}}
    for match in rule.matches:
        for alternative in conditions.build(match):
            yield omit_empty(conditions=alternative, **action, permitInsecure=is_insecure)


def _build_request_policy(rule: Rule) -> dict[str, Any]:
    changes = rule.filter(SetHeaders) or SetHeaders(())
    rewrite = rule.filter(RewriteHost)
    host: Pairs = (("Host", rewrite.host),) if rewrite else ()
    policy = build_headers_policy((*changes.headers, *host))
    return {**policy, **omit_empty(remove=list(changes.remove))}


def _build_service(split: WeightedBackend, reader: Reader) -> dict[str, Any]:
    assert isinstance(split.target, Service)  # lowering drops other targets
    service = reader.get(split.target.ref)
    ports = (
        port for port in service_protocols.list_ports(service) if port.get("port") == split.port
    )
    cookie: Pairs = (("Set-Cookie", split.cookie),) if split.cookie else ()
    body = omit_empty(
        name=forwarding.name_service(split.target.ref, reader),
        port=split.port,
        protocol=any(map(service_protocols.is_h2, ports)) and "h2c",
        requestHeadersPolicy=build_headers_policy(split.headers),
        responseHeadersPolicy=build_headers_policy((*split.response_headers, *cookie)),
    )
    return body if split.weight is None else {**body, "weight": split.weight}
