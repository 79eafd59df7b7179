"""Build the Envoy listeners and clusters that pass requests through the activator.

Each revision has its own listener, which routes and graph steps use like any other backend. Its
ext_proc filter waits until the activator names an endpoint, and an ORIGINAL_DST cluster connects
to it. Nothing in a request influences the revision or the endpoint.
"""

from __future__ import annotations

from envoy.config.cluster.v3 import cluster_pb2
from envoy.config.listener.v3 import listener_pb2
from envoy.extensions.filters.http.ext_proc.v3 import ext_proc_pb2
from envoy.extensions.filters.http.router.v3 import router_pb2
from envoy.extensions.filters.network.http_connection_manager.v3 import (
    http_connection_manager_pb2 as manager,
)

from ingressctl.core.autoscaling import interface
from ingressctl.providers.envoy import clusters, listeners
from ingressctl.providers.envoy.options import DEFAULTS
from ingressctl.providers.envoy.service_discovery import Address

_PROCESSOR = "activator"
_REPLICAS = "activator-replicas"
_MAX_HOLD_SECONDS = 3600
"""The longest message timeout that Envoy accepts."""


def build_clusters(socket_path: str) -> tuple[cluster_pb2.Cluster, ...]:
    """Return the clusters that all revisions share: the activator, and the replicas."""
    processor = clusters.build_base_cluster(_PROCESSOR, clusters.build_http2_options())
    processor.load_assignment.cluster_name = _PROCESSOR
    endpoint = processor.load_assignment.endpoints.add().lb_endpoints.add().endpoint
    endpoint.address.pipe.path = socket_path

    protocol = clusters.build_downstream_options()
    idle_timeout = protocol.common_http_protocol_options.idle_timeout
    idle_timeout.FromMilliseconds(int(DEFAULTS.upstream_idle_timeout_seconds * 1000))
    replicas = clusters.build_base_cluster(_REPLICAS, protocol)
    replicas.type = cluster_pb2.Cluster.ORIGINAL_DST
    replicas.lb_policy = cluster_pb2.Cluster.CLUSTER_PROVIDED
    source = replicas.original_dst_lb_config.metadata_key
    source.key = interface.ENDPOINT_NAMESPACE
    source.path.add(key=interface.ENDPOINT_KEY)
    return processor, replicas


def build_listener(revision: str, address: Address) -> listener_pb2.Listener:
    """Return the listener that accepts a revision's requests."""
    http = manager.HttpConnectionManager(
        stat_prefix=_PROCESSOR,
        generate_request_id={"value": False},
        server_header_transformation=manager.HttpConnectionManager.PASS_THROUGH,
        upgrade_configs=[{"upgrade_type": "websocket"}],
    )
    listeners.lift_limits(http)
    http.route_config.validate_clusters.value = False
    host = http.route_config.virtual_hosts.add(name=revision, domains=["*"])
    # The activator enforces the timeout, because the time in its queue also counts.
    host.routes.add(match={"prefix": "/"}, route={"cluster": _REPLICAS, "timeout": {}})
    for name, config in (
        ("envoy.filters.http.ext_proc", _build_processor(revision)),
        ("router", router_pb2.Router(suppress_envoy_headers=True)),
    ):
        http.http_filters.add(name=name).typed_config.Pack(config, deterministic=True)
    listener = listener_pb2.Listener(
        name=f"{_PROCESSOR}/{revision}",
        address={"socket_address": {"address": address.host, "port_value": address.port}},
        enable_reuse_port={"value": False},
    )
    chain = listener.filter_chains.add()
    chain.filters.add(name="http").typed_config.Pack(http, deterministic=True)
    return listener


def _build_processor(revision: str) -> ext_proc_pb2.ExternalProcessor:
    return ext_proc_pb2.ExternalProcessor(
        grpc_service={
            "envoy_grpc": {"cluster_name": _PROCESSOR},
            "initial_metadata": [{"key": interface.REVISION_METADATA, "value": revision}],
        },
        # Asking for trailers keeps the stream open until the response ends, even if it has none.
        processing_mode={
            "request_header_mode": "SEND",
            "response_header_mode": "SKIP",
            "response_trailer_mode": "SEND",
        },
        message_timeout={"seconds": _MAX_HOLD_SECONDS},
        # The activator needs no headers, and an empty list would forward all of them.
        forward_rules={"allowed_headers": {"patterns": [{"exact": ":method"}]}},
        metadata_options={"receiving_namespaces": {"untyped": [interface.ENDPOINT_NAMESPACE]}},
    )
