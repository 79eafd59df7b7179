"""``python -m benchmarks.serving.cold_start``: time starts from zero on the real node. Needs root.

ingressctl and Knative each get a new node with a real kubelet and containerd. The images are on the
node already, and the model's load time is subtracted. Each node also starts bare pods, as the
floor. Prints one JSON object with the means of the whole start and of its phases.
"""

import argparse
import asyncio
import itertools
import json
import math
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
from benchmarks.serving import bare_pod, services, stacks
from benchmarks.serving.measurements import LOAD_SECONDS, SETTLE_SECONDS, Figures
from benchmarks.serving.stacks import Images, Stack
from e2e.bed import go_build, go_modules, http_checks, poll, preparation, programs
from e2e.knative import client
from e2e.node.images import builder, catalog
from e2e.node.node import Node
from e2e.scale import cluster
from ingressctl.api.knative import deployment_config, keys

HERE = Path(__file__).parent
REGISTRY = "registry.example.com"
IMAGE = f"{REGISTRY}/timed-model:1"
PAUSE_SECONDS = 0.5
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
COMPARED, BARE = "loading", "bare"
FEW_STARTS = 6
"""The starts of each model other than the one that is compared with a bare pod."""

PHASES = ("scale", "schedule", "containers", "address", "probe", "answer")
"""They end when the Deployment has a replica, its pod has a node, the model listens, the kubelet
reports the pod's IP, a probe reaches the model, and the client has the response. A
phase that ended before an earlier one takes no time."""

OWN_PHASES = ("scale", "probe", "answer")
"""These depend on the activator and the autoscaler. The others are Kubernetes', and vary more."""

_MILESTONES = {
    "deployments": {"scale": ("spec", "replicas")},
    "pods": {"schedule": ("spec", "nodeName"), "address": ("status", "podIP")},
}
"""The fields whose first value ends a phase."""

_Ends = defaultdict[str, dict[str, float]]


class _Start(NamedTuple):
    name: str
    kind: str
    load: float


def ensure_images() -> Images:
    """Build the images of the model and of Knative. Raises UnavailableError."""
    catalog.ensure_all()
    preparation.download_modules(go_modules.KNATIVE)  # the node has no link to the outside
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


def split_into_phases(began: float, ended: float, times: Mapping[str, float]) -> Figures:
    """Return the seconds of each phase and of all, given the times at which the phases ended."""
    moments = [began, *(min(times.get(phase, ended), ended) for phase in PHASES)]
    spans = itertools.pairwise(itertools.accumulate(moments, max))
    seconds = {phase: last - first for phase, (first, last) in zip(PHASES, spans, strict=True)}
    return seconds | {"total": ended - began}


async def time_start(gateway: aiohttp.ClientSession, start: _Start, ends: _Ends) -> Figures:
    """Wake a Service. Return the seconds of its phases, without the load time."""
    began = time.monotonic()
    async with gateway.get("/", headers={"Host": client.get_public_host(start.name)}) as response:
        model = await response.json(content_type=None)
    times = ends[start.name] | {"containers": model["listening_at"], "probe": model["ready_at"]}
    seconds = split_into_phases(began, time.monotonic(), times)
    seconds["containers"] -= start.load
    seconds["total"] -= start.load
    seconds["own"] = sum(seconds[phase] for phase in OWN_PHASES)
    log_figures(seconds)
    return seconds


async def time_bare_start(api: aiohttp.ClientSession, name: str, ends: _Ends) -> Figures:
    """Start a bare pod. Return the seconds of the phases until its model listens."""
    began = time.monotonic()
    await bare_pod.scale_up(api, name)
    async with asyncio.timeout(TIMEOUT_SECONDS):
        while "address" not in ends[name]:
            await asyncio.sleep(0.05)
        model = await bare_pod.ask_model(api, name)
    seconds = split_into_phases(began, model["listening_at"], ends[name])
    log_figures(seconds)
    return seconds


def plan_starts(count: int) -> list[_Start]:
    """Return the starts in order. Bare pods alternate with the model that they are compared to."""
    generator = random.Random(1)
    kinds = [*(BARE, COMPARED) * count]
    kinds += [kind for kind in MODELS if kind != COMPARED for _ in range(FEW_STARTS)]
    loads = {BARE: (0, 0)} | {kind: model.load_seconds for kind, model in MODELS.items()}
    return [
        _Start(f"{kind}-{number}", kind, generator.uniform(*loads[kind]))
        for number, kind in enumerate(kinds)
    ]


async def deploy(node: Node, starts: list[_Start]) -> None:
    """Create a Service or a bare Deployment for each start, and wait until none has a pod."""
    built = []
    async with cluster.connect(node.kubeconfig) as rest:
        for name, kind, load in starts:
            if kind == BARE:
                await cluster.create(rest, bare_pod.build_deployment(name, IMAGE))
            else:
                built.append(services.build(name, {}, load, image=IMAGE, **MODELS[kind].container))
                built[-1]["spec"]["template"]["spec"]["timeoutSeconds"] = TIMEOUT_SECONDS
        await services.deploy(rest, built)
    await asyncio.to_thread(wait_until_at_zero, node)


async def time_starts(node: Node, address: str, count: int) -> Figures:
    """Time the starts one after the other, each of a Service or Deployment of its own."""
    generator, starts = random.Random(1), plan_starts(count)
    await deploy(node, starts)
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
        for start in starts:
            # The kubelet polls each second, so starts must fall on every part of a second.
            await asyncio.sleep(PAUSE_SECONDS + generator.random())
            if start.kind == BARE:
                timer = tasks.create_task(time_bare_start(api, start.name, ends))
            else:
                timer = tasks.create_task(time_start(gateway, start, ends))
            timers[start.kind].append(timer)
            await asyncio.wait([timer], timeout=OVERLAP_SECONDS)
        results = {kind: await asyncio.gather(*started) for kind, started in timers.items()}
        for watch in watches:
            watch.cancel()
    return summarize(results)


def summarize(results: Mapping[str, list[Figures]]) -> Figures:
    """Return the mean of each figure and its standard error, and what is added to a bare pod."""
    figures: Figures = {}
    for kind, samples in results.items():
        for key in samples[0]:
            values = [seconds[key] * 1000 for seconds in samples]
            figures[f"{kind}_{key}_ms"] = statistics.mean(values)
            figures[f"{kind}_{key}_error_ms"] = statistics.stdev(values) / math.sqrt(len(values))
    compared, bare = f"{COMPARED}_total", f"{BARE}_total"
    return figures | {
        "added_ms": figures[f"{compared}_ms"] - figures[f"{bare}_ms"],
        "added_error_ms": math.hypot(figures[f"{compared}_error_ms"], figures[f"{bare}_error_ms"]),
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
    own = f"{COMPARED}_own_ms"
    return figures | {"own_ratio": figures[f"ingressctl_{own}"] / figures[f"knative_{own}"]}


def main() -> None:
    """Run the benchmark and print its figures."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--starts", type=int, default=16, help="starts to compare with a bare pod")
    parser.add_argument("--logs", type=Path, help="a directory in which to keep the logs")
    options = parser.parse_args()
    print_figures(lambda: run(options))


if __name__ == "__main__":
    main()
