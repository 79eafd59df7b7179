"""Take Standard-mode canaries through their life while every kind of caller sends requests.

The service `front` has a transformer. The service `m` is private, and is called by a graph, by a
DomainMapping, and by a pod that uses its address with REST and gRPC. No pod has a sidecar.
"""

import asyncio
import contextlib
import json
import re
import sys
from collections import Counter
from collections.abc import AsyncIterator, Mapping
from typing import Any

from e2e import gateway_config, stub
from e2e.addons import manifests
from e2e.addons.manifests import LOAD_BALANCER, Object
from e2e.bed.bed import Bed
from e2e.knative import client
from e2e.load.traffic import ANY_HOST, PATH, Traffic
from e2e.mesh import scenarios
from e2e.pods import objects
from e2e.pods.runtime import PodRuntime
from e2e.terminal import Terminal
from ingressctl.core import waits
from ingressctl.core.routing import alias_service

RATE, SAMPLE = 20, 200
TOLERANCE = 16
"""Percentage points by which a sample may differ from its split: five standard deviations."""
TAG_HEADER = "Knative-Serving-Tag"
TAG_SAMPLE = 40

_VISIBILITY = "networking.kserve.io/visibility"
_ADDRESSABLE = """
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: read-inferenceservices}
rules: [{apiGroups: [serving.kserve.io], resources: [inferenceservices], verbs: [get, list, watch]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: read-inferenceservices}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: read-inferenceservices}
subjects: [{kind: ServiceAccount, name: controller, namespace: knative-serving}]
"""
"""Lets Knative resolve a DomainMapping's InferenceService."""
_CALL = """
import concurrent.futures, json, sys, urllib.request, grpc
url, path, count, headers = sys.argv[1], sys.argv[2], int(sys.argv[3]), json.loads(sys.argv[4])
def rest():
    return json.load(urllib.request.urlopen(urllib.request.Request(url + path, b"{}", headers)))
channel = grpc.insecure_channel(url.removeprefix("http://") + ":80")
infer = channel.unary_unary("/inference.GRPCInferenceService/ModelInfer")
def rpc():
    _, call = infer.with_call(b"", 30, [(name.lower(), text) for name, text in headers.items()])
    return json.loads(dict(call.initial_metadata())["x-stub"])
with concurrent.futures.ThreadPoolExecutor(8) as pool:
    sent = [[pool.submit(send) for _ in range(count)] for send in (rest, rpc)]
print(json.dumps([[call.result()["version"] for call in calls] for calls in sent]))
"""


