"""Build the public and internal listeners and their HTTP filters.

Route configurations are selected by scope, using an exact match on the Host without its port. That
is fast and leaves the Host unchanged, but it misses hosts with upper-case letters, names under
``.localhost`` and wildcard hosts. For those, two Lua filters retry the lookup with a canonical key
and then restore the Host. Every route configuration disables the filters, so exact matches pay
nothing. Two filters are needed because a second lookup in one filter does not select a new scope.

Paths are normalized before routing and forwarding. ``%2F`` is preserved because model names can
contain it. All clients are treated as external, so ``x-envoy-*`` control headers are dropped.
"""

import ipaddress
from collections.abc import Iterable

from envoy.config.core.v3 import address_pb2, base_pb2, protocol_pb2
from envoy.config.core.v3.config_source_pb2 import ConfigSource
from envoy.config.listener.v3 import listener_components_pb2, listener_pb2
from envoy.extensions.filters.http.cors.v3 import cors_pb2
from envoy.extensions.filters.http.lua.v3 import lua_pb2
from envoy.extensions.filters.http.router.v3 import router_pb2
from envoy.extensions.filters.listener.proxy_protocol.v3 import proxy_protocol_pb2
from envoy.extensions.filters.network.http_connection_manager.v3 import (
    http_connection_manager_pb2 as manager,
)
from envoy.extensions.http.early_header_mutation.header_mutation.v3 import header_mutation_pb2
from google.protobuf import message
from google.protobuf.any import pack

from ingressctl.api.refs import Raw
from ingressctl.core import waits
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.access import enforcement
from ingressctl.providers.envoy.listener import downstream
from ingressctl.providers.envoy.models import scripts as model_scripts
from ingressctl.providers.envoy.models import telemetry
from ingressctl.providers.envoy.options import DEFAULTS, GatewayOptions
from ingressctl.providers.envoy.security import authorization
from ingressctl.providers.envoy.upstream import backpressure, clusters

ALL_INTERFACES = "::"
BROADCAST_ADDRESS = "255.255.255.255"

_LUA_HELPERS = r"""
local function spelling(sent)
  local host = string.lower(string.match(sent, "^[^:]*"))
  host = string.match(host, "^(.*)%.$") or host
  return string.match(host, "^(.+)%.localhost$") or host
end

local function look_up(handle, headers, key)
  local sent = headers:get(":authority")
  headers:replace(":authority", key)
  handle:clearRouteCache()
  handle:metadata()
  headers:replace(":authority", sent)
end
"""

CANONICAL_HOST_SCRIPT = (
    _LUA_HELPERS
    + """
function envoy_on_request(handle)
  local headers = handle:headers()
  look_up(handle, headers, spelling(headers:get(":authority") or ""))
end
"""
)

WILDCARD_SCRIPT = (
    _LUA_HELPERS
    + f"""
function envoy_on_request(handle)
  if handle:streamInfo():routeName() ~= "" then return end
  local headers = handle:headers()
  headers:replace("{names.HOST_HEADER}", spelling(headers:get(":authority") or ""))
  look_up(handle, headers, "{names.WILDCARDS}")
  headers:remove("{names.HOST_HEADER}")
end
"""
)


def build_public_listener(
    port: int, address: str = "127.0.0.1", options: GatewayOptions = DEFAULTS
) -> listener_pb2.Listener:
    """Build the listener for external clients."""
    trusted = _build_chain(names.PUBLIC, options, trusted_hops=options.trusted_hops)
    for network in dict.fromkeys(map(ipaddress.ip_network, options.trusted_cidrs)):
        trusted.filter_chain_match.source_prefix_ranges.add(
            address_prefix=str(network.network_address), prefix_len={"value": network.prefixlen}
        )
    listener = build_tcp_listener(names.PUBLIC, address, port, trusted)
    if options.trusted_cidrs:
        listener.default_filter_chain.CopyFrom(_build_chain(names.PUBLIC, options))
    if options.proxy_protocol:
        # The header is optional because probes and in-cluster clients bypass the load balancer.
        config = proxy_protocol_pb2.ProxyProtocol(allow_requests_without_proxy_protocol=True)
        reader = listener.listener_filters.add(name="envoy.filters.listener.proxy_protocol")
        reader.typed_config.Pack(config, deterministic=True)
    return listener


