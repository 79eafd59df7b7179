"""A new controller gives a new Envoy the routes that the old controller served."""

import base64
from dataclasses import replace

import pytest
import pytest_asyncio

from ingressctl.api.refs import ref_of
from ingressctl.core.status import route_record
from ingressctl.reconcile.resources import rbac
from tests import tiers, tls
from tests.apiserver import builders
from tests.apiserver.replica import eventually
from tests.controller.objects import graph
from tests.controller.steps import FROZEN, GRAPH, PAUSED, PRIVATE, SERVICE, wait_until_ready
from tests.controller.xds_cluster import CRASH, LOADING, SETTINGS, XdsCluster, component, config
from tests.envoy import fleet, https_gateway
from tests.envoy.https_gateway import AUTHORITY
from tests.ports import allocate_port

MODE = "serving.kserve.io/deploymentMode"
CANARY = {"trafficPercent": 20, "predictor": component(CRASH, name="v2")}
EDITS = {
    "crashing update": [{"spec": {"predictor": component(CRASH)}}],
    "loading update": [{"spec": {"predictor": component(LOADING)}}],
    "crashing explainer": [{"spec": {"explainer": component(CRASH)}}],
    "invalid spec": [{"spec": {"predictor": {"minReplicas": 5, "maxReplicas": 2}}}],
    "wrong type": [{"spec": {"predictor": {"containers": [{"name": "x", "env": "x"}]}}}],
    "no runtime": [
        {"spec": {"predictor": {"containers": None, "model": {"modelFormat": {"name": "x"}}}}}
    ],
    "paused": [
        {"metadata": {"annotations": {PAUSED: "true"}}},
        {"spec": {"explainer": component()}},
    ],
    "auto-update off": [{"metadata": {"annotations": {FROZEN: "true"}}}],
}
MODE_EDITS = {
    ("Standard", "failed canary"): [{"spec": {"canary": [CANARY], "predictor": component(CRASH)}}],
    ("Standard", "rename"): [{"spec": {"predictor": component(CRASH, name="v2")}}],
    ("Knative", "aborted canary"): [
        {"spec": {"predictor": component(CRASH, canaryTrafficPercent=percent)}}
        for percent in (20, 0)
    ],
    **{(mode, name): edits for mode in ("Standard", "Knative") for name, edits in EDITS.items()},
}


@pytest_asyncio.fixture
async def cluster(server, kubeconfig):
    async with XdsCluster(server, kubeconfig) as running:
        yield running


def list_routes(cluster, objects):
    """Return the hosts and rules of each object's routes."""
    served = cluster.replica.fleet._resources
    return {
        obj["metadata"]["name"]: {
            item.ref.name: item.groups for item in served.get_routes(ref_of(obj))
        }
        for obj in objects
    }


async def deploy(cluster, *objects):
    cluster.server.put(*objects)
    await cluster.start()
    for obj in objects:
        await wait_until_ready(cluster.server, obj["metadata"]["name"], obj["kind"])


async def wait_until_unready(server, name="iris", kind=SERVICE):
    await eventually(
        f"{name} is not ready",
        lambda: builders.get_condition_status(server.get(kind, name), "Ready") != "True",
    )


@pytest.mark.slow
@pytest.mark.parametrize("has_records", [True, False], ids=["restart", "first upgrade"])
async def test_services_that_cannot_be_routed_keep_their_routes(cluster, server, has_records):
    edits = {
        f"{mode} {name}".lower().replace(" ", "-"): (mode, patches)
        for (mode, name), patches in MODE_EDITS.items()
    }
    services = [builders.service(name, annotations={MODE: edits[name][0]}) for name in edits]
    await deploy(cluster, *services, graph("pipe"))
    before = list_routes(cluster, (*services, graph("pipe")))
    assert all(before.values())
    server.patch(GRAPH, "pipe", {"spec": {"nodes": {"root": None}}})
    for name, (_, patches) in edits.items():
        for patch in patches:
            server.patch(SERVICE, name, patch)
    await wait_until_unready(server, "pipe", GRAPH)
    await cluster.settle()
    await cluster.stop()
    if not has_records:
        cluster.remove_records()
    await cluster.start()
    after = list_routes(cluster, (*services, graph("pipe")))
    failed_canary = "standard-failed-canary"  # its rules list the stable with a weight
    assert after.pop(failed_canary).keys() == before.pop(failed_canary).keys()
    assert after == before


@pytest.mark.parametrize(
    "has_records", tiers.sample([True, False]), ids=["restart", "first upgrade"]
)
@pytest.mark.parametrize(
    "patch",
    [
        {"metadata": {"labels": PRIVATE}},
        {"metadata": {"annotations": {"serving.kserve.io/stop": "true"}}},
        None,
    ],
    ids=["private", "stopped", "recreated"],
)
async def test_host_withdrawn_while_no_controller_runs_is_not_revived(
    cluster, server, patch, has_records
):
    await deploy(cluster, builders.service("iris"))
    server.patch(SERVICE, "iris", EDITS["crashing update"][0])
    await wait_until_unready(server)
    await cluster.stop()
    if not has_records:
        cluster.remove_records()
    if patch is None:
        annotations = server.get(SERVICE, "iris")["status"].get("annotations", {})
        server.delete(SERVICE, "iris")
        server.put(builders.service("iris", image=CRASH) | {"status": {"annotations": annotations}})
    else:
        server.patch(SERVICE, "iris", patch)
    assert not (await cluster.start()).public_hosts


