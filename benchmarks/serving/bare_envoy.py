"""An Envoy that only forwards requests. No activator that is built on Envoy can cost less."""

import contextlib
import json
import socket
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from e2e.bed import gateways, ports
from e2e.bed.processes import Process

Address = tuple[str, int]

WORKERS = 2
"""The chart's default for the activator and the gateway."""
_FILTERS = "type.googleapis.com/envoy.extensions.filters"


@contextlib.contextmanager
def run(upstream: Address, log: Path) -> Iterator[tuple[Address, int]]:
    """Yield the address and the process ID of an Envoy in front of `upstream`."""
    (port,) = ports.allocate(1)
    address = "127.0.0.1", port
    command = [
        str(gateways.find_envoy()),
        "--disable-hot-restart",
        *("--concurrency", str(WORKERS)),
        *("--config-yaml", json.dumps(_build_bootstrap(address, upstream))),
    ]
    process = Process("bare Envoy", command, log=log)
    try:
        process.start(lambda: _is_listening(address), seconds=30)
        yield address, process.pid
    finally:
        process.stop()


def _build_bootstrap(address: Address, upstream: Address) -> dict[str, Any]:
    route = {"match": {"prefix": "/"}, "route": {"cluster": "upstream"}}
    router = {"@type": f"{_FILTERS}.http.router.v3.Router"}
    manager = {
        "@type": f"{_FILTERS}.network.http_connection_manager.v3.HttpConnectionManager",
        "stat_prefix": "bare",
        "generate_request_id": False,
        "route_config": {"virtual_hosts": [{"name": "all", "domains": ["*"], "routes": [route]}]},
        "http_filters": [{"name": "router", "typed_config": router}],
    }
    listener = {
        "address": _build_address(address),
        "filter_chains": [{"filters": [{"name": "http", "typed_config": manager}]}],
    }
    endpoints = [{"lb_endpoints": [{"endpoint": {"address": _build_address(upstream)}}]}]
    cluster = {
        "name": "upstream",
        "load_assignment": {"cluster_name": "upstream", "endpoints": endpoints},
    }
    return {
        "stats_config": {"stats_matcher": {"reject_all": True}},
        "static_resources": {"listeners": [listener], "clusters": [cluster]},
    }


def _build_address(address: Address) -> dict[str, Any]:
    return {"socket_address": {"address": address[0], "port_value": address[1]}}


def _is_listening(address: Address) -> bool:
    with socket.socket() as connection:
        return connection.connect_ex(address) == 0
