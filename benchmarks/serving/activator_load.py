"""Saturate both activators in turns, on Knative's cluster and in front of the same pods.

An activator only reads the cluster, so ingressctl's can run beside Knative's. Short turns make a
change in the machine's speed affect both alike. A bare Envoy stands for the gateway.
"""

import asyncio
import contextlib
import statistics
from typing import NamedTuple

from benchmarks.router import load
from benchmarks.serving import bare_envoy, services, stacks
from benchmarks.serving.measurements import Figures
from e2e.bed.bed import Bed
from e2e.knative import client
from e2e.scale import processes
from ingressctl.api.knative import ports
from ingressctl.cluster.client.rest import RestClient

CONNECTIONS = 32
LIMITS = {"warm": 0, "limited": 2 * CONNECTIONS, "queued": CONNECTIONS // 8}
"""The containerConcurrency of each Service. Only the requests of `queued` have to wait."""

ROUNDS = 15
TURN_SECONDS = 1
WARM_UP_SECONDS = 3


class _Target(NamedTuple):
    """Where to send a Service's load, and the processes whose CPU time counts."""

    address: bare_envoy.Address
    service: str
    pids: list[int]


async def measure(bed: Bed, api: RestClient) -> Figures:
    """Load each Service through each activator, and one through a bare Envoy as the floor."""
    scaling = {"min-scale": "1", "max-scale": "1", "target-burst-capacity": "-1"}
    built = {name: services.build(name, scaling) for name in LIMITS}
    for name, service in built.items():
        service["spec"]["template"]["spec"]["containerConcurrency"] = LIMITS[name]
    await services.deploy(api, built.values())
    with stacks.add_activator(bed), contextlib.ExitStack() as envoys:

        def start_envoy(name: str, upstream: bare_envoy.Address) -> tuple[bare_envoy.Address, int]:
            return envoys.enter_context(bare_envoy.run(upstream, bed.logs / f"{name}.log"))

        targets = {}
        for stack in (stacks.INGRESSCTL, stacks.KNATIVE):
            deployment = stack.components["activator"]
            _, address = stacks.find_pod(bed, *deployment)
            gateway, _ = start_envoy(f"{stack.name}-gateway", (address, ports.HTTP))
            pids = await asyncio.to_thread(stacks.list_processes, bed, *deployment)
            targets |= {f"{stack.name}_{name}": _Target(gateway, name, pids) for name in LIMITS}
        _, pod = stacks.find_pod(bed, client.NAMESPACE, "warm-v1-deployment")
        bare, pid = start_envoy("bare-activator", (pod, ports.HTTP))
        targets["bare"] = _Target(start_envoy("bare-gateway", bare)[0], "warm", [pid])
        return await _saturate_in_turns(targets)


async def _saturate_in_turns(targets: dict[str, _Target]) -> Figures:
    for target in targets.values():
        await _saturate(target, WARM_UP_SECONDS)
    order = sorted(targets, key=lambda name: targets[name].service)
    turns: dict[str, list[Figures]] = {name: [] for name in targets}
    for _ in range(ROUNDS):
        order.reverse()
        for name in order:
            turns[name].append(await _saturate(targets[name], TURN_SECONDS))
    figures: Figures = {}
    for name, results in turns.items():
        figures[f"{name}_cpu_ms"] = statistics.mean(result["cpu_ms"] for result in results)
        figures[f"{name}_rps"] = statistics.mean(result["rps"] for result in results)
        figures[f"{name}_errors"] = sum(result["errors"] for result in results)
    return figures


async def _saturate(target: _Target, seconds: float) -> Figures:
    """Send load to a Service, and add the CPU time per request to the load generator's figures."""
    request = (
        f"GET / HTTP/1.1\r\nHost: {client.get_public_host(target.service)}\r\n"
        f"Knative-Serving-Namespace: {client.NAMESPACE}\r\n"
        f"Knative-Serving-Revision: {target.service}-v1\r\n\r\n"
    )
    used = sum(map(processes.read_cpu_seconds, target.pids))
    result = await load.send_load(target.address, request.encode(), CONNECTIONS, seconds)
    used = sum(map(processes.read_cpu_seconds, target.pids)) - used
    return result | {"cpu_ms": used * 1000 / result["requests"]}
