"""Beside KServe, a running replica holds a reverted canary's traffic, and reads the workloads."""

import msgspec
import pytest_asyncio

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve import held_canaries
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.kserve.route_labels import SERVICE_LABEL
from ingressctl.core.settings import Settings
from ingressctl.reconcile.guard.baseline import Baseline, RoutingInputs
from ingressctl.reconcile.resources import rbac
from tests.apiserver import replica
from tests.webhook.harness import running_webhooks, service

STABLE = {"latestRevision": False, "revisionName": "iris-predictor-00001", "percent": 100}


@pytest_asyncio.fixture
async def beside(server, kubeconfig):
    config = replica.build_config(settings=Settings().with_setup("beside"))
    async with running_webhooks(kubeconfig, config) as caller:
        yield caller


def build_knative_service(image, *traffic):
    metadata = {"name": "iris-predictor", "namespace": "team-a", "labels": {SERVICE_LABEL: "iris"}}
    spec = {"template": {"spec": {"containers": [{"image": image}]}}, "traffic": list(traffic)}
    kind = {"apiVersion": "serving.knative.dev/v1", "kind": "Service"}
    return {**kind, "metadata": metadata, "spec": spec}


async def test_only_the_real_update_of_an_unpinned_service_is_held(beside):
    latest = {"latestRevision": True, "percent": 0}
    aborted = build_knative_service("bad", latest, {**STABLE, "tag": "prev"})
    aborted["status"] = {"latestCreatedRevisionName": "iris-predictor-00002"}
    revert = build_knative_service("good", {**latest, "percent": 100})

    held = await beside.mutate(revert, aborted, "/mutate-traffic")
    assert held["spec"]["traffic"] == [latest, STABLE]
    assert await beside.mutate(held, aborted, "/mutate-traffic") == held  # a reinvocation
    assert await beside.mutate(revert, aborted, "/mutate-traffic", dryRun=True) == revert
    pinned = apply_merge_patch(aborted, route_pins.build_mark("iris-predictor-00001"))
    assert await beside.mutate(revert, pinned, "/mutate-traffic") == revert


async def test_a_rename_is_refused_unless_the_deployment_has_no_pod(server, beside):
    old = service()
    new = service(name="green", sklearn={"storageUri": "s3://m/2"})
    metadata = {"name": "iris-predictor", "namespace": "team-a"}
    deployment = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata}
    for pods in (1, 0):
        server.put({**deployment, "status": {"availableReplicas": pods}})
        response = await beside.review("/validate", new, old)
        assert ("IC7401" in str(response), response["allowed"]) == (bool(pods), not pods)


async def test_a_share_that_no_caller_reaches_is_refused(beside):
    def build(percent):
        obj = service()
        obj["metadata"]["uid"] = "uid-iris"
        obj["spec"]["transformer"] = {"containers": [{"name": "kserve-container", "image": "t"}]}
        predictor = {"name": "blue", "sklearn": {"storageUri": "s3://m/2"}}
        obj["spec"]["canary"] = [{"trafficPercent": percent, "predictor": predictor}]
        return obj

    raised = await beside.review("/validate", build(30), build(10))
    assert ("IC3204" in str(raised), raised["allowed"]) == (True, False)
    assert (await beside.review("/validate", build(0), build(10)))["allowed"]


async def test_the_charts_gateway_keeps_the_hosts_of_the_accepted_settings(server, kubeconfig):
    def build(*hosts):
        metadata = {"name": "ingressctl", "namespace": "istio-system"}
        spec = {"servers": [{"port": {"name": "https"}, "hosts": list(hosts)}]}
        kind = {"apiVersion": "networking.istio.io/v1", "kind": "Gateway"}
        return {**kind, "metadata": metadata, "spec": spec}

    inputs = RoutingInputs("1", "", "", "", '{"ingressDomain": "old.org"}', {})
    data = {"default": msgspec.json.encode(Baseline(inputs)).decode(), "other": "invalid"}
    metadata = {"name": rbac.BASELINE, "namespace": "kserve"}
    server.put({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data})
    async with running_webhooks(kubeconfig, replica.build_config()) as caller:
        old = build("*.old.org", "*.older.org")
        kept = await caller.mutate(build("*.new.org"), old, "/mutate-gateway")
    assert kept == build("*.new.org", "*.old.org")


async def test_a_canary_gets_the_empty_fields_that_kserve_stores(beside):
    model = {"modelFormat": {"name": "sklearn"}, "storageUri": "s3://m/2"}

    def build(**fields):
        canary = {"trafficPercent": 20, "predictor": {"name": "blue", "model": model | fields}}
        return apply_merge_patch(service(), {"spec": {"canary": [canary]}})

    stored = build(name="", resources={})
    assert await beside.mutate(build(), service(), "/mutate-canaries") == stored
    assert await beside.mutate(build(name=""), stored, "/mutate-canaries") == build(name="")


def build_split(*names):
    """Return a stored service whose canaries are ready, and were applied by a deployer."""
    obj = service()
    obj["metadata"]["annotations"] = {"serving.kserve.io/deploymentMode": "Standard"}
    fields = {"f:spec": {"f:predictor": {}, **({"f:canary": {}} if names else {})}}
    obj["metadata"]["managedFields"] = [
        {"manager": "deployer", "operation": "Apply", "fieldsV1": fields}
    ]
    model = {"modelFormat": {"name": "sklearn"}, "name": "", "storageUri": "s3://m/1"}
    obj["spec"] = {"predictor": {"model": model}}
    entries = [
        {"trafficPercent": 20, "predictor": {"name": name, "model": model | {"storageUri": uri}}}
        for name, uri in ((name, f"s3://m/{name}") for name in names)
    ]
    status = {"canaryStatuses": [{"name": name, "ready": True} for name in names]}
    return {**held_canaries.with_entries(obj, entries), "status": status}


async def test_a_removed_canary_is_held_and_stays_the_deployers(beside):
    old = build_split("blue")
    revert = {**build_split(), "status": old["status"]}
    held = await beside.mutate(revert, old, "/mutate-canaries")
    assert held_canaries.map_held(held)["blue"]["trafficPercent"] == 0
    assert held["metadata"]["managedFields"] == old["metadata"]["managedFields"]
    assert await beside.mutate(revert, held, "/mutate-canaries", dryRun=True) == held
    assert await beside.mutate(revert, {**old, "status": {}}, "/mutate-canaries") == revert


async def test_the_controller_can_release_only_a_held_canary(beside):
    old = build_split("blue", "green")
    held = await beside.mutate(build_split("blue"), old, "/mutate-canaries")
    assert list(held_canaries.map_held(held)) == ["green"]
    request = {**held, "status": {"annotations": {held_canaries.RELEASE_ANNOTATION: "blue,green"}}}
    released = await beside.mutate(request, held, "/mutate-canaries")
    assert list(held_canaries.map_entries(released)) == ["blue"]
