"""Build the complete configuration of the Envoy in an activator pod.

It never changes at run time: the activator names an endpoint and a protocol for each request. If
the connection fails, Envoy sends the request to an internal listener, which asks the activator
again. A second ext_proc filter holds the requests whose bodies the activator lets Envoy read ahead.
The configuration is JSON because the protobuf package lacks the composite cluster.
"""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path
from typing import Any

from envoy.config.cluster.v3 import cluster_pb2
from envoy.config.listener.v3 import listener_pb2
from envoy.config.route.v3 import route_components_pb2
from envoy.extensions.filters.http.ext_proc.v3 import ext_proc_pb2
from google.protobuf.json_format import MessageToDict

from ingressctl.api.knative import ports
from ingressctl.core.autoscaling import interface
from ingressctl.core.serving.activator import header_protocol, sidecar
from ingressctl.providers.envoy.activation import activator as shared
from ingressctl.providers.envoy.listener import listeners
from ingressctl.providers.envoy.routing.routes import SAFE_RETRIES
from ingressctl.providers.envoy.upstream import clusters

Json = dict[str, Any]

_TYPES = "type.googleapis.com/envoy.extensions."
_HTTP1, _H2C, _RETRY = "http1", "h2c", "retry"
_CONNECT_SECONDS = 2
_IDLE_SECONDS = 60
_READ_AHEAD_FILTER = "ingressctl.read-ahead"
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
    routes = [*map(_build_pod_route, (_H2C, _HTTP1))]
    if is_retry:
        processors = {shared.PROCESSOR_FILTER: _build_processor(sidecar.RETRY_METADATA)}
    else:
        processors = {
            shared.PROCESSOR_FILTER: _build_processor(),
            _READ_AHEAD_FILTER: _build_processor(sidecar.READ_AHEAD_METADATA),
        }
        routes += map(_build_read_ahead_route, (sidecar.READ_STREAMED, sidecar.READ_SIZED))
    # A new request matches only the last route, which leaves it with the small buffer.
    routes.append(
        route_components_pb2.Route(match={"prefix": "/"}, direct_response={"status": 500})
    )
    http = shared.build_connection_manager(processors, routes)
    # Knative answers 502 if a pod fails. Gateways may retry a 503, which would repeat the request.
    http.local_reply_config.mappers.add(
        filter={"response_flag_filter": {"flags": ["UF", "UC", "UR"]}}, status_code={"value": 502}
    )
    return shared.wrap_in_listener(name, http)


def _build_processor(mark: str = "") -> ext_proc_pb2.ExternalProcessor:
    """Return a filter that asks the activator. A `mark` identifies a request's later stream."""
    processor = shared.build_processor({mark: "true"} if mark else {}, header_protocol.INSPECTED)
    processor.allow_mode_override = True
    processor.mutation_rules.allow_all_routing.value = True
    if mark:  # the request's first stream reports its end
        processor.processing_mode.response_trailer_mode = processor.processing_mode.SKIP
    processor.route_cache_action = processor.CLEAR
    return processor


def _build_pod_route(protocol: str) -> route_components_pb2.Route:
    route = shared.build_route(f"{protocol}-attempts")
    route.route.retry_policy.retry_on = SAFE_RETRIES
    route.request_body_buffer_limit.value = sidecar.RETRY_BUFFER_BYTES
    route.typed_per_filter_config[_READ_AHEAD_FILTER].Pack(
        ext_proc_pb2.ExtProcPerRoute(disabled=True)
    )
    _match_metadata(route, sidecar.H2C_KEY, {"bool_match": protocol == _H2C})
    return route


def _build_read_ahead_route(limit: int) -> route_components_pb2.Route:
    """No request leaves on this route, but a direct response would ignore the buffer limit."""
    route = shared.build_route(_HTTP1)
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
