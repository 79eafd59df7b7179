"""Build the Envoy listeners and clusters that pass requests through the activator.

The ext_proc filter waits until the activator names an endpoint, and an ORIGINAL_DST cluster
connects to it. Under ``up --run`` each revision has its own listener, which routes and graph steps
use like any other backend, so nothing in a request influences the revision or the endpoint.
"""

from collections.abc import Iterable, Mapping

from envoy.config.cluster.v3 import cluster_pb2
from envoy.config.listener.v3 import listener_pb2
from envoy.config.route.v3 import route_components_pb2, route_pb2
from envoy.extensions.common.matching.v3.extension_matcher_pb2 import ExtensionWithMatcher
from envoy.extensions.filters.common.matcher.action.v3.skip_action_pb2 import SkipFilter
from envoy.extensions.filters.http.ext_proc.v3 import ext_proc_pb2
from envoy.extensions.filters.http.router.v3 import router_pb2
from envoy.extensions.filters.network.http_connection_manager.v3 import (
    http_connection_manager_pb2 as manager,
)
from envoy.extensions.upstreams.http.v3.http_protocol_options_pb2 import HttpProtocolOptions
from envoy.type.matcher.v3.http_inputs_pb2 import HttpResponseHeaderMatchInput

from ingressctl.core.model import COMMAND_HEADER
from ingressctl.extensions.autoscaling import interface
from ingressctl.extensions.serving.activator import affinity, header_protocol
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.listener import listeners
from ingressctl.providers.envoy.models import scripts
from ingressctl.providers.envoy.options import DEFAULTS
from ingressctl.providers.envoy.upstream import backpressure, clusters
from ingressctl.providers.envoy.upstream.service_discovery import Address

PROCESSOR_FILTER = "envoy.filters.http.ext_proc"

_PROCESSOR = "activator"
_REPLICAS = "activator-replicas"
_STREAMS_PER_CONNECTION = 100
"""Envoy closes a connection on which too many frames are queued, as after a burst of resets."""

_MAX_HOLD_SECONDS = 3600
"""The longest message timeout that Envoy accepts."""


def build_clusters(socket_path: str) -> tuple[cluster_pb2.Cluster, ...]:
    """Return the clusters that the revisions of ``up --run`` share."""
    protocol = clusters.build_downstream_options()
    idle_timeout = protocol.common_http_protocol_options.idle_timeout
    idle_timeout.FromMilliseconds(int(DEFAULTS.upstream_idle_timeout_seconds * 1000))
    return build_processor_cluster(socket_path), build_replica_cluster(_REPLICAS, protocol)


def build_listener(revision: str, address: Address, command_number: int) -> listener_pb2.Listener:
    """Return the listener that accepts a revision's requests under ``up --run``."""
    headers = (affinity.HEADER, *header_protocol.PROBE_HEADERS)
    processor = build_processor({interface.REVISION_METADATA: revision}, headers)
    processor.allow_mode_override = True  # the activator can ask for the start of a response
    http = build_connection_manager({PROCESSOR_FILTER: processor})
    set_routes(http.route_config, [build_route(_REPLICAS)])
    header = {"key": COMMAND_HEADER, "value": str(command_number)}
    http.route_config.response_headers_to_add.add(header=header)
    chain = listeners.wrap_in_chain(http)
    return listeners.build_tcp_listener(f"{_PROCESSOR}/{revision}", *address, chain)


def build_processor_cluster(socket_path: str) -> cluster_pb2.Cluster:
    """Return the cluster that reaches the activator."""
    protocol = clusters.build_http2_options()
    http2 = protocol.explicit_http_config.http2_protocol_options
    http2.max_concurrent_streams.value = _STREAMS_PER_CONNECTION
    return build_socket_cluster(_PROCESSOR, socket_path, protocol)


def build_socket_cluster(
    name: str, socket_path: str, protocol: HttpProtocolOptions
) -> cluster_pb2.Cluster:
    """Return a cluster that connects to a Unix socket."""
    cluster = clusters.build_base_cluster(name, protocol)
    cluster.ClearField("per_connection_buffer_limit_bytes")  # a burst must not pause requests
    cluster.load_assignment.cluster_name = name
    endpoint = cluster.load_assignment.endpoints.add().lb_endpoints.add().endpoint
    endpoint.address.pipe.path = socket_path
    return cluster


