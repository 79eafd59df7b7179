"""Build the bootstrap configuration of the Envoy in an activator pod.

A request that matches no warm route (`warm_resources`) waits until the activator names an endpoint
and a protocol. A second ext_proc filter holds the requests whose bodies the activator lets Envoy
read ahead. If a connection to a pod fails, Envoy sends the request to an internal listener, which
asks the activator. The configuration is JSON because the protobuf package lacks the composite
cluster.
"""

from pathlib import Path
from typing import Any

from envoy.config.cluster.v3 import cluster_pb2
from envoy.config.core.v3 import base_pb2, config_source_pb2
from envoy.config.listener.v3 import listener_pb2
from envoy.config.route.v3 import route_components_pb2, route_pb2
from envoy.extensions.filters.http.ext_proc.v3 import ext_proc_pb2
from envoy.extensions.filters.network.http_connection_manager.v3 import (
    http_connection_manager_pb2 as manager,
)
from envoy.extensions.upstreams.http.v3.http_protocol_options_pb2 import HttpProtocolOptions
from google.protobuf.json_format import MessageToDict

from ingressctl.api.knative import ports
from ingressctl.api.records import Record
from ingressctl.extensions.autoscaling import interface
from ingressctl.extensions.serving.activator import header_protocol, sidecar, warm_load
from ingressctl.providers.envoy.activation import activator as shared
from ingressctl.providers.envoy.activation import warm_listener
from ingressctl.providers.envoy.listener import listeners
from ingressctl.providers.envoy.routing.routes import SAFE_RETRIES
from ingressctl.providers.envoy.upstream import clusters

Json = dict[str, Any]
_Processors = dict[str, ext_proc_pb2.ExternalProcessor]

_TYPES = "type.googleapis.com/envoy.extensions."

HTTP1, H2C = "http1", "h2c"
FALLBACK = "fallback"
"""The cluster and internal listener for a warm request's second attempt."""

COMPOSITE_CLUSTER = "envoy.clusters.composite"
COMPOSITE_CONFIG = f"{_TYPES}clusters.composite.v3.ClusterConfig"
CONNECT_SECONDS = 2
READ_AHEAD_FILTER = "ingressctl.read-ahead"

_RETRY, _XDS = "retry", "xds"
_WARM_HOPS = {
    FALLBACK: sidecar.FALLBACK_METADATA,
    sidecar.OVERFLOW_CLUSTER: sidecar.OVERFLOW_METADATA,
}
_RUNTIME = {"envoy.reloadable_features.least_request_lb_count_pending_requests": True}
"""By default, a pod would look idle while requests connect to it, and get more than its slots."""

_IDLE_SECONDS = 60
_XDS_WINDOW_BYTES = 1 << 28
_KEPT_STATS = (f"{warm_load.PREFIX}.", "overload.", "server.")
_KEPT_GAUGES = ("_rq_active", ".downstream_cx_tx_bytes_buffered")
"""The drain and bounded-load hashing read these gauges. Other statistics are dropped, because every
revision would add hundreds."""

_CONNECTION_MONITOR = "envoy.resource_monitors.global_downstream_max_connections"
_HEAP_MONITOR = "envoy.resource_monitors.fixed_heap"
_HEAP_THRESHOLDS = {"shrink_heap": 0.85, "stop_accepting_requests": 0.95}


class BootstrapOptions(Record):
    """The settings of an activator's Envoy. `max_heap_mib` 0 means no limit."""

    directory: Path
    address: str = listeners.ALL_INTERFACES
    listen_ports: tuple[int, ...] = (ports.HTTP, ports.H2C)
    max_heap_mib: int = 0


