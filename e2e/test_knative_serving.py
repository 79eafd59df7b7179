"""An InferenceService in Knative mode on real Knative, with ingressctl as the only adapter.

Everything runs in pods: Knative with its queue-proxies, the gateways, and the chart's controller
with the chart's roles.
"""

import asyncio
import contextlib
import json

import pytest

from e2e import charts, gateway_config, stub
from e2e.addons import chart, knative, manifests
from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.knative import network_layers
from e2e.load.traffic import Traffic
from e2e.pods import objects

SECONDS = 120
NAMESPACE, DOMAIN = "team-a", network_layers.DOMAIN
RATE, SAMPLE = 100, 300
# Knative normally keeps an idle pod for 90 seconds.
FAST_SCALE_TO_ZERO = {"stable-window": "6s", "scale-to-zero-grace-period": "2s"}


@pytest.fixture(scope="module", params=["istio", "envoy"])
def provider(request):
    return request.param


@pytest.fixture(scope="module")
def bed(make_bed, provider):
    charts.require_helm()
    with make_bed((beds.CRDS, beds.CONTROLLERS), name=provider) as cluster:
        yield cluster


@pytest.fixture(scope="module")
def gateway(bed, pods, provider):
    """Install Knative and ingressctl, and return the public gateway's address."""
    layer = network_layers.BY_PROVIDER[provider]
    knative.install(bed, {**layer.knative_config, "config-autoscaler": FAST_SCALE_TO_ZERO})
    ingress = {"ingressDomain": DOMAIN, "ingressGateway": gateway_config.PUBLIC}
    if provider == "istio":
        ingress["localGateway"] = gateway_config.LOCAL
        ingress["localGatewayService"] = gateway_config.LOCAL_SERVICE
    values = {
        "provider": provider,
        "controllers": [],
        "write": ["routes", "workloads"],
        "configuration": {"create": True, "deploymentMode": "Knative", "ingress": ingress},
    }
    yield layer.install(bed, values)
    chart.check_controllers(bed)


def apply_service(bed, name, version, **predictor):
    container = {
        "name": "kserve-container",
        "image": f"{knative.REGISTRY}/echo",
        "env": [{"name": "VERSION", "value": version}],
    }
    annotations = {"serving.kserve.io/enable-tag-routing": "true"}
    service = {
        "apiVersion": "serving.kserve.io/v1beta1",
        "kind": "InferenceService",
        "metadata": {"name": name, "namespace": NAMESPACE, "annotations": annotations},
        "spec": {"predictor": {"containers": [container], **predictor}},
    }
    manifests.apply(bed, [service])


def get(bed, *arguments):
    return json.loads(bed.kubectl("get", *arguments, "-n", NAMESPACE, "-o=json"))


def wait_until(description, condition):
    return poll.until(description, condition, seconds=SECONDS, interval=poll.KUBECTL_INTERVAL)


def wait_for_traffic(bed, name, percent_by_revision):
    """Wait until the service is Ready with this split, and return its status."""
    expected = {
        f"{name}-predictor-{number:05d}": percent
        for number, percent in percent_by_revision.items()
        if percent
    }

    def find_status():
        status = get(bed, "inferenceservice", name).get("status", {})
        targets = status.get("components", {}).get("predictor", {}).get("traffic", ())
        split = {item["revisionName"]: item["percent"] for item in targets if item.get("percent")}
        conditions = {item["type"]: item["status"] for item in status.get("conditions", ())}
        return status if split == expected and conditions.get("Ready") == "True" else None

    return wait_until(f"{name} is Ready with {expected}", find_status)


def get_public_host(name):
    return f"{name}.{NAMESPACE}.{DOMAIN}"


def get_local_host(name):
    return f"{name}.{NAMESPACE}.svc.cluster.local"


