"""Replace a running Knative Serving under load, as the guide describes."""

import asyncio
import json

import pytest

from e2e.addons import chart, knative
from e2e.bed import bed as beds
from e2e.knative import client, network_layers
from e2e.knative.client import build_service, deploy, get_public_host

pytestmark = pytest.mark.knative

PARTS = (beds.CONTROLLERS,)
LAYERS = (network_layers.ENVOY,)
SERVING = {"knativeServing": {"enabled": True}, "webhook": {"enabled": True}}
WEBHOOKS = "mutatingwebhookconfigurations,validatingwebhookconfigurations"
IN_KNATIVE = f"--namespace={knative.NAMESPACE}"


def stop(bed, *deployments):
    bed.kubectl("scale", "deployment", *deployments, "--replicas=0", IN_KNATIVE)


def list_uids(bed):
    return {obj["metadata"]["uid"] for obj in client.get(bed, "revisions,pods")["items"]}


def list_addresses(obj):
    return {one["ip"] for subset in obj.get("subsets", ()) for one in subset.get("addresses", ())}


def take_over(bed, layer):
    layer.install(bed, SERVING)
    client.wait_until(
        "the controller waits for Knative's",
        lambda: "KnativeServingRunning" in bed.kubectl("get", "events", IN_KNATIVE),
    )
    stop(bed, "controller", "autoscaler")
    bed.kubectl("delete", WEBHOOKS, "--selector=app.kubernetes.io/name=knative-serving")
    ours = bed.kubectl("get", "endpoints", "ingressctl-activator", "-n=ingressctl", "-o=json")
    client.wait_until(
        "an idle revision leads to the new activator",
        lambda: (
            list_addresses(client.get(bed, "endpoints", "idle-one"))
            & list_addresses(json.loads(ours))
        ),
    )
    stop(bed, "activator", "webhook")


@pytest.mark.usefixtures("pods")
async def test_no_request_fails_and_no_pod_restarts(bed, layer):
    knative.install(bed, layer.knative_config, client.FAST_SCALE_TO_ZERO)
    gateway = layer.install(bed)
    deploy(bed, build_service("idle", "one", annotations={}))
    deploy(bed, build_service("busy", "one"))
    client.wait_for_zero_pods(bed, "idle-one")
    client.wait_until("one pod is left", lambda: len(client.get(bed, "pods")["items"]) == 1)
    before = list_uids(bed)

    async with client.send_traffic(gateway, get_public_host("busy"), {"one"}) as traffic:
        await asyncio.to_thread(take_over, bed, layer)
        await client.sample_versions(traffic)
        assert list_uids(bed) == before
        traffic.versions |= {"two"}
        await asyncio.to_thread(deploy, bed, build_service("busy", "two"))
        traffic.versions = frozenset({"two"})
        await client.sample_versions(traffic)
    async with client.send_traffic(gateway, get_public_host("idle"), {"one"}) as traffic:
        await client.sample_versions(traffic)
    chart.check_controllers(bed)
