"""An in-cluster activator with a real Envoy, a fake API server and stand-ins for queue-proxies."""

import asyncio
import contextlib
import json
import shutil
import sys

import aiohttp
from aiohttp import web

from ingressctl.api.knative import keys
from ingressctl.cluster.activator.revision_cache import RevisionCache
from ingressctl.cluster.client.connection import KubeOptions
from ingressctl.cluster.client.rest import RestClient
from ingressctl.dataplane.activator.in_cluster.revision_table import QueueSettings
from ingressctl.dataplane.activator.in_cluster.service import ActivatorService, ServiceSettings
from ingressctl.extensions.serving.activator import sidecar, stats_stream
from ingressctl.providers.envoy.activation.activator_bootstrap import (
    BootstrapOptions,
    build_bootstrap,
)
from ingressctl.proxy.local.envoy import create_socket_directory, find_binary
from tests.apiserver.replica import TIMEOUT_SECONDS, eventually
from tests.apiserver.server import ApiServer
from tests.envoy import backends
from tests.ports import allocate_port

NAMESPACE = "team-a"
NAME = "model-00001"
LOOPBACK = "127.0.0.1"


def name_revision(name=NAME, namespace=NAMESPACE):
    return {"Knative-Serving-Revision": name, "Knative-Serving-Namespace": namespace}


def build_revision(name=NAME, namespace=NAMESPACE, *, protocol="http1", **spec):
    container = {"image": "model", "ports": [{"name": protocol, "containerPort": 8080}]}
    return {
        "apiVersion": "serving.knative.dev/v1",
        "kind": "Revision",
        "metadata": {"name": name, "namespace": namespace},
        "spec": {"containers": [container], **spec},
    }


def build_metadata(name, service_type, revision=NAME, namespace=NAMESPACE):
    labels = {keys.SERVERLESS_SERVICE: revision, keys.SERVICE_TYPE: service_type}
    return {"name": name, "namespace": namespace, "labels": labels}


def build_slice(address, revision=NAME, namespace=NAMESPACE, **conditions):
    """Each pod has its own slice, because pods on loopback differ only in their port."""
    return {
        "apiVersion": "discovery.k8s.io/v1",
        "kind": "EndpointSlice",
        "metadata": build_metadata(f"pod-{address.port}", "Private", revision, namespace),
        "addressType": "IPv4",
        "endpoints": [{"addresses": [address.host], "conditions": conditions}],
        "ports": [{"name": "metrics", "port": 9090}, {"name": "http", "port": address.port}],
    }


def build_private_service(port, revision=NAME, namespace=NAMESPACE):
    return {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": build_metadata(f"{revision}-private", "Private", revision, namespace),
        "spec": {"clusterIP": LOOPBACK, "ports": [{"name": "http", "port": port}]},
    }


def build_network_config(**data):
    metadata = {"name": "config-network", "namespace": "knative-serving"}
    data = {key.replace("_", "-"): value for key, value in data.items()}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}


NO_PROBES = build_network_config(mesh_compatibility_mode="disabled")


def build_public_endpoints(*ips):
    return {
        "apiVersion": "v1",
        "kind": "Endpoints",
        "metadata": build_metadata(NAME, "Public"),
        "subsets": [{"addresses": [{"ip": ip} for ip in ips]}],
    }


class QueueProxy:
    """Answers probes, and describes other requests once `gate` is open."""

    def __init__(self, handler=None):
        self.handler = handler or self.describe
        self.is_ready = True
        self.gate = asyncio.Event()
        self.gate.set()
        self.probes = self.active = self.peak = 0
        self.paths = []
        self.address = None

    async def handle(self, request):
        if request.headers.get("K-Network-Probe") == "queue":
            self.probes += 1
            return web.Response(text="queue", status=200 if self.is_ready else 503)
        self.paths.append(request.path)
        self.active += 1
        self.peak = max(self.peak, self.active)
        try:
            await self.gate.wait()
            return await self.handler(request)
        finally:
            self.active -= 1

    async def describe(self, request):
        size = len(await request.content.read())
        headers = {name.lower(): value for name, value in request.headers.items()}
        response = web.json_response({"port": self.address.port, "headers": headers, "size": size})
        response.force_close()
        return response