class Callers:
    """The services of one namespace, and their callers. `names` selects the services."""

    def __init__(
        self,
        bed: Bed,
        pods: PodRuntime,
        shell: Terminal,
        namespace: str,
        names: tuple[str, ...] = ("front", "m"),
        *,
        is_beside_kserve: bool = False,
        local_service: str = gateway_config.LOCAL_SERVICE,
    ) -> None:
        self._bed, self._pods, self._shell = bed, pods, shell
        self._namespace, self._names = namespace, names
        self._is_beside_kserve, self._local_service = is_beside_kserve, local_service
        self._domain = f"{namespace}.example.org"
        self._traffic: dict[str, Traffic] = {}

    def copy_to(self, namespace: str, names: tuple[str, ...]) -> Callers:
        """Return further services in the same cluster."""
        return Callers(
            *(self._bed, self._pods, self._shell, namespace, names),
            is_beside_kserve=self._is_beside_kserve,
            local_service=self._local_service,
        )

    @contextlib.asynccontextmanager
    async def serve(self) -> AsyncIterator[None]:
        """Deploy the stable versions, and send requests to each public host. None may fail."""
        await asyncio.to_thread(self._deploy)
        for host in self._list_hosts():
            await _wait_for_answer(host)
        for host in self._list_hosts():
            traffic = Traffic(LOAD_BALANCER, host, ("v1", "v2"), rate=RATE, backend_host=ANY_HOST)
            self._traffic[host] = traffic
            await traffic.start()
        try:
            yield
        except Exception:
            print(self._bed.kubectl("get", "isvc", "-n", self._namespace, "-o=yaml"))
            raise
        finally:
            for host, traffic in self._traffic.items():
                await traffic.stop()
                print(f"{host}: {traffic.sent} requests, {len(traffic.failures)} failed")
            for kind in ("domainmappings", "inferencegraphs", "isvc"):
                self._bed.kubectl("delete", kind, "--all", "-n", self._namespace)
        assert [item for traffic in self._traffic.values() for item in traffic.failures][:10] == []

    def take_failures(self) -> list[str]:
        """Return the requests that have failed so far, which `serve` then leaves to the test."""
        taken = [str(item) for traffic in self._traffic.values() for item in traffic.failures]
        for traffic in self._traffic.values():
            traffic.failures.clear()
        return taken

    async def run(self, command: str) -> str:
        """Run a command for each service, which it names as $name."""
        script = f"for name in {' '.join(self._names)}; do {command} -n {self._namespace}; done"
        return await asyncio.to_thread(self._shell.run, script)

    async def add_canaries(self, percent: int, version: str = "v2") -> None:
        """Add the canary blue to each service."""
        model = {"name": "", **_build_model(version)["model"]}
        canary = {"trafficPercent": percent, "predictor": {"name": "blue", "model": model}}
        patch = json.dumps({"spec": {"canary": [canary]}})
        await self.run(f"kubectl patch isvc $name --type=merge -p '{patch}'")
        await self.wait()

    async def remove_canaries(self) -> None:
        """Delete the canaries. KServe deletes their pods at once, so their traffic leaves first."""
        if self._is_beside_kserve:
            await self.run("ingressctl canary $name abort")
            await self.wait()
        await self.run("""kubectl patch isvc $name --type=merge -p '{"spec":{"canary":null}}'""")
        await self.wait()

    async def move_callers(self) -> int:
        """Run the commands that `check` prints, as it prints them, and return their number."""
        findings = await asyncio.to_thread(self._shell.check, "-n", self._namespace)
        text = "\n".join(str(finding.get("help")) for finding in findings)
        # The finding about the tag repeats the transformer's command.
        commands = dict.fromkeys(re.findall(r"`(kubectl patch .*)`", text))
        await asyncio.to_thread(self._shell.run, "\n".join(commands))
        await self.wait()
        return len(commands)

    async def wait(self) -> None:
        """Wait until the split is served, and every caller has moved and replaced its pods."""
        await self.run("ingressctl wait isvc/$name --timeout 4m")
        await asyncio.to_thread(client.wait_until, "the callers' move", self._have_moved)

    async def check_share(self, percent: int) -> None:
        """Compare the share of v2 in each caller's next requests with a percentage."""
        samples = {host: traffic.list_next(SAMPLE) for host, traffic in self._traffic.items()}
        counts = await self._call_address(SAMPLE, {}) if "m" in self._names else {}
        for host, numbers in samples.items():
            counts[host] = await _count_versions(self._traffic[host], numbers)
        shares = {name: 100 * count["v2"] / SAMPLE for name, count in counts.items()}
        print(f"at {percent}%: {shares}")
        tolerance = TOLERANCE if 0 < percent < 100 else 0
        assert all(abs(share - percent) <= tolerance for share in shares.values()), shares

    async def check_tags(self) -> None:
        """Every request with the tag header gets the version that it names, from each caller."""
        for tag, version in (("blue", "v2"), ("stable", "v1")):
            headers = {TAG_HEADER: tag}
            counts = await self._call_address(TAG_SAMPLE, headers) if "m" in self._names else {}
            for host in self._list_hosts():
                counts[host] = await _sample(host, headers, TAG_SAMPLE)
            print(f"with the tag {tag}: {counts}")
            assert all(count == {version: TAG_SAMPLE} for count in counts.values()), counts

    @contextlib.asynccontextmanager
    async def send_tagged(self) -> AsyncIterator[None]:
        """Send the canary's tag to each public host. Only the canary may answer."""
        options: Object = {"rate": 5, "backend_host": ANY_HOST, "headers": {TAG_HEADER: "blue"}}
        streams = [Traffic(LOAD_BALANCER, host, ("v2",), **options) for host in self._list_hosts()]
        async with contextlib.AsyncExitStack() as started:
            for stream in streams:
                await stream.start()
                started.push_async_callback(stream.stop)
            yield
        print(f"{sum(stream.sent for stream in streams)} tagged requests")
        assert [failure for stream in streams for failure in stream.failures][:10] == []

    async def check_commands(self, percent: int) -> None:
        """`explain` finds the share behind each public host, and `probe` finds no fault."""
        for host in self._list_hosts():
            command = f"ingressctl explain http://{host}{PATH} -n {self._namespace} -o json"
            traced = json.loads(await asyncio.to_thread(self._shell.run, command))
            (attempt,) = [call["attempt"] for call in traced.get("calls", ())] or traced["attempts"]
            assert round(100 * _find_canary_share(attempt)) == percent, traced
        await self.run(f"ingressctl probe isvc/$name --gateway {LOAD_BALANCER}")

    async def check_private_canary(self) -> None:
        """The requests that `tags` prints work in a pod, and `compare` at the local gateway."""
        command = f"ingressctl canary m {{}} -n {self._namespace}"
        printed = await asyncio.to_thread(self._shell.run, command.format("tags"))
        versions = []
        for request in re.findall(r"curl -i (.*) -d ", printed.partition("kubectl proxy")[0]):
            script = f"curl -fsS {request} -d '{{}}'"
            call = (self._namespace, "client", "sh", "-c", script)
            versions.append(
                json.loads(await asyncio.to_thread(self._pods.execute, *call))["version"]
            )
        assert versions == ["v2", "v2", "v1", "v1"], printed
        name, namespace, *_ = self._local_service.split(".")
        address = self._bed.kubectl(
            "get", "svc", name, "-n", namespace, "-o=jsonpath={..clusterIP}"
        )
        compare = f"""compare --gateway {address}:80 --status-only -d '{{"instances": [1]}}'"""
        await asyncio.to_thread(self._shell.run, command.format(compare))

    async def add_policy(self) -> None:
        """Add a NetworkPolicy that does not admit the gateway, and let DNS caches expire."""
        spec = {"podSelector": {}, "ingress": [{"from": [{"podSelector": {}}]}]}
        policy = self._frame("networking.k8s.io/v1", "NetworkPolicy", "own", spec)
        await asyncio.to_thread(manifests.apply, self._bed, [policy])
        await asyncio.sleep(waits.DNS_SECONDS)

    async def wait_for_fallback(self) -> None:
        """Wait until each alias and its callers have left the gateway. Only v1 answers then."""

        def have_followed() -> bool:
            aliases = [self._get("service", f"{name}-incluster") for name in self._names]
            targets = (alias["spec"]["externalName"] for alias in aliases)
            is_direct = all(f".{self._namespace}." in target for target in targets)
            is_recent = alias_service.MOVED_AT in json.dumps(aliases)
            return is_direct and not is_recent and self._have_moved()

        await asyncio.to_thread(client.wait_until, "the end of the aliases' moves", have_followed)
        await self.check_share(0)

    async def check_fallback(self) -> None:
        """A NetworkPolicy that stops the gateway takes the canary's share, but fails no request."""
        await self.add_policy()
        await self.wait_for_fallback()
        script = f"curl -fsS http://m-incluster.{self._namespace}{PATH} -d '{{}}'"
        call = (self._namespace, "client", "sh", "-c", script)
        assert json.loads(await asyncio.to_thread(self._pods.execute, *call))["version"] == "v1"

    async def check_privacy(self) -> None:
        """No public gateway serves an alias."""
        for host in self._list_alias_hosts():
            assert await asyncio.to_thread(stub.fetch_status, LOAD_BALANCER, host) == 404

    @contextlib.asynccontextmanager
    async def watch_closed_hosts(self) -> AsyncIterator[None]:
        """Keep calling the aliases and the private service at the public gateway. All get 404."""
        private = (f"{name}-{self._namespace}.example.com" for name in ("m", "m-predictor"))
        hosts, has_ended = (*self._list_alias_hosts(), *private), asyncio.Event()

        async def watch() -> None:
            while not has_ended.is_set():
                for host in hosts:
                    status = await asyncio.to_thread(stub.fetch_status, LOAD_BALANCER, host)
                    assert status == 404, host
                await asyncio.sleep(0.5)

        watching = asyncio.create_task(watch())
        try:
            yield
        finally:
            has_ended.set()
            await watching

    def list_caller_pods(self) -> list[str]:
        """Return the pods of the transformer and the router that are not terminating."""
        names = (pod["metadata"] for pod in self._get("pods")["items"])
        running = (meta["name"] for meta in names if "deletionTimestamp" not in meta)
        return sorted(name for name in running if name.startswith(("front-transformer", "g-")))

    def _get(self, *words: str) -> Any:
        return json.loads(self._bed.kubectl("get", *words, "-n", self._namespace, "-o=json"))

    def _list_hosts(self) -> list[str]:
        by_service = {
            "front": [f"front-{self._namespace}.example.com"],
            "m": [f"g-{self._namespace}.example.com", self._domain],
        }
        return [host for name in self._names for host in by_service[name]]

    def _list_alias_hosts(self) -> list[str]:
        names = (f"{name}-incluster.{self._namespace}" for name in self._names)
        return [name + suffix for name in names for suffix in ("", ".svc.cluster.local")]

    def _have_moved(self) -> bool:
        is_terminating = "deletionTimestamp" in json.dumps(self._get("pods"))
        is_replaced = not is_terminating and len(self.list_caller_pods()) == len(self._names)
        return is_replaced and "CallersMoving" not in json.dumps(self._get("isvc"))

    async def _call_address(
        self, count: int, headers: Mapping[str, str]
    ) -> dict[str, Counter[str]]:
        """Beside KServe, ingressctl publishes its address in an annotation."""
        status = self._get("isvc", "m")["status"]
        own = json.loads(status.get("annotations", {}).get("ingressctl.dev/route-status", "null"))
        arguments = ((own or status)["address"]["url"], PATH, str(count), json.dumps(headers))
        command = (self._namespace, "client", sys.executable, "-I", "-c", _CALL, *arguments)
        rest, rpc = json.loads(await asyncio.to_thread(self._pods.execute, *command))
        return {"REST": Counter(rest), "gRPC": Counter(rpc)}

    def _deploy(self) -> None:
        manifests.apply(self._bed, [objects.build_namespace(self._namespace)])
        self._bed.apply(scenarios.RUNTIME)
        self._bed.apply(_ADDRESSABLE)
        manifests.apply(self._bed, [self._build_service(name) for name in self._names])
        wait = ("wait", "--all", "--for=condition=Ready", "--timeout=4m", "-n", self._namespace)
        self._bed.kubectl(*wait, "isvc")
        if "m" in self._names:
            manifests.apply(self._bed, self._build_callers())
            self._bed.kubectl(*wait, "inferencegraphs,domainmappings")
            self._bed.kubectl(*wait, "pods")

    def _frame(self, version: str, kind: str, name: str, spec: Object, **metadata: Any) -> Object:
        metadata = {"name": name, "namespace": self._namespace, **metadata}
        return {"apiVersion": version, "kind": kind, "metadata": metadata, "spec": spec}

    def _build_service(self, name: str) -> Object:
        annotations = {
            "serving.kserve.io/deploymentMode": "Standard",
            "serving.kserve.io/enable-tag-routing": "true",
        }
        spec: Object = {"predictor": _build_model("v1")}
        if name == "front":
            env = [{"name": "PROPAGATE_HEADERS", "value": TAG_HEADER}]
            container = {"name": "kserve-container", "image": "relay", "env": env}
            spec["transformer"] = {"containers": [container]}
        labels = {_VISIBILITY: "cluster-local"} if name == "m" else {}
        kind = ("serving.kserve.io/v1beta1", "InferenceService")
        return self._frame(*kind, name, spec, annotations=annotations, labels=labels)

    def _build_callers(self) -> list[Object]:
        nodes = {"root": {"routerType": "Sequence", "steps": [{"serviceName": "m"}]}}
        graph = self._frame(
            *("serving.kserve.io/v1alpha1", "InferenceGraph", "g", {"nodes": nodes}),
            annotations={"serving.kserve.io/deploymentMode": "Standard"},
            labels={_VISIBILITY: "exposed"},
        )
        claim = {
            "apiVersion": "networking.internal.knative.dev/v1alpha1",
            "kind": "ClusterDomainClaim",
            "metadata": {"name": self._domain},
            "spec": {"namespace": self._namespace},
        }
        ref = {"apiVersion": "serving.kserve.io/v1beta1", "kind": "InferenceService", "name": "m"}
        kind = ("serving.knative.dev/v1beta1", "DomainMapping")
        sleeper = {"name": "shell", "image": "shell", "args": ["-c", "exec sleep infinity"]}
        pod = {"containers": [sleeper], "terminationGracePeriodSeconds": 0}
        mapping = self._frame(*kind, self._domain, {"ref": ref})
        return [graph, claim, mapping, self._frame("v1", "Pod", "client", pod)]


