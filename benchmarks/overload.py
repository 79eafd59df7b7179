"""Flood one model with uploads while another is in use, with default limits. Needs Linux and helm.

``python -m benchmarks.overload [UPLOADS [BYTES [SCENARIO...]]]`` prints JSON, and fails if the
other model lost a request or an upload got neither a response from its model nor the cause of a
503. One gateway pod and one activator get all requests. The scenarios are:

    cold       through the gateway to a revision without pods, which then starts
    activator  the same without the gateway's limits, as behind Istio or Contour
    stalled    through the gateway to a server that reads nothing
"""

import asyncio
import contextlib
import json
import re
import resource
import sys
from collections import Counter
from pathlib import Path

from e2e.gateway_pod import build_rig
from ingressctl.providers.envoy.upstream.service_discovery import Address
from tests.envoy import activator_rig, uploads
from tests.envoy.activator_rig import LOOPBACK, NAME
from tests.envoy.uploads import Upload

OTHER = "other-00001"
SCENARIOS = ("cold", "activator", "stalled")
BATCH = 250
SETTLE_SECONDS = 5


def read_mib(pid, field):
    status = Path(f"/proc/{pid}/status").read_text()
    return int(re.search(rf"{field}:\s+(\d+)", status)[1]) >> 10


def classify(status, body):
    if status == 503 and body.startswith("too many concurrent requests"):
        return "refused_by_gateway"
    if status == 503 and ("too much request data" in body or "queue full" in body):
        return "refused_by_activator"
    return "served" if status == 200 else f"failed: {status} {body}"


async def use_other_model(port, results):
    while True:
        for size in (100, 2_000_000):
            results.update([classify(*await Upload(port, OTHER, size).response)])
        await asyncio.sleep(0.05)


async def flood(port, count, size):
    """Start the uploads, and return them once each is answered or makes no progress."""
    started = []
    while missing := min(BATCH, count - len(started)):
        started += [Upload(port, NAME, size) for _ in range(missing)]
        await asyncio.sleep(0.05)
    before = None
    while before != (before := [(item.sent, item.response.done()) for item in started]):
        await asyncio.sleep(SETTLE_SECONDS)
    return started


async def measure(scenario, count, size):
    async with contextlib.AsyncExitStack() as stack:
        enter = stack.enter_async_context
        pod, other_pod = await enter(activator_rig.run_pod()), await enter(activator_rig.run_pod())
        revisions = map(activator_rig.build_revision, (NAME, OTHER))
        other_slice = activator_rig.build_slice(other_pod.address, OTHER)
        activator = await enter(activator_rig.run_command(*revisions, other_slice))
        gateway = await enter(build_rig(accessLog=False))
        addresses = dict.fromkeys((NAME, OTHER), Address(LOOPBACK, activator.port))
        if scenario == "stalled":
            addresses[NAME] = await enter(uploads.serve_without_reading())
        await uploads.route_to(gateway, addresses)
        port = activator.port if scenario == "activator" else gateway.port
        pids = {"gateway": gateway.gateway.envoy.pid, "activator_envoy": activator.envoy.pid}
        idle = {name: read_mib(pid, "VmRSS") for name, pid in pids.items()}

        other = Counter()
        stack.callback(asyncio.create_task(use_other_model(port, other)).cancel)
        started = await flood(port, count, size)
        held = [item for item in started if not item.response.done()]
        if scenario == "stalled":
            started = [item for item in started if not item.response.cancel()]
        activator.api.put(activator_rig.build_slice(pod.address))
        responses = await asyncio.gather(*(item.response for item in started))
        return {
            "held": len(held),
            "uploads": Counter(classify(*response) for response in responses),
            "other_model": other,
            "idle_mib": idle,
            "peak_mib": {name: read_mib(pid, "VmHWM") for name, pid in pids.items()},
        }


def main(count=5000, size=2_000_000, *scenarios):
    _, limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (limit, limit))
    results = {
        name: asyncio.run(measure(name, int(count), int(size))) for name in scenarios or SCENARIOS
    }
    print(json.dumps(results))
    return any(
        set(result["other_model"]) != {"served"}
        or any(outcome.startswith("failed") for outcome in result["uploads"])
        for result in results.values()
    )


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
