"""Two activator replicas in front of the real queue-proxy, behind each provider."""

import asyncio
import json

import aiohttp
import grpc
import pytest

from e2e import charts
from e2e.addons import chart, istio, manifests
from e2e.bed import bed as beds
from e2e.knative import client, network_layers, serving
from e2e.knative.client import NAMESPACE, build_service, deploy, get_public_host
from tests.apiserver.builders import get_condition_status

PARTS = (beds.CONTROLLERS,)
LAYERS = network_layers.ALL

CONFIG = {
    "config-autoscaler": {"allow-zero-initial-scale": "true", "target-burst-capacity": "-1"},
    "config-network": {"autocreate-cluster-domain-claims": "true"},
}
VALUES = {
    "replicas": 1,
    "gateway": {"replicas": 1},
    "configuration": {"ingress": {"kserveIngressGateway": f"{istio.NAMESPACE}/knative-gateway"}},
    "knativeServing": {"activator": {"drain": {"delaySeconds": 3}}},
}
AT_ZERO = {"autoscaling.knative.dev/initial-scale": "0", "autoscaling.knative.dev/max-scale": "1"}
ACTIVATORS = ("-n", charts.NAMESPACE, "--selector=app.kubernetes.io/component=activator")
LOCAL_GATEWAY_GRANT = {
    "apiVersion": "gateway.networking.k8s.io/v1beta1",
    "kind": "ReferenceGrant",
    "metadata": {"name": "local-gateway", "namespace": istio.NAMESPACE},
    "spec": {
        "from": [
            {"group": "gateway.networking.k8s.io", "kind": "HTTPRoute", "namespace": NAMESPACE}
        ],
        "to": [{"group": "", "kind": "Service", "name": istio.LOCAL_SERVICE}],
    },
}


@pytest.fixture(scope="module")
def gateway(bed, pods, layer):
    """Install with activators that never leave the path, and return the public gateway's IP."""
    yield serving.install(bed, layer, CONFIG, values=VALUES)
    chart.check_controllers(bed)
    for log in (bed.logs / "pods").glob("*-activator-*-activator.log"):
        assert '"level":"error"' not in log.read_text(), f"see {log}"


@pytest.fixture
async def session(gateway):
    timeout = aiohttp.ClientTimeout(client.SECONDS)
    async with aiohttp.ClientSession(f"http://{gateway}", timeout=timeout) as opened:
        yield opened


def deploy_at_zero(bed, name, spec=None, **container):
    service = build_service(name, "one", annotations=AT_ZERO, **container)
    service["spec"]["template"]["spec"] |= spec or {}
    deploy(bed, service)
    client.wait_for_zero_pods(bed, f"{name}-one")


def build_mapping(host, api_version, name):
    return {
        "apiVersion": "serving.knative.dev/v1beta1",
        "kind": "DomainMapping",
        "metadata": {"name": host, "namespace": NAMESPACE},
        "spec": {"ref": {"apiVersion": api_version, "kind": "Service", "name": name}},
    }


def build_inference_service(name):
    predictor = {"containers": [{"name": "kserve-container", **client.build_container("one")}]}
    return {
        "apiVersion": "serving.kserve.io/v1beta1",
        "kind": "InferenceService",
        "metadata": {"name": name, "namespace": NAMESPACE},
        "spec": {"predictor": predictor},
    }


async def fetch(session, host, path="/", headers=None):
    async with session.get(path, headers={"Host": host, **(headers or {})}) as response:
        return response.status, await (response.json() if response.ok else response.text())


def list_activators(bed):
    return json.loads(bed.kubectl("get", "pods", *ACTIVATORS, "-o=json"))["items"]


async def count_held(pod):
    async with aiohttp.request("GET", f"http://{pod['status']['podIP']}:9090/metrics") as response:
        lines = (await response.text()).splitlines()
    return sum(
        float(line.split()[-1]) for line in lines if line.startswith("ingressctl_activator_he")
    )


def test_a_grpc_call_wakes_a_revision(bed, gateway):
    deploy_at_zero(bed, "rpc", ports=[{"name": "h2c", "containerPort": 8080}])
    options = [("grpc.default_authority", get_public_host("rpc")), ("grpc.enable_http_proxy", 0)]
    with grpc.insecure_channel(f"{gateway}:80", options) as channel:
        assert channel.unary_unary("/echo.Echo/Echo")(b"ping", timeout=client.SECONDS) == b"ping"


async def test_a_websocket_wakes_a_revision(bed, session):
    deploy_at_zero(bed, "chat")
    async with session.ws_connect("/", headers={"Host": get_public_host("chat")}) as channel:
        await channel.send_str("hello")
        assert await channel.receive_str() == "hello"