def internal(address: str, options: GatewayOptions) -> listener_pb2.Listener:
    """Build the listener that serves cluster-local hosts to in-cluster clients."""
    chain = _build_chain(names.INTERNAL, options)
    return build_tcp_listener(
        names.INTERNAL, options.internal_address or address, options.internal_port, chain
    )


def build_internal_listener(options: GatewayOptions = DEFAULTS) -> listener_pb2.Listener:
    """Return the listener for gateway hops, which is reachable only inside Envoy."""
    chain = _build_chain(names.LOCAL, options)
    listener = build_listener(names.LOCAL, chain)
    listener.internal_listener.SetInParent()
    return listener


def build_tcp_listener(
    name: str, address: str, port: int, chain: listener_components_pb2.FilterChain
) -> listener_pb2.Listener:
    """Return a listener whose port no other process shares. `::` accepts IPv4 and IPv6."""
    socket = address_pb2.SocketAddress(
        address=address, port_value=port, ipv4_compat=address == ALL_INTERFACES
    )
    listener = build_listener(name, chain)
    listener.address.socket_address.CopyFrom(socket)
    listener.enable_reuse_port.value = False
    return listener


def build_listener(name: str, chain: listener_components_pb2.FilterChain) -> listener_pb2.Listener:
    """Return a listener that has no address yet."""
    listener = listener_pb2.Listener(name=name, filter_chains=[chain])
    listener.per_connection_buffer_limit_bytes.value = backpressure.CONNECTION_BUFFER_BYTES
    return listener


def _build_chain(
    name: str, options: GatewayOptions, *, trusted_hops: int = 0
) -> listener_components_pb2.FilterChain:
    http = _build_connection_manager(name, options)
    http.xff_num_trusted_hops = trusted_hops
    backpressure.set_windows(http.http2_protocol_options)
    backpressure.explain_overflow(http, options)
    if name == names.LOCAL:
        lift_limits(http)  # the first hop has already enforced them
    else:
        downstream.apply_limits(http, options)
        enforcement.add_challenge(http)
        if options.response_metrics:
            http.access_log.append(downstream.build_response_counter())
    if name == names.INTERNAL:  # clients reconnect between requests, and so follow an alias
        http.common_http_protocol_options.max_connection_duration.seconds = waits.CONNECTION_SECONDS
        http.http1_safe_max_connection_duration = True
    has_models = options.has_model_host and name == names.PUBLIC
    if options.access_log:
        extra = {
            names.format_log_field(header): f"%REQ({header})%" for header in options.logged_headers
        }
        extra.update(telemetry.LOG_FIELDS if has_models else {})
        http.access_log.append(downstream.build_access_log(name, extra))
    if has_models:
        http.access_log.extend(telemetry.build_metrics())
    return wrap_in_chain(http)


def wrap_in_chain(http: manager.HttpConnectionManager) -> listener_components_pb2.FilterChain:
    """Return a filter chain that has only the connection manager."""
    chain = listener_components_pb2.FilterChain()
    chain.filters.add(name="http").typed_config.Pack(http, deterministic=True)
    return chain


def _build_connection_manager(name: str, options: GatewayOptions) -> manager.HttpConnectionManager:
    http = manager.HttpConnectionManager
    key_parts = [(":authority", ":", 0)]
    if name != names.PUBLIC:
        key_parts.append((names.ENTRY_HEADER, ",", 0))
    result = http(
        stat_prefix=name,
        scoped_routes=build_scoped_routes(name, key_parts, clusters.build_ads_source()),
        http_filters=_build_http_filters(name, options),
        # Only the public listener faces external clients.
        use_remote_address={"value": name != names.LOCAL},
        skip_xff_append=name == names.LOCAL,
        # An empty list would trust private networks and loopback; no client has this address.
        internal_address_config=http.InternalAddressConfig(
            cidr_ranges=[
                address_pb2.CidrRange(address_prefix=BROADCAST_ADDRESS, prefix_len={"value": 32})
            ]
        ),
        normalize_path={"value": True},
        path_with_escaped_slashes_action=http.KEEP_UNCHANGED,
        preserve_external_request_id=True,
        server_header_transformation=http.PASS_THROUGH,
        upgrade_configs=[http.UpgradeConfig(upgrade_type="websocket")],
    )
    if name != names.PUBLIC:
        # Listeners share scopes, so this header selects those of the local listener.
        set_early_header(result, "mark", names.ENTRY_HEADER, names.LOCAL)
    elif options.marks_requests:
        set_early_header(result, "log-id", names.LOG_ID_HEADER, "%UNIQUE_ID%")
    untrusted = enforcement.list_untrusted_headers(name)
    if authorizer := options.get_authorization(is_public=name == names.PUBLIC):
        untrusted += authorizer.identity_headers
    if untrusted:
        _mutate_early(result, "untrusted", [{"remove": header} for header in untrusted])
    return result


