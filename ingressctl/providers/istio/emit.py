"""Translate each route into VirtualServices.

As in KServe, a rule shared by several host groups becomes a single HTTP route whose matches specify
the host and gateways. CORS and HTTPS redirects apply only to the matches of public gateways.
"""

import itertools
import re
from collections.abc import Iterable, Iterator
from typing import Any

from ingressctl.api import dns
from ingressctl.api.formats.go import durations
from ingressctl.api.formats.mappings import omit_empty
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core import emitting
from ingressctl.core.matching import cors
from ingressctl.core.model import (
    ACME_PATH,
    ANY,
    REFUSAL_STATUS,
    Cors,
    External,
    GatewayRef,
    Host,
    HostGroup,
    Match,
    PathMatch,
    RewriteHost,
    RewritePath,
    Route,
    Rule,
    SetHeaders,
    Visibility,
    WeightedBackend,
)
from ingressctl.core.naming import internal_host
from ingressctl.core.snapshot import Reader

API_VERSION = "networking.istio.io/v1beta1"

_REDIRECT_STATUS = 308
"""Unlike 301, it makes clients repeat a POST with its body."""


def build_virtual_services(route: Route, *, reader: Reader) -> Iterator[dict[str, Any]]:
    """Yield a VirtualService for the route's exact hosts, and one for each wildcard host.

    Istio rejects overlapping hosts in one object, and ``*`` in one that is bound to the mesh.
    """
    exact = route.filter_hosts(lambda host: host.kind != "wildcard" and not _is_numeric_form(host))
    if exact.groups:
        yield build_virtual_service(exact, reader=reader)
    live = route.with_groups(tuple(group for group in route.groups if not group.dead))
    wildcards = dict.fromkeys(host.name for host in live.hosts() if host.kind == "wildcard")
    for wildcard in wildcards:
        part, name = _select_host(live, wildcard), _build_wildcard_name(route, wildcard)
        yield build_virtual_service(part, reader=reader, name=name)


def _is_numeric_form(host: Host) -> bool:
    """Return whether a short in-cluster host ends in a number, as ``iris.2024`` does.

    Istio rejects such a host.
    """
    return host.kind == "short" and host.name.rpartition(".")[2].isdecimal()


def _select_host(route: Route, name: str) -> Route:
    return route.filter_hosts(lambda host: host.name == name)


def _build_wildcard_name(route: Route, wildcard: str) -> str:
    """Return the name of the VirtualService for a wildcard host.

    The dot keeps the name apart from those of other services, which cannot contain one.
    """
    suffix = wildcard.lower().replace("*", "wildcard")
    return dns.cut(f"{route.ref.name}.{suffix}", dns.SUBDOMAIN_LIMIT)


def build_virtual_service(route: Route, *, reader: Reader, name: str = "") -> dict[str, Any]:
    """Return one VirtualService for a route that has at least one group."""
    obj = emitting.frame(API_VERSION, "VirtualService", route, name=name)
    obj["spec"] = {
        "hosts": list(dict.fromkeys(host.name for host in route.hosts())),
        "gateways": list(dict.fromkeys(_list_gateways(route.groups))),
        "http": list(_build_http_routes(route, reader)),
    }
    return obj


def _build_http_routes(route: Route, reader: Reader) -> Iterator[dict[str, Any]]:
    if not (route.cors or route.https_redirect):
        yield from _build_forwarding_routes(route.groups, reader)
        return
    public = _select_groups(route.groups, "public")
    if route.https_redirect and public:
        yield build_https_redirect(_iter_group_matches(public, reader), _REDIRECT_STATUS)
    yield from _build_forwarding_routes(_select_groups(route.groups, "local"), reader)
    policy = {"corsPolicy": _build_cors_policy(route.cors)} if route.cors else {}
    yield from (http | policy for http in _build_forwarding_routes(public, reader))


def _select_groups(groups: Iterable[HostGroup], reach: Visibility) -> list[HostGroup]:
    """Restrict the groups to their public gateways, or to their local ones and the mesh."""
    return [
        replace(group, entries=entries)
        for group in groups
        if (entries := tuple(entry for entry in group.entries if entry.reach == reach))
    ]


