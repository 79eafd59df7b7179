"""The autoscaler inside a controller, from an activator's report to the Deployment."""

import pytest

from ingressctl.extensions.serving.activator.stats_stream import Report, Stat
from tests.apiserver.replica import eventually
from tests.apiserver.server import ApiServer
from tests.serving.cluster import (
    DEPLOYMENT_CONFIG,
    KNATIVE,
    Cluster,
    config_map,
    endpoints,
    kservice,
)
from tests.unit.cluster.autoscaler.endpoint_slices import build_slice

pytestmark = pytest.mark.virtual_clock


async def test_a_request_that_was_held_without_a_leader_wakes_the_revision(tmp_path, peers):
    service = kservice()
    service["spec"]["template"]["metadata"]["annotations"] = {
        "autoscaling.knative.dev/initial-scale": "0",
        "autoscaling.knative.dev/activation-scale": "2",
        "autoscaling.knative.dev/target-burst-capacity": "-1",
    }
    async with ApiServer() as server:
        cluster = Cluster(server, server.kubeconfig(tmp_path / "kubeconfig"))
        server.put(
            config_map("config-deployment", DEPLOYMENT_CONFIG),
            config_map("config-autoscaler", {"allow-zero-initial-scale": "true"}),
            endpoints("activator-service", KNATIVE, "127.0.0.1"),
            build_slice("IPv4", ("activator", "127.0.0.1", {})),
        )

        def get_replicas():
            return server.get("Deployment", "hello-00001-deployment")["spec"]["replicas"]

        async with cluster.run():
            await cluster.deploy(service)
        assert get_replicas() == 0

        peers.snapshot = Report("snapshot", (Stat("team-a", "hello-00001", 1, 0, 1),))
        async with cluster.run():
            await eventually("the revision is woken", lambda: get_replicas() == 2)
