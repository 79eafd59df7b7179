"""``python -m benchmarks.serving.cold_start``: time starts from zero on the real node. Needs root.

ingressctl and Knative each get a new node with a real kubelet and containerd. The images are on the
node already, and the model's load time is subtracted. Prints one JSON object with the medians of
the whole start and of its phases.
"""

import argparse
import asyncio
import itertools
import json
import random
import statistics
import tempfile
import time
from collections import defaultdict
from collections.abc import Mapping
from pathlib import Path
from typing import Any, NamedTuple

import aiohttp

from benchmarks.controller import log_figures, log_progress
from benchmarks.output import print_figures
from benchmarks.serving import services, stacks
from benchmarks.serving.measurements import LOAD_SECONDS, SETTLE_SECONDS, Figures
from benchmarks.serving.stacks import Images, Stack
from e2e.bed import go_build, http_checks, poll, programs
from e2e.knative import client
from e2e.node.images import builder, catalog
from e2e.node.node import Node
from e2e.scale import cluster
from ingressctl.api.knative import deployment_config, keys

HERE = Path(__file__).parent
REGISTRY = "registry.example.com"
IMAGE = f"{REGISTRY}/timed-model:1"
PAUSE_SECONDS = 1
"""The time in which the previous start's status updates end."""
TIMEOUT_SECONDS = 25
"""A revision's timeout is also the grace period of its pods, whose model ignores SIGTERM."""
OVERLAP_SECONDS = 3
"""By then a pod runs, and its model only sleeps, so the next start need not wait for it."""


class Model(NamedTuple):
    """The range of a model's load time, and further fields of its container."""

    load_seconds: tuple[float, float]
    container: Mapping[str, Any] = {}


MODELS = {
    "instant": Model((0, 0)),
    "loading": Model(LOAD_SECONDS),
    "probed": Model((10, 11), {"readinessProbe": {"tcpSocket": {}, "periodSeconds": 10}}),
}

PHASES = ("scale", "schedule", "containers", "address", "probe", "answer")
"""They end when the Deployment has a replica, its pod has a node, the model listens, the kubelet
reports the pod's IP, the queue-proxy finds the model ready, and the client has the response. A
phase that ended before an earlier one takes no time."""

_MILESTONES = {
    "deployments": {"scale": ("spec", "replicas")},
    "pods": {"schedule": ("spec", "nodeName"), "address": ("status", "podIP")},
}
"""The fields whose first value ends a phase."""

_Ends = defaultdict[str, dict[str, float]]


def ensure_images() -> Images:
    """Build the images of the model and of Knative. Raises UnavailableError."""
    catalog.ensure_all()
    builder.ensure_image(
        IMAGE, catalog.HERE / "model.Containerfile", {"model.py": HERE / "model.py"}
    )
    renamed = {}
    for program in programs.KNATIVE:
        if program is not programs.QUEUE_PROXY:
            name = renamed[program.image] = f"{REGISTRY}/knative-{program.name}:1"
            context = {"program": go_build.ensure_built(program)}
            builder.ensure_image(name, HERE / "program.Containerfile", context)
    deployment = {
        "queue-sidecar-image": deployment_config.DEFAULT_IMAGE,
        "registries-skipping-tag-resolving": REGISTRY,
    }
    image = {"repository": catalog.REPOSITORY}
    return Images({"image": image}, renamed, {"config-deployment": deployment})


def wait_until_at_zero(node: Node) -> None:
    """Wait until the idle Services have scaled to zero, and their first pods are gone.

    They must have had a pod. Knative wakes a revision that never had one only at its next tick, up
    to two seconds later, which is not what its users see.
    """
    poll.until(
        "no model pod is left",
        lambda: not node.list_pods("-n", client.NAMESPACE),
        seconds=10 * TIMEOUT_SECONDS,
        interval=2,
    )


async def record_milestones(api: aiohttp.ClientSession, group: str, kind: str, ends: _Ends) -> None:
    """Record when the phases of each Service end, until cancelled."""
    path = f"{group}/namespaces/{client.NAMESPACE}/{kind}?watch=1&resourceVersion=0"
    async with api.get(path, raise_for_status=True, timeout=aiohttp.ClientTimeout()) as response:
        async for line in response.content:
            now, obj = time.monotonic(), json.loads(line)["object"]
            for phase, (part, field) in _MILESTONES[kind].items():
                if obj[part].get(field):
                    ends[obj["metadata"]["labels"][keys.SERVICE]].setdefault(phase, now)


