"""``python -m benchmarks.api_proxy``: time a comparison of 1,000 requests on two paths.

One is the API server's proxy, and the other is a `kubectl port-forward` for each version, whose
start counts. The API server and kubectl are real. The models answer at once, so the paths' own
costs are all that differs. Prints one JSON object with the medians of alternating runs.
"""

import asyncio
import hashlib
import json
import re
import statistics
import sys
import time
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager
from pathlib import Path

from yarl import URL

from benchmarks import isolation, output
from e2e.addons import manifests
from e2e.bed import go_build, programs
from e2e.bed.bed import CONTROLLERS, Bed
from e2e.bed.processes import Process
from e2e.pods.network import addresses
from e2e.pods.runtime import PodRuntime
from ingressctl.api.comparison.criteria import Criteria
from ingressctl.api.comparison.requests import Request
from ingressctl.cluster.api_proxy import ProxySender
from ingressctl.cluster.client.connection import KubeOptions
from ingressctl.cluster.client.rest import RestClient
from ingressctl.cluster.rollouts.comparison.replay import Bounds, Replay
from ingressctl.cluster.rollouts.comparison.sender import Endpoint, Sender
from ingressctl.cluster.rollouts.comparison.worker import Worker
from ingressctl.plan.describe import proxied_routes

REQUESTS, ROUNDS = 1_000, 5
NAMESPACE, VERSIONS = "default", ("stable", "canary")
MODEL = """
from aiohttp import web

async def predict(request):
    return web.json_response({"predictions": (await request.json())["instances"]})

application = web.Application()
application.router.add_post("/predict", predict)
web.run_app(application, port=8080, access_log=None)
"""

_SOURCE = Path(__file__).with_name("port_forwarder.go")
FORWARDER = programs.Program(
    "port-forwarder",
    "kubernetes",
    str(_SOURCE),
    # The build cache knows only a module's requirements and the linker's flags.
    (f"-X main.source={hashlib.sha256(_SOURCE.read_bytes()).hexdigest()}",),
)
PROGRAMS = (programs.ETCD, programs.APISERVER, programs.CONTROLLER_MANAGER, programs.KUBECTL)


def deploy(bed: Bed) -> None:
    """Run a pod and a Service for each version."""
    pods = PodRuntime(
        bed.kubeconfig, logs=bed.logs, images={"model": [sys.executable, "-c", MODEL]}
    )
    pods.start()
    bed.processes.append(pods)
    container = {"name": "model", "image": "model", "readinessProbe": {"tcpSocket": {"port": 8080}}}
    for name in VERSIONS:
        pod = {"containers": [container]}
        manifests.apply(bed, [manifests.build_deployment(NAMESPACE, name, {"app": name}, pod)])
        bed.kubectl("expose", "deployment", name, "--port=80", "--target-port=8080")
    manifests.wait_for_deployments(bed, NAMESPACE)


def start_forwarder(bed: Bed) -> None:
    """Have the API server take the forwarder for the node's kubelet."""
    pods = json.loads(bed.kubectl("get", "pods", "-o=json"))["items"]
    targets = [f"{pod['metadata']['name']}={pod['status']['podIP']}" for pod in pods]
    keys, program = bed.keys.server, go_build.ensure_built(FORWARDER)
    command = (program, f"{addresses.HOST}:10250", keys.certificate, keys.key, *targets)
    forwarder = Process(FORWARDER.name, command, log=bed.logs / f"{FORWARDER.name}.log")
    forwarder.start(lambda: True)
    bed.processes.append(forwarder)
    status = {"addresses": [{"type": "InternalIP", "address": addresses.HOST}]}
    flags = ("--subresource=status", "--type=merge", "-p", json.dumps({"status": status}))
    bed.kubectl("patch", "node", pods[0]["spec"]["nodeName"], *flags)


def build_endpoint(origin: str) -> Endpoint:
    """Return the endpoint of a model."""
    return Endpoint(URL(origin), "model", {"": "/predict"})


@asynccontextmanager
async def open_proxy(bed: Bed) -> AsyncIterator[Sender]:
    """Yield the sender that `canary compare` uses."""
    paths = (proxied_routes.format_path("services", NAMESPACE, name, 80) for name in VERSIONS)
    async with (
        RestClient(KubeOptions(str(bed.kubeconfig))) as client,
        ProxySender(client, list(map(build_endpoint, paths))) as sender,
    ):
        yield sender


@asynccontextmanager
async def open_port_forwards(bed: Bed) -> AsyncIterator[Sender]:
    """Yield a sender for two local ports."""
    kubectl = (go_build.ensure_built(programs.KUBECTL), f"--kubeconfig={bed.kubeconfig}")
    async with AsyncExitStack() as stack:
        outputs = []
        for name in VERSIONS:
            command = (*kubectl, "port-forward", f"service/{name}", ":80", "--address=127.0.0.1")
            process = await asyncio.create_subprocess_exec(*command, stdout=asyncio.subprocess.PIPE)
            stack.push_async_callback(process.wait)
            stack.callback(process.terminate)
            assert process.stdout is not None
            outputs.append(process.stdout)
        lines = [(await stream.readline()).decode() for stream in outputs]
        origins = (f"http://{re.findall(r'from (\S+)', line)[0]}" for line in lines)
        async with Sender(list(map(build_endpoint, origins))) as sender:
            yield sender


async def compare(sender: Sender) -> None:
    """Compare the versions with the command's default concurrency."""
    requests = (Request(json.dumps({"instances": [[row]]}).encode()) for row in range(REQUESTS))
    async with Worker() as worker:
        replay = Replay(sender.send, Criteria(), Bounds(), worker)
        await replay.run(requests, REQUESTS)
    if replay.tally.agreeing != REQUESTS:
        raise SystemExit(f"only {replay.tally.agreeing} responses agree")


async def time_paths(bed: Bed) -> dict[str, float]:
    """Return the median seconds of each path, and their ratio."""
    paths = {"proxy_seconds": open_proxy, "port_forward_seconds": open_port_forwards}
    times: dict[str, list[float]] = {name: [] for name in paths}
    for _ in range(ROUNDS):
        for name, open_sender in paths.items():
            started = time.monotonic()
            async with open_sender(bed) as sender:
                await compare(sender)
                times[name].append(time.monotonic() - started)
    medians = {name: statistics.median(values) for name, values in times.items()}
    return medians | {"ratio": medians["proxy_seconds"] / medians["port_forward_seconds"]}


def measure() -> dict[str, float]:
    """Start a cluster, and return the figures. Raises UnavailableError."""
    isolation.enter((*PROGRAMS, FORWARDER))
    with Bed.start((CONTROLLERS,)) as bed:
        deploy(bed)
        start_forwarder(bed)
        return asyncio.run(time_paths(bed))


if __name__ == "__main__":
    output.print_figures(measure)
