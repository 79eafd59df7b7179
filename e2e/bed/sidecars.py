"""Run Envoy with the routes and clusters that istiod generates for a sidecar.

A real sidecar receives its connections from iptables. Here a loopback listener stands in for each
outbound port.
"""

import contextlib
import json
from collections.abc import Iterator, Sequence
from typing import Any

from e2e.bed import gateways, ports
from e2e.bed.bed import Bed
from e2e.bed.processes import Process

_FILTERS = "type.googleapis.com/envoy.extensions.filters"


@contextlib.contextmanager
def run(bed: Bed, namespace: str, route_names: Sequence[str]) -> Iterator[list[str]]:
    """Run a sidecar and yield its address for each of istiod's route configurations."""
    socket, config = bed.folder / "sidecar.sock", bed.folder / "sidecar.json"
    settings = gateways.Settings(namespace=namespace)
    bootstrap = gateways.build_bootstrap(socket, bed.xds, settings)
    bootstrap["node"]["id"] = bootstrap["node"]["id"].replace("router~", "sidecar~")
    del bootstrap["dynamic_resources"]["lds_config"]
    numbers = ports.allocate(len(route_names))
    bootstrap["static_resources"]["listeners"] = [
        _build_listener(name, port) for name, port in zip(route_names, numbers, strict=True)
    ]
    config.write_text(json.dumps(bootstrap))
    command = (gateways.find_envoy(), "-c", config, "--disable-hot-restart", "--concurrency", "1")
    process = Process("sidecar", command, log=bed.logs / "sidecar.log")
    process.start(gateways.build_readiness_check(socket))
    try:
        yield [f"127.0.0.1:{port}" for port in numbers]
    finally:
        process.stop()
        socket.unlink(missing_ok=True)


def _build_listener(route_name: str, port: int) -> dict[str, Any]:
    router = {"name": "router", "typed_config": {"@type": f"{_FILTERS}.http.router.v3.Router"}}
    manager = {
        "@type": f"{_FILTERS}.network.http_connection_manager.v3.HttpConnectionManager",
        "stat_prefix": "outbound",
        "rds": {"route_config_name": route_name, "config_source": {"ads": {}}},
        "http_filters": [router],
    }
    return {
        "address": {"socket_address": {"address": "127.0.0.1", "port_value": port}},
        "filter_chains": [{"filters": [{"name": "http", "typed_config": manager}]}],
    }
