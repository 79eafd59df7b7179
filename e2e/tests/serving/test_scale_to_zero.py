"""Scale KServe's kinds to zero and back with no Knative controller, behind the built-in gateway.

Everything runs in pods: the chart's controller, gateway and activators, and Knative's queue-proxy.
"""

import asyncio
import contextlib
import json
import urllib.request

import aiohttp
import pytest
from prometheus_client.parser import text_string_to_metric_families

from e2e import charts
from e2e.addons import chart, manifests
from e2e.bed import bed as beds
from e2e.knative import client, network_layers, serving
from e2e.knative.client import NAMESPACE, get_public_host
from tests.apiserver.builders import get_condition_status

PARTS = (beds.CONTROLLERS,)
LAYERS = (network_layers.ENVOY,)

BURST = 1000
CONCURRENCY = 5
WORKERS = 6
CONTROLLER = ("-n", charts.NAMESPACE, "--selector=app.kubernetes.io/component=controller")


def build_service(name, annotations=None, **predictor):
    containers = [{"name": "kserve-container", **client.build_container(name)}]
    return {
        "apiVersion": "serving.kserve.io/v1beta1",
        "kind": "InferenceService",
        "metadata": {"name": name, "namespace": NAMESPACE, "annotations": annotations or {}},
        "spec": {"predictor": {"containers": containers, "minReplicas": 0, **predictor}},
    }


def build_graph(name, step):
    nodes = {"root": {"routerType": "Sequence", "steps": [{"serviceName": step}]}}
    return {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "InferenceGraph",
        "metadata": {"name": name, "namespace": NAMESPACE},
        "spec": {"nodes": nodes, "minReplicas": 0, "maxReplicas": 1},
    }


OBJECTS = (
    build_service("model", containerConcurrency=CONCURRENCY, maxReplicas=2),
    build_service("step", containerConcurrency=CONCURRENCY, maxReplicas=1),
    build_graph("graph", "step"),
    build_service("warm", maxReplicas=1),
    # WORKERS requests need two pods, which then have enough capacity to spare.
    build_service(
        "busy",
        {
            "autoscaling.knative.dev/target-burst-capacity": "1",
            "autoscaling.knative.dev/target-utilization-percentage": "40",
        },
        scaleTarget=8,
        maxReplicas=2,
    ),
)


@pytest.fixture(scope="module")
def gateway(bed, pods, layer):
    """Install ingressctl, deploy OBJECTS, and return the public gateway's IP."""
    values = {"replicas": 1, "gateway": {"replicas": 1}}
    address = serving.install(bed, layer, client.FAST_SCALE_TO_ZERO, values=values)
    manifests.apply(bed, OBJECTS)
    for obj in OBJECTS:
        kind, name = obj["kind"], obj["metadata"]["name"]
        client.wait_until(
            f"{kind} {name} is Ready",
            lambda k=kind, n=name: get_condition_status(client.get(bed, k, n), "Ready") == "True",
        )
    yield address
    chart.check_controllers(bed)


@pytest.fixture
async def post(gateway):
    """Provide a function that sends one request, which must succeed, and returns the echo."""

    async def send(name, seconds=0.0):
        url = f"http://{gateway}/slow?seconds={seconds}"
        async with session.post(url, json={}, headers={"Host": get_public_host(name)}) as response:
            assert response.status == 200, await response.text()
            return await response.json(content_type=None)

    async with aiohttp.ClientSession(
        connector=aiohttp.TCPConnector(limit=0), timeout=aiohttp.ClientTimeout(client.SECONDS)
    ) as session:
        yield send


@contextlib.asynccontextmanager
async def keep_busy(post, name):
    """Keep WORKERS requests open, and yield the list of their responses.

    The load drops while the event loop is blocked, so run kubectl in a thread meanwhile.
    """
    responses, stopped = [], asyncio.Event()

    async def work():
        while not stopped.is_set():
            responses.append(await post(name, 2))

    async with asyncio.TaskGroup() as group:
        for _ in range(WORKERS):
            group.create_task(work())
        yield responses
        stopped.set()


async def wait_until(description, condition):
    return await asyncio.to_thread(client.wait_until, description, condition)


def is_proxied(response):
    return response["headers"].get("k-proxy-request") == "activator"


def read_autoscaler_metrics(bed, revision):
    """Return the revision's samples by short name. A controller that is starting has none."""
    samples = {}
    for pod in json.loads(bed.kubectl("get", "pods", *CONTROLLER, "-o=json"))["items"]:
        if get_condition_status(pod, "Ready") == "True":
            url = f"http://{pod['status']['podIP']}:9090/metrics"
            with urllib.request.urlopen(url, timeout=30) as response:
                families = text_string_to_metric_families(response.read().decode())
            samples |= {
                sample.name.removeprefix("ingressctl_autoscaler_"): sample.value
                for family in families
                for sample in family.samples
                if sample.labels.get("revision") == revision
            }
    return samples


@pytest.mark.parametrize(
    ("name", "revisions"),
    [("model", ["model-predictor-00001"]), ("graph", ["graph-00001", "step-predictor-00001"])],
    ids=["InferenceService", "InferenceGraph"],
)
async def test_a_burst_at_zero_is_served_within_the_concurrency_limit(bed, post, name, revisions):
    for revision in revisions:
        client.wait_for_zero_pods(bed, revision)

    responses = await asyncio.gather(*(post(name, 0.02) for _ in range(BURST)))

    assert max(response["in_flight"] for response in responses) <= CONCURRENCY
    assert all(map(is_proxied, responses))


async def test_a_revision_returns_to_zero_after_warm_requests(bed, post):
    for _ in range(20):  # after the first seconds, the activator's Envoy forwards them by itself
        await post("warm", 0.2)

    await asyncio.to_thread(client.wait_for_zero_pods, bed, "warm-predictor-00001")


async def test_the_activator_leaves_the_path_and_a_killed_controller_loses_no_request(bed, post):
    busy = "busy-predictor-00001"

    def has_two_pods():
        status = client.get(bed, "podautoscaler", busy)["status"]
        reason = status["annotations"]["ingressctl.dev/scale-reason"]
        sizes = status["desiredScale"], status["actualScale"]
        return sizes == (2, 2) and "target 3.2 per replica" in reason

    def get_generation():
        return client.get(bed, "deployment", f"{busy}-deployment")["metadata"]["generation"]

    client.wait_for_zero_pods(bed, busy)
    async with keep_busy(post, "busy") as responses:
        await wait_until(
            "the activator has left the path",
            lambda: responses and not any(map(is_proxied, responses[-2 * WORKERS :])),
        )
        assert is_proxied(responses[0])
        await wait_until("two pods are ready for the load", has_two_pods)
        await asyncio.to_thread(client.wait_for_zero_pods, bed, "model-predictor-00001")
        generation, served = await asyncio.to_thread(get_generation), len(responses)

        # The replacement cannot lead until the Lease has expired, so the request has to wait.
        kill = ("delete", "pod", *CONTROLLER, "--force", "--grace-period=0")
        await asyncio.to_thread(bed.kubectl, *kill)
        assert (await post("model"))["version"] == "model"
        await wait_until(
            "the new controller scrapes the pods",
            lambda: read_autoscaler_metrics(bed, busy).get("stable_load", 0) > WORKERS / 2,
        )
        assert await asyncio.to_thread(get_generation) == generation

    assert not any(map(is_proxied, responses[served:]))
