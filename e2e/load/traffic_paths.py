"""The paths by which test traffic reaches pods: a proxy and its control plane."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

import yaml

from e2e import gateway_config
from e2e.bed import gateways, ports
from e2e.bed.bed import Bed
from e2e.chart_envoy import ChartEnvoy

LISTENER_PORTS = {"gateway_api": gateway_config.KSERVE_PORT, "istio": gateways.PLAIN}
"""The test gateway's listener port for each provider."""


def _do_nothing() -> None:
    """Do nothing; the path needs no further setup."""


@dataclass(frozen=True, slots=True)
class TrafficPath:
    """A gateway at `address`. `begin` is called once a controller is running."""

    provider: str
    address: str
    values: Mapping[str, Any]
    flags: tuple[str, ...] = ()
    begin: Callable[[], None] = _do_nothing
    drains: bool = False
    """Whether the proxy reports in-flight requests, so that backends are kept until they finish."""
    metrics_address: str = ""


def create_istio_path(bed: Bed, provider: str) -> TrafficPath:
    """Use the test cluster's gateway, which istiod configures from the provider's objects."""
    bed.apply(yaml.safe_dump_all(gateway_config.build_objects(bed.gateway)))
    address = f"{bed.gateway.reached}:{bed.gateway.ports[LISTENER_PORTS[provider]]}"
    return TrafficPath(provider, address, _build_values(provider))


def create_envoy_path(bed: Bed) -> TrafficPath:
    """Use the chart's Envoy, which the controller configures and which survives restarts."""
    gateway_port, xds = ports.allocate(2)
    values = {
        **_build_values("envoy"),
        "knative": {"enabled": False},
        "gateway": {"enabled": True, "address": "127.0.0.1"},
    }
    envoy = ChartEnvoy(bed, values, xds=xds)

    def begin() -> None:
        if envoy not in bed.processes:
            envoy.start()
            bed.processes.append(envoy)

    flags = (
        "--no-knative",
        f"--xds-port={xds}",
        f"--gateway-port={gateway_port}",
        "--gateway-address=127.0.0.1",
    )
    return TrafficPath(
        "envoy",
        f"127.0.0.1:{gateway_port}",
        values,
        flags,
        begin,
        drains=True,
        metrics_address=f"127.0.0.1:{envoy.health}",
    )


def _build_values(provider: str) -> dict[str, Any]:
    return {
        "providers": [provider],
        "provider": provider,
        "write": ["routes", "workloads"],
        "beside": "",
    }
