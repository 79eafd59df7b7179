"""Read xDS route configurations into a route table, with Envoy's precedence.

Resources from other control planes can be read too. A cluster that is not named after a Service
becomes an external target.
"""

from collections.abc import Iterable, Iterator, Mapping
from typing import get_args

from envoy.config.core.v3 import base_pb2
from envoy.config.route.v3 import route_components_pb2 as components
from envoy.config.route.v3 import route_pb2
from envoy.extensions.filters.http.cors.v3 import cors_pb2
from envoy.type.matcher.v3 import string_pb2
from google.protobuf.message import Message

from ingressctl.api.formats.go import durations
from ingressctl.core.model import (
    External,
    Filter,
    HeaderMatch,
    Match,
    PathKind,
    PathMatch,
    Redirect,
    RewriteHost,
    RewritePath,
    Role,
    SetHeaders,
    WeightedBackend,
)
from ingressctl.core.table import Table, TableMatch, TableRule, VirtualHost
from ingressctl.providers.envoy import names, pinning
from ingressctl.providers.envoy.access import enforcement, verifiers
from ingressctl.providers.envoy.models import host_reader
from ingressctl.providers.envoy.routing.routes import METADATA, SAFE_RETRIES
from ingressctl.providers.envoy.upstream import backpressure

ADD = base_pb2.HeaderValueOption.APPEND_IF_EXISTS_OR_ADD
_DENOMINATORS = (100, 10_000, 1_000_000)
"""Indexed by FractionalPercent.DenominatorType."""


def read_resources(resources: Mapping[tuple[str, str], bytes]) -> Table:
    """Build a table from serialized resources, keyed by (type URL, name)."""
    return read_route_configurations(
        route_pb2.RouteConfiguration.FromString(body)
        for (kind, _), body in sorted(resources.items())
        if kind == names.ROUTES
    )


def read_route_configurations(tables: Iterable[route_pb2.RouteConfiguration]) -> Table:
    """Build a table, enabling host canonicalization for ingressctl's listeners."""
    tables = tuple(item for item in tables if not verifiers.is_verifier(item.name))
    hosts = tuple(host for item in tables for host in _read_virtual_hosts(item))
    hosts = host_reader.expand_model_host(hosts, tables)
    return Table("envoy", hosts, any_spelling=any(_is_from_ingressctl(item) for item in tables))


def _is_from_ingressctl(item: route_pb2.RouteConfiguration) -> bool:
    listener, slash, _ = item.name.partition("/")
    return bool(slash) and listener in (names.PUBLIC, names.LOCAL)


def _read_virtual_hosts(item: route_pb2.RouteConfiguration) -> Iterator[VirtualHost]:
    """Yield the virtual hosts of a route configuration.

    A scoped configuration matches any Host, so its scope key is the host. Gateways come from the
    metadata and default to the listener.
    """
    listener, slash, key = item.name.partition("/")
    scoped = _is_from_ingressctl(item) and key != names.WILDCARDS
    for host in item.virtual_hosts:
        entries = tuple(filter(None, _read_metadata(host.metadata, "entries").split(",")))
        hosts = (key,) if scoped else tuple(host.domains)
        rules = (
            _read_rule(route, host)
            for route in host.routes
            if route.name != names.NO_RULE
            and not backpressure.is_upload_route(route)
            and not pinning.is_pinned_route(route)
        )
        yield VirtualHost(entries or ((listener,) if slash else ()), hosts, tuple(rules))


def _read_metadata(metadata: base_pb2.Metadata, key: str) -> str:
    found = metadata.filter_metadata
    if METADATA not in found or key not in found[METADATA].fields:
        return ""
    return str(found[METADATA].fields[key].string_value)


def _read_rule(route: components.Route, host: components.VirtualHost) -> TableRule:
    source, name = names.parse_route(route.name)
    return TableRule(
        source=source,
        name=name,
        matches=(_read_table_match(route),),
        splits=tuple(_read_splits(route)),
        filters=tuple(_read_filters(route)),
        timeout=_read_duration(route.route, "timeout"),
        start_timeout=_read_duration(route.route.retry_policy, "per_try_timeout"),
        retries=_read_retries(route.route.retry_policy),
        direct_status=route.direct_response.status,
        direct_text=route.direct_response.body.inline_string,
        mirrors=tuple(_read_mirrors(route.route)),
        cors_origins=_read_cors_origins(route),
        access=enforcement.read_policy(route, host),
    )


def _read_duration(message: Message, field: str) -> str:
    if not message.HasField(field):
        return ""
    return durations.format_nanoseconds(getattr(message, field).ToNanoseconds())


def _read_cors_origins(route: components.Route) -> tuple[HeaderMatch, ...]:
    policy = cors_pb2.CorsPolicy()
    if names.CORS_FILTER in route.typed_per_filter_config:
        route.typed_per_filter_config[names.CORS_FILTER].Unpack(policy)
    return tuple(_read_value_match("origin", text) for text in policy.allow_origin_string_match)


def _read_mirrors(action: components.RouteAction) -> Iterator[tuple[WeightedBackend, float]]:
    for policy in action.request_mirror_policies:
        fraction = policy.runtime_fraction.default_value
        share = fraction.numerator / _DENOMINATORS[fraction.denominator]
        backend = _read_split(policy.cluster, None, (), "canary")
        yield backend, share if policy.HasField("runtime_fraction") else 1.0


