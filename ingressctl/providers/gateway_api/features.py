"""Find the optional features that an HTTPRoute uses."""

from collections.abc import Iterator, Mapping

from ingressctl.api.gateway_features import Feature
from ingressctl.api.refs import Raw

BY_FILTER_TYPE: Mapping[str, Feature] = {
    "RequestHeaderModifier": Feature.REQUEST_HEADERS,
    "ResponseHeaderModifier": Feature.RESPONSE_HEADERS,
    "RequestMirror": Feature.MIRROR,
    "CORS": Feature.CORS,
}
_BY_REWRITE_TYPE = {
    "ReplacePrefixMatch": Feature.PREFIX_REWRITE,
    "ReplaceFullPath": Feature.FULL_REWRITE,
}
_BY_REDIRECT_FIELD = {
    "scheme": Feature.SCHEME_REDIRECT,
    "port": Feature.PORT_REDIRECT,
    "path": Feature.PATH_REDIRECT,
}
_BY_TIMEOUT_FIELD = {"request": Feature.TIMEOUT, "backendRequest": Feature.BACKEND_TIMEOUT}


def locate_features(route: Raw, parent: Raw) -> dict[Feature, str]:
    """Return the features that one parent must serve, each with the first field that uses it."""
    found = {Feature.PARENT_PORT: "spec.parentRefs"} if parent.get("port") else {}
    for index, rule in enumerate((route.get("spec") or {}).get("rules") or ()):
        for feature, field in _iter_rule_features(rule):
            found.setdefault(feature, f"spec.rules[{index}].{field}")
    return found


def _iter_rule_features(rule: Raw) -> Iterator[tuple[Feature, str]]:
    for index, match in enumerate(rule.get("matches") or ()):
        yield from ((feature, f"matches[{index}]") for feature in _iter_match_features(match))
    has_mirror = False
    for index, item in enumerate(rule.get("filters") or ()):
        yield from ((feature, f"filters[{index}]") for feature in _iter_filter_features(item))
        if item.get("requestMirror"):
            if has_mirror:
                yield Feature.MULTIPLE_MIRRORS, f"filters[{index}]"
            has_mirror = True
    for index, backend in enumerate(rule.get("backendRefs") or ()):
        for item in backend.get("filters") or ():
            yield Feature.BACKEND_FILTERS, f"backendRefs[{index}].filters"
            if item.get("responseHeaderModifier"):
                yield Feature.BACKEND_RESPONSE_HEADERS, f"backendRefs[{index}].filters"
    for name, feature in _BY_TIMEOUT_FIELD.items():
        if (rule.get("timeouts") or {}).get(name):
            yield feature, f"timeouts.{name}"


def _iter_match_features(match: Raw) -> Iterator[Feature]:
    path = match.get("path") or {}
    if path.get("type") == "RegularExpression":
        yield Feature.REGEX_PATH
        if not str(path.get("value")).startswith("/"):
            yield Feature.REGEX_WITHOUT_SLASH
    if match.get("method"):
        yield Feature.METHOD_MATCH
    if match.get("queryParams"):
        yield Feature.QUERY_MATCH


def _iter_filter_features(item: Raw) -> Iterator[Feature]:
    if feature := BY_FILTER_TYPE.get(str(item.get("type"))):
        yield feature
    rewrite, redirect = item.get("urlRewrite") or {}, item.get("requestRedirect") or {}
    if rewrite.get("hostname"):
        yield Feature.HOST_REWRITE
    if feature := _BY_REWRITE_TYPE.get(str((rewrite.get("path") or {}).get("type"))):
        yield feature
    yield from (feature for name, feature in _BY_REDIRECT_FIELD.items() if redirect.get(name))
    mirror = item.get("requestMirror") or {}
    if "percent" in mirror or "fraction" in mirror:
        yield Feature.PARTIAL_MIRROR
