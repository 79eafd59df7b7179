"""Read HTTPRoutes into a route table, with Gateway API's precedence.

Each match becomes a separate rule. Rules are ordered by path (exact, then longest prefix), method,
header count, query parameter count, route age, route name and rule position. Regex precedence is
implementation-specific: Envoy Gateway tries regexes before prefixes, and Istio after all prefixes,
including the catch-all /.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.model import (
    Filter,
    HeaderMatch,
    Match,
    PathMatch,
    Redirect,
    RewriteHost,
    RewritePath,
    SetHeaders,
    Split,
)
from ingressctl.core.outcome import Finding
from ingressctl.core.table import Refusal, Refused, Table, TableMatch, TableRule, VirtualHost
from ingressctl.core.world import Reads
from ingressctl.providers.gateway_api import backends, route_attachment
from ingressctl.providers.gateway_api.route_attachment import GATEWAY, GROUP, Attachment

HTTP_ROUTE = (GROUP, "HTTPRoute")

ListenerHostKey = tuple[str, int, str, str]
"""(gateway, port, scheme, host)"""


@dataclass(frozen=True, slots=True)
class ImplementationProfile:
    """An implementation's path precedence and default retries (None for no retries)."""

    ranks: Mapping[str, int]
    retries: int | None = None


ENVOY = ImplementationProfile({"exact": 0, "regex": 1, "prefix": 2})
ISTIO = ImplementationProfile({"exact": 0, "prefix": 1, "regex": 2}, retries=2)


@dataclass(slots=True)
class _TableBuilder:
    reads: Reads
    rules: dict[ListenerHostKey, list[TableRule]] = field(default_factory=dict)
    listeners: dict[ListenerHostKey, dict[str, None]] = field(default_factory=dict)
    refusals: list[Refusal] = field(default_factory=list)
    findings: dict[Finding, None] = field(default_factory=dict)


def build_table(objects: Iterable[Raw], *, reads: Reads) -> Table:
    """Build a table from the HTTPRoutes among `objects`."""
    builder = _TableBuilder(reads)
    http_routes = [obj for obj in objects if ref_of(obj)[:2] == HTTP_ROUTE]
    for obj in sorted(http_routes, key=_rank_by_age):
        _add_route(obj, builder)
    profiles = {host_key[0]: detect_profile(host_key[0], reads) for host_key in builder.rules}
    hosts = tuple(
        VirtualHost(
            (host_key[0],),
            (host_key[3],),
            _sort_rules(rules, profiles[host_key[0]]),
            (host_key[1],) if host_key[1] else (),
            scheme=host_key[2],  # type: ignore[arg-type]
            listener=_describe_listener(host_key, builder),
        )
        for host_key, rules in sorted(builder.rules.items(), key=lambda item: item[0][1:3])
    )
    known = tuple(f"{ref.namespace}/{ref.name}" for ref in map(ref_of, reads.list(GATEWAY)))
    return Table("gateway_api", hosts, tuple(builder.refusals), tuple(builder.findings), known)


def _describe_listener(host_key: ListenerHostKey, builder: _TableBuilder) -> str:
    return f"listener {' and '.join(builder.listeners[host_key])} of Gateway {host_key[0]}"


def detect_profile(entry: str, reads: Reads) -> ImplementationProfile:
    """Return a Gateway's implementation profile, based on its class's controllerName."""
    namespace, _, name = entry.partition("/")
    gateway = reads.get(Ref(*GATEWAY, namespace, name)) or {}
    class_name = str((gateway.get("spec") or {}).get("gatewayClassName") or "")
    known = reads.get(Ref(GROUP, "GatewayClass", "", class_name)) or {}
    controller = str((known.get("spec") or {}).get("controllerName") or class_name)
    return ISTIO if controller.partition("/")[0] in ("istio", "istio.io") else ENVOY


def _rank_by_age(obj: Raw) -> tuple[bool, str, str, str]:
    """Return a sort key with the oldest first and objects not yet created last."""
    meta = obj["metadata"]
    created = str(meta.get("creationTimestamp") or "")
    return (not created, created, str(meta.get("namespace")), str(meta.get("name")))


def _add_route(obj: Raw, builder: _TableBuilder) -> None:
    rules = tuple(_read_rules(obj, builder))
    for attached in route_attachment.attach_route(obj, reads=builder.reads):
        if isinstance(attached, Attachment):
            for host in attached.hosts:
                host_key = (attached.entry, attached.port, attached.scheme, host)
                builder.rules.setdefault(host_key, []).extend(rules)
                builder.listeners.setdefault(host_key, {})[attached.listener] = None
        elif isinstance(attached, Refusal):
            builder.refusals.append(attached)
        else:
            builder.findings[attached] = None


def _sort_rules(
    rules: list[TableRule], implementation: ImplementationProfile
) -> tuple[TableRule, ...]:
    """Sort rules by match precedence. The stable sort keeps age, name and rule order.

    Duplicates from attaching to several listeners on one port are removed.
    """
    found = [
        rule if implementation.retries is None else replace(rule, retries=implementation.retries)
        for rule in dict.fromkeys(rules)
    ]
    return tuple(sorted(found, key=lambda rule: _rank_match(rule.matches[0], implementation)))


