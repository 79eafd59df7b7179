"""An in-memory cluster with the controllers that Knative Serving depends on."""

import asyncio
import contextlib
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from pathlib import Path

from ingressctl.api.knative import ingresses, keys
from ingressctl.cli.server_flags import controller_selection
from ingressctl.core.settings import Settings
from tests.apiserver.builders import get_condition_status
from tests.apiserver.replica import build_config, eventually, running_replica, wait_until_stable
from tests.apiserver.server import ApiServer
from tests.kingress.builders import build

KSERVICE = "services.serving.knative.dev"
ROUTE = "routes.serving.knative.dev"
KINGRESS = "ingresses.networking.internal.knative.dev"
KNATIVE = "knative-serving"
POD_IP, ACTIVATOR_IP = "127.0.0.2", "127.0.0.3"
DEPLOYMENT_CONFIG = {"queue-sidecar-image": "queue:1", "registries-skipping-tag-resolving": "*"}
PORTS = [{"name": "http", "port": 8012, "protocol": "TCP"}]
SETTINGS = Settings(
    write=frozenset({"routes", "workloads", "serving"}), ingress_classes=frozenset()
)


def configure(settings=SETTINGS, **changes):
    """Return a configuration that by default leaves the KIngresses to another network layer."""
    sources = controller_selection.select_sources("", settings, knative=True)
    config = build_config("istio", settings=settings, sources=sources, knative=True)
    return replace(config, **changes)


def kservice(name="hello", version="1", *, namespace="team-a", traffic=None, **meta):
    container = {"name": "app", "image": f"example.test/app@sha256:{version * 64}"}
    annotations = {"autoscaling.knative.dev/min-scale": "1"}
    spec = {
        "template": {"metadata": {"annotations": annotations}, "spec": {"containers": [container]}},
        "traffic": traffic or [{"latestRevision": True, "percent": 100}],
    }
    return build("serving.knative.dev/v1", "Service", name, namespace, meta=meta, spec=spec)


def config_map(name, data):
    return build("v1", "ConfigMap", name, KNATIVE, data=data)


def endpoints(name, namespace, *addresses):
    subset = {"addresses": [{"ip": address} for address in addresses], "ports": PORTS}
    return build("v1", "Endpoints", name, namespace, subsets=[subset] if addresses else [])


def lease(name, *, age=0, holder="controller-abc_1234"):
    renewed = (datetime.now(UTC) - timedelta(seconds=age)).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
    spec = {"holderIdentity": holder, "leaseDurationSeconds": 60, "renewTime": renewed}
    return build("coordination.k8s.io/v1", "Lease", name, KNATIVE, spec=spec)


def is_ready(obj):
    is_current = (
        obj and obj.get("status", {}).get("observedGeneration") == obj["metadata"]["generation"]
    )
    return bool(is_current) and get_condition_status(obj, "Ready") == "True"


@dataclass
class Cluster:
    """An API server. Its Deployments run one pod each, and its KIngresses become Ready."""

    server: ApiServer
    kubeconfig: Path
    starting: str = ""
    """The revision whose pod does not become ready."""
    load_balancer = {"domainInternal": "gateway.test"}  # noqa: RUF012

    @contextlib.asynccontextmanager
    async def run(self, config=None):
        task = asyncio.create_task(self._run_controllers())
        try:
            async with running_replica(self.kubeconfig, config or configure()):
                yield
            assert not task.done(), task.exception()
        finally:
            task.cancel()

    async def deploy(self, obj):
        self.server.put(obj)
        name = obj["metadata"]["name"]
        await eventually(f"{name} is Ready", lambda: is_ready(self.server.get(KSERVICE, name)))

    async def settle(self):
        """Return the number of writes once there are no more."""
        return await wait_until_stable(lambda: len(self.server.written))

    def list_names(self, group, plural):
        return [obj["metadata"]["name"] for obj in self.server.objects.select((group, plural), "")]

    async def _run_controllers(self):
        while True:
            changed = self.server.objects.changed
            for obj in self.server.objects.select(("apps", "deployments"), ""):
                self._run_pods(obj)
            for obj in self.server.objects.select((ingresses.KIND[0], "ingresses"), ""):
                balancer = {"ingress": [self.load_balancer]}
                status = {"publicLoadBalancer": balancer, "privateLoadBalancer": balancer}
                self._report(KINGRESS, obj, "Ready", status)
            await changed.wait()
            await asyncio.sleep(0.005)

    def _run_pods(self, deployment):
        namespace = deployment["metadata"]["namespace"]
        labels = deployment["spec"]["template"]["metadata"]["labels"]
        if labels.get(keys.REVISION) == self.starting:
            return
        counts = dict.fromkeys(("replicas", "readyReplicas", "availableReplicas"), 1)
        self._report("Deployment", deployment, "Progressing", counts)
        if (revision := labels.get(keys.REVISION)) and not self.server.get(
            "Pod", revision, namespace
        ):
            ready = [{"type": "Ready", "status": "True"}]
            status = {"phase": "Running", "podIP": POD_IP, "conditions": ready}
            pod = build("v1", "Pod", revision, namespace, meta={"labels": labels}, status=status)
            self.server.put(pod, endpoints(f"{revision}-private", namespace, POD_IP))

    def _report(self, kind, obj, condition, fields):
        meta, conditions = obj["metadata"], [{"type": condition, "status": "True"}]
        status = {**fields, "conditions": conditions, "observedGeneration": meta["generation"]}
        if obj.get("status") != status:
            where = {"namespace": meta["namespace"], "subresource": "status"}
            self.server.patch(kind, meta["name"], {"status": None}, **where)
            self.server.patch(kind, meta["name"], {"status": status}, **where)
