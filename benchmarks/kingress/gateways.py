"""Run the controller with each provider's gateway, and stop both afterwards."""

import asyncio
import contextlib
from collections.abc import AsyncIterator, Callable
from typing import Any

from benchmarks.kingress import objects
from e2e import charts, controllers, gateway_config
from e2e.addons import manifests
from e2e.bed import gateways, istiod, ports
from e2e.bed.bed import Bed
from e2e.chart_envoy import ChartEnvoy
from e2e.scale import processes

IDLE_TIMEOUT_SECONDS = 600
GATEWAY_MEMORY = "4Gi"
"""Enough for 10,000 KIngresses. With the chart's default, Envoy would shed all requests."""

_PUBLIC_SERVICE, _LOCAL_SERVICE = "public", "local"


def run_istio(bed: Bed) -> contextlib.AbstractAsyncContextManager[int]:
    """Run istiod with its default settings and an Envoy, and yield the public port."""
    return _run(bed, _start_istio)


def run_envoy(bed: Bed) -> contextlib.AbstractAsyncContextManager[int]:
    """Run the chart's Envoy, and yield the public port."""
    return _run(bed, _start_envoy)


async def wait_until_idle(bed: Bed) -> None:
    """Wait until the processes that were started last have caught up."""
    for process in bed.processes[-2:]:
        await asyncio.to_thread(
            processes.wait_until_idle, process.pid, seconds=IDLE_TIMEOUT_SECONDS
        )


@contextlib.asynccontextmanager
async def _run(bed: Bed, start: Callable[[Bed], int]) -> AsyncIterator[int]:
    count = len(bed.processes)
    try:
        yield await asyncio.to_thread(start, bed)
    finally:
        while len(bed.processes) > count:
            await asyncio.to_thread(bed.processes.pop().stop)


def _start_istio(bed: Bed) -> int:
    public, local = ports.allocate(2)
    xds = bed.start_istiod("127.0.0.1", {})
    listeners = {gateway_config.PUBLIC: gateways.PLAIN, gateway_config.LOCAL: gateways.LOCAL}
    manifests.apply(
        bed,
        [
            *(gateway_config.build_istio_gateway(*item) for item in listeners.items()),
            *objects.build_service(istiod.NAMESPACE, "istio-ingressgateway", {80: public}),
            *objects.build_service(istiod.NAMESPACE, "knative-local-gateway", {8081: local}),
        ],
    )
    gateway = gateways.start(
        bed.folder / "gateway",
        kubectl=bed.kubectl,
        xds=xds,
        ports={gateways.PLAIN: public, gateways.LOCAL: local},
        log=bed.logs / "gateway.log",
        settings=gateways.DEFAULT_SETTINGS,
    )
    bed.processes.append(gateway.process)
    _start_controller(bed, "istio", _build_values("istio", "istio"))
    return public


def _start_envoy(bed: Bed) -> int:
    public, local, xds = ports.allocate(3)
    manifests.apply(
        bed,
        [
            *objects.build_service(charts.NAMESPACE, _PUBLIC_SERVICE, {80: public}),
            *objects.build_service(charts.NAMESPACE, _LOCAL_SERVICE, {80: local}),
        ],
    )
    gateway = {"enabled": True, "resources": {"limits": {"memory": GATEWAY_MEMORY}}}
    values = _build_values("envoy", "kourier") | {"gateway": gateway}
    flags = (
        f"--xds-port={xds}",
        f"--gateway-port={public}",
        f"--gateway-internal-port={local}",
        f"--gateway-service={charts.NAMESPACE}/{_PUBLIC_SERVICE}",
        f"--gateway-internal-service={charts.NAMESPACE}/{_LOCAL_SERVICE}",
    )
    _start_controller(bed, "envoy", values, *flags)
    envoy = ChartEnvoy(bed, values, xds=xds)
    envoy.start()
    bed.processes.append(envoy)
    return public


def _build_values(provider: str, ingress_class: str) -> dict[str, Any]:
    return {
        "providers": [provider],
        "controllers": ["kingress"],
        "knative": {"ingressClasses": [ingress_class]},
        "beside": "",
    }


def _start_controller(bed: Bed, provider: str, values: dict[str, Any], *flags: str) -> None:
    (ingress_class,) = values["knative"]["ingressClasses"]
    controllers.start_controller(
        bed,
        "--config-namespace=kserve",
        "--controllers=kingress",
        f"--providers={provider}",
        f"--knative-ingress-class={ingress_class}",
        *flags,
        values=values,
        pod=f"controller-{provider}",
    )