def _rank_match(match: TableMatch, implementation: ImplementationProfile) -> tuple[int, ...]:
    path = match.match.path or PathMatch("prefix", "/")
    headers, query = len(match.match.headers), len(match.query)
    return (
        implementation.ranks[path.kind],
        -len(path.value),
        not match.match.method,
        -headers,
        -query,
    )


def _read_rules(obj: Raw, builder: _TableBuilder) -> Iterator[TableRule]:
    ref = ref_of(obj)
    for index, rule in enumerate((obj.get("spec") or {}).get("rules") or ()):
        found = tuple(backends.read(rule, ref, reads=builder.reads))
        splits = tuple(item for item in found if isinstance(item, Split))
        refused = tuple(item for item in found if isinstance(item, Refused))
        filters = tuple(_read_filters(rule))
        served = any(split.weight for split in splits) or any(
            invalid.split.weight for invalid in refused
        )
        name = str(rule.get("name") or f"rules[{index}]")
        matches = rule.get("matches") or [{}]
        for position, raw in enumerate(matches):
            yield TableRule(
                source=ref,
                name=f"{name}.matches[{position}]" if len(matches) > 1 else name,
                matches=(_read_match(raw),),
                splits=splits,
                filters=filters,
                timeout=_read_timeout(rule),
                direct_status=0 if served else backends.INVALID_BACKEND_STATUS,
                refused=refused,
                note=", ".join(_iter_unevaluated_features(rule)),
                mirrors=tuple(backends.read_mirrors(rule, ref, reads=builder.reads)),
            )


def _read_timeout(rule: Mapping[str, Any]) -> str:
    timeouts = rule.get("timeouts") or {}
    return str(timeouts.get("request") or timeouts.get("backendRequest") or "")


_PATHS = {"Exact": "exact", "PathPrefix": "prefix", "RegularExpression": "regex"}


def _read_match(raw: Mapping[str, Any]) -> TableMatch:
    path = raw.get("path") or {}
    kind = _PATHS.get(path.get("type") or "PathPrefix", "prefix")
    headers = tuple(_read_value_match(item) for item in raw.get("headers") or ())
    query = tuple(_read_value_match(item) for item in raw.get("queryParams") or ())
    value = str(path.get("value") or "/")
    is_catch_all = kind == "prefix" and value == "/"
    return TableMatch(
        match=Match(
            None if is_catch_all else PathMatch(kind, value),  # type: ignore[arg-type]
            headers,
            str(raw.get("method") or ""),
        ),
        query=query,
    )


def _read_value_match(item: Mapping[str, Any]) -> HeaderMatch:
    regex = item.get("type") == "RegularExpression"
    return HeaderMatch(str(item.get("name")), "regex" if regex else "exact", str(item.get("value")))


def _read_filters(rule: Mapping[str, Any]) -> Iterator[Filter]:
    for item in rule.get("filters") or ():
        modifier = item.get("requestHeaderModifier")
        rewrite = item.get("urlRewrite") or {}
        if modifier:
            yield SetHeaders(
                _read_header_pairs(modifier.get("set")),
                tuple(modifier.get("remove") or ()),
                _read_header_pairs(modifier.get("add")),
            )
        if rewrite.get("hostname"):
            yield RewriteHost(str(rewrite["hostname"]))
        if rewrite.get("path"):
            yield _read_rewrite(rewrite["path"])
        if item.get("requestRedirect") is not None:
            yield _read_redirect(item["requestRedirect"])


def _read_header_pairs(items: Iterable[Mapping[str, Any]] | None) -> tuple[tuple[str, str], ...]:
    return tuple((str(item.get("name")), str(item.get("value"))) for item in items or ())


def _read_rewrite(path: Mapping[str, Any]) -> RewritePath:
    if path.get("type") == "ReplacePrefixMatch":
        return RewritePath("prefix", str(path.get("replacePrefixMatch") or "/"))
    return RewritePath("full", str(path.get("replaceFullPath") or "/"))


def _read_redirect(raw: Mapping[str, Any]) -> Redirect:
    path = raw.get("path") or {}
    return Redirect(
        scheme=str(raw.get("scheme") or ""),
        host=str(raw.get("hostname") or ""),
        port=int(raw.get("port") or 0),
        status=int(raw.get("statusCode") or 302),
        path=str(path.get("replaceFullPath") or path.get("replacePrefixMatch") or ""),
    )


_KNOWN_FILTERS = frozenset(
    {
        "RequestHeaderModifier",
        "ResponseHeaderModifier",
        "URLRewrite",
        "RequestRedirect",
        "RequestMirror",
    }
)


def _iter_unevaluated_features(rule: Mapping[str, Any]) -> Iterator[str]:
    kinds = (str(item.get("type")) for item in rule.get("filters") or ())
    yield from sorted({kind for kind in kinds if kind not in _KNOWN_FILTERS})
    if rule.get("sessionPersistence"):
        yield "sessionPersistence"
