"""Routes follow a Service's ports only after the Service has been written."""

from dataclasses import replace

import pytest

from ingressctl.api.refs import Ref
from ingressctl.core.compat.differences import BETTER
from ingressctl.plan.simulate import engine
from tests.apiserver import fake_controllers
from tests.apiserver.replica import build_config, eventually, running_replica
from tests.controller.service_ports import grpc_first, ingress_ports
from tests.controller.steps import PAUSED, get_failure_reasons, wait_until_ready
from tests.controller.xds_listener import Listener, envoy
from tests.unit.plan.simulate.simulation import Simulation
from tests.unit.sources.kserve.inferencegraph.builders import NOW

pytestmark = pytest.mark.virtual_clock


@pytest.mark.parametrize("xds", [False, True])
async def test_route_stays_while_the_service_update_is_refused(server, kubeconfig, xds):
    listener = Listener() if xds else None

    def routes():
        return repr(listener.routes if xds else server.get("HTTPRoute", "iris")["spec"])

    server.put(grpc_first())
    async with (
        fake_controllers.run(server),
        running_replica(kubeconfig, envoy() if xds else build_config(), listener),
    ):
        await wait_until_ready(server)
        before = routes()
        server.forbidden.add(("*", "services"))
        server.put(grpc_first(9001))
        await eventually("refusal", lambda: "WriteRefused" in get_failure_reasons(server))
        assert routes() == before
        server.forbidden.clear()
        await eventually("new port", lambda: routes() == before.replace("9000", "9001") != before)


def test_route_stays_while_the_service_is_paused():
    cluster = Simulation(grpc_first(), "ingress", "kserve")
    backend = Ref("", "Service", "team-a", "iris-predictor")
    paused = cluster.snapshot.get(backend)
    paused = {**paused, "metadata": {**paused["metadata"], "annotations": {PAUSED: "true"}}}
    world = cluster.snapshot.overlay([paused])
    settings = replace(cluster.settings, compat=BETTER)
    (step,) = engine.run(world, settings, now=NOW, passes=1).steps
    assert ingress_ports(step.output.objects[0]["spec"]) == {8080}


def test_compat_ingress_uses_port_80():
    cluster = Simulation(grpc_first(), "ingress", "kserve")
    spec = cluster.specs[Ref("networking.k8s.io", "Ingress", "team-a", "iris")]
    assert ingress_ports(spec) == {80}
