"""Build the complete configuration of the Envoy in an activator pod.

It never changes at run time: the activator names an endpoint and a protocol for each request. If
the connection fails, Envoy sends the request to an internal listener, which asks the activator
again. The configuration is JSON because the protobuf package lacks the composite cluster.
"""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path
from typing import Any

from envoy.config.cluster.v3 import cluster_pb2
from envoy.config.listener.v3 import listener_pb2
from envoy.config.route.v3 import route_components_pb2
from google.protobuf.json_format import MessageToDict

from ingressctl.api.knative import ports
from ingressctl.core.autoscaling import interface
from ingressctl.core.serving.activator import header_protocol, sidecar
from ingressctl.providers.envoy import activator as shared
from ingressctl.providers.envoy import clusters, listeners, routes

Json = dict[str, Any]

_TYPES = "type.googleapis.com/envoy.extensions."
_HTTP1, _H2C, _RETRY = "http1", "h2c", "retry"
_CONNECT_SECONDS = 2
_IDLE_SECONDS = 60
_CONNECTION_BUFFER_BYTES = 32 << 10
_STREAM_WINDOW_BYTES = 256 << 10
"""These two limit how much of a held request's body Envoy reads, for HTTP/1 and HTTP/2."""

_RETRY_BUFFER_BYTES = 1 << 20
_CONNECTION_MONITOR = "envoy.resource_monitors.global_downstream_max_connections"
_HEAP_MONITOR = "envoy.resource_monitors.fixed_heap"
_HEAP_THRESHOLDS = {"shrink_heap": 0.85, "stop_accepting_requests": 0.95}


@dataclass(frozen=True, slots=True)
class BootstrapOptions:
    """The settings of an activator's Envoy. `max_heap_mib` 0 means no limit."""

    directory: Path
    address: str = listeners.ALL_INTERFACES
    listen_ports: tuple[int, ...] = (ports.HTTP, ports.H2C)
    max_heap_mib: int = 0


def build_bootstrap(options: BootstrapOptions) -> Json:
    """Return the bootstrap configuration."""
    processor = shared.build_processor_cluster(str(options.directory / sidecar.PROCESSOR_SOCKET))
    upstreams = [processor, *_build_pod_clusters(), _build_retry_cluster()]
    inbound = [_build_port_listener(options.address, port) for port in options.listen_ports]
    internal = {"@type": f"{_TYPES}bootstrap.internal_listener.v3.InternalListener"}
    return {
        "admin": {"address": {"pipe": {"path": str(options.directory / sidecar.ADMIN_SOCKET)}}},
        "overload_manager": _build_overload_manager(options.max_heap_mib << 20),
        "stats_flush_on_admin": True,
        # By default, the memory of a burst is never returned to the system.
        "memory_allocator_manager": {"bytes_to_release": 32 << 20, "memory_release_interval": "1s"},
        "bootstrap_extensions": [
            {"name": "envoy.bootstrap.internal_listener", "typed_config": internal}
        ],
        "static_resources": {
            "listeners": [MessageToDict(one) for one in (*inbound, _build_retry_listener())],
            "clusters": [*map(MessageToDict, upstreams), *map(_build_attempts, (_HTTP1, _H2C))],
        },
    }


def _build_pod_clusters() -> list[cluster_pb2.Cluster]:
    protocols = {
        _HTTP1: clusters.build_http1_options(_IDLE_SECONDS),
        _H2C: clusters.build_http2_options(),
    }
    result = [shared.build_replica_cluster(name, options) for name, options in protocols.items()]
    for cluster in result:
        cluster.connect_timeout.seconds = _CONNECT_SECONDS
    return result


def _build_retry_cluster() -> cluster_pb2.Cluster:
    cluster = clusters.build_base_cluster(_RETRY, clusters.build_downstream_options())
    cluster.load_assignment.cluster_name = _RETRY
    endpoint = cluster.load_assignment.endpoints.add().lb_endpoints.add().endpoint
    endpoint.address.envoy_internal_address.server_listener_name = _RETRY
    return cluster


def _build_attempts(protocol: str) -> Json:
    """Return the cluster that sends a first attempt to the pod and a second to be reassigned."""
    config = {
        "@type": f"{_TYPES}clusters.composite.v3.ClusterConfig",
        "clusters": [{"name": protocol}, {"name": _RETRY}],
    }
    return {
        "name": f"{protocol}-attempts",
        "lb_policy": "CLUSTER_PROVIDED",
        "cluster_type": {"name": "envoy.clusters.composite", "typed_config": config},
        "circuit_breakers": {"thresholds": [{"max_retries": clusters.UNLIMITED}]},
    }


def _build_port_listener(address: str, port: int) -> listener_pb2.Listener:
    listener = _build_listener(f"activator-{port}", is_retry=False)
    socket = listener.address.socket_address
    socket.address, socket.port_value = address, port
    socket.ipv4_compat = address == listeners.ALL_INTERFACES
    return listener


def _build_retry_listener() -> listener_pb2.Listener:
    listener = _build_listener(_RETRY, is_retry=True)
    listener.internal_listener.SetInParent()
    return listener


def _build_listener(name: str, *, is_retry: bool) -> listener_pb2.Listener:
    metadata = {sidecar.RETRY_METADATA: "true"} if is_retry else {}
    processor = shared.build_processor(metadata, header_protocol.INSPECTED)
    processor.allow_mode_override = True
    processor.mutation_rules.allow_all_routing.value = True
    if is_retry:  # the request's first stream reports its end
        processor.processing_mode.response_trailer_mode = processor.processing_mode.SKIP
    processor.route_cache_action = processor.CLEAR
    # A held request matches only the last route, which leaves it with the small buffer.
    held = route_components_pb2.Route(match={"prefix": "/"}, direct_response={"status": 500})
    http = shared.build_connection_manager(processor, [*map(_build_route, (_H2C, _HTTP1)), held])
    http.http2_protocol_options.initial_stream_window_size.value = _STREAM_WINDOW_BYTES
    # Knative answers 502 if a pod fails. Gateways may retry a 503, which would repeat the request.
    http.local_reply_config.mappers.add(
        filter={"response_flag_filter": {"flags": ["UF", "UC", "UR"]}}, status_code={"value": 502}
    )
    listener = shared.wrap_in_listener(name, http)
    listener.per_connection_buffer_limit_bytes.value = _CONNECTION_BUFFER_BYTES
    return listener


def _build_route(protocol: str) -> route_components_pb2.Route:
    route = shared.build_route(f"{protocol}-attempts")
    route.route.retry_policy.retry_on = routes.SAFE_RETRIES
    route.request_body_buffer_limit.value = _RETRY_BUFFER_BYTES
    route.match.dynamic_metadata.add(
        filter=interface.ENDPOINT_NAMESPACE,
        path=[{"key": sidecar.H2C_KEY}],
        value={"bool_match": protocol == _H2C},
    )
    return route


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