def build_bootstrap(options: BootstrapOptions) -> Json:
    """Return the bootstrap configuration."""
    processor = shared.build_processor_cluster(str(options.directory / sidecar.PROCESSOR_SOCKET))
    xds = _build_xds_cluster(options.directory / sidecar.XDS_SOCKET)
    hops = (_RETRY, *_WARM_HOPS)
    upstreams = [processor, xds, *_build_pod_clusters(), *map(_build_hop_cluster, hops)]
    inbound = [_build_port_listener(options.address, port) for port in options.listen_ports]
    internal = {"@type": f"{_TYPES}bootstrap.internal_listener.v3.InternalListener"}
    kept = [{"prefix": stat} for stat in _KEPT_STATS] + [
        {"suffix": gauge} for gauge in _KEPT_GAUGES
    ]
    return {
        "node": {"id": "activator", "cluster": "activator"},
        "dynamic_resources": _build_dynamic_resources(),
        # Envoy joins the values of an inline header, so a client's cannot hide a gateway's.
        "inline_headers": [
            {"inline_header_name": name, "inline_header_type": "REQUEST_HEADER"}
            for name in header_protocol.REVISION_HEADERS
        ],
        "layered_runtime": {"layers": [{"name": "static", "static_layer": _RUNTIME}]},
        "stats_config": {
            "use_all_default_tags": False,
            "stats_matcher": {"inclusion_list": {"patterns": kept}},
        },
        "cluster_manager": {"enable_deferred_cluster_creation": True},
        "admin": {"address": {"pipe": {"path": str(options.directory / sidecar.ADMIN_SOCKET)}}},
        "overload_manager": _build_overload_manager(options.max_heap_mib << 20),
        "stats_flush_on_admin": True,
        # By default, the memory of a burst is never returned to the system.
        "memory_allocator_manager": {"bytes_to_release": 32 << 20, "memory_release_interval": "1s"},
        "bootstrap_extensions": [
            {"name": "envoy.bootstrap.internal_listener", "typed_config": internal}
        ],
        "static_resources": {
            "listeners": [
                MessageToDict(listener) for listener in (*inbound, *map(_build_hop, hops))
            ],
            "clusters": [*map(MessageToDict, upstreams), *map(_build_attempts, (HTTP1, H2C))],
        },
    }


def build_xds_source() -> config_source_pb2.ConfigSource:
    """Return the xDS source. Envoy must not listen before it has the activator's routes."""
    source = clusters.build_ads_source()
    source.initial_fetch_timeout.SetInParent()
    return source


def _build_dynamic_resources() -> Json:
    reconnect = {"retry_back_off": {"base_interval": "0.05s", "max_interval": "0.2s"}}
    return {
        "ads_config": {
            "api_type": "DELTA_GRPC",
            "set_node_on_first_message_only": True,
            "grpc_services": [{"envoy_grpc": {"cluster_name": _XDS, "retry_policy": reconnect}}],
        },
        "cds_config": MessageToDict(build_xds_source()),
    }


def _build_xds_cluster(socket: Path) -> cluster_pb2.Cluster:
    protocol = clusters.build_http2_options()
    http2 = protocol.explicit_http_config.http2_protocol_options
    http2.initial_stream_window_size.value = _XDS_WINDOW_BYTES
    return shared.build_socket_cluster(_XDS, str(socket), protocol)


def build_pod_protocol(name: str) -> HttpProtocolOptions:
    """Return the options for `HTTP1` or `H2C`."""
    if name == H2C:
        return clusters.build_http2_options()
    return clusters.build_http1_options(_IDLE_SECONDS)


def _build_pod_clusters() -> list[cluster_pb2.Cluster]:
    result = [shared.build_replica_cluster(name, build_pod_protocol(name)) for name in (HTTP1, H2C)]
    for cluster in result:
        cluster.connect_timeout.seconds = CONNECT_SECONDS
    return result


def _build_hop_cluster(name: str) -> cluster_pb2.Cluster:
    return clusters.build_internal_cluster(name, name, clusters.build_downstream_options())


def _build_attempts(protocol: str) -> Json:
    """Return the cluster that sends a first attempt to the pod and a second to be reassigned."""
    config = {
        "@type": COMPOSITE_CONFIG,
        "clusters": [{"name": protocol}, {"name": _RETRY}],
    }
    return {
        "name": f"{protocol}-attempts",
        "lb_policy": "CLUSTER_PROVIDED",
        "cluster_type": {"name": COMPOSITE_CLUSTER, "typed_config": config},
        "circuit_breakers": {"thresholds": [{"max_retries": clusters.UNLIMITED}]},
    }


def _build_port_listener(address: str, port: int) -> listener_pb2.Listener:
    http = _build_manager(_build_holding_processors())
    warm_listener.configure(http, build_xds_source())
    listener = listeners.build_listener(f"activator-{port}", listeners.wrap_in_chain(http))
    socket = listener.address.socket_address
    socket.address, socket.port_value = address, port
    socket.ipv4_compat = address == listeners.ALL_INTERFACES
    return listener


def _build_hop(name: str) -> listener_pb2.Listener:
    """Return the internal listener for the second attempt of a held request, or for a warm one."""
    if name in _WARM_HOPS:
        processors = _build_holding_processors(_WARM_HOPS[name])
    else:
        processors = {shared.PROCESSOR_FILTER: _build_later_processor(sidecar.RETRY_METADATA)}
    http = _build_manager(processors)
    http.route_config.CopyFrom(build_route_config(reads_ahead=name in _WARM_HOPS))
    listener = listeners.build_listener(name, listeners.wrap_in_chain(http))
    listener.internal_listener.SetInParent()
    return listener


def _build_manager(processors: _Processors) -> manager.HttpConnectionManager:
    http = shared.build_connection_manager(processors)
    # Knative answers 502 if a pod fails. Gateways may retry a 503, which would repeat the request.
    http.local_reply_config.mappers.add(
        filter={"response_flag_filter": {"flags": ["UF", "UC", "UR"]}}, status_code={"value": 502}
    )
    return http


