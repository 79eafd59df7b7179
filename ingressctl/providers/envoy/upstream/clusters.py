"""Build Envoy clusters and endpoints for route backends.

Envoy's default limit of 60 KiB of headers is raised, because it would reject responses of model
servers. `backpressure` sets the limits on concurrent requests.
"""

from collections.abc import Iterable
from datetime import timedelta

from envoy.config.cluster.v3 import cluster_pb2
from envoy.config.core.v3 import config_source_pb2
from envoy.config.endpoint.v3 import endpoint_pb2
from envoy.extensions.upstreams.http.v3 import http_protocol_options_pb2
from google.protobuf.any import pack

from ingressctl.core.model import External
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.access import key_servers
from ingressctl.providers.envoy.options import DEFAULTS, GatewayOptions
from ingressctl.providers.envoy.security import tls
from ingressctl.providers.envoy.upstream import backpressure, load_balancing
from ingressctl.providers.envoy.upstream.service_discovery import Address

UNLIMITED = backpressure.UNLIMITED
MAX_HEADERS_KB = 8192
"""The largest header size limit that Envoy accepts."""

MAX_VERIFIER_STREAMS = 100_000
"""High enough for each worker to need only one connection."""

CONNECT_SECONDS = 5
_OPTIONS = "envoy.extensions.upstreams.http.v3.HttpProtocolOptions"


def build_cluster(
    upstream: names.Upstream, options: GatewayOptions = DEFAULTS
) -> cluster_pb2.Cluster:
    """Return an upstream's cluster. A gateway hop points at the internal listener."""
    if upstream == names.VERIFIERS:
        protocol = build_http2_options()
        http2 = protocol.explicit_http_config.http2_protocol_options
        http2.max_concurrent_streams.value = MAX_VERIFIER_STREAMS
        return build_internal_cluster(upstream.name, names.VERIFIER, protocol)
    if is_gateway_hop(upstream):
        return build_internal_cluster(upstream.name, names.LOCAL, build_downstream_options())
    protocol = (
        build_http2_options()
        if upstream.h2
        else build_http1_options(options.upstream_idle_timeout_seconds)
    )
    result = build_base_cluster(upstream.name, protocol)
    load_balancing.configure_cluster(result)
    if upstream.has_affinity:
        load_balancing.enable_affinity(result, is_bounded=not upstream.is_pinned)
    backpressure.limit_requests(
        result, requests=options.max_backend_requests, uploads=options.max_backend_uploads
    )
    backpressure.limit_unsent_data(result)
    if upstream.tls and upstream.is_key_server:
        assert isinstance(upstream.target, External)
        roots = options.load_key_server_roots()
        if not roots:  # Envoy would verify nothing, so it gets no address
            return result
        result.transport_socket.CopyFrom(key_servers.build_socket(upstream.target.host, roots))
    elif upstream.tls:
        result.transport_socket.CopyFrom(tls.build_upstream_socket(upstream))
    if upstream.dns:
        _resolve_by_dns(result, upstream)
    else:
        result.type = cluster_pb2.Cluster.EDS
        result.eds_cluster_config.eds_config.CopyFrom(build_ads_source())
    return result


def _resolve_by_dns(cluster: cluster_pb2.Cluster, upstream: names.Upstream) -> None:
    assert isinstance(upstream.target, External)
    cluster.type = cluster_pb2.Cluster.LOGICAL_DNS
    cluster.dns_lookup_family = cluster_pb2.Cluster.V4_PREFERRED
    # Envoy accepts no other cluster while one is warming, so a slow lookup would stall all changes.
    cluster.wait_for_warm_on_init.value = False
    address = Address(upstream.target.host, upstream.port)
    cluster.load_assignment.CopyFrom(build_endpoints(upstream, (address,)))


def is_gateway_hop(upstream: names.Upstream) -> bool:
    """Return whether the target is a gateway whose routes this Envoy also serves."""
    return is_inside_envoy(upstream) and upstream != names.VERIFIERS


def is_inside_envoy(upstream: names.Upstream) -> bool:
    """Return whether the target is one of Envoy's own listeners, which needs no endpoints."""
    return isinstance(upstream.target, External) and bool(upstream.target.entry)


def build_endpoints(
    upstream: names.Upstream, addresses: Iterable[Address]
) -> endpoint_pb2.ClusterLoadAssignment:
    """Return a cluster's load assignment. If it is empty, Envoy returns 503 at once."""
    assignment = endpoint_pb2.ClusterLoadAssignment(cluster_name=upstream.name)
    group = assignment.endpoints.add(locality={})
    for address in addresses:
        socket = group.lb_endpoints.add().endpoint.address.socket_address
        socket.address, socket.port_value = address.host, address.port
    return assignment


def build_ads_source() -> config_source_pb2.ConfigSource:
    """Return a config source that uses the aggregated discovery stream."""
    return config_source_pb2.ConfigSource(resource_api_version="V3", ads={})


def build_base_cluster(
    name: str, options: http_protocol_options_pb2.HttpProtocolOptions
) -> cluster_pb2.Cluster:
    """Return a cluster without endpoints or request limits."""
    return cluster_pb2.Cluster(
        name=name,
        connect_timeout={"seconds": CONNECT_SECONDS},
        per_connection_buffer_limit_bytes={"value": backpressure.CONNECTION_BUFFER_BYTES},
        circuit_breakers={"thresholds": [backpressure.build_thresholds(0)]},
        typed_extension_protocol_options={_OPTIONS: pack(options, deterministic=True)},
    )


def _build_common_options() -> http_protocol_options_pb2.HttpProtocolOptions:
    options = http_protocol_options_pb2.HttpProtocolOptions()
    options.common_http_protocol_options.max_headers_count.value = UNLIMITED
    options.common_http_protocol_options.max_response_headers_kb.value = MAX_HEADERS_KB
    return options


def build_http1_options(idle_seconds: float) -> http_protocol_options_pb2.HttpProtocolOptions:
    """Build protocol options for HTTP/1.1 that close connections idle for `idle_seconds`."""
    options = _build_common_options()
    options.common_http_protocol_options.idle_timeout.FromTimedelta(timedelta(seconds=idle_seconds))
    options.explicit_http_config.http_protocol_options.allow_chunked_length = True
    return options


def build_http2_options() -> http_protocol_options_pb2.HttpProtocolOptions:
    """Build protocol options that always use HTTP/2."""
    options = _build_common_options()
    backpressure.set_windows(options.explicit_http_config.http2_protocol_options)
    return options


def build_downstream_options() -> http_protocol_options_pb2.HttpProtocolOptions:
    """Reuse the client's protocol, so that upgrades and gRPC pass through a hop."""
    options = _build_common_options()
    options.use_downstream_protocol_config.http_protocol_options.SetInParent()
    backpressure.set_windows(options.use_downstream_protocol_config.http2_protocol_options)
    return options


def build_internal_cluster(
    name: str, listener: str, protocol: http_protocol_options_pb2.HttpProtocolOptions
) -> cluster_pb2.Cluster:
    """Return a cluster that leads to one of Envoy's internal listeners."""
    result = build_base_cluster(name, protocol)
    result.type = cluster_pb2.Cluster.STATIC
    result.load_assignment.cluster_name = name
    endpoint = result.load_assignment.endpoints.add(locality={}).lb_endpoints.add().endpoint
    endpoint.address.envoy_internal_address.server_listener_name = listener
    backpressure.limit_requests(result, requests=0, uploads=0)
    return result