def build_https_redirect(matches: Iterable[Raw], status: int) -> dict[str, Any]:
    """Return a route that redirects matching plain HTTP requests, except ACME challenges.

    Like a Gateway's `httpsRedirect`, this tests X-Forwarded-Proto, so that it does not loop behind
    a trusted load balancer that terminates TLS.
    """
    plain = [
        {
            **match,
            "headers": {**match.get("headers", {}), "x-forwarded-proto": {"exact": "http"}},
            "withoutHeaders": {":path": {"prefix": f"{ACME_PATH}/"}},
        }
        for match in matches
    ]
    redirect = {"scheme": "https", "redirectCode": status}
    return {"name": "https-redirect", "match": plain, "redirect": redirect}


def _iter_group_matches(groups: Iterable[HostGroup], reader: Reader) -> Iterator[Raw]:
    """Yield matches that cover the groups' requests, and no other owner's on a shared host."""
    for group in groups:
        distinct = dict.fromkeys(match for rule in group.rules for match in rule.matches)
        for host, match in itertools.product(group.hosts, ANY if Match() in distinct else distinct):
            yield from _build_matches(group, host, match, reader)


def _build_cors_policy(policy: Cors) -> dict[str, Any]:
    return omit_empty(
        allowOrigins=[{origin.kind: origin.value} for origin in cors.match_origins(policy)],
        allowMethods=list(policy.methods),
        allowHeaders=list(policy.headers),
        exposeHeaders=list(policy.expose_headers),
        allowCredentials=policy.credentials,
        maxAge=policy.max_age and f"{policy.max_age}s",
    )


def _list_gateways(groups: tuple[HostGroup, ...]) -> list[str]:
    return [format_gateway(entry) for group in groups if not group.dead for entry in group.entries]


def format_gateway(entry: GatewayRef) -> str:
    """Return the gateway's name as written in a VirtualService."""
    return "mesh" if entry.kind == "mesh" else entry.name


def _build_forwarding_routes(groups: Iterable[HostGroup], reader: Reader) -> list[dict[str, Any]]:
    """Return an HTTP route for each rule. Groups share one, unless that reorders their rules."""
    merged: list[tuple[Rule, list[HostGroup]]] = []
    positions: dict[Rule, int] = {}
    for group in groups:
        last = -1
        for rule in group.rules:
            if positions.get(rule, -1) < max(last, 0):
                positions[rule] = len(merged)
                merged.append((rule, []))
            last = positions[rule]
            merged[last][1].append(group)
    return [_build_http_route(rule, members, reader) for rule, members in merged]


def _build_http_route(rule: Rule, groups: list[HostGroup], reader: Reader) -> dict[str, Any]:
    http: dict[str, Any] = {
        "match": [
            entry
            for group in groups
            for host in group.hosts
            for match in rule.matches
            for entry in _build_matches(group, host, match, reader)
        ],
    }
    if rule.refusal:
        response = {"status": REFUSAL_STATUS, "body": {"string": rule.refusal}}
        return {**http, "name": rule.name, "directResponse": response}
    http["route"] = [_build_destination(split, reader, pinned=rule.pinned) for split in rule.splits]
    if request := _build_request_headers(rule):
        http["headers"] = {"request": request}
    if rule.pinned:
        http["name"] = rule.name
        if response := _build_response_headers(rule.splits[0]):
            http.setdefault("headers", {})["response"] = response
    if rule.mirrors:
        http["mirrors"] = [_build_mirror(mirror, reader) for mirror in rule.mirrors]
    rewrite = rule.filter(RewritePath)
    if rewrite is not None:
        http["rewrite"] = _build_rewrite(rewrite, rule.matches)
    if durations.parse_seconds(rule.timeout):  # Istio rejects 0s, and has no timeout by default
        http["timeout"] = rule.timeout
    if rule.retries is not None:
        http["retries"] = {"attempts": rule.retries.attempts}
    return http