@contextlib.asynccontextmanager
async def send_traffic(gateway, name, versions):
    """Send requests to a service, and fail if any of them does."""
    backend_host = get_local_host(f"{name}-predictor")
    traffic = Traffic(
        gateway, get_public_host(name), versions, rate=RATE, backend_host=backend_host
    )
    await traffic.start()
    try:
        yield traffic
    finally:
        await traffic.stop()
    assert traffic.failures == []


async def sample_versions(traffic):
    start = traffic.answered
    async with asyncio.timeout(SECONDS):
        while traffic.answered < start + SAMPLE and not traffic.failures:
            await asyncio.sleep(0.1)
    assert traffic.failures == []
    return traffic.since(start)


def test_a_service_answers_as_soon_as_it_is_ready(bed, pods, gateway, provider):
    client = objects.build_pod("client", {"image": "shell", "args": ["-c", "sleep 600"]})
    manifests.apply(bed, [client])
    apply_service(bed, "iris", "one")
    status = wait_for_traffic(bed, "iris", {1: 100})

    assert status["url"] == f"http://{get_public_host('iris')}"
    for name in ("iris", "iris-predictor"):
        echoed = stub.fetch(gateway, "/", host=get_public_host(name))
        assert (echoed["version"], echoed["peer"]) == ("one", "127.0.0.1")  # the queue-proxy
        assert (
            pods.fetch("default", "client", f"http://{get_local_host(name)}/")["version"] == "one"
        )
        assert stub.fetch_status(gateway, get_local_host(name)) == 404
    if provider == "istio":
        routes = get(bed, "virtualservice", "iris")["spec"]["http"]
        destinations = {item["destination"]["host"] for route in routes for item in route["route"]}
        assert destinations == {gateway_config.LOCAL_SERVICE}

    bed.kubectl("delete", "inferenceservice", "iris", "-n", NAMESPACE)
    for name in ("iris", "iris-predictor"):
        host = get_public_host(name)
        wait_until(f"404 for {host}", lambda host=host: stub.fetch_status(gateway, host) == 404)
    wait_until("no KIngress", lambda: not get(bed, "kingress")["items"])


async def test_a_canary_goes_to_100_percent_and_back_without_a_failed_request(bed, gateway):
    def shift(percent):
        apply_service(bed, "wine", "two", canaryTrafficPercent=percent)
        return wait_for_traffic(bed, "wine", {1: 100 - percent, 2: percent})

    def fetch_tagged_versions(status):
        targets = status["components"]["predictor"]["traffic"]
        hosts = {item["tag"]: item["url"].removeprefix("http://") for item in targets}
        return {tag: stub.fetch(gateway, "/", host=host)["version"] for tag, host in hosts.items()}

    apply_service(bed, "wine", "one")
    wait_for_traffic(bed, "wine", {1: 100})
    async with send_traffic(gateway, "wine", {"one"}) as traffic:
        for percent in (0, 30, 100, 30, 0):
            versions = {"one"} if percent == 0 else {"two"} if percent == 100 else {"one", "two"}
            traffic.versions |= versions
            status = await asyncio.to_thread(shift, percent)
            traffic.versions = frozenset(versions)
            counts = await sample_versions(traffic)
            assert 100 * counts["two"] / counts.total() == pytest.approx(percent, abs=14)
            tagged = await asyncio.to_thread(fetch_tagged_versions, status)
            assert tagged == {"latest": "two"} | ({"prev": "one"} if percent < 100 else {})


async def test_requests_scale_a_service_from_zero(bed, gateway):
    def has_no_pods():
        deployment = get(bed, "deployment", "idle-predictor-00001-deployment")
        return deployment["spec"]["replicas"] == 0 and not deployment["status"].get("replicas")

    apply_service(bed, "idle", "one", minReplicas=0)
    wait_for_traffic(bed, "idle", {1: 100})
    wait_until("scale to zero", has_no_pods)
    wait_for_traffic(bed, "idle", {1: 100})
    async with send_traffic(gateway, "idle", {"one"}) as traffic:
        await sample_versions(traffic)
    assert not has_no_pods()
