"""The bootstrap configuration that points a local Envoy at the xDS server."""

from pathlib import Path
from typing import Any

_EXTENSIONS = "type.googleapis.com/envoy.extensions."
_HTTP_OPTIONS = "envoy.extensions.upstreams.http.v3.HttpProtocolOptions"


def build_bootstrap(directory: Path) -> dict[str, Any]:
    """Return the bootstrap for an Envoy whose sockets are in the private `directory`."""
    ads = {
        "api_type": "DELTA_GRPC",
        "transport_api_version": "V3",
        "set_node_on_first_message_only": True,
        "grpc_services": [{"envoy_grpc": {"cluster_name": "xds"}}],
    }
    source = {"resource_api_version": "V3", "ads": {}}
    return {
        "node": {"id": "ingressctl-up", "cluster": "ingressctl"},
        "admin": {"address": {"pipe": {"path": str(get_admin_socket(directory))}}},
        # Without these, a cluster and its statistics cost twice the time and memory.
        "cluster_manager": {"enable_deferred_cluster_creation": True},
        "deferred_stat_options": {"enable_deferred_creation_stats": True},
        # A periodic flush blocks route changes for a time proportional to the number of hosts.
        "stats_flush_on_admin": True,
        "dynamic_resources": {"ads_config": ads, "cds_config": source, "lds_config": source},
        "static_resources": {"clusters": [_build_xds_cluster(directory)]},
        "bootstrap_extensions": [_build_internal_listener()],
    }


def get_xds_socket(directory: Path) -> Path:
    """Return the path of the ADS server's socket."""
    return directory / "xds.sock"


def get_admin_socket(directory: Path) -> Path:
    """Return the path of Envoy's admin socket."""
    return directory / "admin.sock"


def _build_xds_cluster(directory: Path) -> dict[str, Any]:
    address = {"pipe": {"path": str(get_xds_socket(directory))}}
    endpoint = {"endpoint": {"address": address}}
    options = {
        "@type": f"type.googleapis.com/{_HTTP_OPTIONS}",
        "explicit_http_config": {"http2_protocol_options": {}},
    }
    return {
        "name": "xds",
        "type": "STATIC",
        "typed_extension_protocol_options": {_HTTP_OPTIONS: options},
        "load_assignment": {
            "cluster_name": "xds",
            "endpoints": [{"lb_endpoints": [endpoint]}],
        },
    }


def _build_internal_listener() -> dict[str, Any]:
    """Return the extension that lets one listener be another's upstream without a socket."""
    kind = f"{_EXTENSIONS}bootstrap.internal_listener.v3.InternalListener"
    config = {"@type": kind, "buffer_size_kb": 32}  # the default lets each upload queue 1 MiB
    return {"name": "envoy.bootstrap.internal_listener", "typed_config": config}