def _build_matches(
    group: HostGroup, host: Host, match: Match, reader: Reader
) -> list[dict[str, Any]]:
    base: dict[str, Any] = {"gateways": [format_gateway(entry) for entry in group.entries]}
    if group.mesh_port:  # no authority: callers may use any name of the Service, or its IP
        base["port"] = group.mesh_port
    elif host.kind != "wildcard":
        any_case = reader.is_enabled(Switch.SHORT_CLUSTER_HOSTS)
        base["authority"] = {"regex": build_authority_regex(host.name, any_case=any_case)}
    if match.headers:
        base["headers"] = {
            header.name: {} if header.kind == "present" else {header.kind: header.value}
            for header in match.headers
        }
    if match.method:
        base["method"] = {"exact": match.method}
    if match.path is None:
        return [base]
    return [{**base, "uri": uri} for uri in _build_uri_matches(match.path)]


def build_authority_regex(host: str, *, any_case: bool) -> str:
    """Return a regex that matches the host with an optional port."""
    flag = "(?i)" if any_case else ""
    escaped = re.escape(host).replace(r"\-", "-")  # like KServe, whose Go leaves a dash as it is
    return rf"{flag}^{escaped}(?::\d{{1,5}})?$"


def _build_uri_matches(path: PathMatch) -> list[dict[str, str]]:
    """Translate a path match. Prefix /a becomes prefix /a/ plus exact /a."""
    if path.kind != "prefix":
        return [{path.kind: path.value}]
    bare = path.value.rstrip("/")
    if not bare:
        return [{"prefix": "/"}]
    return [{"prefix": bare + "/"}, {"exact": bare}]


def _build_rewrite(rewrite: RewritePath, matches: tuple[Match, ...]) -> dict[str, Any]:
    if rewrite.kind == "prefix" and not rewrite.value.endswith("/"):
        # `uri` would also replace the slash that `_build_uri_matches` appends to the prefix.
        prefixes = (re.escape(match.path.value.rstrip("/")) for match in matches if match.path)
        rewrite = RewritePath("regex", rewrite.value, f"^(?:{'|'.join(prefixes)})")
    if rewrite.kind == "regex":
        return {"uriRegexRewrite": {"match": rewrite.pattern, "rewrite": rewrite.value}}
    return {"uri": rewrite.value}


def _build_request_headers(rule: Rule) -> dict[str, Any]:
    changes, rewrite = rule.filter(SetHeaders) or SetHeaders(()), rule.filter(RewriteHost)
    host = {"Host": rewrite.host} if rewrite else {}
    return omit_empty(
        set=host | escape_values(changes.headers),
        add=escape_values(changes.add),
        remove=list(changes.remove),
    )


def _build_destination(
    split: WeightedBackend, reader: Reader, *, pinned: bool = False
) -> dict[str, Any]:
    target = split.target
    host = (
        target.host
        if isinstance(target, External)
        else internal_host(target.name, target.namespace, reader.settings.cluster_domain)
    )
    body: dict[str, Any] = {"destination": {"host": host, "port": {"number": split.port}}}
    body["weight"] = 100 if split.weight is None else split.weight
    if split.headers:
        body["headers"] = {"request": {"set": escape_values(split.headers)}}
    if (split.response_headers or split.cookie) and not pinned:
        body.setdefault("headers", {})["response"] = _build_response_headers(split)
    return body


def _build_response_headers(split: WeightedBackend) -> dict[str, Any]:
    cookie = split.cookie and escape_values([("Set-Cookie", split.cookie)])
    return omit_empty(set=escape_values(split.response_headers), add=cookie)


def escape_values(headers: Iterable[tuple[str, str]]) -> dict[str, str]:
    """Double each percent sign, because Envoy reads ``%NAME%`` in a header value as a variable."""
    return {name: value.replace("%", "%%") for name, value in headers}


def _build_mirror(mirror: WeightedBackend, reader: Reader) -> dict[str, Any]:
    backend = _build_destination(mirror, reader)
    return {"destination": backend["destination"], "percentage": {"value": backend["weight"]}}