def is_warm(seen):
    """Return whether a request that a pod described came without the activator."""
    return "/" in seen["headers"]["x-ingressctl-activator-request"]


async def echo_websocket(request):
    channel = web.WebSocketResponse()
    await channel.prepare(request)
    async for message in channel:
        await channel.send_str(message.data)
    return channel


async def crash(request):
    request.transport.abort()
    return web.Response()


@contextlib.asynccontextmanager
async def run_pod(handler=None):
    pod = QueueProxy(handler)
    async with backends.serve(pod.handle) as pod.address:
        yield pod


@contextlib.asynccontextmanager
async def run_envoy(directory, port, edit=lambda _: None, workers=1):
    """Run an activator's Envoy. It listens once the activator has sent its routes."""
    bootstrap = build_bootstrap(BootstrapOptions(directory, LOOPBACK, (port,), max_heap_mib=2048))
    edit(bootstrap)
    path = directory / sidecar.ENVOY_CONFIG
    path.write_text(json.dumps(bootstrap))
    process = await asyncio.create_subprocess_exec(
        *(find_binary(), "--config-path", str(path), "--disable-hot-restart"),
        *("--concurrency", str(workers), "--log-level", "error"),
    )
    try:
        yield process
    finally:
        with contextlib.suppress(ProcessLookupError):
            process.kill()
        await process.wait()


class Activator:
    """A client of one activator pod. `api` is the cluster that it watches."""

    def __init__(self, api, session, directory):
        self.api, self.session, self.directory = api, session, directory
        self.port = allocate_port()
        self.url = f"http://{LOOPBACK}:{self.port}"
        self.ports = {}
        self.cache = self.service = None

    async def send(self, path="/", headers=None, method="GET", **options):
        """Return the status and the body, decoded if it is JSON."""
        headers = name_revision() if headers is None else headers
        async with self.session.request(method, self.url + path, headers=headers, **options) as got:
            is_json = got.content_type == "application/json"
            return got.status, await (got.json() if is_json else got.text())

    def start(self, path="/", **options):
        return asyncio.create_task(self.send(path, **options))

    async def put(self, *objects):
        """Change the cluster, and wait until the activator has seen each object."""
        for obj in objects:
            changed = []
            self.cache.subscribe(changed.append)
            self.api.put(obj)
            await eventually("the activator sees the change", changed.copy)

    async def send_until_probed(self, pods):
        """Pods are probed only while there are requests, and a probe can time out."""
        async with asyncio.timeout(TIMEOUT_SECONDS):
            while await self.read_metric("pods") != pods:
                await self.send()

    async def warm_up(self, headers=None, name=NAME):
        """Send requests until one is warm. Return how many were sent."""
        for count in range(1, int(TIMEOUT_SECONDS * 20)):
            status, seen = await self.send(headers={**name_revision(name), **(headers or {})})
            assert status == 200, seen
            if is_warm(seen):
                return count
            await asyncio.sleep(0.05)
        raise AssertionError("no request was warm")

    async def wait_until_ready(self):
        async with asyncio.timeout(TIMEOUT_SECONDS):
            while True:
                with contextlib.suppress(aiohttp.ClientConnectionError):
                    if (await self.send(headers={"K-Kubelet-Probe": "activator"}))[0] == 200:
                        return
                await asyncio.sleep(0.05)

    def get(self, port, path):
        return self.session.get(f"http://{LOOPBACK}:{self.ports[port]}{path}")

    async def read_metric(self, name):
        """Return the sum of the series that start with `name`."""
        async with self.get("metrics", "/metrics") as response:
            lines = (await response.text()).splitlines()
        prefix = f"ingressctl_activator_{name}"
        return sum(float(line.split()[-1]) for line in lines if line.startswith(prefix))

    async def wait_for_metric(self, name, value):
        async with asyncio.timeout(TIMEOUT_SECONDS):
            while await self.read_metric(name) != value:
                await asyncio.sleep(0.05)

    @contextlib.asynccontextmanager
    async def watch_stats(self):
        """Yield a function that returns the next report."""
        async with self.get("stats", stats_stream.PATH) as response:

            async def read():
                return stats_stream.decode(await response.content.readline())

            yield read


