"""Read objects, wait for them and send traffic, for tests of Knative's API."""

import asyncio
import contextlib
import json
from collections import Counter
from collections.abc import AsyncIterator, Callable, Iterable, Mapping
from typing import Any

from e2e.addons import knative, manifests
from e2e.bed import poll
from e2e.bed.bed import Bed
from e2e.knative.network_layers import DOMAIN
from e2e.load.traffic import Traffic
from e2e.pods import objects
from e2e.pods.runtime import PodRuntime
from tests.apiserver.builders import get_condition_status

NAMESPACE = "team-a"
SECONDS = 120
RATE, SAMPLE = 100, 300
TOLERANCE = 14
"""Percentage points by which a sample may differ from its split: five standard deviations."""

FAST_SCALE_TO_ZERO = {
    # By default Knative keeps an idle pod for 90 seconds.
    "config-autoscaler": {"stable-window": "6s", "scale-to-zero-grace-period": "2s"}
}
ONE_POD = {"autoscaling.knative.dev/min-scale": "1"}


def build_container(version: str, **fields: Any) -> dict[str, Any]:
    """Return a container that reports this version."""
    env = [{"name": "VERSION", "value": version}]
    return {"image": f"{knative.REGISTRY}/echo", "env": env, **fields}


def build_service(
    name: str,
    version: str,
    *,
    traffic: Iterable[Mapping[str, Any]] = (),
    annotations: Mapping[str, str] = ONE_POD,
    **container: Any,
) -> dict[str, Any]:
    """Return a Knative Service whose revision is named NAME-VERSION."""
    template = {
        "metadata": {"name": f"{name}-{version}", "annotations": dict(annotations)},
        "spec": {"containers": [build_container(version, **container)]},
    }
    return {
        "apiVersion": "serving.knative.dev/v1",
        "kind": "Service",
        "metadata": {"name": name, "namespace": NAMESPACE},
        "spec": {"template": template, "traffic": list(traffic)},
    }


def get_public_host(name: str) -> str:
    """Return the public host of a service."""
    return f"{name}.{NAMESPACE}.{DOMAIN}"


def get_local_host(name: str) -> str:
    """Return the cluster-local host of a service."""
    return f"{name}.{NAMESPACE}.svc.cluster.local"


def get(bed: Bed, *arguments: str) -> Any:
    """Return the result of `kubectl get` in the tests' namespace."""
    return json.loads(bed.kubectl("get", *arguments, "-n", NAMESPACE, "-o=json"))


def wait_until[Value](description: str, condition: Callable[[], Value]) -> Value:
    """Return the first truthy result of a condition that runs kubectl."""
    return poll.until(description, condition, seconds=SECONDS, interval=poll.KUBECTL_INTERVAL)


def is_ready(obj: dict[str, Any]) -> bool:
    """Return whether an object is Ready for its current generation."""
    is_current = obj.get("status", {}).get("observedGeneration") == obj["metadata"]["generation"]
    return is_current and get_condition_status(obj, "Ready") == "True"


def deploy(bed: Bed, obj: dict[str, Any]) -> None:
    """Apply one of Knative's objects and wait until it is Ready."""
    manifests.apply(bed, [obj])
    kind = "ksvc" if obj["kind"] == "Service" else obj["kind"]
    name = obj["metadata"]["name"]
    wait_until(f"{kind}/{name}", lambda: is_ready(get(bed, kind, name)))


def wait_for_zero_pods(bed: Bed, revision: str) -> None:
    """Wait until a revision has scaled to zero."""

    def has_no_pods() -> bool:
        deployment = get(bed, "deployment", f"{revision}-deployment")
        return deployment["spec"]["replicas"] == 0 and not deployment["status"].get("replicas")

    wait_until(f"{revision} has no pods", has_no_pods)


def start_pod_client(bed: Bed, pods: PodRuntime) -> Callable[[str], Any]:
    """Start a pod, and return a function that fetches a host's JSON response from inside it."""
    sleeper = {"image": "shell", "args": ["-c", "exec sleep infinity"]}
    manifests.apply(bed, [objects.build_pod("client", sleeper)])
    bed.kubectl("wait", "pod/client", "--for=condition=Ready", "--timeout=50s")
    return lambda host: pods.fetch("default", "client", f"http://{host}/", seconds=25)


@contextlib.asynccontextmanager
async def send_traffic(
    gateway: str, host: str, versions: Iterable[str], *, backend_host: str = ""
) -> AsyncIterator[Traffic]:
    """Send requests for a host, and fail if any of them does."""
    traffic = Traffic(gateway, host, versions, rate=RATE, backend_host=backend_host)
    await traffic.start()
    try:
        yield traffic
    finally:
        await traffic.stop()
    assert not traffic.failures, traffic.failures[:10]


async def sample_versions(traffic: Traffic) -> Counter[str]:
    """Count the versions that answer the next requests, however long each takes."""
    numbers = traffic.list_next(SAMPLE)
    async with asyncio.timeout(SECONDS):
        while not traffic.have_ended(numbers):
            assert not traffic.failures, traffic.failures[:10]
            await asyncio.sleep(0.1)
    assert not traffic.failures, traffic.failures[:10]
    return traffic.count_versions(numbers)
