"""Translate routes into HTTPRoutes.

Each host group gets its own HTTPRoute, because rules apply to all hostnames of the object.
"""

import re
from typing import Any

from ingressctl.api import dns, service_hosts
from ingressctl.api.formats.mappings import omit_empty
from ingressctl.api.refs import Raw
from ingressctl.core import emitting
from ingressctl.core.model import (
    REFUSAL_HEADER,
    External,
    GatewayRef,
    HeaderMatch,
    HostGroup,
    Match,
    Pairs,
    Redirect,
    RewriteHost,
    RewritePath,
    Route,
    Rule,
    SetHeaders,
    WeightedBackend,
)
from ingressctl.providers.gateway_api import cors, service_parents

API_VERSION = "gateway.networking.k8s.io/v1"
GROUP = "gateway.networking.k8s.io"
CATCH_ALL_REGEX = "^/.*$"


def get_object_name(route: Route, group: HostGroup) -> str:
    """Return the HTTPRoute's name: the route's name plus any group suffix."""
    if not group.suffix:
        return route.ref.name
    return dns.cut(f"{route.ref.name}-{group.suffix}", dns.SUBDOMAIN_LIMIT)


def build_http_route(route: Route, group: HostGroup, *, regex_paths: bool) -> dict[str, Any]:
    """Return a group's HTTPRoute. Without `regex_paths`, catch-alls use PathPrefix."""
    if _needs_prefix_catch_all(group):
        regex_paths = False
    obj = emitting.frame(API_VERSION, "HTTPRoute", route, name=get_object_name(route, group))
    obj["spec"] = {
        "parentRefs": [
            build_parent_ref(entry) for entry in group.entries if entry.kind == "gateway"
        ],
        "hostnames": [host.name for host in group.hosts if host.name != "*"],
        "rules": [_build_rule(rule, route.ref.namespace, regex_paths) for rule in group.rules],
    }
    if route.cors and group.has_only_public_gateways:
        for rule in obj["spec"]["rules"]:
            rule["filters"] += [cors.build_filter(route.cors)] if rule["backendRefs"] else []
    if group.mesh_port:
        parents = [service_parents.build_parent_ref(group)]
        obj["spec"] = {"parentRefs": parents, "rules": obj["spec"]["rules"]}
    return obj


def _needs_prefix_catch_all(group: HostGroup) -> bool:
    """Return whether a group's catch-all rule must be a prefix instead of a regex.

    On some gateways, a catch-all regex outranks any prefix, such as that of ACME challenges.
    """
    if any(rule.filter(Redirect) and not rule.refusal for rule in group.rules):
        return True
    kinds = {match.path.kind for rule in group.rules for match in rule.matches if match.path}
    return "prefix" in kinds and "regex" not in kinds


def build_parent_ref(entry: GatewayRef) -> dict[str, Any]:
    """Return the reference to a Gateway, or to one of its listeners or ports."""
    namespace, _, name = entry.name.rpartition("/")
    gateway = {"group": GROUP, "kind": "Gateway", "namespace": namespace, "name": name}
    return {**gateway, **omit_empty(sectionName=entry.listener, port=entry.port)}


def format_parent_name(parent: Raw, namespace: str) -> str:
    """Return a parentRef as NAMESPACE/NAME. `namespace` is that of the route."""
    return f"{parent.get('namespace') or namespace}/{parent.get('name')}"


def _build_rule(rule: Rule, namespace: str, regex_paths: bool) -> dict[str, Any]:
    body: dict[str, Any] = {
        "matches": [_build_match(match, regex_paths) for match in rule.matches],
        "filters": _build_filters(rule),
        "backendRefs": [_build_backend_ref(split, namespace) for split in rule.splits],
    }
    if rule.refusal:  # the API has no direct response, but a rule without backends returns 500
        body["filters"].append(_build_response_filter(((REFUSAL_HEADER, rule.refusal),)))
    elif rule.pinned:  # more gateways support filters on a rule than on a backend
        body["filters"] += body["backendRefs"][0].pop("filters", ())
    for mirror in rule.mirrors:
        body["filters"].append(_build_mirror_filter(mirror, namespace))
    if rule.timeout:
        body["timeouts"] = {"request": rule.timeout}
    return body