async def time_start(
    gateway: aiohttp.ClientSession, name: str, load: float, ends: _Ends
) -> Figures:
    """Wake a Service. Return the seconds of each phase and of all, without the load time."""
    began = time.monotonic()
    async with gateway.get("/", headers={"Host": client.get_public_host(name)}) as response:
        model = await response.json(content_type=None)
    answered = time.monotonic()
    times = ends[name] | {"containers": model["listening_at"], "probe": model["ready_at"]}
    moments = [began, *(min(times.get(phase, answered), answered) for phase in PHASES)]
    spans = itertools.pairwise(itertools.accumulate(moments, max))
    seconds = {phase: last - first for phase, (first, last) in zip(PHASES, spans, strict=True)}
    seconds["containers"] -= load
    seconds["total"] = answered - began - load
    log_figures(seconds)
    return seconds


async def time_starts(node: Node, address: str, count: int) -> Figures:
    """Time `count` starts of each kind of model, each of a Service of its own."""
    generator = random.Random(1)
    starts = [
        (f"{kind}-{number}", kind, generator.uniform(*model.load_seconds))
        for kind, model in MODELS.items()
        for number in range(count)
    ]
    async with cluster.connect(node.kubeconfig) as rest:
        built = [
            services.build(name, {}, load, image=IMAGE, **MODELS[kind].container)
            for name, kind, load in starts
        ]
        for service in built:
            service["spec"]["template"]["spec"]["timeoutSeconds"] = TIMEOUT_SECONDS
        await services.deploy(rest, built)
    await asyncio.to_thread(wait_until_at_zero, node)
    ends: _Ends = defaultdict(dict)
    timers = defaultdict(list)
    connector = aiohttp.TCPConnector(ssl=http_checks.create_admin_context(node.keys))
    async with (
        aiohttp.ClientSession(node.url, connector=connector) as api,
        aiohttp.ClientSession(f"http://{address}", raise_for_status=True) as gateway,
        asyncio.TaskGroup() as tasks,
    ):
        watches = (
            tasks.create_task(record_milestones(api, "/apis/apps/v1", "deployments", ends)),
            tasks.create_task(record_milestones(api, "/api/v1", "pods", ends)),
        )
        await asyncio.sleep(SETTLE_SECONDS)
        for name, kind, load in starts:
            # The kubelet polls each second, so starts must fall on every part of a second.
            await asyncio.sleep(PAUSE_SECONDS + generator.random())
            timers[kind].append(tasks.create_task(time_start(gateway, name, load, ends)))
            await asyncio.wait(timers[kind][-1:], timeout=OVERLAP_SECONDS)
        results = {kind: await asyncio.gather(*timers[kind]) for kind in MODELS}
        for watch in watches:
            watch.cancel()
    return {
        f"{kind}_{key}_ms": statistics.median(seconds[key] for seconds in samples) * 1000
        for kind, samples in results.items()
        for key in (*PHASES, "total")
    }


def run_stack(stack: Stack, images: Images, logs: Path, count: int) -> Figures:
    """Install and measure one stack on a new node. Raises UnavailableError."""
    log_progress(f"installing {stack.name}")
    with Node.boot(logs=logs / stack.name) as node:
        figures = asyncio.run(time_starts(node, stack.install(node, images), count))
    return {f"{stack.name}_{name}": value for name, value in figures.items()}


def run(options: argparse.Namespace) -> Figures:
    """Measure both stacks and compare them. Raises UnavailableError."""
    images = ensure_images()
    figures: Figures = {}
    with tempfile.TemporaryDirectory() as logs:
        for stack in (stacks.INGRESSCTL, stacks.KNATIVE):
            figures |= run_stack(stack, images, options.logs or Path(logs), options.starts)
    for model in MODELS:
        key = f"{model}_total_ms"
        figures[f"{model}_ratio"] = figures[f"ingressctl_{key}"] / figures[f"knative_{key}"]
    return figures


def main() -> None:
    """Run the benchmark and print its figures."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--starts", type=int, default=9, help="timed starts of each kind of model")
    parser.add_argument("--logs", type=Path, help="a directory in which to keep the logs")
    options = parser.parse_args()
    print_figures(lambda: run(options))


if __name__ == "__main__":
    main()