def build_replica_cluster(name: str, protocol: HttpProtocolOptions) -> cluster_pb2.Cluster:
    """Return a cluster that connects to the endpoint that the activator named."""
    cluster = clusters.build_base_cluster(name, protocol)
    cluster.type = cluster_pb2.Cluster.ORIGINAL_DST
    cluster.lb_policy = cluster_pb2.Cluster.CLUSTER_PROVIDED
    backpressure.limit_unsent_data(cluster)
    source = cluster.original_dst_lb_config.metadata_key
    source.key = interface.ENDPOINT_NAMESPACE
    source.path.add(key=interface.ENDPOINT_KEY)
    return cluster


def build_processor(
    metadata: Mapping[str, str], headers: Iterable[str]
) -> ext_proc_pb2.ExternalProcessor:
    """Return the filter that shows the activator the metadata and these request headers."""
    return ext_proc_pb2.ExternalProcessor(
        grpc_service={
            "envoy_grpc": {"cluster_name": _PROCESSOR, "skip_envoy_headers": True},
            "initial_metadata": [{"key": key, "value": value} for key, value in metadata.items()],
        },
        # Asking for trailers keeps the stream open until the response ends, even if it has none.
        processing_mode={
            "request_header_mode": "SEND",
            "response_header_mode": "SKIP",
            "response_trailer_mode": "SEND",
        },
        message_timeout={"seconds": _MAX_HOLD_SECONDS},
        forward_rules={"allowed_headers": {"patterns": [{"exact": name} for name in headers]}},
        metadata_options={"receiving_namespaces": {"untyped": [interface.ENDPOINT_NAMESPACE]}},
    )


def build_route(cluster: str) -> route_components_pb2.Route:
    """Return a route without a timeout. The activator enforces it, including the queueing."""
    return route_components_pb2.Route(
        match={"prefix": "/"}, route={"cluster": cluster, "timeout": {}}
    )


def set_routes(
    config: route_pb2.RouteConfiguration, routes: Iterable[route_components_pb2.Route]
) -> None:
    """Serve the routes for every host."""
    config.validate_clusters.value = False
    config.virtual_hosts.add(name=_PROCESSOR, domains=["*"], routes=routes)


def build_connection_manager(
    processors: Mapping[str, ext_proc_pb2.ExternalProcessor],
) -> manager.HttpConnectionManager:
    """Return a connection manager that adds no limits to those of the gateway in front of it."""
    http = manager.HttpConnectionManager(
        stat_prefix=_PROCESSOR,
        generate_request_id={"value": False},
        server_header_transformation=manager.HttpConnectionManager.PASS_THROUGH,
        upgrade_configs=[{"upgrade_type": "websocket"}],
        http2_protocol_options={"allow_connect": True},
    )
    listeners.lift_limits(http)
    http.delayed_close_timeout.seconds = backpressure.CLOSE_DELAY_SECONDS
    backpressure.set_windows(http.http2_protocol_options)
    for name, config in (
        *processors.items(),
        (names.STREAM_FILTER, _build_stream_filter()),
        ("router", router_pb2.Router(suppress_envoy_headers=True)),
    ):
        http.http_filters.add(name=name).typed_config.Pack(config, deterministic=True)
    return http


def _build_stream_filter() -> ExtensionWithMatcher:
    """Return the stream filter, skipped for other responses, because starting Lua is expensive."""
    result = ExtensionWithMatcher(extension_config={"name": names.STREAM_FILTER})
    result.extension_config.typed_config.Pack(scripts.build_stream_filter(), deterministic=True)
    case = result.xds_matcher.matcher_list.matchers.add(on_match={"action": {"name": "skip"}})
    case.on_match.action.typed_config.Pack(SkipFilter())
    is_stream = case.predicate.not_matcher.single_predicate
    is_stream.input.name = "content-type"
    is_stream.input.typed_config.Pack(HttpResponseHeaderMatchInput(header_name="content-type"))
    is_stream.value_match.safe_regex.regex = scripts.STREAM_TYPES
    is_stream.value_match.safe_regex.google_re2.SetInParent()
    return result