def build_route_config(*, reads_ahead: bool) -> route_pb2.RouteConfiguration:
    """Return the routes that carry out the activator's decisions."""
    routes = [*map(_build_pod_route, (H2C, HTTP1))]
    if reads_ahead:
        routes += map(_build_read_ahead_route, (sidecar.READ_STREAMED, sidecar.READ_SIZED))
    # A new request matches only the last route, which leaves it with the small buffer.
    routes.append(
        route_components_pb2.Route(match={"prefix": "/"}, direct_response={"status": 500})
    )
    config = route_pb2.RouteConfiguration()
    shared.set_routes(config, routes)
    add_proxy_headers(config.virtual_hosts[0])
    return config


def add_proxy_headers(host: route_components_pb2.VirtualHost) -> None:
    """Make the header changes that are the same for every request to a queue-proxy."""
    host.request_headers_to_remove.extend(header_protocol.REVISION_HEADERS)
    host.request_headers_to_add.add(
        header={"key": header_protocol.PROXIED, "value": header_protocol.NAME},
        append_action=base_pb2.HeaderValueOption.OVERWRITE_IF_EXISTS_OR_ADD,
    )


def _build_holding_processors(mark: str = "") -> _Processors:
    return {
        shared.PROCESSOR_FILTER: _build_processor(mark),
        READ_AHEAD_FILTER: _build_later_processor(sidecar.READ_AHEAD_METADATA),
    }


def _build_processor(mark: str) -> ext_proc_pb2.ExternalProcessor:
    """Return a filter that calls the activator. A `mark` gives the reason for the call."""
    processor = shared.build_processor({mark: "true"} if mark else {}, header_protocol.INSPECTED)
    processor.allow_mode_override = True
    processor.mutation_rules.allow_all_routing.value = True
    processor.route_cache_action = processor.CLEAR
    return processor


def _build_later_processor(mark: str) -> ext_proc_pb2.ExternalProcessor:
    """Build an ext_proc configuration that skips the response trailers.

    The request's first stream reports its end, so a later one need not.
    """
    processor = _build_processor(mark)
    processor.processing_mode.response_trailer_mode = processor.processing_mode.SKIP
    return processor


def _build_pod_route(protocol: str) -> route_components_pb2.Route:
    route = shared.build_route(f"{protocol}-attempts")
    route.route.retry_policy.retry_on = SAFE_RETRIES
    route.request_body_buffer_limit.value = sidecar.RETRY_BUFFER_BYTES
    route.typed_per_filter_config[READ_AHEAD_FILTER].Pack(
        ext_proc_pb2.ExtProcPerRoute(disabled=True)
    )
    _match_metadata(route, sidecar.H2C_KEY, {"bool_match": protocol == H2C})
    return route


def _build_read_ahead_route(limit: int) -> route_components_pb2.Route:
    """Build the route that lets Envoy buffer up to `limit` bytes of a held request's body.

    No request leaves on this route, but a direct response would ignore the buffer limit.
    """
    route = shared.build_route(HTTP1)
    # Envoy pauses a connection when its buffer is full, and would not see it close.
    route.request_body_buffer_limit.value = limit + 1
    _match_metadata(route, sidecar.READ_AHEAD_KEY, {"double_match": {"exact": limit}})
    return route


def _match_metadata(route: route_components_pb2.Route, key: str, value: Json) -> None:
    route.match.dynamic_metadata.add(
        filter=interface.ENDPOINT_NAMESPACE, path=[{"key": key}], value=value
    )


def _build_overload_manager(max_heap_bytes: int) -> Json:
    """Refuse new requests before the container runs out of memory and loses the held ones."""
    connections = {
        "@type": f"{_TYPES}resource_monitors.downstream_connections.v3.DownstreamConnectionsConfig",
        "max_active_downstream_connections": clusters.UNLIMITED,
    }
    monitors = [{"name": _CONNECTION_MONITOR, "typed_config": connections}]
    if not max_heap_bytes:
        return {"resource_monitors": monitors}
    heap = {
        "@type": f"{_TYPES}resource_monitors.fixed_heap.v3.FixedHeapConfig",
        "max_heap_size_bytes": max_heap_bytes,
    }
    return {
        "refresh_interval": "0.1s",
        "resource_monitors": [*monitors, {"name": _HEAP_MONITOR, "typed_config": heap}],
        "actions": [
            {
                "name": f"envoy.overload_actions.{action}",
                "triggers": [{"name": _HEAP_MONITOR, "threshold": {"value": value}}],
            }
            for action, value in _HEAP_THRESHOLDS.items()
        ],
    }
