"""The metrics show each service once, with the state that its clients meet."""

import asyncio
from dataclasses import replace

import aiohttp
from prometheus_client.parser import text_string_to_metric_families

from ingressctl.api.formats.network import certificates
from ingressctl.cli.server_flags import xds_options
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.describe import canary_weights
from tests.apiserver import builders
from tests.apiserver.replica import eventually, running_replica
from tests.controller.xds_cluster import CRASH, LOADING, XdsCluster, component
from tests.controller.xds_listener import Listener, envoy
from tests.ports import allocate_port
from tests.tls import Authority


async def wait_for_values(port, metric, label, expected):
    """Wait until a metric has exactly these values, by one of its labels."""
    found = None
    for _ in range(600):
        await asyncio.sleep(0.05)
        async with aiohttp.request("GET", f"http://127.0.0.1:{port}/metrics") as response:
            families = text_string_to_metric_families(await response.text())
        samples = (
            sample for family in families for sample in family.samples if sample.name == metric
        )
        if (found := {sample.labels[label]: sample.value for sample in samples}) == expected:
            return
    raise AssertionError(f"{metric} is {found}")


def build_service(stable, canary):
    service = builders.service("iris", image=stable)
    service["spec"]["canary"] = [{"trafficPercent": 20, "predictor": component(canary, name="v2")}]
    return service


async def test_a_canary_that_never_starts_and_a_service_without_pods(server, kubeconfig):
    port = allocate_port()
    async with (
        XdsCluster(server, kubeconfig),
        running_replica(kubeconfig, replace(envoy(), metrics_port=port), Listener()),
    ):
        await eventually("the controller has started", lambda: server.work)
        server.put(build_service("stub", LOADING))
        await wait_for_values(port, "ingressctl_service_ready", "name", {"iris": 1})
        wanted = {"stable": 80, "v2": 20}
        await wait_for_values(port, "ingressctl_service_desired_weight", "variant", wanted)
        served = "ingressctl_service_served_weight"
        await wait_for_values(port, served, "variant", {"stable": 100, "v2": 0})

        server.put(build_service("stub", "stub"))
        await wait_for_values(port, served, "variant", wanted)

        server.put(build_service(CRASH, CRASH))
        await wait_for_values(port, "ingressctl_route_ready", "route", {"iris": 0})
        await wait_for_values(port, "ingressctl_service_ready", "name", {"iris": 0})

        server.delete("InferenceService", "iris")
        await wait_for_values(port, "ingressctl_service_ready", "name", {})


def test_an_unready_revision_is_wanted_but_not_served():
    service = builders.service("iris")
    service["spec"]["predictor"]["canaryTrafficPercent"] = 10
    predictor = {
        "latestCreatedRevision": "iris-2",
        "latestRolledoutRevision": "iris-1",
        "traffic": [{"revisionName": "iris-1", "latestRevision": True, "percent": 100}],
    }
    status = {"components": {"predictor": predictor}}
    weights = canary_weights.list_weights(service, status, (), Snapshot({}))
    assert weights == (("prev", 90, 100), ("latest", 10, 0))


async def test_the_expiry_of_each_certificate_is_exported(server, kubeconfig):
    port = allocate_port()
    flags = xds_options.XdsFlags(
        xds_port=allocate_port(), gateway_https_port=8443, gateway_tls_namespace=["gw"]
    )
    config = xds_options.apply_flags(replace(envoy(), metrics_port=port), flags)
    secret = Authority().issue_secret("gw", "old", "a.example.com", days=-1)
    server.put(builders.config(gatewayCertificates=["gw/old", "gw/missing"]), secret)
    async with running_replica(kubeconfig, config, xds_options.build_server(config, flags)):
        await eventually("the controller has started", lambda: server.work)
        expected = {"old": certificates.parse_secret(secret).not_after.timestamp(), "missing": 0}
        metric = "ingressctl_gateway_certificate_expiry_timestamp_seconds"
        await wait_for_values(port, metric, "secret", expected)
