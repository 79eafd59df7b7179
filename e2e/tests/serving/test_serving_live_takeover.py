"""Replace a running Knative Serving under load and roll back, as the guide describes."""

import asyncio
import json

import pytest

from e2e import charts
from e2e.addons import chart, knative, manifests
from e2e.bed import bed as beds
from e2e.knative import client, network_layers
from e2e.knative.client import build_service, deploy, get_public_host

PARTS = (beds.CONTROLLERS,)
LAYERS = (network_layers.ENVOY,)
SERVING = {"knativeServing": {"enabled": True}, "webhook": {"enabled": True}}
WEBHOOKS = (
    "mutatingwebhookconfigurations,validatingwebhookconfigurations",
    "--selector=app.kubernetes.io/name=knative-serving",
)
IN_KNATIVE = f"--namespace={knative.NAMESPACE}"


def scale(bed, replicas, *deployments):
    bed.kubectl("scale", "deployment", *deployments, f"--replicas={replicas}", IN_KNATIVE)


def list_uids(bed):
    return {obj["metadata"]["uid"] for obj in client.get(bed, "revisions,pods")["items"]}


def list_addresses(obj):
    return {
        address["ip"]
        for subset in obj.get("subsets", ())
        for address in subset.get("addresses", ())
    }


def wait_for_activator(bed, namespace, service):
    def is_used():
        activator = bed.kubectl("get", "endpoints", service, "-n", namespace, "-o=json")
        used = list_addresses(client.get(bed, "endpoints", "idle-one"))
        return used & list_addresses(json.loads(activator))

    client.wait_until(f"an idle revision leads to {service}", is_used)


def take_over(bed, layer):
    layer.install(bed, SERVING)
    client.wait_until(
        "the controller waits for Knative's",
        lambda: "KnativeServingRunning" in bed.kubectl("get", "events", IN_KNATIVE),
    )
    scale(bed, 0, "controller", "autoscaler")
    bed.kubectl("delete", *WEBHOOKS)
    wait_for_activator(bed, charts.NAMESPACE, "ingressctl-activator")
    scale(bed, 0, "activator", "webhook")


def roll_back(bed, webhooks):
    scale(bed, 1, "webhook", "activator", "autoscaler")
    manifests.wait_for_deployments(bed, knative.NAMESPACE)
    bed.kubectl("create", "-f", "-", stdin=webhooks)
    scale(bed, 1, "controller")
    wait_for_activator(bed, knative.NAMESPACE, "activator-service")


async def release(bed, traffic, version):
    traffic.versions |= {version}
    await asyncio.to_thread(deploy, bed, build_service("busy", version))
    traffic.versions = frozenset({version})
    await client.sample_versions(traffic)


@pytest.mark.usefixtures("pods")
async def test_no_request_fails_and_no_pod_restarts(bed, layer):
    knative.install(bed, layer.knative_config, client.FAST_SCALE_TO_ZERO)
    gateway = layer.install(bed)
    deploy(bed, build_service("idle", "one", annotations={}))
    deploy(bed, build_service("busy", "one"))
    client.wait_for_zero_pods(bed, "idle-one")
    client.wait_until("one pod is left", lambda: len(client.get(bed, "pods")["items"]) == 1)
    before, webhooks = list_uids(bed), bed.kubectl("get", *WEBHOOKS, "-o=json")

    async with client.send_traffic(gateway, get_public_host("busy"), {"one"}) as traffic:
        await asyncio.to_thread(take_over, bed, layer)
        await client.sample_versions(traffic)
        assert list_uids(bed) == before
        await release(bed, traffic, "two")
        async with client.send_traffic(gateway, get_public_host("idle"), {"one"}) as cold:
            await client.sample_versions(cold)
        await asyncio.to_thread(roll_back, bed, webhooks)
        await release(bed, traffic, "three")
    chart.check_controllers(bed)
