"""Translate HTTPS redirects and CORS policies, which apply only on the public listener."""

from collections.abc import Iterator

from envoy.config.route.v3 import route_components_pb2 as components
from envoy.extensions.filters.http.cors.v3 import cors_pb2
from envoy.type.matcher.v3 import string_pb2

from ingressctl.core.matching import cors
from ingressctl.core.model import ACME_PATH, Cors, HeaderMatch, Match, PathMatch
from ingressctl.providers.envoy import matches, names
from ingressctl.providers.envoy.host_bindings import HostBinding

REDIRECT_RULE = "https-redirect"

_ACME = HeaderMatch(":path", "prefix", f"{ACME_PATH}/")

_MAX_PROGRAM_SIZE = 100
"""Envoy's limit for compiled regexes. A pattern for origins compiles to less than its length."""


def build_redirects(binding: HostBinding, port: int) -> Iterator[components.Route]:
    """Yield the routes that redirect a binding's plain HTTP requests. Port 0 is left out.

    On a shared host, only the binding's own paths are redirected.
    """
    paths = (match.path for rule in binding.group.rules for match in rule.matches)
    # A 301 turns a POST into a GET, but it is what Knative specifies.
    code = "MOVED_PERMANENTLY" if binding.is_kingress else "PERMANENT_REDIRECT"
    for path in dict.fromkeys(paths) if binding.host.origin == "shared" else (None,):
        name = names.format_route(binding.route.owner.ref, REDIRECT_RULE)
        yield build_redirect(port, name, path, code)


def build_redirect(
    port: int,
    name: str = REDIRECT_RULE,
    path: PathMatch | None = None,
    code: str = "PERMANENT_REDIRECT",
) -> components.Route:
    """Return a route that redirects plain HTTP requests, except ACME challenges."""
    match = matches.build_route_match(Match(path, (names.PLAIN_HTTP, _ACME)))
    match.headers[-1].invert_match = True
    return components.Route(
        name=name,
        match=match,
        redirect={"scheme_redirect": "https", "port_redirect": port, "response_code": code},
    )


def allow_cross_origin(route: components.Route, policy: Cors) -> None:
    """Make Envoy answer a route's preflight requests and add the CORS response headers."""
    config = cors_pb2.CorsPolicy(
        allow_origin_string_match=map(_build_origin_matcher, cors.match_origins(policy)),
        allow_methods=",".join(policy.methods),
        allow_headers=",".join(policy.headers),
        expose_headers=",".join(policy.expose_headers),
        allow_credentials={"value": policy.credentials},
        max_age=str(policy.max_age or ""),
    )
    route.typed_per_filter_config[names.CORS_FILTER].Pack(config, deterministic=True)
    # The response depends on the Origin, and Envoy's filter does not tell caches so.
    route.response_headers_to_add.add(header={"key": "Vary", "value": "Origin"})


def _build_origin_matcher(origin: HeaderMatch) -> string_pb2.StringMatcher:
    matcher = matches.build_string_matcher(origin)
    if origin.kind == "regex" and len(origin.value) > _MAX_PROGRAM_SIZE:
        matcher.safe_regex.google_re2.max_program_size.value = len(origin.value)
    return matcher
