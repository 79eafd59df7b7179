"""Check requests with an external authorization service.

The filter is on for every route unless the route turns it off, so a request whose route is found
late, such as one with an upper-case Host, cannot bypass it.

Listeners get the filter's settings as a resource of its own. A replaced listener keeps serving its
open connections, and would otherwise call a service whose cluster is gone.
"""

from collections.abc import Iterable, Iterator
from datetime import timedelta

from envoy.config.core.v3 import config_source_pb2, extension_pb2
from envoy.config.route.v3 import route_components_pb2 as components
from envoy.extensions.filters.http.ext_authz.v3 import ext_authz_pb2
from envoy.extensions.filters.http.lua.v3 import lua_pb2

from ingressctl.api.formats.network import urls
from ingressctl.api.knative import ingresses
from ingressctl.core.model import ACME_PATH, External, HeaderMatch, Match
from ingressctl.providers.envoy import matches, names
from ingressctl.providers.envoy.host_bindings import HostBinding
from ingressctl.providers.envoy.options import Authorization

_CLIENT = {"key": "client", "value": "kourier"}
"""Existing authorization services recognize the gateway by this header."""

_SENT_HEADERS = ("accept", "cookie", "origin", "proxy-authorization", "user-agent")
_IDENTITY_PREFIXES = ("x-", "remote-", "kubeflow-")
_RESERVED_HEADERS = "x-(ingressctl-.*|envoy-.*|api-key|request-id|forwarded-(for|proto))"
"""The headers that an HTTP service receives besides `x-*`, that it may set, and that it may not."""

_PROBE = Match(headers=(HeaderMatch("K-Network-Probe", "exact", "probe"),))


def get_upstream(config: Authorization) -> names.Upstream:
    """Return the cluster of the authorization service."""
    host, port = config.address
    return names.Upstream(External(host), port, config.is_grpc, dns=True)


def build_discovery() -> config_source_pb2.ExtensionConfigSource:
    """Return a listener's reference to the filter. Until it has the filter, it does not start."""
    source = {"resource_api_version": "V3", "ads": {}, "initial_fetch_timeout": {}}
    kinds = (ext_authz_pb2.ExtAuthz, lua_pb2.Lua)
    type_urls = [f"{names.TYPES}{kind.DESCRIPTOR.full_name}" for kind in kinds]
    return config_source_pb2.ExtensionConfigSource(config_source=source, type_urls=type_urls)


def build_discovered_filter(config: Authorization | None) -> extension_pb2.TypedExtensionConfig:
    """Return the resource with the filter. Without a service, it is a filter that does nothing."""
    result = extension_pb2.TypedExtensionConfig(name=names.AUTHZ_FILTER)
    result.typed_config.Pack(build_filter(config) if config else lua_pb2.Lua(), deterministic=True)
    return result


def build_filter(config: Authorization) -> ext_authz_pb2.ExtAuthz:
    """Return the HTTP filter."""
    result = ext_authz_pb2.ExtAuthz(
        transport_api_version="V3", failure_mode_allow=config.allow_on_failure
    )
    if config.max_body_bytes:
        result.with_request_body.max_request_bytes = config.max_body_bytes
        result.with_request_body.allow_partial_message = True
        result.with_request_body.pack_as_bytes = config.body_as_bytes and config.is_grpc
    authority = urls.join_host_port(*config.address)
    cluster = get_upstream(config).name
    timeout = timedelta(milliseconds=config.timeout_milliseconds)
    if config.is_grpc:
        grpc = result.grpc_service
        grpc.envoy_grpc.cluster_name, grpc.envoy_grpc.authority = cluster, authority
        grpc.timeout.FromTimedelta(timeout)
        grpc.initial_metadata.add(**_CLIENT)
    else:
        http = result.http_service
        http.server_uri.cluster, http.server_uri.uri = cluster, f"http://{authority}"
        http.server_uri.timeout.FromTimedelta(timeout)
        http.path_prefix = config.path_prefix
        http.authorization_request.headers_to_add.add(**_CLIENT)
        _exchange_headers(result, config)
    return result


def _exchange_headers(result: ext_authz_pb2.ExtAuthz, config: Authorization) -> None:
    """Configure the headers that are sent to the authorization service, and taken from it.

    By default, an HTTP service gets only `Authorization`, and its own headers are dropped.
    """
    sent = [{"prefix": "x-"}, *({"exact": name} for name in _SENT_HEADERS)]
    identity = [
        *({"prefix": prefix} for prefix in _IDENTITY_PREFIXES),
        *({"exact": name} for name in config.identity_headers),
    ]
    response = {
        "allowed_upstream_headers": {"patterns": identity},
        "allowed_client_headers_on_success": {"patterns": [{"exact": "set-cookie"}]},
    }
    result.MergeFrom(
        ext_authz_pb2.ExtAuthz(
            allowed_headers={"patterns": sent},
            http_service={"authorization_response": response},
            decoder_header_mutation_rules={"disallow_expression": {"regex": _RESERVED_HEADERS}},
        )
    )


def describe_host(host: components.VirtualHost, binding: HostBinding) -> None:
    """Pass the host's visibility to a gRPC authorization service."""
    visibility = ingresses.CLUSTER_LOCAL if binding.host.reach == "local" else ingresses.EXTERNAL
    context = {_CLIENT["key"]: _CLIENT["value"], "visibility": visibility}
    config = ext_authz_pb2.ExtAuthzPerRoute(check_settings={"context_extensions": context})
    host.typed_per_filter_config[names.AUTHZ_FILTER].Pack(config, deterministic=True)


def add_exemptions(routes: Iterable[components.Route]) -> Iterator[components.Route]:
    """Exempt ACME challenges and the responses to probes, which have no credentials."""
    for route in routes:
        is_challenge = (route.match.prefix or route.match.path).startswith(f"{ACME_PATH}/")
        yield _exempt(route) if is_challenge or is_probe_response(route) else route


def add_probe_responses(routes: Iterable[components.Route]) -> Iterator[components.Route]:
    """Put a route that answers readiness probes before each route that would forward them."""
    for route in routes:
        if probe := _build_probe_response(route):
            yield probe
        yield route


def is_probe_response(route: components.Route) -> bool:
    """Return whether `add_probe_responses` added the route."""
    return any(
        option.header.key == ingresses.HASH_HEADER for option in route.response_headers_to_add
    )


def _build_probe_response(route: components.Route) -> components.Route | None:
    """Answer a probe in Envoy. Forwarding it would let any client pose as the prober."""
    options = route.request_headers_to_add
    version = [option for option in options if option.header.key == ingresses.HASH_HEADER]
    if not version:
        return None
    response = components.Route(
        name=f"{route.name}-response",
        match=route.match,
        direct_response={"status": 200},
        response_headers_to_add=version,
    )
    response.match.headers.extend(matches.build_route_match(_PROBE).headers)
    return response


def _exempt(route: components.Route) -> components.Route:
    config = ext_authz_pb2.ExtAuthzPerRoute(disabled=True)
    route.typed_per_filter_config[names.AUTHZ_FILTER].Pack(config, deterministic=True)
    return route