@contextlib.asynccontextmanager
async def prepare(*objects, **envoy):
    """Start the API server and Envoy, but not the activator."""
    directory = create_socket_directory()
    try:
        async with (
            ApiServer() as api,
            aiohttp.ClientSession(
                connector=aiohttp.TCPConnector(limit=0),
                timeout=aiohttp.ClientTimeout(TIMEOUT_SECONDS),
            ) as session,
        ):
            api.put(*objects)
            api.kubeconfig(directory / "kubeconfig")
            rig = Activator(api, session, directory)
            async with run_envoy(directory, rig.port, **envoy) as rig.envoy:
                yield rig
    finally:
        shutil.rmtree(directory)


@contextlib.asynccontextmanager
async def run_activator(*objects, envoy=None, **queue):
    """Run the activator in this process. Its pod IP is 10.0.0.2."""
    async with (
        prepare(*objects, **envoy or {}) as rig,
        RestClient(KubeOptions(str(rig.directory / "kubeconfig"))) as client,
    ):
        names = {1: "health", 2: "metrics", 3: "stats"}

        async def listen(runner, port):
            await runner.setup()
            await web.TCPSite(runner, LOOPBACK, 0).start()
            rig.ports[names[port]] = runner.addresses[0][1]

        rig.cache = RevisionCache("10.0.0.2", "knative-serving", ())
        settings = ServiceSettings(rig.directory, QueueSettings(**queue), 0, *names)
        rig.service = ActivatorService(rig.cache, settings)
        watches = asyncio.create_task(rig.cache.run(client))
        try:
            async with rig.service.serve(listen):
                await rig.wait_until_ready()
                yield rig
        finally:
            watches.cancel()
            await asyncio.gather(watches, return_exceptions=True)


@contextlib.asynccontextmanager
async def run_process(rig, *flags):
    """Run `ingressctl activator` beside the rig's Envoy, as `rig.process`."""
    process = rig.process = await asyncio.create_subprocess_exec(
        *(sys.executable, "-m", "ingressctl", "activator", "--run-dir", str(rig.directory)),
        *("--kubeconfig", str(rig.directory / "kubeconfig"), *flags),
        *(f"--{name}-port={port}" for name, port in rig.ports.items()),
    )
    try:
        await rig.wait_until_ready()
        yield
    finally:
        with contextlib.suppress(ProcessLookupError):
            process.kill()
        await process.wait()


@contextlib.asynccontextmanager
async def run_command(*objects, flags=()):
    """Run the activator as its own process."""
    async with prepare(*objects) as rig:
        rig.ports = {name: allocate_port() for name in ("health", "metrics", "stats")}
        async with run_process(rig, *flags):
            yield rig


class Totals:
    """The sums of an activator's reports, as the autoscaler receives them."""

    def __init__(self):
        self.requests = self.seconds = self.periods = 0
        self.latest = None

    async def add_up(self, read):
        while True:
            report = await read()
            if report.kind != "snapshot":
                self.requests += sum(stat.requests for stat in report.stats)
            if report.kind == "period":
                self.seconds += sum(stat.concurrency for stat in report.stats) * report.seconds
                self.latest = report.stats[0] if report.stats else None
                self.periods += 1

    async def wait_for_periods(self, count):
        end = self.periods + count
        await eventually("periods end", lambda: self.periods >= end)

    async def wait_for_requests(self, count):
        await eventually("the requests are reported", lambda: self.requests >= count)
        await self.wait_for_periods(1)
        assert self.requests == count

    async def wait_for_active(self, count):
        await eventually(
            f"{count} requests are open",
            lambda: count == (self.latest.active if self.latest else 0),
        )


@contextlib.asynccontextmanager
async def add_up_reports(rig):
    async with rig.watch_stats() as read:
        totals = Totals()
        task = asyncio.create_task(totals.add_up(read))
        try:
            yield totals
        finally:
            task.cancel()
            await asyncio.gather(task, return_exceptions=True)


async def start_blocked(rig, pod, count, **options):
    """Start requests that stay open until the pod's gate opens."""
    pod.gate.clear()
    expected, tasks = pod.active + count, [rig.start(**options) for _ in range(count)]
    await eventually("the requests reach the pod", lambda: pod.active == expected)
    return tasks
