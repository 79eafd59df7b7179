"""Translate route matches into Envoy RouteMatch messages, and keys into routing scopes."""

from envoy.config.route.v3 import route_components_pb2 as components
from envoy.config.route.v3 import scoped_route_pb2
from envoy.type.matcher.v3 import regex_pb2, string_pb2

from ingressctl.core.model import HeaderMatch, Match, PathMatch


def build_keyed_scope(name: str, *key: str) -> scoped_route_pb2.ScopedRouteConfiguration:
    """Return the scope that maps the parts of a key to the route configuration `name`."""
    scope = scoped_route_pb2.ScopedRouteConfiguration(name=name, route_configuration_name=name)
    for part in key:
        scope.key.fragments.add(string_key=part)
    return scope


def build_route_match(match: Match, *, by_character: bool = False) -> components.RouteMatch:
    """Return a matcher that requires the match's path, headers and method.

    With `by_character`, prefix /a also matches /ab.
    """
    matcher = _build_path_match(match.path, by_character)
    matcher.headers.extend(_build_header_matcher(header) for header in match.headers)
    if match.method:
        matcher.headers.append(_build_header_matcher(HeaderMatch(":method", "exact", match.method)))
    return matcher


def _build_path_match(path: PathMatch | None, by_character: bool) -> components.RouteMatch:
    if path is None:
        return components.RouteMatch(prefix="/")
    if path.kind == "exact":
        return components.RouteMatch(path=path.value)
    if path.kind == "regex":
        return components.RouteMatch(safe_regex=regex_pb2.RegexMatcher(regex=path.value))
    if by_character:
        return components.RouteMatch(prefix=path.value)
    bare = path.value.rstrip("/")
    if not bare:
        return components.RouteMatch(prefix="/")
    return components.RouteMatch(path_separated_prefix=bare)


def _build_header_matcher(header: HeaderMatch) -> components.HeaderMatcher:
    name = header.name.lower()
    if header.kind == "present":
        return components.HeaderMatcher(name=name, present_match=True)
    return components.HeaderMatcher(name=name, string_match=build_string_matcher(header))


def build_string_matcher(header: HeaderMatch) -> string_pb2.StringMatcher:
    """Return the matcher for a header's value."""
    if header.kind == "regex":
        return string_pb2.StringMatcher(safe_regex=regex_pb2.RegexMatcher(regex=header.value))
    if header.kind == "prefix":
        return string_pb2.StringMatcher(prefix=header.value)
    return string_pb2.StringMatcher(exact=header.value)
