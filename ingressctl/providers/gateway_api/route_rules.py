"""Read the rules of an HTTPRoute or GRPCRoute. Each match becomes a separate table rule."""

import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.kinds import GRPC_ROUTE
from ingressctl.core.model import (
    REFUSAL_HEADER,
    External,
    Filter,
    HeaderMatch,
    Match,
    PathMatch,
    Redirect,
    RewriteHost,
    RewritePath,
    SetHeaders,
    WeightedBackend,
)
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import InvalidBackend, TableMatch, TableRule
from ingressctl.providers.gateway_api import backends, cors, implementations, inactive_rules


def list_specs(route: Raw) -> list[Raw]:
    """Return spec.rules, which for an HTTPRoute defaults to one rule without backends."""
    rules = (route.get("spec") or {}).get("rules")
    return [{}] if rules is None and route.get("kind") == "HTTPRoute" else rules or []


_ISTIO_ATTEMPTS = 2
"""The retries that Istio allows if `retry` has no `attempts`."""


def read(
    route: Raw, reader: Reader, *, is_mesh: bool, is_istio: bool, alias_refuser: str = ""
) -> Iterator[TableRule]:
    """Yield the rules in the order they are written."""
    ref = ref_of(route)
    read_match = _read_grpc_match if ref.group_kind == GRPC_ROUTE else _read_match
    for index, rule in enumerate(list_specs(route)):
        if inactive_rules.is_inactive(rule):
            continue
        found = tuple(
            backends.read(
                rule,
                ref,
                reads=reader,
                is_mesh=is_mesh,
                is_istio=is_istio,
                alias_refuser=alias_refuser,
            )
        )
        splits = tuple(item for item in found if isinstance(item, WeightedBackend))
        refused = tuple(item for item in found if isinstance(item, InvalidBackend))
        backend_filters = tuple(
            tuple(_read_filters(backend))
            for backend, item in zip(rule.get("backendRefs") or (), found, strict=True)
            if isinstance(item, WeightedBackend)
        )
        filters = tuple(_read_filters(rule))
        served = any(split.weight for split in (*splits, *(item.split for item in refused)))
        name = str(rule.get("name") or f"rules[{index}]")
        matches = rule.get("matches") or [{}]
        timeouts = rule.get("timeouts") or {}
        retry = rule.get("retry") if is_istio else None
        for position, match in enumerate(map(read_match, matches)):
            yield TableRule(
                source=ref,
                name=f"{name}.matches[{position}]" if len(matches) > 1 else name,
                matches=(match,),
                splits=splits,
                filters=tuple(_adapt_to_istio(filters, match)) if is_istio else filters,
                timeout=str(timeouts.get("request") or timeouts.get("backendRequest") or ""),
                direct_status=0 if served else backends.INVALID_BACKEND_STATUS,
                direct_text="" if served else _read_refusal(rule),
                refused=refused,
                note=", ".join(_iter_unevaluated_features(rule, splits, reader)),
                mirrors=tuple(backends.read_mirrors(rule, ref, reader=reader)),
                backend_filters=backend_filters if any(backend_filters) else (),
                retries=None if retry is None else retry.get("attempts", _ISTIO_ATTEMPTS),
                derives_port=True,
                cors_origins=cors.read_origins(rule),
            )


def _read_refusal(rule: Raw) -> str:
    modifiers = (item.get("responseHeaderModifier") for item in list_items(rule, "filters"))
    headers = (header for modifier in modifiers for header in list_items(modifier, "set"))
    return next(
        (str(item.get("value")) for item in headers if item.get("name") == REFUSAL_HEADER), ""
    )


def _adapt_to_istio(filters: tuple[Filter, ...], match: TableMatch) -> Iterator[Filter]:
    """Replace prefixes as Istio does: by character, without adding or merging slashes."""
    for item in filters:
        if not isinstance(item, RewritePath) or item.kind != "prefix":
            yield item
            continue
        is_redirect = any(isinstance(other, Redirect) for other in filters)
        value = item.value if is_redirect else item.value.removesuffix("/")
        prefix = match.match.path.value.removesuffix("/") if match.match.path else "/"
        yield RewritePath("regex", value, f"^{re.escape(prefix)}") if value else item


def _read_grpc_match(raw: Raw) -> TableMatch:
    """Translate a gRPC method match to a match on the path /SERVICE/METHOD."""
    spec = raw.get("method") or {}
    service, method = spec.get("service"), spec.get("method")
    if not service and not method:
        path = None
    elif not service or spec.get("type") == "RegularExpression":
        path = PathMatch("regex", f"/{service or '[^/]+'}/{method or '.+'}")
    else:
        path = PathMatch("exact" if method else "prefix", f"/{service}/{method or ''}")
    return TableMatch(Match(path, _read_header_matches(raw)))


_PATHS = {"Exact": "exact", "PathPrefix": "prefix", "RegularExpression": "regex"}


def _read_match(raw: Mapping[str, Any]) -> TableMatch:
    path = raw.get("path") or {}
    kind = _PATHS.get(path.get("type") or "PathPrefix", "prefix")
    headers = _read_header_matches(raw)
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


def _read_header_matches(match: Raw) -> tuple[HeaderMatch, ...]:
    """Read the header conditions of a match.

    Of the entries whose names differ only in case, the specification counts only the first.
    """
    by_name: dict[str, HeaderMatch] = {}
    for header in map(_read_value_match, match.get("headers") or ()):
        by_name.setdefault(header.name.lower(), header)
    return tuple(by_name.values())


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
        if (redirect := item.get("requestRedirect")) is not None:
            if (redirect.get("path") or {}).get("type") == "ReplacePrefixMatch":
                yield _read_rewrite(redirect["path"])
            yield _read_redirect(redirect)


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
        path=str(path.get("replaceFullPath") or ""),
    )


def _iter_unevaluated_features(
    rule: Raw, splits: Iterable[WeightedBackend], reader: Reader
) -> Iterator[str]:
    kinds = {str(item.get("type")) for item in rule.get("filters") or ()}
    yield from sorted(kinds - implementations.STANDARD_FILTERS)
    for backend in rule.get("backendRefs") or ():
        for kind in (item.get("type") for item in backend.get("filters") or ()):
            if kind in ("RequestMirror", "CORS") or kind not in implementations.STANDARD_FILTERS:
                yield f"{kind} of backend {backend.get('name')}"
    for split in splits:
        if isinstance(split.target, External) and not backends.find_pool(split.target, reader):
            yield f"backend {split.target.host} (endpoints unknown)"
    if rule.get("sessionPersistence"):
        yield "sessionPersistence"