def _build_match(match: Match, regex_paths: bool) -> dict[str, Any]:
    return omit_empty(
        path=_build_path_match(match, regex_paths),
        headers=[_build_header_match(header) for header in match.headers],
        method=match.method,
    )


_PATH_TYPES = {"exact": "Exact", "prefix": "PathPrefix", "regex": "RegularExpression"}


def _build_path_match(match: Match, regex_paths: bool) -> dict[str, str]:
    if match.path is not None:
        return {"type": _PATH_TYPES[match.path.kind], "value": match.path.value}
    if regex_paths:
        return {"type": "RegularExpression", "value": CATCH_ALL_REGEX}
    return {"type": "PathPrefix", "value": "/"}


def _build_header_match(header: HeaderMatch) -> dict[str, str]:
    kind = "Exact" if header.kind == "exact" else "RegularExpression"
    patterns = {"present": ".*", "prefix": f"{re.escape(header.value)}.*"}
    value = patterns.get(header.kind, header.value)
    return {"type": kind, "name": header.name, "value": value}


def _build_filters(rule: Rule) -> list[dict[str, Any]]:
    filters: list[dict[str, Any]] = []
    rewrite: dict[str, Any] = {}
    for item in rule.filters:
        if isinstance(item, SetHeaders):
            modifier = {"set": [{"name": name, "value": value} for name, value in item.headers]}
            added = [{"name": name, "value": value} for name, value in item.add]
            modifier |= omit_empty(add=added, remove=list(item.remove))
            filters.append({"type": "RequestHeaderModifier", "requestHeaderModifier": modifier})
        elif isinstance(item, RewriteHost):
            rewrite["hostname"] = item.host
        elif isinstance(item, RewritePath):
            rewrite["path"] = _build_path_modifier(item)
        elif isinstance(item, Redirect):
            filters.append(build_redirect_filter(item))
    if rewrite:
        filters.append({"type": "URLRewrite", "urlRewrite": rewrite})
    return filters


def build_redirect_filter(redirect: Redirect) -> dict[str, Any]:
    """Return the filter that responds with a redirect."""
    body = omit_empty(
        scheme=redirect.scheme,
        hostname=redirect.host,
        port=redirect.port,
        path=redirect.path and _build_path_modifier(RewritePath("full", redirect.path)),
        statusCode=redirect.status,
    )
    return {"type": "RequestRedirect", "requestRedirect": body}


def _build_path_modifier(item: RewritePath) -> dict[str, str]:
    if item.kind == "prefix":
        return {"type": "ReplacePrefixMatch", "replacePrefixMatch": item.value}
    return {"type": "ReplaceFullPath", "replaceFullPath": item.value}


def _build_backend_ref(split: WeightedBackend, namespace: str) -> dict[str, Any]:
    name, backend_namespace = get_backend_name(split, namespace)
    body: dict[str, Any] = {"kind": "Service", "name": name, "namespace": backend_namespace}
    body["port"] = split.port
    if split.weight is not None:
        body["weight"] = split.weight
    if split.response_headers or split.cookie:
        body["filters"] = [_build_response_filter(split.response_headers, split.cookie)]
    return body


def _build_response_filter(headers: Pairs, cookie: str = "") -> dict[str, Any]:
    modifier = omit_empty(
        set=[{"name": name, "value": value} for name, value in headers],
        add=cookie and [{"name": "Set-Cookie", "value": cookie}],
    )
    return {"type": "ResponseHeaderModifier", "responseHeaderModifier": modifier}


def _build_mirror_filter(mirror: WeightedBackend, namespace: str) -> dict[str, Any]:
    backend = _build_backend_ref(WeightedBackend(mirror.target, mirror.port), namespace)
    body: dict[str, Any] = {"backendRef": {"group": "", **backend}}
    if mirror.weight not in (None, 100):  # older CRDs lack the field
        body["percent"] = mirror.weight
    return {"type": "RequestMirror", "requestMirror": body}


def get_backend_name(split: WeightedBackend, namespace: str) -> tuple[str, str]:
    """Return the backend Service's name and namespace, parsing an external DNS name."""
    target = split.target
    if not isinstance(target, External):
        return target.name, target.namespace
    service = service_hosts.parse(target.host, namespace)
    return service.name, service.namespace