async def test_revision_headers_from_a_public_client_reach_no_other_revision(bed, layer, session):
    if layer is network_layers.GATEWAY_API:
        manifests.apply(bed, [LOCAL_GATEWAY_GRANT])
    secret = build_service("secret", "hidden", annotations=AT_ZERO)
    secret["metadata"]["labels"] = {"networking.knative.dev/visibility": "cluster-local"}
    mappings = (
        build_mapping("route.example.org", "serving.knative.dev/v1", "open"),
        build_mapping("revision.example.org", "v1", "open-one"),
    )
    manifests.apply(bed, [secret, build_inference_service("model")])
    for obj in (build_service("open", "one"), secret, *mappings):
        deploy(bed, obj)
    client.wait_until(
        "the InferenceService is Ready",
        lambda: get_condition_status(client.get(bed, "isvc", "model"), "Ready") == "True",
    )

    forged = {"Knative-Serving-Revision": "secret-hidden", "Knative-Serving-Namespace": NAMESPACE}
    for host in (get_public_host("open"), "route.example.org", get_public_host("model")):
        async with asyncio.timeout(client.SECONDS):  # an InferenceService's route is not probed
            while (await fetch(session, host))[0] != 200:
                await asyncio.sleep(0.2)
        _, echoed = await fetch(session, host, headers=forged)
        assert (echoed["version"], echoed["headers"]["k-proxy-request"]) == ("one", "activator")

    # No route sets the headers on the way to a revision's own Service.
    assert (await fetch(session, "revision.example.org"))[1]["version"] == "one"
    status, body = await fetch(session, "revision.example.org", headers=forged)
    if layer is network_layers.ENVOY:  # its public listener removes the headers
        assert (status, body["version"]) == (200, "one")
    else:
        assert (status, body) == (400, "the Host and headers name different revisions")


async def test_warm_requests_skip_the_activator_and_still_scale_the_revision(bed, session):
    scaling = {"autoscaling.knative.dev/target": "2", "autoscaling.knative.dev/max-scale": "2"}
    deploy(bed, build_service("warm", "one", annotations=scaling))
    host, pods = get_public_host("warm"), set()

    async def fetch_warm(path):
        status, echoed = await fetch(session, host, path)
        assert (status, echoed["headers"]["host"]) == (200, host)
        is_warm = echoed["headers"]["x-ingressctl-activator-request"] == f"{NAMESPACE}/warm-one"
        return echoed["pod"] if is_warm else None

    async with asyncio.timeout(client.SECONDS):
        while not all([await fetch_warm("/") for _ in range(10)]):
            await asyncio.sleep(0.2)
        while len(pods - {None}) < 2:
            pods.update(await asyncio.gather(*(fetch_warm("/slow?seconds=1") for _ in range(12))))


async def test_a_limit_holds_on_both_paths_and_waiting_requests_scale_the_revision(bed, session):
    service = build_service(
        "limited", "one", annotations={"autoscaling.knative.dev/max-scale": "2"}
    )
    service["spec"]["template"]["spec"]["containerConcurrency"] = 2
    deploy(bed, service)
    host, answers = get_public_host("limited"), []

    async def fetch_warm(path):
        status, echoed = await fetch(session, host, path)
        assert status == 200, echoed
        answers.append(echoed)
        return echoed["headers"]["x-ingressctl-activator-request"] == f"{NAMESPACE}/limited-one"

    async with asyncio.timeout(client.SECONDS):
        while not all([await fetch_warm("/") for _ in range(10)]):
            await asyncio.sleep(0.2)
        while len({echoed["pod"] for echoed in answers}) < 2:
            await asyncio.gather(*(fetch_warm("/slow?seconds=0.5") for _ in range(16)))
    assert max(echoed["in_flight"] for echoed in answers) == 2


async def test_draining_an_activator_loses_no_request(bed, gateway, session):
    deploy(bed, build_service("steady", "one"))
    deploy_at_zero(bed, "narrow", {"containerConcurrency": 1})
    activators, host = list_activators(bed), get_public_host("narrow")
    async with client.send_traffic(gateway, get_public_host("steady"), {"one"}) as traffic:
        held = asyncio.gather(*(fetch(session, host, "/slow?seconds=0.5") for _ in range(24)))
        async with asyncio.timeout(client.SECONDS):
            while sum(counts := [await count_held(pod) for pod in activators]) < 12:
                await asyncio.sleep(0.1)
        busiest = activators[counts.index(max(counts))]["metadata"]["name"]
        # This returns when the pod is gone, which is long before its grace period ends.
        delete = ("delete", "pod", busiest, "-n", charts.NAMESPACE, "--timeout=100s")
        await asyncio.to_thread(bed.kubectl, *delete)
        await client.sample_versions(traffic)
    responses = await held
    assert [status for status, _ in responses] == [200] * 24, responses
    assert {echoed["in_flight"] for _, echoed in responses} == {1}