def _find_canary_share(attempt: Object) -> float:
    shares = (
        item["share"]
        * (_find_canary_share(item["then"]) if item["then"] else "-blue-" in item["backend"])
        for item in attempt["backends"]
    )
    return float(sum(shares))


async def _count_versions(traffic: Traffic, numbers: range) -> Counter[str]:
    async with asyncio.timeout(client.SECONDS):
        while not traffic.have_ended(numbers):
            await asyncio.sleep(0.2)
    return traffic.count_versions(numbers)


async def _sample(host: str, headers: Mapping[str, str], count: int) -> Counter[str]:
    traffic = Traffic(
        LOAD_BALANCER, host, ("v1", "v2"), rate=count, backend_host=ANY_HOST, headers=headers
    )
    numbers = traffic.list_next(count)
    await traffic.start()
    try:
        return await _count_versions(traffic, numbers)
    finally:
        await traffic.stop()
        assert traffic.failures[:3] == []


async def _wait_for_answer(host: str) -> None:
    traffic = Traffic(LOAD_BALANCER, host, ("v1",), rate=2, backend_host=ANY_HOST)
    await traffic.start()
    try:
        await asyncio.to_thread(client.wait_until, host, lambda: traffic.answered)
    finally:
        await traffic.stop()
        assert traffic.answered, traffic.failures[-1:]


def _build_model(version: str) -> Object:
    env = [{"name": "DRAIN", "value": "10"}, {"name": "GRPC_PORT", "value": "9000"}]
    ports = [
        {"name": name, "containerPort": port, "protocol": "TCP"}
        for name, port in (("http", 8080), ("grpc", 9000))
    ]
    return {"model": scenarios.build_model(version, env=env, ports=ports)}


async def promote_and_remove(callers: Callers) -> None:
    """Promote canaries that are at 30%, and remove later ones. No step replaces a caller again."""
    await callers.check_share(30)
    await callers.check_tags()
    await callers.check_private_canary()
    await callers.check_privacy()
    await callers.check_commands(30)
    pods = callers.list_caller_pods()
    await callers.run("ingressctl canary $name set 80")
    await callers.wait()
    await callers.check_share(80)
    await callers.run("ingressctl canary $name promote")
    await callers.wait()
    await callers.check_share(100)
    await callers.add_canaries(30, "v1")
    await callers.check_share(70)
    await callers.remove_canaries()
    await callers.check_share(100)
    assert callers.list_caller_pods() == pods