async def test_edit_made_while_no_controller_runs_keeps_the_recorded_routes(cluster, server):
    iris = builders.service("iris")
    iris["spec"]["predictor"]["timeout"] = 7
    await deploy(cluster, iris)
    before = cluster.replica.resources
    await cluster.stop()
    server.patch(SERVICE, "iris", {"spec": {"predictor": {"timeout": 9, "minReplicas": -1}}})
    assert (await cluster.start()).resources == before


async def test_restart_does_not_rewrite_the_record(cluster, server):
    await deploy(cluster, builders.service("iris"))
    await cluster.settle()
    stored = server.get(SERVICE, "iris")
    assert route_record.read(stored)
    await cluster.stop()
    await cluster.start()
    await cluster.settle()
    assert server.get(SERVICE, "iris") == stored


@pytest.mark.parametrize("is_deleted", tiers.sample([False, True]), ids=["invalid", "deleted"])
async def test_last_valid_configuration_survives_a_restart(cluster, server, caplog, is_deleted):
    await deploy(cluster, builders.service("iris"))
    await cluster.wait_until_stored()
    before = cluster.replica.resources
    await cluster.stop()
    if is_deleted:
        server.delete("ConfigMap", "inferenceservice-config", "kserve")
    else:
        server.put(config() | {"data": {"ingress": "{"}})
    assert (await cluster.start()).resources == before
    assert "keeping the last valid" in caplog.text
    server.put(config(ingressDomain="new.test"))
    await cluster.wait_for_hosts("iris-team-a.new.test", "iris-predictor-team-a.new.test")


@pytest.mark.slow
@pytest.mark.parametrize("change", ["corrupted", "deleted", "other domain"])
async def test_new_envoy_serves_the_previous_certificate(cluster, server, change):
    host, secret = "iris-team-a.example.com", AUTHORITY.issue_secret("gw", "tls", "*.example.com")
    server.put(secret, config(gatewayCertificates=["gw/tls"]))
    await deploy(cluster, builders.service("iris"))
    await cluster.wait_until_stored()
    await cluster.stop()
    server.patch(SERVICE, "iris", EDITS["crashing update"][0])
    if change == "deleted":
        server.delete("Secret", "tls", "gw")
    elif change == "corrupted":
        server.put(tls.corrupt(secret, "tls.key"))
    else:
        server.put(AUTHORITY.issue_secret("gw", "tls", "*.exmaple.com"))
    xds, http, https = (allocate_port() for _ in range(3))
    await cluster.start(xds_port=xds, gateway_port=http, https_port=https)
    issued = await eventually("issued", lambda: server.get("Secret", rbac.CERTIFICATES, "ns"))
    credentials = {name: base64.b64decode(text) for name, text in issued["data"].items()}
    async with fleet.run_envoy([xds], credentials):
        await https_gateway.wait_for_certificate(https, host, secret)
        async with https_gateway.connect(https, host) as connection:
            assert (await connection.get(host))[0] == 503  # routed to a Service without endpoints


async def test_key_is_stored_only_while_its_certificate_is_in_use(cluster, server):
    old, new = (AUTHORITY.issue_secret("gw", "tls", name) for name in ("*.example.com", "*.a.test"))
    server.put(old, config(gatewayCertificates=["gw/tls"]))
    await deploy(cluster, builders.service("iris"))

    def count_keys():
        return cluster.replica.fleet.dump_last_valid().count(b"BEGIN PRIVATE KEY")

    server.put(new)
    await eventually("both are in use", lambda: count_keys() == 2)
    server.put(config(gatewayCertificates=["gw/tls"], ingressDomain="a.test"))
    await eventually("the old one is dropped", lambda: count_keys() == 1)
    server.put(config(ingressDomain="a.test"))
    await eventually("none is in use", lambda: count_keys() == 0)
    await cluster.wait_until_stored()


async def test_routes_are_recorded_beside_kserve(server, kubeconfig):
    async with XdsCluster(server, kubeconfig) as cluster:
        await deploy(cluster, builders.service("iris"))
        before = cluster.replica.resources
        await cluster.stop()
        cluster.remove_records()
        stored = server.get(SERVICE, "iris")["status"]
        cluster.settings = replace(SETTINGS, beside_kserve=True, write=frozenset({"routes"}))
        await cluster.start()
        await eventually("recorded", lambda: route_record.read(server.get(SERVICE, "iris")))
        await cluster.settle()
        await cluster.stop()
        assert server.get(SERVICE, "iris")["status"] | {"annotations": {}} == stored | {
            "annotations": {}
        }
        server.patch(SERVICE, "iris", {"spec": {"predictor": {"timeout": 9, "minReplicas": -1}}})
        assert (await cluster.start()).resources == before
