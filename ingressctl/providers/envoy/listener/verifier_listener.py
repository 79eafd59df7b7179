"""Build the listener on which hosts reach their verifiers. It has no socket."""

from importlib import resources

from envoy.config.listener.v3 import listener_pb2
from envoy.extensions.filters.http.lua.v3 import lua_pb2
from envoy.extensions.filters.http.router.v3 import router_pb2
from envoy.extensions.filters.network.http_connection_manager.v3 import (
    http_connection_manager_pb2 as manager,
)

from ingressctl.providers.envoy import access, names
from ingressctl.providers.envoy.access import authentication, verifier_tables
from ingressctl.providers.envoy.listener import listeners
from ingressctl.providers.envoy.upstream import clusters


def build_listener() -> listener_pb2.Listener:
    """Return the listener.

    The client's path follows the verifier's. It is not normalized, so `..` leads nowhere else.
    """
    # Listeners share scopes, but no other builds a key of two parts that ends in a digest.
    key_parts = [(":path", "/", 1), (":path", "/", 2)]
    source = clusters.build_ads_source()
    http = manager.HttpConnectionManager(
        stat_prefix=names.VERIFIER,
        scoped_routes=listeners.build_scoped_routes(names.VERIFIER, key_parts, source),
        generate_request_id={"value": False},
        server_header_transformation="PASS_THROUGH",
        http2_protocol_options={"max_concurrent_streams": {"value": clusters.MAX_VERIFIER_STREAMS}},
    )
    listeners.lift_limits(http)  # the host's listener has already enforced them
    script = resources.files(access).joinpath("token.lua").read_text("utf-8")
    sources = {verifier_tables.TOKEN_SCRIPT: {"inline_string": script}}
    for name, config in (
        (names.CLAIMS_FILTER, lua_pb2.Lua(source_codes=sources)),
        (names.AUTHN_FILTER, authentication.build_listener_filter()),
        ("router", router_pb2.Router(suppress_envoy_headers=True)),
    ):
        http.http_filters.add(name=name).typed_config.Pack(config, deterministic=True)
    chain = listeners.wrap_in_chain(http)
    return listener_pb2.Listener(name=names.VERIFIER, internal_listener={}, filter_chains=[chain])
