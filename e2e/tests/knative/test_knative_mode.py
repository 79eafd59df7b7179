"""An InferenceService in Knative mode on real Knative, with ingressctl as the only adapter.

Everything runs in pods: Knative with its queue-proxies, the gateways, and the chart's controller
with the chart's roles.
"""

import asyncio

import pytest

from e2e import gateway_config, stub
from e2e.addons import chart, knative, manifests
from e2e.bed import bed as beds
from e2e.knative import client, network_layers
from e2e.knative.client import NAMESPACE, get_local_host, get_public_host
from e2e.sdk.client import Sdk
from tests.apiserver.builders import get_condition_status

PARTS = (beds.CRDS, beds.CONTROLLERS)
LAYERS = (network_layers.ISTIO, network_layers.ENVOY)


@pytest.fixture(scope="module")
def gateway(bed, pods, layer):
    """Install Knative and ingressctl, and return the public gateway's IP."""
    knative.install(bed, layer.knative_config, client.FAST_SCALE_TO_ZERO)
    ingress = {"ingressDomain": network_layers.DOMAIN, "ingressGateway": gateway_config.PUBLIC}
    if layer is network_layers.ISTIO:
        ingress["localGateway"] = gateway_config.LOCAL
        ingress["localGatewayService"] = gateway_config.LOCAL_SERVICE
    values = {
        "provider": layer.provider,
        "controllers": [],
        "write": ["routes", "workloads"],
        "configuration": {
            "create": True,
            "deploymentMode": "Knative",
            "ingress": ingress,
        },
    }
    yield layer.install(bed, values)
    chart.check_controllers(bed)


def build_service(name, container, **predictor):
    """Without `maxReplicas`, held requests start dozens of pods, which starve the test machine."""
    annotations = {"serving.kserve.io/enable-tag-routing": "true"}
    containers = [{"name": "kserve-container", **container}]
    return {
        "apiVersion": "serving.kserve.io/v1beta1",
        "kind": "InferenceService",
        "metadata": {"name": name, "namespace": NAMESPACE, "annotations": annotations},
        "spec": {"predictor": {"containers": containers, "maxReplicas": 2, **predictor}},
    }


def deploy(bed, name, version, percents, **predictor):
    """Apply a service, wait until it is Ready with these percents by revision, and return it."""
    manifests.apply(bed, [build_service(name, client.build_container(version), **predictor)])
    expected = {
        f"{name}-predictor-{number:05d}": percent
        for number, percent in enumerate(percents, start=1)
        if percent or number == len(percents)  # the latest revision keeps its tag at 0 percent
    }

    def find_ready():
        service = client.get(bed, "inferenceservice", name)
        # As in KServe, observedGeneration is the Knative Service's, so it cannot be compared.
        if get_condition_status(service, "Ready") != "True":
            return None
        targets = service["status"]["components"]["predictor"].get("traffic", ())
        split = {item["revisionName"]: item.get("percent", 0) for item in targets}
        return service if split == expected else None

    return client.wait_until(f"{name} is Ready with {expected}", find_ready)


def send_traffic(gateway, name):
    backend_host = get_local_host(f"{name}-predictor")
    return client.send_traffic(gateway, get_public_host(name), {"one"}, backend_host=backend_host)


def test_a_service_answers_as_soon_as_it_is_ready(bed, pods, gateway, layer):
    fetch_in_cluster = client.start_pod_client(bed, pods)
    service = deploy(bed, "iris", "one", [100])

    assert service["status"]["url"] == f"http://{get_public_host('iris')}"
    for name in ("iris", "iris-predictor"):
        echoed = stub.fetch(gateway, "/", host=get_public_host(name))
        assert (echoed["version"], echoed["peer"]) == ("one", "127.0.0.1")  # the queue-proxy
        assert fetch_in_cluster(get_local_host(name))["version"] == "one"
        assert stub.fetch_status(gateway, get_local_host(name)) == 404
    if layer is network_layers.ISTIO:
        routes = client.get(bed, "virtualservice", "iris")["spec"]["http"]
        destinations = {item["destination"]["host"] for route in routes for item in route["route"]}
        assert destinations == {gateway_config.LOCAL_SERVICE}

    bed.kubectl("delete", "inferenceservice", "iris", "-n", NAMESPACE)
    for host in map(get_public_host, ("iris", "iris-predictor")):
        client.wait_until(f"404 for {host}", lambda h=host: stub.fetch_status(gateway, h) == 404)


async def test_a_canary_goes_to_100_percent_and_back_without_a_failed_request(bed, gateway):
    def shift(percent):
        return deploy(bed, "wine", "two", [100 - percent, percent], canaryTrafficPercent=percent)

    def fetch_versions_by_tag(service):
        targets = service["status"]["components"]["predictor"]["traffic"]
        hosts = {item["tag"]: item["url"].removeprefix("http://") for item in targets}
        return {tag: stub.fetch(gateway, "/", host=host)["version"] for tag, host in hosts.items()}

    deploy(bed, "wine", "one", [100])
    async with send_traffic(gateway, "wine") as traffic:
        for percent in (0, 30, 100, 30, 0):
            versions = frozenset({0: {"one"}, 100: {"two"}}.get(percent, {"one", "two"}))
            traffic.versions |= versions
            service = await asyncio.to_thread(shift, percent)
            traffic.versions = versions
            counts = await client.sample_versions(traffic)
            share = 100 * counts["two"] / counts.total()
            assert share == pytest.approx(percent, abs=client.TOLERANCE)
            tagged = await asyncio.to_thread(fetch_versions_by_tag, service)
            assert tagged == {"latest": "two"} | ({"prev": "one"} if percent < 100 else {})


async def test_requests_scale_a_service_from_zero(bed, gateway):
    deploy(bed, "idle", "one", [100], minReplicas=0)
    client.wait_for_zero_pods(bed, "idle-predictor-00001")
    async with send_traffic(gateway, "idle") as traffic:
        await client.sample_versions(traffic)


def test_kserves_client_gets_predictions_from_its_model_server(bed, gateway, kserve):
    sdk = Sdk(kserve, bed.kubeconfig, log=bed.logs / "sdk.log")
    sdk.start()
    bed.processes.append(sdk)
    container = {
        "image": f"{knative.REGISTRY}/kserve",
        "args": ["--model_name=churn", "--http_port=8080"],
        "readinessProbe": {"httpGet": {"path": "/v2/models/churn/ready"}},
    }
    sdk.create(build_service("churn", container))
    sdk.wait("churn", NAMESPACE, seconds=client.SECONDS)
    for protocol in ("v1", "v2"):
        host = get_public_host("churn")
        assert sdk.predict(protocol, gateway, host, [3, 1, 4], model="churn") == [3, 1, 4]