def lift_limits(result: manager.HttpConnectionManager) -> None:
    """Disable stream timeouts and raise the header limits."""
    result.stream_idle_timeout.SetInParent()
    result.request_timeout.SetInParent()
    result.max_request_headers_kb.value = clusters.MAX_HEADERS_KB
    result.common_http_protocol_options.CopyFrom(
        protocol_pb2.HttpProtocolOptions(max_headers_count={"value": clusters.UNLIMITED})
    )
    result.common_http_protocol_options.idle_timeout.SetInParent()


def build_scoped_routes(
    name: str, parts: Iterable[tuple[str, str, int]], source: ConfigSource
) -> manager.ScopedRoutes:
    """Select route tables by a key. Each part is a header, a separator and an element's index."""
    fragments = [
        {"header_value_extractor": {"name": header, "element_separator": separator, "index": index}}
        for header, separator, index in parts
    ]
    return manager.ScopedRoutes(
        name=name,
        scope_key_builder={"fragments": fragments},
        rds_config_source=source,
        scoped_rds={"scoped_rds_config_source": source},
    )


def _build_http_filters(listener: str, options: GatewayOptions) -> list[manager.HttpFilter]:
    scripts = map(_build_lua_filter, (CANONICAL_HOST_SCRIPT, WILDCARD_SCRIPT))
    filters: dict[str, message.Message] = dict(zip(names.FALLBACKS, scripts, strict=True))
    has_models = listener == names.PUBLIC and options.has_model_host
    if has_models:
        filters[names.MODELS_FILTER] = model_scripts.build_filter(names.MODELS_FILTER)
    if listener == names.PUBLIC:
        filters[names.CORS_FILTER] = cors_pb2.Cors()
    if options.get_authorization(is_public=listener == names.PUBLIC):
        filters[names.AUTHZ_FILTER] = authorization.build_discovery()
    for name, config in enforcement.build_filters(listener, options).items():
        filters[name] = config
        if has_models and name == names.AUTHN_FILTER:  # so that a 429 is counted for its client
            filters[names.MEMBER_FILTER] = model_scripts.build_filter(names.MEMBER_FILTER)
    if listener == names.LOCAL and options.has_model_host:
        filters[names.STREAM_FILTER] = model_scripts.build_stream_filter()
    if listener != names.INTERNAL and options.has_model_host:
        filters[names.REWRITE_FILTER] = model_scripts.build_filter(names.REWRITE_FILTER)
    if options.names_upstream:
        filters["upstream-header"] = downstream.build_upstream_header()
    filters["router"] = router_pb2.Router(suppress_envoy_headers=True)
    return [
        manager.HttpFilter(name=name, config_discovery=config)
        if name == names.AUTHZ_FILTER
        else manager.HttpFilter(name=name, typed_config=pack(config, deterministic=True))
        for name, config in filters.items()
    ]


def _build_lua_filter(code: str) -> lua_pb2.Lua:
    # The scripts clear the route cache themselves; clearing it again would discard their match.
    return lua_pb2.Lua(
        default_source_code=base_pb2.DataSource(inline_string=code),
        clear_route_cache={"value": False},
    )


def set_early_header(http: manager.HttpConnectionManager, name: str, key: str, value: str) -> None:
    """Add an extension called `name` that sets a request header before a route is selected."""
    option = {"header": {"key": key, "value": value}, "append_action": "OVERWRITE_IF_EXISTS_OR_ADD"}
    _mutate_early(http, name, [{"append": option}])


def _mutate_early(http: manager.HttpConnectionManager, name: str, mutations: list[Raw]) -> None:
    config = header_mutation_pb2.HeaderMutation(mutations=mutations)
    extension = http.early_header_mutation_extensions.add(name=name)
    extension.typed_config.Pack(config, deterministic=True)
