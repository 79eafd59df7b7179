"""The routes of a former provider serve until those of the new one do."""

from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from ingressctl.cluster.controller.manager_config import ManagerConfig
from ingressctl.cluster.controller.reconcile_loop import ControllerOptions
from ingressctl.proxy.xds.fleet import EnvoyFleet, FleetOptions
from tests.apiserver import builders, fake_controllers
from tests.apiserver.replica import (
    build_config,
    eventually,
    running_replica,
    wait_until_stable,
    without_guard,
)
from tests.apiserver.server import ApiServer
from tests.controller import knative_services
from tests.controller.route_retention import public
from tests.controller.steps import PART, get_failure_reasons, list_kind, wait_until_ready

pytestmark = pytest.mark.virtual_clock


def by(provider: str, former: str, settle: float = 0.05) -> ManagerConfig:
    settings, options = (
        replace(build_config().settings, provider=provider),
        ControllerOptions(settle=settle),
    )
    config = build_config(provider, former, settings=settings, options=options, knative=True)
    return without_guard(config)


async def before(server: ApiServer, kubeconfig: Path, provider: str, **parts: Any) -> None:
    service = builders.service("iris")
    server.put({**service, "spec": {**service["spec"], **parts}})
    async with fake_controllers.run(server), running_replica(kubeconfig, by(provider, provider)):
        await wait_until_ready(server)


async def nothing_goes(server: ApiServer) -> None:
    await wait_until_stable(lambda: len(server.written), for_seconds=1.5)
    assert not [asked for asked in server.written if asked.verb == "delete"]


async def test_until_a_gateway_accepts_them(server: ApiServer, kubeconfig: Path) -> None:
    await before(server, kubeconfig, "istio")
    async with running_replica(kubeconfig, by("gateway_api", "istio")):
        await eventually("written", lambda: list_kind(server, "HTTPRoute"))
        await nothing_goes(server)
        async with fake_controllers.run(server):
            await eventually("gone", lambda: not list_kind(server, "VirtualService"))


@pytest.mark.slow
@pytest.mark.real_clock
async def test_until_envoys_had_time(server: ApiServer, kubeconfig: Path) -> None:
    await before(server, kubeconfig, "gateway_api")
    served = EnvoyFleet(FleetOptions("127.0.0.1:0", 8080, reconnect_grace=5.0))
    async with running_replica(kubeconfig, by("envoy", "gateway_api"), served):
        await eventually("carried", lambda: public(served))
        await nothing_goes(server)
        await eventually("gone", lambda: not list_kind(server, "HTTPRoute"))


@pytest.mark.slow
async def test_also_with_short_hosts_and_an_alias(server: ApiServer, kubeconfig: Path) -> None:
    async with running_replica(kubeconfig, knative_services.KNATIVE):
        await knative_services.served(server)
    async with running_replica(kubeconfig, by("gateway_api", "istio", settle=60)):
        await eventually("written", lambda: list_kind(server, "HTTPRoute"))
        await nothing_goes(server)


@pytest.mark.slow
async def test_while_the_one_ingress_waits_for_a_part(server: ApiServer, kubeconfig: Path) -> None:
    await before(server, kubeconfig, "gateway_api", explainer=PART)
    down = {"availableReplicas": 0, "conditions": [{"type": "Available", "status": "False"}]}
    server.patch("Deployment", "iris-explainer", {"status": down}, subresource="status")
    async with running_replica(kubeconfig, by("ingress", "gateway_api")):
        await eventually(
            "reported", lambda: "Explainer ingress not created" in get_failure_reasons(server)
        )
        await nothing_goes(server)
