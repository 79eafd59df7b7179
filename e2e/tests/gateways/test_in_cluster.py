"""The in-cluster split, from the controller through istiod to a sidecar's Envoy."""

import asyncio
import json
from collections import Counter

import aiohttp
import pytest

from e2e import charts, controllers
from e2e.bed import bed as beds
from e2e.bed import poll, sidecars
from e2e.raw_services import apply, available, get
from ingressctl.proxy.local.echo_servers import EchoIdentity, EchoServers
from ingressctl.sources.kserve.inferenceservice.alias.in_cluster import ANNOTATION
from tests.apiserver.builders import config, get_condition_status, service

PARTS = (beds.CRDS, beds.ISTIOD)
PORTS = {"rest": 80, "grpc": 9000, "http-metrics": 9090}
TAG = {"Knative-Serving-Tag": "blue"}


@pytest.fixture(scope="module", autouse=True)
def _controller(bed):
    charts.require_helm()
    charts.make_namespaces(bed)
    bed.kubectl("label", "namespace", "team-a", "istio-injection=enabled")
    apply(bed, config())
    values = {"providers": ["gateway_api", "istio"], "write": ["routes", "workloads"], "beside": ""}
    flags = ("--config-namespace=kserve", "--write=routes,workloads", "--settle-seconds=0")
    controllers.start_controller(bed, *flags, "--providers=gateway_api,istio", values=values)


@pytest.fixture
def sidecar(bed, backends):
    """Istio detects the protocol of port "rest", so it has a route configuration per host."""
    names = ("iris-predictor.team-a.svc.cluster.local:80", "9000", "9090")
    with sidecars.run(bed, "team-a", names) as addresses:
        yield dict(zip(PORTS, addresses, strict=True))


def build_service(split):
    obj = service(
        "iris",
        labels={"networking.kserve.io/visibility": "cluster-local"},
        annotations={ANNOTATION: split, "serving.kserve.io/enable-tag-routing": "true"},
    )
    predictor = obj["spec"]["predictor"]
    predictor["containers"][0]["ports"] = [
        {"name": name, "containerPort": port, "protocol": "TCP"} for name, port in PORTS.items()
    ]
    obj["spec"]["canary"] = [{"trafficPercent": 20, "predictor": {"name": "blue", **predictor}}]
    predictor["minReplicas"] = 5
    return obj


@pytest.fixture
async def backends(bed):
    """Serve every port of both variants. EndpointSlices reject loopback addresses."""
    identities = {
        name: {
            key: EchoIdentity(name, "team-a", port, key == "grpc") for key, port in PORTS.items()
        }
        for name in ("iris-predictor", "iris-blue-predictor")
    }
    servers = EchoServers()
    await servers.serve(item for by_port in identities.values() for item in by_port.values())
    for name, by_port in identities.items():
        ports = {key: servers.get_address(item).port for key, item in by_port.items()}
        entry = {
            "apiVersion": "networking.istio.io/v1",
            "kind": "WorkloadEntry",
            "metadata": {"name": name, "namespace": "team-a"},
            "spec": {"address": "127.0.0.1", "labels": {"app": f"isvc.{name}"}, "ports": ports},
        }
        apply(bed, entry)
    yield tuple(identities)
    await servers.stop()


async def count(address, requests, headers=()):
    """Count responses by backend. The host is the shortest name that a caller can use."""
    counts = Counter()
    async with aiohttp.ClientSession(headers={"Host": "iris-predictor", **dict(headers)}) as client:
        for _ in range(requests):
            async with client.get(f"http://{address}/") as response:
                text = response.headers.get("x-stub") or await response.text()
            seen = json.loads(text) if response.status == 200 else {}
            counts[seen.get("service"), seen.get("port")] += 1
    return counts


async def wait_for_backend(address, backend, headers):
    async with asyncio.timeout(60):
        while await count(address, 30, headers) != {backend: 30}:
            await asyncio.sleep(0.1)


def wait_for_replicas(bed, replicas):
    def is_settled():
        ready = get_condition_status(get(bed, "inferenceservice", "iris"), "Ready") == "True"
        return ready and get(bed, "hpa", "iris-predictor")["spec"]["minReplicas"] == replicas

    poll.until(f"Ready with {replicas} stable replicas", is_settled, seconds=60)


@pytest.mark.parametrize(
    ("provider", "kind"), [("istio", "virtualservice"), ("gateway_api", "httproute")]
)
async def test_sidecar_splits_calls_to_the_predictor(bed, sidecar, backends, provider, kind):
    stable, canary = backends
    apply(bed, config(provider={"Standard": provider}), build_service("true"))
    for name in backends:
        poll.until(name, lambda name=name: get(bed, "deployment", name), seconds=60)
        available(bed, name)
    poll.until(kind, lambda: get(bed, kind, "iris-incluster-mesh"), seconds=60)
    wait_for_replicas(bed, 5)
    for key in ("rest", "grpc"):
        address, port = sidecar[key], PORTS[key]
        await wait_for_backend(address, (canary, port), TAG)
        await wait_for_backend(address, (stable, port), {"Knative-Serving-Tag": "stable"})
        counts = await count(address, 900)
        assert counts.keys() == {(stable, port), (canary, port)}
        assert abs(counts[canary, port] - 180) <= 60  # five standard deviations
    await wait_for_backend(sidecar["http-metrics"], (stable, 9090), TAG)

    apply(bed, build_service("false"))
    await wait_for_backend(sidecar["rest"], (stable, 80), TAG)
    wait_for_replicas(bed, 5)
    assert get(bed, kind, "iris-incluster-mesh") is None
    assert get(bed, "deployment", stable)["metadata"]["generation"] == 1