def _read_retries(policy: components.RetryPolicy) -> int:
    """Return the number of retries of requests that the backend may have received."""
    return 0 if policy.retry_on in ("", SAFE_RETRIES) else policy.num_retries.value or 1


def _read_table_match(route: components.Route) -> TableMatch:
    """Read a match. Envoy's plain prefix matches and rewrites by character."""
    match = _read_match(route.match)
    if match.path is None and route.route.prefix_rewrite:
        match = Match(PathMatch("prefix", "/"), match.headers, match.method)
    by_character = route.match.WhichOneof("path_specifier") == "prefix"
    without = tuple(_read_header(header) for header in route.match.headers if header.invert_match)
    return TableMatch(match, prefix="character" if by_character else "element", without=without)


def _read_match(match: components.RouteMatch) -> Match:
    headers = [_read_header(header) for header in match.headers if not header.invert_match]
    method = next((item.value for item in headers if item.name == ":method"), "")
    rest = tuple(item for item in headers if item.name != ":method")
    return Match(_read_path(match), rest, method)


def _read_path(match: components.RouteMatch) -> PathMatch | None:
    kind = match.WhichOneof("path_specifier")
    kinds: dict[str, tuple[PathKind, str]] = {
        "path": ("exact", match.path),
        "safe_regex": ("regex", match.safe_regex.regex),
        "path_separated_prefix": ("prefix", match.path_separated_prefix),
    }
    if kind in kinds:
        return PathMatch(*kinds[kind])
    return None if match.prefix == "/" else PathMatch("prefix", match.prefix)


def _read_header(header: components.HeaderMatcher) -> HeaderMatch:
    return _read_value_match(header.name, header.string_match)


def _read_value_match(name: str, text: string_pb2.StringMatcher) -> HeaderMatch:
    kind = text.WhichOneof("match_pattern")
    if kind == "exact":
        return HeaderMatch(name, "exact", text.exact)
    if kind == "prefix":
        return HeaderMatch(name, "prefix", text.prefix)
    if kind == "safe_regex":
        return HeaderMatch(name, "regex", text.safe_regex.regex)
    return HeaderMatch(name, "present")


def _read_splits(route: components.Route) -> Iterator[WeightedBackend]:
    action = route.route
    if route.WhichOneof("action") != "route":
        return
    roles = _read_roles(route)
    if action.cluster:
        yield _read_split(action.cluster, None, (), next(roles))
        return
    for item in action.weighted_clusters.clusters:
        headers = tuple(_read_header_pairs(item.request_headers_to_add))
        if item.host_rewrite_literal:
            headers += (("Host", item.host_rewrite_literal),)
        yield _read_split(item.name, item.weight.value, headers, next(roles))


def _read_roles(route: components.Route) -> Iterator[Role]:
    """Yield each backend's role, defaulting to "stable" if it is unknown or missing."""
    known: dict[str, Role] = {role: role for role in get_args(Role)}
    for text in _read_metadata(route.metadata, "roles").split(","):
        yield known.get(text, "stable")
    while True:
        yield "stable"


def _read_split(
    cluster: str, weight: int | None, headers: tuple[tuple[str, str], ...], role: Role
) -> WeightedBackend:
    try:
        upstream = names.parse_upstream(cluster)
    except ValueError:
        return WeightedBackend(External(cluster), 0, weight, headers, role)
    return WeightedBackend(upstream.target, upstream.port, weight, headers, role)


def _read_header_pairs(options: Iterable[base_pb2.HeaderValueOption]) -> Iterator[tuple[str, str]]:
    for option in options:
        yield option.header.key, option.header.value.replace("%%", "%")


def _read_filters(route: components.Route) -> Iterator[Filter]:
    action = route.route
    if route.WhichOneof("action") == "redirect":
        yield _read_redirect(route.redirect)
        return
    rewrite = _read_rewrite(action)
    if rewrite is not None:
        yield rewrite
    if action.host_rewrite_literal:
        yield RewriteHost(action.host_rewrite_literal)
    options = route.request_headers_to_add
    replacing = tuple(
        _read_header_pairs(option for option in options if option.append_action != ADD)
    )
    adding = tuple(_read_header_pairs(option for option in options if option.append_action == ADD))
    removed = tuple(route.request_headers_to_remove)
    if replacing or adding or removed:
        yield SetHeaders(replacing, removed, adding)


def _read_redirect(redirect: components.RedirectAction) -> Redirect:
    status = {0: 301, 1: 302, 2: 303, 3: 307, 4: 308}[redirect.response_code]
    return Redirect(
        redirect.scheme_redirect,
        redirect.host_redirect,
        redirect.port_redirect,
        status,
        redirect.path_redirect,
    )


def _read_rewrite(action: components.RouteAction) -> RewritePath | None:
    if action.prefix_rewrite:
        return RewritePath("prefix", action.prefix_rewrite)
    if action.regex_rewrite.pattern.regex:
        pattern = action.regex_rewrite.pattern.regex
        return RewritePath("regex", action.regex_rewrite.substitution, pattern)
    return None
