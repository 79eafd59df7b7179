"""A replaced host outlives its URL in the status by the settle time, on the built-in gateway."""

import pytest_asyncio

from ingressctl.api.refs import ref_of
from tests.apiserver import builders
from tests.apiserver.replica import eventually
from tests.controller.steps import PRIVATE, SERVICE, wait_until_ready
from tests.controller.xds_cluster import XdsCluster, config

OLD = ("iris-team-a.example.com", "iris-predictor-team-a.example.com")
NEW = ("iris-team-a.new.test", "iris-predictor-team-a.new.test")
LONG = 600


@pytest_asyncio.fixture
async def cluster(server, kubeconfig):
    async with XdsCluster(server, kubeconfig) as running:
        server.put(builders.service("iris"))
        await running.start()
        await wait_until_ready(server, "iris", SERVICE)
        await running.wait_until_stored()
        await running.stop()
        yield running


async def change_hosts(cluster, settle_seconds, host, **ingress):
    cluster.settle_seconds = settle_seconds
    await cluster.start()
    cluster.server.put(config(**ingress))
    await eventually(
        "the new URL is reported",
        lambda: cluster.server.get(SERVICE, "iris")["status"]["url"] == f"http://{host}",
    )
    await cluster.settle()


async def change_domain(cluster, settle_seconds):
    await change_hosts(cluster, settle_seconds, NEW[0], ingressDomain="new.test")


async def test_old_hosts_stay_after_the_url_changes_and_across_a_restart(cluster):
    await change_domain(cluster, LONG)
    assert cluster.replica.public_hosts == {*OLD, *NEW}
    await cluster.replace_controller()
    assert cluster.replica.public_hosts == {*OLD, *NEW}


async def test_old_hosts_expire_without_another_event(cluster):
    await change_domain(cluster, 0.5)
    await cluster.wait_for_hosts(*NEW)


async def test_a_service_that_becomes_private_loses_its_old_hosts_at_once(cluster, server):
    await change_domain(cluster, LONG)
    server.patch(SERVICE, "iris", {"metadata": {"labels": PRIVATE}})
    await cluster.wait_for_hosts()


async def test_an_old_host_goes_to_the_service_that_claims_it(cluster, server):
    template = "i{{ .Name }}-{{ .Namespace }}.{{ .IngressDomain }}"
    await change_hosts(cluster, LONG, f"i{OLD[0]}", domainTemplate=template)
    assert find_owners(cluster, OLD[0]) == {"iris"}
    server.put(builders.service("ris"))
    await eventually("it has a new owner", lambda: find_owners(cluster, OLD[0]) == {"ris"})


def find_owners(cluster, host):
    return {
        obj["metadata"]["name"]
        for obj in cluster.server.objects.select(("serving.kserve.io", "inferenceservices"), "")
        for route in cluster.replica.fleet.get_routes(ref_of(obj))
        if host in {item.name for item in route.hosts()}
    }
